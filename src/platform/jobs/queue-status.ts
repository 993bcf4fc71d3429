import type { PgBoss } from 'pg-boss';
import { Gauge, Histogram } from 'prom-client';
import type { Log } from '../log.ts';
import type { Metrics } from '../metrics.ts';
import type { DeadJob, Queue, QueueOverview } from './jobs.ts';
import { deadLetterOf } from './queue.ts';
import { isRepeatableSql } from './retry-policy.ts';

type Depth = { waiting: number; deferred: number; active: number };

/** Counts the jobs in the queues now. pg-boss's own counts are minutes old, too stale to check a redrive. */
const countJobs = async (boss: PgBoss, queues: readonly Queue<object>[]): Promise<Map<string, Depth>> => {
  const names = queues.flatMap(({ name }) => [name, deadLetterOf(name)]);
  const { rows } = await boss.getDb().executeSql(
    `SELECT name,
       count(*) FILTER (WHERE state < 'active' AND start_after <= now())::int AS waiting,
       count(*) FILTER (WHERE state < 'active' AND start_after > now())::int AS deferred,
       count(*) FILTER (WHERE state = 'active')::int AS active
     FROM pgboss.job WHERE name = ANY ($1) AND state <= 'active' GROUP BY name`,
    [names],
  );
  return new Map((rows as (Depth & { name: string })[]).map((row) => [row.name, row]));
};

/** The current job counts of each queue. */
export const queueOverview = async (
  boss: PgBoss,
  queues: readonly Queue<object>[],
): Promise<QueueOverview[]> => {
  const found = await countJobs(boss, queues);
  return queues.map(({ name }) => {
    const { waiting = 0, deferred = 0, active = 0 } = found.get(name) ?? {};
    const dead = found.get(deadLetterOf(name));
    return { queue: name, waiting, deferred, active, dead: (dead?.waiting ?? 0) + (dead?.deferred ?? 0) };
  });
};

/** The newest dead jobs of these queues. */
export const deadJobs = async (
  boss: PgBoss,
  queues: readonly Queue<object>[],
  limit: number,
): Promise<DeadJob[]> => {
  const { rows } = await boss.getDb().executeSql(
    `SELECT id, coalesce(source_name, name) AS queue, data, source_output AS error, created_on AS "diedAt"
     FROM pgboss.job WHERE name = ANY ($1) AND state < 'active' ORDER BY created_on DESC LIMIT $2`,
    [queues.map(({ name }) => deadLetterOf(name)), limit],
  );
  return (rows as (DeadJob & { diedAt: Date })[]).map((job) => ({
    ...job,
    diedAt: job.diedAt.toISOString(),
  }));
};

/** The ids of a queue's dead jobs that may be redriven automatically. */
export const repeatableJobs = async (boss: PgBoss, queueName: string): Promise<string[]> => {
  const { rows } = await boss
    .getDb()
    .executeSql(
      `SELECT id FROM pgboss.job dead WHERE name = $1 AND state < 'active' AND ${isRepeatableSql}`,
      [deadLetterOf(queueName)],
    );
  return (rows as { id: string }[]).map(({ id }) => id);
};

/** Registers the histogram of job durations. */
export const jobDuration = (metrics: Metrics): Histogram<'queue' | 'outcome'> =>
  new Histogram({
    name: 'lastro_job_duration_seconds',
    help: 'Job duration, by queue and outcome.',
    labelNames: ['queue', 'outcome'] as const,
    buckets: [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30],
    registers: [metrics],
  });

/** Registers the gauge of queue depths. */
export const watchDepth = (
  boss: PgBoss,
  queues: readonly Queue<object>[],
  metrics: Metrics,
  log: Log,
): void => {
  const names = queues.flatMap(({ name }) => [name, deadLetterOf(name)]);
  new Gauge({
    name: 'lastro_jobs',
    help: 'Jobs by queue and state. Dead-letter queues end in _dead.',
    labelNames: ['queue', 'state'] as const,
    registers: [metrics],
    async collect() {
      const found = await countJobs(boss, queues).catch((error: unknown) => {
        log.warn({ err: error }, 'queue depths could not be read');
      });
      if (!found) return;

      for (const queue of names)
        for (const state of ['waiting', 'deferred', 'active'] as const)
          this.set({ queue, state }, found.get(queue)?.[state] ?? 0);
    },
  });
};
