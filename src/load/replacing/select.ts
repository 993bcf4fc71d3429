// Chooses the files that `--replace-by` reads. The input's files are grouped by their values, such as by day. If a
// group has a new or changed file, all of its files are read, and take the place of those that were loaded for it.

import { basename } from 'node:path';
import { ExpectedError } from '../../platform/errors.ts';
import type { Notice } from '../../shared/notice.ts';
import type { SourceFile } from '../inputs/input.ts';
import { type Repeated, splitRepeated } from '../inputs/repeated.ts';
import { findColumn } from '../inputs/schema.ts';
import { type FileValues, type LoadedFile, pathsOf, sheetIn } from '../journal.ts';
import { columnIn, type Recipe } from '../recipe/recipe.ts';
import { recordedName } from '../sources/files.ts';
import type { Work } from '../work.ts';
import { fileValues, loadedValues, pickValues, valuesKey, valuesText } from './file-values.ts';
import type { HeldBack } from './held-back.ts';
import { fileAddedToGroupNotice, missingFileKeptNotice, removedGroupKeptNotice } from './notices.ts';
import { isInListing } from './outdated.ts';

/** The input `files` that share `values`, such as one day, and the already `loaded` files with the same values. */
export type FileGroup<File = SourceFile> = {
  readonly values: FileValues;
  readonly files: readonly File[];
  readonly loaded: readonly LoadedFile[];
};

/** The columns given to `--replace-by`, and the groups of files (such as one per day) whose rows are replaced. */
export type Replacement = {
  readonly columns: readonly string[];
  readonly groups: readonly FileGroup[];
  /** The input's files that are not read, because the table has their content or gets it from another file. */
  readonly unread: readonly SourceFile[];
};

const columnsOf = (recipe: Recipe, names: readonly string[]): string[] => {
  const usable = Object.entries(recipe.columns)
    .filter(([, { from }]) => from === 'name' || from === 'constant' || from === 'file')
    .map(([name]) => ({ name }));
  const choice = usable.length > 0 ? `This load has ${usable.map(({ name }) => name).join(', ')}. ` : '';

  return names.map((name) => {
    const column = findColumn(usable, name);
    if (column) return column.name;
    throw new ExpectedError(
      `--replace-by: "${name}" is not a column from --from-name, a name=value folder or --constant, nor the source_file of --origin. ${choice}For a column inside the files, use --key, or lastro table delete before the load`,
    );
  });
};

/** @throws ExpectedError if the file's rows do not all get one value in each of these columns */
export const requireValues = ({ name, origin }: SourceFile, columns: readonly string[]): void => {
  const lacking = columns.find((column) => !origin.some((added) => added.name === column));
  if (lacking !== undefined)
    throw new ExpectedError(
      `--replace-by: ${name} does not get ${lacking} from its path. It must be in a folder ${lacking}=…, and have no such column of its own`,
    );
};

const groupFiles = <File extends SourceFile>(
  { request, target }: Work,
  recipe: Recipe,
  columns: readonly string[],
  files: readonly File[],
): FileGroup<File>[] => {
  // A file is the same one whether the command names it by a relative or an absolute path.
  const nameColumns = columns.filter((name) => columnIn(recipe, name)?.from === 'file');
  const keyOf = (path: string, values: FileValues): string | undefined =>
    valuesKey(recipe, columns, {
      ...values,
      ...Object.fromEntries(nameColumns.map((name) => [name, recordedName(path)])),
    });

  const loaded = Map.groupBy(target.loaded, (file) =>
    keyOf(file.name, loadedValues(recipe, file, request.constants)),
  );
  const groups = new Map<string | undefined, FileGroup<File>>();
  for (const file of files) {
    requireValues(file, columns);
    const values = pickValues(columns, fileValues(recipe, file));
    const key = keyOf(file.name, values);
    groups.set(key, {
      values,
      files: [...(groups.get(key)?.files ?? []), file],
      loaded: loaded.get(key) ?? [],
    });
  }
  return [...groups.values()];
};

const hasNameOf = (old: LoadedFile, file: SourceFile): boolean =>
  pathsOf(old).some((path) => basename(path) === basename(file.name));

const isLoaded = ({ loaded }: FileGroup, file: SourceFile): boolean =>
  loaded.some((old) => old.fingerprint === file.fingerprint && hasNameOf(old, file));

/** Whether the group has a new or changed file. A copy of a loaded file, or a file in a moved folder, is not new. */
const hasNewOrChanged = (group: FileGroup): boolean => {
  const known = new Set(
    group.files.filter((file) => isLoaded(group, file)).map(({ fingerprint }) => fingerprint),
  );
  const isChanged = (file: SourceFile): boolean =>
    group.loaded.some(
      (old) =>
        old.fingerprint !== file.fingerprint &&
        sheetIn(old) === sheetIn(file) &&
        pathsOf(old).includes(recordedName(file.name)),
    );

  return group.files.some((file) => !known.has(file.fingerprint) || isChanged(file));
};

