import { hash } from 'node:crypto';
import type { Pool } from 'pg';
import type { Arrival } from '../../partners/contract.ts';
import type { Notification } from '../../partners/partners.ts';
import type { Jobs } from '../../platform/jobs/jobs.ts';
import { type Mail, mailQueue } from '../../platform/messaging/mail.ts';
import { batched } from '../../platform/postgres/coalesce.ts';
import { transaction } from '../../platform/postgres/pool.ts';

export type MailDeps = { db: Pool; jobs: Pick<Jobs, 'enqueueAll'>; clock: () => Date };

/** Id prefixes for notifications sent by SMTP, and for those whose recipient has no e-mail address. */
const prefixes = { mail: 'mailed_', none: 'unmailed_' };

export const isOwnNotification = (id: string): boolean =>
  id.startsWith(prefixes.mail) || id.startsWith(prefixes.none);

const subjects: Record<Notification['template'], string> = {
  signature_requested: 'Sua assinatura foi solicitada',
  order_refused: 'Ordem de assinatura recusada',
  quorum_missing: 'Há uma pendência na representação da empresa',
  order_withdrawn: 'Ordem de assinatura retirada',
  order_expired: 'Ordem de assinatura vencida',
};

const queueMails = batched<MailDeps, Mail, void>(({ db, jobs, clock }, mails) =>
  transaction(db, async (tx) => {
    const { rows } = await tx.query<{ mailId: string }>(
      `INSERT INTO emails (email_id, destinatario, assunto, corpo, criado_em)
       SELECT id, "to", subject, text, $2 FROM json_to_recordset($1) AS m (id text, "to" text, subject text, text text)
       ORDER BY id ON CONFLICT DO NOTHING RETURNING email_id AS "mailId"`,
      [JSON.stringify(mails), clock()],
    );
    if (rows.length > 0) await jobs.enqueueAll(tx, mailQueue, rows);
    return mails.map(() => undefined);
  }),
);

/** Queues a notification in the mail outbox, once per idempotency key. */
export const mailNotification = async (
  deps: MailDeps,
  { idempotencyKey, orderKey, template, recipient, message }: Notification,
): Promise<{ id: string; channel: string | null }> => {
  const key = hash('sha256', idempotencyKey).slice(0, 32);
  if (recipient.email === null) return { id: `${prefixes.none}${key}`, channel: null };
  const id = `${prefixes.mail}${key}`;
  const { subject, text } = message ?? {
    subject: subjects[template],
    text: `${subjects[template]}.\n\nOrdem: ${orderKey}\n`,
  };
  await queueMails(deps, { id, to: recipient.email, subject, text });
  return { id, channel: 'email' };
};

/** SMTP does not confirm delivery, so only failures are known: no address, or a server that kept refusing. */
export const failedNotifications = async (
  { db, clock }: MailDeps,
  ids: readonly string[],
): Promise<Arrival[]> => {
  const { rows } = await db.query<{ id: string }>(
    `SELECT email_id AS id FROM emails WHERE email_id = ANY ($1) AND status_envio = 'morto'`,
    [ids],
  );
  const failed = [...rows.map(({ id }) => id), ...ids.filter((id) => id.startsWith(prefixes.none))];
  return failed.map((id) => ({ id, arrived: false, channel: null, at: clock().toISOString() }));
};
