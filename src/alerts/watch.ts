import { mapSettled } from '../platform/concurrency.ts';
import type { Jobs } from '../platform/jobs/jobs.ts';
import {
  acquireLease,
  assertFence,
  type Fence,
  releaseLease,
  renewLease,
} from '../platform/ledger/leases.ts';
import type { Metrics } from '../platform/metrics.ts';
import { isDatabaseUnavailable } from '../platform/postgres/connection.ts';
import { type Tx, transaction } from '../platform/postgres/pool.ts';
import { blockedAddresses } from './actions/blocked.ts';
import type { Firewall } from './actions/firewall.ts';
import { planActions } from './actions/run.ts';
import type { Alert, Message } from './contract.ts';
import { activeAlertsOf, evaluateCycle, type Outcome } from './cycle.ts';
import { alertMessageQueue, type DeliverDeps, deliverMessage, sendMessage } from './deliver.ts';
import { operationsLookback } from './operations.ts';
import { maxLookbacks } from './promql/query.ts';
import type { Sample } from './promql/values.ts';
import type { Known } from './routing/plan.ts';
import type { Routes } from './routing/routes-file.ts';
import { openEvaluation } from './rules/evaluate.ts';
import type { RuleSet } from './rules/rule-file.ts';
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
  saveReading,
  silencesAt,
  unclosedAlerts,
} from './store.ts';

export const evaluationIntervalMs = 15_000;

/** A process that has stored no metrics for so long has stopped. */
const silentMs = 20_000;

/** Lease duration, and so the failover delay when the evaluating process dies. */
const leaseTtlMs = 20_000;

const pruneIntervalMs = 600_000;

/** Maximum number of concurrent deliveries. */
const sentAtOnce = 4;

const isDatabaseDown = ({ labels, value }: Sample): boolean =>
  labels['__name__'] === 'lastro_database_up' && value === 0;

export type WatchDeps = DeliverDeps & {
  readonly jobs: Pick<Jobs, 'enqueue'>;
  readonly metrics: Metrics;
  /** The `service` label on all of this process's metrics, such as `api` or `worker`. */
  readonly service: string;
  /** Unique name of this process. */
  readonly instance: string;
  readonly rules: RuleSet;
  readonly routes: Routes;
  /** The automatic actions that alerts may trigger. */
  readonly allowed: ReadonlySet<string>;
  /** If undefined, only Lastro itself rejects blocked addresses. */
  readonly firewall?: Firewall | undefined;
};

export type Watch = ReturnType<typeof openWatch>;

/** Alerts and messages of evaluations that are still to be stored. */
type Found = Pick<Outcome, 'alerts' | 'dropped'> & { readonly messages: readonly StoredMessage[] };

const nothing: Found = { alerts: [], dropped: [], messages: [] };

const planned = (message: Message): StoredMessage => ({ ...message, state: 'pending', sentAt: null });

/**
 * Evaluates the alert rules. Every process stores its metrics; the one that holds the lease evaluates the
 * rules over all of them and sends notifications. If it dies, another process continues with the same alerts.
 * During a database outage the leader continues from its in-memory state, sends notifications directly, and
 * stores them afterwards.
 */
