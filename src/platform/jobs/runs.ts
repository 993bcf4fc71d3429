import { hostname } from 'node:os';
import { isatty } from 'node:tty';
import type { Pool } from 'pg';
import { firstError, messageOf } from '../../shared/errors.ts';
import { newId } from '../../shared/ids.ts';
import { maskText } from '../../shared/mask.ts';
import { localUser } from '../cli/local-user.ts';
import { ExpectedError, expectedError } from '../errors.ts';
import { type Fence, withLease } from '../ledger/leases.ts';
import { type Db, type Tx, transaction } from '../postgres/pool.ts';
import { linkToRun } from './outcomes/outcome.ts';
import { runLeaseFor } from './run-lease.ts';

/**
 * `rolled_back`: the run completed and was undone later. `cancelled`: a user stopped it, or its process was
 * asked to exit; its committed work is kept.
 */
export type RunState = 'running' | 'done' | 'failed' | 'cancelled' | 'rolled_back';

/** How a run was started. `retry` means `lastro runs retry`. */
export type RunTrigger = 'schedule' | 'terminal' | 'api' | 'retry';

export type RunOrigin = {
  readonly trigger: RunTrigger;
  readonly startedBy: string;
  /** A person sees the run's errors at a terminal, so a failure raises no alert and opens no incident. */
  readonly isInteractive?: boolean;
  /** The worker's job that started the run. */
  readonly jobId?: string | undefined;
};

export type Progress = { readonly done: number; readonly total?: number; readonly unit: string };

/** The record of one run of long-running work, of any kind. */
export type Run = {
  readonly runId: string;
  readonly kind: string;
  /** The resource that only one run of this kind may work on at a time, such as a table or pipeline. */
  readonly subject: string;
  /** The source of the run's data. */
  readonly source: string;
  /** The input needed to retry the run, or null if it cannot be retried. */
  readonly input: object | null;
  readonly trigger: RunTrigger;
  readonly startedBy: string;
  readonly state: RunState;
  readonly progress: Progress | null;
  readonly counts: unknown;
  /** Details specific to the run's kind. */
  readonly details: Readonly<Record<string, unknown>>;
  readonly error: string | null;
  /** The run's log, truncated to its newest lines. */
  readonly log: string;
  readonly startedAt: Date;
  readonly finishedAt: Date | null;
};

export const runColumns = `run_id AS "runId", kind, subject, source, input, trigger, started_by AS "startedBy", state, progress, counts,
  details, error, log, started_at AS "startedAt", finished_at AS "finishedAt"`;

export type RunFilter = {
  readonly kinds?: readonly string[] | undefined;
  readonly subject?: string | undefined;
  readonly state?: RunState | undefined;
  /** Cursor: only runs that started before the run with this id. */
  readonly before?: string | undefined;
  readonly limit?: number | undefined;
};

/** Lists runs, newest first. */
export const listRuns = async (
  db: Db,
  { kinds, subject, state, before, limit = 50 }: RunFilter = {},
): Promise<Run[]> => {
  const { rows } = await db.query<Run>(
    `SELECT ${runColumns} FROM runs
     WHERE ($1::text[] IS NULL OR kind = ANY ($1)) AND ($2::text IS NULL OR subject = $2) AND ($3::text IS NULL OR state = $3)
       AND ($5::text IS NULL OR seq < (SELECT seq FROM runs WHERE run_id = $5))
     ORDER BY seq DESC LIMIT $4`,
    [kinds ?? null, subject ?? null, state ?? null, limit, before ?? null],
  );
  return rows;
};

/** Whether a run has ever started whose kind is none of these. */
export const hasRunOfOtherKind = async (db: Db, kinds: readonly string[]): Promise<boolean> => {
  const { rowCount } = await db.query('SELECT FROM runs WHERE kind <> ALL ($1) LIMIT 1', [kinds]);
  return rowCount === 1;
};

