import type { Transporter } from 'nodemailer';
import { codeOf } from '../../shared/errors.ts';
import type { SmtpConnection } from '../connections/definition.ts';
import { openConnectionTokens } from '../connections/http-client.ts';
import { secretValue, tlsOptionsOf } from '../connections/secrets.ts';
import type { SendMail } from './mail.ts';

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
    // Imported on first use, because most processes send no e-mail.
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
      // The mail server rejected the OAuth token, so replace it for the next attempt.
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
