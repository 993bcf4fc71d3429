/** When work was last completed. Scheduled work stays due until one of these records says that it is done. */
import type { Db } from '../postgres/pool.ts';
import type { Jobs } from './jobs.ts';

/** `version` is the hash of the schedule, if a file declares it. */
type Subject = { readonly kind: string; readonly subject: string; readonly version?: string | undefined };

export const recordCompleted = async (
  db: Db,
  { kind, subject, version, startedAt }: Subject & { readonly startedAt: Date },
): Promise<void> => {
  await db.query(
    `INSERT INTO schedule_passes (queue, key, started_at, version) VALUES ($1, $2, $3, $4)
     ON CONFLICT (queue, key) DO UPDATE SET started_at = $3, version = $4`,
    [kind, subject, startedAt, version],
  );
};

/** When the latest complete, scheduled run began. The runs count too, since release 0.9.0 recorded nothing else. */
export const lastCompleted = async (
  db: Db,
  { kind, subject, version }: Subject,
): Promise<Date | undefined> => {
  const { rows } = await db.query<{ at: Date | null }>(
    `SELECT greatest(
       (SELECT started_at FROM schedule_passes WHERE queue = $1 AND key = $2 AND version IS NOT DISTINCT FROM $3::text),
       (SELECT started_at FROM runs
        WHERE $3 IS NULL AND kind = $1 AND subject = $2 AND trigger = 'schedule' AND state = 'done' AND NOT details ? 'incomplete'
        ORDER BY seq DESC LIMIT 1)) AS at`,
    [kind, subject, version],
  );
  return rows[0]?.at ?? undefined;
};

type Deps = { readonly db: Db; readonly jobs: Pick<Jobs, 'nextTime'> };

/** Whether a schedule has come due, or was changed, since it was last completed. The database's clock decides. */
export const isScheduleDue = async (
  { db, jobs }: Deps,
  schedule: Subject & { readonly cron: string; readonly changedAt?: Date },
): Promise<boolean> => {
  const { cron, changedAt } = schedule;
  const last = await lastCompleted(db, schedule);
  if (last === undefined || (changedAt && changedAt > last)) return true;

  return (await db.query('SELECT WHERE $1 <= now()', [jobs.nextTime(cron, last)])).rowCount === 1;
};

/** Yields the jobs of a queue's stored schedules that are due, the longest waiting first. */
export async function* dueSchedules<Data>(deps: Deps, queue: string): AsyncGenerator<Data> {
  const { rows } = await deps.db.query<Subject & { cron: string; changedAt: Date; data: Data }>(
    `SELECT s.name AS kind, s.key AS subject, s.data, s.cron, s.updated_on AS "changedAt"
     FROM pgboss.schedule s LEFT JOIN schedule_passes p ON (p.queue, p.key) = (s.name, s.key)
     WHERE s.name = $1 ORDER BY p.started_at NULLS FIRST, s.key`,
    [queue],
  );
  for (const schedule of rows) {
    if (await isScheduleDue(deps, schedule)) yield schedule.data;
  }
}
