import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { glob, readdir, stat } from 'node:fs/promises';
import { basename, dirname, join, matchesGlob, resolve } from 'node:path';
import {
  csv,
  type DataFile,
  extensionGroups,
  isPartitionFolder,
  type LocalFile,
  type Scratch,
  splitMemberPath,
  spool,
  unpack,
} from '../../files/files.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { FileError } from '../../platform/io/file-error.ts';
import { blocksOf, statOf } from '../../platform/io/source.ts';
import { openStore } from '../../platform/store/open-store.ts';
import type { S3Options } from '../../platform/store/s3.ts';
import { codeOf, messageOf } from '../../shared/errors.ts';
import { type Notice, noticeTexts, type OnNotice } from '../../shared/notice.ts';
import { isDamage } from './damage.ts';
import {
  hiddenFilesSkippedNotice,
  otherFilesSkippedNotice,
  stagedFilesSkippedNotice,
  subfolderSkippedNotice,
} from './notices.ts';
import { partsOfSameTable } from './other-formats.ts';
import { listInStore, listLocalFolder, refuseTableFiles } from './table-folders.ts';

export type SourceDeps = Scratch & {
  readonly s3?: S3Options;
  readonly stdin?: AsyncIterable<Uint8Array>;
  /** Lists a folder's archive that cannot be unpacked, instead of failing. */
  readonly listsDamaged?: boolean;
};

export type ListedFile = DataFile & { readonly damage?: FileError };