const missingFileNotice = ({ values, files, loaded }: FileGroup): Notice[] => {
  const missing = loaded.filter((old) => !files.some(({ fingerprint }) => fingerprint === old.fingerprint));
  if (missing.length === 0) return [];

  return [
    missingFileKeptNotice({ values: valuesText(values), files: missing.length, missing: missing[0]?.name }),
  ];
};

const maxNamesShown = 5;

/**
 * Names the days or partitions whose files have all left the listed folder. A folder from which the oldest files are
 * removed is ordinary, so only files that are no older than one that is still there count.
 */
const removedGroupNotice = (
  work: Work,
  columns: readonly string[],
  recipe: Recipe,
  groups: readonly FileGroup[],
): Notice[] => {
  const { request, target } = work;
  const listed = new Set(groups.flatMap(({ loaded }) => loaded));
  const paths = new Set(groups.flatMap(({ files }) => files.map(({ name }) => recordedName(name))));
  const oldestRun = target.loaded.find(({ name }) => paths.has(name))?.runId;
  const since = target.loaded.findIndex(({ runId }) => runId === oldestRun);

  const removed = (since < 0 ? [] : target.loaded.slice(since)).filter(
    (old) => !listed.has(old) && !paths.has(old.name) && isInListing(request, old.name),
  );
  const values = new Set(
    removed.map((old) => valuesText(pickValues(columns, loadedValues(recipe, old, request.constants)))),
  );
  if (values.size === 0) {
    return [];
  }

  const shown = [...values].slice(0, maxNamesShown).join('; ') + (values.size > maxNamesShown ? '; …' : '');
  return [removedGroupKeptNotice({ shown, table: request.table })];
};

/** The loaded files whose rows a group would lose, although it has no new version of them. */
export const displacedFiles = ({ files, loaded }: FileGroup): LoadedFile[] =>
  loaded.filter((old) => !files.some((file) => file.fingerprint === old.fingerprint || hasNameOf(old, file)));

/** Warns about a file added to a loaded group: `mov_28_v2.csv` may either extend or correct `mov_28.csv`. */
const addedFileNotice = (group: FileGroup): Notice[] => {
  const isNew = (file: SourceFile): boolean => !group.loaded.some((old) => hasNameOf(old, file));
  const [added, old] = [group.files.find(isNew), group.files.find((file) => isLoaded(group, file))];
  if (!added || !old) return [];

  return [
    fileAddedToGroupNotice({ values: valuesText(group.values), oldName: old.name, addedName: added.name }),
  ];
};

/**
 * Splits the input into files to read (`fresh`) and files to skip (`repeated`), such as an unchanged day's files.
 * @throws ExpectedError if a column of `--replace-by` has no single value for each file
 */
export const selectReplacing = <File extends SourceFile>(
  work: Work,
  recipe: Recipe,
  input: readonly File[],
  heldBack: readonly HeldBack[],
): { fresh: File[]; repeated: Repeated[]; replacement: Replacement } => {
  const { request, target, notices } = work;
  const columns = columnsOf(recipe, request.replaceBy ?? []);
  const heldNames = new Set(heldBack.flatMap(({ files }) => files));
  const listed = groupFiles(work, recipe, columns, input);
  const accepted = listed.filter(({ files }) => !files.some(({ name }) => heldNames.has(name)));
  const { changed = [], unchanged = [] } = Object.groupBy(accepted, (group) =>
    request.force || hasNewOrChanged(group) ? 'changed' : 'unchanged',
  );
  const repeated = unchanged.flatMap((group) => splitRepeated(request, group.loaded, group.files).repeated);

  // In a group that was never loaded, such as a new day, skip duplicates as an append does. A duplicate has the same
  // content as another file of this load, or as a loaded file that is not being replaced.
  const superseded = new Set(changed.flatMap(({ loaded }) => loaded));
  const staying = target.loaded.filter((file) => !superseded.has(file));
  const correctionsFirst = changed.toSorted((a, b) => b.loaded.length - a.loaded.length);
  const appended = splitRepeated(
    request,
    staying,
    correctionsFirst.flatMap((group) => group.files),
  );

  const groups: FileGroup<File>[] = [];
  for (const group of changed) {
    const split = group.loaded.length > 0 ? splitRepeated(request, [], group.files) : appended;
    const fresh = group.files.filter((file) => split.fresh.includes(file));
    repeated.push(...split.repeated.filter(({ name }) => group.files.some((file) => file.name === name)));
    if (fresh.length > 0) groups.push({ ...group, files: fresh });
  }

  notices.push(
    ...unchanged.flatMap(missingFileNotice),
    ...removedGroupNotice(work, columns, recipe, listed),
    ...groups.flatMap(addedFileNotice),
  );

  const read = new Set(groups.flatMap((group) => group.files));
  const unread = accepted.flatMap(({ files }) => files).filter((file) => !read.has(file));
  return { fresh: [...read], repeated, replacement: { columns, groups, unread } };
};

/** Returns the loaded files whose rows a load removes. */
export const supersededFiles = (
  { request, target }: Work,
  replacement: Replacement | undefined,
): readonly LoadedFile[] =>
  request.replace ? target.loaded : (replacement?.groups.flatMap(({ loaded }) => loaded) ?? []);
