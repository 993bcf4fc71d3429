import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { mapSettled, openSerialQueue } from '../../platform/concurrency.ts';
import type { Log } from '../../platform/log.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { newId } from '../../shared/ids.ts';
import { retryOrders } from '../assembly/assembly.ts';
import type { OrderSnapshot } from '../judge/snapshot.ts';
import type { Cause } from '../lifecycle/recheck-rules.ts';
import { type RecheckDeps, recheckOrder, recheckSnapshot } from '../recheck/recheck.ts';
import { markAffectedOrders } from '../store/affected-orders.ts';
import { loadSnapshot } from '../store/load-snapshot.ts';
import { claimRechecks, postponeRecheck, postponeUndecided } from '../store/recheck-queue.ts';
import { sharingResponses } from './shared-responses.ts';
import { checkEarlierDecisions } from './upgrade.ts';

export type FollowDeps = RecheckDeps & { log: Log };

/** A round is large only after a quick one, so that a slow partner or a large company does not delay the next change. */
const ordersPerRound = { small: 16, large: 128 };
const quickRoundMs = 1_000;
const idleMs = 400;

/** Runs two steps at a time, so that a large change leaves connections and CPU to other work. */
const openThrottle = (): NonNullable<RecheckDeps['throttle']> => {
  let next = openSerialQueue();
  let other = openSerialQueue();

  return (step) => {
    [next, other] = [other, next];
    // The pause lets PostgreSQL write the first orders while the others are judged.
    return next(() => nextTurn().then(step));
  };
};

/** The assembly job decides an undecided order, and ignores evidence from before it was queued for a recheck. */
const followUndecided = ({ db, jobs, clock }: FollowDeps, orderKey: string): Promise<void> =>
  transaction(db, async (tx) => {
    const waiting = await postponeUndecided(tx, orderKey);
    if (waiting) await retryOrders(jobs, tx, [waiting], clock());
  });

/** Whether an order uses a limit per period, and is queued although its powers have not changed. */
const isQueuedForLimit = ({ signing }: OrderSnapshot): boolean =>
  signing.chargedAt !== null && !signing.isChanged && !signing.hold;

/** Rechecks orders together: they share their statements, and the responses of the sources. */
const recheckBatch = async (deps: FollowDeps, orderKeys: readonly string[]): Promise<void> => {
  const loads = orderKeys.map((orderKey) => loadSnapshot(deps.db, { orderKey }));
  const limited = (await Promise.allSettled(loads))
    .flatMap((load) => (load.status === 'fulfilled' && load.value ? [load.value] : []))
    .filter(isQueuedForLimit)
    .sort((one, other) => Number(one.signing.chargedAt) - Number(other.signing.chargedAt))
    .map(({ order }) => order.orderKey);

  const throttled = { ...deps, throttle: openThrottle() };
  const sharing = { ...throttled, partners: sharingResponses(deps.partners) };

  const recheck = async (orderKey: string, cause: Cause): Promise<void> => {
    const requestId = newId('req', deps.clock());
    const occasion = { author: 'lastro', requestId, cause };

    try {
      const snapshot = await loads[orderKeys.indexOf(orderKey)];
      if (!snapshot?.signing.isDecided) {
        await throttled.throttle(() => followUndecided(deps, orderKey));
        return;
      }

      const result = await recheckSnapshot(sharing, snapshot, occasion);
      if (result === 'stale') await recheckOrder(throttled, orderKey, occasion);
    } catch (err) {
      deps.log.error({ err, orderKey, requestId }, 'could not check an order against its source; retrying');
      await postponeRecheck(deps.db, orderKey);
    }
  };

  const others = orderKeys.filter((orderKey) => !limited.includes(orderKey));
  await mapSettled(others, orderKeys.length, (orderKey) => recheck(orderKey, 'change'));

  // These run oldest first, because the allowance that an older order releases may leave room for a newer one.
  for (const orderKey of limited) await recheck(orderKey, 'limit');
};

/**
 * Runs one round: marks the orders affected by new changes, and rechecks up to `limit` due orders.
 * @returns whether more work may be waiting
 */
export const followChanges = async (deps: FollowDeps, limit = ordersPerRound.small): Promise<boolean> => {
  const hasMoreChanges = await markAffectedOrders(deps.db);
  const orderKeys = await claimRechecks(deps.db, limit);

  await recheckBatch(deps, orderKeys);
  return hasMoreChanges || orderKeys.length > 0;
};

/** Repeats hourly, because a partner may be down. */
const watchUpgrade = async (deps: FollowDeps, signal: AbortSignal): Promise<void> => {
  while (!signal.aborted) {
    await checkEarlierDecisions(deps, signal).catch((err: unknown) =>
      deps.log.warn({ err }, 'could not look for orders of earlier releases; retrying in an hour'),
    );
    await sleep(3_600_000, undefined, { signal }).catch(() => {});
  }
};

const pollChanges = async (deps: FollowDeps, signal: AbortSignal): Promise<void> => {
  let limit = ordersPerRound.small;
  while (!signal.aborted) {
    const began = performance.now();
    const pauseMs = await followChanges(deps, limit).then(
      (hasMore) => (hasMore ? 0 : idleMs),
      (error: unknown) => {
        deps.log.warn({ err: error }, 'could not look for changed mandates; retrying');
        return 5 * idleMs;
      },
    );

    const wasQuick = pauseMs === 0 && performance.now() - began < quickRoundMs;
    limit = wasQuick ? ordersPerRound.large : ordersPerRound.small;
    await sleep(pauseMs, undefined, { signal }).catch(() => {});
  }
};

/**
 * Processes mandate and partner changes until `close` is called. It polls, because the command line and
 * database triggers record changes without the job system.
 */
export const watchChanges = (deps: FollowDeps): { close: () => Promise<void> } => {
  const stopping = new AbortController();
  const running = pollChanges(deps, stopping.signal);
  const upgrading = watchUpgrade(deps, stopping.signal);

  return {
    close: async () => {
      stopping.abort();
      await Promise.all([running, upgrading]);
    },
  };
};
