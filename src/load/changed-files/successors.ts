/** Finds an added file that seems to take a loaded file's place under another name. */
import { basename, dirname, extname } from 'node:path';
import { ExpectedError } from '../../platform/errors.ts';
import type { SourceFile } from '../inputs/input.ts';
import { isSamePartition } from '../inputs/partitions.ts';
import { type FileValues, type LoadedFile, sheetIn } from '../journal.ts';
import { columnIn, type Recipe } from '../recipe/recipe.ts';
import { fileValues, loadedValues, pickValues, valuesKey } from '../replacing/file-values.ts';
import { goneFrom, recordedName } from '../sources/files.ts';
import { modeOf } from '../summary.ts';
import type { Work } from '../work.ts';
import { earlierVersions } from './earlier-version.ts';

/** Spark gives the files of each job new names. */
const isJobOutput = (path: string): boolean => /^part-\d+-/.test(basename(path));

const namesADay = (values: FileValues): boolean =>
  Object.values(values).some((value) => /^(19|20)\d\d-?[01]\d-?[0-3]\d$/.test(value ?? ''));

/** Removes a mark such as `_v2`, ` (1)` or `_corrigido` from a file's path. */
const unmarked = (path: string): string => {
  const extension = extname(path);
  const stem = path.slice(0, path.length - extension.length);
  return stem.replace(/( ?\(\d\)|[ _.-](v\d|corri\p{L}+|correc\p{L}+|retif\p{L}+|fixed))$/iu, '') + extension;
};

/** Removes such marks from a path's folders, and the folders that are only a mark, such as `corrigido/`. */
const inUnmarkedFolders = (path: string): string => {
  const mark = /(^|[ _.-])(v\d|corri[gj]\p{L}+|corre[cç]\p{L}+|retifi\p{L}+|fixed)$| ?\(\d\)$/iu;
  const folders = dirname(path)
    .split('/')
    .map((folder) => folder.replace(mark, ''));
  return [...folders.filter(Boolean), basename(path)].join('/');
};

/** The loaded files that have left the folders of this load. */
const goneFiles = async ({ request, target }: Work, files: readonly SourceFile[]): Promise<LoadedFile[]> => {
  const paths = new Set(files.map(({ name }) => recordedName(name)));
  const contents = new Set(
    files.map(({ fingerprint, name }) => `${dirname(recordedName(name))} ${fingerprint}`),
  );
  const absent = target.loaded.filter(
    ({ name, fingerprint }) => !paths.has(name) && !contents.has(`${dirname(name)} ${fingerprint}`),
  );

  const names = absent.map(({ name }) => name);
  const sources = 'url' in request.from ? [] : request.from;
  const gone = new Set((await Array.fromAsync(sources, (source) => goneFrom(source, names))).flat());
  return absent.filter(({ name }) => gone.has(name));
};

/** Returns a lookup of a loaded file with the same name outside the input. Folders that differ by a date do not count. */
const namesakesElsewhere = (work: Work, files: readonly SourceFile[]) => {
  const paths = new Set(files.map(({ name }) => recordedName(name)));
  const outside = work.target.loaded.filter(({ name }) => !paths.has(name));
  const byName = Map.groupBy(outside, ({ name }) => basename(name));
  const earlierOf = earlierVersions(work);
  const undated = (path: string): string => recordedName(path).replace(/\d+/g, '');

  return (file: SourceFile): LoadedFile | undefined => {
    if (!('format' in file) || file.format.identity || earlierOf(file)) return undefined;

    return byName
      .get(basename(file.name))
      ?.findLast(
        (old) =>
          undated(old.name) !== undated(file.name) &&
          sheetIn(old) === sheetIn(file) &&
          isSamePartition(file, old.name),
      );
  };
};

/**
 * @param files all files of the input, of which the load would append the `fresh` ones
 * @throws ExpectedError unless the table's answer is that such files are new deliveries
 */
export const refuseSuccessors = async (
  work: Work,
  recipe: Recipe,
  { files, fresh }: { readonly files: readonly SourceFile[]; readonly fresh: readonly SourceFile[] },
): Promise<void> => {
  const { request, target } = work;
  const [first] = fresh;
  if (!first || target.loaded.length === 0 || request.changedFiles === 'delivery') return;

  const refuse = (problem: string, remedy: string): never => {
    throw new ExpectedError(
      `${problem}, so nothing was loaded. If it replaces the earlier rows, ${remedy}. If it adds rows, pass --changed-files delivery, which the table remembers`,
      1,
    );
  };
  if (request.format)
    refuse(`${first.name} is a full export, and ${request.table} has an earlier one`, 'pass --replace');

  const columns = Object.keys(fileValues(recipe, first)).filter(
    (name) => columnIn(recipe, name)?.from !== 'file',
  );
  const keyOf = (values: FileValues): string | undefined => valuesKey(recipe, columns, values);
  const keyOfLoaded = (old: LoadedFile): string | undefined =>
    keyOf(loadedValues(recipe, old, request.constants));
  const option = columns.length > 0 ? `--replace-by ${columns.join(',')}` : '--replace';

  // An explicit --append is how an additional file joins a day whose other files were cleared away.
  const gone = Map.groupBy(request.append ? [] : await goneFiles(work, files), keyOfLoaded);
  const byPath = new Map(target.loaded.map((old) => [old.name, old]));
  const namesakeOf = namesakesElsewhere(work, files);

  for (const file of fresh) {
    const path = recordedName(file.name);
    const values = pickValues(columns, fileValues(recipe, file));
    const isPartition = file.origin.some(({ partition }) => partition) || namesADay(values);

    const overwritten = gone
      .get(keyOf(values))
      ?.find(({ name }) => isPartition || (isJobOutput(name) && isJobOutput(path)));
    if (overwritten && !byPath.has(path)) {
      refuse(`${file.name} has arrived, and the loaded ${overwritten.name} is gone`, `pass ${option}`);
    }

    const namesake = request.append || byPath.has(path) ? undefined : namesakeOf(file);
    if (namesake && keyOfLoaded(namesake) === keyOf(values)) {
      const remedy =
        columns.length > 0 ? `pass ${option}` : `first run: lastro load rollback ${namesake.runId}`;
      refuse(`${file.name} has the name of the loaded ${namesake.name}`, remedy);
    }

    const original = byPath.has(path) || !isPartition ? undefined : byPath.get(unmarked(path));
    if (original && !request.append) {
      refuse(
        `${file.name} is named like a correction of the loaded ${original.name}`,
        `load it alone, with ${option}`,
      );
    }
  }
};

