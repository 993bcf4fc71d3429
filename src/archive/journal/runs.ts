import type { LeasedRun } from '../../platform/jobs/runs.ts';
import * as ledger from '../../platform/ledger/ledger.ts';
import { findGaps } from '../../platform/ledger/queries.ts';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { ScanPosition } from '../dynamodb/scan.ts';
import { monthOf } from '../eligibility.ts';

/** Returns zeroed run counters, in the shape that `lastro archive run --json` prints. */
export const noCounts = () => ({
  /** Orders read from DynamoDB. */
  read: 0,
  /**
   * Orders skipped because they are still in progress (`open`) or have an unrecognised status (`unknown`).
   */
  open: 0,
  unknown: 0,
  /** Estimated number of orders that were never read, because they lack a key of the DynamoDB index. */
  unindexed: 0,
  /** 1 if the run finished a scan of the table, for all areas. */
  fullScans: 0,
  /** Orders skipped because they are too recent, invalid, recently restored, or awaiting deletion. */
  young: 0,
  unfit: 0,
  restored: 0,
  waiting: 0,
  /** Orders skipped because an erasure removed or changed them in the archive. */
  erased: 0,
  /** Order versions written to the lake and verified. */
  archived: 0,
  /** Orders found in DynamoDB again in a version that was already archived. */
  again: 0,
  /** Orders of earlier runs whose columns were computed again, because the mapping has changed. */
  remapped: 0,
  batches: 0,
  bytes: 0,
  removed: 0,
  /** The size that the removed orders had in DynamoDB. */
  removedBytes: 0,
  /** Orders that someone else deleted from DynamoDB before the archive could. */
  gone: 0,
  /** Orders that changed after they were read. They stay in DynamoDB and are archived again. */
  changed: 0,
  /**
   * Orders left in DynamoDB because they have no version counter (`versao`) and too many attributes for a
   * conditional delete to compare.
   */
  unprovable: 0,
  /** The desk's own orders, which none of the counts above includes: those whose body left PostgreSQL. */
  deskArchived: 0,
  /** Desk orders that changed after they were read, and stay whole. */
  deskChanged: 0,
  /** Desk orders that have a verified copy, and stay whole until the deletion delay has passed. */
  deskWaiting: 0,
  deskBytes: 0,
  seconds: 0,
});

export type Counts = ReturnType<typeof noCounts>;

/**
 * The name that identifies archiving, both as a pipeline in the ledger and as the `kind` of its run records.
 */
export const pipeline = 'archive';

/**
 * Returns `dynamodb:<table>`, the `source` value that identifies a DynamoDB table in batch, scan and run
 * records.
 */
export const sourceOf = (table: string): string => `dynamodb:${table}`;

/** Returns the table name in a `dynamodb:<table>` string; the inverse of `sourceOf`. */
export const tableOf = (source: string): string => source.slice(sourceOf('').length);

export type ArchiveRun = Pick<LeasedRun, 'runId' | 'fence' | 'at'> & {
  readonly table: string;
  /** The source whose orders are being archived, if it is not the table. */
  readonly source?: string;
};

/** Returns the `source` value under which the ledger tracks one area's orders. */
const ledgerSource = ({ table, source = sourceOf(table) }: ArchiveRun, areaId: string): string =>
  `${source} ${areaId}`;

/**
 * Starts the ledger interval for one area and creation month. The interval may be newly planned, finished but
 * with more orders due, or a failed one that is retried.
 */
export const startWindow = async (
  tx: Tx,
  run: ArchiveRun,
  { areaId, month }: { areaId: string; month: Date },
): Promise<string> => {
  const source = ledgerSource(run, areaId);
  const { intervals } = await ledger.plan(tx, { pipeline, source, windows: [monthOf(month)] });
  const interval = intervals[0] as ledger.Interval;
  return restartWindow(tx, run, interval);
};

/**
 * Starts a ledger interval, first resetting it to planned if it is done or was given up (state `hole`).
 * @throws ExpectedError if another run holds it
 */
export const restartWindow = async (
  tx: Tx,
  run: ArchiveRun,
  { id, source }: ledger.Interval,
): Promise<string> => {
  const reason = `run ${run.runId}`;
  await ledger.abandonExhausted(tx, { pipeline, source });
  const state = (await ledger.readInterval(tx, id))?.state;
  if (state === 'done') await ledger.reopen(tx, { id, fence: run.fence, to: 'planned', reason });
  if (state === 'hole') await ledger.refill(tx, { id, reason });
  await ledger.start(tx, { id, fence: run.fence, runId: run.runId });
  return id;
};

/** Returns the saved position of an interrupted scan of this table, if any. */
export const readScan = async (db: Db, table: string): Promise<ScanPosition | undefined> => {
  const { rows } = await db.query<{ segments: ScanPosition }>(
    'SELECT segments FROM archive_scans WHERE source = $1',
    [sourceOf(table)],
  );
  return rows[0]?.segments;
};

/** Saves a scan's position, or deletes it if the scan has finished (null). */
export const saveScan = async (db: Db, table: string, position: ScanPosition | null): Promise<void> => {
  if (position === null || position.every((each) => each === null)) {
    await db.query('DELETE FROM archive_scans WHERE source = $1', [sourceOf(table)]);
    return;
  }
  await db.query(
    `INSERT INTO archive_scans (source, segments, updated_at) VALUES ($1, $2, clock_timestamp())
     ON CONFLICT (source) DO UPDATE SET segments = $2, updated_at = clock_timestamp()`,
    [sourceOf(table), JSON.stringify(position)],
  );
};

/**
 * Adds ledger intervals for months without due orders that lie between archived months, so that they are not
 * reported as missing.
 */
const planEmptyMonths = async (tx: Tx, run: ArchiveRun): Promise<void> => {
  for (const { source, from, to } of await findGaps(tx, { pipeline })) {
    if (!source.startsWith(ledgerSource(run, ''))) continue;
    const windows: ledger.Window[] = [];
    for (let month = monthOf(from); month.from < to; month = monthOf(month.to)) windows.push(month);
    await ledger.plan(tx, { pipeline, source, windows });
  }
};

/**
 * Closes the ledger intervals (one per area and month) that have nothing left to archive: months without due
 * orders, and intervals that earlier runs started and whose orders have since changed, were deleted by others
 * or were archived in another interval. Call it once a run has seen every order. Intervals that failed in
 * this run are not changed.
 */
export const closeEmptyWindows = async (
  tx: Tx,
  run: ArchiveRun,
  areaId: string | undefined,
): Promise<void> => {
  if (areaId === undefined) await planEmptyMonths(tx, run);
  const { rows } = await tx.query<{ id: string }>(
    `SELECT id FROM intervals i
     WHERE pipeline = $1 AND (source = $2 OR ($2::text IS NULL AND starts_with(source, $3))) AND state <> 'done'
       AND run_id IS DISTINCT FROM $4
       AND NOT EXISTS (SELECT FROM archive_batches b WHERE b.interval_id = i.id AND b.state = 'committed')`,
    [pipeline, areaId === undefined ? null : ledgerSource(run, areaId), ledgerSource(run, ''), run.runId],
  );
  for (const { id } of rows) {
    const interval = await ledger.readInterval(tx, id);
    if (!interval) continue;
    await restartWindow(tx, run, interval);
    const { fence, runId } = run;
    await ledger.markDone(tx, { id, fence, runId, output: { run: runId, nothingLeft: true } });
  }
};
