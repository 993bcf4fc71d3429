import type { Pool } from 'pg';
import type { Approval } from '../../partners/contract.ts';
import { aliasesSql } from '../../platform/http/same-person.ts';
import { batched } from '../../platform/postgres/coalesce.ts';
import { type Db, prepared, type Tx } from '../../platform/postgres/pool.ts';
import { newId } from '../../shared/ids.ts';

type Row = {
  parte: string;
  resposta_id: string;
  revisao_id: string;
  area_id: string;
  poder: string;
  acerto: unknown;
  documento: Approval['document'];
  revisor: string;
  nome: string | null;
  revisada_em: Date;
  valida_ate: Date;
  teto_centavos: string | null;
  contrato_id: string | null;
  teto_aprovado_por: string | null;
  revisados_centavos: string;
  reviewer_aliases: string[];
  approver_aliases: string[];
};

/**
 * SQL for the amount of the reviewed order `e`, which is the ceiling for reusing an answer without a second
 * person's approval. It is 0 for an order without an amount.
 */
export const reviewedCentsSql = 'coalesce(e.valor_centavos, 0)';

/**
 * SQL condition: the ceiling of the stored review answer `r` exceeds the reviewed amount, and no second
 * person has approved it.
 */
export const awaitsSecondPersonSql = `(r.teto_aprovado_por IS NULL AND (r.teto_centavos IS NULL OR r.teto_centavos > ${reviewedCentsSql}))`;

const keptSql = prepared(
  'mandates.kept-answers',
  `SELECT r.parte, r.resposta_id, r.revisao_id, r.area_id, r.poder, r.acerto, r.documento, r.revisor, u.nome,
     r.revisada_em, r.valida_ate, r.contrato_id, r.teto_aprovado_por, ${reviewedCentsSql} AS revisados_centavos,
     ${aliasesSql('r.revisor')} AS reviewer_aliases, ${aliasesSql('r.teto_aprovado_por')} AS approver_aliases,
     CASE WHEN ${awaitsSecondPersonSql} THEN ${reviewedCentsSql} ELSE r.teto_centavos END AS teto_centavos
   FROM respostas_revisao r JOIN envelopes e USING (envelope_id) LEFT JOIN usuarios_portal u ON u.usuario_id = r.revisor
   WHERE r.parte = ANY ($1) AND r.valida_ate > $2 AND (r.revogada_em IS NULL OR r.revogada_em > $3)
     AND ($3::timestamptz IS NULL OR r.revisada_em <= $3)
   ORDER BY r.revisada_em DESC, r.resposta_id`,
);

const ifAny = (aliases: string[]): { aliases?: string[] } => (aliases.length > 0 ? { aliases } : {});

const approvalOf = (row: Row): Approval => ({
  id: row.resposta_id,
  powers: [row.poder],
  maxCents: row.teto_centavos === null ? null : Number(row.teto_centavos),
  contractId: row.contrato_id,
  areaId: row.area_id,
  from: null,
  to: row.valida_ate.toISOString(),
  document: row.documento,
  settlement: row.acerto,
  review: row.revisao_id,
  reviewer: row.revisor,
  ...ifAny(row.reviewer_aliases),
  reviewerName: row.nome,
  reviewedAt: row.revisada_em.toISOString(),
  ...(row.teto_aprovado_por !== null && {
    raised: {
      by: row.teto_aprovado_por,
      ...ifAny(row.approver_aliases),
      fromCents: Number(row.revisados_centavos),
    },
  }),
});

/**
 * Returns the reviewers' answers about a party that later orders may reuse as approvals, newest first.
 * Expired and revoked answers are left out.
 */
export const readStoredAnswers = batched<Pool, { party: string; at: Date }, Approval[]>(async (db, asked) => {
  const { rows } = await db.query<Row>(keptSql([asked.map(({ party }) => party), asked[0]?.at, null]));
  return asked.map(({ party }) => rows.filter(({ parte }) => parte === party).map(approvalOf));
});

/** Like `readStoredAnswers`, but as of a past instant, so it includes answers that were revoked later. */
export const readStoredAnswersAsOf = async (db: Db, party: string, at: Date): Promise<Approval[]> =>
  (await db.query<Row>(keptSql([[party], at, at]))).rows.map(approvalOf);

