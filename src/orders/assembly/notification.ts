import type { Pool } from 'pg';
import type { Notification, Partners } from '../../partners/partners.ts';
import type { JobContext, Jobs } from '../../platform/jobs/jobs.ts';
import type { Log } from '../../platform/log.ts';
import { batched, batchLockTimeout } from '../../platform/postgres/coalesce.ts';
import { prepared, type Tx, transaction } from '../../platform/postgres/pool.ts';
import type { Decisions } from '../../quorum/quorum.ts';
import { type NotificationJob, notificationQueue, type Reminder } from '../lifecycle/notification-queue.ts';
import { firstDeadline, isOverdue } from '../lifecycle/signing-state.ts';
import {
  type FailureReason,
  type OpenOrder,
  type OrderDecision,
  partiesAsStored,
  type StoredParty,
} from '../model.ts';
import { noticeMessage } from '../presentation/notices.ts';
import { addContacts, storedPartiesSql } from '../store/decisions.ts';
import { insertEvidence } from '../store/evidence.ts';
import { declinedSql } from '../store/orders.ts';
import { toPresent } from '../view/stored-parties.ts';
import { digest } from './facts.ts';

/** The round number of the final notice, sent when an order is withdrawn or expires. */
const endRound = -1;

export type NotificationDeps = {
  db: Pool;
  partners: Pick<Partners, 'people' | 'notify'> & { notifiesOfHolds?: (areaId: string) => Promise<boolean> };
  decisions: Pick<Decisions, 'present'>;
  clock: () => Date;
  log: Log;
  reached?: (point: string) => void | Promise<void>;
};

export const notificationFailpoints = [
  'notification-started',
  'notification-sent',
  'notification-noted',
] as const;

/** Recipient id for the bank department (area) that placed the order. */
const areaRecipient = 'area';

/** A notification to send. `to` is the person's opaque id, or `area`. */
type Notice = Pick<Notification, 'template' | 'recipient' | 'reason' | 'message'> & {
  to: string;
  /** 0 or absent: the first notification. Reminders count up from 1, and holds and reopenings down from -2. */
  round?: number;
};

/**
 * Returns the notifications for a decided order: a signature request for each signer, or a refusal notice for
 * the area, if the area's parameters enable them. Must match `pendingNoticesSql`, because the partner rejects
 * an idempotency key that is reused with a different body.
 */
export const noticesOf = (
  { areaId, terms }: Pick<OpenOrder, 'areaId' | 'terms'>,
  decision: OrderDecision,
  failureReason: FailureReason | null,
): Notice[] => {
  if (failureReason)
    return terms.refusalEmail === null
      ? []
      : [
          {
            to: areaRecipient,
            template: 'order_refused',
            recipient: { document: null, name: areaId, email: terms.refusalEmail, phone: null },
            reason: failureReason,
          },
        ];
  if (!terms.notifyParticipants) return [];
  const signers = new Map<string, Notice>();
  // A person who signs for two parties gets only one signature request.
  for (const { id, document, name, email, phone, signer } of decision.parties.flatMap(
    ({ participants }) => participants,
  ))
    if (signer && !signers.has(id))
      signers.set(id, {
        to: id,
        template: 'signature_requested',
        recipient: { document, name: name ?? id, email, phone },
      });
  return [...signers.values()];
};

/** An unsent notification, as returned by `pendingNoticesSql` and `reminderSql`. */
type PendingNotice = Omit<Notice, 'reason'> & { reason: string | null };

const pendingColumns = `destinatario AS "to", modelo AS template, motivo AS reason, rodada AS round,
  json_build_object('document', documento, 'name', coalesce(nome, destinatario), 'email', email, 'phone', telefone)
    AS recipient`;

/**
 * SQL condition: participant `p` of order `e` is a signer whose signature is still needed, possibly only for
 * another party.
 */
