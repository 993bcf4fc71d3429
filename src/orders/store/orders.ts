import type { Pool } from 'pg';
import {
  type ResponseToStore,
  storedResponseRow,
  storeResponsesSql,
} from '../../platform/http/idempotency.ts';
import { batched } from '../../platform/postgres/coalesce.ts';
import { type Db, prepared, type Tx, unnestBatch } from '../../platform/postgres/pool.ts';
import type { EvidenceItem } from '../decide/facts.ts';
import type { ReviewRecord } from '../decide/review/records.ts';
import type { BoundResolution } from '../decide/review/resolution.ts';
import { fromStatusEnvelope, type OpenOrder, type OrderTerms, personType } from '../model.ts';
import type { OrderRequest } from '../request/request.ts';
import { type InJson, selectList } from './columns.ts';
import { evidenceSql, parseEvidence } from './evidence.ts';
import { reviewRecordsSql } from './reviews.ts';

export type NewOrder = {
  orderKey: string;
  request: OrderRequest;
  terms: OrderTerms;
  participants: number;
  createdAt: Date;
  decideBy: Date;
  author: string;
  requestId: string;
  answer: ResponseToStore | null;
};

const insertOrdersSql = prepared(
  'orders.insert',
  `WITH pedido AS MATERIALIZED (
       SELECT * FROM json_to_recordset($1::json) AS p (n int, envelope_id text, area_id text, contrato_id text,
         plataforma_id text, meio_assinatura_id text, poder text, valor_centavos bigint, requisitante_id text,
         tipo_requisitante text, numero_participantes int, pedido jsonb, parametros jsonb,
         prazo_decisao timestamptz, em timestamptz, autor text, requisicao text, cliente_id text, chave text,
         hash_corpo text, status_http int, local_http text, resposta text, expira_em timestamptz)
     ), chave AS (
       ${storeResponsesSql('pedido')}
     ), aceito AS (
       SELECT p.* FROM pedido p LEFT JOIN chave k USING (cliente_id, chave)
       WHERE p.chave IS NULL OR k.chave IS NOT NULL
     ), envelope AS (
       INSERT INTO envelopes (envelope_id, area_id, contrato_id, status_envelope, plataforma_id,
         meio_assinatura_id, poder, valor_centavos, requisitante_id, tipo_requisitante, numero_participantes,
         pedido, parametros, prazo_decisao, data_criacao, criado_por, data_atualizacao, atualizado_por)
       SELECT envelope_id, area_id, contrato_id, 'rascunho', plataforma_id, meio_assinatura_id, poder,
         valor_centavos, requisitante_id, tipo_requisitante, numero_participantes, pedido, parametros,
         prazo_decisao, em, autor, em, autor FROM aceito
     ), evento AS (
       INSERT INTO eventos_envelope (envelope_id, tipo_evento, data_evento, autor)
       SELECT envelope_id, 'order_created', em, autor FROM aceito
     ), trilha AS (
       INSERT INTO trilha_auditoria (quando, quem, acao, recurso, area_id, requisicao)
       SELECT em, autor, 'order.create', envelope_id, area_id, requisicao FROM aceito
     )
     SELECT n FROM aceito`,
);

const newOrderRow = ({ request, answer, ...order }: NewOrder, n: number) => ({
  n,
  envelope_id: order.orderKey,
  area_id: request.areaId,
  contrato_id: request.contractId ?? null,
  plataforma_id: request.platform,
  meio_assinatura_id: request.signatureMethod,
  poder: request.power,
  valor_centavos: request.amountCents,
  requisitante_id: request.requester.document,
  tipo_requisitante: personType[request.requester.type],
  numero_participantes: order.participants,
  pedido: request,
  parametros: order.terms,
  prazo_decisao: order.decideBy,
  em: order.createdAt,
  autor: order.author,
  requisicao: order.requestId,
  ...storedResponseRow(answer),
});

/**
 * Inserts drafts with their events, audit rows and idempotent responses. Returns for each whether it was
 * stored: false if its idempotency key already has a response or is locked by a running transaction.
 */
export const insertOrders = async (tx: Tx, orders: readonly NewOrder[]): Promise<boolean[]> => {
  const { rows } = await tx.query<{ n: number }>(insertOrdersSql([JSON.stringify(orders.map(newOrderRow))]));
  const stored = new Set(rows.map(({ n }) => n));
  return orders.map((_, n) => stored.has(n));
};

export type LoadedOrder = {
  order: OpenOrder;
  evidence: EvidenceItem[];
  settlements: BoundResolution[];
  reviews: ReviewRecord[];
};

/** SQL for the ids of the people who declined to sign the order `e`, and have not signed it since. */
export const declinedSql = `ARRAY(SELECT v.detalhe->>'person' FROM eventos_envelope v
  WHERE v.envelope_id = e.envelope_id AND v.tipo_evento = 'declined' AND NOT EXISTS (SELECT FROM assinaturas a
    WHERE a.envelope_id = e.envelope_id AND a.pessoa_id = v.detalhe->>'person' AND a.informada_em >= v.data_evento))`;

/** SQL for a JSON array of the numbers of the parties who died before the order `e` was complete. */
export const deceasedPartiesSql = `coalesce((SELECT v.detalhe->'parties' FROM eventos_envelope v
  WHERE v.envelope_id = e.envelope_id AND v.tipo_evento = 'deaths_noted' ORDER BY v.sequencia DESC LIMIT 1), '[]')`;

export type OrderRow = {
  order: InJson<Omit<OpenOrder, 'status'>> & { status: string };
  /** The answers of each review, oldest first. */
  answers: BoundResolution[][];
  reviews: ReviewRecord[];
};

