import type { Socket } from 'node:net';
import pg from 'pg';
import { TlsClient } from './tls-client.ts';

// A lost machine closes no connections, and a firewall may drop one silently. A client waiting for a response
// then hangs until TCP gives up, after about 15 minutes. (TCP_USER_TIMEOUT would shorten that, but Node
// cannot set it, and keep-alive probes are not sent while data is unacknowledged.)

/**
 * Consecutive checks that must find a connection lost, since a response may be in transit during one check.
 */
const timesLost = 2;

/** The driver's client, with members that its typings omit. */
type Client = pg.ClientBase & { processID: number; readyForQuery: boolean; connection: { stream: Socket } };

/** SQL that tells apart the servers behind one address. */
export const serverSql = 'extract(epoch FROM pg_postmaster_start_time())::text';

type Silence = { bytes: number; since: number; lost: number };

/**
 * Destroys connections that wait for a response that will never come. After `idleCheckMs` without a byte, a
 * separate connection checks whether the server is still running the statement. If it is not, or the server
 * is unreachable, the statement fails as a lost connection. Slow statements are unaffected. Returns a
 * function that registers a client.
 *
 * An address may lead to several replicas. If `server` (see `serverSql`) is given, another one's answer is ignored.
 */
export const watchConnections = (
  options: pg.ClientConfig,
  idleCheckMs = 5_000,
  server?: string,
): ((client: pg.ClientBase) => void) => {
  const watched = new Map<Client, Silence>();
  let timer: NodeJS.Timeout | undefined;
  let isPolling = false;
  const poll = async (): Promise<void> => {
    const silent = silentAmong(watched, idleCheckMs);
    if (isPolling || silent.length === 0) return;
    isPolling = true;
    const active = await activeAmong(
      options,
      silent.map(({ processID }) => processID),
      server,
    );
    isPolling = false;
    for (const client of silent) {
      const silence = watched.get(client);
      if (!silence || silence.bytes !== client.connection.stream.bytesRead) continue;
      silence.lost = active.has(client.processID) ? 0 : silence.lost + 1;
      if (silence.lost >= timesLost) client.connection.stream.destroy(lostError());
    }
  };
  return (base) => {
    const client = base as Client;
    watched.set(client, { bytes: 0, since: 0, lost: 0 });
    timer ??= setInterval(() => void poll(), 0.4 * idleCheckMs).unref();
    client.once('end', () => {
      watched.delete(client);
      if (watched.size > 0) return;
      clearInterval(timer);
      timer = undefined;
    });
  };
};

const lostError = (): Error =>
  Object.assign(new Error('connection closed: the database stopped responding'), {
    code: 'ECONNRESET',
  });

/**
 * Returns the clients that have waited too long without receiving a byte, for a response or for the
 * connection to close.
 */
const silentAmong = (watched: Map<Client, Silence>, idleCheckMs: number): Client[] => {
  const now = performance.now();
  return [...watched].flatMap(([client, silence]) => {
    const { bytesRead, readableLength, writableEnded } = client.connection.stream;
    // Unread data in the socket's buffer means that the server has responded, however slowly the application
    // consumes it.
    const waits = readableLength === 0 && (!client.readyForQuery || writableEnded);
    if (!waits || silence.bytes !== bytesRead) watched.set(client, { bytes: bytesRead, since: now, lost: 0 });
    return waits && silence.bytes === bytesRead && now - silence.since >= idleCheckMs ? [client] : [];
  });
};

/**
 * Returns the backend pids that are running a statement: all of them if that cannot be determined, none if
 * the server is unreachable.
 */
const activeAmong = async (
  options: pg.ClientConfig,
  pids: readonly number[],
  server: string | undefined,
): Promise<Set<number>> => {
  const client = new TlsClient({ ...options, connectionTimeoutMillis: 5_000, query_timeout: 5_000 });
  try {
    await client.connect();
    const { rows } = await client.query<{ self: number; server: string; active: number[] }>(
      // A backend counts as active if this role is not allowed to see its state in pg_stat_activity.
      `SELECT pg_backend_pid() AS self, ${serverSql} AS server, ARRAY (
         SELECT pid FROM pg_stat_activity WHERE pid = ANY ($1) AND coalesce(state, '') NOT LIKE 'idle%') AS active`,
      [pids],
    );
    // A connection pooler reports made-up backend pids and detects a lost server itself, so treat all
    // connections as active.
    if (rows[0]?.self !== (client as pg.ClientBase as Client).processID) return new Set(pids);
    const isOtherServer = server !== undefined && rows[0].server !== server;
    return new Set(isOtherServer ? pids : rows[0].active);
  } catch (error) {
    // A server error (too many connections, starting up) shows that the server is alive, so check again
    // later.
    return new Set(error instanceof pg.DatabaseError ? pids : []);
  } finally {
    client.end().catch(() => {});
  }
};
