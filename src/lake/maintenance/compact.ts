import type { Pool } from 'pg';
import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { assertFence, type Fence } from '../../platform/ledger/leases.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { retry } from '../../platform/retry.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { alteredColumns } from '../cluster/altered-columns.ts';
import { hasPartitionKeys } from '../cluster/trino-sql.ts';
import { openWork, type Work } from '../cluster/work-tables.ts';
import { type FileCache, groupBytesOf } from '../file-cache.ts';
import { formatTableName } from '../iceberg/catalog.ts';
import { rowsIn } from '../iceberg/deletes.ts';
import type { DataFile } from '../iceberg/manifests/data-file.ts';
import { planFiles, type ScanFile, type ScanPlan } from '../iceberg/scan/scan.ts';
import { TableConflictError } from '../iceberg/snapshots.ts';
import type { CommitOptions, Committed, Lake, Replacement, Table } from '../iceberg/table.ts';
import { loadTable, replaceFiles } from '../iceberg/tables.ts';
import { targetFileBytes, type WriteOptions, type WriterDeps, writeDataFiles } from '../parquet/writer.ts';
import { scanPlan } from '../scan.ts';
import { fileBatches, rowsInFiles } from './file-batches.ts';

export type RewriteDeps = WriterDeps & { readonly lake: Lake; readonly files: FileCache };

/**
 * Dependencies of a writer that holds a lease. Its commits are refused once another process has taken the
 * lease over.
 */
export type FencedDeps = RewriteDeps & { readonly pool: Pool; readonly fence: Fence | 'none' };

const maxAttempts = 3;

/** Files up to this fraction of the target size count as small and are compacted. */
const smallShare = 0.75;

export type CompactOptions = WriteOptions &
  CommitOptions & {
    /** Whether a partition's small files are worth compacting. Default: if there are at least two. */
    readonly worth?: (files: readonly DataFile[]) => boolean;
    /** A large file is rewritten if more than this share of its rows is deleted. Default 0: any deleted row. */
    readonly maxDeletedShare?: number;
    /** Called before the commit with the removed and added files. If it throws, nothing is committed. */
    readonly check?: (remove: readonly DataFile[], add: readonly DataFile[]) => Promise<void>;
    readonly signal?: AbortSignal | undefined;
    /** Called after each partition, to report progress. */
    readonly onProgress?: (done: { partitions: number; files: number }) => void;
  };

export type Compacted = {
  readonly partitions: number;
  readonly filesBefore: number;
  readonly filesAfter: number;
  readonly bytesBefore: number;
  readonly bytesAfter: number;
  readonly committed: Committed | null;
};

/**
 * Merges each partition's small files into sorted files of about the target size, in a single commit. Files
 * with row deletes are rewritten without the deleted rows, and their delete files are removed.
 * @throws TableConflictError if concurrent writers rewrote the same files in all three attempts
 */
export const compactTable = (
  deps: RewriteDeps | FencedDeps,
  name: string,
  options: CompactOptions = {},
): Promise<Compacted> =>
  retryConflicts(async () => {
    const basis = await loadTable(deps.lake, name, options.tx);
    const plan = await planFiles(deps.lake, basis);
    const groups = compactionGroups(plan, options, deps.files.groupBytes);
    const { cluster } = deps.lake;
    // The remote engine (Trino or Athena) chooses its own file layout, so explicit file or row group sizes
    // require DuckDB.
    const isRemote =
      cluster &&
      options.targetFileBytes === undefined &&
      options.rowGroupSize === undefined &&
      alteredColumns(cluster.name, plan.schema.fields).length === 0;
    await using work = isRemote ? openWork(deps.lake, cluster, options.signal) : undefined;
    const add: DataFile[] = [];
    for (const [at, group] of groups.entries()) {
      options.signal?.throwIfAborted();
      // Files of an older partition spec are compacted by DuckDB instead of Trino or Athena if their rows
      // could fill more bucket partitions than one statement of those engines can write.
      const remote = hasPartitionKeys(basis) || !group.some(isOfOlderSpec(basis)) ? work : undefined;
      for (const files of batchesOf(group, remote ? Number.POSITIVE_INFINITY : maxBatchBytes(deps))) {
        const written = remote
          ? await rewriteOnCluster(deps, remote, { ...plan, files })
          : await withRows(deps, plan, files, (relation) => writeDataFiles(deps, basis, relation, options));
        add.push(...written);
      }
      options.onProgress?.({ partitions: at + 1, files: add.length });
    }
    const remove = groups.flat().map(({ file }) => file);
    const bytes = (files: readonly DataFile[]): number => files.reduce((sum, file) => sum + file.bytes, 0);
    const change = { basis, remove, add };
    if (remove.length > 0) await options.check?.(remove, add);
    return {
      partitions: groups.length,
      filesBefore: remove.length,
      filesAfter: add.length,
      bytesBefore: bytes(remove),
      bytesAfter: bytes(add),
      committed: remove.length === 0 ? null : await commitCompaction(deps, name, change, options),
    };
  });

const commitCompaction = (
  deps: RewriteDeps | FencedDeps,
  name: string,
  change: Replacement,
  options: CommitOptions,
): Promise<Committed> => {
  if (!('fence' in deps) || deps.fence === 'none') return replaceFiles(deps.lake, name, change, options);
  const { fence } = deps;
  return transaction(deps.pool, async (tx) => {
    await assertFence(tx, fence);
    return replaceFiles(deps.lake, name, change, deps.lake.catalog.alone ? options : { ...options, tx });
  });
};

