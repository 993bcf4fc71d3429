/**
 * The alerts of `lastro worker --once`. A pass stores no metrics, so nothing misses it when it ends. It evaluates only the
 * rules about the lake's stored state, and leaves every other alert alone.
 *
 * If a permanent process is evaluating, the pass only stores the alerts that no running worker can judge, and that
 * process notifies people.
 */
import { dataService } from '../platform/jobs/roles.ts';
import { acquireLease, holderName, releaseLease } from '../platform/ledger/leases.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { messageOf } from '../shared/errors.ts';
import type { ActiveAlert } from './contract.ts';
import { evaluateCycle } from './cycle.ts';
import { mayNotify } from './data-worker.ts';
import { type DeliverDeps, deliverMessage } from './deliver.ts';
import { openEvaluation } from './rules/evaluate.ts';
import { isLakeMetric } from './rules/roles.ts';
import type { Rule } from './rules/rule-file.ts';
import { servicesOf, silentMs, workerServices } from './samples/freshness.ts';
import { openHistory } from './samples/history.ts';
import { readRegistry } from './samples/registry.ts';
import {
  dropAlerts,
  messagesForAlerts,
  pendingMessages,
  pruneAlerts,
  readingsSince,
  saveAlerts,
  saveMessages,
  silencesAt,
  unclosedAlerts,
} from './store.ts';
import { leaseTtlMs } from './watch.ts';
import { type EvaluatorDeps, logAlert, pending } from './watch-evaluator.ts';

export type PassDeps = DeliverDeps & Pick<EvaluatorDeps, 'metrics' | 'rules' | 'routes'>;

export type PassAlerts = {
  readonly firing: readonly ActiveAlert[];
  /** The rules that could not be evaluated, and the notifications that were not delivered. */
  readonly incomplete: readonly string[];
};

/** Nothing else waits for a pass's metrics, and the next chance may be a day later. */
const readTimeoutMs = 60_000;

/** Keeps the rules whose metrics all pass a test. Rules with one name share their alerts, so they stay or go together. */
const rulesWith = (rules: readonly Rule[], test: (metric: string) => boolean): Rule[] =>
  [...Map.groupBy(rules, ({ name }) => name).values()]
    .filter((named) => named.every(({ metrics }) => metrics.length > 0 && metrics.every(test)))
    .flat();

/** Evaluates the rules that this process has the metrics for, without their waiting periods. Changes nothing. */
export const evaluateOnce = async ({
  metrics,
  rules: all,
  clock,
}: PassDeps): Promise<PassAlerts & { readonly rules: Rule[] }> => {
  const isOwn = (name: string): boolean => isLakeMetric(name) && metrics.getSingleMetric(name) !== undefined;
  const reach = new Map([...all.reach].filter(([name]) => isOwn(name)));
  const reading = await readRegistry(metrics, reach, dataService, readTimeoutMs);
  const ms = clock().getTime();
  const history = openHistory(reach);
  history.add({ instance: dataService, service: dataService, ms, ...reading });

  const own = rulesWith(all.rules, isOwn).map((rule) => ({ ...rule, forMs: 0 }));
  const unread = own.filter((rule) => rule.metrics.some((name) => reading.unread.includes(name)));
  const failed = new Set(unread.map(({ name }) => name));
  const evaluate = openEvaluation({ rules: own, reach }, (name) => failed.add(name));
  const firing = evaluate({ ms, series: history.series }, []);

  return {
    firing,
    rules: own.filter(({ name }) => !failed.has(name)),
    incomplete: [...failed].map((name) => `the alert rule ${name} could not be evaluated`),
  };
};

/** Leaves out the rules that a permanent worker reports on, so that two processes do not open one alert. */
const withoutWatched = async ({ db, clock }: PassDeps, rules: readonly Rule[]): Promise<Rule[]> => {
  const readings = await readingsSince(db, new Date(clock().getTime() - silentMs), '');
  const watched = readings
    .filter(({ service }) => servicesOf(service).some((each) => workerServices.includes(each)))
    .flatMap(({ unread }) => rulesWith(rules, (name) => !unread.includes(name)));

  return rules.filter((rule) => !watched.includes(rule));
};

const storeAlerts = async (
  deps: PassDeps,
  rules: readonly Rule[],
  firing: readonly ActiveAlert[],
  { notifies }: { notifies: boolean },
): Promise<void> => {
  const { db, routes, clock } = deps;
  const now = clock();
  const isJudged = ({ name }: { name: string }): boolean => rules.some((rule) => rule.name === name);

  const alerts = (await unclosedAlerts(db)).filter(isJudged);
  const messages = await messagesForAlerts(
    db,
    alerts.map(({ id }) => id),
  );
  const known = { alerts, messages, silences: await silencesAt(db, now) };
  const active = firing.filter(isJudged).map((alert) => ({ ...alert, reporters: [dataService] }));
  const outcome = evaluateCycle({ ...routes, pauseMs: 0 }, known, active, now);

  await transaction(db, async (tx) => {
    await dropAlerts(tx, outcome.dropped);
    await saveAlerts(
      tx,
      outcome.alerts.map((alert) => ({ ...alert, settled: notifies && alert.settled })),
    );
    if (notifies) await saveMessages(tx, outcome.messages.map(pending));
  });
  for (const alert of outcome.alerts) logAlert(deps, alert);
};

/** Sends the new notifications and those that failed earlier. Returns the errors. */
const deliverPending = async (deps: PassDeps): Promise<string[]> => {
  const errors: string[] = [];
  for (const { messageId, attempt } of await pendingMessages(deps.db)) {
    await deliverMessage(deps, { messageId }, { attempt }).catch((error: unknown) =>
      errors.push(messageOf(error)),
    );
  }
  return errors;
};

/** Evaluates the rules about runs, checks, late tables and transforms once, and notifies people. */
export const alertOnce = async (deps: PassDeps): Promise<PassAlerts> => {
  const { db, clock } = deps;
  const { rules, firing, incomplete } = await evaluateOnce(deps);

  const lease = { name: 'alerts', holder: holderName(dataService), ttlMs: leaseTtlMs };
  const attempt = (await mayNotify(deps, clock())) ? await acquireLease(db, lease) : undefined;
  if (attempt?.acquired) {
    const fence = { name: lease.name, token: attempt.lease.token };
    await storeAlerts(deps, rules, firing, { notifies: true }).finally(() => releaseLease(db, fence));
    await pruneAlerts(db, clock());
  } else {
    await storeAlerts(deps, await withoutWatched(deps, rules), firing, { notifies: false });
  }

  const undelivered = deps.routes.routes.length > 0 ? await deliverPending(deps) : [];
  return { firing, incomplete: [...incomplete, ...undelivered] };
};
