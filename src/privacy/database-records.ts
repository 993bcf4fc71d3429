import type { Pool } from 'pg';
import { type ArchivedOrderDeps, readWholeOrders } from '../archive/archive.ts';
import { partnersPartSql } from '../mandates/mandates.ts';
import { findDecision } from '../models/models.ts';
import { ordersOfPerson, type PersonsOrder } from '../orders/orders.ts';
import { notifiedThroughSql } from '../platform/messaging/notifications.ts';
import type { Db } from '../platform/postgres/pool.ts';
import { ordersWithRuleSql, retainedUntilSql } from '../platform/privacy/retention.ts';
import { auditTextSql } from '../platform/security/audit-texts.ts';

const ordersPerRead = 200;

const isSignerSql = `s.verificacao->'signatures' @> jsonb_build_array(jsonb_build_object('cpf', $1::text))`;

const ordersSql = `
  SELECT e.envelope_id AS "orderKey", e.area_id AS "areaId", e.first_status AS status,
    to_json(e.data_criacao) #>> '{}' AS "createdAt", to_json(e.decidido_em) #>> '{}' AS "decidedAt",
    e.state, e.contrato_id AS "contractId", e.valor_centavos::float8 AS "amountCents",
    (SELECT json_build_object('cnpj', c.cnpj, 'name', c.nome) FROM empresas c WHERE c.cnpj = e.requisitante_id) AS company,
    to_json(${retainedUntilSql()}) #>> '{}' AS "retainedUntil",
    ARRAY(SELECT DISTINCT papel FROM (
       SELECT p.papel FROM partes p WHERE p.envelope_id = e.envelope_id AND p.documento = $1
       UNION ALL SELECT 'requisitante' WHERE e.requisitante_id = $1
       UNION ALL SELECT CASE WHEN strpos(party.entrada, '"spouse":"' || p.pessoa_id || '"') > 0
           THEN 'cônjuge' ELSE 'representante' END
         FROM participantes p JOIN partes party USING (envelope_id, parte)
         WHERE p.envelope_id = e.envelope_id AND p.documento = $1 AND party.documento <> $1
       UNION ALL SELECT 'signatário' FROM assinaturas a WHERE a.envelope_id = e.envelope_id AND a.documento = $1
       UNION ALL SELECT 'signatário' FROM documentos_assinados s WHERE s.envelope_id = e.envelope_id AND ${isSignerSql}
       UNION ALL SELECT 'representante' FROM outras_decisoes d WHERE d.envelope_id = e.envelope_id AND $1 = ANY (d.documentos)
         AND NOT EXISTS (SELECT FROM participantes p WHERE p.envelope_id = e.envelope_id AND p.documento = $1)
       UNION ALL SELECT 'solicitante' WHERE e.pedido->>'requestedBy' = $1
       UNION ALL SELECT 'citado no pedido'
         WHERE jsonb_path_exists(e.pedido - 'requester' - 'requestedBy', '$.** ? (@ == $cpf)',
           jsonb_build_object('cpf', $1::text))) papeis ORDER BY papel) AS roles,
    (SELECT coalesce(json_agg(json_build_object('name', p.nome, 'email', p.email, 'phone', p.telefone,
       'enabled', p.habilitado, 'notifiedAt', (SELECT min(n.enviada_em) FROM notificacoes n
         WHERE n.envelope_id = p.envelope_id AND n.destinatario = p.pessoa_id)) ORDER BY p.parte), '[]')
     FROM participantes p WHERE p.envelope_id = e.envelope_id AND p.documento = $1) AS contacts,
    (SELECT coalesce(jsonb_agg(entry - ARRAY['document', 'party', 'spouse', 'spouseSigns']), '[]')
     FROM unnest(ARRAY['$.guarantorDetails[*]', '$.guarantorDetails[*].spouse', '$.representatives[*]']::jsonpath[]) path,
       jsonb_path_query(e.pedido, path) entry
     WHERE entry->>'document' = $1) AS declared,
    (SELECT coalesce(json_agg(json_build_object('signedAt', a.assinada_em, 'refusal', a.motivo_recusa, 'paper', a.papel_sha256)
       ORDER BY a.assinada_em), '[]')
     FROM assinaturas a WHERE a.envelope_id = e.envelope_id AND a.documento = $1) AS signatures,
    (SELECT coalesce(json_agg(json_build_object('sha256', s.hash_sha256, 'receivedAt', s.recebido_em) ORDER BY s.recebido_em), '[]')
     FROM documentos_assinados s WHERE s.envelope_id = e.envelope_id AND ${isSignerSql}) AS "signedDocuments",
    (SELECT coalesce(json_agg(json_build_object('partner', v.parceiro, 'receivedAt', v.recebida_em, 'sha256', v.hash_sha256)
       ORDER BY v.recebida_em), '[]')
     FROM evidence_receipts v WHERE v.envelope_id = e.envelope_id AND strpos(v.corpo, $1) > 0) AS evidence,
    (SELECT coalesce(json_agg(json_build_object('channel', d.canal, 'host', d.destino, 'at', d.data_entrega)), '[]')
     FROM mensagens m JOIN todas_entregas d USING (mensagem_id)
     WHERE m.envelope_id = e.envelope_id AND strpos(m.corpo, $1) > 0) AS "sharedWith",
    ARRAY(SELECT service FROM (
       SELECT ${notifiedThroughSql('n.notificacao_id')} AS service FROM notificacoes n
       WHERE n.envelope_id = e.envelope_id AND n.destinatario = ANY ($3)
       UNION SELECT v.parceiro FROM evidence_receipts v WHERE v.envelope_id = e.envelope_id
         AND v.parceiro IN ('people', 'registry') AND strpos(${partnersPartSql('v.corpo')}, $1) > 0
       -- A partner's answer omits the people whom it does not know, although it was sent their CPFs.
       UNION SELECT v.parceiro FROM evidence_receipts v WHERE v.envelope_id = e.envelope_id
         AND v.parceiro = 'people' AND ${partnersPartSql('v.corpo')} = v.corpo
         AND $1 IN (SELECT documento FROM partes p WHERE p.envelope_id = e.envelope_id
           UNION ALL SELECT documento FROM participantes p WHERE p.envelope_id = e.envelope_id)
     ) services WHERE service IS NOT NULL ORDER BY service) AS "sentTo"
  FROM ${ordersWithRuleSql} WHERE e.envelope_id = ANY ($2) ORDER BY e.envelope_id`;

