import type { PgBoss } from 'pg-boss';
import type { Db } from '../../postgres/pool.ts';

export type DueSchedule = {
  readonly queue: string;
  readonly key: string;
  readonly data: object;
  readonly now: Date;
};

/** Internal schedules that look for work each minute. Every pass runs them. */
const isPoll = (key: string, cron: string): boolean => key === '' && cron === '* * * * *';

/** Returns a queue's schedules that have come due, or were changed, since a pass or a permanent worker last completed them. */
export const dueSchedules = async (db: Db, boss: PgBoss, queue: string): Promise<DueSchedule[]> => {
  const { rows } = await db.query<DueSchedule & { cron: string; changedAt: Date; last: Date | null }>(
    `SELECT s.name AS queue, s.key, s.data, s.cron, s.updated_on AS "changedAt", now(), greatest(p.started_at, (
         SELECT started_at FROM runs
         WHERE kind = s.name AND subject = s.key AND trigger = 'schedule' AND state = 'done' AND NOT details ? 'incomplete'
         ORDER BY seq DESC LIMIT 1)) AS last
     FROM pgboss.schedule s LEFT JOIN schedule_passes p ON (p.queue, p.key) = (s.name, s.key)
     WHERE s.name = $1 ORDER BY last NULLS FIRST, s.key`,
    [queue],
  );

  return rows.filter(({ key, cron, changedAt, last, now }) => {
    if (last === null || isPoll(key, cron)) return true;
    // Internal schedules have no key, and are stored again at each start.
    if (key !== '' && changedAt > last) return true;

    const [next] = boss.previewSchedule(cron, { from: last, count: 1 });
    return next !== undefined && next <= now;
  });
};

export const recordCompleted = async (db: Db, { queue, key, now }: DueSchedule): Promise<void> => {
  await db.query(
    `INSERT INTO schedule_passes VALUES ($1, $2, $3) ON CONFLICT (queue, key) DO UPDATE SET started_at = $3`,
    [queue, key, now],
  );
};

/** Any permanent worker queues the jobs of all schedules. A pass finds that work by itself, so it drops those jobs. */
export const dropScheduledJobs = async (db: Db, queue: string): Promise<void> => {
  await db.query(
    `DELETE FROM pgboss.job j USING pgboss.schedule s
     WHERE s.name = $1 AND j.name = $1 AND j.state < 'active' AND j.data = s.data`,
    [queue],
  );
};
