import { type InspectOptions, requireOneTable, type StageRowsOptions } from '../files/files.ts';
import { uuidNotices } from '../platform/columns/glue-notice.ts';
import { ExpectedError } from '../platform/errors.ts';
import { FileError } from '../platform/io/file-error.ts';
import { sizeOf } from '../platform/io/source.ts';
import { distinctNotices, type Notice } from '../shared/notice.ts';
import {
  refuseCorrectedCopies,
  refuseMovedCorrections,
  refuseSuccessors,
} from './changed-files/successors.ts';
import { describeInput, type Input, type SourceFile } from './inputs/input.ts';
import { learnFrom, withTypes } from './inputs/learn.ts';
import { refuseEqualPartitions, withPartitions } from './inputs/partitions.ts';
import { selectKeyed, type UnchangedFiles } from './inputs/precedence.ts';
import { planRenames, renameNotices, withRenames } from './inputs/renames.ts';
import { type Repeated, splitRepeated } from './inputs/repeated.ts';
import { planSchema, type Schema } from './inputs/schema.ts';
import { eachSheet } from './inputs/sheets.ts';
import { requireMode } from './memory.ts';
import { followRecipe, namerOf, readableType } from './recipe/follow.ts';
import { followedNotices, optionsFor, withOptions } from './recipe/options.ts';
import { originOf } from './recipe/origin.ts';
import type { Recipe } from './recipe/recipe.ts';
import { isBlank, isDispensable, withoutDamaged } from './replacing/damaged.ts';
import { fingerprintSuffix } from './replacing/file-values.ts';
import type { HeldBack } from './replacing/held-back.ts';
import { findOldRows, type OldRows } from './replacing/old-rows.ts';
import { withoutOutdated } from './replacing/outdated.ts';
import { readAgainNotices } from './replacing/read-again.ts';
import { type Replacement, requireValues, selectReplacing } from './replacing/select.ts';
import { copyFromDatabase } from './sources/copy-database.ts';
import { isDamage } from './sources/damage.ts';
import type { DatabaseFile } from './sources/database.ts';
import { exportNotices, fetchDynamoDbExport } from './sources/dynamodb-export.ts';
import { filesOf, hashOf, type ListedFile, recordedName, versionOf } from './sources/files.ts';
import { modeOf } from './summary.ts';
import type { Work } from './work.ts';
import { minBatchFiles } from './writing/batches.ts';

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

/** Leaves out a folder's empty files. One that would replace its earlier rows is damaged instead. */
const withoutBlank = async (
  { request, target }: Work,
  listed: readonly (ListedFile | DatabaseFile)[],
): Promise<(ListedFile | DatabaseFile)[]> => {
  const replaceable = new Set(request.replaceBy ? target.loaded.map(({ name }) => name) : []);
  const files: (ListedFile | DatabaseFile)[] = [];

  for (const file of listed) {
    if (!('format' in file) || !isDispensable(request, file) || !(await isBlank(file))) {
      files.push(file);
    } else if (replaceable.has(recordedName(file.name))) {
      files.push({ ...file, damage: new FileError('damaged', file, 'the file is empty') });
    }
  }
  return files;
};

/** Returns a file once for each sheet that the load reads, or else once, with its options and fingerprint. */
const identify = async (
  work: Work,
  recipe: Recipe,
  file: ListedFile | DatabaseFile,
): Promise<SourceFile[]> => {
  const { request, target, signal, runId } = work;
  const stated = request.reader ?? {};
  const origin = originOf(recipe, request, file.name, runId);
  const hash = await hashOf(file.path, signal);

  const readWith = (reader: InspectOptions): SourceFile => {
    const sheet = 'format' in file && file.format.hasSheets ? reader.sheet : undefined;
    const content = hash + (sheet === undefined ? '' : `/${sheet}`);
    // A file that was loaded before the table had added columns (from file names or constants) has no suffix
    // in its fingerprint, and must still count as loaded.
    const isKnown = target.loaded.some(
      (one) => one.fingerprint === content && recordedName(one.name) === recordedName(file.name),
    );
    return { ...file, origin, reader, fingerprint: isKnown ? content : content + fingerprintSuffix(origin) };
  };
  if ('fields' in file || file.damage) return [readWith(stated)];

  try {
    const reader = await optionsFor(file, recipe, stated);
    const { fingerprint } = readWith(reader);
    const isLoaded = !request.replace && target.loaded.some((one) => one.fingerprint === fingerprint);
    return (await eachSheet(work, recipe, file, { reader, isLoaded })).map(readWith);
  } catch (damage) {
    if (!isDamage(damage)) throw damage;
    return [{ ...readWith(stated), damage }];
  }
};

