import { stat } from 'node:fs/promises';
import { requireOneTable, type StageRowsOptions } from '../files/files.ts';
import { uuidNotices } from '../platform/columns/glue-notice.ts';
import { allRows, type DuckSession } from '../platform/duckdb/session.ts';
import { ExpectedError } from '../platform/errors.ts';
import { FileError } from '../platform/io/file-error.ts';
import { describeInput, type Input, type SourceFile } from './inputs/input.ts';
import { learnFrom, withTypes } from './inputs/learn.ts';
import { withPartitions } from './inputs/partitions.ts';
import { selectKeyed, type UnchangedFiles } from './inputs/precedence.ts';
import { planRenames, renameNotices, withRenames } from './inputs/renames.ts';
import { type Repeated, splitRepeated } from './inputs/repeated.ts';
import { planSchema, type Schema, zoneIn } from './inputs/schema.ts';
import { earlierFileNotices, readAgainNotices } from './notices/earlier-files.ts';
import { followRecipe, namerOf, readableType } from './recipe/follow.ts';
import { followedNotices, optionsFor, withOptions } from './recipe/options.ts';
import { originOf } from './recipe/origin.ts';
import type { Recipe } from './recipe/recipe.ts';
import { fingerprintSuffix } from './replacing/file-values.ts';
import { BrokenDeliveryError, type HeldBack } from './replacing/held-back.ts';
import { findOldRows, type OldRows } from './replacing/old-rows.ts';
import { withoutOutdated } from './replacing/outdated.ts';
import { type Replacement, requireValues, selectReplacing } from './replacing/select.ts';
import { copyFromDatabase } from './sources/copy-database.ts';
import { exportNotices, fetchDynamoDbExport } from './sources/dynamodb-export.ts';
import { filesOf, hashOf, recordedName, versionOf } from './sources/files.ts';
import type { Work } from './work.ts';
import { withoutErased } from './writing/erased-rows.ts';
import { openOverlapFilter } from './writing/overlap.ts';
import { type Part, partOf } from './writing/relations.ts';

export type Selection = {
  readonly fresh: readonly SourceFile[];
  /** The recipe that the load starts from, with the files' partition columns. */
  readonly recipe: Recipe;
  readonly repeated: readonly Repeated[];
  readonly unchanged?: UnchangedFiles | undefined;
  /** The groups of files, such as days, whose rows `--replace-by` replaces. Undefined without that option. */
  readonly replacement: Replacement | undefined;
  readonly heldBack: readonly HeldBack[];
  /** @throws ExpectedError if a file was written to since it was selected */
  readonly checkUnchanged: () => Promise<void>;
};

/** A load's input files, and the recipe with their partition columns. */
type Fetched = {
  readonly files: readonly (SourceFile & { readonly version: string })[];
  readonly recipe: Recipe;
};

/** Downloads and unpacks the sources, and fingerprints their files. */
export const fetchFiles = async (work: Work): Promise<Fetched> => {
  const { deps, request, target, session, signal, runId, notices, step } = work;
  const { from, reader: stated = {} } = request;
  const scratch = {
    ...deps,
    folder: session.folder,
    member: stated.member ?? target.recipe.member,
    isRemembered: stated.member === undefined,
    signal,
    notice: (text: string) => void notices.push(text),
  };
  step('fetching');
  const found = [];
  if ('url' in from)
    found.push(await copyFromDatabase(scratch, from, { loaded: target.loaded, replace: request.replace }));
  else if (request.format) for (const source of from) found.push(await fetchDynamoDbExport(scratch, source));
  else for (const source of from) found.push(...(await filesOf(scratch, source)));
  notices.push(...exportNotices(found));
  const files: (SourceFile & { version: string })[] = [];
  const partitioned = await withPartitions(
    work,
    found.filter((file) => 'format' in file),
  );
  let recipe = partitioned;
  notices.push(...followedNotices(recipe, stated));
  for (const file of found) {
    step(`checking ${file.name}`, { done: files.length, total: found.length, unit: 'files' });
    const version = await versionOf(file.path);
    const origin = originOf(partitioned, request, file.name, runId);
    const reader = 'fields' in file ? stated : await optionsFor(file, recipe, stated);
    const sheet = 'format' in file && file.format.hasSheets ? reader.sheet : undefined;
    recipe = withOptions(recipe, {}, sheet);

    // Each sheet counts as a separate file.
    const content = (await hashOf(file.path, signal)) + (sheet === undefined ? '' : `/${sheet}`);
    // A file that was loaded before the table had added columns (from file names or constants) has no suffix
    // in its fingerprint, and must still count as loaded.
    const isKnown = target.loaded.some(
      (one) => one.fingerprint === content && recordedName(one.name) === recordedName(file.name),
    );
    files.push({
      ...file,
      version,
      origin,
      reader,
      fingerprint: isKnown ? content : content + fingerprintSuffix(origin),
    });
  }
  return { files, recipe: partitioned };
};