/** Whether a run of this kind on this subject has ever succeeded. */
const hasSucceeded = async (db: Db, kind: string, subject: string): Promise<boolean> => {
  const { rowCount } = await db.query(
    `SELECT FROM runs WHERE kind = $1 AND subject = $2 AND state IN ('done', 'rolled_back') LIMIT 1`,
    [kind, subject],
  );
  return rowCount === 1;
};

/** Leaves out the drafts: definitions in a registered file that have had no successful run of this kind. */
export const withoutDrafts = async <Listed extends { readonly isRegistered?: boolean }>(
  db: Db,
  kind: string,
  listed: readonly Listed[],
  subjectOf: (each: Listed) => string,
): Promise<Listed[]> => {
  const kept: Listed[] = [];
  for (const each of listed)
    if (!each.isRegistered || (await hasSucceeded(db, kind, subjectOf(each)))) kept.push(each);
  return kept;
};

export const findRun = async (db: Db, runId: string): Promise<Run | undefined> => {
  const { rows } = await db.query<Run>(`SELECT ${runColumns} FROM runs WHERE run_id = $1`, [runId]);
  return rows[0];
};

/**
 * Requests cancellation. The run stops within seconds, at its next safe point, in whichever process it runs.
 * @throws ExpectedError if the run does not exist or has ended
 */
export const cancelRun = async (db: Db, runId: string, by: string): Promise<void> => {
  const { rowCount } = await db.query(
    `UPDATE runs SET cancelled_by = $2 WHERE run_id = $1 AND state = 'running'`,
    [runId, by],
  );
  if (rowCount === 1) return;
  const run = await findRun(db, runId);
  throw new ExpectedError(
    run ? `run ${runId} has already finished (${run.state})` : `run ${runId} does not exist`,
    1,
  );
};

/**
 * Returns how this process was started, and by whom. The default is a user at a terminal; a parent process
 * can override it (see child-process.ts).
 */
export const runOrigin = (env: NodeJS.ProcessEnv = process.env): RunOrigin => {
  const trigger = env['LASTRO_RUN_TRIGGER'];
  const startedBy = env['LASTRO_RUN_BY'] || env['LASTRO_OPERATOR'] || `${localUser()}@${hostname()}`;

  if (trigger === 'schedule' || trigger === 'retry')
    return { trigger, startedBy, jobId: env['LASTRO_RUN_JOB'] || undefined };
  // Some CI services give their scripts a terminal that nobody watches.
  return { trigger: 'terminal', startedBy, isInteractive: isatty(2) && !env['CI'] };
};

/** The run was cancelled. Exit code 3 tells the parent process not to retry. */
export class RunCancelledError extends ExpectedError {
  readonly by: string;

  constructor(runId: string, by: string) {
    super(`run ${runId} was cancelled by ${by}; its committed work is kept`, 3);
    this.name = 'RunCancelledError';
    this.by = by;
  }
}

type NewRun = Pick<Run, 'kind' | 'subject' | 'source'> & {
  readonly input?: object | undefined;
  readonly details?: Readonly<Record<string, unknown>>;
  /** Who started the run, and how. Default: `runOrigin()`. */
  readonly origin?: RunOrigin;
  /**
   * The name and fencing token of the run's lease. Runs with earlier fencing tokens of that lease are dead.
   */
  readonly fence: Fence;
  readonly at: Date;
  readonly runId: string;
};

/**
 * Records a run's start. Unfinished runs that held the same lease with an earlier fencing token are marked as
 * failed.
 */
const startRun = async (tx: Tx, run: NewRun): Promise<void> => {
  const { runId, kind, subject, source, input, details = {}, fence, at, origin = runOrigin() } = run;
  await tx.query(
    `UPDATE runs SET state = 'failed', finished_at = clock_timestamp(), error = 'the process exited unexpectedly'
     WHERE lease = $1 AND fence < $2 AND state = 'running'`,
    [fence.name, String(fence.token)],
  );
  await tx.query(
    `INSERT INTO runs (run_id, kind, subject, source, input, trigger, started_by, lease, fence, details, started_at,
       interactive, job_id)
     VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13)`,
    [
      runId,
      kind,
      subject,
      source,
      input === undefined ? null : JSON.stringify(input),
      origin.trigger,
      origin.startedBy,
      fence.name,
      String(fence.token),
      JSON.stringify(details),
      at,
      origin.isInteractive ?? false,
      origin.jobId ?? null,
    ],
  );
};