const isWantedSql = `e.is_open AND e.recorded_hold IS NULL AND p.signatario
  AND (NOT EXISTS (SELECT FROM assinaturas a WHERE a.envelope_id = $1 AND a.pessoa_id = p.pessoa_id AND a.motivo_recusa IS NULL)
    OR EXISTS (SELECT FROM partes t, jsonb_array_elements(t.conferencia::jsonb->'completions') c
      WHERE t.envelope_id = $1 AND t.parte = p.parte AND c ? p.pessoa_id))
  AND NOT EXISTS (SELECT FROM partes t WHERE t.envelope_id = $1 AND t.parte = p.parte AND (t.conferencia->>'sufficient')::boolean)`;

// A signer is asked once, is told if the order then goes on hold, and is asked again when it reopens.
const pendingNoticesSql = prepared(
  'notification.owed',
  `WITH devidas AS (
     SELECT DISTINCT ON (p.pessoa_id) e.area_id, p.pessoa_id AS destinatario,
       CASE WHEN e.recorded_hold IS NULL THEN 'signature_requested' ELSE 'order_held' END AS modelo,
       p.documento, p.nome, p.email, p.telefone, NULL AS motivo
     FROM order_states e JOIN participantes p USING (envelope_id)
     WHERE e.envelope_id = $1 AND (${isWantedSql} OR e.recorded_hold->>'reason' IN ('no_quorum', 'needs_review'))
       AND (e.parametros->>'notifyParticipants')::boolean
     ORDER BY p.pessoa_id, p.parte
   )
   SELECT ${pendingColumns} FROM (
     SELECT * FROM devidas
     UNION ALL
     SELECT area_id, '${areaRecipient}', 'order_refused', NULL, area_id, parametros->>'refusalEmail', NULL, first_failure
     FROM order_states
     WHERE envelope_id = $1 AND recorded_state IN ('refused', 'timed_out')
       AND parametros->>'refusalEmail' IS NOT NULL
   ) d, LATERAL (
     SELECT (array_agg(n.modelo ORDER BY n.enviada_em DESC))[1] AS latest,
       CASE count(*) WHEN 0 THEN 0 ELSE least(min(n.rodada), ${endRound}) - 1 END AS rodada
     FROM notificacoes n WHERE n.envelope_id = $1 AND n.destinatario = d.destinatario
   ) sent
   WHERE CASE modelo WHEN 'order_held' THEN latest = 'signature_requested' ELSE latest IS NULL OR latest = 'order_held' END`,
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
      -- An order that has ended may be retained, but whoever was erased since hears no more of it.
      AND (e.is_open OR NOT EXISTS (
        SELECT FROM erasure_receipts r WHERE r.person_ids @> ARRAY[p.pessoa_id COLLATE "default"] AND r.erased_at > e.data_atualizacao))
    ORDER BY p.pessoa_id, p.parte
  ) d`;

const laterRound = ({ reminder, ended }: NotificationJob): Reminder | undefined =>
  ended ? { round: endRound, template: ended, people: [] } : reminder;

const readPendingNotices = async (db: Pool, job: NotificationJob): Promise<PendingNotice[]> => {
  const later = laterRound(job);
  const { rows } = later
    ? await db.query<PendingNotice>(reminderSql, [job.orderKey, later.template, later.people, later.round])
    : await db.query<PendingNotice>(pendingNoticesSql([job.orderKey]));
  return rows;
};

/** An order as its notifications describe it. */
type NotifiedOrder = Pick<OpenOrder, 'orderKey' | 'areaId' | 'request' | 'terms' | 'declined'> & {
  parties: StoredParty[];
  deadline: Date | null;
  /** Number of times that the order was re-decided. */
  redecided: number;
};

const readNotifiedOrder = async (db: Pool, orderKey: string): Promise<NotifiedOrder | undefined> => {
  const { rows } = await db.query<NotifiedOrder>(
    `SELECT envelope_id AS "orderKey", area_id AS "areaId", pedido AS request, parametros AS terms,
       prazo_assinatura AS deadline, ${storedPartiesSql} AS parties, ${declinedSql} AS declined,
       (SELECT coalesce(max(decisao), 0) FROM outras_decisoes d WHERE d.envelope_id = $1) AS redecided
     FROM envelopes e WHERE envelope_id = $1`,
    [orderKey],
  );
  return rows[0];
};

const withMessages = async (
  { decisions }: Pick<NotificationDeps, 'decisions'>,
  order: NotifiedOrder,
  notices: readonly Notice[],
  { signal }: Call,
): Promise<Notice[]> => {
  const parties = await Promise.all(
    order.parties.map(async (party) => ({
      ...party,
      // A correction of a person's name reaches their entry as a participant, not the stored decision.
      name: party.people.find(({ document }) => document === party.document)?.name ?? party.name,
      presentation: await decisions.present(
        order.areaId,
        { ...toPresent(party, order), language: 'pt-BR' },
        signal,
      ),
    })),
  );
  return notices.map((notice) => ({
    ...notice,
    message: noticeMessage({ ...order, parties }, notice.template, notice.to),
  }));
};

/** Returns the messages that would tell these people of an order's missing quorum. */
export const previewMessages = async (
  deps: Pick<NotificationDeps, 'db' | 'decisions'>,
  orderKey: string,
  people: string[],
  call: Call,
): Promise<{ to: string | null; subject: string; text: string }[]> => {
  // No notification has this round, so nobody is left out as already notified.
  const reminder = { round: 2 ** 31 - 1, template: 'quorum_missing' as const, people };
  const pending = await readPendingNotices(deps.db, { orderKey, requestId: call.requestId, reminder });
  const order = await readNotifiedOrder(deps.db, orderKey);
  if (!order) return [];

  const notices = pending.map(({ reason: _, ...notice }) => notice);
  return (await withMessages(deps, order, notices, call)).flatMap(({ recipient, message }) =>
    message ? [{ to: recipient.name, ...message }] : [],
  );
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
   INSERT INTO notificacoes (envelope_id, destinatario, rodada, modelo, notificacao_id, canal, enviada_em, consultar_em)
   SELECT n.*, n.em + interval '1 minute' FROM assincrono,
     unnest($2::text[], $3::text[], $4::int[], $5::text[], $6::text[], $7::text[], $8::timestamptz[])
       AS n (envelope_id, destinatario, rodada, modelo, notificacao_id, canal, em)
   ON CONFLICT DO NOTHING`,
);

