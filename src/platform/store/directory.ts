// Calls that only touch names are synchronous, because a round trip to Node's thread pool costs ten times as much, and a
// commit makes dozens. Reading, writing, flushing and deleting a file's bytes go through the pool.

import { randomUUID } from 'node:crypto';
import {
  closeSync,
  constants as fsConstants,
  fstatSync,
  linkSync,
  lstatSync,
  mkdirSync,
  opendirSync,
  openSync,
  read,
  realpathSync,
  renameSync,
  unlinkSync,
} from 'node:fs';
import { lstat, mkdir, readdir, realpath, rm, unlink, utimes, writeFile } from 'node:fs/promises';
import { dirname, join, sep } from 'node:path';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { codeOf, ignoreMissing } from '../../shared/errors.ts';
import { yieldAtTimes } from '../concurrency.ts';
import { syncFolder } from '../sync-folder.ts';
import { checkKey, temporaryPrefix } from './keys.ts';
import { sliceRange } from './ranges.ts';
import {
  type GetOptions,
  type ObjectBody,
  ObjectExistsError,
  ObjectNotFoundError,
  type PutBody,
  type PutOptions,
  type Store,
  type StoredObject,
  StoreFullError,
} from './store.ts';

const temporaryFolder = `${temporaryPrefix}writes`;
/** A write that has not touched its temporary file for a day belongs to a process that is gone. */
const abandonedAfterMs = 24 * 3600 * 1000;

/**
 * Opens a directory as an object store, made if missing. Leftovers of writes that were killed are removed once
 * they are a day old.
 */
export const openDirectoryStore = async (folder: string): Promise<Store> => {
  await mkdir(folder, { recursive: true });
  const root = await realpath(folder);
  await mkdir(join(root, temporaryFolder), { recursive: true });
  await removeAbandoned(join(root, temporaryFolder));
  const url = `file://${root === '/' ? '' : root}`;
  return {
    url,
    put: (key, body, options) => put({ root, url }, checkKey(key), body, options),
    get: (key, options) => get({ root, url }, checkKey(key), options?.range, options?.signal),
    list: (prefix) => listDirectory(root, prefix),
    remove: async (key) => {
      const path = unlessMissing(() => locate({ root, url }, checkKey(key)));
      if (path) await unlink(path).catch(ignoreMissing);
    },
  };
};

/**
 * Returns the file path of an object in a directory store, for local readers that need a path, such as
 * DuckDB.
 */
export const directoryPath = (storeUrl: string, key: string): string => {
  if (!storeUrl.startsWith('file://')) throw new Error(`expected a directory store, found ${storeUrl}`);
  return join(storeUrl.slice('file://'.length), ...checkKey(key).split('/'));
};

type Root = { readonly root: string; readonly url: string };

/**
 * Returns the path of a key whose folders exist. Rejects a symbolic link that leads out of the root, so that
 * a link inside the store cannot be used to read or write outside it.
 */
const locate = (at: Root, key: string): string => {
  const path = join(at.root, ...key.split('/'));
  checkInside(at, key, realpathSync.native(dirname(path)));
  return path;
};

const checkInside = ({ root, url }: Root, key: string, real: string): void => {
  if (real !== root && !real.startsWith(`${root === '/' ? '' : root}${sep}`)) {
    throw new Error(`${JSON.stringify(key)} leads out of ${url} through a symbolic link to ${real}: refused`);
  }
};

const put = async (
  at: Root,
  key: string,
  body: PutBody,
  { ifNoneMatch, lastModified }: PutOptions = {},
): Promise<{ size: number }> => {
  const temporary = join(at.root, temporaryFolder, `${temporaryPrefix}${process.pid}-${randomUUID()}`);
  try {
    await writeFile(temporary, body, { flag: 'wx', mode: 0o640, flush: true });
    if (lastModified) await utimes(temporary, lastModified, lastModified);
    const { size } = lstatSync(temporary);
    await makeFolders(at, key);
    const path = locate(at, key);
    // link() refuses an existing name atomically, rename() replaces it atomically.
    if (ifNoneMatch) linkFree(at, key, temporary, path);
    else renameSync(temporary, path);
    await syncFolder(dirname(path));
    return { size };
  } catch (error) {
    throw explain(at, key, error);
  } finally {
    unlessMissing(() => unlinkSync(temporary));
  }
};

const linkFree = (at: Root, key: string, temporary: string, path: string): void => {
  try {
    linkSync(temporary, path);
  } catch (error) {
    throw codeOf(error) === 'EEXIST' ? new ObjectExistsError(key, at.url) : error;
  }
};

const realPathOf = (path: string): string | undefined => unlessMissing(() => realpathSync.native(path));

/**
 * Creates a key's folders and fsyncs their parents, so that a stored file survives a crash. The deepest
 * existing folder is checked first, so nothing is created through a link that leads out of the root.
 */
const makeFolders = async (at: Root, key: string): Promise<void> => {
  const folder = dirname(join(at.root, ...key.split('/')));
  let there = folder;
  let real = realPathOf(there);
  while (real === undefined) {
    there = dirname(there);
    real = realPathOf(there);
  }
  checkInside(at, key, real);
  if (there === folder) return;
  mkdirSync(folder, { recursive: true });
  for (let made = folder; made !== there; made = dirname(made)) await syncFolder(dirname(made));
};

