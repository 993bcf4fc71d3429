import { hash } from 'node:crypto';
import { join } from 'node:path';
import type { Pool } from 'pg';
import {
  type Compacted,
  compactTable,
  type DataFile,
  type FencedDeps,
  type FileCache,
  type Lake,
  openLakeCache,
  requireTransactions,
} from '../../lake/lake.ts';
import { type DuckSession, openDuckDb } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { runLeaseFor } from '../../platform/jobs/run-lease.ts';
import { requireCurrentDatabase } from '../../platform/journal/state.ts';
import { withLease } from '../../platform/ledger/leases.ts';
import { hashBytes } from '../items/item.ts';
import { deskSource } from '../journal/batches.ts';
import { pipeline } from '../journal/runs.ts';
import { compactOrderLookup, refreshOrderLookup } from '../table/lookup-index.ts';
import type { ArchivedRow } from '../table/parquet-reader.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import { rowGroupSize } from './parquet.ts';
import { openRebuilder, type Rebuilder } from './verify-pool.ts';
import type { RebuiltRows } from './verify-rows.ts';
import { rebuildRows } from './verify-rows.ts';

export type MaintenanceDeps = {
  readonly pool: Pool;
  readonly lake: Lake;
  readonly stagingFolder: string;
  readonly table: string;
};

/** Local copies of the lake's files, which are deleted when the session ends. */
export const openLocalCopies = (lake: Lake, session: DuckSession): Promise<FileCache> =>
  openLakeCache(lake, join(session.folder, 'files'));

/** Runs `work` with DuckDB and a file cache under the archive's lease, so that no run writes concurrently. */
export const withTools = async <T>(
  { pool, lake, stagingFolder, table }: MaintenanceDeps,
  work: (tools: FencedDeps) => Promise<T>,
): Promise<T> => {
  requireTransactions(lake, 'the archive');
  await requireCurrentDatabase({ db: pool, store: lake.store });
  return withLease(runLeaseFor({ pool }, pipeline, table), async ({ fence }) => {
    const session = await openDuckDb({ temporaryParent: stagingFolder });
    try {
      return await work({ lake, pool, fence, session, files: await openLocalCopies(lake, session) });
    } finally {
      await session.close();
    }
  });
};

export type CompactRequest = {
  /**
   * Which partitions to compact. `all`: every one with at least two small files. `paying` (only where the
   * rewrite pays off, for scheduled runs): the same, but a partition that still receives orders needs
   * `minFilesToCompact` small files.
   */
  readonly which: 'all' | 'paying';
  readonly signal?: AbortSignal;
  readonly onProgress?: (done: { partitions: number; files: number }) => void;
  /** Test hook called at each named point. If it throws, the compaction stops as in a crash. */
  readonly failpoint?: (point: 'before-compact' | 'after-compact' | 'after-lookup') => void | Promise<void>;
};

/** The error for a compaction that would lose or change rows, and is therefore not committed. */
const refusal = (message: string): ExpectedError =>
  new ExpectedError(`${message}; the table was not changed. Check the disk and the object store`, 1);

/**
 * Minimum number of small files for compacting a partition that still receives orders, which limits how often
 * it is rewritten.
 */
const minFilesToCompact = 8;
const quietMs = 7 * 86_400_000;

/**
 * Compacts the small files in each month and area. Rows keep their content and archiving time, so receipts
 * stay valid. Before the commit, both the old and the new files are read back with hyparquet, independently
 * of DuckDB, since they may be the only copy of the orders.
 *
 * Partitions with an unverified batch are skipped, because verifying or reverting a batch needs its original
 * file. After a crash the table has either the old files or the new ones. A stale lookup index only makes
 * reports search more files, until the next run refreshes it.
 * @throws LeaseHeldError if an archive run holds the table's lease
 * @throws ExpectedError
 */
