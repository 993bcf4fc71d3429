import { type GaugeDeps, queriedGauge } from '../../platform/postgres/queried-gauge.ts';
import { currentReports } from './current-reports.ts';

/**
 * Registers the gauges that alert rules use: critical model alerts, and decision reviews that are nearly due
 * or overdue.
 */
export const openModelMetrics = (deps: GaugeDeps): void => {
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
