/** Performs one job of a kind of run, for a permanent worker and for a pass alike. */

import { randomInt } from 'node:crypto';
import { existsSync } from 'node:fs';
import type { Pool } from 'pg';
import { messageOf } from '../../shared/errors.ts';
import type { Notice } from '../../shared/notice.ts';
import { findHoldingRun, isHeld } from '../ledger/leases.ts';
import type { Log } from '../log.ts';
import { transaction } from '../postgres/pool.ts';
import type { RunLastro } from './child-process.ts';
import { recordCompleted } from './completions.ts';
import type { ServiceNow } from './incidents.ts';
import { type JobContext, type Jobs, PermanentJobError } from './jobs.ts';
import {
  beginAttempt,
  recordFailure,
  recordKill,
  recordRecovery,
  takeOutcome,
} from './outcomes/job-outcome.ts';
import type { JobOutcome } from './outcomes/outcome.ts';
import { updateIncident } from './outcomes/run-incident.ts';
import { automatic, hasFailedRun, supersedingRun } from './retry-policy.ts';
import type { WorkerRole } from './roles.ts';
import { type RunJob, type RunKind, runQueue } from './run-kinds.ts';
import { runLease } from './run-lease.ts';
import type { RunOrigin } from './runs.ts';

export type RunWorkDeps = {
  readonly jobs: Jobs;
  readonly db: Pool;
  readonly log: Log;
  readonly runLastro: RunLastro;
  readonly serviceNow?: ServiceNow | undefined;
  /** The role of a permanent worker. A single pass has nobody to leave a job to. */
  readonly permanentRole?: WorkerRole | undefined;
  /** Unfinished or failed work is due at once, and is not queued. A pass sets this, since its scheduler sets the pace. */
  readonly ignoresPauses?: boolean | undefined;
  /** An edited definition is applied to the stored data at once, and not with its next scheduled run. */
  readonly appliesChangedDefinitions?: boolean | undefined;
};

export type JobReport = JobOutcome & {
  readonly kind: string;
  readonly subject: string;
  /** The run was stopped between two commits, and its remaining work is deferred. */
  readonly stopped?: true;
  /** If the subject was busy: the id of the run that was in progress. */
  readonly busyWith?: string;
};

/** A job that was dropped or left to others has no `report`. `failure` is what its queue must be told. */
export type Performed = { readonly report?: JobReport; readonly failure?: unknown };

