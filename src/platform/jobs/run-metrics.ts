import { type GaugeDeps, queriedGauge } from '../postgres/queried-gauge.ts';
import { alertingFailuresSql, reportKindSql } from './latest-runs.ts';

const recentRuns = 2_000;

/** A failure alerts while it is recent, or its subject is declared or scheduled. Forty days outlast a monthly script's pause. */
const isAlertingSql = `NOT details ? 'hasLapsed' AND (
  seq >= coalesce((SELECT seq FROM runs ORDER BY seq DESC OFFSET ${recentRuns - 1} LIMIT 1), 0)
  OR (trigger <> 'api' AND finished_at > now() - interval '40 days')
  OR details ? 'isDeclared'
  OR (kind, subject) IN (SELECT name, key FROM pgboss.schedule))`;

/**
 * Registers gauges for the latest run of each kind on each resource (subject), and for the time windows that
 * failed to load from each data source.
 */
export const watchRuns = (deps: GaugeDeps): void => {
  const labelNames = ['kind', 'subject'];
  // Reads only the most recent runs, since the table keeps years of history.
  const newestRuns = (value: string, condition = 'true'): string =>
    `SELECT DISTINCT ON (kind, subject) kind, subject, ${value} AS value
     FROM (SELECT * FROM runs ORDER BY seq DESC LIMIT ${recentRuns}) r
     WHERE (state = 'done' AND ${condition}) OR (state = 'failed' AND NOT interactive)
     ORDER BY kind, subject, seq DESC`;
  queriedGauge(
    deps,
    {
      name: 'lastro_run_duration_seconds',
      help: 'Duration of the latest finished run, by kind and subject.',
      labelNames,
    },
    newestRuns('extract(epoch FROM finished_at - started_at)::float'),
  );
  queriedGauge(
    deps,
    {
      name: 'lastro_run_failed',
      help: '1 if the latest finished run failed, otherwise 0. Incomplete runs and failures at a terminal do not count.',
      labelNames,
    },
    `SELECT kind, subject, max(value) AS value FROM (
       (${newestRuns('0', "NOT details ? 'incomplete'")})
       UNION ALL SELECT kind, subject, 1 FROM (${alertingFailuresSql}) failed WHERE ${isAlertingSql}
     ) series GROUP BY 1, 2`,
  );
  // Each report request is a subject of its own, and most are never repeated, so reports alert by their kind.
  queriedGauge(
    deps,
    {
      name: 'lastro_reports_failed',
      help: 'Reports that failed since the last success of their kind. The subject is the earliest of those requests.',
      labelNames: [...labelNames, 'report'],
    },
    `SELECT kind, min(subject) AS subject, ${reportKindSql} AS report, count(*)::int AS value
     FROM (${alertingFailuresSql}) failed WHERE kind = 'report' GROUP BY 1, 3 HAVING bool_or(${isAlertingSql})`,
  );
  // Failures of a source that has only ever been tried at a terminal are left out.
  queriedGauge(
    deps,
    {
      name: 'lastro_ledger_missing',
      help: 'Windows of a source that failed and will be retried (failed), or have no attempts left (hole).',
      labelNames: ['kind', 'source', 'state'],
    },
    `SELECT pipeline AS kind, source, state, count(*)::int AS value
     FROM intervals WHERE state IN ('failed', 'hole') AND state <> 'done'
       AND NOT EXISTS (SELECT FROM runs r WHERE r.run_id = intervals.run_id AND r.details ? 'isRetired')
       AND NOT EXISTS (SELECT FROM runs r WHERE r.run_id = intervals.run_id AND r.interactive AND r.state = 'failed'
         AND NOT EXISTS (SELECT FROM runs s WHERE (s.kind, s.subject) = (r.kind, r.subject) AND NOT s.interactive))
     GROUP BY 1, 2, 3`,
  );
};
