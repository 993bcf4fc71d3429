import type { Queue } from './jobs.ts';

/**
 * SQL that adds jobs as part of a larger statement, which then needs no transaction around it. pg-boss offers only
 * statements of its own; a test compares their rows with these. It wakes no worker, even for an `urgent` queue.
 * @param jobs a query of each job's payload, key, group, and position among the jobs of its key
 */
export const enqueueSql = ({ name }: Queue<object>, jobs: string): string =>
  `INSERT INTO pgboss.job (name, data, singleton_key, group_id, created_on, keep_until, policy, expire_seconds,
     deletion_seconds, retry_limit, retry_delay, retry_backoff, retry_delay_max, dead_letter, heartbeat_seconds)
   SELECT q.name, j.data, j.key, j.group_id, clock_timestamp() + j.position * interval '1 microsecond',
     now() + q.retention_seconds * interval '1 second', q.policy, q.expire_seconds,
     q.deletion_seconds, q.retry_limit, q.retry_delay, q.retry_backoff, q.retry_delay_max, q.dead_letter, q.heartbeat_seconds
   FROM (${jobs}) AS j (data, key, group_id, position) LEFT JOIN pgboss.queue q ON q.name = '${name}'
   ORDER BY j.position`;
