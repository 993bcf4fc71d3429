/**
 * One pass over a worker's work. For each kind of run, it performs:
 *
 *   1. the stored schedules that are due,
 *   2. the stored jobs, such as a retry that a person asked for,
 *   3. what the kind finds due.
 *
 * It queues nothing. If a run fails or the pass is killed, the work is still due, and the next pass finds it without
 * waiting for a back-off.
 */

import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '../../shared/errors.ts';
import { maskText } from '../../shared/mask.ts';
import { mapSettled } from '../concurrency.ts';
import type { Db } from '../postgres/pool.ts';
import { dueSchedules, isScheduleDue, recordCompleted } from './completions.ts';
import { inPassEnv } from './in-pass.ts';
import { type JobReport, type Performed, perform, type RunWorkDeps } from './perform.ts';
import { heartbeatSeconds } from './queue.ts';
import { runQueue } from './run-kinds.ts';
import { runLeaseTtlMs } from './run-lease.ts';
import { type Chore, type DueRun, isKind, type Work, type WorkKind } from './work.ts';

export type PassDeps = RunWorkDeps & { readonly clock: () => Date; readonly signal: AbortSignal };

export type Step<Deps> = {
  readonly work: Work<Deps>;
  /** Whether it is the turn of a due subject. One that must wait stays due. */
  readonly admits?: (subject: string) => Promise<boolean>;
};

type Visit<Deps> = Step<Deps> & {
  readonly deps: Deps;
  readonly kind: WorkKind<object, Deps>;
  readonly reports: JobReport[];
  readonly jobIds: string[];
};

const busyPauseMs = 3_000;

/** Reports an error outside a run, unless the pass is stopping. */
const failureReport = ({ signal }: PassDeps, kind: string, subject: string, error: unknown): JobReport[] =>
  signal.aborted
    ? []
    : [{ kind, subject, runId: null, outcome: 'failed', error: maskText(messageOf(error)) }];

/** Any permanent worker queues the jobs of all schedules. A pass finds that work by itself, so it drops those jobs. */
const dropScheduledJobs = async (db: Db, queue: string): Promise<void> => {
  await db.query(
    `DELETE FROM pgboss.job j USING pgboss.schedule s
     WHERE s.name = $1 AND j.name = $1 AND j.state < 'active' AND j.data = s.data`,
    [queue],
  );
};

/** Whether a living worker has taken a job with this input. Its command may not have the subject's lease yet. */
const isTaken = async (db: Db, queue: string, input: object): Promise<boolean> => {
  const { rowCount } = await db.query(
    `SELECT FROM pgboss.job WHERE name = $1 AND state = 'active' AND data -> 'input' = $2
       AND coalesce(heartbeat_on, started_on) > now() - $3 * interval '1s' LIMIT 1`,
    [queue, JSON.stringify(input), heartbeatSeconds],
  );
  return rowCount === 1;
};

const attempt = async <Deps extends PassDeps>(
  { deps, kind, jobIds }: Visit<Deps>,
  job: DueRun<object>,
  storedId: string | undefined,
): Promise<Performed> => {
  const { success, data: input } = kind.input.safeParse(job.input);
  const subject = success ? kind.subject(input) : '';

  try {
    if (kind.isReplaced?.(deps, job)) return {};
    if (storedId === undefined && (await isTaken(deps.db, kind.name, job.input))) {
      return { report: { kind: kind.name, subject, runId: null, outcome: 'busy' } };
    }

    const options = {
      id: storedId ?? randomUUID(),
      signal: deps.signal,
      flags: job.flags,
      env: inPassEnv,
    };
    jobIds.push(options.id);
    return await perform(deps, kind, job, options);
  } catch (failure) {
    return { failure, report: failureReport(deps, kind.name, subject, failure)[0] };
  }
};

type Finder = () => AsyncIterable<DueRun<object>>;

/**
 * Performs a stored job, or one that `find` yielded. If its subject is busy, it waits for as long as the lease of a
 * killed run can last. The other run may do the work meanwhile.
 */
const runJob = async <Deps extends PassDeps>(
  visit: Visit<Deps>,
  job: DueRun<object>,
  { storedId, find }: { storedId?: string; find?: Finder },
): Promise<Performed> => {
  const deadline = performance.now() + runLeaseTtlMs;
  let result = await attempt(visit, job, storedId);

  while (result.report?.outcome === 'busy' && performance.now() < deadline && !visit.deps.signal.aborted) {
    await sleep(busyPauseMs);
    const due = find ? await Array.fromAsync(find()) : [job];
    result = due.some((each) => isDeepStrictEqual(each, job)) ? await attempt(visit, job, storedId) : {};
  }
  if (result.report) visit.reports.push(result.report);
  return result;
};

