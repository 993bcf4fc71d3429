import type { Pool } from 'pg';
import type { Jobs } from '../../platform/jobs/jobs.ts';
import { batch } from '../../platform/postgres/batches.ts';
import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { newId } from '../../shared/ids.ts';
import { releaseLimits } from '../assembly/limit-charges.ts';
import { postOrderMessage } from '../assembly/messages.ts';
import { notificationQueue } from '../assembly/notification.ts';
import type { Actor } from '../model.ts';
import {
  type FinalState,
  hasPendingSignatureSql,
  isInStateSql,
  outcomeInTable,
  type WithdrawalCause,
} from './state.ts';

export type CloseDeps = {
  db: Pool;
  jobs: Pick<Jobs, 'enqueue'>;
  clock: () => Date;
  sqsUrl?: string | undefined;
};

export type Ending =
  | {
      state: 'signed';
      at: Date;
      signatures: { person: string; document: string; signedAt: string }[];
      /** The people whose period limits this order still counts against. */
      charged: readonly string[];
    }
  | { state: 'withdrawn'; cause: WithdrawalCause; reason: string | null }
  | { state: 'expired'; at: Date };

const actions: Record<FinalState, string> = {
  signed: 'order.signed',
  withdrawn: 'order.withdraw',
  expired: 'order.expire',
};

/** Appends to an order's timeline and to the audit trail. `detail` goes to the timeline only. */
export const recordEvent = async (
  tx: Tx,
  { orderKey, areaId }: { orderKey: string; areaId: string },
  {
    type,
    action,
    at,
    detail,
    author,
    requestId,
  }: Actor & { type: string; action: string; at: Date; detail: object },
): Promise<void> => {
  await tx.query(
    `INSERT INTO eventos_envelope (envelope_id, tipo_evento, data_evento, autor, detalhe) VALUES ($1, $2, $3, $4, $5)`,
    [orderKey, type, at, author, detail],
  );
  await recordAudit(tx, { at, by: author, action, resource: orderKey, areaId, requestId });
};

/**
 * Ends an order that awaits signatures, with its event, audit row and message. Withdrawal and expiry also release its
 * limits and notify the signers. Everything depends on one conditional update, so it happens exactly once.
 * @returns false if the order no longer awaits signatures
 */
export const closeSigning = async (
  deps: CloseDeps,
  tx: Tx,
  orderKey: string,
  ending: Ending,
  actor: Actor,
): Promise<boolean> => {
  const at = deps.clock();
  const { state, charged, ...fields } = { charged: [], ...ending };
  const { at: endedAt, ...detail } = { at, ...fields };
  const { rows } = await tx.query<{ areaId: string; callbackUrl: string | null; notifies: boolean }>(
    `UPDATE envelopes SET desfecho_assinatura = $2, desfecho_em = $3, data_atualizacao = $4, atualizado_por = $5
     WHERE envelope_id = $1 AND ${isInStateSql('awaiting_signatures')}
     RETURNING area_id AS "areaId", pedido->>'callbackUrl' AS "callbackUrl",
       (parametros->>'notifyParticipants')::boolean AS notifies`,
    [orderKey, outcomeInTable[state], endedAt, at, actor.author],
  );
  const [order] = rows;
  if (!order) return false;
  const { areaId, callbackUrl } = order;
  const event =
    ending.state === 'withdrawn' && ending.cause === 'not_signed'
      ? { type: 'not_signed', action: 'order.not_signed', detail: {} }
      : { type: state, action: actions[state], detail: state === 'withdrawn' ? detail : {} };
  await recordEvent(tx, { orderKey, areaId }, { ...event, ...actor, at });
  const id = newId('msg', at);
  const type = `envelope.${state}`;
  const body = JSON.stringify({ type, id, orderKey, areaId, signingState: state, ...detail, endedAt });
  await postOrderMessage(deps, tx, { id, type, orderKey, areaId, body, at, callbackUrl });
  await releaseLimits(tx, orderKey, charged);
  if (ending.state !== 'signed' && order.notifies)
    await deps.jobs.enqueue(tx, notificationQueue, {
      orderKey,
      requestId: actor.requestId,
      ended: `order_${ending.state}`,
    });
  return true;
};

/**
 * Expires orders whose signing deadline has passed, in small transactions. One with a signature that is still being
 * checked waits for the result.
 * @param orderKey only this order
 * @returns how many expired
 */
export const expireOverdue = async (deps: CloseDeps, orderKey: string | null = null): Promise<number> => {
  const now = deps.clock();
  let expired = 0;
  for (let found = batch; found === batch; expired += found)
    found = await transaction(deps.db, async (tx) => {
      const { rows } = await tx.query<{ key: string; deadline: Date }>(
        `SELECT envelope_id AS key, prazo_assinatura AS deadline FROM envelopes e
         WHERE prazo_assinatura <= $1 AND desfecho_assinatura IS NULL AND ($2::text IS NULL OR envelope_id = $2)
           AND NOT ${hasPendingSignatureSql}
         ORDER BY prazo_assinatura LIMIT ${batch} FOR NO KEY UPDATE ${orderKey === null ? 'SKIP LOCKED' : ''}`,
        [now, orderKey],
      );
      for (const { key, deadline } of rows)
        await closeSigning(
          deps,
          tx,
          key,
          { state: 'expired', at: deadline },
          { author: 'lastro', requestId: newId('req', now) },
        );
      return rows.length;
    });
  return expired;
};
