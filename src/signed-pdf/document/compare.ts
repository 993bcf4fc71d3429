import { type PDFPage, PdfArray, PdfDict, type PdfObject, PdfRef, PdfStream } from '@libpdf/core';
import { Refusal } from '../refusal.ts';
import { type Cover, checkAppearance, isVisible } from './appearance.ts';
import { type Field, fieldsOf } from './fields.ts';
import { containersOf, inertKeysOf, resourceKeys } from './inert-entries.ts';
import { keysOf, nameOf, type Revision, textOf } from './revision.ts';

type Value = PdfObject | undefined;

/**
 * The state of a comparison of two PDF revisions, whose object graphs are traversed in parallel from their
 * document catalogs.
 */
type Walk = {
  readonly earlier: Revision;
  readonly later: Revision;
  readonly generations: ReadonlyMap<number, number>;
  readonly pending: [Value, Value][];
  /** The values under `resourceKeys`. They are compared last, with no entry treated as inert. */
  readonly resources: [Value, Value][];
  /** The dictionaries whose inert entries may change. */
  readonly containers: ReadonlySet<Value>;
  readonly oldFields: readonly Field[];
  readonly pages: ReadonlyMap<PdfDict, PDFPage>;
  /** The dictionaries of new signature fields, with their widgets. */
  readonly added: ReadonlySet<Value>;
  /** The dictionaries of signature fields that were empty and are now signed, with their widgets. */
  readonly filled: ReadonlySet<Value>;
  readonly placed: { page: PDFPage; widget: PdfDict }[];
};

const changed = (what: string): Refusal => new Refusal('changed_after', `A later revision ${what}.`);
const contentChanged = (): Refusal => changed("changes the document's content, annotations or form");

/**
 * The entries allowed in a new signature field. In particular, actions and optional content are not allowed.
 */
const fieldKeys = new Set(
  'Type Subtype FT T TU TM V Ff Lock SV Parent Kids Rect F P AP AS MK DA DR Q BS Border H C M NM Contents StructParent'.split(
    ' ',
  ),
);
const signingKeys = ['V', 'AP', 'AS', 'F', 'Ff', 'MK', 'DA', 'DR'];

const sameBytes = (one: Uint8Array, other: Uint8Array): boolean =>
  (one.buffer === other.buffer && one.byteOffset === other.byteOffset && one.length === other.length) ||
  Buffer.compare(one, other) === 0;

const entryOf = (owner: Value, key: string): Value => (owner instanceof PdfDict ? owner.get(key) : undefined);

const compareEntries = (walk: Walk, before: Value, after: Value, except: readonly string[]): void => {
  for (const key of new Set([...keysOf(before), ...keysOf(after)])) {
    const queue = resourceKeys.has(key) ? walk.resources : walk.pending;
    if (!except.includes(key)) queue.push([entryOf(before, key), entryOf(after, key)]);
  }
};

const compareLists = (walk: Walk, before: readonly Value[], after: readonly Value[]): void => {
  if (before.length !== after.length) throw contentChanged();
  for (const [index, item] of before.entries()) walk.pending.push([item, after[index]]);
};

/**
 * Compares the form's `Fields` array or a page's `Annots` array in two revisions, ignoring newly added
 * signature fields.
 */
const compareGrown = (walk: Walk, before: Value, after: Value, key: string): void => {
  const membersOf = (revision: Revision, owner: Value): Value[] => {
    const array = resolved(walk, revision, entryOf(owner, key));
    if (array && !(array instanceof PdfArray)) throw contentChanged();
    return array ? [...array] : [];
  };
  const kept = membersOf(walk.later, after).filter(
    (item) => !walk.added.has(resolved(walk, walk.later, item)),
  );
  compareLists(walk, membersOf(walk.earlier, before), kept);
};

/**
 * Resolves an indirect reference. One with an outdated generation number counts as `null`, as in other PDF
 * viewers; the PDF library itself ignores generation numbers.
 */