export type PerformOptions = Pick<JobContext, 'id' | 'signal'> & {
  /** Added to the command line and its environment. They are not stored, so a retry does not have them. */
  readonly flags?: readonly string[] | undefined;
  readonly env?: NodeJS.ProcessEnv | undefined;
  readonly lacksDefinition?: boolean | undefined;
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

/** Returns a job to its queue if this worker lacks its definition or one of its folders, and says whether it did. */
const leaveToOthers = async <Input extends object>(
  { db, jobs, permanentRole }: RunWorkDeps,
  kind: RunKind<Input>,
  job: RunJob<Input>,
  { lacksDefinition }: PerformOptions,
): Promise<boolean> => {
  const { input, returns = 0 } = job;
  if (permanentRole === undefined || returns >= maxReturns) return false;

  const hasFolders = (kind.folders?.(input) ?? []).every(existsSync);
  if (hasFolders && !lacksDefinition) return false;

  // The delay varies, so that the same worker is not always the next one to poll.
  const options = { key: kind.subject(input), afterSeconds: randomInt(1, 6) };
  await transaction(db, (tx) => jobs.enqueue(tx, runQueue(kind), { ...job, returns: returns + 1 }, options));
  return true;
};

/** Runs a job's command in a child process, records how it ended, and updates its incident. */
const execute = async <Input extends object>(
  deps: RunWorkDeps,
  kind: RunKind<Input>,
  job: RunJob<Input>,
  { id: jobId, signal, flags = [], env }: PerformOptions,
): Promise<Performed> => {
  const { db, log, runLastro } = deps;
  const { input, retriedBy, version } = job;
  const about = { kind: kind.name, subject: kind.subject(input) };
  const incidents = { ...deps, notice: ({ message }: Notice) => log.warn(about, message) };

  const trigger = retriedBy === undefined ? 'schedule' : 'retry';
  const origin: RunOrigin = { trigger, startedBy: retriedBy ?? automatic, jobId };
  const attempt = await beginAttempt(db, { ...about, source: kind.source?.(input) ?? '', input, origin });
  const args = [...kind.command(input), ...flags];
  const { code, stdout, stderr, isStopped, killedBecause } = await runLastro(args, {
    signal,
    origin,
    env,
    warm: kind.warm,
  }).catch((cause: unknown) => ({
    code: 1,
    stdout: '',
    stderr: messageOf(cause),
    isStopped: signal.aborted,
    killedBecause: undefined,
  }));

  const { error, ...report } = { ...about, ...(await takeOutcome(db, attempt, code)) };
  const { outcome, subject } = report;
  if (outcome === 'busy') return yieldToOther(deps, kind, subject);
  if (outcome === 'done') {
    await recordRecovery(db, attempt);
    if (trigger === 'schedule') await recordCompleted(db, { ...attempt, version });
  }
  if (outcome !== 'failed') {
    log[outcome === 'done' ? 'info' : 'warn']({ ...about, answer: jsonOr(stdout) }, `run ${outcome}`);
    await updateIncident(incidents, kind, report);
    return { report };
  }

  // A command that is killed may have stored that it was interrupted, before it hung.
  const reason = killedBecause || error || lastError(stderr) || `the run exited with ${code}`;
  const ended: JobReport = isStopped
    ? { ...report, outcome: 'done', stopped: true }
    : { ...report, error: reason };
  // Exit code 3 means that the run was cancelled, so it is not retried.
  if (code === 3) {
    log.info({ ...about, reason }, 'run cancelled');
    return { report: ended };
  }
  if (isStopped)
    return { report: ended, failure: new Error('interrupted; the next run resumes from the last commit') };

  if (killedBecause) await recordKill(db, attempt, reason);
  if (!kind.assists) await recordFailure(db, attempt, reason);
  await updateIncident(incidents, kind, ended);

  // The queue should not retry a job that a user requested, or one that workers will find again (`staysDue`). Such a
  // job ends normally if its failed run was recorded, since that raises an alert.
  if ((isRequested(job) || kind.staysDue) && (await hasFailedRun(db, jobId))) {
    log.warn({ ...about, reason }, 'run failed');
    return { report: ended };
  }
  const isFinal = code === 2 || isRequested(job);
  return { report: ended, failure: isFinal ? new PermanentJobError(reason) : new Error(reason) };
};

/**
 * The subject's lease is held by a manually started run, or by a process that just died. In an ordered queue every job
 * must run, so this one is retried. Otherwise it is redundant.
 */
const yieldToOther = async (
  { db, log }: RunWorkDeps,
  kind: RunKind<object>,
  subject: string,
): Promise<Performed> => {
  const about = { kind: kind.name, subject };
  const other = await findHoldingRun(db, runLease(kind.name, subject));
  const report: JobReport = {
    ...about,
    runId: null,
    outcome: 'busy',
    ...(other && { busyWith: other.runId }),
  };
  if (kind.ordered) {
    return { report, failure: new Error(`another run is in progress for ${subject}; will retry`) };
  }

  log.info(about, 'run skipped: another run is in progress for the same subject');
  return { report };
};

/** Performs a job, unless it is outdated, belongs to another worker, or its subject is busy. */
export const perform = async <Input extends object>(
  deps: RunWorkDeps,
  kind: RunKind<Input>,
  job: RunJob<Input>,
  options: PerformOptions,
): Promise<Performed> => {
  const { db, log } = deps;
  const { success, data: input, error } = kind.input.safeParse(job.input);
  if (!success) throw new PermanentJobError(`invalid job data: ${error.message}`);
  const about = { kind: kind.name, subject: kind.subject(input) };

  const dropped = await reasonToDrop(db, kind, job, options.id);
  if (dropped) {
    log.warn(about, `retry dropped: ${dropped}`);
    return {};
  }
  if (await leaveToOthers(deps, kind, job, options)) {
    log.info(about, 'run left to a worker that has its folders');
    return {};
  }
  if (await isHeld(db, runLease(kind.name, about.subject))) return yieldToOther(deps, kind, about.subject);

  return execute(deps, kind, { ...job, input }, options);
};

/** For a command that stored no error: the last line of its error output, with its indented details but without stack frames. */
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
