import type { Pool } from 'pg';
import { batch } from '../../platform/postgres/batches.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { newId } from '../../shared/ids.ts';
import type { OrderHead } from '../judge/change.ts';
import { headColumns } from './signing.ts';
import { applyEvent, type LifecycleDeps } from './write-change.ts';

type Deps = LifecycleDeps & { db: Pool };

/** SQL condition: order `e` has a signature that may still complete it, so it must not expire. */
const hasPendingSignatureSql = `EXISTS (SELECT FROM assinaturas a WHERE a.envelope_id = e.envelope_id
  AND (a.motivo_recusa = 'unconfirmed' OR (a.motivo_recusa IS NULL AND e.recorded_hold->>'reason' <> 'no_quorum')
    OR e.changed_at IS NOT NULL) OFFSET 0)`;

/** The events that the passage of time causes: the column with their instant, and the orders that they apply to. */
const timers = {
  expired: { column: 'prazo_assinatura', condition: `NOT ${hasPendingSignatureSql}` },
  outdated: { column: 'vence_em', condition: `recorded_state = 'outdated'` },
};

const applyDue = async (deps: Deps, type: keyof typeof timers, orderKey: string | null): Promise<number> => {
  const { column, condition } = timers[type];
  const now = deps.clock();

  let applied = 0;
  for (let found = batch; found === batch; applied += found)
    found = await transaction(deps.db, async (tx) => {
      const { rows } = await tx.query<OrderHead & { dueAt: Date }>(
        `SELECT ${headColumns}, ${column} AS "dueAt" FROM order_states e
         WHERE ${column} <= $1 AND is_open AND ($2::text IS NULL OR envelope_id = $2) AND ${condition}
         ORDER BY ${column} LIMIT ${batch} FOR NO KEY UPDATE ${orderKey === null ? 'SKIP LOCKED' : ''}`,
        [now, orderKey],
      );

      for (const order of rows) {
        const actor = { author: 'lastro', requestId: newId('req', now) };
        await applyEvent(deps, tx, order, { type, endedAt: order.dueAt }, actor);
      }
      return rows.length;
    });
  return applied;
};

/**
 * Expires orders whose signing deadline has passed, in small transactions. One with a signature that is still being
 * checked waits for the result.
 * @param orderKey only this order
 * @returns how many expired
 */
export const expireOverdue = (deps: Deps, orderKey: string | null = null): Promise<number> =>
  applyDue(deps, 'expired', orderKey);

/** Announces, once, each open order in whose decision a term or rule has since begun or ended. Returns how many. */
export const announceOutdated = (deps: Deps): Promise<number> => applyDue(deps, 'outdated', null);
