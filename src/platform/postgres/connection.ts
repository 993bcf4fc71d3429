import type pg from 'pg';
import { parseIntoClientConfig } from 'pg-connection-string';
import { codeOf } from '../../shared/errors.ts';
import { withFallbackHosts } from './hosts.ts';
import { watchConnections } from './lost-connections.ts';
import { passwordFrom } from './password.ts';
import { TlsClient } from './tls-client.ts';

/** PostgreSQL's error code (SQLSTATE) for a write in a read-only transaction, as on a replica. */
const readOnlyCode = '25006';

const readOnlyError = (): Error =>
  Object.assign(
    new Error(
      'the database does not accept writes: the connection is to a replica (after a failover), or the database is read-only',
    ),
    { code: readOnlyCode },
  );

/**
 * Whether an error shows that the connection cannot write. Do not reuse that connection: a new one may reach another
 * server.
 */
export const isReadOnlyError = (error: unknown): error is Error =>
  error instanceof Error && codeOf(error) === readOnlyCode;

/**
 * Runs once per connection. It shortens the TCP keepalive time, since with the default a worker on an
 * unreachable machine would keep its row and advisory locks for two hours. The other settings restore
 * PostgreSQL's defaults, which the driver and the SQL rely on and an operator may have changed for the
 * database or role.
 */
const openingSql = `
  SELECT current_setting('transaction_read_only') = 'on' AS read_only,
    set_config('tcp_keepalives_idle', '30', false), set_config('tcp_keepalives_interval', '10', false),
    set_config('tcp_keepalives_count', '3', false),
    set_config('DateStyle', 'ISO, MDY', false), set_config('IntervalStyle', 'postgres', false),
    set_config('TimeZone', coalesce($2, current_setting('TimeZone')), false),
    set_config('client_encoding', 'UTF8', false), set_config('standard_conforming_strings', 'on', false),
    set_config('bytea_output', 'hex', false), set_config('extra_float_digits', '1', false),
    set_config('default_transaction_isolation', 'read committed', false),
    (SELECT set_config(name, '0', false) FROM pg_settings WHERE name = 'idle_session_timeout'),
    set_config('statement_timeout', coalesce($1, current_setting('statement_timeout')), false)`;

export type ConnectionLimits = {
  /** Statement timeout in seconds. Default: the server's setting. */
  statementSeconds?: number;
  /**
   * How long a connection may wait without receiving a byte before the server is asked whether it is lost. Default: 5
   * s.
   */
  idleCheckMs?: number;
  /** Keeps the database's time zone instead of setting UTC. For databases that are not Lastro's own. */
  keepTimeZone?: boolean;
  /** Commits do not wait for the WAL receiver or a standby, so a failover may lose them. */
  commitsLocally?: boolean;
  /** Accepts a replica, for commands that only inspect the database. */
  acceptsReplica?: boolean;
  /** Accepts any server whose transactions are read-only, for commands that only read. */
  acceptsReadOnly?: boolean;
  /** Statements that each new connection runs before its first use. */
  setUp?: string | undefined;
};

/**
 * The driver's options for a URL, with a connect timeout. `passwordfrom` in the URL names a source from which the
 * password is reread for each connection (`password.ts`).
 */
export const clientOptions = (url: string): pg.ClientConfig => {
  const address = parseIntoClientConfig(url);
  const { searchParams } = new URL(url);
  const source = searchParams.get('passwordfrom');
  const fallbacks = searchParams.get('fallback_hosts');
  const single: pg.ClientConfig = {
    ...address,
    ...(source === null ? {} : { password: passwordFrom(source, address) }),
    connectionTimeoutMillis: 10_000,
    keepAlive: true,
    keepAliveInitialDelayMillis: 10_000,
  };
  return fallbacks === null ? single : withFallbackHosts(single, fallbacks);
};

/** Whether the server replays the WAL of another one. */
export const isReplica = async (db: { query: (text: string) => Promise<pg.QueryResult> }): Promise<boolean> =>
  (await db.query('SELECT WHERE pg_is_in_recovery()')).rowCount === 1;

/** Connection options for every pool, which reject read-only servers and detect lost connections. */
export const connectionOptions = (
  url: string,
  {
    statementSeconds,
    idleCheckMs,
    keepTimeZone,
    commitsLocally,
    acceptsReplica,
    acceptsReadOnly,
    setUp,
  }: ConnectionLimits = {},
): pg.PoolConfig & { onConnect: (client: pg.ClientBase) => Promise<void> } => {
  const options = clientOptions(url);
  const watch = watchConnections(options, idleCheckMs);
  return {
    ...options,
    Client: TlsClient,
    onConnect: async (client) => {
      watch(client);
      const { rows } = await client.query<{ read_only: boolean }>(openingSql, [
        statementSeconds === undefined ? null : `${statementSeconds}s`,
        keepTimeZone ? null : 'UTC',
      ]);
      const needsWriter = rows[0]?.read_only && !acceptsReadOnly;
      if (needsWriter && !(acceptsReplica && (await isReplica(client)))) throw readOnlyError();

      if (commitsLocally) await client.query('SET synchronous_commit = local');
      if (setUp) await client.query(setUp);
    },
  };
};

/**
 * Throws if the database is unreachable, read-only, or lacks Lastro's tables. It is also needed on open
 * connections, since a database can become read-only after they connect.
 */
export const checkWritable = async (db: Pick<pg.Pool, 'query'>): Promise<void> => {
  const { rows } = await db.query<{ read_only: boolean }>(
    `SELECT current_setting('transaction_read_only') = 'on' OR EXISTS (SELECT FROM envelopes WHERE false) AS read_only`,
  );
  if (rows[0]?.read_only) throw readOnlyError();
};

// Error codes that mean the database is unavailable (PostgreSQL, appendix A): classes 08 (connection), 53
// (resources) and 57 (operator, timeout or shutdown); 25006 (read-only); 28 and 3D000 (during a password
// rotation or restore); 55P03 (lock timeout).
const unavailableCodes =
  /^(08...|53...|57...|25006|28...|3D000|55P03|ECONNREFUSED|ECONNRESET|EHOSTUNREACH|ENETUNREACH|ENOTFOUND|EAI_AGAIN|ETIMEDOUT|EPIPE)$/;

/** The driver's messages for lost or failed connections, which have no error code. */
const unavailableMessages =
  /^(Connection terminated|Client (has encountered a connection error|was closed)|timeout exceeded when trying to connect|timeout expired)/;

/** Whether an error means that the database is unavailable, as opposed to a fault in the request. */
export const isDatabaseUnavailable = (error: unknown): boolean =>
  error instanceof Error && (unavailableCodes.test(codeOf(error)) || unavailableMessages.test(error.message));
