import { mapSettled } from '../platform/concurrency.ts';
import { acquireLease, releaseLease, renewLease } from '../platform/ledger/leases.ts';
import { isDatabaseUnavailable } from '../platform/postgres/connection.ts';
import { type FirewallDeps, openFirewallSync } from './actions/firewall-sync.ts';
import type { Message } from './contract.ts';
import { mayNotify } from './data-worker.ts';
import { deliverMessage } from './deliver.ts';
import type { Sample } from './promql/values.ts';
import { saveReading } from './store.ts';
import { resolveUnstored } from './unstored-alerts.ts';
import {
  type EvaluatorDeps,
  loadKnown,
  notifyDirectly,
  openEvaluator,
  saveBacklog,
  saveOutcome,
} from './watch-evaluator.ts';
import {
  type Following,
  following,
  isolated,
  type Leading,
  leading,
  type WatchState,
} from './watch-state.ts';

/** Lease duration, and so the failover delay when the evaluating process dies. */
export const leaseTtlMs = 20_000;

const maxConcurrentDeliveries = 4;

export type WatchDeps = EvaluatorDeps & FirewallDeps;

export type Watch = ReturnType<typeof openWatch>;

const isDatabaseDown = ({ labels, value }: Sample): boolean =>
  labels['__name__'] === 'lastro_database_up' && value === 0;

const renew = async ({ db }: WatchDeps, state: Leading): Promise<Leading | Following> =>
  (await renewLease(db, state.fence, leaseTtlMs)) === 'lost' ? following : state;

const acquire = async (deps: WatchDeps, now: Date): Promise<Leading | Following> => {
  const { db, instance } = deps;
  const result = await acquireLease(db, { name: 'alerts', holder: instance, ttlMs: leaseTtlMs });
  if (!result.acquired) return following;

  // Load the open alerts as soon as this process becomes the leader. If the database failed before they were loaded,
  // the process would treat them as new and notify everybody again.
  return leading({ name: 'alerts', token: result.lease.token }, await loadKnown(deps, now));
};

/** Advances through the states of `watch-state.ts`, one step for each evaluation. Steps must not overlap. */
const openStateMachine = (deps: WatchDeps, deliver: (messages: readonly Message[]) => void) => {
  const evaluator = openEvaluator(deps);
  const syncFirewall = openFirewallSync(deps);
  let state: WatchState = following;

  // Update `state` after each transition, because the database can fail before the next transition.
  const stepWithDatabase = async (now: Date): Promise<void> => {
    if (state.name === 'isolated') state = await saveBacklog(deps, state);
    if (deps.role === 'data' && !(await mayNotify(deps, now))) {
      if (state.name === 'leading') await releaseLease(deps.db, state.fence);
      state = following;
      return;
    }
    if (state.name === 'leading') state = await renew(deps, state);
    if (state.name === 'following') state = await acquire(deps, now);
    if (state.name !== 'leading') return;
    const { fence } = state;
    // Writes the blocked IP addresses to the external firewall. Not awaited, so that a hanging firewall does
    // not delay notifications.
    void syncFirewall();
    await evaluator.loadOthers(now);
    state = leading(fence, await loadKnown(deps, now));
    const outcome = evaluator.evaluate(state.known, now);
    // If this commit fails, nothing has been sent yet, and the leader creates the same messages again from
    // its in-memory state.
    state = await saveOutcome(deps, state, outcome);
    deliver(outcome.messages);
  };

  const step = async (): Promise<void> => {
    const now = deps.clock();
    const reading = await evaluator.readOwnMetrics(now);
    evaluator.add(reading);
    // The leader does not call the database while its metrics show it as down, because calls to an
    // unreachable host are slow to time out.
    if (state.name === 'following' || !reading.samples.some(isDatabaseDown)) {
      try {
        await saveReading(deps.db, reading);
        return await stepWithDatabase(now);
      } catch (error) {
        if (!isDatabaseUnavailable(error) || state.name === 'following') throw error;
      }
    }
    evaluator.holdOthers(now);
    const before = isolated(state);
    const outcome = evaluator.evaluate(before.known, now);
    const backlog = await notifyDirectly(deps, before.backlog, outcome, now);
    state = { ...before, known: outcome.known, backlog };
  };

  return {
    step,
    state: (): WatchState => state,
    saveOwnMetrics: async (): Promise<void> =>
      saveReading(deps.db, await evaluator.readOwnMetrics(deps.clock())),
    resign: async (): Promise<void> => {
      if (state.name !== 'following') await releaseLease(deps.db, state.fence).catch(() => false);
    },
  };
};

/**
 * Evaluates the alert rules. Every process stores its metrics; the one that holds the lease evaluates the
 * rules over all of them and sends notifications. If it dies, another process continues with the same alerts.
 * During a database outage the leader continues from its in-memory state, sends notifications directly, and
 * stores them afterwards.
 */
export const openWatch = (deps: WatchDeps) => {
  /** Resolves when all deliveries started so far have succeeded or failed. */
  let deliveries = Promise.resolve();
  let runningStep: Promise<void> | undefined;
  let isClosed = false;

  // The leader sends notifications itself, because there might be no worker running; the queued job is only
  // for retries. Deliveries run in the background, so that a hanging provider does not stop evaluation or
  // metric reporting.
  const machine = openStateMachine(deps, (messages) => {
    const started = mapSettled(messages, maxConcurrentDeliveries, ({ id: messageId }) =>
      deliverMessage(deps, { messageId }, { attempt: 0 }).catch(() => {}),
    );
    deliveries = Promise.all([deliveries, started]).then(() => {});
  });

  // During a database outage an evaluation can outlast the evaluation interval. The next call then waits for
  // it instead of starting another.
  const tick = async (): Promise<void> => {
    runningStep ??= machine
      .step()
      .catch((error: unknown) => deps.log.error({ err: error }, 'alert evaluation failed; will retry'))
      .finally(() => {
        runningStep = undefined;
      });
    await runningStep;
    await deliveries;
  };

  return {
    /**
     * Runs one evaluation and waits for its deliveries. Call it every `evaluationIntervalMs`, even if the
     * last call is pending. Never throws.
     */
    tick,
    /** Stores this process's metrics immediately, even if an evaluation is running, then evaluates again. Never throws. */
    refresh: async (): Promise<void> => {
      // Ignore a failure to store the metrics, because the next evaluation stores them too.
      await machine.saveOwnMetrics().catch(() => {});
      await runningStep;
      // Do not evaluate the rules after `close`: that would reacquire the lease that `close` released.
      if (!isClosed) await tick();
    },
    /** Whether this process evaluates the rules without the database. */
    isIsolated: (): boolean => machine.state().name === 'isolated',
    /** Resolves the alerts that only this process knows. No evaluation may follow. */
    resolveUnstored: async (): Promise<void> => {
      isClosed = true;
      await runningStep;

      const state = machine.state();
      if (state.name === 'isolated') await resolveUnstored(deps, state);
    },
    close: async (): Promise<void> => {
      isClosed = true;
      await runningStep;
      await machine.resign();
      await deliveries;
    },
  };
};
