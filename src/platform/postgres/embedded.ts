import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { codeOf, messageOf } from '../../shared/errors.ts';
import { ExpectedError, expectedError } from '../errors.ts';
import { findPostgresBinaries } from './embedded-binaries.ts';
import type { Cluster, Server } from './embedded-cluster.ts';
import {
  boundLog,
  cluster,
  clusterPassword,
  clusterUser,
  findServer,
  launchServer,
  prepareCluster,
  stopServer,
} from './embedded-cluster.ts';

export type EmbeddedPostgres = {
  /** URL of the `lastro` database. It does not change until `stop` is called. */
  readonly url: string;
  /**
   * True if the server was already running, because another command started it or a killed process left it
   * behind.
   */
  readonly reused: boolean;
  /** Releases the server, and stops it if no other lastro process uses it. */
  readonly stop: () => Promise<void>;
};

export type EmbeddedPostgresOptions = {
  /** LASTRO_HOME; the server's files are in `<home>/postgres`. */
  home: string;
  log?: (line: string) => void;
  /** A fixed port. Default: the port that the server used last time, or else a free one. */
  port?: number;
  /** Set to false in tests, to turn off fsync. */
  durable?: boolean;
};

const database = 'lastro';

/** Start-up timeout, long enough for crash recovery. */
const timeoutMs = 120_000;

/**
 * Advisory lock that tracks the processes using the server: each holds it in shared mode in a dedicated
 * session. On leaving, a process unlocks and tries the exclusive lock. If that succeeds, it was the last
 * process, and stops the server while holding the lock, so that a newcomer blocks, loses its session and
 * starts over. A killed process loses its lock with its session, so it leaves no stale state, as it would in
 * a file that lists the processes.
 */
const leaseKey = 5_278_000_001;

type Lease = { client: pg.Client; server: Server; reused: boolean };

/**
 * Starts the embedded PostgreSQL in `home` (LASTRO_HOME), or joins the server already running there. Any
 * number of processes may call this concurrently. Until `stop`, a server that dies is restarted on the same
 * port.
 * @throws ExpectedError with the cause and remedy if it cannot be started
 */
export const startEmbeddedPostgres = async ({
  home,
  log = () => {},
  port,
  durable = true,
}: EmbeddedPostgresOptions): Promise<EmbeddedPostgres> => {
  const target = cluster(home, await findPostgresBinaries(), durable);
  await prepareCluster(target, log);
  const password = await clusterPassword(target);
  let stopping = false;
  const acquire = (fixedPort: number | undefined): Promise<Lease> =>
    acquireLease(target, { password, fixedPort, log, wanted: () => !stopping });
  const first = await acquire(port);
  try {
    await ensureDatabase(first.client);
  } catch (error) {
    await leave(target, first);
    throw expectedError(error) ?? error;
  }

  let lease = first;
  let keeping: Promise<void> = Promise.resolve();
  const keep = (held: Lease): void => {
    // A lost session emits both `error` and `end`; handle only the first.
    let known = false;
    const lost = (): void => {
      if (known || stopping) return;
      known = true;
      keeping = holdAgain();
    };
    held.client.once('error', lost);
    held.client.once('end', lost);
  };
  const holdAgain = async (): Promise<void> => {
    log('lost the connection to PostgreSQL; reconnecting or restarting it');
    while (!stopping) {
      try {
        lease = await acquire(first.server.port);
        keep(lease);
        return;
      } catch (error) {
        if (stopping) return;
        log(messageOf(error));
        await sleep(1_000);
      }
    }
  };
  keep(lease);
  const logKeeper = setInterval(() => void boundLog(target.log).catch(() => {}), 600_000).unref();

  return {
    url: addressOf(password, first.server.port, database),
    reused: first.reused,
    stop: async () => {
      if (stopping) return;
      stopping = true;
      clearInterval(logKeeper);
      await keeping;
      await leave(target, lease);
    },
  };
};