const recordSent = batched<Pool, Sent, void>(async (db, orders) => {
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
    ]),
  );
  return orders.map(() => undefined);
});

type Call = { requestId: string; signal: AbortSignal };

const isReachable = ({ recipient: { email, phone } }: Pick<Notice, 'recipient'>): boolean =>
  email !== null || phone !== null;

/** An order whose verdict was just written. */
export type Ended = {
  order: OpenOrder;
  decision: OrderDecision;
  failureReason: FailureReason | null;
  at: Date;
};

/**
 * Sends an order's notifications right after its decision. The partner de-duplicates by idempotency key, so a
 * job interrupted between sending and recording can safely retry. Returns whether all were sent: false if a
 * contact is still unknown or the partner did not respond.
 */
export const notifyNow = async (
  deps: NotificationDeps,
  { order, decision, failureReason, at }: Ended,
  call: Call,
): Promise<boolean> => {
  const notices = noticesOf(order, decision, failureReason);
  if (notices.length === 0) return true;
  // A signer's term of office may have expired since the decision. In that case the notification queue
  // re-decides the order before notifying.
  const now = deps.clock();
  if (
    decision.parties.some(({ output }) => output.stableUntil !== null && now >= new Date(output.stableUntil))
  )
    return false;

  const deadline = failureReason ? null : firstDeadline(order.terms, at);
  if (isOverdue({ deadline }, now)) return false;

  const known = notices.filter(isReachable);
  const notified = { ...order, parties: partiesAsStored(decision), deadline, redecided: 0 };
  const { refused } = await send(deps, notified, known, call);
  return refused === undefined && known.length === notices.length;
};

/** Queues a notification job if the order has unsent notifications. */
export const notifyLater = async (
  { db, jobs }: Pick<NotificationDeps, 'db'> & { jobs: Pick<Jobs, 'enqueue'> },
  job: { orderKey: string; requestId: string },
): Promise<void> => {
  const { rows } = await db.query<PendingNotice>(pendingNoticesSql([job.orderKey]));
  if (rows.length > 0) await transaction(db, (tx: Tx) => jobs.enqueue(tx, notificationQueue, job));
};

