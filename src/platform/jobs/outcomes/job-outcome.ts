/**
 * A job's command records its own runs, and stores its outcome for the worker. It can also fail before a run begins,
 * or be killed during one. The worker then records the run, so that `lastro runs`, `lastro schedules` and the alert show it.
 */

import { newId } from '../../../shared/ids.ts';
import { maskText } from '../../../shared/mask.ts';
import { isHeld } from '../../ledger/leases.ts';
import type { Db } from '../../postgres/pool.ts';
import { runLease } from '../run-lease.ts';
import type { Run, RunOrigin } from '../runs.ts';
import { failedRunId, type JobOutcome, outcomeOf } from './outcome.ts';

/** One execution of a job's command. */
export type Attempt = Pick<Run, 'kind' | 'subject' | 'source' | 'input'> & {
  readonly origin: RunOrigin;
  readonly startedAt: Date;
  /** The sequence number of the latest run before the attempt. */
  readonly afterSeq: string;
};

/** The fencing token of the runs that a worker records. Those of leases start at 1. */
const noFence = 0;

export const beginAttempt = async (
  db: Db,
  attempt: Omit<Attempt, 'startedAt' | 'afterSeq'>,
): Promise<Attempt> => {
  // A worker that was killed has left its command's outcome unread.
  await db.query(`DELETE FROM job_outcomes WHERE job_id = $1 OR stored_at < now() - interval '1 day'`, [
    attempt.origin.jobId,
  ]);

  const { rows } = await db.query<{ seq: string; now: Date }>(
    'SELECT coalesce(max(seq), 0)::text AS seq, now() FROM runs',
  );
  return { ...attempt, startedAt: rows[0]?.now ?? new Date(), afterSeq: rows[0]?.seq ?? '0' };
};

const maxTextLength = 4_000;

/** Makes one masked line of a text, without the characters that jsonb refuses. */
const storable = (text: string): string =>
  maskText(text)
    .slice(0, maxTextLength)
    .replaceAll(/\s*\n\s*/g, ' ')
    .replaceAll('\0', '')
    .toWellFormed();

const maxSummaryLines = 40;

/** Keeps the beginning and the end of a long summary, such as that of a first load with a line for each day. */
const shortened = (lines: readonly string[]): readonly string[] => {
  if (lines.length <= maxSummaryLines + 1) return lines;

  const half = maxSummaryLines / 2;
  const gap = `… and ${lines.length - maxSummaryLines} more lines; see lastro runs`;
  return [...lines.slice(0, half), gap, ...lines.slice(-half)];
};

/** Stores how a job's command ended. A second call adds the fields that the first left out. */
export const storeOutcome = async (db: Db, jobId: string, outcome: Partial<JobOutcome>): Promise<void> => {
  const { incomplete, notices, summary, error } = outcome;
  const texts = {
    incomplete: incomplete?.map(storable),
    notices: notices?.map(storable),
    summary: summary && shortened(summary).map(storable),
    error: error && storable(error),
  };

  await db.query(
    `INSERT INTO job_outcomes AS stored (job_id, outcome) VALUES ($1, $2)
     ON CONFLICT (job_id) DO UPDATE SET outcome = excluded.outcome || stored.outcome`,
    [jobId, JSON.stringify({ ...outcome, ...texts })],
  );
};

/** Stores the error that ended a job's command. A held lease means `busy` only if it kept the run from beginning. */
export const storeFailure = (db: Db, jobId: string, error: unknown, message: string): Promise<void> => {
  const outcome = failedRunId(error) === null ? outcomeOf({ error }) : 'failed';
  return storeOutcome(db, jobId, { outcome, error: message });
};

/** Reads and deletes a job's outcome. A command that exited with an error has failed, unless it was busy or incomplete. */
export const takeOutcome = async (
  db: Db,
  { kind, origin, afterSeq }: Attempt,
  exitCode: number,
): Promise<JobOutcome> => {
  const { rows } = await db.query<{ outcome: Partial<JobOutcome> | null; runId: string | null }>(
    `WITH taken AS (DELETE FROM job_outcomes WHERE job_id = $1 RETURNING outcome)
     SELECT (SELECT outcome FROM taken),
       (SELECT run_id FROM runs WHERE job_id = $1 AND kind = $2 AND seq > $3 ORDER BY seq DESC LIMIT 1) AS "runId"`,
    [origin.jobId, kind, afterSeq],
  );
  const stored: JobOutcome = { runId: rows[0]?.runId ?? null, outcome: 'done', ...rows[0]?.outcome };

  const isIncomplete = exitCode === 1 && stored.outcome === 'incomplete' && stored.error === undefined;
  return exitCode === 0 || isIncomplete || stored.outcome === 'busy'
    ? stored
    : { ...stored, outcome: 'failed' };
};

const insertRun = async (db: Db, attempt: Attempt, error: string | null): Promise<void> => {
  const { kind, subject, source, input, origin, startedAt } = attempt;
  await db.query(
    `INSERT INTO runs (run_id, kind, subject, source, input, trigger, started_by, job_id, lease, fence, state, error,
       started_at, finished_at)
     VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, ${noFence}, $10, $11, $12, clock_timestamp())`,
    [
      newId('run', startedAt),
      kind,
      subject,
      source,
      JSON.stringify(input),
      origin.trigger,
      origin.startedBy,
      origin.jobId,
      runLease(kind, subject),
      error === null ? 'done' : 'failed',
      error,
      startedAt,
    ],
  );
};

/** A command may record its run as interrupted, and then hang. That run has failed by the kill. */
export const recordKill = async (db: Db, { origin, afterSeq }: Attempt, reason: string): Promise<void> => {
  await db.query(
    `UPDATE runs SET state = 'failed', error = $3
     WHERE job_id = $1 AND seq > $2 AND state = 'cancelled' AND cancelled_by IS NULL`,
    [origin.jobId, afterSeq, maskText(reason)],
  );
};

/** Fails the run that the command left unfinished, or adds a failed run if the command began none. */
export const recordFailure = async (db: Db, attempt: Attempt, reason: string): Promise<void> => {
  const { kind, subject, origin, afterSeq } = attempt;
  const error = maskText(reason);
  await db.query(
    `UPDATE runs SET state = 'failed', finished_at = clock_timestamp(), error = $3
     WHERE job_id = $1 AND seq > $2 AND state = 'running'`,
    [origin.jobId, afterSeq, error],
  );

  const recorded = await db.query(
    `SELECT FROM runs WHERE seq > $2 AND ((job_id = $1 AND state = 'failed') OR (kind = $3 AND subject = $4)) LIMIT 1`,
    [origin.jobId, afterSeq, kind, subject],
  );
  // If another run took the lease first, the subject's state is that run's outcome.
  if (recorded.rowCount === 0 && !(await isHeld(db, runLease(kind, subject))))
    await insertRun(db, attempt, error);
};

/** Adds a successful run after a failure that `recordFailure` added, if the command had no work and began no run. */
export const recordRecovery = async (db: Db, attempt: Attempt): Promise<void> => {
  const { rows } = await db.query<{ isOpen: boolean }>(
    `SELECT state = 'failed' AND fence = ${noFence} AS "isOpen" FROM runs
     WHERE kind = $1 AND subject = $2 ORDER BY seq DESC LIMIT 1`,
    [attempt.kind, attempt.subject],
  );
  if (rows[0]?.isOpen) await insertRun(db, attempt, null);
};
