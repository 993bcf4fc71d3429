import pg from 'pg';
import { clientOptions } from '../../postgres/connection.ts';
import { serverSql, watchConnections } from '../../postgres/lost-connections.ts';
import { connectWithTls } from '../../postgres/tls.ts';
import type { ConnectionContext } from '../relation.ts';

type SourceOptions = pg.ClientConfig & { readonly idleCheckMs?: number };

/** A hanging read would block all other runs of its pipeline, so the connection is closed if its server disappears. */
const watchServer = async (
  client: pg.Client,
  options: pg.ClientConfig,
  idleCheckMs?: number,
): Promise<void> => {
  const identity = { text: `SELECT pg_backend_pid() AS pid, ${serverSql} AS server`, query_timeout: 120_000 };
  const [found] = (await client.query<{ pid: number; server: string }>(identity)).rows;

  // A pooler makes up the pid, and watches its servers itself.
  const isDirect = found?.pid === (client as pg.Client & { processID: number }).processID;
  if (isDirect) watchConnections(options, idleCheckMs, found?.server)(client);
};

const connectOnce = async (
  options: pg.ClientConfig,
  { idleCheckMs, ...config }: SourceOptions,
): Promise<pg.Client> => {
  // A lost connection already fails the running statement. An unhandled `error` event would crash the process.
  const client = new pg.Client({ ...options, ...config }).on('error', () => {});

  try {
    await client.connect();
    await watchServer(client, options, idleCheckMs);
  } catch (error) {
    client.connection.stream.destroy();
    throw error;
  }
  return client;
};

/** Connects to a source, which may be a replica. It sends no startup options, because poolers refuse them. */
export const connectPostgres = async (url: string, config: SourceOptions = {}): Promise<pg.Client> =>
  connectWithTls(url, { application_name: 'lastro pipelines', ...clientOptions(url) }, (options) =>
    connectOnce(options, config),
  );

type Scope = NonNullable<ConnectionContext['scope']>;

/** Idle connections kept for reuse: at most one for each `ConnectionContext.scope` and database URL. */
const idleByScope = new WeakMap<Scope, { isOpen: boolean; clients: Map<string, pg.Client> }>();

const disconnect = (client: pg.Client): Promise<void> => client.end().catch(() => {});

const idleConnections = (scope: Scope) => {
  const known = idleByScope.get(scope);
  if (known) return known;

  const idle = { isOpen: true, clients: new Map<string, pg.Client>() };
  idleByScope.set(scope, idle);
  scope.defer(async () => {
    idle.isOpen = false;
    await Promise.all(idle.clients.values().map(disconnect));
  });
  return idle;
};

/**
 * Runs `work` on a dedicated connection, which `signal` closes. With a `scope`, the connection is reused by the next
 * call unless `work` fails. Reconnecting is slow, because PostgreSQL starts a process per connection.
 */
export const withPostgres = async <T>(
  url: string,
  work: (db: pg.Client) => Promise<T>,
  { signal, scope, ...options }: SourceOptions & Pick<ConnectionContext, 'signal' | 'scope'> = {},
): Promise<T> => {
  const idle = scope && idleConnections(scope);
  const previous = idle?.clients.get(url);
  idle?.clients.delete(url);

  const client = previous?.connection.stream.writable ? previous : await connectPostgres(url, options);
  const stop = (): void => void client.connection.stream.destroy();
  signal?.addEventListener('abort', stop);

  try {
    signal?.throwIfAborted();
    const result = await work(client);
    if (idle?.isOpen && !idle.clients.has(url)) idle.clients.set(url, client);
    return result;
  } finally {
    signal?.removeEventListener('abort', stop);
    if (idle?.clients.get(url) !== client) await disconnect(client);
  }
};
