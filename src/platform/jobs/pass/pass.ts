/**
 * One pass over a worker's queues. The capabilities register their handlers and schedules as for a permanent worker.
 * The pass then visits each queue once, in that order, and runs:
 *
 *   1. its due schedules,
 *   2. its stored jobs, such as a retry that a person asked for,
 *   3. the jobs that those have queued, such as a due pipeline and then its gold.
 *
 * Jobs of the first and third kind exist only in memory, and are not retried. If they fail or the pass is killed, their
 * work is still due, and the next pass finds it without waiting for a back-off.
 */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { PgBoss } from 'pg-boss';
import { messageOf } from '../../../shared/errors.ts';
import { maskText } from '../../../shared/mask.ts';
import { mapSettled } from '../../concurrency.ts';
import type { Db } from '../../postgres/pool.ts';
import { errorOutput } from '../job-execution.ts';
import { type JobContext, type JobReport, type Jobs, type Pass, PermanentJobError } from '../jobs.ts';
import { heartbeatSeconds } from '../queue.ts';
import { releaseOverdue, tidyDead } from '../queue-maintenance.ts';
import { runLeaseTtlMs } from '../run-lease.ts';
import { dropScheduledJobs, dueSchedules, recordCompleted } from './due-schedules.ts';

type Consumer = {
  readonly slots: number;
  readonly handle: (data: object, context: JobContext) => Promise<void>;
};

type PassJob = { readonly queue: string; readonly key: string; readonly data: object; readonly id?: string };

type Visit = {
  readonly db: Db;
  readonly boss: PgBoss;
  readonly signal: AbortSignal;
  readonly consumers: ReadonlyMap<string, Consumer>;
  readonly queued: PassJob[];
  readonly reports: JobReport[];
};

/** `error` is what the handler threw. Only runs and failures have a report. */
type Attempt = { report?: JobReport; error?: unknown };

const busyPauseMs = 3_000;

const attempt = async (
  { consumers, signal }: Visit,
  { queue, key, data, id = randomUUID() }: PassJob,
): Promise<Attempt> => {
  const result: Attempt = {};
  const report = (ended: JobReport): void => {
    result.report = ended;
  };

  try {
    await consumers.get(queue)?.handle(data, { id, attempt: 0, signal, report, setOrder: () => {} });
  } catch (error) {
    result.error = error;
    if (!signal.aborted) {
      result.report ??= {
        kind: queue,
        subject: key,
        runId: null,
        outcome: 'failed',
        error: maskText(messageOf(error)),
      };
    }
  }
  return result;
};

/** Runs a job. If its subject is busy, it waits for as long as the lease of a killed run can last. */
const runJob = async (visit: Visit, job: PassJob): Promise<Attempt> => {
  const deadline = performance.now() + runLeaseTtlMs;
  let result = await attempt(visit, job);

  while (result.report?.outcome === 'busy' && performance.now() < deadline && !visit.signal.aborted) {
    await sleep(busyPauseMs);
    result = await attempt(visit, job);
  }
  if (result.report) visit.reports.push(result.report);
  return result;
};

const runSchedules = async (visit: Visit, queue: string): Promise<void> => {
  for (const schedule of await dueSchedules(visit.db, visit.boss, queue)) {
    if (visit.signal.aborted) return;

    const { report, error } = await runJob(visit, schedule);
    const isComplete = error === undefined && !report?.stopped && (report?.outcome ?? 'done') === 'done';
    if (isComplete) await recordCompleted(visit.db, schedule);
  }
};

const runStored = async (visit: Visit, queue: string): Promise<void> => {
  const { db, boss, signal } = visit;

  while (!signal.aborted) {
    await dropScheduledJobs(db, queue);
    const [job] = await boss.fetch<object>(queue);
    if (!job) return;

    const heartbeat = setInterval(
      () => boss.touch(queue, job).catch(() => {}),
      (heartbeatSeconds * 1_000) / 2,
    );
    const { error } = await runJob(visit, { queue, key: '', data: job.data, id: job.id });
    clearInterval(heartbeat);

    if (error instanceof PermanentJobError) {
      await db.query('UPDATE pgboss.job SET retry_limit = 0 WHERE name = $1 AND id = $2', [queue, job.id]);
    }
    await (error === undefined ? boss.complete(queue, job) : boss.fail(queue, job, errorOutput(error)));
  }
};

/** Runs the jobs in memory, one queue at a time. Those with the same key run in order. */
const runQueued = async (visit: Visit): Promise<void> => {
  const { queued, consumers, signal } = visit;

  while (queued[0] && !signal.aborted) {
    const { queue } = queued[0];
    const waiting = queued.splice(0);
    queued.push(...waiting.filter((job) => job.queue !== queue));

    const byKey = Map.groupBy(
      waiting.filter((job) => job.queue === queue),
      ({ key }) => key,
    );
    await mapSettled([...byKey.values()], consumers.get(queue)?.slots ?? 1, async (jobs) => {
      for (const job of jobs) {
        if (!signal.aborted) await runJob(visit, job);
      }
    });
  }
};

export const openPass = (boss: PgBoss, jobs: Jobs, db: Db): Pass => {
  const consumers = new Map<string, Consumer>();
  const queued: PassJob[] = [];

  return {
    jobs: {
      ...jobs,
      work: async ({ name }, concurrency, handler) => {
        const slots = (consumers.get(name)?.slots ?? 0) + concurrency;
        consumers.set(name, { slots, handle: handler as Consumer['handle'] });
      },
      enqueue: async (tx, queue, data, options) => {
        if (!consumers.has(queue.name)) return jobs.enqueue(tx, queue, data, options);

        const job = { queue: queue.name, key: options?.key ?? '', data };
        if (!queued.some((other) => isDeepStrictEqual(other, job))) queued.push(job);
      },
    },
    run: async (signal) => {
      await releaseOverdue(boss);
      await tidyDead(boss);

      const visit: Visit = { db, boss, signal, consumers, queued, reports: [] };
      for (const queue of consumers.keys()) {
        await runSchedules(visit, queue);
        await runStored(visit, queue);
        await runQueued(visit);
      }
      return visit.reports;
    },
  };
};