/** Archives belong to the first group. */
const groupPatterns = extensionGroups.map(
  (group, at) => new RegExp(`\\.(${group.join('|')}${at === 0 ? '|gz|zip' : ''})$`, 'i'),
);
/** Hidden files, Spark's `_SUCCESS`, Hadoop's folder markers and the lock file that Excel keeps beside an open workbook. */
const auxiliaryName = /^([._]|~\$)|_\$folder\$$/;
/** Where Spark and Hadoop keep the files of a job that is running or has failed. */
const stagingFolder = /^(_temporary$|\.spark-staging-)/;
const hasPattern = (text: string): boolean => /[*?[{]/.test(text);

/** The name under which a file is recorded: the same wherever the command is run from. */
export const recordedName = (name: string): string =>
  /^\w+:\/\/|^standard input/.test(name) ? name : resolve(name);

/** How a run records the paths that it was given. */
export const sourceLabel = (from: readonly string[]): string =>
  `${from[0]}${from.length > 1 ? ` and ${from.length - 1} more` : ''}`;

/** Athena, Glue and Hive write files without an extension. */
const isUnnamedPart = (path: string): boolean =>
  /[\\/][^.\\/]+$/.test(path) && isPartitionFolder(basename(dirname(path)));

/** The position of a name's extension among the groups, or -1. */
const groupOf = (name: string): number => groupPatterns.findIndex((pattern) => pattern.test(name));

const noteSkipped = (deps: SourceDeps, folder: string, names: readonly string[]): void => {
  if (names.length === 0) return;

  const listed = names.slice(0, 5).map((name) => `"${basename(name)}"`);
  deps.notice?.(otherFilesSkippedNotice({ folder, listed, names: names.length }));
};

const dataNames = (deps: SourceDeps, folder: string, names: readonly string[]): string[] => {
  const visible = names.filter((name) => !auxiliaryName.test(basename(name)));
  const hasExtensions = visible.some((name) => groupOf(name) >= 0);
  const { data = [], others = [] } = Object.groupBy(visible, (name) =>
    (hasExtensions ? groupOf(name) >= 0 : isUnnamedPart(name)) ? 'data' : 'others',
  );

  noteSkipped(deps, folder, others);
  return data;
};

/** Leaves out what lies in a staging folder, unless the source names that folder. */
const committed = (deps: SourceDeps, source: string, paths: readonly string[]): string[] => {
  const isStaging = (part: string): boolean =>
    stagingFolder.test(part) && !source.split(/[\\/]/).includes(part);
  const { kept = [], staged = [] } = Object.groupBy(paths, (path) =>
    path.split(/[\\/]/).some(isStaging) ? 'staged' : 'kept',
  );

  if (staged.length > 0) deps.notice?.(stagedFilesSkippedNotice({ staged }));
  return kept;
};

/** Matches the folders that Hive and Spark skip: names starting with `.` or `_`, except partitions such as `_dt=1`. */
const hiddenFolder = /^(\.|_[^=]*$)/;

/** Returns the outermost hidden folder between a prefix and a file below it, if there is one. */
const hiddenFolderOf = (prefix: string, path: string): string | undefined => {
  const folders = path.slice(prefix.length).split('/').slice(0, -1);
  const at = folders.findIndex((name) => hiddenFolder.test(name));
  return at < 0 ? undefined : `${prefix}${folders.slice(0, at + 1).join('/')}/`;
};

/** The keys under a prefix, without those in hidden folders below it. */
const visibleKeys = (deps: SourceDeps, prefix: string, keys: readonly string[]): string[] => {
  const { visible = [], hidden = [] } = Object.groupBy(keys, (key) =>
    hiddenFolderOf(prefix, key) ? 'hidden' : 'visible',
  );

  if (hidden.length > 0) deps.notice?.(hiddenFilesSkippedNotice({ hidden }));
  return visible;
};

const filesAmong = async (paths: readonly string[]): Promise<string[]> => {
  const files: string[] = [];
  for (const path of paths) if (((await statOf(path)) ?? (await stat(path))).isFile()) files.push(path);
  return files;
};

/** A folder's own files. If none of them is a table, those in its `name=value` subfolders. */
const filesInFolder = async (deps: SourceDeps, folder: string): Promise<string[]> => {
  const names = (await readdir(folder)).sort();
  const paths = committed(
    deps,
    folder,
    names.map((name) => join(folder, name)),
  );
  const files = new Set(await filesAmong(paths));
  const own = dataNames({ ...deps, notice: undefined }, folder, [...files]);
  // A JSON file beside partitions is their manifest.
  const hasOwnData = own.some((path) => !path.endsWith('.json'));

  const partitions: string[][] = [];
  for (const path of paths.filter((each) => !files.has(each))) {
    if (hasOwnData || !isPartitionFolder(basename(path)))
      deps.notice?.(subfolderSkippedNotice({ path, folder }));
    else partitions.push(await filesInFolder(deps, path));
  }
  return partitions.length > 0 ? partitions.flat() : [...files];
};

const localFiles = async (deps: SourceDeps, source: string): Promise<LocalFile[]> => {
  const found = await statOf(source);
  if (found && !found.isFile() && !found.isDirectory())
    return [await spool(deps, source, createReadStream(source))];
  if (!found?.isDirectory() && (found || !hasPattern(source))) {
    await refuseTableFiles(listLocalFolder, source, [resolve(source)]);
    return [{ name: source, path: source }];
  }

  const paths = found
    ? dataNames(deps, source, await filesInFolder(deps, source))
    : await filesAmong(
        committed(deps, source, await Array.fromAsync(glob(source))).filter(
          (path) => !basename(path).startsWith('~$'),
        ),
      );
  await refuseTableFiles(
    listLocalFolder,
    source,
    paths.map((path) => resolve(path)),
  );
  return paths.sort().map((path) => ({ name: path, path }));
};

const matchingKeys = (
  deps: SourceDeps,
  url: string,
  pattern: string,
  listed: readonly string[],
): string[] => {
  if (listed.includes(pattern)) return [pattern];
  if (hasPattern(pattern))
    return committed(
      deps,
      url,
      listed.filter((key) => matchesGlob(key, pattern)),
    );

  const folder = pattern.replace(/(?<=[^/])$/, '/');
  const inFolder = listed.filter((key) => key.startsWith(folder));
  return dataNames(deps, url, visibleKeys(deps, folder, committed(deps, url, inFolder)));
};

const s3Files = async (deps: SourceDeps, url: string): Promise<LocalFile[]> => {
  const [, bucket = '', pattern = ''] = /^(s3:\/\/[^/]*)\/?(.*)$/s.exec(url) ?? [];
  try {
    const { store, close } = await openStore(bucket, { s3: deps.s3 });
    await using _ = { [Symbol.asyncDispose]: close };
    const listed = await Array.fromAsync(store.list(pattern.replace(/[*?[{].*/s, '')), ({ key }) => key);
    const keys = matchingKeys(deps, url, pattern, listed);
    await refuseTableFiles(listInStore(store), url, keys);

    const files: LocalFile[] = [];
    for (const key of keys.sort())
      files.push(
        await spool(deps, `${bucket}/${key}`, (await store.get(key, { signal: deps.signal })).stream()),
      );
    return files;
  } catch (error) {
    deps.signal?.throwIfAborted();
    throw new ExpectedError(`cannot read ${url}: ${messageOf(error)}`, 1, { cause: error });
  }
};

/**
 * The data files behind a path, a folder, a pattern, an `s3://` address or `-`, in name order, downloaded and unpacked.
 * @throws ExpectedError if there is none
 */
export const filesOf = async (deps: SourceDeps, source: string): Promise<ListedFile[]> => {
  if (/^(?!s3:)[a-z][\w+.-]+:\/\//i.test(source))
    throw new ExpectedError(
      `expected a file, s3://, mysql:// or postgres://, found ${source.split('//')[0]}//; download the file first`,
    );

  const [path, choice] = source.startsWith('s3://') ? [source, {}] : await splitMemberPath(source);
  const notices: Notice[] = [];
  const notice: OnNotice = (each) => {
    notices.push(each);
    deps.notice?.(each);
  };
  const found =
    source === '-' && deps.stdin
      ? [await spool(deps, 'standard input', deps.stdin)]
      : await (source.startsWith('s3://') ? s3Files : localFiles)({ ...deps, notice }, path);

  const isFolder = !hasPattern(source) && found.length > 1;
  const mainGroup = found.reduce((first, { name }) => Math.min(first, groupOf(name)), groupPatterns.length);
  const [main, others]: [ListedFile[], ListedFile[]] = [[], []];
  for (const file of found) {
    const unpacked = await unpack({ ...deps, ...choice }, file).catch((damage: unknown): ListedFile[] => {
      if (!isDamage(damage) || file.name === path || !deps.listsDamaged) throw damage;
      return [{ ...file, format: csv, damage }];
    });
    (isFolder && groupOf(file.name) > mainGroup ? others : main).push(...unpacked);
  }

  const parts = new Set(await partsOfSameTable(main, others));
  noteSkipped(
    deps,
    source,
    others.filter((file) => !parts.has(file)).map(({ name }) => name),
  );
  const files = parts.size > 0 ? [...main, ...parts].sort((a, b) => (a.name < b.name ? -1 : 1)) : main;
  // A failed load prints no notices, so the error says what was skipped.
  if (files.length === 0)
    throw new ExpectedError([`${source}: no data file found`, ...noticeTexts(notices)].join('\n'));
  return files;
};

/** Whether `source` is a folder that contains the file path `name`, or a glob that matches it. */
export const isListedBy = (source: string, name: string): boolean => {
  const root = recordedName(source).replace(/\/$/, '');
  return name.startsWith(`${root}/`) || (name !== root && hasPattern(source) && matchesGlob(name, root));
};

/**
 * Returns the loaded files that were removed from the folder or glob `source`. `names` are the candidates: the paths of
 * loaded files that the current listing did not find.
 */
export const goneFrom = async (source: string, names: readonly string[]): Promise<string[]> => {
  const gone: string[] = [];
  for (const name of names.filter((each) => isListedBy(source, each)))
    if (name.startsWith('s3://') || (await stat(name).catch(codeOf)) === 'ENOENT') gone.push(name);
  return gone;
};

/** The SHA-256 of a file's content. */
export const hashOf = async (path: string, signal?: AbortSignal): Promise<string> => {
  const hash = createHash('sha256');
  for await (const block of blocksOf({ name: path, path }, signal)) hash.update(block);
  return hash.digest('hex');
};

/** Returns a token (inode, size and modification time) that changes whenever the file does. */
export const versionOf = async (path: string): Promise<string> => {
  const found = await statOf(path);
  return `${found?.ino} ${found?.size} ${found?.mtimeMs}`;
};
