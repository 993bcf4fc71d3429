import { randomInt } from 'node:crypto';
import { existsSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import type { Pool } from 'pg';
import type { z } from 'zod';
import { messageOf } from '../../shared/errors.ts';
import { ExpectedError } from '../errors.ts';
import { isHeld } from '../ledger/leases.ts';
import type { Log } from '../log.ts';
import { type Tx, transaction } from '../postgres/pool.ts';
import type { RunLastro } from './child-process.ts';
import type { ServiceNow } from './incidents.ts';
import { type JobContext, type Jobs, PermanentJobError, type Queue } from './jobs.ts';
import { beginAttempt, recordFailure, recordRecovery } from './outcomes/job-outcome.ts';
import { printedOutcome } from './outcomes/outcome.ts';
import { updateIncident } from './outcomes/run-incident.ts';
import { automatic, hasFailedRun, supersedingRun } from './retry-policy.ts';
import type { Role, WorkerRole } from './roles.ts';
import { runLease } from './run-lease.ts';
import { listRuns, type Run, type RunOrigin } from './runs.ts';

/**
 * A kind of long-running work that workers start on a schedule or as a retry. Each run is a separate `lastro`
 * command, which records itself with `runUnderLease`.
 */
export type RunKind<Input extends object> = {
  /** The kind's name in `lastro runs`, and the name of its queue. */
  readonly name: string;
  readonly role: Role;
  readonly input: z.ZodType<Input>;
  /** Returns the resource, such as a table, that only one run at a time may work on. */
  readonly subject: (input: Input) => string;
  /** Returns the source to record for a command that fails before its run begins. */
  readonly source?: (input: Input) => string;
  /** Returns the local folders that a run reads. A worker with a role that lacks one leaves the job to others. */
  readonly folders?: (input: Input) => readonly string[];
  /** If true, a job only helps another run, and has no run of its own. */
  readonly assists?: boolean;
  /**
   * Returns the arguments of the `lastro` command that performs the run. Paths must be absolute, since the
   * worker has another working directory.
   */
  readonly command: (input: Input) => readonly string[];
  /**
   * Returns the title of the incident for a failed run, such as `Consolidation of kconnect.events failed`.
   */
  readonly failure: (subject: string) => string;
  /** The documentation page that messages refer to, such as `docs/data/consolidate.md`. */
  readonly docs: string;
  /** Overrides of `defaultRetry`. */
  readonly retry?: Partial<typeof defaultRetry>;
  /**
   * If true, jobs for the same resource (`subject`) run in order. Otherwise a job is skipped if another run
   * is working on that resource.
   */
  readonly ordered?: boolean;
  /** Whether a run discards what other runs wrote. Even a requested retry of it yields to a newer run. */
  readonly overwrites?: (input: Input) => boolean;
  /** If true, workers rediscover failed work by themselves, so a failed run does not also fail its queue job. */
  readonly staysDue?: boolean;
  /** If true, runs may reuse the process of an earlier run. For kinds whose runs are often small. */
  readonly warm?: boolean;
  /** Called in a transaction after a successful run, for follow-up work. */
  readonly onDone?: (tx: Tx, jobs: Jobs, input: Input) => Promise<void>;
};

/** A run's input as options of its command line: `{ olderThan: '6mo', scan: true }` is `--older-than 6mo --scan`. */
export const commandOptions = (input: object): string[] =>
  Object.entries(input).flatMap(([name, value]) => {
    if (value === undefined || value === false) return [];
    const option = `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    return value === true ? [option] : [option, String(value)];
  });

/**
 * Retries are safe, since the next run resumes a failed one. The job timeout can be long, since pg-boss
 * detects a dead worker by its missing heartbeats.
 */
const defaultRetry = {
  retryLimit: 2,
  retryDelaySeconds: 60,
  retryDelayMaxSeconds: 900,
  expireInSeconds: 23 * 3_600,
};

type RunJob<Input extends object> = {
  readonly input: Input;
  readonly retriedBy?: string | undefined;
  /** For a retry: the id of the subject's latest run when the retry was queued. */
  readonly after?: string | undefined;
  /** How often a worker that lacked a folder has returned the job to its queue. */
  readonly returns?: number;
};

export const runQueue = <Input extends object>({
  name,
  role,
  retry,
  ordered = false,
}: RunKind<Input>): Queue<RunJob<Input>> => ({
  name,
  role,
  ...defaultRetry,
  ...retry,
  orderedByKey: ordered,
});

/** Enqueues one run, which a worker starts after the caller's transaction commits. */
export const enqueueRun = <Input extends object>(
  jobs: Pick<Jobs, 'enqueue'>,
  tx: Tx,
  kind: RunKind<Input>,
  input: NoInfer<Input>,
  retry: Omit<RunJob<Input>, 'input'> = {},
): Promise<void> => jobs.enqueue(tx, runQueue(kind), { input, ...retry }, { key: kind.subject(input) });

export type ScheduledRun<Input extends object> = { readonly cron: string; readonly input: Input };

/**
 * Schedules runs by a cron expression (UTC), replacing any schedule for the same resource (`subject`).
 * @throws ExpectedError if the cron expression is invalid
 */
export const scheduleRun = async <Input extends object>(
  jobs: Jobs,
  kind: RunKind<Input>,
  { cron, input }: ScheduledRun<NoInfer<Input>>,
): Promise<void> => {
  // A pass runs a changed schedule at once, so an unchanged one must keep its date.
  const schedule = { key: kind.subject(input), cron, data: JSON.parse(JSON.stringify({ input })) };
  const stored = await jobs.schedules(kind.name);
  if (stored.some((each) => isDeepStrictEqual(each, schedule))) return;

  try {
    await jobs.schedule({ queue: runQueue(kind), ...schedule });
  } catch (error) {
    throw new ExpectedError(
      `--cron: expected five fields such as "*/5 * * * *" or "30 2 * * *" (UTC), found ${JSON.stringify(cron)}: ${messageOf(error)}`,
    );
  }
};

/** Lists the schedules of one kind of run, sorted by the resource that they work on (`subject`). */
export const scheduledRuns = async <Input extends object>(
  jobs: Jobs,
  kind: RunKind<Input>,
): Promise<ScheduledRun<Input>[]> => {
  const found = await jobs.schedules(kind.name);
  return found
    .sort((one, next) => (one.key < next.key ? -1 : 1))
    .map(({ cron, data }) => ({ cron, input: kind.input.parse((data as RunJob<Input>).input) }));
};

/** Removes the schedule for a resource (`subject`), and returns whether there was one. */
export const unscheduleRun = async <Input extends object>(
  jobs: Jobs,
  { name }: RunKind<Input>,
  subject: string,
): Promise<boolean> => {
  const found = await jobs.schedules(name);
  await jobs.unschedule(name, subject);
  return found.some(({ key }) => key === subject);
};

export type RetryRun = (
  deps: { readonly pool: Pool; readonly jobs: Pick<Jobs, 'enqueue'> },
  run: Run,
  by: string,
) => Promise<void>;

/**
 * Returns a function that enqueues a run again with its original input. It throws ExpectedError if the run
 * has not finished.
 */
export const retryOf =
  <Input extends object>(kind: RunKind<Input>): RetryRun =>
  async ({ pool, jobs }, run, by) => {
    if (run.state === 'running')
      throw new ExpectedError(`run ${run.runId} has not finished; cancel it first`, 1);
    const { success, data: input } = kind.input.safeParse(run.input);
    if (!success)
      throw new ExpectedError(
        `run ${run.runId} cannot be retried because its input is not stored; see ${kind.docs}`,
        1,
      );

    // A person may retry any earlier run.
    const [latest] =
      by === automatic ? [run] : await listRuns(pool, { kinds: [run.kind], subject: run.subject, limit: 1 });
    await transaction(pool, (tx) =>
      enqueueRun(jobs, tx, kind, input, { retriedBy: by, after: latest?.runId }),
    );
  };

/** What a caller needs to retry runs of one kind, without knowing the type of their input. */
export type RetryRules = {
  readonly retry: RetryRun;
  /** Whether the run's input was stored. */
  readonly hasInput: (run: Run) => boolean;
  /** Whether a retry would discard what other runs wrote. */
  readonly overwrites: (run: Run) => boolean;
};

export const retryRules = <Input extends object>(kind: RunKind<Input>): RetryRules => ({
  retry: retryOf(kind),
  hasInput: (run) => kind.input.safeParse(run.input).success,
  overwrites: (run) => kind.overwrites?.(kind.input.parse(run.input)) ?? false,
});

/** For the runs that a setting schedules. */
export type ScheduleSettings = {
  /** Whether this worker has a role and lacks a setting. It then neither takes those jobs nor changes their schedule. */
  readonly isLeftToOthers?: (setting: string) => boolean;
};

export type RunWorkDeps = {
  readonly jobs: Jobs;
  readonly db: Pool;
  readonly log: Log;
  readonly runLastro: RunLastro;
  readonly serviceNow?: ServiceNow | undefined;
  /** The role of a permanent worker. A single pass has nobody to leave a job to. */
  readonly permanentRole?: WorkerRole | undefined;
};

/** Processes the queued jobs of one kind of run, each in a child process, until the job system is closed. */
export const workOnRuns = async <Input extends object>(
  deps: RunWorkDeps,
  kind: RunKind<Input>,
  concurrency = 1,
): Promise<void> => {
  // Each concurrency slot fetches its own jobs. Jobs fetched in one batch are completed together, so a short
  // run would wait for a long one.
  for (let slot = 0; slot < concurrency; slot++)
    await deps.jobs.work(runQueue(kind), 1, (job, context) => runOnce(deps, kind, job, context));
};

const isRequested = ({ retriedBy = automatic }: RunJob<object>): boolean => retriedBy !== automatic;

/** Returns why a job must not run any more, if that is so. */
const reasonToDrop = async <Input extends object>(
  db: Pool,
  kind: RunKind<Input>,
  job: RunJob<Input>,
  jobId: string,
): Promise<string | undefined> => {
  if (isRequested(job) && !kind.overwrites?.(job.input)) return undefined;
  if (job.retriedBy === automatic && job.after === undefined)
    return 'an earlier release queued it, possibly for a refused command';

  const newer = await supersedingRun(db, jobId, job.after);
  return newer && `run ${newer} is newer`;
};

/** After this many returns, no worker is likely to have the folder. The job then runs, so that its failure is reported. */
const maxReturns = 30;

/** Returns a job to its queue if this worker lacks one of its folders, and says whether it did. */
const leaveToOthers = async <Input extends object>(
  { db, jobs, permanentRole }: RunWorkDeps,
  kind: RunKind<Input>,
  job: RunJob<Input>,
): Promise<boolean> => {
  const { input, returns = 0 } = job;
  if (permanentRole === undefined || returns >= maxReturns) return false;

  const hasFolders = (kind.folders?.(input) ?? []).every(existsSync);
  if (hasFolders) return false;

  // The delay varies, so that the same worker is not always the next one to poll.
  const options = { key: kind.subject(input), afterSeconds: randomInt(1, 6) };
  await transaction(db, (tx) => jobs.enqueue(tx, runQueue(kind), { ...job, returns: returns + 1 }, options));
  return true;
};

const runOnce = async <Input extends object>(
  deps: RunWorkDeps,
  kind: RunKind<Input>,
  job: RunJob<Input>,
  { id: jobId, signal, report }: JobContext,
): Promise<void> => {
  const { db, jobs, log, runLastro } = deps;
  const { success, data: input, error } = kind.input.safeParse(job.input);
  if (!success) throw new PermanentJobError(`invalid job data: ${error.message}`);
  const subject = kind.subject(input);
  const about = { kind: kind.name, subject };
  const incidents = { ...deps, notice: (message: string) => log.warn(about, message) };

  const dropped = await reasonToDrop(db, kind, job, jobId);
  if (dropped) return log.warn(about, `retry dropped: ${dropped}`);
  if (await leaveToOthers(deps, kind, job))
    return log.info(about, 'run left to a worker that has its folders');

  // The resource's lease is held by a manually started run, or by a process that just died. In an ordered queue every
  // job must run, so this one is retried. Otherwise it is redundant.
  const yieldToOther = (): void => {
    report?.({ ...about, runId: null, outcome: 'busy' });
    if (kind.ordered) throw new Error(`another run is in progress for ${subject}; will retry`);
    log.info(about, 'run skipped: another run is in progress for the same subject');
  };
  if (await isHeld(db, runLease(kind.name, subject))) return yieldToOther();

  const trigger = job.retriedBy === undefined ? 'schedule' : 'retry';
  const origin: RunOrigin = { trigger, startedBy: job.retriedBy ?? automatic, jobId };
  const attempt = await beginAttempt(db, { ...about, source: kind.source?.(input) ?? '', input, origin });
  const { code, stdout, stderr, isStopped } = await runLastro(kind.command(input), {
    signal,
    origin,
    warm: kind.warm,
  }).catch((cause: unknown) => ({
    code: 1,
    stdout: '',
    stderr: messageOf(cause),
    isStopped: signal.aborted,
  }));

  const answer = jsonOr(stdout);
  const ended = { ...about, ...printedOutcome(answer, code) };
  const { outcome } = ended;
  if (outcome === 'busy') return yieldToOther();
  if (code === 0) {
    if (outcome === 'done') await recordRecovery(db, attempt);
    log[outcome === 'done' ? 'info' : 'warn']({ ...about, answer }, `run ${outcome}`);
    await updateIncident(incidents, kind, { subject, outcome });
    await transaction(db, async (tx) => kind.onDone?.(tx, jobs, input));
    return report?.(ended);
  }

  const reason = lastError(stderr) || `the run exited with ${code}`;
  report?.(isStopped ? { ...ended, outcome: 'done', stopped: true } : { ...ended, error: reason });
  // Exit code 3 means that the run was cancelled, so it is not retried.
  if (code === 3) return log.info({ ...about, reason }, 'run cancelled');
  if (isStopped) throw new Error('interrupted; the next run resumes from the last commit');
  if (!kind.assists) await recordFailure(db, attempt, reason);
  await updateIncident(incidents, kind, { subject, outcome, error: reason });

  // The queue should not retry a job that a user requested, or one that workers will find again (`staysDue`). Such a
  // job ends normally if its failed run was recorded, since that raises an alert. Otherwise, throw to report it.
  if ((isRequested(job) || kind.staysDue) && (await hasFailedRun(db, jobId)))
    return log.warn({ ...about, reason }, 'run failed');
  throw code === 2 || isRequested(job) ? new PermanentJobError(reason) : new Error(reason);
};

/** Returns the last line of a command's error output, with its indented details but without stack frames. */
const lastError = (stderr: string): string => {
  const lines = stderr.split('\n').filter((line) => !/^\s*$|^\s+at /.test(line));
  return lines
    .slice(lines.findLastIndex((line) => /^\w/.test(line)))
    .map((line) => line.trim())
    .join(' ')
    .replace(/^lastro: /, '');
};

const jsonOr = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return text.slice(0, 1_000);
  }
};