const resolved = (walk: Walk, revision: Revision, value: Value): Value => {
  const generation =
    revision === walk.later && value instanceof PdfRef ? walk.generations.get(value.objectNumber) : undefined;
  return value instanceof PdfRef && generation !== undefined && generation !== value.generation
    ? undefined
    : revision.resolve(value);
};

/**
 * Compares the form's default resources (`DR`). A new resource is allowed unless existing text refers to its
 * name, since it would then restyle that text.
 */
const compareResources = (walk: Walk, oldForm: Value, newForm: Value): void => {
  const { earlier, later } = walk;
  const [before, after] = [earlier.get(oldForm, 'DR'), later.get(newForm, 'DR')];
  const users = walk.oldFields.filter(({ isSignature }) => !isSignature);
  const styles = users
    .flatMap(({ path, widgets }) => [oldForm, ...path, ...widgets])
    .map((owner) => textOf(earlier.get(owner, 'DA')) ?? '')
    .join(' ');
  for (const kind of new Set([...keysOf(before), ...keysOf(after)])) {
    const [was, is] = [earlier.get(before, kind), later.get(after, kind)];
    if (was && !(was instanceof PdfDict)) walk.pending.push([was, is]);
    const isUnused = (name: string) =>
      !keysOf(was).includes(name) && !styles.includes(name) && !styles.includes('#');
    compareEntries(walk, was, is, keysOf(is).filter(isUnused));
  }
};

const compareForms = (walk: Walk, before: Value, after: Value): void => {
  const hasOnlySignatures = walk.oldFields.every(({ isSignature }) => isSignature);
  const defaults = hasOnlySignatures ? ['DA', 'Q', 'NeedAppearances'] : [];
  compareEntries(walk, before, after, ['Fields', 'SigFlags', 'DR', ...defaults]);
  compareGrown(walk, before, after, 'Fields');
  compareResources({ ...walk, pending: walk.resources }, before, after);
};

/**
 * Compares a PDF dictionary in two revisions. A change is allowed for a specific dictionary entry, not for
 * the object that it refers to, because other entries may refer to the same object.
 */
const compareDictionaries = (walk: Walk, before: PdfDict, after: PdfDict): void => {
  const { earlier, later } = walk;
  const page = walk.pages.get(before);
  const inert = walk.containers.has(before) ? [before, after].flatMap(inertKeysOf) : [];

  if (before === earlier.catalog && after === later.catalog) {
    const isFirstSignature = !walk.oldFields.some(({ isSignature, value }) => isSignature && value);
    const certifying = isFirstSignature ? ['Perms'] : [];
    compareEntries(walk, before, after, [
      'AcroForm',
      'DSS',
      'Extensions',
      'Version',
      'Metadata',
      ...certifying,
      ...inert,
    ]);
    compareForms(walk, earlier.get(before, 'AcroForm'), resolved(walk, later, after.get('AcroForm')));
  } else if (page) {
    compareEntries(walk, before, after, ['Annots', ...inert]);
    compareGrown(walk, before, after, 'Annots');
    for (const widget of later.list(after, 'Annots'))
      if (widget instanceof PdfDict && (walk.added.has(widget) || walk.filled.has(widget)))
        walk.placed.push({ page, widget });
  } else if (walk.filled.has(after)) {
    if (earlier.get(before, 'V')) throw contentChanged();
    compareEntries(walk, before, after, before.has('Lock') ? signingKeys : [...signingKeys, 'Lock']);
  } else compareEntries(walk, before, after, inert);
};

const compareValues = (walk: Walk, before: PdfObject, after: PdfObject): void => {
  if (before instanceof PdfStream && after instanceof PdfStream) {
    if (!sameBytes(before.data, after.data)) throw contentChanged();
    compareEntries(walk, before, after, []);
  } else if (before instanceof PdfDict && after instanceof PdfDict) compareDictionaries(walk, before, after);
  else if (before instanceof PdfArray && after instanceof PdfArray)
    compareLists(walk, [...before], [...after]);
  else if (before.type === 'string' && after.type === 'string') {
    if (!sameBytes(before.bytes, after.bytes)) throw contentChanged();
  } else if (!('value' in before && 'value' in after && before.value === after.value)) throw contentChanged();
};