export const compactArchive = (deps: MaintenanceDeps, request: CompactRequest): Promise<Compacted> =>
  withTools(deps, async (tools) => {
    const windows = await windowStates(deps);
    const rebuilder = openRebuilder();
    try {
      const compacted = await compactTable(tools, archivedOrdersTable, {
        rowGroupSize,
        // Drop the column bounds of removed files: they contain row values, and would stay in the Iceberg
        // manifests, where a later erasure cannot remove them.
        forgetBounds: true,
        worth: (files) => {
          const window = windows.get(partitionKey(files[0]?.partition ?? []));
          if (window?.isUnproven) return false;
          return files.length >= (request.which === 'all' || window?.isQuiet ? 2 : minFilesToCompact);
        },
        check: async (remove, add) => {
          await requireSameOrders(rebuilder, tools.lake, { remove, add });
          request.signal?.throwIfAborted();
          await request.failpoint?.('before-compact');
        },
        onProgress: (done) => {
          request.signal?.throwIfAborted();
          request.onProgress?.(done);
        },
      });
      if (compacted.committed) await request.failpoint?.('after-compact');
      await refreshOrderLookup(tools, request.signal);
      await request.failpoint?.('after-lookup');
      await compactOrderLookup(tools);
      return compacted;
    } finally {
      await rebuilder.close();
    }
  });

type WindowState = { readonly isUnproven: boolean; readonly isQuiet: boolean };

/** Builds a map key from a data file's partition values: months since 1970, and the area. */
const partitionKey = ([month, areaId]: readonly unknown[]): string => `${String(month)} ${String(areaId)}`;

const windowStates = async ({ pool }: MaintenanceDeps): Promise<Map<string, WindowState>> => {
  const { rows } = await pool.query<{ month: number; area_id: string } & WindowState>(
    `SELECT (extract(year FROM month) - 1970)::int * 12 + extract(month FROM month)::int - 1 AS month, area_id,
       bool_or(state = 'committed') AS "isUnproven",
       max(archived_at) < clock_timestamp() - $1 * interval '1 ms' AS "isQuiet"
     FROM archive_batches WHERE source <> $2 GROUP BY 1, 2`,
    [quietMs, deskSource],
  );
  return new Map(rows.map((row) => [partitionKey([row.month, row.area_id]), row]));
};

/** A checksum of a set of rows that depends neither on their sequence nor on which files hold them. */
type Sum = { rows: number; low: bigint; high: bigint };

/** Checks that two sets of files hold the same items and archiving times, apart from `dropped`. @throws ExpectedError */
export const requireSameOrders = async (
  rebuilder: Rebuilder,
  { store }: Lake,
  {
    remove,
    add,
    dropped = [],
  }: { remove: readonly DataFile[]; add: readonly DataFile[]; dropped?: readonly ArchivedRow[] },
): Promise<void> => {
  const sumOf = async (files: readonly DataFile[]): Promise<Sum> => {
    const sum: Sum = { rows: 0, low: 0n, high: 0n };
    for (const file of files) {
      await rebuilder.rebuild(store, file, (rows) => {
        const [fault] = rows.faults;
        if (fault) throw refusal(`${file.path}, order ${rows.ids[fault.at]}: ${fault.fault}`);
        addRows(sum, rows);
      });
    }
    return sum;
  };
  const [before, after] = [await sumOf(remove), await sumOf(add)];
  addRows(after, rebuildRows(dropped));
  if (before.rows !== after.rows || before.low !== after.low || before.high !== after.high) {
    throw refusal(
      `compaction would change the data: ${remove.length} files with ${before.rows} orders became ${add.length} files with ${after.rows} orders, and the checksums or counts differ`,
    );
  }
};

const addRows = (sum: Sum, { ids, hashes, archivedAt }: RebuiltRows): void => {
  for (const [at, orderId] of ids.entries()) {
    const version = Buffer.from(hashes.buffer, at * hashBytes, hashBytes).toString('hex');
    const row = hash('sha256', JSON.stringify([orderId, version, archivedAt[at]]), 'buffer');
    sum.low = BigInt.asUintN(64, sum.low + row.readBigUInt64LE(0));
    sum.high = BigInt.asUintN(64, sum.high + row.readBigUInt64LE(8));
  }
  sum.rows += ids.length;
};
