import { ancestry, findTable, type Lake, tableFiles } from '../../lake/lake.ts';
import { listRuns } from '../../platform/jobs/runs.ts';
import { findHoles } from '../../platform/ledger/queries.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { deskSource } from '../journal/batches.ts';
import { type Outcome, openOutcomes } from '../journal/receipts.ts';
import { type Counts, pipeline, sourceOf } from '../journal/runs.ts';
import { monthlySaving, type StoragePrices } from '../saving.ts';
import { archivedOrdersTable } from '../table/schema.ts';

/**
 * S3 does not move objects smaller than this to colder storage classes, where they would cost more than they
 * save.
 */
const minColdBytes = 128 * 1024;

/** Returns the status of a table's archive, as `lastro archive status --json` prints it. */
export const archiveStatus = async (
  { db, lake }: { db: Db; lake: Lake },
  table: string,
  prices?: Partial<StoragePrices>,
) => {
  const source = sourceOf(table);
  const [run] = await listRuns(db, { kinds: [pipeline], subject: table, limit: 1 });
  const { rows: batches } = await db.query<{ state: string; batches: number; orders: number }>(
    `SELECT state, count(*)::int AS batches, sum(orders)::int AS orders FROM archive_batches WHERE source = $1 GROUP BY state`,
    [source],
  );
  const { rows: outcomes } = await db.query<{ outcome: Outcome; orders: number; next: Date | null }>(
    `SELECT r.outcome, count(*)::int AS orders, min(b.remove_after) AS next
     FROM archive_receipts r JOIN archive_batches b USING (batch_id) WHERE b.source = $1 GROUP BY r.outcome`,
    [source],
  );
  const open = outcomes.filter(({ outcome }) => openOutcomes.includes(outcome));
  const next = open.flatMap((each) => each.next?.getTime() ?? []);
  const holes = (await findHoles(db, { pipeline })).filter(
    (hole) => hole.interval !== undefined && hole.source.startsWith(`${source} `),
  );

  const size = await tableSize(lake);
  const { dynamodbBytes, orders, since } = await removedOrders(db, source);
  const lakeBytes = size?.rows ? Math.round(size.bytes * Math.min(1, orders / size.rows)) : 0;

  return {
    lastRun: run
      ? {
          runId: run.runId,
          state: run.state,
          startedAt: run.startedAt.toISOString(),
          finishedAt: run.finishedAt?.toISOString() ?? null,
          counts: run.counts as Counts | null,
          error: run.error,
        }
      : null,
    /** Batch and order counts by batch state. */
    batches: Object.fromEntries(batches.map(({ state, ...counts }) => [state, counts])),
    /** Order counts by deletion outcome in DynamoDB. */
    orders: Object.fromEntries(outcomes.map(({ outcome, orders }) => [outcome, orders])),
    /** Orders awaiting deletion, and the earliest time at which one may be deleted. */
    waiting: {
      orders: open.reduce((sum, { orders }) => sum + orders, 0),
      next: next.length > 0 ? new Date(Math.min(...next)).toISOString() : null,
    },
    /** The areas and months that the ledger shows as failed or missing. */
    holes: holes.map(({ source: of, from, to, interval }) => ({
      source: of,
      from: from.toISOString(),
      to: to.toISOString(),
      error: interval?.error ?? null,
    })),
    /** The start of the last run that finished a scan of the whole table. */
    lastScan: await lastScan(db, table),
    /** What the `orders` that were deleted `since` that time save. */
    saving: {
      ...monthlySaving({ dynamodbBytes, lakeBytes }, prices),
      orders,
      since: since?.toISOString() ?? null,
    },
    table: size,
    desk: await deskSize(db),
  };
};

const lastScan = async (db: Db, table: string): Promise<string | null> => {
  const { rows } = await db.query<{ at: Date | null }>(
    `SELECT max(started_at) AS at FROM runs WHERE kind = $1 AND subject = $2 AND counts->>'fullScans' = '1'`,
    [pipeline, table],
  );
  return rows[0]?.at?.toISOString() ?? null;
};

type RemovedOrders = { orders: number; dynamodbBytes: number; since: Date | null };

/** Adds up the deletions whose size is recorded, except those of orders that were restored afterwards. */
const removedOrders = async (db: Db, source: string): Promise<RemovedOrders> => {
  const { rows } = await db.query<RemovedOrders>(
    `SELECT count(*)::int AS orders, coalesce(sum(r.removed_bytes), 0)::float8 AS "dynamodbBytes", min(r.outcome_at) AS since
     FROM archive_receipts r JOIN archive_batches b USING (batch_id)
     WHERE b.source = $1 AND r.removed_bytes IS NOT NULL
       AND NOT EXISTS (SELECT FROM archive_restores s WHERE s.ordem_id = r.ordem_id AND s.put_at > r.outcome_at)`,
    [source],
  );
  return rows[0] as RemovedOrders;
};

type DeskSize = { orders: number; waiting: number; files: number; bytes: number };

/** Counts the desk's archived orders, those that await the deletion delay, and their files. */
const deskSize = async (db: Db): Promise<DeskSize> => {
  const { rows } = await db.query<DeskSize>(
    `SELECT * FROM (SELECT count(archived_at)::int AS orders, (count(*) - count(archived_at))::int AS waiting FROM archived_copies) o,
       (SELECT count(*)::int AS files, coalesce(sum(bytes), 0)::float8 AS bytes FROM archive_batches WHERE source = $1 AND files <> '{}') f`,
    [deskSource],
  );
  return rows[0] as DeskSize;
};

const tableSize = async (lake: Lake) => {
  const table = await findTable(lake, archivedOrdersTable);
  if (!table) return null;
  const files = (await tableFiles(lake, table)).filter(({ content }) => content === 'data');
  return {
    files: files.length,
    bytes: files.reduce((sum, { bytes }) => sum + bytes, 0),
    rows: files.reduce((sum, { records }) => sum + records, 0),
    smallFiles: files.filter(({ bytes }) => bytes < minColdBytes).length,
    snapshots: ancestry(table.metadata, table.metadata['current-snapshot-id']).length,
  };
};
