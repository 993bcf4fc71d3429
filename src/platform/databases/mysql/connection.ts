/** Read-only connections to MySQL and MariaDB. The driver is imported on first use. */
import { readFile } from 'node:fs/promises';
import { connect as connectSocket, isIP } from 'node:net';
import type { ConnectionOptions, FieldPacket, SslOptions } from 'mysql2';
import { codeOf, messageOf } from '../../../shared/errors.ts';
import { passwordFrom } from '../../postgres/password.ts';
import { rdsAuthorities } from '../../rds.ts';
import type { JsonPage } from '../json-page.ts';
import type { ConnectionContext, SourceColumn } from '../relation.ts';
import { streamLines } from './lines.ts';
import { queryJson } from './packets.ts';

export type MysqlResult = { readonly rows: (string | Buffer | null)[][]; readonly fields: FieldPacket[] };

export type MysqlSession = Disposable & {
  readonly query: (sql: string) => Promise<MysqlResult>;
  readonly json: (sql: string, columns: readonly SourceColumn[]) => Promise<JsonPage>;
  /** Streams a query's only column as numbered lines, in chunks. */
  readonly lines: (sql: string) => AsyncIterable<Buffer>;
};

const parameters = ['ssl-mode', 'ssl-ca', 'passwordfrom'];
const sslModes = ['DISABLED', 'PREFERRED', 'REQUIRED', 'VERIFY_CA', 'VERIFY_IDENTITY'];

const tlsRemedies: Readonly<Record<string, string>> = {
  HANDSHAKE_NO_SSL_SUPPORT: 'to connect without TLS, set ssl-mode=DISABLED in the URL',
  HANDSHAKE_SSL_ERROR:
    "ssl-ca=FILE names the server's certificate authority, and ssl-mode=REQUIRED encrypts without verifying the server",
  ER_SECURE_TRANSPORT_REQUIRED: 'set ssl-mode=REQUIRED in the URL',
};

/** Reads `ssl-mode` and `ssl-ca`, which mean what they do for the `mysql` client. */
const tlsOptions = async ({ searchParams, hostname }: URL): Promise<{ mode: string; ssl?: SslOptions }> => {
  // A misspelled parameter could leave the connection unverified.
  const unknown = [...searchParams.keys()].find((name) => !parameters.includes(name));
  if (unknown !== undefined)
    throw new Error(`unknown parameter ${unknown} in the URL; the parameters are ${parameters.join(', ')}`);

  const authorityFile = searchParams.get('ssl-ca');
  const usualMode = authorityFile === null ? 'PREFERRED' : 'VERIFY_CA';
  const mode = searchParams.get('ssl-mode')?.toUpperCase() ?? usualMode;
  if (!sslModes.includes(mode)) throw new Error(`ssl-mode: expected ${sslModes.join(', ')}, found ${mode}`);
  if (mode === 'DISABLED') return { mode };
  if (!mode.startsWith('VERIFY')) return { mode, ssl: { rejectUnauthorized: false } };

  // The driver would compare the certificate with the name `localhost` instead.
  if (mode === 'VERIFY_IDENTITY' && (isIP(hostname) || hostname.startsWith('[')))
    throw new Error(
      "ssl-mode=VERIFY_IDENTITY needs the server's host name; for an IP address, use VERIFY_CA",
    );

  const ssl: SslOptions = { rejectUnauthorized: true, verifyIdentity: mode === 'VERIFY_IDENTITY' };
  ssl.ca = authorityFile === null ? await rdsAuthorities(hostname) : await readFile(authorityFile, 'utf8');
  return { mode, ssl };
};

const openSession = async (
  options: ConnectionOptions & { host: string; port: number },
  signal: AbortSignal | undefined,
): Promise<MysqlSession> => {
  const { default: mysql } = await import('mysql2');
  // The driver can only close gracefully, which would first read the rest of a large result.
  const { host, port } = options;
  const socket = connectSocket({ host, port, noDelay: true, keepAlive: true, keepAliveInitialDelay: 10_000 });
  const connection = mysql.createConnection({ ...options, stream: socket });

  const { promise: lost, reject } = Promise.withResolvers<never>();
  lost.catch(() => {});
  const stop = (): void => reject(signal?.reason);
  connection.on('error', reject);
  signal?.addEventListener('abort', stop);

  const query = (sql: string): Promise<MysqlResult> =>
    new Promise((resolve, fail) => {
      lost.catch(fail);
      connection.query(sql, (error, rows, fields) =>
        error ? fail(error) : resolve({ rows: rows as MysqlResult['rows'], fields }),
      );
    });
  const close = (): void => {
    signal?.removeEventListener('abort', stop);
    // Without a goodbye, the server logs an aborted connection.
    connection.end(() => {});
    socket.destroySoon();
  };

  try {
    signal?.throwIfAborted();
    // A server-wide sql_select_limit would cut results silently, and a time limit would end a long copy. Only MySQL
    // runs the first comment, and only MariaDB the second.
    await query(
      `SET NAMES utf8mb4, sql_select_limit = 18446744073709551615, net_write_timeout = 600
       /*!50708 , max_execution_time = 0 */ /*M!100101 , max_statement_time = 0 */`,
    );
    await query('START TRANSACTION READ ONLY');
  } catch (error) {
    close();
    if (codeOf(error) !== 'PUBLIC_KEY_RETRIEVAL_NOT_ALLOWED') throw error;
    throw new Error(
      "this user's login needs TLS; turn it on at the server, and use ssl-mode=REQUIRED or a stricter mode",
      { cause: error },
    );
  }
  return {
    query,
    json: (sql, columns) => Promise.race([queryJson(connection, sql, columns), lost]),
    lines: (sql) => streamLines(connection, sql, lost),
    [Symbol.dispose]: close,
  };
};

const passwordOf = async (url: URL, env: NodeJS.ProcessEnv): Promise<string | undefined> => {
  const source = url.searchParams.get('passwordfrom');
  if (source === null) return decodeURIComponent(url.password) || env['MYSQL_PWD'];
  if (!source.startsWith('file:///')) throw new Error('passwordfrom: expected file:///path for MySQL');
  return passwordFrom(source, {})();
};

/**
 * Opens a read-only transaction on `mysql://user:password@host:3306/database`. Without a password in the URL, it uses
 * `MYSQL_PWD`.
 */
export const connectMysql = async (
  address: string,
  { env, signal }: ConnectionContext,
): Promise<MysqlSession> => {
  const url = URL.parse(address);
  if (!url?.hostname) throw new Error('expected a URL such as mysql://reader@host:3306/database');

  const { mode, ssl } = await tlsOptions(url);
  const options = {
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port: Number(url.port || 3306),
    user: decodeURIComponent(url.username),
    password: await passwordOf(url, env),
    database: decodeURIComponent(url.pathname.slice(1)) || undefined,
    connectTimeout: 10_000,
    rowsAsArray: true,
    flags: ['-LOCAL_FILES'],
  };

  try {
    return await openSession({ ...options, ssl }, signal);
  } catch (error) {
    const code = codeOf(error);
    if (mode === 'PREFERRED' && code === 'HANDSHAKE_NO_SSL_SUPPORT') return openSession(options, signal);

    const remedy = tlsRemedies[code];
    throw remedy
      ? Object.assign(new Error(`${messageOf(error)}; ${remedy}`, { cause: error }), { code })
      : error;
  }
};
