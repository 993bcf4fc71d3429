export type SentNotification = {
  notificacao_id: string;
  /** Number of requests with this idempotency key. Retries do not send another message. */
  requests: number;
  idempotencyKey: string;
  body: unknown;
};

type Sent = { notificacao_id: string; canal: 'email' | 'sms'; requests: number };

type Arrival = Pick<Sent, 'notificacao_id' | 'canal'> & { situacao: 'entregue' | 'devolvida'; em: string };

export type SentNotifications = {
  /** Sends at most once per idempotency key. Returns undefined if the key was used with another body. */
  send(idempotencyKey: string, text: string): Sent | undefined;
  /** Returns the delivery status of messages. Mail to `devolvido.example` always bounces. */
  arrivals(ids: readonly unknown[]): Arrival[];
  list(): SentNotification[];
  count(): { messages: number; requests: number };
  reset(): void;
};

/**
 * Number of notifications to retain, enough for the longest test run. The oldest are then evicted, as at a
 * real partner.
 */
const maxRetained = 500_000;

export const createSentNotifications = (): SentNotifications => {
  const sent = new Map<string, Sent & { text: string }>();
  const arrived = new Map<unknown, Arrival>();
  let messages = 0;
  let requests = 0;
  return {
    send: (idempotencyKey, text) => {
      requests += 1;
      const known = sent.get(idempotencyKey);
      if (known) {
        if (known.text !== text) return undefined;
        known.requests += 1;
        return known;
      }
      messages += 1;
      const notificacao_id = `ntf_${messages}`;
      const { destinatario } = JSON.parse(text) as { destinatario?: { email?: string | null } };
      const email = destinatario?.email;
      const notification = { notificacao_id, canal: email ? 'email' : 'sms', requests: 1, text } as const;
      arrived.set(notificacao_id, {
        notificacao_id,
        canal: notification.canal,
        situacao: email?.endsWith('@devolvido.example') ? 'devolvida' : 'entregue',
        em: new Date().toISOString(),
      });
      sent.set(idempotencyKey, notification);
      const oldest = sent.size > maxRetained ? sent.keys().next().value : undefined;
      if (oldest !== undefined) {
        arrived.delete(sent.get(oldest)?.notificacao_id);
        sent.delete(oldest);
      }
      return notification;
    },
    arrivals: (ids) => ids.flatMap((id) => arrived.get(id) ?? []),
    list: () =>
      [...sent].map(([idempotencyKey, { notificacao_id, requests: asked, text }]) => ({
        notificacao_id,
        requests: asked,
        idempotencyKey,
        body: JSON.parse(text) as unknown,
      })),
    count: () => ({ messages, requests }),
    reset: () => {
      sent.clear();
      arrived.clear();
      messages = 0;
      requests = 0;
    },
  };
};