/** Downloads and unpacks the sources, and fingerprints their files. */
export const fetchFiles = async (work: Work): Promise<Fetched> => {
  const { deps, request, target, session, signal, notices, step } = work;
  const { from, reader: stated = {} } = request;
  const scratch = {
    ...deps,
    folder: session.folder,
    member: stated.member ?? target.recipe.member,
    isRemembered: stated.member === undefined,
    listsDamaged: !request.replace,
    signal,
    notice: (notice: Notice) => void notices.push(notice),
  };
  step('fetching');
  const listed: (ListedFile | DatabaseFile)[] = [];
  if ('url' in from)
    listed.push(await copyFromDatabase(scratch, from, { loaded: target.loaded, replace: request.replace }));
  else if (request.format) for (const source of from) listed.push(await fetchDynamoDbExport(scratch, source));
  else for (const source of from) listed.push(...(await filesOf(scratch, source)));
  notices.push(...exportNotices(listed));
  const found = await withoutBlank(work, listed);
  const files: (SourceFile & { version: string })[] = [];
  const partitioned = await withPartitions(
    work,
    found.filter((file): file is ListedFile => 'format' in file && !file.damage),
  );
  let recipe = partitioned;
  notices.push(...followedNotices(recipe, stated));
  for (const file of found) {
    step(`checking ${file.name}`, { done: files.length, total: found.length, unit: 'files' });
    const version = await versionOf(file.path);
    const sheets = await identify(work, recipe, file);
    files.push(...sheets.map((each) => ({ ...each, version })));

    const hasSheets = 'format' in file && file.format.hasSheets;
    recipe = withOptions(recipe, {}, hasSheets ? sheets[0]?.reader.sheet : undefined);
  }
  return { files, recipe: partitioned };
};

/** Separates new files from those that are already loaded or held back. */
export const selectFiles = async (
  work: Work,
  { files, recipe }: Fetched,
  heldBack: readonly HeldBack[],
): Promise<Selection> => {
  const { request, target } = work;
  const heldNames = new Set(request.replaceBy ? [] : heldBack.flatMap((each) => each.files));
  const { current, skipped } = withoutOutdated(
    work,
    files.filter(({ name }) => !heldNames.has(name)),
  );
  const keyed = request.key && (await selectKeyed(work, recipe, current));
  const { fresh, repeated, replacement } = request.replaceBy
    ? selectReplacing(work, recipe, current, heldBack)
    : { ...(keyed ?? splitRepeated(request, target.loaded, current)), replacement: undefined };
  if (!request.key && !request.replaceBy) refuseEqualPartitions(work, recipe, { files: current, fresh });
  if (fresh.length > 0) requireMode(request, target.memory);
  if (modeOf(request) === 'append' && !request.force) await refuseSuccessors(work, recipe, { files, fresh });
  if (replacement) refuseMovedCorrections(work, recipe, { files, fresh }, replacement.columns);
  if (!request.force) refuseCorrectedCopies(work, recipe, fresh);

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

export const readingOptions = (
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
    defaultZone: request.defaultZone,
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

/** The rows of this many bytes of files stay in memory, so that those files are parsed only once. */
const maxKeptBytes = 8 * 1024 * 1024;

const inspectFile = async (
  work: Work,
  recipe: Recipe,
  file: SourceFile,
  keepsRows: boolean,
): Promise<Input> => {
  if (file.damage) throw file.damage;

  const options = { ...readingOptions(work, recipe, file, 'inspecting'), keepsRows };
  const input = await describeInput(work.session, file, options);
  if (input.columns.length === input.file.origin.length)
    throw new FileError('header', file, 'the file is empty');
  return input;
};

/** Decides the table's columns from all rows of the files. Nothing is written. @throws ExpectedError */
export const inspectFiles = async (work: Work, selection: Selection): Promise<Reading> => {
  const { request, target, notices } = work;
  const inputs: Reading['inputs'][number][] = [];
  const contradictions: Notice[] = [];
  const { replacement } = selection;
  let { recipe } = selection;
  let bytes = 0;
  await withoutDamaged(request, selection, async (file) => {
    bytes += await sizeOf(file.path);
    // A workbook is compressed, so its size says little about its rows.
    const isText = 'format' in file && !file.format.hasSheets;
    const keepsRows = isText && selection.fresh.length >= minBatchFiles && bytes <= maxKeptBytes;

    const input = await inspectFile(work, recipe, file, keepsRows);
    if (replacement) requireValues(input.file, replacement.columns);
    inputs.push({ input, recipe });
    recipe = learnFrom(recipe, input, request.reader ?? {}, contradictions);
  });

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
  notices.push(...distinctNotices(contradictions), ...renameNotices(request, target), ...schema.notices);

  const newColumns = target.columns.length === 0 ? schema.columns : schema.added;
  if (work.deps.usesGlue) notices.push(...uuidNotices(newColumns, 'pass --type COLUMN=string'));

  const oldRows = replacement && (await findOldRows(work, replacement, recipe, schema.columns));
  notices.push(...(await readAgainNotices(work, selection, oldRows?.unrelatedDeletions)));
  return { schema, inputs, oldRows, recipe: withTypes(recipe, schema) };
};