/**
 * With `--replace-by source_file`, a file replaces only the rows of its own path, so a correction in another folder
 * would be added to them.
 * @param files all files of the input, of which the load would read the `fresh` ones
 * @throws ExpectedError unless the table's answer is that such files are new deliveries
 */
export const refuseMovedCorrections = (
  work: Work,
  recipe: Recipe,
  { files, fresh }: { readonly files: readonly SourceFile[]; readonly fresh: readonly SourceFile[] },
  replaceBy: readonly string[],
): void => {
  const { request, target } = work;
  const isFileName = (column: string): boolean => columnIn(recipe, column)?.from === 'file';
  if (!replaceBy.some(isFileName) || request.changedFiles === 'delivery') {
    return;
  }

  const loadedPaths = new Set(target.loaded.map(({ name }) => name));
  const byUnmarkedPath = new Map(target.loaded.map((old) => [inUnmarkedFolders(old.name), old]));
  const namesakeOf = namesakesElsewhere(work, files);

  for (const file of fresh.filter(({ name }) => !loadedPaths.has(recordedName(name)))) {
    const namesake = byUnmarkedPath.get(inUnmarkedFolders(recordedName(file.name))) ?? namesakeOf(file);
    if (!namesake) {
      continue;
    }

    const values = fileValues(recipe, file);
    const columns = Object.keys(values).filter((column) => !isFileName(column));
    const earlierValues = loadedValues(recipe, namesake, request.constants);
    if (valuesKey(recipe, columns, values) === valuesKey(recipe, columns, earlierValues)) {
      throw new ExpectedError(
        `${file.name} has the name of the loaded ${namesake.name}, so nothing was loaded. If it replaces the earlier rows, move it to ${namesake.name} and load it from there. If it adds rows, pass --changed-files delivery, which the table remembers`,
        1,
      );
    }
  }
};

/** In a file's own name, only such words show a correction: `_v2` and ` (1)` also tell different files apart. */
const correctedWord = /[ _.-](corrigid[oa]s?|retificad[oa]s?|corrected)(?=\.[^/]*$)/i;

/**
 * Without a key, the rows of a file and of its corrected copy would both be stored.
 * @param fresh the files that the load would read
 * @throws ExpectedError unless the table's answer is that such files are new deliveries
 */
export const refuseCorrectedCopies = (
  { request, target }: Work,
  recipe: Recipe,
  fresh: readonly SourceFile[],
): void => {
  const [first] = fresh;
  if (!first || request.key || request.changedFiles === 'delivery') {
    return;
  }

  // A file that was loaded with other constants, such as another day, has other rows.
  const constants = Object.entries(fileValues(recipe, first)).filter(
    ([column]) => columnIn(recipe, column)?.from === 'constant',
  );
  const mayHaveSameRows = ({ values }: LoadedFile): boolean =>
    constants.every(([column, value]) => values?.[column] === undefined || values[column] === value);

  const earlier = modeOf(request) === 'append' ? target.loaded.filter(mayHaveSameRows) : [];
  const loaded = earlier.map(({ name }) => name);
  const arriving = new Set(fresh.map(({ name }) => recordedName(name)));
  const versions = Map.groupBy(new Set([...loaded, ...arriving]), (path) =>
    inUnmarkedFolders(path.replace(correctedWord, '')),
  );

  for (const paths of versions.values()) {
    // A mark makes a path longer. Folders such as `v1` and `v2` are equally marked, so neither has the original.
    const [original = '', ...others] = paths.toSorted((one, other) => one.length - other.length);
    const copy = others.find(
      (path) => path.length > original.length && (arriving.has(path) || arriving.has(original)),
    );
    if (copy) {
      const answer = loaded.includes(original) ? ' and pass --changed-files correction' : '';
      const remedy = loaded.includes(copy) ? `remove ${original}` : `move it to ${original}${answer}`;
      throw new ExpectedError(
        `${copy} is named like a correction of ${original}, so nothing was loaded. If it replaces that file, ${remedy}. If it adds rows, pass --changed-files delivery, which the table remembers`,
        1,
      );
    }
  }
};
