import type { Transporter } from 'nodemailer';
import type { Pool } from 'pg';
import { codeOf, messageOf } from '../../shared/errors.ts';
import { maskEmail, maskText } from '../../shared/mask.ts';
import type { SmtpConnection } from '../connections/definition.ts';
import { openConnectionTokens } from '../connections/http-client.ts';
import { secretValue, tlsOptionsOf } from '../connections/secrets.ts';
import type { JobContext, Jobs, Queue } from '../jobs/jobs.ts';
import type { Log } from '../log.ts';
import type { Tx } from '../postgres/pool.ts';
import { sendExclusively } from './send-exclusively.ts';

export type Mail = {
  /** Permanent id of the e-mail, used as its Message-ID so that a mailbox can detect duplicates. */
  readonly id: string;
  readonly to: string;
  readonly subject: string;
  readonly text: string;
};

export type SendMail = (mail: Mail) => Promise<void>;

export const mailQueue: Queue<{ mailId: string }> = {
  name: 'mail',
  retryLimit: 12,
  retryDelaySeconds: 5,
  retryDelayMaxSeconds: 3_600,
  expireInSeconds: 120,
};

/** Stores and enqueues an e-mail in the caller's transaction, so that it is sent only if that commits. */
export const planMail = async (
  jobs: Pick<Jobs, 'enqueue'>,
  tx: Tx,
  { id, to, subject, text }: Mail,
  at: Date,
): Promise<void> => {
  const { rowCount } = await tx.query(
    `INSERT INTO emails (email_id, destinatario, assunto, corpo, criado_em) VALUES ($1, $2, $3, $4, $5)
     ON CONFLICT DO NOTHING`,
    [id, to, subject, text, at],
  );
  if (rowCount === 1) await jobs.enqueue(tx, mailQueue, { mailId: id });
};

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
  { mailId }: { mailId: string },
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
    log.info({ mailId, to: maskEmail(row.destinatario) }, 'e-mail sent');
  });
  await reached?.('mail-noted');
};

const isLoopback = (host: string): boolean => /^(localhost|127(\.\d+){3}|\[::1\]|::1)$/.test(host);

export type Mailer = {
  readonly send: SendMail;
  /** Connects and authenticates without sending. */
  readonly verify: () => Promise<void>;
  readonly close: () => Promise<void>;
};

/**
 * Sends through an SMTP server: `smtps://user:password@host`, or `smtp://host:587`, which must offer STARTTLS unless
 * it is on this machine. `auth` may be OAuth (XOAUTH2), as Microsoft 365 requires.
 */
export const openMailer = ({
  url,
  from,
  auth,
  tls,
  timeoutMs,
}: SmtpConnection & { url: string; from: string }): Mailer => {
  const { hostname, protocol } = new URL(url);
  const isPlain = protocol === 'smtp:' && isLoopback(hostname) && !tls;
  const domain = /@([^\s>]+)/.exec(from)?.[1] ?? 'lastro.invalid';
  const tokens = auth?.type === 'oauth' ? openConnectionTokens(auth, tls) : undefined;
  /** Each message has its own connection, with the current token and certificates. */
  const withTransport = async (work: (transport: Transporter) => Promise<unknown>): Promise<void> => {
    // Loaded for the first message: most processes send none.
    const { createTransport } = await import('nodemailer');
    const accessToken = await tokens?.token();
    const transport = createTransport({
      url,
      requireTLS: protocol === 'smtp:' && !isPlain,
      ignoreTLS: isPlain,
      ...(tls && { tls: tlsOptionsOf(tls) }),
      ...(auth && {
        auth:
          auth.type === 'basic'
            ? { user: secretValue(auth.username), pass: secretValue(auth.password) }
            : { type: 'OAuth2', user: secretValue(auth.username), accessToken },
      }),
      connectionTimeout: timeoutMs ?? 10_000,
      greetingTimeout: timeoutMs ?? 10_000,
      socketTimeout: timeoutMs ?? 30_000,
      disableFileAccess: true,
      disableUrlAccess: true,
    });
    try {
      await work(transport);
    } catch (error) {
      // The next attempt gets a new token.
      if (codeOf(error) === 'EAUTH') await tokens?.token(accessToken);
      throw error;
    } finally {
      transport.close();
    }
  };
  return {
    send: ({ id, to, subject, text }) =>
      withTransport((transport) =>
        transport.sendMail({
          from,
          // Passed as an object, so that a comma-separated list in the address cannot add recipients.
          to: { name: '', address: to },
          subject,
          text,
          messageId: `<${id}@${domain}>`,
          headers: { 'Auto-Submitted': 'auto-generated' },
        }),
      ),
    verify: () => withTransport((transport) => transport.verify()),
    close: async () => tokens?.close(),
  };
};
