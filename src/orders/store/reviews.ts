import type { Tx } from '../../platform/postgres/pool.ts';
import type { ReviewRecord } from '../decide/review/records.ts';
import type { BoundResolution } from '../decide/review/resolution.ts';
import type { Review } from '../decide/review/schema.ts';

/** SQL for the review records of order `e`, oldest first, as a JSON array. */
export const reviewRecordsSql = `to_json(ARRAY(
  SELECT json_build_object('id', r.revisao_id, 'orderKey', r.envelope_id, 'reviewer', r.autor,
    'reviewedAt', to_char(r.data_revisao AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"'),
    'reason', r.motivo, 'evidence', r.evidencia, 'document', to_jsonb(r)->'documento',
    'settlements', ARRAY(SELECT s - '{cpf,name,email,phone}'::text[] FROM jsonb_array_elements(r.acertos) s))
  FROM revisoes r WHERE r.envelope_id = e.envelope_id ORDER BY r.revisao_id))`;

/**
 * Stores a review. Returns false and stores nothing if the order is not waiting, for example because it was
 * decided or cancelled since it was read. An order on hold is marked for a recheck.
 */
export const insertReview = async (
  tx: Tx,
  review: Pick<Review, 'reason' | 'evidence'> & {
    settlements: readonly BoundResolution[];
    document: ReviewRecord['document'];
    id: string;
    orderKey: string;
    areaId: string;
    author: string;
    at: Date;
    requestId: string;
  },
): Promise<boolean> => {
  const { rows } = await tx.query(
    `WITH aberto AS (
       UPDATE envelopes SET conferencias = conferencias + 1, data_atualizacao = $7, atualizado_por = $3
       WHERE envelope_id = $2 AND status_envelope IN ('em_processamento', 'concluido') AND motivo_espera IS NOT NULL
       RETURNING status_envelope
     ), suspenso AS (
       INSERT INTO reconferencias (envelope_id) SELECT $2 FROM aberto WHERE status_envelope = 'concluido'
       ON CONFLICT (envelope_id) DO UPDATE SET tentar_em = excluded.tentar_em
     ), revisao AS (
       INSERT INTO revisoes (revisao_id, envelope_id, autor, motivo, evidencia, acertos, data_revisao, documento)
       SELECT $1, $2, $3, $4, $5, $6, $7, $10 FROM aberto
     ), subjects AS (
       DELETE FROM review_subjects WHERE envelope_id = $2
     ), trilha AS (
       INSERT INTO trilha_auditoria (quando, quem, acao, recurso, area_id, requisicao, detalhe)
       SELECT $7, $3, 'order.review', $2, $9, $8, json_build_object('review', $1::text)::text FROM aberto
     ), evento AS (
       INSERT INTO eventos_envelope (envelope_id, tipo_evento, data_evento, autor, detalhe)
       SELECT $2, 'reviewed', $7, $3, jsonb_build_object('review', $1::text, 'reason', $4::text) FROM aberto
     )
     SELECT FROM aberto`,
    [
      review.id,
      review.orderKey,
      review.author,
      review.reason,
      review.evidence,
      JSON.stringify(review.settlements),
      review.at,
      review.requestId,
      review.areaId,
      review.document,
    ],
  );
  return rows.length > 0;
};