/**
 * Returns the URL of the embedded server that is running in `home` (LASTRO_HOME), or undefined. It neither
 * starts nor locks the server.
 */
export const findEmbeddedPostgres = async (home: string): Promise<string | undefined> => {
  const target = cluster(home, await findPostgresBinaries(), true);
  const server = await findServer(target);
  if (!server?.ready) return undefined;
  return addressOf(await clusterPassword(target), server.port, database);
};

const addressOf = (password: string, port: number, name: string): string =>
  `postgres://${clusterUser}:${password}@127.0.0.1:${port}/${name}`;

type Acquire = {
  password: string;
  fixedPort: number | undefined;
  log: (line: string) => void;
  wanted: () => boolean;
};

const acquireLease = async (
  target: Cluster,
  { password, fixedPort, log, wanted }: Acquire,
): Promise<Lease> => {
  const deadline = Date.now() + timeoutMs;
  let reused = true;
  let waited = 0;
  while (wanted() && Date.now() < deadline) {
    const server = await findServer(target);
    if (server === undefined) {
      reused = false;
      await launchServer(target, fixedPort);
      continue;
    }

    const client = server.ready ? await tryLease(addressOf(password, server.port, 'postgres')) : undefined;
    if (client) {
      // A shutdown ends sessions one by one, so a waiting session can get the lock just before it is ended too.
      const isStillReady = (await findServer(target))?.ready;
      if (isStillReady) {
        return { client, server, reused };
      }
      await client.end().catch(() => {});
    }

    if (++waited % 50 === 0) log('waiting for PostgreSQL to start or stop');
    await sleep(50);
  }
  throw new ExpectedError(
    `PostgreSQL in ${target.folder} did not respond within ${timeoutMs / 1_000} s; see its log, ${target.log}`,
    1,
  );
};

/**
 * Transient errors while the server shuts down or starts up: `57P01`–`57P03`, and refused or reset
 * connections.
 */
const transientCodes = new Set(['57P01', '57P02', '57P03', 'ECONNREFUSED', 'ECONNRESET', 'EPIPE']);

const tryLease = async (connectionString: string): Promise<pg.Client | undefined> => {
  const client = new pg.Client({ connectionString, application_name: 'lastro lease', keepAlive: true });
  client.on('error', () => {});
  try {
    await client.connect();
    await client.query('SELECT pg_advisory_lock_shared($1)', [leaseKey]);
    return client;
  } catch (error) {
    await client.end().catch(() => {});
    const code = codeOf(error);
    const cut = error instanceof Error && error.message.startsWith('Connection terminated');
    if (transientCodes.has(code) || cut) return undefined;
    if (code === '28P01') {
      throw new ExpectedError(
        'the embedded PostgreSQL does not accept the password in LASTRO_HOME/postgres/password',
        1,
      );
    }
    throw error;
  }
};

const ensureDatabase = async (client: pg.Client): Promise<void> => {
  const { rowCount } = await client.query('SELECT 1 FROM pg_database WHERE datname = $1', [database]);
  if (rowCount) return;
  await client.query(`CREATE DATABASE ${database}`).catch((error: unknown) => {
    // Another process created the database concurrently (42P04, or 23505 in a close race).
    if (!['42P04', '23505'].includes(codeOf(error))) throw error;
  });
};

const leave = async (target: Cluster, { client }: Lease): Promise<void> => {
  let last = false;
  try {
    await client.query('SELECT pg_advisory_unlock_shared($1)', [leaseKey]);
    const { rows } = await client.query<{ last: boolean }>('SELECT pg_try_advisory_lock($1) AS last', [
      leaseKey,
    ]);
    last = rows[0]?.last === true;
  } catch {
    // This process lost its database session, so the server is down or restarting. Leave stopping it to the
    // other processes that use it.
  }
  if (last) {
    const server = await findServer(target);
    if (server) await stopServer(target, server);
  }
  await client.end().catch(() => {});
};