export const openWatch = (deps: WatchDeps) => {
  const { db, log, clock, metrics, service, instance, rules, routes, firewall } = deps;
  const reach = maxLookbacks([rules.reach, operationsLookback]);
  const keepMs = Math.max(...reach.values()) + evaluationIntervalMs;
  const history = openHistory(reach);
  const evaluate = openEvaluation(rules, (rule, error) =>
    log.error({ err: error, rule }, 'alert rule failed'),
  );
  let fence: Fence | undefined;
  let known: Known = { alerts: [], messages: [], silences: [] };
  /** Time up to which the other processes' readings have been loaded. */
  let readMs = 0;
  /** Changes made during a database outage, to be saved when it ends. */
  let unsaved = nothing;
  let isSyncingFirewall = false;
  /** Resolves when all deliveries started so far have succeeded or failed. */
  let sending = Promise.resolve();

  const evaluateAndLog = (now: Date): Outcome => {
    const moment = { ms: now.getTime(), series: history.series };
    const outcome = evaluateCycle(routes, known, evaluate(moment, activeAlertsOf(known.alerts)), now);
    for (const alert of outcome.alerts) logAlert(alert);
    return outcome;
  };
  /** Logs an alert that is firing or resolved, regardless of the routes. */
  const logAlert = ({ id, name, state, severity, labels, annotations }: Alert): void => {
    if (state === 'pending') return;
    const level = state === 'resolved' ? 'info' : severity === 'critical' ? 'error' : 'warn';
    log[level]({ alertId: id, alert: name, state, labels }, annotations['summary'] ?? name);
  };

  const lead = async (): Promise<Fence | undefined> => {
    if (fence && (await renewLease(db, fence, leaseTtlMs)) === 'lost') fence = undefined;
    if (fence) return fence;
    const taken = await acquireLease(db, { name: 'alerts', holder: instance, ttlMs: leaseTtlMs });
    if (taken.acquired) fence = { name: 'alerts', token: taken.lease.token };
    return fence;
  };

  const save = async (tx: Tx, { alerts, dropped, messages }: Found): Promise<void> => {
    await dropAlerts(tx, dropped);
    await saveAlerts(tx, alerts);
    for (const messageId of await saveMessages(tx, messages))
      await deps.jobs.enqueue(tx, alertMessageQueue, { messageId }, { afterSeconds: 30 });
  };
  const saveOfflineChanges = async (): Promise<void> => {
    if (unsaved === nothing) return;
    await transaction(db, (tx) => save(tx, unsaved));
    unsaved = nothing;
  };

  const evaluateAsLeader = async (now: Date, held: Fence): Promise<void> => {
    const ms = now.getTime();
    for (const reading of await readingsSince(db, new Date(Math.max(ms - keepMs, readMs - 60_000)), instance))
      history.add(reading);
    readMs = ms;
    if (ms % pruneIntervalMs < evaluationIntervalMs) {
      await downsampleReadings(db, { before: new Date(ms - keepMs), now });
      await pruneAlerts(db, now);
    }
    history.endSilent(ms - silentMs, ms);
    const alerts = await unclosedAlerts(db);
    await planActions(deps, alerts, now);
    const messages = await messagesForAlerts(
      db,
      alerts.map(({ id }) => id),
    );
    known = { alerts, messages, silences: await silencesAt(db, now) };
    const outcome = evaluateAndLog(now);
    if (outcome.alerts.length + outcome.dropped.length + outcome.messages.length > 0)
      await transaction(db, async (tx) => {
        await assertFence(tx, held);
        await save(tx, { ...outcome, messages: outcome.messages.map(planned) });
      });
    // Update the state only after the commit. If the database failed, nothing was sent, and the offline
    // evaluation must plan the messages again.
    known = outcome.known;
    // Deliver immediately from this process: the job is only for retries, and no worker may be running.
    // Deliveries run in the background, so that a hanging provider does not stop evaluation or metric
    // reporting.
    const sent = mapSettled(outcome.messages, sentAtOnce, ({ id: messageId }) =>
      deliverMessage(deps, { messageId }, { attempt: 0 }).catch(() => {}),
    );
    sending = Promise.all([sending, sent]).then(() => {});
  };
  /**
   * Syncs the blocked addresses to the firewall. It runs in the background, so that a hanging firewall does
   * not delay notifications.
   */
  const syncFirewall = async (): Promise<void> => {
    if (!firewall || isSyncingFirewall) return;
    isSyncingFirewall = true;
    try {
      await firewall(await blockedAddresses(db));
    } catch (error) {
      log.error({ err: error }, 'could not write the blocked addresses to the firewall; will retry');
    } finally {
      isSyncingFirewall = false;
    }
  };

  const evaluateOffline = async (now: Date): Promise<void> => {
    history.hold(instance, now.getTime());
    const { alerts, dropped, messages, ...outcome } = evaluateAndLog(now);
    known = outcome.known;
    const changed = new Set([...alerts.map(({ id }) => id), ...dropped]);
    const all = [...unsaved.alerts, ...known.alerts, ...alerts];
    unsaved = {
      alerts: [...unsaved.alerts.filter(({ id }) => !changed.has(id)), ...alerts],
      dropped: [...unsaved.dropped, ...dropped],
      messages: await Promise.all(
        [...unsaved.messages, ...messages.map(planned)].map(async (message) => {
          if (message.state === 'sent') return message;
          try {
            await sendMessage(deps, message, all);
            return { ...message, state: 'sent', sentAt: now } as const;
          } catch (error) {
            log.error({ err: error, channel: message.channel }, 'alert notification failed; will retry');
            return message;
          }
        }),
      ),
    };
  };

  const read = async (now: Date): Promise<Reading> => ({
    instance,
    ms: now.getTime(),
    samples: await readRegistry(metrics, reach, service),
  });
  const runRound = async (): Promise<void> => {
    const now = clock();
    const reading = await read(now);
    history.add(reading);
    // Skip the database if it is known to be down, since calls to a lost host take long to time out.
    if (fence && reading.samples.some(isDatabaseDown)) return evaluateOffline(now);
    try {
      await saveReading(db, reading);
      await saveOfflineChanges();
      const held = await lead();
      if (!held) return;
      void syncFirewall();
      await evaluateAsLeader(now, held);
    } catch (error) {
      if (isDatabaseUnavailable(error) && fence) return evaluateOffline(now);
      throw error;
    }
  };
  let isClosed = false;
  let running: Promise<void> | undefined;
  // Evaluations never overlap. During a database outage one can take longer than the interval.
  const round = async (): Promise<void> => {
    running ??= runRound()
      .catch((error: unknown) => log.error({ err: error }, 'alert evaluation failed; will retry'))
      .finally(() => {
        running = undefined;
      });
    await running;
    await sending;
  };
  return {
    /**
     * Runs one evaluation and waits for its deliveries. Call it every `evaluationIntervalMs`, even if the
     * last call is pending. Never throws.
     */
    round,
    /**
     * Stores this process's metrics immediately, even if an evaluation is running, then evaluates again.
     * Never throws.
     */
    look: async (): Promise<void> => {
      // If the reading cannot be saved now, the next evaluation reports the metrics.
      await read(clock())
        .then((reading) => saveReading(db, reading))
        .catch(() => {});
      await running;
      // After `close`, another evaluation would reacquire the released lease.
      if (!isClosed) await round();
    },
    close: async (): Promise<void> => {
      isClosed = true;
      await running;
      if (fence) await releaseLease(db, fence).catch(() => false);
      await sending;
    },
  };
};