/** Removes from the summaries of a kind's other subjects the lines `SUBJECT: …`, with those indented below, and returns them. */
const takeLinesAbout = (reports: JobReport[], kind: string, subject: string): string[] => {
  const taken: string[] = [];

  for (const [at, report] of reports.entries()) {
    if (report.kind !== kind || report.subject === subject || !report.summary) {
      continue;
    }

    const kept: string[] = [];
    let isAbout = false;
    for (const line of report.summary) {
      isAbout = line.startsWith(' ') ? isAbout : line.startsWith(`${subject}: `);
      (isAbout ? taken : kept).push(line);
    }
    reports[at] = { ...report, summary: kept };
  }
  return taken;
};

/** Reports the runs that a subject had in the command of another. Its own job, if it had one, found no work. */
const reportRelated = async <Deps extends PassDeps>({
  deps,
  kind,
  jobIds,
  reports,
}: Visit<Deps>): Promise<void> => {
  const { rows } = await deps.db.query<{
    subject: string;
    runId: string;
    outcome: 'done' | 'failed';
    error: string | null;
  }>(
    `SELECT subject, run_id AS "runId", state AS outcome, error FROM runs WHERE seq IN (
       SELECT max(seq) FROM runs WHERE job_id = ANY ($1) AND kind = $2 AND state IN ('done', 'failed') GROUP BY subject)
     ORDER BY seq`,
    [jobIds, kind.name],
  );

  for (const { error, ...run } of rows) {
    const at = reports.findLastIndex((each) => each.kind === kind.name && each.subject === run.subject);
    const lines = takeLinesAbout(reports, kind.name, run.subject);
    const own = reports[at];
    const isReported = own !== undefined && (run.outcome === 'done' || own.outcome === 'failed');

    if (isReported) {
      const summary = [...new Set([...lines, ...(own.summary ?? [])])];
      reports[at] = { ...own, runId: own.runId ?? run.runId, ...(lines.length > 0 && { summary }) };
    } else {
      const details = { ...(error !== null && { error }), ...(lines.length > 0 && { summary: lines }) };
      reports.push({ kind: kind.name, ...run, ...details });
    }
  }
};

const visitKind = async <Deps extends PassDeps>(visit: Visit<Deps>): Promise<void> => {
  const { deps, kind, admits } = visit;
  const { db, jobs, signal } = deps;

  const findSchedules: Finder = () => dueSchedules(deps, kind.name);
  for await (const job of findSchedules()) {
    if (!signal.aborted) await runJob(visit, job, { find: findSchedules });
  }

  for (let hasMore = true; hasMore && !signal.aborted; ) {
    await dropScheduledJobs(db, kind.name);
    hasMore = await jobs.workOnce(runQueue(kind), async (job, storedId) => {
      const { failure } = await runJob(visit, job, { storedId });
      if (failure) throw failure;
    });
  }

  const { due } = kind;
  if (!due || signal.aborted) return;

  const find: Finder = () => due(deps)();
  const bySubject = Map.groupBy(await Array.fromAsync(find()), ({ input }) => kind.subject(input));
  await mapSettled([...bySubject], kind.concurrency?.(deps) ?? 1, async ([subject, runs]) => {
    if (admits && !(await admits(subject))) return;

    for (const job of runs) {
      if (!signal.aborted) await runJob(visit, job, { find });
    }
  });
  if (kind.runsRelated) await reportRelated(visit);
};

const doChore = async <Deps extends PassDeps>(
  deps: Deps,
  { poll, isInEveryPass, open }: Chore<Deps>,
): Promise<void> => {
  const schedule = { kind: poll.queue.name, subject: '', cron: poll.cron, startedAt: deps.clock() };
  if (!isInEveryPass && !(await isScheduleDue(deps, schedule))) return;

  await open(deps)();
  await recordCompleted(deps.db, schedule);
};

/** Does what is due, step by step, until `signal` aborts. A failure does not stop the later steps. */
export const runPass = async <Deps extends PassDeps>(
  deps: Deps,
  steps: Iterable<Step<Deps>> | AsyncIterable<Step<Deps>>,
): Promise<JobReport[]> => {
  const reports: JobReport[] = [];
  await deps.jobs.tidy();

  for await (const step of steps) {
    if (deps.signal.aborted) break;
    const { work } = step;
    const queue = isKind(work) ? (work.poll?.queue.name ?? work.name) : work.poll.queue.name;

    try {
      await dropScheduledJobs(deps.db, queue);
      await (isKind(work)
        ? visitKind({ ...step, deps, kind: work, reports, jobIds: [] })
        : doChore(deps, work));
    } catch (error) {
      reports.push(...failureReport(deps, queue, '', error));
    }
  }
  return reports;
};
