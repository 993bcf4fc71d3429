import type { Pool } from 'pg';
import { holderName, LeaseHeldError, withLease } from '../../platform/ledger/leases.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { messageOf } from '../../shared/errors.ts';
import type { CheckBody } from './schemas.ts';

export type KafkaMessage = {
  readonly topic: string;
  readonly key: string;
  readonly value: string;
  readonly headers: Readonly<Record<string, string>>;
};

/** Sends messages, and resolves when all required replicas have acknowledged them. */
export type SendMessages = (messages: readonly KafkaMessage[]) => Promise<void>;

export type FeedbackDeps = {
  readonly pool: Pool;
  readonly send: SendMessages;
  readonly check: CheckBody;
  readonly deadLetterTopic: string;
  readonly signal?: AbortSignal;
};

export type Delivered = {
  readonly sent: number;
  /**
   * Number of messages that were sent to the dead-letter topic instead of their own, each with the reason for
   * its rejection.
   */
  readonly dead: number;
  /** Number of messages still pending. `error` says why the last attempt failed. */
  readonly pending: number;
  readonly error?: string;
};

type Row = {
  message_id: string;
  topic: string;
  key: string;
  schema: string;
  body: string;
};

const pageSize = 100;
/** Brokers reject larger messages by default, and an oversized message must not block later ones. */
const maxMessageBytes = 900_000;
/**
 * Max bytes per send. The messages for one Kafka partition form one record batch, which has the same size
 * limit as a single message. This value is a third of that limit, because a dead-letter message quotes the
 * original and may be twice as long.
 */
const maxPageBytes = 300_000;
const retryLimitSeconds = 900;

/**
 * Sends pending feedback in insertion order, under a lease. Each message is first validated against its JSON
 * Schema; an invalid one goes to the dead-letter topic once, with the reason, and is not retried. If the
 * broker is down, messages stay pending for a later call, with exponential backoff.
 *
 * A message may arrive twice if its acknowledgement was lost. Both copies have the same id, in the body and
 * in the header `id`.
 */
export const deliverFeedback = async (deps: FeedbackDeps): Promise<Delivered> => {
  const lease = {
    pool: deps.pool,
    name: 'consolidate-feedback',
    holder: holderName('feedback'),
    ttlMs: 30_000,
  };
  try {
    return await withLease({ ...lease, signal: deps.signal }, ({ signal }) =>
      deliverPages({ ...deps, signal }),
    );
  } catch (error) {
    if (!(error instanceof LeaseHeldError)) throw error;
    return { sent: 0, dead: 0, pending: await countPending(deps.pool), error: error.message };
  }
};

const deliverPages = async (deps: FeedbackDeps & { signal: AbortSignal }): Promise<Delivered> => {
  const { pool, signal } = deps;
  let sent = 0;
  let dead = 0;
  for (;;) {
    signal.throwIfAborted();
    const rows = await nextPage(pool);
    if (rows.length === 0) {
      await forgetOld(pool);
      return { sent, dead, pending: await countPending(pool) };
    }
    const checked = rows.map((row) => ({ row, fault: validationError(deps.check, row) }));
    try {
      await deps.send(checked.map(({ row, fault }) => toMessage(deps.deadLetterTopic, row, fault)));
    } catch (error) {
      const message = messageOf(error);
      await postpone(pool, rows, message);
      return { sent, dead, pending: await countPending(pool), error: message };
    }
    await markSent(pool, checked);
    const bad = checked.filter(({ fault }) => fault !== undefined).length;
    dead += bad;
    sent += rows.length - bad;
  }
};

/**
 * Returns the oldest pending messages, or none if the first one's retry is not due, which preserves their
 * order. A message larger than `maxPageBytes` is returned alone.
 */
const nextPage = async (db: Db): Promise<Row[]> => {
  const found = await db.query<Row & { due: boolean }>(
    `SELECT message_id, topic, key, schema, body::text AS body, next_attempt_at <= clock_timestamp() AS due
     FROM (SELECT *, sum(bytes) OVER (ORDER BY seq) AS bytes_so_far
           FROM (SELECT *, octet_length(body::text) AS bytes FROM consolidate_feedback
                 WHERE state = 'pending' ORDER BY seq LIMIT $1) AS oldest) AS page
     WHERE bytes_so_far = bytes OR bytes_so_far <= $2 ORDER BY seq`,
    [pageSize, maxPageBytes],
  );
  return found.rows[0]?.due ? found.rows : [];
};

const validationError = (check: CheckBody, { schema, body }: Row): string | undefined => {
  const bytes = Buffer.byteLength(body);
  if (bytes > maxMessageBytes) return `expected at most ${maxMessageBytes} bytes, found ${bytes}`;
  return check(schema, JSON.parse(body))?.slice(0, 1_000);
};

const toMessage = (deadLetterTopic: string, row: Row, fault: string | undefined): KafkaMessage => {
  const headers = { id: row.message_id, schema: row.schema };
  if (fault === undefined) return { topic: row.topic, key: row.key, value: row.body, headers };
  const value = JSON.stringify({
    id: row.message_id,
    topic: row.topic,
    key: row.key,
    schema: row.schema,
    reason: fault,
    body: row.body.slice(0, 100_000),
  });
  return {
    topic: deadLetterTopic,
    key: row.key,
    value,
    headers: { ...headers, reason: fault },
  };
};

const markSent = async (
  db: Db,
  checked: readonly { row: Row; fault: string | undefined }[],
): Promise<void> => {
  await db.query(
    `UPDATE consolidate_feedback f SET state = CASE WHEN c.fault IS NULL THEN 'sent' ELSE 'dead' END, error = c.fault,
       attempts = attempts + 1, sent_at = clock_timestamp()
     FROM unnest($1::text[], $2::text[]) AS c (id, fault) WHERE f.message_id = c.id AND f.state = 'pending'`,
    [checked.map(({ row }) => row.message_id), checked.map(({ fault }) => fault ?? null)],
  );
};

/** Deletes messages sent over 30 days ago: they are no longer needed and may contain personal data. */
const forgetOld = async (db: Db): Promise<void> => {
  await db.query(
    `DELETE FROM consolidate_feedback WHERE state <> 'pending' AND sent_at < now() - interval '30 days'`,
  );
};

/**
 * After a failed send, postpones the oldest pending message with exponential backoff. Later messages wait
 * until its retry is due.
 */
const postpone = async (db: Db, rows: readonly Row[], error: string): Promise<void> => {
  await db.query(
    `UPDATE consolidate_feedback SET attempts = attempts + 1, error = $2,
       next_attempt_at = clock_timestamp() + least($3, power(2, least(attempts, 20))) * interval '1 second'
     WHERE message_id = $1`,
    [rows[0]?.message_id, error, retryLimitSeconds],
  );
};

const countPending = async (db: Db): Promise<number> => {
  const found = await db.query<{ count: string }>(
    `SELECT count(*) AS count FROM consolidate_feedback WHERE state = 'pending'`,
  );
  return Number(found.rows[0]?.count);
};
