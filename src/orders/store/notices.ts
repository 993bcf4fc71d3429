import type { Pool } from 'pg';
import type { Notification } from '../../partners/partners.ts';
import { batched, batchLockTimeout } from '../../platform/postgres/coalesce.ts';
import { prepared } from '../../platform/postgres/pool.ts';
import type { OpenOrder, StoredParty } from '../model.ts';
import type { NotificationJob, Reminder } from '../queues.ts';
import { storedPartiesSql } from './decisions.ts';
import { deceasedPartiesSql, declinedSql } from './orders.ts';

// Reads which notifications of an order are due, and records those that were sent.

/** The round number of the final notice, sent when an order is withdrawn or expires. */
export const endRound = -1;

/** Recipient id for the bank department (area) that placed the order. */
export const areaRecipient = 'area';

/** A notification to send. `to` is the person's opaque id, or `area`. */
export type Notice = Pick<Notification, 'template' | 'recipient' | 'reason' | 'message'> & {
  to: string;
  /** 0 or absent: the first notification. Reminders count up from 1, and holds and reopenings down from -2. */
  round?: number;
};

/** An unsent notification, as returned by `pendingNoticesSql` and `reminderSql`. */
export type PendingNotice = Omit<Notice, 'reason'> & { reason: string | null };

/** SQL for a hash of a row's `envelope_id` and its `email` or `telefone`, to compare addresses without copying them. */
export const addressHashSql = (row: string): string =>
  `encode(sha256(convert_to(${row}.envelope_id || coalesce(lower(${row}.email), ${row}.telefone, ''), 'UTF8')), 'hex')`;

const pendingColumns = `destinatario AS "to", modelo AS template, motivo AS reason, rodada AS round,
  json_build_object('document', documento, 'name', coalesce(nome, destinatario), 'email', email, 'phone', telefone)
    AS recipient`;

/**
 * SQL condition: participant `p` of order `e` is a signer whose signature is still needed, possibly only for
 * another party.
 */
export const isWantedSql = `e.is_open AND e.recorded_hold IS NULL AND p.signatario
  AND (NOT EXISTS (SELECT FROM assinaturas a WHERE a.envelope_id = p.envelope_id AND a.pessoa_id = p.pessoa_id AND a.motivo_recusa IS NULL)
    OR EXISTS (SELECT FROM partes t, jsonb_array_elements(t.conferencia::jsonb->'completions') c
      WHERE t.envelope_id = p.envelope_id AND t.parte = p.parte AND c ? p.pessoa_id))
  AND NOT EXISTS (SELECT FROM partes t WHERE t.envelope_id = p.envelope_id AND t.parte = p.parte AND (t.conferencia->>'sufficient')::boolean)`;

/** SQL condition: participant `p` of order `e` is to be invited, whether or not Lastro tracks the signatures. */
export const isInvitedSql = `(${isWantedSql} OR (e.signing_state = 'not_tracked' AND p.signatario))`;

/**
 * SQL condition: participant `p` of order `e` is not known to have died, by their own record or as a party. An order
 * that has ended may be retained, but whoever was erased since hears no more of it.
 */
export const mayBeContactedSql = `
  NOT EXISTS (SELECT FROM pessoas_mandato m WHERE m.documento = p.documento COLLATE "C" AND m.falecida)
  AND NOT EXISTS (SELECT FROM partes t
    WHERE t.envelope_id = p.envelope_id AND t.documento = p.documento AND ${deceasedPartiesSql} @> to_jsonb(t.parte))
  AND (e.is_open OR NOT EXISTS (
    SELECT FROM erasure_receipts r WHERE r.person_ids @> ARRAY[p.pessoa_id COLLATE "default"] AND r.erased_at > e.data_atualizacao))`;

// A signer is asked once, is told if the order then goes on hold, and is asked again when it reopens. The people
// in `$2` are also asked again if their address has changed.
const pendingNoticesSql = prepared(
  'notification.owed',
  `WITH devidas AS (
     SELECT DISTINCT ON (p.pessoa_id) e.area_id, p.pessoa_id AS destinatario,
       CASE WHEN e.recorded_hold IS NULL THEN 'signature_requested' ELSE 'order_held' END AS modelo,
       p.documento, p.nome, p.email, p.telefone, NULL AS motivo, ${addressHashSql('p')} AS address
     FROM order_states e JOIN participantes p USING (envelope_id)
     WHERE e.envelope_id = $1 AND (${isInvitedSql} OR e.recorded_hold->>'reason' IN ('no_quorum', 'needs_review'))
       AND (e.parametros->>'notifyParticipants')::boolean AND ${mayBeContactedSql}
     ORDER BY p.pessoa_id, p.parte
   )
   SELECT ${pendingColumns} FROM (
     SELECT * FROM devidas
     UNION ALL
     SELECT area_id, '${areaRecipient}', 'order_refused', NULL, area_id, parametros->>'refusalEmail', NULL, first_failure, NULL
     FROM order_states
     WHERE envelope_id = $1 AND recorded_state IN ('refused', 'timed_out')
       AND parametros->>'refusalEmail' IS NOT NULL
   ) d, LATERAL (
     SELECT (array_agg(n.modelo ORDER BY n.enviada_em DESC))[1] AS latest,
       (array_agg(n.address_hash ORDER BY n.enviada_em DESC))[1] AS latest_address,
       CASE count(*) WHEN 0 THEN 0 ELSE least(min(n.rodada), ${endRound}) - 1 END AS rodada
     FROM notificacoes n WHERE n.envelope_id = $1 AND n.destinatario = d.destinatario
   ) sent
   WHERE CASE modelo WHEN 'order_held' THEN latest = 'signature_requested' ELSE latest IS NULL OR latest = 'order_held'
     OR (destinatario = ANY ($2::text[]) AND latest_address IS DISTINCT FROM address) END`,
);

