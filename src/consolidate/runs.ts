import { runLease } from '../platform/jobs/run-lease.ts';
import type { LeasedRun } from '../platform/jobs/runs.ts';
import type { Fence } from '../platform/ledger/leases.ts';
import * as ledger from '../platform/ledger/ledger.ts';
import type { Tx } from '../platform/postgres/pool.ts';

/** The run summary that `lastro consolidate --json` prints. */
export type Summary = {
  /** Number of input files in the source, including skipped ones. */
  readonly files: number;
  /** Number of files that an earlier run ingested and that are unchanged. */
  readonly skipped: number;
  /** Number of documents read. It equals `rows` + `quarantined` + `duplicates`. */
  readonly documents: number;
  readonly rows: number;
  readonly quarantined: number;
  readonly duplicates: number;
  /** Number of gaps between the ingested ranges of Kafka offsets. */
  readonly gaps: number;
  /** Total size of the objects read, in bytes. */
  readonly bytesIn: number;
  /** Total size of the Parquet files added, in bytes. */
  readonly bytesOut: number;
  readonly dataFiles: number;
  readonly seconds: number;
  /** Snapshot id of the events table after the run. Null if the table has no snapshot. */
  readonly snapshotId: string | null;
};

/** The fields of a consolidation run that are needed to write its batches. */
export type TableRun = {
  readonly runId: string;
  readonly table: string;
  readonly source: string;
  readonly fence: Fence;
  readonly at: Date;
};

/**
 * Returns a batch's commit id, used in its lake snapshots and in the Kafka feedback message that announces
 * it.
 */
export const batchCommitId = (runId: string, index: number): string => `${runId}-${index}`;

/** Name of the lease that guards a table: held by its consolidation, its replays and its rollbacks. */
export const leaseName = (table: string): string => runLease('consolidate', table);

/** Consolidation's pipeline name in the ledger. */
export const pipeline = 'consolidate';

/**
 * The kinds of run that write an events table: a consolidation of input files, or a replay of quarantined
 * documents.
 */
export const consolidateKinds = ['consolidate', 'replay'] as const;

const dayOf = (at: Date): ledger.Window => {
  const from = new Date(Date.UTC(at.getUTCFullYear(), at.getUTCMonth(), at.getUTCDate()));
  return { from, to: new Date(from.getTime() + 86_400_000) };
};

// Attempts are effectively unlimited: a failed run's input files stay where they are, and the next run
// ingests them.
const maxAttempts = 1_000_000;

/** Returns the name under which the ledger tracks the consolidation of one source folder into one table. */
export const ledgerSource = ({ table, source }: { table: string; source: string }): string =>
  `${source} > ${table}`;

/** Marks the ledger interval for the run's UTC day as running, and returns the interval's id. */
export const startDay = async (tx: Tx, run: TableRun): Promise<string> => {
  const place = { pipeline, source: ledgerSource(run) };
  const { intervals } = await ledger.plan(tx, { ...place, windows: [dayOf(run.at)], maxAttempts });
  const day = intervals[0];
  if (!day) throw new Error(`the ledger did not plan a window for ${place.source}`);
  const { fence, runId } = run;
  if (day.state === 'done') {
    await ledger.reopen(tx, { id: day.id, fence, to: 'planned', reason: `reopened by run ${runId}` });
  }
  if (day.state === 'hole') await ledger.refill(tx, { id: day.id, reason: `run ${runId}` });
  await ledger.start(tx, { id: day.id, fence, runId });
  return day.id;
};

/**
 * Marks the ledger interval for the run's day as done, in the transaction of the run's last commit. Earlier
 * unfinished days are marked done too, because a run ingests all input files, whatever their date.
 */
const finishDay = async (tx: Tx, run: TableRun, interval: string, summary: Summary): Promise<void> => {
  const { fence, runId } = run;
  await ledger.markDone(tx, { id: interval, fence, runId, output: { ...summary } });
  const left = await tx.query<{ id: string }>(
    `SELECT id FROM intervals WHERE pipeline = $1 AND source = $2 AND state IN ('planned', 'running', 'failed') AND window_to <= $3`,
    [pipeline, ledgerSource(run), dayOf(run.at).from],
  );
  for (const { id } of left.rows) {
    await ledger.start(tx, { id, fence, runId });
    await ledger.markDone(tx, { id, fence, runId, output: { coveredBy: runId } });
  }
};

/** Records, in their last commit, that a run's events are loaded. */
export const finishIngestion = async (
  tx: Tx,
  run: TableRun & Pick<LeasedRun, 'finish'>,
  { interval, summary }: { interval: string; summary: Summary },
): Promise<void> => {
  await run.finish(tx, { counts: summary });
  await finishDay(tx, run, interval, summary);
};

/** Marks the ledger interval for the run's day as failed, unless all its events were committed before the failure. */
export const failDay = async (
  tx: Tx,
  { fence, runId }: Pick<TableRun, 'fence' | 'runId'>,
  id: string,
  error: string,
): Promise<void> => {
  const done = await tx.query(`SELECT FROM intervals WHERE id = $1 AND state = 'done'`, [id]);
  if (done.rowCount === 0) await ledger.markFailed(tx, { id, fence, runId, error });
};