/** Separates new files from those that are already loaded or held back. */
export const selectFiles = async (
  work: Work,
  { files, recipe }: Fetched,
  heldBack: readonly HeldBack[],
): Promise<Selection> => {
  const { request, target, notices } = work;
  const { current, skipped } = withoutOutdated(work, files);
  const keyed = request.key && (await selectKeyed(work, recipe, current));
  const { fresh, repeated, replacement } = request.replaceBy
    ? selectReplacing(work, recipe, current, heldBack)
    : { ...(keyed ?? splitRepeated(request, target.loaded, current)), replacement: undefined };
  const selected = { recipe, files, fresh, replacement };
  notices.push(...(await earlierFileNotices(work, selected)));

  const appends = !request.replace && !request.replaceBy && !request.key;
  if (request.format && appends && fresh.length > 0 && target.loaded.length > 0) {
    notices.push(
      'a full export repeats the items of earlier ones, whose rows stay; to keep only this one, load it with --replace',
    );
  }

  const checkUnchanged = async (): Promise<void> => {
    for (const { name, path, version } of fresh)
      if ((await versionOf(path)) !== version)
        throw new ExpectedError(`${name} changed while it was read; nothing was loaded`, 1);
  };
  return {
    fresh,
    repeated: [...repeated, ...skipped],
    unchanged: keyed?.unchanged,
    replacement,
    recipe,
    heldBack,
    checkUnchanged,
  };
};

const readingOptions = (
  { request, target, session, signal, step }: Work,
  recipe: Recipe,
  file: SourceFile,
  action: string,
): StageRowsOptions => {
  const name = `${action} ${file.name}`;
  step(name);
  // Tracking line numbers is slow, so do it only if SQL needs them: for added columns, or to report rows that
  // fail a key or type check.
  const withLines =
    request.key !== undefined ||
    Object.values(recipe.columns).some(({ from }) => from) ||
    target.columns.some(({ type }) => readableType(type) !== type);
  return {
    ...followRecipe(recipe, file.reader, target.keepsTypes),
    ...(request.rename && {
      aliases: withRenames(namerOf(recipe, file.reader), planRenames(request, target), file.name),
    }),
    ignoreTotals: request.ignoreTotals,
    signal,
    stage: { folder: session.folder, withLines },
    onRows: (done) => step(name, { done, unit: 'rows' }),
  };
};

/** How a load reads its files, and what the table will be afterwards. */
export type Reading = {
  readonly schema: Schema;
  /**
   * The inputs, each with the recipe used to inspect it. That recipe includes what was learned from the
   * earlier files.
   */
  readonly inputs: readonly { readonly input: Input; readonly recipe: Recipe }[];
  readonly recipe: Recipe;
  /** The table's existing rows that `--replace-by` replaces. Undefined without that option. */
  readonly oldRows: OldRows | undefined;
};

const inspectFile = async (work: Work, recipe: Recipe, file: SourceFile): Promise<Input> => {
  const input = await describeInput(work.session, file, readingOptions(work, recipe, file, 'inspecting'));
  if (input.columns.length === input.file.origin.length)
    throw new FileError('header', file, 'the file is empty');
  return input;
};

