import { type GaugeDeps, queriedGauge } from '../../platform/postgres/queried-gauge.ts';
import { backupRun, crons, drillRun } from '../jobs.ts';

/** The longest time without a success for each schedule: its period, and time for the run and its retries. */
const allowed = { [crons.hourly]: '3 hours', [crons.daily]: '36 hours', [crons.weekly]: '8 days' };

/** Registers `lastro_recovery_overdue`. It reads the stored schedules, since only some processes have the settings. */
export const registerOverdueMetric = (deps: GaugeDeps): void =>
  queriedGauge(
    deps,
    {
      name: 'lastro_recovery_overdue',
      help: '1 if scheduled base backups or drills have stopped succeeding, otherwise 0.',
      labelNames: ['kind'],
    },
    `SELECT schedule.name AS kind,
       (now() - greatest(schedule.created_on, success.finished_at) > ($2::jsonb ->> schedule.cron)::interval)::int AS value
     FROM pgboss.schedule LEFT JOIN LATERAL (
       SELECT finished_at FROM runs
       WHERE kind = schedule.name AND subject = 'database' AND state = 'done'
         AND coalesce((counts ->> 'lostSeconds')::float8, 0) = 0
       ORDER BY seq DESC LIMIT 1) success ON true
     WHERE schedule.name = ANY ($1)`,
    [backupRun.name, drillRun.name],
    allowed,
  );
