import { z } from 'zod';
import type { Db } from '../postgres/pool.ts';
import { deliveryQueue, isMessageCursor } from './outbox.ts';

const channel = z.enum(['webhook', 'sqs']);

/** The API calls both an order's callback and an area's receiver a webhook. */
const channelSql = `CASE canal WHEN 'sqs' THEN 'sqs' ELSE 'webhook' END`;

export const deliveryState = z
  .enum(['pending', 'delivered', 'dead'])
  .describe('dead: all retries failed; it must be resent manually.');

/** The values that the database stores for each delivery state. */
const states = { pending: 'pendente', delivered: 'entregue', dead: 'morta' } as const;

/** A webhook URL or SQS queue that receives a bank department's messages, with its delivery status. */
export const receiverSchema = z.object({
  channel,
  target: z.string(),
  /** Null for messages that belong to no bank department (area), such as those about a report. */
  areaId: z.string().nullable(),
  pending: z.int(),
  dead: z.int(),
  deliveredAt: z.string().nullable().describe('Time of the last successful delivery.'),
});
export type Receiver = z.output<typeof receiverSchema>;

const utcText = (instant: string): string =>
  `to_char(${instant} AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')`;

/**
 * Number of recent messages to scan for receivers. Other receivers are listed only if they have undelivered
 * messages.
 */
const maxMessages = 10_000;

/** Lists the receivers of recent or undelivered messages, those with the most dead deliveries first. */
export const listReceivers = async (db: Db, areas: readonly string[] | null): Promise<Receiver[]> => {
  const { rows } = await db.query<Receiver>(
    `SELECT ${channelSql} AS channel, destino AS target, area_id AS "areaId",
       count(*) FILTER (WHERE status_entrega = 'pendente')::int AS pending,
       count(*) FILTER (WHERE status_entrega = 'morta')::int AS dead,
       ${utcText('max(data_entrega)')} AS "deliveredAt"
     FROM (
       SELECT mensagem_id FROM (SELECT mensagem_id FROM mensagens ORDER BY transacao DESC, sequencia DESC LIMIT ${maxMessages}) n
       UNION SELECT mensagem_id FROM todas_entregas WHERE status_entrega <> 'entregue'
     ) m JOIN mensagens USING (mensagem_id) JOIN todas_entregas USING (mensagem_id)
     WHERE $1::text[] IS NULL OR area_id = ANY ($1)
     GROUP BY channel, destino, area_id ORDER BY dead DESC, pending DESC, "deliveredAt" DESC NULLS LAST, destino LIMIT 200`,
    [areas],
  );
  return rows;
};

export const deliverySchema = z.object({
  messageId: z.string(),
  channel,
  target: z.string(),
  orderKey: z.string(),
  areaId: z.string().nullable(),
  type: z.string(),
  state: deliveryState,
  attempts: z.int(),
  lastError: z.string().nullable(),
  nextAttemptAt: z.string().optional().describe('Only while a pending delivery waits for a retry.'),
  createdAt: z.string(),
  deliveredAt: z.string().nullable(),
});
export type Delivery = z.output<typeof deliverySchema>;

type DeliveryFilter = {
  areas: readonly string[] | null;
  target?: string | undefined;
  orderKey?: string | undefined;
  state?: Delivery['state'] | undefined;
  /** Cursor: the `next` value of the previous page. */
  after?: string | undefined;
  limit: number;
};

/**
 * Whether a string is a well-formed `listDeliveries` cursor: a message cursor plus the channel, since a
 * message may be delivered on several channels.
 */
export const isDeliveryCursor = (text: string): boolean =>
  isMessageCursor(/^(.+)-(?:webhook|area|sqs)$/.exec(text)?.[1] ?? '');

/** Returns when the postponed jobs of these messages are due, by `MESSAGE:CHANNEL`. Scans the queue once. */
const nextAttempts = async (db: Db, messageIds: readonly string[]): Promise<Map<string, string>> => {
  if (messageIds.length === 0) return new Map();

  const { rows } = await db.query<{ id: string; at: Date }>(
    `SELECT concat(data ->> 'messageId', ':', data ->> 'channel') AS id, min(start_after) AS at FROM pgboss.job
     WHERE name = $1 AND state < 'active' AND data ->> 'messageId' = ANY ($2)
     GROUP BY 1 HAVING min(start_after) > now()`,
    [deliveryQueue.name, messageIds],
  );
  return new Map(rows.map(({ id, at }) => [id, at.toISOString()]));
};

/** Deliveries, newest first. */
export const listDeliveries = async (
  db: Db,
  { areas, target, orderKey, state, after, limit }: DeliveryFilter,
): Promise<{ items: Delivery[]; next: string | null }> => {
  const [transaction = null, sequence = null, afterChannel = null] = after?.split('-') ?? [];
  const { rows } = await db.query<Delivery & { place: string; id: string }>(
    // The literal `<> 'entregue'` lets PostgreSQL use the partial index of pending and dead deliveries. The
    // cursor is compared twice: once without the channel, which no index includes, so that an index can find
    // the message.
    `SELECT mensagem_id AS "messageId", ${channelSql} AS channel, destino AS target, envelope_id AS "orderKey", area_id AS "areaId",
       tipo AS type, CASE status_entrega WHEN 'pendente' THEN 'pending' WHEN 'morta' THEN 'dead' ELSE 'delivered' END AS state,
       tentativas AS attempts, ultimo_erro AS "lastError", ${utcText('data_criacao')} AS "createdAt",
       ${utcText('data_entrega')} AS "deliveredAt", m.transacao || '-' || m.sequencia || '-' || canal AS place,
       mensagem_id || ':' || canal AS id
     FROM mensagens m JOIN todas_entregas e USING (mensagem_id)
     WHERE ($1::text[] IS NULL OR area_id = ANY ($1)) AND ($2::text IS NULL OR destino = $2)
       AND ($3::text IS NULL OR status_entrega = $3)${state && state !== 'delivered' ? ` AND status_entrega <> 'entregue'` : ''}
       AND ($8::text IS NULL OR envelope_id = $8)
       AND ($4::bigint IS NULL
         OR (m.transacao, m.sequencia) <= ($4, $5::bigint) AND (m.transacao, m.sequencia, canal) < ($4, $5, $6))
     ORDER BY m.transacao DESC, m.sequencia DESC, canal DESC LIMIT $7`,
    [
      areas,
      target ?? null,
      state ? states[state] : null,
      transaction,
      sequence,
      afterChannel,
      limit + 1,
      orderKey ?? null,
    ],
  );
  const page = rows.slice(0, limit);
  const pending = page.filter((delivery) => delivery.state === 'pending').map(({ messageId }) => messageId);
  const due = await nextAttempts(db, pending);

  return {
    items: page.map(({ place: _, id, ...delivery }) => {
      const nextAttemptAt = delivery.state === 'pending' ? due.get(id) : undefined;
      return nextAttemptAt ? { ...delivery, nextAttemptAt } : delivery;
    }),
    next: rows.length > limit ? (page.at(-1)?.place ?? null) : null,
  };
};
