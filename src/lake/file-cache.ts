import type { DuckDBConnection } from '@duckdb/node-api';
import { openOnce } from '../platform/concurrency.ts';
import { findHttpfs, type HttpAccess } from '../platform/duckdb/httpfs.ts';
import { directoryPath } from '../platform/store/directory.ts';
import type { Store } from '../platform/store/store.ts';
import { type DiskSpace, openDiskSpace } from './cache/disk-space.ts';
import { serveRanges } from './cache/range-server.ts';
import { openRangeCache, type Range } from './cache/ranges.ts';
import { admitReader, maxRangeReaders } from './cache/reader-limit.ts';
import { openWarming } from './cache/warming.ts';
import {
  CacheLimitError,
  openWholeFiles,
  type PinnedFiles,
  type SizedFile,
  totalBytes,
} from './cache/whole-files.ts';
import { requireKey } from './iceberg/io.ts';
import type { ScanFile } from './iceberg/scan/scan.ts';
import type { CacheSettings, Lake } from './iceberg/table.ts';

/** If `http` is set, some paths are URLs: call `loadHttpfs` first, and pass the statement's errors to `readFailure`. */
export type StatementFiles = PinnedFiles & { readonly http?: HttpAccess };

type Reader = {
  readonly connection: DuckDBConnection;
  readonly signal?: AbortSignal | undefined;
  /** Whether other statements are running or waiting, as a dashboard's panels do. */
  readonly isConcurrent?: boolean;
};

/**
 * Makes remote objects available to DuckDB, through a folder of limited size. If the store is a local directory, its
 * files are used directly. Files stay available until `release` is called or the `using` scope ends.
 */
export type FileCache = {
  /** How many bytes a job should hold at a time, if it can work through a table in groups of files. */
  readonly groupBytes: number;
  /** Returns how many more bytes can be held now. */
  readonly freeBytes: () => number;
  /**
   * Downloads whole files. A single file may exceed the cache, since no job can read less.
   * @throws CacheLimitError
   */
  readonly hold: (locations: readonly string[], signal?: AbortSignal) => Promise<PinnedFiles>;
  /** Like `hold`, for data files with their delete files. It knows their sizes, so it refuses before any download. */
  readonly holdScan: (files: readonly ScanFile[]) => Promise<PinnedFiles>;
  /** Opens files by ranges. Returns undefined if the extension is not installed, or whole files fit and are faster. */
  readonly tryRanges: (files: readonly ScanFile[], reader: Reader) => Promise<StatementFiles | undefined>;
  /**
   * Opens the files of a statement: as `tryRanges` does, or else whole.
   * @throws CacheLimitError without the extension, before any download
   */
  readonly read: (files: readonly ScanFile[], reader: Reader) => Promise<StatementFiles>;
};

export type FileCacheDeps = Partial<CacheSettings> & {
  readonly store: Store;
  readonly folder: string;
  /** If given, files that several statements read are downloaded whole. Abort it to end background downloads. */
  readonly warmsUntil?: AbortSignal;
};

/** Below these sizes, of all missing files and of their average, downloading them is faster than reading ranges. */
const smallTotalBytes = 16e6;
const smallFileBytes = 500e3;

const maxReadAheadBytes = 16e6;

const tooLargeAdvice =
  'Run `lastro extension install`, so that only the needed parts of files are read; or raise LAKE_CACHE; or use a Trino or Athena cluster, with SQL that can run there (docs/data/engines.md)';

const distinctFiles = (files: readonly ScanFile[]): SizedFile[] => {
  // This is the order of `scanSql`, which reads the files with deletes apart from the others.
  const data = [...Map.groupBy(files, ({ deletes }) => deletes.length > 0).values()].flat();
  const all = [...data.map(({ file }) => file), ...files.flatMap(({ deletes }) => deletes)];
  return [...new Map(all.map((file) => [file.path, file])).values()];
};

const isSmall = (files: readonly SizedFile[]): boolean =>
  totalBytes(files) < Math.max(smallTotalBytes, files.length * smallFileBytes);

const isLocal = (store: Store): boolean => store.url.startsWith('file://');

/** Returns the `groupBytes` of a cache with the lake's settings. */
export const groupBytesOf = ({ store, cache }: { store: Store; cache?: Partial<CacheSettings> }): number =>
  isLocal(store) ? Infinity : (cache?.maxBytes ?? Infinity) / 2;

