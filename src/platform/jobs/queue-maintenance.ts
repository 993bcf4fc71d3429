import type { PgBoss } from 'pg-boss';
import type { Log } from '../log.ts';
import { automatic, isObsoleteSql } from './retry-policy.ts';

/**
 * Wakes pg-boss's polling loops for the queues that have ready jobs. Polling is needed because only urgent
 * queues send NOTIFY, and retries and redrives never do. One statement checks all queues; the loops on their
 * own would poll about forty times a second.
 */
const wakeFetchers = async (boss: PgBoss): Promise<void> => {
  const fetchers = Map.groupBy(boss.getWipData(), ({ name }) => name);
  const { rows } = await boss.getDb().executeSql(
    `SELECT queue FROM unnest($1::text[]) AS queue CROSS JOIN LATERAL (
       SELECT FROM pgboss.job WHERE name = queue AND state < 'active' AND NOT blocked AND start_after <= now() LIMIT 1
     ) AS ready`,
    [[...fetchers.keys()]],
  );
  for (const { queue } of rows as { queue: string }[])
    for (const { id } of fetchers.get(queue) ?? []) boss.notifyWorker(id);
};

/**
 * Deletes redundant dead jobs. In `orderedByKey` queues, a failed job would block later jobs, and the
 * dead-letter queue already has a full copy of it. For a schedule that keeps failing, only the newest
 * dead-lettered job is kept, until the schedule succeeds; that job's `start_after` is the time of the first
 * failure.
 */
export const tidyDead = async (boss: PgBoss): Promise<void> => {
  await boss.getDb().executeSql(
    `DELETE FROM pgboss.job WHERE state = 'failed' AND policy = 'key_strict_fifo';
     UPDATE pgboss.job dead SET start_after = earlier.start_after FROM pgboss.schedule s, pgboss.job earlier
     WHERE dead.name = s.name || '_dead' AND dead.state < 'active' AND dead.data = s.data
       AND earlier.name = dead.name AND earlier.state < 'active' AND earlier.data = dead.data
       AND earlier.start_after < dead.start_after;
     DELETE FROM pgboss.job dead USING pgboss.schedule s
     WHERE dead.name = s.name || '_dead' AND dead.state < 'active' AND NOT dead.blocked AND dead.data = s.data AND (
       EXISTS (SELECT FROM pgboss.job later
         WHERE later.name = dead.name AND later.data = dead.data AND later.created_on > dead.created_on)
       OR EXISTS (SELECT FROM pgboss.job done
         WHERE done.name = s.name AND done.data = dead.data AND done.state = 'completed' AND done.completed_on > dead.created_on))`,
  );
};

/**
 * In `orderedByKey` queues, moves automatic jobs behind a retry that a person asked for. A job in the state `retry`
 * blocks its key, so it becomes `created` again, and keeps its delay and its count of attempts.
 */
const yieldToRequests = async (boss: PgBoss): Promise<void> => {
  await boss.getDb().executeSql(
    `UPDATE pgboss.job ahead
     SET state = 'created', created_on = greatest(ahead.created_on, asked.created_on + interval '1 microsecond')
     FROM pgboss.job asked
     WHERE asked.policy = 'key_strict_fifo' AND asked.state < 'active' AND NOT asked.blocked
       AND asked.data ->> 'retriedBy' <> $1
       AND (ahead.name, ahead.singleton_key) = (asked.name, asked.singleton_key) AND ahead.state < 'active'
       AND coalesce(ahead.data ->> 'retriedBy', $1) = $1
       AND (ahead.state = 'retry' OR ahead.created_on < asked.created_on)`,
    [automatic],
  );
};

/** Deletes the dead jobs of runs whose subject has had a successful run since, which resolves their alert. */
const removeObsolete = async (boss: PgBoss): Promise<void> => {
  await boss.getDb().executeSql(
    `DELETE FROM pgboss.job dead
     WHERE dead.name = ANY (ARRAY (SELECT dead_letter FROM pgboss.queue)) AND dead.state < 'active' AND ${isObsoleteSql}`,
  );
};

/**
 * Lets pg-boss release the jobs that have timed out or lost their worker. Only their queues are supervised,
 * so that an idle installation writes nothing.
 */
export const releaseOverdue = async (boss: PgBoss): Promise<void> => {
  const { rows } = await boss.getDb().executeSql(
    `SELECT DISTINCT name FROM pgboss.job WHERE state = 'active'
       AND least(heartbeat_on + heartbeat_seconds * interval '1s', started_on + expire_seconds * interval '1s') < now()`,
  );
  for (const { name } of rows as { name: string }[]) await boss.supervise(name);
};

/** Keeps one waiting job of each schedule. They would pile up while only workers of the other role are running. */
export const collapseMissed = async (boss: Pick<PgBoss, 'getDb'>): Promise<void> => {
  await boss.getDb().executeSql(
    `DELETE FROM pgboss.job later USING pgboss.schedule s
     WHERE later.name = s.name AND later.data = s.data AND later.state = 'created' AND EXISTS (
       SELECT FROM pgboss.job earlier
       WHERE earlier.name = s.name AND earlier.data = s.data AND earlier.state = 'created'
         AND earlier.start_after < later.start_after)`,
  );
};

/** Starts a worker's periodic queue tasks, and returns the function that stops them. */
export const startMaintenance = (boss: PgBoss, log: Log): (() => void) => {
  let isStopped = false;
  const every = (intervalMs: number, task: (boss: PgBoss) => Promise<void>, failure: string) =>
    setInterval(() => {
      task(boss).catch((error: unknown) => {
        if (!isStopped) log.warn({ err: error }, failure);
      });
    }, intervalMs);
  const timers = [
    every(500, wakeFetchers, 'could not poll the database for jobs'),
    every(2_000, tidyDead, 'could not clean up dead jobs; later jobs with the same key are delayed'),
    every(2_000, yieldToRequests, 'could not move a requested retry to the front of its queue'),
    every(5_000, releaseOverdue, 'could not release the jobs of lost workers'),
    every(30_000, collapseMissed, 'could not remove the repeated jobs of schedules'),
    every(30_000, removeObsolete, 'could not remove obsolete dead jobs'),
  ];
  return () => {
    isStopped = true;
    for (const timer of timers) clearInterval(timer);
  };
};
