import type { Jobs } from '../platform/jobs/jobs.ts';
import { hasPart, type WorkerRole } from '../platform/jobs/roles.ts';
import { assertFence } from '../platform/ledger/leases.ts';
import type { Metrics } from '../platform/metrics.ts';
import { type Tx, transaction } from '../platform/postgres/pool.ts';
import { planActions } from './actions/run.ts';
import type { ActiveAlert, Alert, Message } from './contract.ts';
import { activeAlertsOf, evaluateCycle, type Outcome } from './cycle.ts';
import { alertMessageQueue, type DeliverDeps, type SendDeps, sendMessage } from './deliver.ts';
import { operationsLookback } from './operations.ts';
import { maxLookbacks } from './promql/query.ts';
import type { Known } from './routing/plan.ts';
import type { Routes } from './routing/routes-file.ts';
import { openEvaluation } from './rules/evaluate.ts';
import { keepUnanswered } from './rules/reporters.ts';
import { isLakeMetric, ruleRoles } from './rules/roles.ts';
import type { RuleSet } from './rules/rule-file.ts';
import { openFreshness, silentMs } from './samples/freshness.ts';
import { openHistory, type Reading } from './samples/history.ts';
import { readRegistry } from './samples/registry.ts';
import {
  downsampleReadings,
  dropAlerts,
  messagesForAlerts,
  pruneAlerts,
  readingsSince,
  type StoredMessage,
  saveAlerts,
  saveMessages,
  silencesAt,
  unclosedAlerts,
} from './store.ts';
import { type Changes, type Isolated, type Leading, leading } from './watch-state.ts';

export const evaluationIntervalMs = 15_000;

const pruneIntervalMs = 600_000;

export type EvaluatorDeps = DeliverDeps & {
  readonly jobs: Pick<Jobs, 'enqueue'>;
  readonly metrics: Metrics;
  /** The `service` label on all of this process's metrics, such as `api` or `worker`. */
  readonly service: string;
  readonly role?: WorkerRole | undefined;
  /** Unique name of this process. */
  readonly instance: string;
  readonly rules: RuleSet;
  readonly routes: Routes;
  /** The automatic actions that alerts may trigger. */
  readonly allowed: ReadonlySet<string>;
};

export const pending = (message: Message): StoredMessage => ({ ...message, state: 'pending', sentAt: null });

/** Logs an alert that is firing or resolved, whether or not a notification route matches it. */
export const logAlert = (
  { log }: Pick<EvaluatorDeps, 'log'>,
  { id, name, state, severity, labels, annotations }: Alert,
): void => {
  if (state === 'pending') return;
  const level = state === 'resolved' ? 'info' : severity === 'critical' ? 'error' : 'warn';
  log[level]({ alertId: id, alert: name, state, labels }, annotations['summary'] ?? name);
};

const save = async (
  { jobs }: EvaluatorDeps,
  tx: Tx,
  { alerts, dropped, messages }: Changes,
): Promise<void> => {
  await dropAlerts(tx, dropped);
  await saveAlerts(tx, alerts);
  for (const messageId of await saveMessages(tx, messages))
    await jobs.enqueue(tx, alertMessageQueue, { messageId }, { afterSeconds: 30 });
};

/**
 * Stores the alerts and messages that the evaluating process (the leader) kept in memory while the database
 * was unreachable.
 */
export const saveBacklog = async (deps: EvaluatorDeps, state: Isolated): Promise<Leading> => {
  await transaction(deps.db, (tx) => save(deps, tx, state.backlog));
  return leading(state.fence, state.known);
};

/**
 * Loads the unclosed alerts, their messages and the active silences, and enqueues the alerts' automatic
 * actions.
 */
export const loadKnown = async (deps: EvaluatorDeps, now: Date): Promise<Known> => {
  const alerts = await unclosedAlerts(deps.db);
  await planActions(deps, alerts, now);
  const ids = alerts.map(({ id }) => id);
  return {
    alerts,
    messages: await messagesForAlerts(deps.db, ids),
    silences: await silencesAt(deps.db, now),
  };
};

/** Stores the results of a rule evaluation, provided that this process still holds the evaluator's lease. */
export const saveOutcome = async (
  deps: EvaluatorDeps,
  { fence }: Leading,
  outcome: Outcome,
): Promise<Leading> => {
  if (outcome.alerts.length + outcome.dropped.length + outcome.messages.length > 0)
    await transaction(deps.db, async (tx) => {
      await assertFence(tx, fence);
      await save(deps, tx, { ...outcome, messages: outcome.messages.map(pending) });
    });
  return leading(fence, outcome.known);
};

/**
 * Notifies people when the database cannot be used. Adds an evaluation's results to the in-memory backlog, and tries to
 * send each unsent message.
 */
