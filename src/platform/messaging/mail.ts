import type { Jobs, Queue } from '../jobs/jobs.ts';
import type { Tx } from '../postgres/pool.ts';

export type Mail = {
  /** Permanent id of the e-mail, used as its Message-ID so that a mailbox can detect duplicates. */
  readonly id: string;
  readonly to: string;
  readonly subject: string;
  readonly text: string;
};

export type SendMail = (mail: Mail) => Promise<void>;

export const mailQueue: Queue<{ mailId: string; orderKey?: string | undefined }> = {
  name: 'mail',
  retryLimit: 12,
  retryDelaySeconds: 5,
  retryDelayMaxSeconds: 3_600,
  expireInSeconds: 120,
};

/** Stores the e-mails whose ids are new, and returns the jobs that the caller must enqueue for them. */
export const storeMails = async (tx: Tx, mails: readonly Mail[], at: Date): Promise<{ mailId: string }[]> => {
  const { rows } = await tx.query<{ mailId: string }>(
    `INSERT INTO emails (email_id, destinatario, assunto, corpo, criado_em)
     SELECT *, $5 FROM unnest($1::text[], $2::text[], $3::text[], $4::text[])
     ORDER BY 1 ON CONFLICT DO NOTHING RETURNING email_id AS "mailId"`,
    [...(['id', 'to', 'subject', 'text'] as const).map((field) => mails.map((mail) => mail[field])), at],
  );
  return rows;
};

/** Stores and enqueues an e-mail in the caller's transaction, so that it is sent only if that commits. */
export const planMail = async (jobs: Pick<Jobs, 'enqueue'>, tx: Tx, mail: Mail, at: Date): Promise<void> => {
  for (const job of await storeMails(tx, [mail], at)) await jobs.enqueue(tx, mailQueue, job);
};
