import { Piscina } from 'piscina';
import { readLocation } from '../../lake/lake.ts';
import { mapSettled } from '../../platform/concurrency.ts';
import type { Store } from '../../platform/store/store.ts';
import { messageOf } from '../../shared/errors.ts';
import { openArchivedFile } from '../table/parquet-reader.ts';
import { rowsOfFile } from '../table/reader.ts';
import { type RebuiltRows, rebuildRows, sharedFile } from './verify-rows.ts';
import type { RebuildTask } from './verify-worker.ts';

/** Reads archive files back and rebuilds their items. Large files use worker threads. */
export type Rebuilder = {
  /** Calls `take` with the rows of each row group, in any order. */
  readonly rebuild: (
    store: Store,
    file: { readonly path: string; readonly bytes: number; readonly records: number },
    take: (rows: RebuiltRows) => void,
  ) => Promise<void>;
  readonly close: () => Promise<void>;
};

/** Below this many rows, starting a thread takes longer than the work. */
const minRowsForThreads = 2_000;
const threads = 2;

/**
 * Creates a reader that rebuilds DynamoDB items from archive files. Its worker threads start with the first
 * large file, and share one in-memory copy of each file, which is a few dozen megabytes.
 */
export const openRebuilder = (): Rebuilder => {
  const pool = new Piscina<RebuildTask, RebuiltRows>({
    filename: new URL('./verify-worker.ts', import.meta.url).href,
    minThreads: 0,
    maxThreads: threads,
    idleTimeout: Number.POSITIVE_INFINITY,
    // The rebuilt DynamoDB items are short-lived, so a larger young generation in V8's heap would only use
    // more memory.
    resourceLimits: { maxYoungGenerationSizeMb: 32 },
  });
  const inThreads: Rebuilder['rebuild'] = async (store, file, take) => {
    const bytes = await sharedBytes(store, file);
    const { groups } = await openArchivedFile(sharedFile(bytes), file.path);
    await mapSettled([...new Array(groups).keys()], threads, async (group) => {
      const rows = await pool.run({ bytes, group }).catch((cause: unknown) => {
        throw new Error(`${file.path}: ${messageOf(cause)}`, { cause });
      });
      take(rows);
    });
  };
  return {
    rebuild: async (store, file, take) => {
      if (file.records >= minRowsForThreads) return inThreads(store, file, take);
      for await (const rows of rowsOfFile(store, file)) take(rebuildRows(rows));
    },
    close: () => pool.destroy(),
  };
};

const sharedBytes = async (
  store: Store,
  { path, bytes }: { path: string; bytes: number },
): Promise<SharedArrayBuffer> => {
  const read = await readLocation(store, path);
  if (read.length !== bytes)
    throw new Error(`${path} has ${read.length} bytes, and its manifest says ${bytes}`);
  const shared = new SharedArrayBuffer(read.length);
  new Uint8Array(shared).set(read);
  return shared;
};
