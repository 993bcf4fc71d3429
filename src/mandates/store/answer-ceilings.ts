import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { awaitsSecondPersonSql, reviewedCentsSql } from './answers.ts';

/**
 * The stored answers of a review whose reviewer asked to reuse them for amounts above that of the reviewed
 * order. That higher limit (the ceiling) awaits a second person's approval.
 */
export type OpenCeiling = {
  reviewId: string;
  orderKey: string;
  areaId: string;
  reviewer: { id: string; name: string | null };
  reviewedCents: number;
  /**
   * The maximum order amount, in cents, up to which the reviewer asked to reuse the answers; null for no
   * limit.
   */
  upToCents: number | null;
  validTo: string;
  contractId: string | null;
  reason: string;
  evidence: string;
  answers: {
    id: string;
    party: string;
    power: string;
    kind: string;
    outcome: string | null;
    text: string | null;
    /** The answer as it was stored, with the ids of people and groups. */
    settlement: unknown;
  }[];
};

const maxListed = 200;

/**
 * Lists the reviews in `areas` (null for all areas) whose amount limit for reusing their answers awaits a
 * second person's approval, oldest first.
 */
export const listOpenCeilings = async (
  db: Db,
  { areas, at }: { areas: readonly string[] | null; at: Date },
): Promise<OpenCeiling[]> => {
  const { rows } = await db.query<Omit<OpenCeiling, 'validTo'> & { validTo: Date }>(
    `SELECT r.revisao_id AS "reviewId", r.envelope_id AS "orderKey", r.area_id AS "areaId",
       json_build_object('id', r.revisor, 'name', u.nome) AS reviewer, ${reviewedCentsSql}::float8 AS "reviewedCents",
       r.teto_centavos::float8 AS "upToCents", r.valida_ate AS "validTo", r.contrato_id AS "contractId",
       v.motivo AS reason, v.evidencia AS evidence,
       json_agg(json_build_object('id', r.resposta_id, 'party', r.parte, 'power', r.poder, 'kind', r.acerto->'kind',
         'outcome', r.acerto->'outcome', 'text', r.acerto->'text', 'settlement', r.acerto) ORDER BY r.resposta_id) AS answers
     FROM respostas_revisao r JOIN envelopes e USING (envelope_id) JOIN revisoes v USING (revisao_id)
       LEFT JOIN usuarios_portal u ON u.usuario_id = r.revisor
     WHERE r.valida_ate > $2 AND r.revogada_em IS NULL AND ${awaitsSecondPersonSql}
       AND ($1::text[] IS NULL OR r.area_id = ANY ($1))
     GROUP BY 1, 2, 3, r.revisor, u.nome, 5, 6, 7, 8, 9, 10 ORDER BY 1 LIMIT ${maxListed}`,
    [areas, at],
  );
  return rows.map((row) => ({ ...row, validTo: row.validTo.toISOString() }));
};

/**
 * Records a second person's approval of the maximum order amount up to which a review's stored answers may be
 * reused. The caller must roll back if the approver (`by`) is the reviewer. Returns undefined if the review
 * has no valid stored answer in `areas`. `changed` is false if there was nothing left to approve.
 */
export const approveCeiling = async (
  tx: Tx,
  { reviewId, areas, by, at }: { reviewId: string; areas: readonly string[] | null; by: string; at: Date },
): Promise<{ orderKey: string; areaId: string; reviewer: string; changed: boolean } | undefined> => {
  const { rows } = await tx.query<{ orderKey: string; areaId: string; reviewer: string; changed: boolean }>(
    `WITH kept AS (
       SELECT r.resposta_id, r.envelope_id, r.area_id, r.revisor FROM revisoes v JOIN respostas_revisao r USING (envelope_id, revisao_id)
       WHERE v.revisao_id = $1 AND r.valida_ate > $4 AND r.revogada_em IS NULL AND ($2::text[] IS NULL OR r.area_id = ANY ($2))
     ), approved AS (
       UPDATE respostas_revisao r SET teto_aprovado_por = $3 FROM envelopes e
       WHERE e.envelope_id = r.envelope_id AND r.resposta_id IN (SELECT resposta_id FROM kept)
         AND ${awaitsSecondPersonSql} RETURNING 1
     )
     SELECT envelope_id AS "orderKey", area_id AS "areaId", revisor AS reviewer, EXISTS (SELECT FROM approved) AS changed
     FROM kept LIMIT 1`,
    [reviewId, areas, by, at],
  );
  return rows[0];
};
