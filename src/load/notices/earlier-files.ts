import { basename, dirname, extname } from 'node:path';
import { deletionAfter, readAgainText } from '../../lake/lake.ts';
import { findRun } from '../../platform/jobs/runs.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { SourceFile } from '../inputs/input.ts';
import { isSamePartition } from '../inputs/partitions.ts';
import type { LoadedFile } from '../journal.ts';
import { columnIn, type Recipe } from '../recipe/recipe.ts';
import { type Replacement, supersededFiles } from '../replacing/select.ts';
import type { LoadDeps } from '../request.ts';
import { goneFrom, hiddenFolderOf, recordedName } from '../sources/files.ts';
import type { Work } from '../work.ts';
import { removedPartitionNotices, withRepeatedPartitions } from './partitions.ts';

type Selected = {
  readonly recipe: Recipe;
  /** All input files. `fresh` is the subset that the load reads. */
  readonly files: readonly SourceFile[];
  readonly fresh: readonly SourceFile[];
  readonly replacement: Replacement | undefined;
};

const sheetIn = (fingerprint: string): string | undefined => fingerprint.slice(64).split('\n')[0];

/**
 * Warns about new files that have the same base name and partition as a loaded file, once per earlier load. Such a file
 * is appended, because only the user knows whether it is a correction or the next export.
 */
const sameNameNotices = async (
  { pool }: LoadDeps,
  loaded: readonly LoadedFile[],
  fresh: readonly SourceFile[],
): Promise<string[]> => {
  const namesakes = Map.groupBy(loaded, ({ name }) => basename(name));
  const notices = new Map<string, string>();

  for (const file of fresh) {
    if (file.name === 'standard input' || ('format' in file && file.format.identity)) continue;
    const alike = namesakes
      .get(basename(file.name))
      ?.filter(
        ({ fingerprint, name }) =>
          sheetIn(fingerprint) === sheetIn(file.fingerprint) && isSamePartition(file, name),
      );
    const atSamePath = alike?.findLast(({ name }) => recordedName(name) === recordedName(file.name));
    const earlier = atSamePath ?? alike?.at(-1);
    if (!earlier || notices.has(earlier.runId)) continue;

    const { runId, name } = earlier;
    const run = await findRun(pool, runId);
    const { rows = 0, files = 1 } = (run?.counts ?? {}) as { rows?: number; files?: number };
    // Suggest a rollback only for an append: undoing a replacement or an upsert would bring older rows back.
    const undo =
      run?.details['mode'] === 'append'
        ? `. If this is a correction, lastro load rollback ${runId} removes the earlier rows (${rows.toLocaleString('en-US')}${files > 1 ? `, of ${plainCount(files, 'file')}` : ''})`
        : '';
    notices.set(
      runId,
      `${file.name} was also loaded by ${runId}${atSamePath ? '' : ` from ${dirname(name)}`}, whose rows stay; use --key or --replace to avoid duplicates${undo}`,
    );
  }
  return [...notices.values()];
};

/**
 * Warns about loaded files that are no longer in their source folder. They may have been cleaned up, or rewritten under
 * new names, as Spark does.
 */
const goneFileNotices = async (
  sources: readonly string[],
  loaded: readonly LoadedFile[],
  files: readonly SourceFile[],
): Promise<string[]> => {
  const names = new Set(files.map(({ name }) => recordedName(name)));
  const byContent = Map.groupBy(files, ({ fingerprint }) => fingerprint);
  const isFound = ({ name, fingerprint }: LoadedFile): boolean =>
    names.has(name) || (byContent.get(fingerprint) ?? []).some((file) => isSamePartition(file, name));
  const absent = [...new Set(loaded.filter((file) => !isFound(file)).map(({ name }) => name))];

  const notices: string[] = [];
  for (const source of sources.filter((each) => !names.has(recordedName(each)))) {
    const gone = await goneFrom(source, absent);
    if (gone.length > 0)
      notices.push(
        `${source} no longer has ${plainCount(gone.length, 'loaded file')} (${gone.length > 1 ? '…, ' : ''}${gone.at(-1)}), whose rows stay. If it was overwritten and holds the whole table, load it with --replace`,
      );
  }
  return notices;
};

