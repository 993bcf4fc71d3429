import type { Tx } from '../../platform/postgres/pool.ts';
import { newId } from '../../shared/ids.ts';
import { postOrderMessage } from '../assembly/messages.ts';
import type { Actor } from '../model.ts';
import type { StoredParty } from '../view/stored-parties.ts';
import { type CloseDeps, recordEvent } from './close.ts';
import type { SigningRow, StoredHold } from './state.ts';

const announce = (
  deps: CloseDeps,
  tx: Tx,
  order: SigningRow,
  type: string,
  fields: object,
): Promise<void> => {
  const { orderKey, areaId, callbackUrl, state: signingState } = order;
  const at = deps.clock();
  const id = newId('msg', at);
  const body = JSON.stringify({ type, id, orderKey, areaId, signingState, ...fields });
  return postOrderMessage(deps, tx, { id, type, orderKey, areaId, body, at, callbackUrl });
};

/**
 * Puts a locked order on hold, or updates its hold. A change of hold reason records an event and posts a
 * message. @param parties the decision to show during the hold; null shows the last decision with a quorum;
 * undefined changes nothing
 */
export const holdOrder = async (
  deps: CloseDeps,
  tx: Tx,
  order: SigningRow,
  { parties, ...hold }: Omit<StoredHold, 'since'> & { parties: StoredParty[] | null | undefined },
  actor: Actor,
): Promise<void> => {
  const at = deps.clock();
  const { reason, failureReason } = hold;
  const since = order.hold?.since ?? at.toISOString();
  await tx.query(
    `UPDATE envelopes SET suspensao = $2, decisao_suspensa = CASE WHEN $3 THEN $4::json ELSE decisao_suspensa END,
       motivo_espera = $5, data_atualizacao = $6, atualizado_por = $7 WHERE envelope_id = $1`,
    [
      order.orderKey,
      { ...hold, since },
      parties !== undefined,
      parties ? JSON.stringify(parties) : null,
      reason === 'needs_review' ? reason : null,
      at,
      actor.author,
    ],
  );
  if (order.hold?.reason === reason && order.hold.failureReason === failureReason) return;
  const detail = { reason, failureReason };
  await recordEvent(tx, order, { type: 'held', action: 'order.hold', at, detail, ...actor });
  await announce(deps, tx, order, 'envelope.held', { ...detail, heldAt: since });
};

/** Takes a locked order off hold. The caller stores the decision that reopens it. */
export const releaseHold = async (tx: Tx, { orderKey, hold }: SigningRow): Promise<void> => {
  if (!hold) return;
  await tx.query(
    'UPDATE envelopes SET suspensao = NULL, decisao_suspensa = NULL, motivo_espera = NULL WHERE envelope_id = $1',
    [orderKey],
  );
};

/**
 * Sets or clears the flag that marks a signed order as contradicted: data recorded later shows that its
 * signatures were insufficient.
 */
export const flagContradiction = async (
  deps: CloseDeps,
  tx: Tx,
  order: SigningRow,
  isContradicted: boolean,
  actor: Actor,
): Promise<void> => {
  if (isContradicted === (order.contradictedAt !== null)) return;
  const at = deps.clock();
  const contradictedAt = isContradicted ? at : null;
  await tx.query('UPDATE envelopes SET contradita_em = $2 WHERE envelope_id = $1', [
    order.orderKey,
    contradictedAt,
  ]);
  const type = isContradicted ? 'contradicted' : 'contradiction_lifted';
  await recordEvent(tx, order, { type, action: 'order.flag', at, detail: {}, ...actor });
  await announce(deps, tx, order, 'envelope.contradicted', { contradictedAt });
};
