import { setTimeout as sleep } from 'node:timers/promises';
import type { Log } from '../../platform/log.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { newId } from '../../shared/ids.ts';
import { retryOrders } from '../assembly/assembly.ts';
import { type RevalidationDeps, revalidate } from '../recheck/recheck.ts';
import { markAffectedOrders } from '../store/affected-orders.ts';
import { postponeRecheck } from '../store/recheck-queue.ts';
import { checkEarlierDecisions } from './upgrade.ts';

export type FollowDeps = RevalidationDeps & { log: Log };

/** Orders checked at once by a process. Few, so that a large change leaves connections and CPU to other work. */
const concurrency = 2;
const ordersPerRound = 16;
const idleMs = 400;

type Claimed = { orderKey: string; isDecided: boolean };

/**
 * Leases, for one minute, the next orders whose recheck is due. If the process dies, they become due again.
 */
const claimSql = `
  UPDATE reconferencias r SET tentar_em = now() + interval '1 minute' WHERE envelope_id = ANY (ARRAY(
    SELECT envelope_id FROM reconferencias WHERE tentar_em <= now() ORDER BY posicao LIMIT ${ordersPerRound} FOR UPDATE SKIP LOCKED))
  RETURNING envelope_id AS "orderKey",
    (SELECT decidido_em IS NOT NULL FROM envelopes e WHERE e.envelope_id = r.envelope_id) AS "isDecided"`;

/**
 * Handles a mandate or partner change that affects an undecided order. The assembly job decides the order,
 * ignoring evidence from before it was marked for a recheck. A waiting order is retried twice, because an
 * attempt that began before the change can still write its result and invalidate the first retry. Any other
 * order stays marked until it is decided.
 */
const followUndecided = ({ db, jobs, clock }: FollowDeps, orderKey: string): Promise<void> =>
  transaction(db, async (tx) => {
    const { rows } = await tx.query<{ envelope_id: string; tentativas: number; isDone: boolean }>(
      `SELECT envelope_id, e.tentativas, r.tentativas >= 2 AND e.data_atualizacao > r.marcada_em AS "isDone"
       FROM reconferencias r JOIN order_states e USING (envelope_id)
       WHERE envelope_id = $1 AND e.wait_reason IS NOT NULL AND e.decidido_em IS NULL FOR UPDATE OF r`,
      [orderKey],
    );
    if (rows[0]?.isDone)
      return void (await tx.query('DELETE FROM reconferencias WHERE envelope_id = $1', [orderKey]));
    if (rows.length > 0) await retryOrders(jobs, tx, rows, clock());
    await tx.query(
      `UPDATE reconferencias SET tentativas = tentativas + 1,
         tentar_em = now() + make_interval(secs => least(60, 1 + tentativas / 5)) WHERE envelope_id = $1`,
      [orderKey],
    );
  });

const follow = async (deps: FollowDeps, { orderKey, isDecided }: Claimed): Promise<void> => {
  const requestId = newId('req', deps.clock());
  try {
    if (isDecided) await revalidate(deps, orderKey, { author: 'lastro', requestId, cause: 'change' });
    else await followUndecided(deps, orderKey);
  } catch (error) {
    deps.log.error(
      { err: error, orderKey, requestId },
      'could not check an order against its source; retrying',
    );
    await postponeRecheck(deps.db, orderKey);
  }
};

/**
 * Runs one round: marks the orders affected by new changes, and rechecks a batch of due orders.
 * @returns whether more work may be waiting
 */
export const followChanges = async (deps: FollowDeps): Promise<boolean> => {
  const hasMoreChanges = await markAffectedOrders(deps.db);
  const { rows } = await deps.db.query<Claimed>(claimSql);
  const remaining = rows.values();
  await Promise.all(
    Array.from({ length: concurrency }, async () => {
      for (const order of remaining) await follow(deps, order);
    }),
  );
  return hasMoreChanges || rows.length > 0;
};

/** Repeats hourly, because a partner may be down, and an earlier release may still decide orders during a deployment. */
const watchUpgrade = async (deps: FollowDeps, signal: AbortSignal): Promise<void> => {
  while (!signal.aborted) {
    await checkEarlierDecisions(deps, signal).catch((err: unknown) =>
      deps.log.warn({ err }, 'could not look for orders of earlier releases; retrying in an hour'),
    );
    await sleep(3_600_000, undefined, { signal }).catch(() => {});
  }
};

/**
 * Processes mandate and partner changes until `close` is called. It polls, because the command line and
 * database triggers record changes without the job system.
 */
export const watchChanges = (deps: FollowDeps): { close: () => Promise<void> } => {
  const stopping = new AbortController();
  const { signal } = stopping;
  const running = (async () => {
    while (!signal.aborted) {
      const pauseMs = await followChanges(deps).then(
        (hasMore) => (hasMore ? 0 : idleMs),
        (error: unknown) => {
          deps.log.warn({ err: error }, 'could not look for changed mandates; retrying');
          return 5 * idleMs;
        },
      );
      await sleep(pauseMs, undefined, { signal }).catch(() => {});
    }
  })();
  const upgrading = watchUpgrade(deps, signal);

  return {
    close: async () => {
      stopping.abort();
      await Promise.all([running, upgrading]);
    },
  };
};