/** Warns if `--replace` removes the rows of a hidden folder below an S3 prefix. Releases up to 0.7.0 read those. */
const skippedFolderNotices = (
  { request: { from }, target, runId }: Work,
  files: readonly SourceFile[],
): string[] => {
  const prefixes = 'url' in from ? [] : from.filter((source) => source.startsWith('s3://'));
  const read = new Set(files.map(({ name }) => name));
  const removed = target.loaded.map(({ name }) => name).filter((name) => !read.has(name));
  const undo = runId ? `run lastro load rollback ${runId}, and ` : '';

  return prefixes.flatMap((source) => {
    const prefix = source.replace(/\/?$/, '/');
    const skipped = removed.filter((name) => name.startsWith(prefix) && hiddenFolderOf(prefix, name));
    const [first] = skipped;
    if (first === undefined) return [];

    const folders = [...new Set(skipped.map((name) => hiddenFolderOf(prefix, name)))];
    const listed = folders.slice(0, 5).join(', ') + (folders.length > 5 ? ', …' : '');
    return `--replace removes the rows of ${listed}, because hidden folders are skipped. To keep them, ${undo}load '${prefix}**/*${extname(first)}' instead`;
  });
};

/** Returns warnings about conflicts with earlier loads, such as a repeated file name or partition. */
export const earlierFileNotices = async (
  work: Work,
  { recipe, files, fresh, replacement }: Selected,
): Promise<readonly string[]> => {
  const { deps, request, target } = work;
  if (request.replace)
    return [...skippedFolderNotices(work, files), ...removedPartitionNotices(work, recipe, fresh)];
  if (request.key) return [];

  if (replacement) {
    // `--replace-by source_file` matches files by path. A correction saved in another folder is therefore appended
    // instead of replacing the original, so warn about new files that are named like a loaded one.
    const isByFile = replacement.columns.some((name) => columnIn(recipe, name)?.from === 'file');
    const added = replacement.groups.flatMap((group) => (group.loaded.length === 0 ? group.files : []));
    return isByFile ? sameNameNotices(deps, target.loaded, added) : [];
  }

  const gone = 'url' in request.from ? [] : await goneFileNotices(request.from, target.loaded, files);
  return withRepeatedPartitions(work, recipe, fresh, [
    ...(await sameNameNotices(deps, target.loaded, fresh)),
    ...gone,
  ]);
};

/** Warns if reloading a file, or loading a new version of it, may bring back rows that were deleted from the table. */
export const readAgainNotices = async (
  work: Work,
  { fresh, replacement }: Pick<Selected, 'fresh' | 'replacement'>,
  unrelatedDeletions: readonly string[] = [],
): Promise<string[]> => {
  const { deps, request, target } = work;
  const superseded = new Set(supersededFiles(work, replacement));
  const byContent = Map.groupBy(fresh, ({ fingerprint }) => fingerprint);
  const paths = new Set(fresh.map(({ name }) => recordedName(name)));

  const isReadAgain = (old: LoadedFile): boolean => {
    if (byContent.get(old.fingerprint)?.some((file) => isSamePartition(file, old.name))) return true;
    return replacement ? superseded.has(old) : paths.has(old.name) && Boolean(request.replace || request.key);
  };
  // If a path was loaded several times, keep only its latest run.
  const again = new Map(target.loaded.filter(isReadAgain).map(({ name, runId }) => [name, runId]));
  if (again.size === 0) return [];

  const deletion = await deletionAfter(deps.pool, request.table, [...again.values()], unrelatedDeletions);
  if (!deletion) return [];

  // With --replace-by, the earlier files may no longer exist, so the notice lists the new files instead.
  const successors =
    replacement?.groups.flatMap(({ files, loaded }) => (loaded.length > 0 ? files : [])) ?? [];
  return [
    readAgainText(successors.length > 0 ? successors.map(({ name }) => name) : [...again.keys()], deletion),
  ];
};