/** A desk order, with only what it has about one person. */
export type SubjectsOrder = {
  orderKey: string;
  areaId: string;
  state: string;
  createdAt: string;
  contractId: string | null;
  amountCents: number | null;
  /** The requester, unless that is a person. */
  company: { cnpj: string; name: string } | null;
  retainedUntil: string | null;
  roles: string[];
  contacts: { name: string | null; email: string | null; phone: string | null }[];
  /** What the order's request says of the person, as a guarantor, a spouse or a representative. */
  declared: Partial<Record<'name' | 'email' | 'phone' | 'birthDate' | 'maritalStatus', string | null>>[];
  signatures: { signedAt: string }[];
  evidence: { partner: string }[];
  sharedWith: { host: string }[];
  /** The partners that looked the person up or notified them, and `mail` for the mail server. */
  sentTo: string[];
};

/**
 * Returns the desk's orders that involve a CPF: the person's roles, the contacts and evidence stored about
 * them, and the systems that were sent a message naming them. Other people's data is excluded.
 */
export const ordersOf = async (
  deps: ArchivedOrderDeps,
  cpf: string,
  orders?: readonly PersonsOrder[],
  personIds: readonly string[] = [],
): Promise<SubjectsOrder[]> => {
  const keys = (orders ?? (await ordersOfPerson(deps.db, cpf, new Date()))).map(({ orderId }) => orderId);
  const rows: SubjectsOrder[] = [];
  for (let at = 0; at < keys.length; at += ordersPerRead) {
    const page = keys.slice(at, at + ordersPerRead);
    rows.push(
      ...(
        await readWholeOrders(deps, page, (db) => db.query<SubjectsOrder>(ordersSql, [cpf, page, personIds]))
      ).rows,
    );
  }

  // Show only the host of each URL, because the rest may contain a secret.
  return rows.map((row) => ({
    ...row,
    sharedWith: row.sharedWith.map((each) => ({ ...each, host: URL.parse(each.host)?.host ?? '' })),
  }));
};

/**
 * Returns the reports whose request or rights name a person, by CPF or opaque id, with who downloaded them
 * and why.
 */
export const issuedReports = async (db: Db, cpf: string, personId: string): Promise<object[]> => {
  const { rows } = await db.query(
    `SELECT relatorio_id AS "reportId", pedido->>'kind' AS kind, status_relatorio AS status, solicitante AS "askedBy",
       finalidade AS purpose, to_json(criado_em) #>> '{}' AS "askedAt",
       (visao->>'unmasked')::boolean OR coalesce(leituras @> '[{"isGranted": true}]', false) AS unmasked,
       (SELECT coalesce(json_agg(json_build_object('by', t.quem, 'at', t.quando, 'purpose', coalesce(${auditTextSql('t')}, t.detalhe)::json->>'purpose')
          ORDER BY t.quando), '[]')
        FROM trilha_auditoria t WHERE t.recurso = r.relatorio_id AND t.acao = 'report.download') AS downloads
     FROM relatorios r
     WHERE jsonb_path_exists(pedido, '$.** ? (@ == $cpf || @ == $id)', jsonb_build_object('cpf', $1::text, 'id', $2::text))
        OR visao->'clients' @> jsonb_build_array($1::text)
     ORDER BY relatorio_id`,
    [cpf, personId],
  );
  return rows;
};

const explainedDecision = async (db: Db, decisionId: string) => {
  const decision = await findDecision(db, { areas: new Set(['*']) }, decisionId);
  const { model, applicationId, decidedAt, score, cutOff, outcome, explanation, parts } = decision;
  const variables = parts.map(({ variable, reason: label, source, value }) => ({
    variable,
    label,
    source,
    value,
  }));

  return { decisionId, model, applicationId, decidedAt, score, cutOff, outcome, explanation, variables };
};

/** Returns the credit decisions whose request named this person as the `customer`, with their criteria (LGPD, art. 20). */
export const creditDecisions = async (db: Pool, personIds: readonly string[]) => {
  const { rows } = await db.query<{ id: string }>(
    'SELECT decisao_id AS id FROM decisoes_credito WHERE pessoa_id = ANY ($1) ORDER BY decisao_id',
    [personIds],
  );
  return Array.fromAsync(rows, ({ id }) => explainedDecision(db, id));
};
