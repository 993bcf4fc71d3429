import type { Config } from '../config.ts';
import { connectionsOf } from '../connections/connections.ts';
import { enqueueSql } from '../jobs/enqueue-sql.ts';
import type { Jobs, Queue } from '../jobs/jobs.ts';
import { byArea, type Db, preparing, type Tx } from '../postgres/pool.ts';

/** Where a delivery goes: to an order's or report's `callbackUrl`, to the area's webhook, or to SQS. */
export type Channel = 'webhook' | 'area' | 'sqs';

/** The table that stores each channel's deliveries. The view `todas_entregas` reads them all. */
export const deliveryTables = { webhook: 'entregas', area: 'entregas_area', sqs: 'entregas' } as const;

/**
 * Job queue of message deliveries. Deliveries with the same key (a signature order) run in sequence. Each
 * bank department (area) gets at most a quarter of a worker's slots (`workOnOrders`), so its unresponsive
 * receivers do not delay other departments.
 */
export const deliveryQueue: Queue<{ messageId: string; channel: Channel }> = {
  name: 'delivery',
  role: 'desk',
  // Three days: the delay doubles ten times, and then the retries are hourly.
  retryLimit: 82,
  retryDelaySeconds: 5,
  retryDelayMaxSeconds: 3_600,
  expireInSeconds: 120,
  orderedByKey: true,
  maxPerGroup: 4,
};

/** The configured receivers, which get messages without an order asking for it. */
export type Subscribers = {
  /** URL of another team's SQS queue that receives every message, if there is one. */
  sqsUrl?: string | undefined;
  /** The URL of each area's webhook, by area id. */
  areaWebhooks?: ReadonlyMap<string, string> | undefined;
};

export const subscribersOf = (
  config: Pick<Config, 'MESSAGES_SQS_URL' | 'LASTRO_CONNECTIONS'>,
): Subscribers => ({
  sqsUrl: config.MESSAGES_SQS_URL,
  areaWebhooks: new Map(
    Object.values(connectionsOf(config).webhooks).flatMap(({ url, areas = [] }) =>
      areas.map((area) => [area, url] as const),
    ),
  ),
});

export type OutboxDeps = Subscribers & { jobs: Pick<Jobs, 'enqueue'> };

export type Deliveries = {
  messageId: string;
  orderKey: string;
  areaId: string | null;
  callbackUrl: string | null;
};

/** Returns the channel and URL of each receiver of a message. */
export const targetsOf = (
  { sqsUrl, areaWebhooks }: Subscribers,
  { areaId, callbackUrl }: Pick<Deliveries, 'areaId' | 'callbackUrl'>,
): [Channel, string][] => {
  const areaUrl = areaId === null ? undefined : areaWebhooks?.get(areaId);

  const targets: [Channel, string][] = [];
  if (callbackUrl && callbackUrl !== areaUrl) targets.push(['webhook', callbackUrl]);
  if (areaUrl) targets.push(['area', areaUrl]);
  if (sqsUrl) targets.push(['sqs', sqsUrl]);
  return targets;
};

/** Returns a message's deliveries. Clients that poll need none. */
export const deliveryRows = (
  subscribers: Subscribers,
  { messageId, orderKey, areaId, callbackUrl }: Deliveries,
): (PlannedDelivery & { group: string })[] =>
  targetsOf(subscribers, { areaId, callbackUrl }).map(([channel, target]) => {
    const delivery = { messageId, channel, target, key: `${orderKey}:${channel}`, areaId };
    return { ...delivery, group: groupOf(delivery) };
  });

/** Enqueues a stored message's webhook and SQS deliveries, in the transaction that stored it. */
export const planDeliveries = async (deps: OutboxDeps, tx: Tx, deliveries: Deliveries): Promise<void> => {
  for (const delivery of deliveryRows(deps, deliveries)) {
    const { messageId, channel, target } = delivery;
    await preparing(tx).query(
      `INSERT INTO ${deliveryTables[channel]} (mensagem_id, canal, destino) VALUES ($1, $2, $3)`,
      [messageId, channel, target],
    );
    await enqueueDelivery(deps.jobs, tx, delivery);
  }
};

/**
 * `planDeliveries` as common table expressions, for the statement that stores the messages.
 * @param rows a relation with one of the `deliveryRows` as `delivery` (jsonb), and its `position`
 */
export const planDeliveriesSql = (rows: string): string => {
  const inserts = Object.entries(deliveryTables).map(
    ([channel, table]) => `${channel}_deliveries AS (
      INSERT INTO ${table} (mensagem_id, canal, destino)
      SELECT delivery->>'messageId', '${channel}', delivery->>'target' FROM ${rows} WHERE delivery->>'channel' = '${channel}')`,
  );
  const jobs = `SELECT jsonb_build_object('messageId', delivery->'messageId', 'channel', delivery->'channel'),
    delivery->>'key', delivery->>'group', position FROM ${rows}`;

  return `${inserts.join(', ')}, delivery_jobs AS (${enqueueSql(deliveryQueue, jobs)})`;
};

