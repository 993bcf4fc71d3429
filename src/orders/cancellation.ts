import type { OutboxDeps } from '../platform/messaging/outbox.ts';
import type { Tx } from '../platform/postgres/pool.ts';
import { newId } from '../shared/ids.ts';
import { messageOfEnd, postOrderMessage } from './assembly/messages.ts';

type EndedOrder = {
  order: { orderKey: string; areaId: string };
  reason: 'cancelada' | 'abandoned';
  author: string;
  requestId: string;
};

/**
 * Ends an undecided order as cancelled or abandoned, and posts the message that announces it. Decided orders
 * are unchanged. Returns whether the order was still undecided.
 */
export const endWithoutVerdict = async (
  { clock, ...outbox }: OutboxDeps & { clock: () => Date },
  tx: Tx,
  { order, reason, author, requestId }: EndedOrder,
): Promise<boolean> => {
  const at = clock();
  const [event, action] =
    reason === 'cancelada' ? ['cancelled', 'order.cancel'] : ['abandoned', 'order.abandon'];
  const { rows } = await tx.query<{ callback: string | null }>(
    `WITH terminada AS (
       UPDATE envelopes SET status_envelope = 'falha', motivo_falha = $2, coro_completo = NULL, motivo_espera = NULL,
         parceiro_esperado = NULL, data_atualizacao = $3, atualizado_por = $4, decidido_em = $3,
         excluir_em = $3::timestamptz + make_interval(days => (parametros->>'draftRetentionDays')::int)
       WHERE envelope_id = $1 AND status_envelope IN ('rascunho', 'em_processamento')
       RETURNING envelope_id, area_id, pedido->>'callbackUrl' AS callback
     ), trilha AS (
       INSERT INTO trilha_auditoria (quando, quem, acao, recurso, area_id, requisicao)
       SELECT $3, $4, $5, envelope_id, area_id, $6 FROM terminada
     ), evento AS (
       INSERT INTO eventos_envelope (envelope_id, tipo_evento, data_evento, autor)
       SELECT envelope_id, $7, $3, $4 FROM terminada
     )
     SELECT callback FROM terminada`,
    [order.orderKey, reason, at, author, action, requestId, event],
  );
  const [row] = rows;
  if (!row) return false;
  const message = messageOfEnd({ id: newId('msg', at), order, reason, at });
  await postOrderMessage(outbox, tx, { ...message, callbackUrl: row.callback });
  return true;
};
