import type { Pool } from 'pg';
import { messageOf } from '../../shared/errors.ts';
import { maskEmail, maskText } from '../../shared/mask.ts';
import type { JobContext, Jobs, Queue } from '../jobs/jobs.ts';
import type { Log } from '../log.ts';
import { batched } from '../postgres/coalesce.ts';
import { type Mail, mailQueue, type SendMail } from './mail.ts';
import { sendExclusively } from './send-exclusively.ts';

const retentionDays = 90;

const retentionQueue: Queue<object> = {
  name: 'mail-retention',
  role: 'desk',
  retryLimit: 0,
  retryDelaySeconds: 1,
  retryDelayMaxSeconds: 1,
  expireInSeconds: 3_000,
};

export const mailQueues: readonly Queue<object>[] = [mailQueue, retentionQueue];

export type MailDeps = {
  readonly db: Pool;
  readonly log: Log;
  readonly clock: () => Date;
  readonly send: SendMail;
  readonly reached?: (point: string) => void | Promise<void>;
};

export const mailFailpoints = ['mail-sent', 'mail-noted'] as const;

const readUnsent = batched<Pool, string, Mail | undefined>(async (db, ids) => {
  const { rows } = await db.query<Omit<Mail, 'document'>>(
    `SELECT email_id AS id, destinatario AS "to", assunto AS subject, corpo AS text FROM emails
     WHERE email_id = ANY ($1) AND status_envio <> 'enviado'`,
    [ids],
  );
  return ids.map((id) => rows.find((row) => row.id === id));
});

const recordSent = batched<Pool, { id: string; at: Date }, void>(async (db, sent) => {
  await db.query(
    `UPDATE emails SET status_envio = 'enviado', tentativas = tentativas + 1, ultimo_erro = NULL,
       enviado_em = ($2::timestamptz[])[array_position($1::text[], email_id)]
     WHERE email_id = ANY ($1)`,
    [sent.map(({ id }) => id), sent.map(({ at }) => at)],
  );
  return sent.map(() => undefined);
});

/**
 * Sends one e-mail, unless it is recorded as sent. `sendExclusively` keeps duplicate jobs from both sending.
 * SMTP cannot confirm an earlier delivery, so if the process is killed between the server's response and the
 * record, the e-mail is sent again with the same Message-ID.
 */
export const deliverMail = async (
  { db, log, clock, send, reached }: MailDeps,
  { mailId, orderKey }: { mailId: string; orderKey?: string | undefined },
  { attempt }: Pick<JobContext, 'attempt'>,
): Promise<void> => {
  await sendExclusively(db, mailId, async () => {
    const mail = await readUnsent(db, mailId);
    if (!mail) return;

    try {
      await send(mail);
    } catch (error) {
      const status = attempt >= mailQueue.retryLimit ? 'morto' : 'pendente';
      const reason = maskText(messageOf(error));
      await db.query(
        `UPDATE emails SET status_envio = $2, tentativas = tentativas + 1, ultimo_erro = $3 WHERE email_id = $1`,
        [mailId, status, reason.slice(0, 500)],
      );
      throw new Error(`e-mail ${mailId}: the mail server rejected it: ${reason}`);
    }
    await reached?.('mail-sent');
    await recordSent(db, { id: mailId, at: clock() });
    log.info({ orderKey, mailId, to: maskEmail(mail.to) }, 'e-mail sent');
  });
  await reached?.('mail-noted');
};

/** Deletes the stored e-mails that are past their retention period. */
export const pruneMail = async ({ db, clock }: Pick<MailDeps, 'db' | 'clock'>): Promise<void> => {
  await db.query('DELETE FROM emails WHERE criado_em < $1::timestamptz - make_interval(days => $2)', [
    clock(),
    retentionDays,
  ]);
};

/**
 * Starts the workers that send all queued e-mail and delete expired e-mail hourly. Without `send`, e-mail
 * stays queued.
 */
export const workOnMail = async ({
  jobs,
  send,
  connections,
  ...deps
}: Omit<MailDeps, 'send'> & {
  readonly jobs: Jobs;
  readonly send: SendMail | undefined;
  readonly connections: number;
}): Promise<void> => {
  // Four jobs share a connection, and share their statements while it is busy. With more, a silent server's timeouts
  // would outlast the last job's time limit.
  if (send)
    await jobs.work(mailQueue, 4 * connections, (job, context) =>
      deliverMail({ ...deps, send }, job, context),
    );
  await jobs.work(retentionQueue, 1, () => pruneMail(deps));
  await jobs.schedule({ queue: retentionQueue, cron: '43 * * * *' });
};
