import { mailObstacleSql } from '../../platform/messaging/notifications.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { involvesSql } from './affected-orders.ts';
import { addressHashSql, isInvitedSql, isWantedSql } from './notices.ts';

// Reads whether the people whom an order still needs have been invited at their current address.

export const invitationStatuses = ['sent', 'not_sent', 'failed', 'no_address', 'address_changed'] as const;

export type InvitationRow = {
  person: string;
  status: (typeof invitationStatuses)[number];
  email: string | null;
  phone: string | null;
  sentAt: Date | null;
};

const notifiesSql = `(e.parametros->>'notifyParticipants')::boolean`;

/**
 * SQL for the latest invitation of each signer whom order `e` needs. If a person signs for two parties, the address
 * from the first party is used.
 */
const invitationsSql = `
  SELECT DISTINCT ON (p.pessoa_id) p.pessoa_id AS person, p.nome AS name, p.email, p.telefone AS phone,
    n.enviada_em AS "sentAt",
    CASE WHEN p.email IS NULL AND p.telefone IS NULL THEN 'no_address'
      WHEN n.enviada_em IS NULL THEN 'not_sent'
      WHEN n.address_hash <> ${addressHashSql('p')} THEN 'address_changed'
      ELSE coalesce(${mailObstacleSql('n.notificacao_id')}, CASE n.situacao WHEN 'devolvida' THEN 'failed' ELSE 'sent' END)
    END AS status
  FROM participantes p LEFT JOIN LATERAL (
    SELECT * FROM notificacoes n
    WHERE n.envelope_id = p.envelope_id AND n.destinatario = p.pessoa_id AND n.modelo = 'signature_requested'
    ORDER BY n.enviada_em DESC LIMIT 1) n ON true
  WHERE p.envelope_id = e.envelope_id AND ${isInvitedSql}
  ORDER BY p.pessoa_id, p.parte`;

export const readInvitations = async (db: Db, orderKey: string): Promise<InvitationRow[]> => {
  const { rows } = await db.query<InvitationRow>(
    `SELECT i.person, i.status, i.email, i.phone, i."sentAt" FROM order_states e, LATERAL (${invitationsSql}) i
     WHERE e.envelope_id = $1 AND ${notifiesSql}`,
    [orderKey],
  );
  return rows;
};

export type UnreachedOrder = {
  orderKey: string;
  contractId: string | null;
  amountCents: number | null;
  requester: { document: string; name: string | null };
  people: { name: string | null; status: InvitationRow['status'] }[];
};

/** SQL for the ids of party `t`'s signers, except those still waiting for an invitation (`unreached.ids`). */
const reachedSql = `to_jsonb(ARRAY(SELECT q.pessoa_id FROM participantes q
  WHERE (q.envelope_id, q.parte) = (t.envelope_id, t.parte) AND q.signatario AND q.pessoa_id <> ALL (unreached.ids)))`;

/** SQL condition: every listed combination of signers for party `t` needs somebody who received no invitation. */
const isBlockedSql = `(t.conferencia->>'sufficient')::boolean IS NOT TRUE
  AND EXISTS (SELECT FROM participantes q
    WHERE (q.envelope_id, q.parte) = (t.envelope_id, t.parte) AND q.pessoa_id = ANY (unreached.ids))
  AND NOT EXISTS (SELECT FROM jsonb_array_elements(
      coalesce(t.conferencia::jsonb->'completions', '[]') || (t.saida::jsonb->'coalitions'->'minimal')) AS signers
    WHERE signers <@ ${reachedSql})`;

/** Limits the search to the newest open orders. Open orders can pile up if nobody reports their signatures. */
const maxExamined = 10_000;

/** Nobody reports the end of an order whose signatures are not tracked, so it is listed for this long. */
const untrackedDays = 7;

const newestSql = (condition: string): string => `SELECT * FROM order_states
  WHERE ${condition} AND ($1::text[] IS NULL OR area_id = ANY ($1)) ORDER BY envelope_id DESC LIMIT ${maxExamined}`;

/**
 * Returns the newest orders that are blocked by a signer who received no invitation. Unsent invitations are ignored for
 * five minutes after the decision, because they are probably still queued.
 */
export const readUnreachedOrders = async (
  db: Db,
  areas: readonly string[] | null,
  limit: number,
): Promise<UnreachedOrder[]> => {
  const { rows } = await db.query<UnreachedOrder>(
    `SELECT e.envelope_id AS "orderKey", e.contrato_id AS "contractId", to_json(e.valor_centavos) AS "amountCents",
       (SELECT json_build_object('document', documento, 'name', nome) FROM partes t
        WHERE t.envelope_id = e.envelope_id AND t.parte = 0) AS requester, unreached.people
     FROM (
       (${newestSql('is_open')})
       UNION ALL
       SELECT * FROM (${newestSql(`desfecho_assinatura = 'nao_acompanhada'`)}) untracked
       WHERE decidido_em > now() - interval '${untrackedDays} days'
       ORDER BY envelope_id DESC
     ) e, LATERAL (
       SELECT array_agg(person) AS ids, json_agg(json_build_object('name', name, 'status', status) ORDER BY name) AS people
       FROM (${invitationsSql}) i
       WHERE i.status <> 'sent' AND (i.status <> 'not_sent' OR coalesce(i."sentAt", e.decidido_em) < now() - interval '5 minutes')
     ) unreached
     WHERE ${notifiesSql} AND unreached.ids IS NOT NULL
       AND EXISTS (SELECT FROM partes t WHERE t.envelope_id = e.envelope_id AND t.saida IS NOT NULL AND ${isBlockedSql} OFFSET 0)
     ORDER BY e.envelope_id DESC LIMIT $2`,
    [areas, limit],
  );
  return rows;
};

/**
 * Returns the orders that wait for a signature from one of `cpfs`, with those signers' ids.
 * @param records CPFs or CNPJs; only orders that involve one of them are searched
 */
export const readOrdersAwaiting = async (
  db: Db,
  records: readonly string[],
  cpfs: readonly string[],
): Promise<{ orderKey: string; people: string[] }[]> => {
  const { rows } = await db.query<{ orderKey: string; people: string[] }>(
    `SELECT envelope_id AS "orderKey", array_agg(DISTINCT p.pessoa_id) AS people
     FROM order_states e JOIN participantes p USING (envelope_id)
     WHERE ${involvesSql} AND p.documento = ANY ($2) AND ${notifiesSql} AND ${isWantedSql} GROUP BY envelope_id`,
    [records, cpfs],
  );
  return rows;
};