const run = (walk: Walk): void => {
  const visited = new Map<PdfObject, Set<PdfObject>>();
  for (let pair = walk.pending.pop(); pair; pair = walk.pending.pop()) {
    const [before, after] = [resolved(walk, walk.earlier, pair[0]), resolved(walk, walk.later, pair[1])];
    if (before?.type !== after?.type) throw contentChanged();
    if (!before || !after) continue;
    if (before instanceof PdfDict || before instanceof PdfArray) {
      const partners = visited.get(before) ?? new Set();
      if (partners.has(after)) continue;
      visited.set(before, partners.add(after));
    }
    compareValues(walk, before, after);
  }
};

const checkNewField = ({ get }: Revision, { isSignature, path, widgets }: Field): void => {
  const isPlain = (part: PdfDict): boolean =>
    part.type === 'dict' &&
    keysOf(part).every((key) => fieldKeys.has(key)) &&
    (nameOf(get(part, 'FT')) ?? 'Sig') === 'Sig' &&
    (nameOf(get(part, 'Subtype')) ?? 'Widget') === 'Widget' &&
    (!part.has('Parent') || path.some((parent) => parent === get(part, 'Parent')));
  if (!isSignature || ![...path, ...widgets].every(isPlain))
    throw changed('adds a form field that is not a plain signature field');
};

/** A signature field that an update adds or signs. */
export type TouchedField = { readonly field: Field; readonly isVisible: boolean };

/**
 * Compares everything that the catalogs of two revisions lead to. The later one may add and sign signature fields, and
 * change validation data and metadata. Unless `isStrict`, it may also change entries that no viewer draws or runs.
 * @returns the signature fields that it adds or signs, and what their stamps lie on
 * @throws Refusal for any other difference, and for a stamp that hides much of a page
 */
export const compareRevisions = (
  earlier: Revision,
  later: Revision,
  generations: ReadonlyMap<number, number>,
  isStrict: boolean,
): { touched: TouchedField[]; covers: Cover[] } => {
  const [oldFields, newFields] = [fieldsOf(earlier), fieldsOf(later)];
  const known = new Map(oldFields.map((field) => [field.name, field]));
  const added = newFields.filter(({ name }) => !known.has(name));
  const filled = newFields.filter(
    ({ name, isSignature, value }) => isSignature && value && known.has(name) && !known.get(name)?.value,
  );
  for (const field of added) checkNewField(later, field);
  const walk: Walk = {
    earlier,
    later,
    generations,
    pending: [[earlier.trailer.get('Root'), later.trailer.get('Root')]],
    resources: [],
    containers: isStrict ? new Set() : containersOf(earlier),
    oldFields,
    pages: new Map(earlier.pdf.getPages().map((page) => [page.dict, page])),
    added: new Set(added.flatMap(({ path, widgets }) => [...path, ...widgets])),
    filled: new Set(filled.flatMap(({ path, widgets }) => [path.at(-1), ...widgets])),
    placed: [],
  };
  run(walk);
  run({ ...walk, pending: walk.resources, containers: new Set(), placed: [] });

  const touched = [...added, ...filled].map((field) => {
    // Check the field's parent fields as well as its widgets, since a page can list those as annotations too.
    const shown = [...field.path, ...field.widgets].filter((part) => isVisible(later, part));
    // Limit how often one signature is displayed, since many small signature stamps could add up to a page of
    // new content.
    if (walk.placed.filter(({ widget }) => shown.includes(widget)).length > walk.pages.size)
      throw changed('shows one signature more often than once for each page');
    return { field, isVisible: shown.length > 0 };
  });
  const visible = walk.placed.filter(({ widget }) => isVisible(later, widget));
  const covers = [...Map.groupBy(visible, (one) => one.page)].flatMap(([page, placed]) => {
    const widgets = placed.map(({ widget }) => widget);
    return checkAppearance(
      earlier,
      page,
      later,
      widgets,
      widgets.every((widget) => walk.filled.has(widget)),
    );
  });
  return { touched, covers };
};
