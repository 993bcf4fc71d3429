import { type OutboxDeps, postMessage } from '../../platform/messaging/outbox.ts';
import { prepared, type Tx } from '../../platform/postgres/pool.ts';
import { messageOf } from '../lifecycle/messages.ts';
import { notificationQueue } from '../lifecycle/notification-queue.ts';
import type { OrderState } from '../lifecycle/states.ts';
import { type Lifecycle, type OrderEvent, transition } from '../lifecycle/transitions.ts';
import type { Actor, OpenOrder } from '../model.ts';
import { releaseLimits } from './limits.ts';

export type LifecycleDeps = OutboxDeps & { clock: () => Date };

export type LockedOrder = Lifecycle & { orderKey: string };

const outcomeInTable: Partial<Record<OrderState, string>> = {
  signed: 'assinada',
  withdrawn: 'retirada',
  expired: 'expirada',
};

// A hold caused by an upgrade stops the signing clock: the order has no deadline, and the hold keeps the time that is left.
const secondsLeftSql = `CASE WHEN t.hold ? 'isFromUpgrade' THEN coalesce((suspensao->>'secondsLeft')::numeric,
  CASE WHEN prazo_assinatura > $2 THEN extract(epoch FROM prazo_assinatura - $2::timestamptz) END) END`;

// Assigning `desfecho_assinatura`, even unchanged, fires the trigger that queues the order for the lake.
const storeSql = prepared(
  'orders.transition',
  `WITH envelope AS (
     UPDATE envelopes SET data_atualizacao = $2, atualizado_por = $3, conferencias = conferencias + 1,
       desfecho_assinatura = t.outcome, desfecho_em = coalesce(t."endedAt", desfecho_em),
       suspensao = t.hold || jsonb_strip_nulls(jsonb_build_object('secondsLeft', ${secondsLeftSql})),
       prazo_assinatura = CASE WHEN ${secondsLeftSql} IS NULL
         THEN coalesce(prazo_assinatura, $2::timestamptz + make_interval(secs => (suspensao->>'secondsLeft')::float8)) END,
       contradita_em = t."contradictedAt", vence_em = t."lapsesAt",
       decisao_suspensa = CASE WHEN t."keepsParties" THEN decisao_suspensa ELSE t."heldParties" END,
       motivo_espera = CASE t.hold->>'reason' WHEN 'needs_review' THEN 'needs_review' END, parceiro_esperado = NULL,
       status_envelope = CASE WHEN t.failure IS NULL THEN status_envelope ELSE 'falha' END,
       motivo_falha = t.failure, decidido_em = coalesce(decidido_em, $2),
       excluir_em = CASE WHEN t.failure IS NULL THEN excluir_em
         ELSE $2::timestamptz + make_interval(days => (parametros->>'draftRetentionDays')::int) END
     FROM json_to_record($5) AS t (outcome text, "endedAt" timestamptz, hold jsonb, "contradictedAt" timestamptz,
       "lapsesAt" timestamptz, "keepsParties" boolean, "heldParties" json, failure text, entry jsonb)
     WHERE envelope_id = $1
     RETURNING envelope_id, area_id, pedido, parametros, t.entry
   ), evento AS (
     INSERT INTO eventos_envelope (envelope_id, tipo_evento, data_evento, autor, detalhe)
     SELECT envelope_id, entry->>'type', $2, $3, coalesce(entry->'detail', '{}') FROM envelope WHERE entry IS NOT NULL
   ), trilha AS (
     INSERT INTO trilha_auditoria (quando, quem, acao, recurso, area_id, requisicao)
     SELECT $2, $3, entry->>'action', envelope_id, area_id, $4 FROM envelope WHERE entry IS NOT NULL
   )
   SELECT area_id AS "areaId", pedido AS request, (parametros->>'notifyParticipants')::boolean AS notifies FROM envelope`,
);

type Stored = Pick<OpenOrder, 'areaId' | 'request'> & { notifies: boolean };

/**
 * Applies an event to an order that `tx` has locked. It stores the next state with `updatedAt`, the timeline entry,
 * the audit row, the message and the follow-up jobs. First decisions are stored in batches instead, by
 * `assembly/outcome.ts`.
 * @returns the order afterwards, which is unchanged if the event does nothing in its state
 */
export const applyEvent = async (
  deps: LifecycleDeps,
  tx: Tx,
  order: LockedOrder,
  event: Exclude<OrderEvent, { type: 'waiting' | 'decided' }>,
  { author, requestId, at = deps.clock() }: Actor & { at?: Date },
): Promise<LockedOrder> => {
  const { orderKey } = order;
  const change = transition(order, event, at);
  if (!change) return order;

  const { next, entry, ending, failure, heldParties, notices } = change;
  const columns = {
    ...next,
    outcome: outcomeInTable[next.orderState],
    endedAt: ending?.at,
    keepsParties: heldParties === undefined,
    heldParties,
    failure,
    entry,
  };
  const { rows } = await tx.query<Stored>(storeSql([orderKey, at, author, requestId, columns]));
  const { areaId, request, notifies } = rows[0] as Stored;

  const message = messageOf({ orderKey, areaId, request }, next.orderState, change.message, at);
  if (message) await postMessage(deps, tx, { ...message, callbackUrl: request.callbackUrl ?? null });
  if (ending) await releaseLimits(tx, orderKey, ending.charged);
  if (notices && notifies)
    await deps.jobs.enqueue(tx, notificationQueue, {
      orderKey,
      requestId,
      ...(notices !== 'pending' && { ended: notices }),
    });

  return { ...next, orderKey };
};
