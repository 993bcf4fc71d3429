import { statfs } from 'node:fs/promises';
import { availableParallelism, tmpdir, totalmem } from 'node:os';
import type { Config } from '../platform/config.ts';
import { extensionFolder } from '../platform/duckdb/httpfs.ts';
import { bytesOf, type DuckOptions, type DuckSession, openDuckDb } from '../platform/duckdb/session.ts';
import type { CacheSettings, Lake } from './iceberg/table.ts';

const megabyte = 1e6;
const minMemory = 400 * megabyte;

/** Memory per DuckDB thread. Sorts and joins need some in every thread before they can spill to disk. */
const memoryPerThread = 200 * megabyte;

export type Machine = {
  readonly memoryBytes: number;
  readonly cores: number;
  readonly freeDiskBytes: number;
};

const sizeOf = (bytes: number): string => `${Math.max(1, Math.floor(bytes / megabyte))}MB`;

/**
 * The limits of one lake job. A worker runs about four jobs at once (two pipelines, their models, maintenance) beside the
 * rest of Lastro, so by default each gets a fifth of the memory, and half of the free disk.
 */
export const jobLimits = (
  { LAKE_MEMORY, LAKE_THREADS, LAKE_SPILL }: Pick<Config, 'LAKE_MEMORY' | 'LAKE_THREADS' | 'LAKE_SPILL'>,
  { memoryBytes, cores, freeDiskBytes }: Machine,
): NonNullable<Lake['limits']> => {
  const memory = LAKE_MEMORY === undefined ? Math.max(minMemory, memoryBytes / 5) : bytesOf(LAKE_MEMORY);
  return {
    memoryLimit: sizeOf(memory),
    threads: LAKE_THREADS ?? Math.max(1, Math.min(cores, Math.floor(memory / memoryPerThread))),
    maxTemporarySize: LAKE_SPILL ?? sizeOf(freeDiskBytes / 2),
  };
};

export const cacheSettings = (config: Config): CacheSettings => ({
  maxBytes: bytesOf(config.LAKE_CACHE),
  extensions: extensionFolder(config),
});

/**
 * Returns the memory, cores and free disk space of this machine, or of the container if it has lower limits.
 * `folder` is where jobs spill to disk.
 */
export const describeMachine = async (folder: string): Promise<Machine> => {
  const { bavail, bsize } = await statfs(folder).catch(() => statfs(tmpdir()));
  return {
    memoryBytes: Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY),
    cores: availableParallelism(),
    freeDiskBytes: bavail * bsize,
  };
};

/** Opens DuckDB for a job that writes to the lake, within `LAKE_MEMORY`, `LAKE_THREADS` and `LAKE_SPILL`. */
export const openSession = (
  { limits }: Pick<Lake, 'limits'>,
  options: DuckOptions = {},
): Promise<DuckSession> => openDuckDb({ ...limits, ...options });