const directFiles = (store: Store): FileCache => {
  const hold = async (): Promise<PinnedFiles> => ({
    localPath: (location) => directoryPath(store.url, requireKey(store, location)),
    release: () => {},
    [Symbol.dispose]: () => {},
  });
  return {
    groupBytes: Infinity,
    freeBytes: () => Infinity,
    hold,
    holdScan: hold,
    tryRanges: async () => undefined,
    read: hold,
  };
};

/** Returns a function that serves one statement's files from the cached ranges, and reads ahead. */
const openRangeReads = async (store: Store, space: DiskSpace) => {
  // Imported on demand, because it loads a Parquet parser.
  const { openFooters, openReadAhead } = await import('./cache/read-ahead.ts');
  const ranges = openRangeCache(store, space);
  const footers = openFooters(ranges);
  const maxBytes = Math.min(maxReadAheadBytes, space.maxBytes / 8);

  return (files: readonly SizedFile[], signal: AbortSignal) => {
    const readAhead = openReadAhead({ ranges, footers, maxBytes, signal }, files);
    const read = (file: SizedFile, range: Range): AsyncIterable<Buffer> => {
      void readAhead(file, range);
      return ranges.read(file.path, range);
    };
    return serveRanges(files, read, signal);
  };
};

/** Opens a cache. Table files are immutable, so copies never go stale; the least recently used are evicted. */
export const openFileCache = async (deps: FileCacheDeps): Promise<FileCache> => {
  const { store, folder, maxBytes = Infinity, extensions, warmsUntil } = deps;
  if (isLocal(store)) return directFiles(store);

  const space = await openDiskSpace(folder, maxBytes);
  const whole = openWholeFiles(store, space, warmsUntil);
  const rangeReads = openOnce(() => openRangeReads(store, space));
  const warming = warmsUntil && openWarming(whole, maxBytes, warmsUntil);

  const readRanges = async (
    files: SizedFile[],
    extension: string,
    { connection, signal }: Reader,
  ): Promise<StatementFiles> => {
    using held = new DisposableStack();
    held.defer(await admitReader(connection, signal));

    const missing = files.filter((file) => !whole.isCached(file));
    const local = held.use(await whole.pin(files.filter(whole.isCached), { mayExceed: true }));
    held.defer(() => warming?.count(missing));

    const ended = held.adopt(new AbortController(), (controller) => controller.abort());
    const serve = await rangeReads();
    const { origin, urls } = await serve(
      missing,
      signal ? AbortSignal.any([ended.signal, signal]) : ended.signal,
    );

    const owned = held.move();
    const release = (): void => owned.dispose();
    const localPath = (location: string): string => urls.get(location) ?? local.localPath(location);
    return { http: { extension, origin }, localPath, release, [Symbol.dispose]: release };
  };

  const tryRanges: FileCache['tryRanges'] = async (scanned, reader) => {
    const files = distinctFiles(scanned);
    const missing = files.filter((file) => !whole.isCached(file));
    const isFasterWhole = isSmall(missing) || warming?.isWorthWaiting(missing, reader.isConcurrent ?? false);
    const prefersRanges = !isFasterWhole || whole.neededBytes(files) > maxBytes;
    if (!prefersRanges || extensions === undefined || maxRangeReaders === 0) return undefined;

    const extension = await findHttpfs(reader.connection, extensions);
    return extension ? readRanges(files, extension, reader) : undefined;
  };

  const read: FileCache['read'] = async (scanned, reader) => {
    const ranges = await tryRanges(scanned, reader);
    if (ranges) return ranges;

    const files = distinctFiles(scanned);
    const needed = whole.neededBytes(files);
    if (needed > maxBytes) throw new CacheLimitError(needed, maxBytes, tooLargeAdvice);
    return whole.pin(files, reader);
  };

  return {
    groupBytes: groupBytesOf({ store, cache: deps }),
    freeBytes: () => maxBytes - whole.neededBytes([]),
    tryRanges,
    read,
    holdScan: (files) => whole.pin(distinctFiles(files), { mayExceed: files.length <= 1 }),
    hold: (locations, signal) => {
      const files = [...new Set(locations)].map((path) => ({ path, bytes: 0 }));
      return whole.pin(files, { signal, mayExceed: files.length <= 1 });
    },
  };
};

/** Opens a cache with the lake's settings. Each cache needs a folder of its own. */
export const openLakeCache = (
  { store, cache }: Pick<Lake, 'store' | 'cache'>,
  folder: string,
): Promise<FileCache> => openFileCache({ ...cache, store, folder });