export type RunEnd = {
  readonly state: Exclude<RunState, 'running' | 'rolled_back'>;
  readonly counts?: object | undefined;
  /** Details to merge into the run's existing ones. */
  readonly details?: Readonly<Record<string, unknown>>;
  readonly error?: string;
  /**
   * Who cancelled the run, if it is ended from outside its process. That process then stops as it does after
   * `cancelRun`.
   */
  readonly cancelledBy?: string;
};

/**
 * Records how a run ended. Call it in the transaction of the run's last commit. It has no effect on a run
 * that has already ended.
 */
export const endRun = async (
  db: Db,
  runId: string,
  { state, counts, details = {}, error, cancelledBy }: RunEnd,
): Promise<void> => {
  await db.query(
    `UPDATE runs SET state = $2, finished_at = clock_timestamp(), counts = coalesce($3, counts), details = details || $4, error = $5,
       cancelled_by = coalesce($6, cancelled_by)
     WHERE run_id = $1 AND state = 'running'`,
    [
      runId,
      state,
      counts === undefined ? null : JSON.stringify(counts),
      JSON.stringify(details),
      error === undefined ? null : maskText(error),
      cancelledBy ?? null,
    ],
  );
};

/** Stores the counts of a run that goes on after this commit. They are kept if the run then fails. */
export const recordCounts = async (db: Db, runId: string, counts: object): Promise<void> => {
  await db.query('UPDATE runs SET counts = $2 WHERE run_id = $1', [runId, JSON.stringify(counts)]);
};

/** Maps an error to a run's end: `cancelled` for a cancellation or abort, otherwise `failed`. */
export const failedEnd = (failure: unknown): RunEnd & { readonly error: string } => {
  const error = firstError(failure);
  const known = expectedError(error);
  const stopped =
    error instanceof RunCancelledError || (error instanceof Error && error.name === 'AbortError');
  const message = known?.message ?? messageOf(error);
  return { state: stopped ? 'cancelled' : 'failed', error: message };
};

const beatEveryMs = 2_000;
const maxLogLength = 20_000;

export type WatchedRun = {
  /** Aborts with a `RunCancelledError` when somebody cancels the run. */
  readonly signal: AbortSignal;
  readonly progress: (progress: Progress) => void;
  /** Adds a line to the run's log. */
  readonly note: (line: string) => void;
  /** Stops the heartbeat and flushes the remaining log and progress. */
  readonly stop: () => Promise<void>;
};

/** Writes progress and log to the run's row every two seconds, and checks whether the run was cancelled. */
export const watchRun = (db: Db, runId: string, outer?: AbortSignal): WatchedRun => {
  // `AbortSignal.any` is avoided, because its signals can be garbage-collected while still awaited.
  const ending = new AbortController();
  const endWithOuter = (): void => ending.abort(outer?.reason);
  outer?.addEventListener('abort', endWithOuter, { once: true });
  if (outer?.aborted) endWithOuter();
  let progress: Progress | null = null;
  let lines = '';
  let pendingBeat: Promise<void> = Promise.resolve();
  const beat = async (): Promise<void> => {
    const unsent = lines;
    lines = '';
    try {
      const { rows } = await db.query<{ cancelled_by: string | null }>(
        `UPDATE runs SET progress = coalesce($2, progress), log = right(log || $3, ${maxLogLength})
         WHERE run_id = $1 RETURNING cancelled_by`,
        [runId, progress === null ? null : JSON.stringify(progress), unsent],
      );
      const by = rows[0]?.cancelled_by;
      if (by) ending.abort(new RunCancelledError(runId, by));
    } catch {
      // The database is unavailable, so keep the log lines for the next heartbeat. The run continues unless
      // it loses its lease.
      lines = unsent + lines;
    }
  };
  const timer = setInterval(() => {
    pendingBeat = pendingBeat.then(beat);
  }, beatEveryMs);
  return {
    signal: ending.signal,
    progress: (now) => {
      progress = now;
    },
    note: (line) => {
      lines = `${lines}${maskText(line)}\n`.slice(-maxLogLength);
    },
    stop: async () => {
      clearInterval(timer);
      outer?.removeEventListener('abort', endWithOuter);
      await pendingBeat;
      if (lines !== '' || progress !== null) await beat();
    },
  };
};

