import { type GaugeDeps, queriedGauge } from '../../platform/postgres/queried-gauge.ts';
import { currentReports } from './current-reports.ts';

/**
 * A change of champion ends the findings about the former one, but not those about the lake's data. A retirement ends all.
 * Release 0.9 gave alerts no title. Its critical ones share one series, and its warnings wait for the next run.
 */
const findingsSql = `SELECT DISTINCT model, sent_as AS severity, CASE WHEN title IS NULL THEN '' ELSE name END AS finding,
    coalesce(title, '') AS title, 1 AS value
  FROM model_reports,
    jsonb_to_recordset(report -> 'alerts') AS alert (name text, severity text, title text, source text, escalated boolean),
    unnest(CASE WHEN escalated THEN ARRAY['warning', severity] ELSE ARRAY[severity] END) AS sent_as
  WHERE (title IS NOT NULL OR severity = 'critical')
    AND (model IN (SELECT model FROM ${currentReports} w) OR (name IN ('volume', 'quality', 'late_outcomes') AND source IS NULL))
    AND model IN (SELECT model FROM model_roles WHERE role = 'champion' AND upper_inf(during))`;

/** No command declines a version, so one that nobody promotes stops waiting after 30 days. */
const awaitingSql = `SELECT v.model, v.number::text AS version, 1 AS value
  FROM (SELECT DISTINCT ON (model) model, number, trained_at FROM model_versions ORDER BY model, number DESC) v
  JOIN model_roles r ON r.model = v.model AND r.role = 'champion' AND upper_inf(r.during)
  WHERE v.number > r.number AND v.trained_at > greatest(lower(r.during), now() - INTERVAL '30 days')`;

/**
 * Registers the gauges that alert rules use: the findings of monitoring, versions that await approval, and decision
 * reviews that are nearly due or overdue.
 */
export const openModelMetrics = (deps: GaugeDeps): void => {
  queriedGauge(
    deps,
    {
      name: 'lastro_model_finding',
      help: '1 for each finding of the latest monitoring run of a credit model.',
      labelNames: ['model', 'severity', 'finding', 'title'],
    },
    findingsSql,
  );
  queriedGauge(
    deps,
    {
      name: 'lastro_model_awaiting',
      help: '1 for the newest version of a credit model, if it was trained under the current champion in the last 30 days.',
      labelNames: ['model', 'version'],
    },
    awaitingSql,
  );
  queriedGauge(
    deps,
    {
      name: 'lastro_model_alerts',
      help: 'Critical alerts in the latest monitoring run of a credit model.',
      labelNames: ['model'],
    },
    `SELECT model, jsonb_array_length(jsonb_path_query_array(report, '$.alerts[*] ? (@.severity == "critical")')) AS value
     FROM ${currentReports} w`,
  );
  queriedGauge(
    deps,
    {
      name: 'lastro_decision_reviews_due',
      help: 'Reviews of credit decisions that are overdue or due within three days.',
    },
    `SELECT count(*)::int AS value FROM revisoes_decisao
     WHERE resultado IS NULL AND responder_ate < now() + INTERVAL '3 days'`,
  );
};