const openOrderColumns = selectList<OpenOrder>({
  orderKey: 'e.envelope_id',
  areaId: 'e.area_id',
  createdBy: 'e.criado_por',
  status: 'e.first_status',
  request: 'e.pedido',
  terms: 'e.parametros',
  createdAt: 'e.data_criacao',
  decideBy: 'e.prazo_decisao',
  attempts: 'e.tentativas',
  wait: 'e.wait_reason',
  declined: `CASE WHEN e.decidido_em IS NULL THEN '{}' ELSE ${declinedSql} END`,
});

/** The columns of an `OrderRow`, from `order_states e`. */
export const orderRowColumns = selectList<OrderRow>({
  order: `(SELECT to_json(o) FROM (SELECT ${openOrderColumns}) o)`,
  answers:
    'to_json(ARRAY(SELECT r.acertos FROM revisoes r WHERE r.envelope_id = e.envelope_id ORDER BY r.revisao_id))',
  reviews: `CASE WHEN e.tentativas = 0 THEN '[]' ELSE ${reviewRecordsSql} END`,
});

const freshEvidenceSql =
  evidenceSql(`v.envelope_id = e.envelope_id AND v.recebida_em >= q.agora - make_interval(
           secs => greatest(q.segundos, (e.parametros->>'evidenceMaxAgeSeconds')::int))
          AND NOT EXISTS (SELECT FROM mudancas_parceiros m WHERE m.parceiro = v.parceiro AND m.alterada_em >= v.recebida_em
            AND m.documento IN (SELECT '*' UNION ALL SELECT d #>> '{}' FROM jsonb_path_query(e.pedido, '$.**.document') d
              UNION ALL SELECT p.documento FROM participantes p WHERE p.envelope_id = e.envelope_id))
          AND NOT EXISTS (SELECT FROM reconferencias r WHERE r.envelope_id = v.envelope_id AND r.marcada_em >= v.recebida_em)`);

const loadOrdersSql = prepared(
  'orders.load-open',
  `SELECT q.n::int, o.*
   FROM ${unnestBatch('$1::text[]', '$2::timestamptz[]', '$3::int[]')} WITH ORDINALITY AS q (envelope_id, agora, segundos, n),
     LATERAL (SELECT ${orderRowColumns}, ${freshEvidenceSql} AS evidence
       FROM order_states e WHERE e.envelope_id = q.envelope_id OFFSET 0) o`,
);

/**
 * Loads an order with its fresh evidence and all review resolutions, or null. Evidence is fresh for
 * `freshSeconds` or the area's maximum age, whichever is longer. It is stale if its partner has since
 * reported a change to a party or to one of the people in the last decision, or if the order has since been
 * marked for a recheck.
 */
export const loadOrder = batched<
  Pool,
  { orderKey: string; now: Date; freshSeconds: number },
  LoadedOrder | null
>(async (db, asked) => {
  const { rows } = await db.query<OrderRow & { n: number; evidence: EvidenceItem[] }>(
    loadOrdersSql([
      asked.map(({ orderKey }) => orderKey),
      asked.map(({ now }) => now),
      asked.map(({ freshSeconds }) => freshSeconds),
    ]),
  );
  const found = new Map(rows.map((row) => [row.n, row]));
  return asked.map((_, index) => {
    const row = found.get(index + 1);
    return row ? { ...parseOrderRow(row), evidence: parseEvidence(row.evidence) } : null;
  });
});

export const parseOrderRow = ({ order, answers, reviews }: OrderRow): Omit<LoadedOrder, 'evidence'> => ({
  order: {
    ...order,
    status: fromStatusEnvelope(order.status),
    createdAt: new Date(order.createdAt),
    decideBy: new Date(order.decideBy),
  },
  // Newest first, so that a later answer to the same review question overrides an earlier answer.
  settlements: answers.toReversed().flat(),
  reviews,
});

const processingSql = prepared(
  'orders.processing',
  `UPDATE envelopes SET status_envelope = 'em_processamento' WHERE envelope_id = ANY (ARRAY(
     SELECT envelope_id FROM envelopes WHERE envelope_id = ANY ($1) AND status_envelope = 'rascunho'
     FOR NO KEY UPDATE SKIP LOCKED))`,
);

/** Marks a draft as processing. Skips a locked row, because that order is being decided. */
export const markProcessing = batched<Pool, string, void>(async (db, orderKeys) => {
  await db.query(processingSql([orderKeys]));
  return orderKeys.map(() => undefined);
});

/** Returns how many attempts to decide an order have stored their outcome. */
export const countAttempts = async (db: Db, orderKey: string): Promise<number> => {
  const { rows } = await db.query<{ attempts: number }>(
    'SELECT tentativas AS attempts FROM envelopes WHERE envelope_id = $1',
    [orderKey],
  );
  return rows[0]?.attempts ?? 0;
};

/** An undecided order, and how many attempts to decide it have stored their outcome. */
export type OrderAttempt = { orderKey: string; attempt: number };

/** Names the contract of a locked order. */
export const setContract = async (
  tx: Tx,
  orderKey: string,
  contract: NonNullable<OrderRequest['contract']>,
): Promise<void> => {
  await tx.query(`UPDATE envelopes SET pedido = jsonb_set(pedido, '{contract}', $2) WHERE envelope_id = $1`, [
    orderKey,
    contract,
  ]);
};

/** Deletes orders, with their parties, people, signatures and evidence. */
export const deleteOrders = async (tx: Tx, orderKeys: readonly string[]): Promise<void> => {
  await tx.query('DELETE FROM envelopes WHERE envelope_id = ANY ($1)', [orderKeys]);
};
