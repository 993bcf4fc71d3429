import { type GaugeDeps, queriedGauge } from '../postgres/queried-gauge.ts';

/**
 * Registers a gauge for the age of the oldest unsent e-mail. E-mails whose address the mail server rejected
 * are excluded, since the alert `JobsDead` reports them.
 */
export const watchUnsentMail = (deps: GaugeDeps): void =>
  queriedGauge(
    deps,
    {
      name: 'lastro_mail_unsent_seconds',
      help: 'Age of the oldest e-mail that waits for the mail server, not counting those whose address it rejected.',
    },
    `SELECT coalesce(extract(epoch FROM now() - min(criado_em)), 0)::float8 AS value FROM emails
     WHERE status_envio = 'pendente' AND coalesce(ultimo_erro, '') NOT LIKE '%recipients were rejected%'`,
  );
