import { prepared, type Tx } from '../../platform/postgres/pool.ts';
import type { Actor } from '../model.ts';

const recordSql = prepared(
  'orders.event',
  `WITH envelope AS (
     UPDATE envelopes SET data_atualizacao = $3, atualizado_por = $4 WHERE envelope_id = $1
   ), evento AS (
     INSERT INTO eventos_envelope (envelope_id, tipo_evento, data_evento, autor, detalhe) VALUES ($1, $2, $3, $4, $5)
   )
   INSERT INTO trilha_auditoria (quando, quem, acao, recurso, area_id, requisicao) VALUES ($3, $4, $6, $1, $7, $8)`,
);

type Entry = Actor & { type: string; action: string; at: Date; detail: object };

/**
 * Records something that leaves an order's state as it is, such as a reminder: in its timeline, its `updatedAt` and
 * the audit trail. `detail` goes to the timeline only.
 */
export const recordEvent = async (
  tx: Tx,
  { orderKey, areaId }: { orderKey: string; areaId: string },
  { type, action, at, detail, author, requestId }: Entry,
): Promise<void> => {
  await tx.query(recordSql([orderKey, type, at, author, detail, action, areaId, requestId]));
};
