/** When a record that arrives is the same as one that was erased. The erasure and the writers both use these rules. */

import type { ErasedPeople, ErasedPerson, Identities } from '../../../../platform/privacy/suppressions.ts';
import {
  declaredSource,
  keyProperty,
  logFields,
  ownerProperty,
  type PersonalColumn,
  recipeProperty,
  type SourceLayout,
  sourceProperty,
} from '../../../iceberg/governance.ts';
import { currentSchema, sortColumnsOf } from '../../../iceberg/metadata.ts';
import type { Policies } from '../../../iceberg/policy-schema.ts';
import type { Field } from '../../../iceberg/schema/schema.ts';
import type { Lake, Table } from '../../../iceberg/table.ts';
import { findTable } from '../../../iceberg/tables.ts';
import { findReadableTable } from '../../../iceberg/unreadable.ts';
import {
  eventDeliveryColumns,
  type RawKind,
  rawColumns,
  rawLayouts,
  silverTrackingColumns,
} from '../../../layouts/layouts.ts';
import { rawKindOf, sideTableOf } from '../../../layouts/side-tables.ts';
import { rowHash } from '../../../policies/decide.ts';
import { ownPolicy, type TablePolicy } from '../../../policies/table-policy.ts';
import { requirePolicyFile } from '../../links/policy-file.ts';
import { codeOf } from '../matching.ts';
import { declaredSubjects, deletingColumns, findField, type Subject } from '../subjects.ts';

export type ShapeColumn = Pick<Field, 'name' | 'type'> & Partial<Pick<Field, 'doc' | 'required'>>;

/** What the records of a table are. Names in `key`, `content` and `personal` are in lower case. */
export type RecordShape = {
  readonly table: string;
  readonly columns: readonly ShapeColumn[];
  readonly subjects: readonly Subject[];
  readonly personal: readonly string[];
  readonly key: readonly string[];
  /** The columns that come from the source, as opposed to those that say how and when a row arrived. */
  readonly content: readonly string[];
  /** A quarantine table: a row is the person's if its text mentions them anywhere. */
  readonly isQuarantine: boolean;
  /** A consolidated table's column of JSON documents, which may have a CPF anywhere. */
  readonly document?: string | undefined;
  readonly layout: SourceLayout;
  readonly policy: TablePolicy;
  /** For a load's quarantine: the table that the rows were meant for. */
  readonly original?: RecordShape;
};

/** What a write is about to declare, or to change in its table. */
export type Planned = {
  readonly columns?: readonly ShapeColumn[] | undefined;
  readonly key?: readonly string[] | undefined;
  readonly personal?: Readonly<Record<string, Partial<PersonalColumn>>> | undefined;
};

const lower = (name: string): string => name.toLowerCase();

/**
 * The quarantines whose input must be checked for erased people. A pipeline's quarantine is not listed, because its
 * rows come from bronze tables, which were already checked.
 */
const screenedQuarantines: readonly RawKind[] = [
  'loadQuarantine',
  'consolidateQuarantine',
  'streamQuarantine',
];
const trackingColumns = [...silverTrackingColumns, rowHash];

/** Returns the key columns of a loaded or a silver table. */
export const keyOf = ({ metadata }: Table): string[] => {
  if (!(sourceProperty in metadata.properties)) return JSON.parse(metadata.properties[keyProperty] ?? '[]');

  // A silver table is sorted by its key.
  return sortColumnsOf(metadata);
};

const contentOf = (
  columns: readonly ShapeColumn[],
  properties: Table['metadata']['properties'],
): ShapeColumn[] => {
  if (properties[ownerProperty] === 'consolidation')
    return columns.filter(({ name }) => name === rawColumns.documents.document);

  if (sourceProperty in properties) {
    const { stream, fields = {} } = declaredSource(properties);
    const delivery = stream === undefined ? logFields : eventDeliveryColumns;
    const isOfDelivery = ({ name, doc }: ShapeColumn): boolean =>
      delivery.some((field) => (fields[lower(name)] ?? name) === field || doc === `field "${field}"`);
    return columns.filter((column) => !trackingColumns.includes(column.name) && !isOfDelivery(column));
  }

  const recipe: { columns?: Record<string, { from?: string }> } = JSON.parse(
    properties[recipeProperty] ?? '{}',
  );
  return columns.filter(({ name }) => recipe.columns?.[name]?.from === undefined);
};

