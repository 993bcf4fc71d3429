import { type Partners, PartnerUnavailable } from '../../partners/partners.ts';
import type { JobContext, Jobs } from '../../platform/jobs/jobs.ts';
import type { Log } from '../../platform/log.ts';
import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import { firstDeadline, isOverdue } from '../lifecycle/signing-state.ts';
import { type FailureReason, type OpenOrder, type OrderDecision, partiesAsStored } from '../model.ts';
import { type NotificationJob, notificationQueue } from '../queues.ts';
import { addContacts } from '../store/decisions.ts';
import { insertEvidence } from '../store/evidence.ts';
import {
  areaRecipient,
  endRound,
  type Notice,
  type NotifiedOrder,
  type PendingNotice,
  readNotifiedOrder,
  readPendingNotices,
  recordSent,
} from '../store/notices.ts';
import { digest } from './facts.ts';
import { type Call, type MessageDeps, withMessages } from './notice-messages.ts';

export type NotificationDeps = MessageDeps & {
  partners: Pick<Partners, 'people' | 'notify'> & { notifiesOfHolds?: (areaId: string) => Promise<boolean> };
  clock: () => Date;
  log: Log;
  reached?: (point: string) => void | Promise<void>;
};

export const notificationFailpoints = [
  'notification-started',
  'notification-sent',
  'notification-noted',
] as const;

/**
 * Returns the notifications for a decided order: a signature request for each signer, or a refusal notice for
 * the area, if the area's parameters enable them. Must match `readPendingNotices`, because the partner rejects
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
  const pending = await readPendingNotices(db, job);
  if (pending.length > 0) await transaction(db, (tx: Tx) => jobs.enqueue(tx, notificationQueue, job));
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
    await notifyParticipants(deps, { ...job, reinvited: [] }, { signal });
};

/**
 * Asks the partner system to send a message. A 422 can mean that an earlier attempt used this idempotency key with a
 * different body, for example before an address was corrected. The message is then resent with a new key.
 */
const requestMessage = async (
  partners: NotificationDeps['partners'],
  ...[notification, call]: Parameters<Partners['notify']>
): ReturnType<Partners['notify']> => {
  try {
    return await partners.notify(notification, call);
  } catch (error) {
    if (!(error instanceof PartnerUnavailable) || error.responseStatus !== 422) throw error;

    const { idempotencyKey, recipient, message } = notification;
    const content = JSON.stringify([recipient.name, recipient.email, recipient.phone, message]);
    return partners.notify({ ...notification, idempotencyKey: digest([idempotencyKey, content]) }, call);
  }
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
      requestMessage(
        partners,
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