/**
 * Sends the notifications that were not sent with the decision, first fetching any missing contacts. If that
 * fetch fails, the job is retried and the order is unchanged. One failed recipient does not block the others:
 * the job fails afterwards, and its retry covers only that recipient.
 */
export const notifyParticipants = async (
  deps: NotificationDeps,
  job: NotificationJob,
  { signal }: Pick<JobContext, 'signal'>,
): Promise<void> => {
  const { orderKey, requestId } = job;
  await deps.reached?.('notification-started');
  const call = { requestId, signal };
  let pending = await readPendingNotices(deps.db, job);
  if (await learnContacts(deps, orderKey, pending, call)) pending = await readPendingNotices(deps.db, job);
  const order = pending.length > 0 && (await readNotifiedOrder(deps.db, orderKey));
  if (!order) return;

  const isHold = pending.some(({ template }) => template === 'order_held');
  if (isHold && !(await deps.partners.notifiesOfHolds?.(order.areaId))) return;

  // Omit a null `reason`: a retry must send the same body, or the partner rejects its idempotency key.
  const notices = pending.map(({ reason, ...notice }) => (reason === null ? notice : { ...notice, reason }));
  for (const { to } of notices.filter((notice) => !isReachable(notice)))
    deps.log.warn({ orderKey, person: to }, 'participant has no contact details and was not notified');

  const { refused } = await send(deps, order, notices.filter(isReachable), call);
  if (refused) throw refused.reason;

  // If the order reopened or went on hold meanwhile, that job may have run before these notices were recorded.
  if (notices.some((notice) => isReachable(notice) && (notice.round ?? 0) < endRound))
    await notifyParticipants(deps, job, { signal });
};

/**
 * Sends the notices concurrently and records the successful ones in one statement. Returns the first failure.
 */
const send = async (
  deps: NotificationDeps,
  order: NotifiedOrder,
  bare: readonly Notice[],
  call: Call,
): Promise<{ refused: PromiseRejectedResult | undefined }> => {
  const { db, partners, clock, reached } = deps;
  const { orderKey, areaId, redecided, terms } = order;
  // An idempotency key must always be sent with the same body. A re-decided order has a different
  // notification text, so it gets new keys. Release 0.2 may already have sent an order's first notifications
  // without a text, so those are retried without one.
  const keySuffix = (round = 0): string =>
    `${round === 0 ? '' : `:${round === endRound ? 'ended' : round}`}${redecided === 0 ? '' : `:d${redecided}`}`;
  const notices =
    bare.every(({ round }) => keySuffix(round) === '') && terms.powerName === undefined
      ? bare
      : await withMessages(deps, order, bare, call);
  const answers = await Promise.allSettled(
    notices.map(({ to, round, ...notice }) =>
      partners.notify(
        { ...notice, idempotencyKey: `${orderKey}:${to}${keySuffix(round)}`, orderKey, areaId },
        { ...call, account: { areaId, flow: 'notification' } },
      ),
    ),
  );
  await reached?.('notification-sent');
  const sent = notices.flatMap((notice, index) => {
    const answer = answers[index];
    return answer?.status === 'fulfilled' ? [{ ...notice, ...answer.value.value }] : [];
  });
  if (sent.length > 0) await recordSent(db, { orderKey, sent, at: clock() });
  await reached?.('notification-noted');
  return { refused: answers.find((outcome) => outcome.status === 'rejected') };
};

/** Fetches and stores contact details for participants who have none. Returns false if none were missing. */
const learnContacts = async (
  { db, partners }: NotificationDeps,
  orderKey: string,
  pending: readonly PendingNotice[],
  call: Call,
): Promise<boolean> => {
  const documents = pending
    .flatMap((notice) => (isReachable(notice) ? [] : (notice.recipient.document ?? [])))
    .sort();
  if (documents.length === 0) return false;
  const answer = await partners.people(documents, call);
  await insertEvidence(db, { orderKey, items: [{ ...answer, query: digest(documents) }] });
  await addContacts(db, orderKey, answer.value);
  return true;
};