const get = async (
  at: Root,
  key: string,
  range: GetOptions['range'],
  signal: AbortSignal | undefined,
): Promise<ObjectBody> => {
  signal?.throwIfAborted();
  let path: string;
  let size: number;
  try {
    path = locate(at, key);
    const found = lstatSync(path);
    if (!found.isFile()) throw new ObjectNotFoundError(key, at.url);
    size = found.size;
  } catch (error) {
    throw explain(at, key, error);
  }

  // A body may never be read, so its file is opened only on demand. By then the object may have been replaced.
  let slice = sliceRange(key, size, range);
  const openSlice = (): OpenSlice => {
    let file: number | undefined;
    try {
      file = openSync(path, fsConstants.O_RDONLY | fsConstants.O_NOFOLLOW);
      slice = sliceRange(key, fstatSync(file).size, range);
      return { file, ...slice, label: `${JSON.stringify(key)} in ${at.url}` };
    } catch (error) {
      if (file !== undefined) closeSync(file);
      throw explain(at, key, error);
    }
  };

  return {
    get size() {
      return slice.end - slice.start;
    },
    bytes: async () => {
      const [whole = Buffer.alloc(0)] = await Array.fromAsync(readBlocks(openSlice, Infinity));
      return whole;
    },
    stream: () =>
      Readable.from(readBlocks(openSlice, readAtOnce), {
        objectMode: false,
        highWaterMark: readAtOnce,
        signal,
      }),
  };
};

/**
 * Read size. Each read is a round trip to Node's thread pool, and at the default 64 KiB they cost as much as
 * processing the bytes.
 */
const readAtOnce = 1 << 18;

type OpenSlice = {
  readonly file: number;
  readonly start: number;
  readonly end: number;
  readonly label: string;
};

const readInto = promisify(read);

async function* readBlocks(openSlice: () => OpenSlice, maxBytes: number): AsyncGenerator<Buffer> {
  const { file, start, end, label } = openSlice();
  using opened = new DisposableStack();
  opened.adopt(file, closeSync);

  for (let position = start; position < end; position += maxBytes) {
    const block = Buffer.allocUnsafe(Math.min(maxBytes, end - position));
    let filled = 0;
    while (filled < block.length) {
      const { bytesRead } = await readInto(file, block, filled, block.length - filled, position + filled);
      if (bytesRead === 0) throw new Error(`${label} was replaced while it was read; read it again`);
      filled += bytesRead;
    }
    yield block;
  }
}

/** Lists a folder's objects without opening it as a store, which would write to it. */
export async function* listDirectory(root: string, prefix: string): AsyncIterable<StoredObject> {
  const folderKey = prefix.slice(0, prefix.lastIndexOf('/') + 1);
  if (folderKey !== '') checkKey(folderKey.slice(0, -1));
  yield* walk(join(root, ...folderKey.split('/')), folderKey, prefix);
}

const unlessMissing = <Result>(read: () => Result): Result | undefined => {
  try {
    return read();
  } catch (error) {
    return ignoreMissing(error);
  }
};

async function* walk(folder: string, folderKey: string, prefix: string): AsyncIterable<StoredObject> {
  using entries = unlessMissing(() => opendirSync(folder));
  if (!entries) return;

  for (let entry = entries.readSync(); entry; entry = entries.readSync()) {
    await yieldAtTimes();
    const key = `${folderKey}${entry.name}`;
    const path = join(folder, entry.name);
    if (entry.name.startsWith(temporaryPrefix)) continue;
    if (entry.isDirectory()) {
      const below = `${key}/`;
      if (below.startsWith(prefix) || prefix.startsWith(below)) yield* walk(path, below, prefix);
    } else if (entry.isFile() && key.startsWith(prefix)) {
      const found = unlessMissing(() => lstatSync(path));
      if (found?.isFile()) yield { key, size: found.size, lastModified: found.mtime };
    }
  }
}

const removeAbandoned = async (folder: string): Promise<void> => {
  for (const name of await readdir(folder)) {
    const path = join(folder, name);
    const found = await lstat(path).catch(ignoreMissing);
    if (found && Date.now() - found.mtimeMs > abandonedAfterMs) await rm(path, { force: true });
  }
};

const explain = (at: Root, key: string, error: unknown): unknown => {
  switch (codeOf(error)) {
    case 'ENOENT':
    case 'ELOOP':
      return new ObjectNotFoundError(key, at.url);
    // EFBIG is the process's file size limit (ulimit), which callers treat like a full disk.
    case 'ENOSPC':
    case 'EDQUOT':
    case 'EFBIG':
      return new StoreFullError(key, at.url, error);
    case 'EEXIST':
    case 'ENOTDIR':
    case 'EISDIR':
    case 'ENOTEMPTY':
      return new Error(
        `${JSON.stringify(key)} in ${at.url}: a part of this key is an object and another uses it as a folder; a directory store cannot hold both`,
        { cause: error },
      );
    default:
      return error;
  }
};
