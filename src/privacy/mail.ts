import { dropUnsentMail } from '../platform/messaging/mail.ts';
import type { Db } from '../platform/postgres/pool.ts';
import type { DatabaseErasure } from './contract.ts';

/** An e-mail to the person. Its text is left out, because it may name the other signers. */
export type ListedMail = { to: string; subject: string; queuedAt: string; sentAt: string | null };

export const listMail = async (db: Db, ids: readonly string[]): Promise<ListedMail[]> => {
  const { rows } = await db.query<ListedMail>(
    `SELECT destinatario AS "to", assunto AS subject, to_json(criado_em) #>> '{}' AS "queuedAt",
       to_json(enviado_em) #>> '{}' AS "sentAt"
     FROM emails WHERE email_id = ANY ($1) ORDER BY criado_em, email_id`,
    [ids],
  );
  return rows;
};

type MailState = { id: string; isSent: boolean; isAwaited: boolean; isKept: boolean };

const statesSql = `
  SELECT m.email_id AS id, m.status_envio = 'enviado' AS "isSent",
    EXISTS (SELECT FROM order_states e JOIN participantes p USING (envelope_id)
      WHERE e.envelope_id = n.envelope_id AND e.is_open AND p.pessoa_id = n.destinatario AND p.signatario) AS "isAwaited",
    coalesce(n.envelope_id = ANY ($2), false) AS "isKept"
  FROM emails m LEFT JOIN notificacoes n ON n.notificacao_id = m.email_id AND n.envelope_id = ANY ($3)
  WHERE m.email_id = ANY ($1)`;

/**
 * Deletes the e-mails to a person. An unsent one goes even under a hold, unless an open order, which keeps the person,
 * still needs their signature. A sent one stays with its order.
 * @returns the counts of deleted e-mails, and the ids of those that must never be sent, not even after a restore
 */
export const eraseMail = async ({ db, mails, orders, isHeld, dryRun }: DatabaseErasure) => {
  const keptOrders = orders.filter(({ kept }) => kept !== null);
  const { rows } = await db.query<MailState>(statesSql, [
    mails,
    ...[keptOrders, orders].map((chosen) => chosen.map(({ orderId }) => orderId)),
  ]);
  const unwanted = rows.filter(({ isAwaited }) => !isAwaited);
  const dropped = unwanted.map(({ id }) => id);
  const sent = rows.filter(({ isSent, isKept }) => isSent && !isKept && !isHeld).map(({ id }) => id);

  if (!dryRun) {
    await dropUnsentMail(db, dropped);
    await db.query('DELETE FROM emails WHERE email_id = ANY ($1)', [sent]);
  }
  return { unsent: unwanted.filter(({ isSent }) => !isSent).length, sent: sent.length, dropped };
};
