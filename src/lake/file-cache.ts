import { createHash } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { mapSettled } from '../platform/concurrency.ts';
import { directoryPath } from '../platform/store/directory.ts';
import type { Store } from '../platform/store/store.ts';
import { keyOf } from './iceberg/io.ts';

/** Files that are pinned in the cache, under paths that DuckDB can open. */
export type PinnedFiles = Disposable & {
  readonly localPath: (location: string) => string;
  readonly release: () => void;
};

/**
 * Makes remote objects available to DuckDB as local files, in a folder of limited size. If the store is a
 * local directory, its files are used directly.
 */
export type FileCache = {
  /**
   * Downloads the files and pins them in the cache until `release` is called or the `using` scope ends.
   * @throws Error if the pinned files together exceed the cache size
   */
  readonly hold: (locations: readonly string[], signal?: AbortSignal) => Promise<PinnedFiles>;
};

export type FileCacheDeps = {
  readonly store: Store;
  readonly folder: string;
  /** Maximum disk space for cached files, in bytes. */
  readonly maxBytes?: number;
};

const downloadsAtOnce = 8;

/**
 * Opens the cache. DuckDB's S3 extension is not used (it would be downloaded at run time), so whole objects
 * are fetched through the store. Table files are immutable, so copies never go stale; the least recently used
 * are evicted when space is needed. Files left in the folder by an earlier process are deleted.
 */
export const openFileCache = async ({
  store,
  folder,
  maxBytes = 20 * 1024 ** 3,
}: FileCacheDeps): Promise<FileCache> => {
  if (store.url.startsWith('file://')) return directFiles(store);
  await mkdir(folder, { recursive: true });
  for (const name of await readdir(folder)) {
    if (/^[0-9a-f]{64}\.(parquet|part)$/.test(name)) await rm(join(folder, name), { force: true });
  }
  const entries = new Map<string, Entry>();
  const state: State = { store, folder, maxBytes, entries, bytes: 0 };
  const hold = async (locations: readonly string[], signal?: AbortSignal): Promise<PinnedFiles> => {
    const held: Entry[] = [];
    const release = (): void => {
      for (const entry of held.splice(0)) entry.holders--;
    };
    const paths = new Map<string, string>();
    try {
      await mapSettled([...new Set(locations)], downloadsAtOnce, async (location) => {
        signal?.throwIfAborted();
        const entry = acquire(state, location);
        held.push(entry);
        await entry.ready;
        paths.set(location, entry.path);
      });
    } catch (error) {
      release();
      throw error;
    }
    return {
      localPath: (location) => requirePath(paths.get(location), location),
      release,
      [Symbol.dispose]: release,
    };
  };
  return { hold };
};

const requirePath = (path: string | undefined, location: string): string => {
  if (path === undefined) throw new Error(`${location} was requested before it was downloaded to the cache`);
  return path;
};

const directFiles = (store: Store): FileCache => ({
  hold: async () => ({
    localPath: (location) =>
      directoryPath(store.url, requirePath(keyOf(store, location) ?? undefined, location)),
    release: () => {},
    [Symbol.dispose]: () => {},
  }),
});

type Entry = { readonly path: string; bytes: number; holders: number; ready: Promise<void> };

type State = Required<FileCacheDeps> & { readonly entries: Map<string, Entry>; bytes: number };

/** Returns the cache entry of a location, pinned synchronously. Concurrent callers share one download. */
const acquire = (state: State, location: string): Entry => {
  const known = state.entries.get(location);
  if (known) {
    // Reinsert the entry, because the map's order is the LRU order.
    state.entries.delete(location);
    state.entries.set(location, known);
    known.holders++;
    return known;
  }
  const name = createHash('sha256').update(location).digest('hex');
  const entry: Entry = {
    path: join(state.folder, `${name}.parquet`),
    bytes: 0,
    holders: 1,
    ready: Promise.resolve(),
  };
  state.entries.set(location, entry);
  entry.ready = download(state, location, entry).catch((error: unknown) => {
    state.entries.delete(location);
    state.bytes -= entry.bytes;
    throw error;
  });
  return entry;
};

const download = async (state: State, location: string, entry: Entry): Promise<void> => {
  const key = keyOf(state.store, location);
  if (key === null) throw new Error(`${location} is outside the lake's object store ${state.store.url}`);
  const body = await state.store.get(key);
  entry.bytes = body.size;
  state.bytes += body.size;
  const part = entry.path.replace(/parquet$/, 'part');
  try {
    await evictUnused(state, location);
    await pipeline(body.stream(), createWriteStream(part));
    await rename(part, entry.path);
  } catch (error) {
    body.stream().destroy();
    await rm(part, { force: true });
    throw error;
  }
};

const evictUnused = async (state: State, location: string): Promise<void> => {
  for (const [other, entry] of [...state.entries]) {
    if (state.bytes <= state.maxBytes) return;
    if (entry.holders > 0) continue;
    state.entries.delete(other);
    state.bytes -= entry.bytes;
    await rm(entry.path, { force: true });
  }
  if (state.bytes > state.maxBytes) {
    throw new Error(
      `${location} does not fit in the local cache (${state.maxBytes} bytes) together with the files in use; use a narrower filter or a larger cache`,
    );
  }
};