export const notifyDirectly = async (
  deps: SendDeps & Pick<EvaluatorDeps, 'log'>,
  backlog: Changes,
  { alerts, dropped, messages, known }: Outcome,
  now: Date,
): Promise<Changes> => {
  const changed = new Set([...alerts.map(({ id }) => id), ...dropped]);
  const all = [...backlog.alerts, ...known.alerts, ...alerts];
  const send = async (message: StoredMessage): Promise<StoredMessage> => {
    if (message.state === 'sent') return message;
    try {
      await sendMessage(deps, message, all);
      return { ...message, state: 'sent', sentAt: now };
    } catch (error) {
      deps.log.error({ err: error, channel: message.channel }, 'alert notification failed; will retry');
      return message;
    }
  };
  return {
    alerts: [...backlog.alerts.filter(({ id }) => !changed.has(id)), ...alerts],
    dropped: [...backlog.dropped, ...dropped],
    messages: await Promise.all([...backlog.messages, ...messages.map(pending)].map(send)),
  };
};

/**
 * Without a desk, the rules about it stay silent. With one, a data worker only stands in for it, and keeps the alerts of
 * the rules that it does not have.
 */
const asDataWorker = (
  { rules }: RuleSet,
  { hasDesk, before, found }: { hasDesk: boolean; before: ActiveAlert[]; found: ActiveAlert[] },
): ActiveAlert[] => {
  if (!hasDesk) return found.filter(({ name }) => !ruleRoles.desk.includes(name));

  return [...found, ...before.filter(({ name }) => !rules.some((rule) => rule.name === name))];
};

/**
 * Whether a worker lacks a metric because of its role, and so cannot say that a problem has ended. A data worker without
 * streams can: their setting has been removed.
 */
const isLeftToOthers = ({ role, metrics }: EvaluatorDeps, name: string): boolean => {
  if (role === undefined || !isLakeMetric(name) || metrics.getSingleMetric(name)) return false;
  return role === 'desk' || !name.startsWith('lastro_stream_');
};

/** Keeps the recent metrics of all processes in memory, and evaluates the rules over them. */
export const openEvaluator = (deps: EvaluatorDeps) => {
  const { db, log, metrics, service, instance, role, rules, routes } = deps;
  const reach = maxLookbacks([rules.reach, operationsLookback]);
  const keepMs = Math.max(...reach.values()) + evaluationIntervalMs;
  const history = openHistory(reach);
  const evaluate = openEvaluation(rules, (rule, error) =>
    log.error({ err: error, rule }, 'alert rule failed'),
  );
  const freshness = openFreshness();
  const add = (reading: Reading): void => {
    history.add(reading);
    freshness.add(reading);
  };
  let loadedUntilMs = 0;
  let hasDesk = true;

  return {
    readOwnMetrics: async (now: Date): Promise<Reading> => {
      const { samples, unread } = await readRegistry(metrics, reach, service);
      const unseen = [...reach.keys()].filter((name) => isLeftToOthers(deps, name));
      return { instance, ms: now.getTime(), service, samples, unread: [...unread, ...unseen] };
    },
    add,
    /**
     * Loads the other processes' new metric snapshots, and periodically prunes old snapshots and alerts from
     * the database.
     */
    loadOthers: async (now: Date): Promise<void> => {
      const ms = now.getTime();
      const since = new Date(Math.max(ms - keepMs, loadedUntilMs - 60_000));
      // Rule queries ignore metric readings dated after `now`, so leave those readings for the next evaluation.
      for (const reading of await readingsSince(db, since, instance)) if (reading.ms <= ms) add(reading);
      loadedUntilMs = ms;
      hasDesk = role !== 'data' || (await hasPart(db, 'desk'));
      if (ms % pruneIntervalMs < evaluationIntervalMs) {
        await downsampleReadings(db, { before: new Date(ms - keepMs), now });
        await pruneAlerts(db, now);
      }
      history.endSilent(ms - silentMs, ms);
      freshness.expire(ms);
    },
    /**
     * Carries forward the other processes' last metric values while newer ones cannot be loaded from the
     * database.
     */
    holdOthers: (now: Date): void => history.hold(instance, now.getTime()),
    evaluate: (known: Known, now: Date): Outcome => {
      const moment = { ms: now.getTime(), series: history.series };
      const before = activeAlertsOf(known.alerts);
      const found = keepUnanswered(
        { rules: rules.rules, moment, freshness },
        before,
        evaluate(moment, before),
      );
      const active = role === 'data' ? asDataWorker(rules, { hasDesk, before, found }) : found;

      const outcome = evaluateCycle(routes, known, active, now);
      for (const alert of outcome.alerts) logAlert(deps, alert);
      return outcome;
    },
  };
};