/** A run whose lease this process holds. */
export type LeasedRun = Omit<WatchedRun, 'stop'> & {
  readonly runId: string;
  readonly fence: Fence;
  readonly at: Date;
  /**
   * Records the run's end in the transaction of its last commit. If it is not called, the run is marked done
   * when the work returns.
   */
  readonly finish: (tx: Tx, end?: Omit<RunEnd, 'state' | 'error'>) => Promise<void>;
};

export type TrackRun = Omit<NewRun, 'fence' | 'at' | 'runId'> & {
  /** Called inside the transaction that records the run's start. */
  readonly onStart?: (tx: Tx, run: Pick<LeasedRun, 'runId' | 'fence' | 'at'>) => Promise<unknown>;
  /** Runs in the transaction that records a failure. */
  readonly onFailure?: (
    tx: Tx,
    run: Pick<LeasedRun, 'runId' | 'fence' | 'at'>,
    error: string,
  ) => Promise<unknown>;
};

/**
 * Executes `work` and records its start and end in the `runs` table. The caller must already hold the lease.
 */
export const trackRun = async <Result>(
  { pool, clock, fence, signal }: { pool: Pool; clock: () => Date; fence: Fence; signal?: AbortSignal },
  { onStart, onFailure, ...run }: TrackRun,
  work: (run: LeasedRun) => Promise<Result>,
): Promise<Result> => {
  const at = clock();
  const runId = newId('run', at);
  const held = { runId, fence, at };
  await transaction(pool, async (tx) => {
    await startRun(tx, { ...run, ...held });
    await onStart?.(tx, held);
  });
  const { stop, ...watched } = watchRun(pool, runId, signal);
  let finished = false;
  try {
    const result = await work({
      ...held,
      ...watched,
      finish: async (tx, end = {}) => {
        await endRun(tx, runId, { ...end, state: 'done' });
        finished = true;
      },
    });
    if (!finished) await endRun(pool, runId, { state: 'done' });
    return result;
  } catch (error) {
    // Prefer the abort reason, since the thrown error may be only a side effect of the interruption.
    const cause = watched.signal.aborted ? watched.signal.reason : error;
    const end = failedEnd(cause);
    linkToRun(cause, runId);
    // Recording the failure can itself fail, if the run was fenced out or the database is unavailable. The
    // original error is thrown either way.
    await transaction(pool, async (tx) => {
      await endRun(tx, runId, end);
      await onFailure?.(tx, held, end.error);
    }).catch(() => {});
    throw cause;
  } finally {
    await stop();
  }
};

/**
 * Executes `work` as the only run of its kind on its resource (`subject`), with a lease, a run record,
 * progress, a log and cancellation.
 * @throws LeaseHeldError if another run holds the lease; the message names the holder
 * @throws RunCancelledError
 */
export const runUnderLease = <Result>(
  { pool, clock, signal }: { pool: Pool; clock: () => Date; signal?: AbortSignal | undefined },
  run: TrackRun,
  work: (run: LeasedRun) => Promise<Result>,
): Promise<Result> => {
  const lease = runLeaseFor({ pool, signal }, run.kind, run.subject);
  return withLease(lease, (held) => trackRun({ pool, clock, ...held }, run, work));
};