const groupsWithBlank = ({ groups }: Replacement, blank: ReadonlySet<SourceFile>): HeldBack[] =>
  groups.flatMap(({ values, files }) => {
    const file = files.find((each) => blank.has(each));
    return file
      ? [{ values, files: files.map(({ name }) => name), reason: `${file.name} has zero bytes` }]
      : [];
  });

/** Decides the table's columns from all rows of the files. Nothing is written. @throws ExpectedError */
export const inspectFiles = async (work: Work, selection: Selection): Promise<Reading> => {
  const { request, target, notices } = work;
  const blank = new Set<SourceFile>();
  const inputs: Reading['inputs'][number][] = [];
  const contradictions = new Set<string>();
  const { replacement } = selection;
  let { recipe } = selection;
  for (const file of selection.fresh) {
    const input = await inspectFile(work, recipe, file).catch(async (error: unknown) => {
      const isBlank = replacement && error instanceof FileError && (await stat(file.path)).size === 0;
      if (!isBlank) throw error;
      blank.add(file);
    });
    if (!input) continue;

    if (replacement) requireValues(input.file, replacement.columns);
    inputs.push({ input, recipe });
    recipe = learnFrom(recipe, input, request.reader ?? {}, contradictions);
  }
  if (replacement && blank.size > 0) throw new BrokenDeliveryError(groupsWithBlank(replacement, blank));

  // With `--rename`, the members of an archive differ on purpose. `planSchema` still compares their columns.
  if (!request.evolve && !request.rename)
    requireOneTable(
      inputs.map(({ input }) => input),
      '--evolve',
    );
  const schema = planSchema(
    request,
    target,
    inputs.map(({ input }) => input),
  );
  notices.push(...contradictions, ...renameNotices(request, target), ...schema.notices);

  const newColumns = target.columns.length === 0 ? schema.columns : schema.added;
  if (work.deps.usesGlue) notices.push(...uuidNotices(newColumns, 'pass --type COLUMN=string'));

  const oldRows = replacement && (await findOldRows(work, replacement, recipe, schema.columns));
  notices.push(...(await readAgainNotices(work, selection, oldRows?.unrelatedDeletions)));
  return { schema, inputs, oldRows, recipe: withTypes(recipe, schema) };
};

/**
 * Returns the time zone of a column's local times. It defaults to UTC if the column's type was stated
 * explicitly.
 * @throws ExpectedError if the zone is unknown
 */
export const zoneOf = ({ request }: Work, { recipe, schema }: Reading, name: string): string =>
  zoneIn(
    schema.stated.has(name) ? { ...recipe, timeZone: recipe.timeZone ?? 'UTC' } : recipe,
    request.reader ?? {},
    name,
  );

/**
 * Opens each input file in turn as SQL relations of its valid and rejected rows, converted to the table's columns.
 * @throws FileError
 */
export async function* readParts(work: Work, reading: Reading): AsyncGenerator<Part> {
  const withoutOverlap = openOverlapFilter(work, reading.oldRows?.condition.sql);
  const upserted: Part[] = [];

  for (const { input, recipe } of reading.inputs) {
    const part = await partOf(work, input, reading.schema, {
      ...readingOptions(work, recipe, input.file, 'reading'),
      zoneOf: (name) => zoneOf(work, reading, name),
    });
    const screened = await withoutErased(work, reading.schema, part, upserted);
    if (work.request.key) upserted.push(screened);
    yield await withoutOverlap(screened);
  }
}

/**
 * Counts the valid rows of one file. In a load without a key, this evaluates every value, so that a dry run
 * fails where the real load would.
 */
export const countRows = async ({ connection }: DuckSession, { rows, keys }: Part): Promise<number> => {
  const [found] = await allRows(
    connection,
    `SELECT count(*) AS "__rows", count(COLUMNS(*)) FROM ${keys ?? rows}`,
  );
  return Number(found?.['__rows']);
};
