import { type GaugeDeps, queriedGauge } from '../postgres/queried-gauge.ts';

/**
 * Exports a gauge of the dead jobs that need an operator. If an internal schedule repeats at least hourly,
 * its next run replaces a failed one, so such a job counts only after failing for 15 minutes without a
 * success.
 */
export const watchStuckJobs = (deps: GaugeDeps): void =>
  queriedGauge(
    deps,
    {
      name: 'lastro_jobs_stuck',
      help: 'Dead jobs that will not recover by themselves, by dead-letter queue.',
      labelNames: ['queue'],
    },
    `SELECT dead.name AS queue, count(*)::int AS value FROM pgboss.job dead
     WHERE dead.name = ANY (ARRAY (SELECT name FROM pgboss.queue WHERE name LIKE '%\\_dead')) AND dead.state < 'active'
       AND (dead.created_on - dead.start_after >= interval '15 minutes' OR NOT EXISTS (
         SELECT FROM pgboss.schedule s
         WHERE s.name || '_dead' = dead.name AND s.key = '' AND s.cron LIKE '% * * * *' AND s.data = dead.data))
     GROUP BY dead.name`,
  );