type PlannedDelivery = {
  messageId: string;
  channel: Channel;
  target: string;
  /** Ordering key. A delivery waits until earlier ones with the same key have succeeded or are dead. */
  key: string;
  areaId: string | null;
};

/** All SQS deliveries share one concurrency group, since a single queue receives the messages of every area. */
const groupOf = ({ channel, target, areaId }: PlannedDelivery): string =>
  channel === 'sqs' ? 'sqs' : (areaId ?? new URL(target).host);

/** Enqueues the job for a pending delivery. */
export const enqueueDelivery = (
  jobs: Pick<Jobs, 'enqueue'>,
  tx: Tx,
  delivery: PlannedDelivery,
): Promise<void> => {
  const { messageId, channel, key } = delivery;
  return jobs.enqueue(tx, deliveryQueue, { messageId, channel }, { key, group: groupOf(delivery) });
};

/**
 * Stores a message and enqueues its deliveries, in the transaction of the event that it reports. `orderKey`
 * identifies the signature order or report concerned; deliveries with the same key are sent in sequence.
 * Clients cannot poll for a message that belongs to no bank department (`areaId` is null).
 */
export const postMessage = async (
  deps: OutboxDeps,
  tx: Tx,
  message: {
    id: string;
    type: string;
    orderKey: string;
    areaId: string | null;
    body: string;
    at: Date;
    callbackUrl: string | null;
  },
): Promise<void> => {
  await tx.query(
    `INSERT INTO mensagens (mensagem_id, area_id, envelope_id, tipo, corpo, data_criacao)
     VALUES ($1, $2, $3, $4, $5, $6)`,
    [message.id, message.areaId, message.orderKey, message.type, message.body, message.at],
  );
  await planDeliveries(deps, tx, {
    messageId: message.id,
    orderKey: message.orderKey,
    areaId: message.areaId,
    callbackUrl: message.callbackUrl,
  });
};

export type MessagePage = { messages: unknown[]; next: string };

const startCursor = '0-0';

const largest = 2n ** 63n - 1n;

/** Whether a string is a well-formed `readMessages` cursor. */
export const isMessageCursor = (text: string): boolean => {
  const numbers = /^(\d{1,19})-(\d{1,19})$/.exec(text)?.slice(1) ?? [];
  return numbers.length === 2 && numbers.every((number) => BigInt(number) <= largest);
};

/**
 * Size limit of one page of polled messages. The page ends with the message that takes it past this size,
 * since a thousand large messages would exceed the maximum string length.
 */
const pageBytes = 8 * 1_024 * 1_024;

type MessageFilter = {
  areas: readonly string[] | null;
  after?: string | undefined;
  orderKey?: string | undefined;
  /** The half-open interval in which the messages were created, in RFC 3339. */
  from?: string | undefined;
  to?: string | undefined;
  limit: number;
};

/**
 * Reads messages after a cursor, in an order that no later commit can change. Only messages of transactions
 * older than every open one are returned, so a reader that keeps its cursor misses none. A page may be
 * shorter than `limit` although more exist: read until a page is empty.
 */
export const readMessages = async (
  db: Db,
  { areas, after = startCursor, orderKey, from, to, limit }: MessageFilter,
): Promise<MessagePage> => {
  const [transaction, sequence] = after.split('-');
  const oldest = (inArea: string): string =>
    `SELECT corpo, transacao, sequencia FROM mensagens
     WHERE ${inArea} AND transacao < transacoes_encerradas() AND (transacao, sequencia) > ($1::bigint, $2::bigint)
       AND ($4::text IS NULL OR envelope_id = $4)
       AND ($5::timestamptz IS NULL OR data_criacao >= $5) AND ($6::timestamptz IS NULL OR data_criacao < $6)
     ORDER BY transacao, sequencia LIMIT $3`;
  const { rows } = await db.query<{ corpo: string; transacao: string; sequencia: string }>(
    // ORDER BY uses qualified names, since bare ones would refer to the output columns, which are cast to
    // text.
    `SELECT corpo, transacao::text, sequencia::text FROM (
       SELECT *, sum(octet_length(corpo)) OVER (ORDER BY transacao, sequencia) - octet_length(corpo) AS antes
       FROM (${byArea(areas, 7, oldest)}) n
     ) m
     WHERE m.antes < ${pageBytes} ORDER BY m.transacao, m.sequencia LIMIT $3`,
    [transaction, sequence, limit, orderKey, from && new Date(from), to && new Date(to), ...(areas ?? [])],
  );
  const last = rows.at(-1);
  return {
    messages: rows.map(({ corpo }) => JSON.parse(corpo) as unknown),
    next: last ? `${last.transacao}-${last.sequencia}` : after,
  };
};