/** @param table null if the write will create it */
export const shapeOf = (
  policies: Policies,
  name: string,
  table: Table | null,
  planned: Planned = {},
): RecordShape => {
  requirePolicyFile(policies, table);

  const properties = table?.metadata.properties ?? {};
  const columns = planned.columns ?? (table ? currentSchema(table.metadata).fields : []);
  const policy = ownPolicy(policies, name, properties);
  const common = { policy, table: name, columns, layout: declaredSource(properties) };

  if (table && sideTableOf(name, properties)?.kind === 'raw') {
    const raw = rawKindOf(table);
    const content = raw && screenedQuarantines.includes(raw) ? rawLayouts[raw].content : [];
    // A quarantined row may mention an erased person's CPF and still belong to somebody else. `erase: 'keep'` prevents
    // such a row from being dropped when the erased person's new data is blocked.
    const subjects = content.map((column): Subject => ({ column, erase: 'keep', own: [], field: column }));
    return { ...common, subjects, personal: [], key: [], content, isQuarantine: true };
  }

  const personal = new Map(policy.personal);
  for (const [column, declared] of Object.entries(planned.personal ?? {}))
    personal.set(lower(column), { shown: 'masked', ...personal.get(lower(column)), ...declared });

  return {
    ...common,
    policy: { ...policy, personal },
    subjects: declaredSubjects({ ...policy, personal }, { fields: columns }),
    personal: [...personal.keys()],
    key: (planned.key ?? (table ? keyOf(table) : [])).map(lower),
    content: contentOf(columns, properties).map((column) => lower(column.name)),
    isQuarantine: false,
    document: properties[ownerProperty] === 'consolidation' ? rawColumns.documents.document : undefined,
  };
};

/**
 * Loads a table by name and returns its `RecordShape`: its columns, its key and the columns that identify people. For a
 * load's quarantine, such as `core.clientes_quarantine`, the result's `original` describes `core.clientes`.
 */
export const readShape = async (
  lake: Lake,
  policies: Policies,
  name: string,
  planned?: Planned,
): Promise<RecordShape> => {
  const table = await findTable(lake, name);
  const shape = shapeOf(policies, name, table, planned);

  const of =
    table && rawKindOf(table) === 'loadQuarantine' && sideTableOf(name, table.metadata.properties)?.of;
  return of ? { ...shape, original: shapeOf(policies, of, await findReadableTable(lake, of)) } : shape;
};

/** Recognises erased people by their CPFs and by their codes. */
export type People = Pick<ErasedPeople, 'namedIn' | 'isNameOf'> & {
  readonly ownerOf: (target: string, code: string) => ErasedPerson | undefined;
};

/**
 * Returns the erased people whom `text` identifies. The text is treated as a code if its column (`subject`) declares
 * `via`, and is otherwise searched for CPFs.
 */
export const peopleAt = (
  { namedIn, ownerOf }: People,
  subject: Subject | undefined,
  text: string | null | undefined,
): ErasedPerson[] =>
  subject?.target ? [ownerOf(subject.target, codeOf(subject, text ?? '')) ?? []].flat() : namedIn(text ?? '');

/**
 * An erased person found in a record, with the fields that identify them (`subjects`). A person who is found by both
 * their CPF and a code has one `Holder` for each.
 */
export type Holder = {
  readonly person: ErasedPerson;
  readonly subjects: readonly Subject[];
  readonly identities: Identities;
  /** The record has no key besides the person, so a source that sends them again gives no sign of a new relationship. */
  readonly isUnkeyed?: boolean;
};

/**
 * Returns the columns of a table's key that tell one of a person's records from another, such as a contract number. The
 * person's own columns do not, and neither does the date of a daily extract.
 */
export const recordKeyOf = (shape: RecordShape, own: readonly Subject[]): string[] => {
  const isDate = (name: string): boolean =>
    /^(date|timestamp)/.test(String(findField(shape.columns, name)?.type));
  return shape.key.filter((name) => !isDate(name) && !own.some(({ column }) => column === name));
};

/** Whether one person's erasure may remove a table's new rows, which it may not if others can own them too. */
export const hasOneOwner = ({ subjects }: RecordShape): boolean => deletingColumns(subjects).length === 0;

export type Values = readonly (readonly [name: string, value: string | null])[];

const sorted = (values: Values): Values => values.toSorted(([one], [other]) => (one < other ? -1 : 1));

/**
 * A record is recognised by its content, and by its key unless that is only the person: a customer who comes back has
 * the same CPF. Empty values do not count, so a new column changes nothing until it is filled.
 * @param roles the columns that name the person. Their spelling of the CPF does not matter.
 */
export const identitiesOf = (
  roles: readonly string[],
  { content, key }: { readonly content: Values; readonly key: Values },
): Identities => {
  const filled = content.filter(([, value]) => value !== null && value !== '');
  const byContent = JSON.stringify(['content', roles.toSorted(), sorted(filled)]);

  const rest = key.filter(([name]) => !roles.includes(name));
  const hasKey = rest.length > 0 && rest.every(([, value]) => value !== null);
  return hasKey ? [byContent, JSON.stringify(['key', roles.toSorted(), sorted(rest)])] : [byContent];
};

/** Precedes a row's key in the text by which it is recognised if it arrives without the subject's column. */
export const keyPrefix = ({ table }: RecordShape, { column }: Subject): string => `key ${table} ${column} `;

/** The columns that the erasure of another person in the same row may have emptied already. */
export const othersColumns = ({ subjects }: RecordShape, roles: readonly string[]): string[] =>
  subjects.flatMap(({ column, erase, own }) => (erase === 'anonymise' && !roles.includes(column) ? own : []));