export type ReviewAnswers = {
  review: string;
  orderKey: string;
  areaId: string;
  reviewer: string;
  at: Date;
  document: Approval['document'];
  answers: readonly { party: string; power: string; settlement: object }[];
  /**
   * The expiry date, maximum amount and contract that limit the reuse of the answers. If set, later orders
   * reuse the answers as approvals. If null, the answers are only suggested to later reviewers.
   */
  terms: { to: string; maxCents: number | null; contractId: string | null } | null;
};

/**
 * Stores a review's answers by party, in the review's transaction. They are deleted with the reviewed order.
 * If a reusable answer differs from an existing answer to the same question, the party's open orders are
 * queued for a recheck, because they may rely on the earlier answer.
 */
export const storeAnswers = async (
  tx: Tx,
  { answers, terms, at, document, ...review }: ReviewAnswers,
): Promise<void> => {
  await tx.query(
    `WITH novas AS (
     INSERT INTO respostas_revisao (resposta_id, parte, acerto, revisao_id, envelope_id, area_id, poder, revisor,
       revisada_em, documento, valida_ate, teto_centavos, contrato_id)
     SELECT id, party, settlement, $2, $3, $4, power, $5, $6, $7, $8, $9, $10
     FROM json_to_recordset($1) AS a (id text, party text, power text, settlement jsonb)
     RETURNING parte, acerto, valida_ate)
     INSERT INTO mudancas_a_propagar (documento)
     SELECT DISTINCT parte FROM novas n JOIN respostas_revisao r USING (parte)
     WHERE n.valida_ate IS NOT NULL AND r.valida_ate > $6 AND r.revogada_em IS NULL
       AND r.acerto->'about' = n.acerto->'about' AND r.acerto - 'party' <> n.acerto - 'party'`,
    [
      JSON.stringify(answers.map((answer) => ({ id: newId('apr', at), ...answer }))),
      review.review,
      review.orderKey,
      review.areaId,
      review.reviewer,
      at,
      document,
      terms?.to ?? null,
      terms?.maxCents ?? null,
      terms?.contractId ?? null,
    ],
  );
};

export type EarlierAnswer = {
  settlement: unknown;
  orderKey: string;
  reviewer: string;
  reviewedAt: string;
  reason: string;
  evidence: string;
  document: Approval['document'];
};

/**
 * Returns the review answers about a party that are still valid in a bank department (area), newest first. An
 * answer without an expiry date is suggested to reviewers for a year.
 */
export const readEarlierAnswers = async (
  db: Db,
  { party, areaId, at }: { party: string; areaId: string; at: Date },
): Promise<EarlierAnswer[]> => {
  const { rows } = await db.query<Omit<EarlierAnswer, 'reviewedAt'> & { reviewedAt: Date }>(
    `SELECT a.acerto AS settlement, a.envelope_id AS "orderKey", coalesce(u.nome, a.revisor) AS reviewer,
       a.revisada_em AS "reviewedAt", r.motivo AS reason, r.evidencia AS evidence, a.documento AS document
     FROM respostas_revisao a JOIN revisoes r USING (revisao_id) LEFT JOIN usuarios_portal u ON u.usuario_id = a.revisor
     WHERE a.parte = $1 AND a.area_id = $2 AND a.revogada_em IS NULL
       AND coalesce(a.valida_ate, a.revisada_em + interval '1 year') > $3
     ORDER BY a.revisada_em DESC LIMIT 200`,
    [party, areaId, at],
  );
  return rows.map((row) => ({ ...row, reviewedAt: row.reviewedAt.toISOString() }));
};

/**
 * Revokes a stored review answer immediately. Returns whether it exists in one of the `areas`; revoking it
 * again changes nothing.
 */
export const revokeAnswer = async (
  db: Db,
  {
    id,
    areas,
    by,
    at,
    requestId,
  }: { id: string; areas: readonly string[] | null; by: string; at: Date; requestId: string },
): Promise<boolean> => {
  const { rowCount } = await db.query(
    `WITH achada AS (SELECT resposta_id FROM respostas_revisao WHERE resposta_id = $1 AND ($2::text[] IS NULL OR area_id = ANY ($2))),
     revogada AS (
       UPDATE respostas_revisao SET revogada_por = $3, revogada_em = $4
       WHERE resposta_id IN (SELECT * FROM achada) AND revogada_em IS NULL RETURNING area_id
     ), trilha AS (
       INSERT INTO trilha_auditoria (quando, quem, acao, recurso, area_id, requisicao)
       SELECT $4, $3, 'mandate.revoke', $1, area_id, $5 FROM revogada
     )
     SELECT FROM achada`,
    [id, areas, by, at, requestId],
  );
  return rowCount === 1;
};
