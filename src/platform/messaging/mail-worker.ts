import type { Pool } from 'pg';
import { messageOf } from '../../shared/errors.ts';
import { maskEmail, maskText } from '../../shared/mask.ts';
import type { JobContext, Jobs, Queue } from '../jobs/jobs.ts';
import type { Log } from '../log.ts';
import { mailQueue, type SendMail } from './mail.ts';
import { sendExclusively } from './send-exclusively.ts';

const retentionDays = 90;

const retentionQueue: Queue<object> = {
  name: 'mail-retention',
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

type Row = { destinatario: string; assunto: string; corpo: string };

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
    const { rows } = await db.query<Row>(
      `SELECT destinatario, assunto, corpo FROM emails WHERE email_id = $1 AND status_envio <> 'enviado'`,
      [mailId],
    );
    const [row] = rows;
    if (!row) return;
    try {
      await send({ id: mailId, to: row.destinatario, subject: row.assunto, text: row.corpo });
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
    await db.query(
      `UPDATE emails SET status_envio = 'enviado', tentativas = tentativas + 1, ultimo_erro = NULL, enviado_em = $2
       WHERE email_id = $1`,
      [mailId, clock()],
    );
    log.info({ orderKey, mailId, to: maskEmail(row.destinatario) }, 'e-mail sent');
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
  // Two jobs share a connection: one sends while the other waits for the database.
  if (send)
    await jobs.work(mailQueue, 2 * connections, (job, context) =>
      deliverMail({ ...deps, send }, job, context),
    );
  await jobs.work(retentionQueue, 1, () => pruneMail(deps));
  await jobs.schedule({ queue: retentionQueue, cron: '43 * * * *' });
};
