import { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import type { FastifyRequest } from 'fastify';
import type { Pool } from 'pg';
import { z } from 'zod';
import type { Db } from '../postgres/pool.ts';
import { callerKey, forScope, hasScope, nullIfSignedOut, type Principal, type Scope } from './auth.ts';
import { Problem } from './problem.ts';
import { principalOf, type Routes, whileConnected } from './routes.ts';

/**
 * A database snapshot: which transactions had finished (`pg_snapshot`), and the database's epoch, which
 * changes on a restore or failover (`epochs.ts`). The rows written since are exactly those invisible to the
 * snapshot, whenever their transactions started, so no event waits for a long transaction.
 */
export type DatabaseSnapshot = { readonly epoch: number; readonly snapshot: string };

export type LiveEvent = { readonly event: string; readonly data: object };

/** A kind of change that pages can subscribe to. An event may be sent twice. */
export type LiveTopic = {
  readonly scope: Scope;
  /**
   * Returns the current state of the items that changed since the snapshot and that the principal may see, or
   * `'many'` if there are too many to send individually.
   */
  readonly changes: (db: Db, principal: Principal, since: DatabaseSnapshot) => Promise<LiveEvent[] | 'many'>;
};

/**
 * Returns a SQL condition for whether a row was written since the snapshot. `xmin` holds only the low 32 bits
 * of a transaction id, so a value more than 2^31 ahead is treated as being in the past.
 */
export const writtenSinceSql = (xmin: string, snapshot: string): string =>
  `(SELECT ahead < 2147483648
      AND NOT pg_visible_in_snapshot((pg_snapshot_xmin(${snapshot}::pg_snapshot)::text::bigint + ahead)::text::xid8, ${snapshot}::pg_snapshot)
    FROM (SELECT (${xmin}::text::bigint - pg_snapshot_xmin(${snapshot}::pg_snapshot)::text::bigint) & 4294967295) AS w (ahead))`;

const idOf = ({ epoch, snapshot }: DatabaseSnapshot): string => `${epoch}:${snapshot}`;

const readSnapshot = async (db: Db): Promise<DatabaseSnapshot> => {
  const { rows } = await db.query<DatabaseSnapshot>(
    'SELECT max(epoca) AS epoch, pg_current_snapshot()::text AS snapshot FROM epocas',
  );
  if (!rows[0]) throw new Error('expected an epoch');
  return rows[0];
};

/**
 * Parses a `Last-Event-ID` into a database snapshot. Returns null if it is invalid or predates a database
 * restore or failover (its epoch differs).
 */
const snapshotOfEventId = async (
  db: Db,
  id: string,
  { epoch }: DatabaseSnapshot,
): Promise<DatabaseSnapshot | null> => {
  const [, its = '', snapshot = ''] = /^(\d{1,9}):(\d+:\d+:[\d,]*)$/.exec(id) ?? [];
  if (Number(its) !== epoch) return null;
  const { rows } = await db.query<{ valid: boolean }>(
    `SELECT pg_input_is_valid($1, 'pg_snapshot') AS valid`,
    [snapshot],
  );
  return rows[0]?.valid ? { epoch, snapshot } : null;
};

const everyMs = 1_000;
/** Heartbeat interval. Proxies close connections that are idle for a minute. */
const beatMs = 15_000;
/** Max open streams per caller. A browser opens up to six over HTTP/1.1. */
const maxOpen = 12;

const written = ({ event, data }: LiveEvent): string => `event: ${event}\ndata: ${JSON.stringify(data)}\n`;

type Watch = {
  readonly db: Pool;
  readonly topics: readonly LiveTopic[];
  /** Re-authenticates the caller. Returns null if the token or session is no longer valid. */
  readonly principal: () => Promise<Principal | null>;
  readonly lastEventId: string | undefined;
  readonly signal: AbortSignal;
};

/** Yields the text of an event stream (HTML standard, 9.2) until `signal` aborts or the session ends. */
async function* streamOf({ db, topics, principal, lastEventId, signal }: Watch): AsyncGenerator<string> {
  const now = await readSnapshot(db);
  const resumed = lastEventId === undefined ? now : await snapshotOfEventId(db, lastEventId, now);
  // Send an event id with no event: browsers remember it too, so after a disconnect they resume the stream
  // from this point.
  yield `retry: 2000\nid: ${idOf(resumed ?? now)}\n\n`;
  if (!resumed) yield `${written({ event: 'reload', data: {} })}\n`;
  let since = resumed ?? now;
  let beat = performance.now();
  while (!signal.aborted) {
    // Re-authenticate on every poll, so that revoked access takes effect on a stream as quickly as on
    // ordinary requests.
    const who = await principal();
    if (!who) return;
    if (performance.now() - beat > beatMs) {
      beat = performance.now();
      yield `id: ${idOf(since)}\n\n`;
    }
    // Take the snapshot before reading changes: a change in between is sent twice, but none is missed.
    const next = await readSnapshot(db);
    const from = since;
    const found = await Promise.all(
      topics.map((topic) => {
        const reader = forScope(topic.scope === 'reports:read' ? (who.forReports ?? who) : who, topic.scope);
        return hasScope(reader, topic.scope) ? topic.changes(db, reader, from) : [];
      }),
    );
    const events = found.flatMap((changes) =>
      changes === 'many' ? [{ event: 'reload', data: {} }] : changes,
    );
    since = next;
    for (const event of events) yield `${written(event)}id: ${idOf(since)}\n\n`;
    await sleep(everyMs, undefined, { signal, ref: false }).catch(() => {});
  }
}

/** `GET /v1/events`: streams live changes to open pages as server-sent events. */
export const liveRoutes =
  ({
    db,
    topics,
    principalNow,
  }: {
    db: Pool;
    topics: Readonly<Record<string, LiveTopic>>;
    principalNow: (request: FastifyRequest) => Promise<Principal>;
  }): Routes =>
  (app) => {
    const closing = new AbortController();
    // Abort streams on shutdown, since they never end by themselves and the server waits for open responses.
    app.addHook('preClose', async () => closing.abort());
    const open = new Map<string, number>();
    const known = Object.keys(topics);
    app.get(
      '/v1/events',
      {
        config: { access: 'token' },
        schema: {
          querystring: z.strictObject({
            topics: z
              .string()
              .default(known.join(','))
              .transform((text) => text.split(','))
              .refine((names) => names.every((name) => known.includes(name)), {
                error: `expected a comma-separated list of: ${known.join(', ')}`,
              })
              .describe(`One or more of \`${known.join('`, `')}\`, separated by commas. Default: all.`),
          }),
          tags: ['events'],
          operationId: 'watch',
          response: {
            200: {
              description: 'An event stream that stays open until either side closes it.',
              content: { 'text/event-stream': { schema: z.string() } },
            },
          },
          summary: 'Stream live changes',
          description:
            'Server-sent events (`text/event-stream`). Topics that the token does not allow send no events. Send `Last-Event-ID` to resume after a disconnect; a `reload` event means that too many events were missed. An event may be delivered twice.',
        },
      },
      async (request, reply) => {
        const principal = principalOf(request);
        const key = callerKey(principal);
        const count = open.get(key) ?? 0;
        if (count >= maxOpen)
          throw new Problem(
            'rate-limited',
            `At most ${maxOpen} event streams can be open at once. Close one and try again.`,
            {
              headers: { 'retry-after': '5' },
            },
          );
        open.set(key, count + 1);
        const signal = AbortSignal.any([closing.signal, whileConnected(reply)]);
        const allowed = request.query.topics.flatMap((name) => {
          const topic = topics[name];
          return topic && hasScope(principal, topic.scope) ? [topic] : [];
        });
        const { 'last-event-id': lastEventId } = request.headers;
        const stream = Readable.from(
          streamOf({
            db,
            topics: allowed,
            signal,
            principal: () => principalNow(request).catch(nullIfSignedOut),
            lastEventId: typeof lastEventId === 'string' ? lastEventId : undefined,
          }),
        );
        stream.once('close', () => {
          const left = (open.get(key) ?? 1) - 1;
          if (left > 0) open.set(key, left);
          else open.delete(key);
        });
        // Close the connection after the stream. Keep-alive would delay server shutdown by a minute.
        const headers = { 'cache-control': 'no-store', 'x-accel-buffering': 'no', connection: 'close' };
        return reply
          .type('text/event-stream')
          .headers(headers)
          .send(stream as never);
      },
    );
  };