/**
 * Selects the recipients of a notification after an order's first ones, such as a reminder. Signers are read
 * when the job runs, because the order may have changed since it was queued.
 */
const reminderSql = `
  SELECT ${pendingColumns} FROM (
    SELECT DISTINCT ON (p.pessoa_id) e.area_id, p.pessoa_id AS destinatario, $2 AS modelo, p.documento, p.nome, p.email,
      p.telefone, e.first_failure AS motivo, $4::int AS rodada
    FROM order_states e JOIN participantes p USING (envelope_id)
    WHERE e.envelope_id = $1
      AND CASE $2::text WHEN 'signature_requested' THEN ${isWantedSql} WHEN 'quorum_missing' THEN p.pessoa_id = ANY ($3)
        ELSE p.signatario OR EXISTS (SELECT FROM outras_decisoes d WHERE d.envelope_id = $1 AND p.pessoa_id = ANY (d.signatarios)) END
      AND NOT EXISTS (SELECT FROM notificacoes n WHERE n.envelope_id = $1 AND n.destinatario = p.pessoa_id AND n.rodada = $4)
      AND ${mayBeContactedSql}
    ORDER BY p.pessoa_id, p.parte
  ) d`;

const laterRound = ({ reminder, ended }: NotificationJob): Reminder | undefined =>
  ended ? { round: endRound, template: ended, people: [] } : reminder;

export const readPendingNotices = async (db: Pool, job: NotificationJob): Promise<PendingNotice[]> => {
  const later = laterRound(job);
  const { rows } = later
    ? await db.query<PendingNotice>(reminderSql, [job.orderKey, later.template, later.people, later.round])
    : await db.query<PendingNotice>(pendingNoticesSql([job.orderKey, job.reinvited ?? []]));
  return rows.filter(({ to }) => later?.only?.includes(to) ?? true);
};

/** An order as its notifications describe it. */
export type NotifiedOrder = Pick<OpenOrder, 'orderKey' | 'areaId' | 'request' | 'terms' | 'declined'> & {
  parties: StoredParty[];
  deadline: Date | null;
  /** Number of times that the order was re-decided. */
  redecided: number;
};

export const readNotifiedOrder = async (db: Pool, orderKey: string): Promise<NotifiedOrder | undefined> => {
  const { rows } = await db.query<NotifiedOrder>(
    `SELECT envelope_id AS "orderKey", area_id AS "areaId", pedido AS request, parametros AS terms,
       prazo_assinatura AS deadline, ${storedPartiesSql} AS parties, ${declinedSql} AS declined,
       (SELECT coalesce(max(decisao), 0) FROM outras_decisoes d WHERE d.envelope_id = $1) AS redecided
     FROM envelopes e WHERE envelope_id = $1`,
    [orderKey],
  );
  return rows[0];
};

type Sent = {
  orderKey: string;
  sent: readonly (Notice & { id: string; channel: string | null })[];
  at: Date;
};

// Commits asynchronously: if a database crash loses the row, the partner is just called again with the same
// idempotency key.
const sentSql = prepared(
  'notification.sent',
  `WITH assincrono AS MATERIALIZED (
     SELECT set_config('synchronous_commit', 'off', true),
       set_config('lock_timeout', coalesce($1, current_setting('lock_timeout')), true)
   )
   INSERT INTO notificacoes (envelope_id, destinatario, rodada, modelo, notificacao_id, canal, enviada_em, consultar_em, address_hash)
   SELECT envelope_id, destinatario, rodada, modelo, notificacao_id, canal, em, em + interval '1 minute', ${addressHashSql('n')}
   FROM assincrono,
     unnest($2::text[], $3::text[], $4::int[], $5::text[], $6::text[], $7::text[], $8::timestamptz[], $9::text[], $10::text[])
       AS n (envelope_id, destinatario, rodada, modelo, notificacao_id, canal, em, email, telefone)
   ON CONFLICT DO NOTHING`,
);

export const recordSent = batched<Pool, Sent, void>(async (db, orders) => {
  const rows = orders.flatMap(({ orderKey, sent, at }) =>
    sent.map((notice) => ({ ...notice, orderKey, at })),
  );
  await db.query(
    sentSql([
      batchLockTimeout(orders),
      rows.map(({ orderKey }) => orderKey),
      rows.map(({ to }) => to),
      rows.map(({ round = 0 }) => round),
      rows.map(({ template }) => template),
      rows.map(({ id }) => id),
      rows.map(({ channel }) => channel),
      rows.map(({ at }) => at),
      rows.map(({ recipient }) => recipient.email),
      rows.map(({ recipient }) => recipient.phone),
    ]),
  );
  return orders.map(() => undefined);
});