const isOfOlderSpec =
  ({ metadata }: Table) =>
  ({ file }: ScanFile): boolean =>
    file.specId !== metadata['default-spec-id'];

/** Whether two such files fit in one of the cache's groups. Otherwise every compaction would rewrite them in vain. */
export const isJoinable = ({ file }: ScanFile, groupBytes: number): boolean => 2 * file.bytes <= groupBytes;

/** Returns what to tell the user if only the cache's size keeps a table from being compacted. */
export const compactionObstacle = async (
  lake: Lake,
  table: Table,
  options: CompactOptions = {},
): Promise<string | undefined> => {
  const groupBytes = groupBytesOf(lake);
  if (groupBytes === Infinity) return undefined;

  const plan = await planFiles(lake, table);
  const small = compactionGroups(plan, options, Infinity).flat();
  if (small.length === 0 || compactionGroups(plan, options, groupBytes).length > 0) return undefined;

  const largest = small.reduce((most, { file }) => Math.max(most, file.bytes), 0);
  return `LAKE_CACHE must hold four files to compact them: raise it to at least ${Math.ceil((4 * largest) / 1e6)}MB`;
};

/**
 * The files to rewrite together, by partition. Files of an older partitioning form one group, because each of them may
 * have rows for any of the current partitions.
 */
const compactionGroups = (
  { table, files }: ScanPlan,
  {
    targetFileBytes: target = targetFileBytes(table),
    worth = (small) => small.length >= 2,
    maxDeletedShare = 0,
  }: CompactOptions,
  groupBytes: number,
): ScanFile[][] => {
  const isOld = isOfOlderSpec(table);
  const mustRewrite = (each: ScanFile): boolean =>
    isOld(each) ||
    each.deletes.some(({ content }) => content === 'equality-deletes') ||
    rowsIn(each.deletes) > each.file.records * maxDeletedShare;
  const isSmall = (each: ScanFile): boolean =>
    each.file.bytes <= target * smallShare && isJoinable(each, groupBytes);
  const groups = Map.groupBy(
    files.filter((each) => mustRewrite(each) || isSmall(each)),
    (each) =>
      isOld(each)
        ? null
        : each.file.partition.map((value) => `${typeof value}${String(value)}`).join('\u0001'),
  );
  return [...groups.values()].filter(
    (group) => group.some(mustRewrite) || worth(group.map(({ file }) => file)),
  );
};

/**
 * Maximum compressed bytes to rewrite in one batch. This limits the disk space that a large partition needs
 * for spilling and for local file copies.
 */
const maxBatchBytes = ({ files }: RewriteDeps): number => Math.min(512 * 1024 * 1024, files.groupBytes);

/** An insert into many partitions lists each file twice. */
const batchesOf = (files: readonly ScanFile[], maxBytes: number): ScanFile[][] =>
  fileBatches(files, { maxBytes, listings: 2 });

/** @throws ExpectedError if the new files do not hold the same rows */
const rewriteOnCluster = async (deps: RewriteDeps, work: Work, plan: ScanPlan): Promise<DataFile[]> => {
  const [source, target] = [await work.twin(plan.table, 'rows'), await work.twin(plan.table, 'empty')];
  await target.insert(rowsInFiles(source.sql, plan.files));
  const { with: written } = await target.changes();
  const { files } = await planFiles(deps.lake, await target.load());
  const [before, after] = [await checksumOf(deps, plan), await checksumOf(deps, { ...plan, files })];
  if (before.rows !== after.rows || before.sum !== after.sum)
    throw new ExpectedError(
      `compaction of ${formatTableName(plan.table.name)} would change the data: the engine wrote ${plainCount(after.rows, 'row')} for ${before.rows}, with another checksum. Nothing was committed. Compact this table with TRANSFORM_ENGINE=duckdb`,
      1,
    );
  return written;
};

/**
 * Computes an order-independent checksum of the rows. It runs in DuckDB, because a remote engine that
 * misreads a value would misread it in a checksum too.
 */
const checksumOf = async (deps: RewriteDeps, plan: ScanPlan): Promise<{ rows: bigint; sum: bigint }> => {
  const columns = plan.schema.fields.map(({ name }) => quoteName(name)).join(', ');
  const total = { rows: 0n, sum: 0n };
  for (const files of batchesOf(plan.files, maxBatchBytes(deps))) {
    const [part] = await withRows(deps, plan, files, (relation) =>
      allRows(
        deps.session.connection,
        `SELECT count(*)::VARCHAR AS n, coalesce(sum(hash(${columns})), 0)::VARCHAR AS total FROM ${relation}`,
      ),
    );
    total.rows += BigInt(String(part?.['n']));
    total.sum += BigInt(String(part?.['total']));
  }
  return total;
};

const withRows = async <T>(
  deps: RewriteDeps,
  plan: ScanPlan,
  files: readonly ScanFile[],
  work: (relation: string) => Promise<T>,
): Promise<T> => {
  using rows = await scanPlan(deps, { ...plan, files });
  return await work(rows.relation);
};

/** Runs `work`, retrying on `TableConflictError`, for at most three attempts in total. */
export const retryConflicts = async <T>(work: () => Promise<T>): Promise<T> =>
  retry({ attempts: maxAttempts, isTransient: (error) => error instanceof TableConflictError }, work);
