// A query finds nothing both when a problem is gone and when its metric is missing. To tell the two apart, each alert
// records its reporters: the services whose metrics raise it. RunFailed, for example, is reported by `worker`.

import type { ActiveAlert } from '../contract.ts';
import type { EvaluationContext } from '../promql/values.ts';
import { type Freshness, servicesOf, workerServices } from '../samples/freshness.ts';
import { activeAlertKey, matchesOf } from './evaluate.ts';
import { isLakeMetric } from './roles.ts';
import type { Rule } from './rule-file.ts';

type Evaluation = {
  readonly rules: readonly Rule[];
  readonly moment: EvaluationContext;
  readonly freshness: Pick<Freshness, 'hasAnswered'>;
};

/**
 * Returns the `found` alerts, each with its `reporters`: the services whose metrics raise it. Also keeps a firing alert
 * from `before` while none of its reporters has fresh metrics, because the problem may still exist. Alerts whose rule
 * has been removed are dropped.
 */
export const keepUnanswered = (
  evaluation: Evaluation,
  before: readonly ActiveAlert[],
  found: readonly ActiveAlert[],
): ActiveAlert[] =>
  [...Map.groupBy(evaluation.rules, ({ name }) => name)].flatMap(([name, rules]) => {
    const byKey = (alerts: readonly ActiveAlert[]): Map<string, ActiveAlert> =>
      new Map(alerts.filter((alert) => alert.name === name).map((alert) => [activeAlertKey(alert), alert]));
    return keepOfOneName({ ...evaluation, rules }, byKey(before), byKey(found));
  });

const keepOfOneName = (
  evaluation: Evaluation,
  before: ReadonlyMap<string, ActiveAlert>,
  found: ReadonlyMap<string, ActiveAlert>,
): ActiveAlert[] => {
  if (before.size + found.size === 0) return [];

  const { rules, moment, freshness } = evaluation;
  const metrics = rules.flatMap((rule) => rule.metrics);
  const isSilent = (service: string): boolean => {
    // A worker of another role can answer for the lake, so that a change of roles leaves no alert open for ever.
    const hasDeputies = workerServices.includes(service) && metrics.every(isLakeMetric);
    const asked = hasDeputies ? workerServices : [service];
    return !asked.some((each) => freshness.hasAnswered(each, metrics, moment.ms));
  };
  const reportersOf = findReporters(evaluation, metrics);

  const active = [...found].map(([key, alert]) => {
    const earlier = before.get(key)?.reporters;
    const reporters = new Set([...reportersOf(key, earlier), ...(earlier ?? []).filter(isSilent)]);
    return { ...alert, reporters: [...reporters].sort() };
  });
  const unanswered = [...before].flatMap(([key, alert]) => {
    const { firing, reporters = [] } = alert;
    const isUnanswered = reporters.length > 0 && reporters.every(isSilent);
    return firing && !found.has(key) && isUnanswered ? [alert] : [];
  });
  return [...active, ...unanswered];
};

/**
 * Finds which services raise each alert, by evaluating the rules on one service's metrics at a time. Returns a function
 * from an alert's key to those services.
 */
const findReporters = ({ rules, moment }: Evaluation, metrics: readonly string[]) => {
  const raisedBy = (service: string | null): ReadonlySet<string> => {
    const series = (name: string) =>
      [...moment.series(name)].filter(({ labels }) => labels['service'] === service);
    try {
      return new Set(rules.flatMap((rule) => matchesOf(rule, { ...moment, series })).map(activeAlertKey));
    } catch {
      // Do not log the error again: it was logged when the rule was evaluated on all services' metrics together.
      return new Set();
    }
  };

  const allSeries = metrics.flatMap((name) => [...moment.series(name)]);
  const services = [...new Set(allSeries.flatMap(({ labels }) => labels['service'] ?? []))];
  const raised = new Map(services.map((service) => [service, raisedBy(service)]));
  const raisedWithoutData = raisedBy(null);

  return (key: string, earlier: readonly string[] | undefined): readonly string[] => {
    // An alert such as WorkerGone fires when metrics are missing, so missing metrics cannot resolve it by mistake. It
    // therefore does not have to wait for any service to report.
    if (raisedWithoutData.has(key)) return [];

    const reporters = services.filter((service) => raised.get(service)?.has(key));
    if (reporters.length > 0) return reporters.flatMap(servicesOf);

    // No single service's metrics raise the alert: the rule may sum over services, or `keep_firing_for` keeps it
    // firing. Keep its previous reporters or, if the alert is new, use every service that has the metrics.
    return earlier ?? services.flatMap(servicesOf);
  };
};
