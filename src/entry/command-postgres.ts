import type { Writable } from 'node:stream';
import type { Pool } from 'pg';
import type { Config } from '../platform/config.ts';
import { connectionBudget } from '../platform/connection-budget.ts';
import { ExpectedError } from '../platform/errors.ts';
import { ensureEpoch } from '../platform/journal/epochs.ts';
import { isDatabaseUnavailable, isReplica } from '../platform/postgres/connection.ts';
import { startEmbeddedPostgres } from '../platform/postgres/embedded.ts';
import { pendingMigrations } from '../platform/postgres/migrations.ts';
import { openPool } from '../platform/postgres/pool.ts';
import { isReadOnlySession } from '../platform/postgres/read-only.ts';
import { checkRightsToInstall, checkServer } from '../platform/postgres/requirements.ts';
import { expireCopies } from '../platform/postgres/upgrade/copies.ts';
import { upgradeDatabase } from '../platform/postgres/upgrade/upgrade.ts';
import { type RetryPolicy, retry } from '../platform/retry.ts';
import {
  hasEmbeddedDatabase,
  hasTables,
  markDatabaseCreated,
  openRegion,
  requireDatabaseOrFirstStart,
  superviseWal,
} from '../recovery/recovery.ts';
import { codeOf, messageOf } from '../shared/errors.ts';
import { databaseName, noInstallation } from './installation/existing.ts';

export type CommandPostgres = {
  readonly pool: Pool;
  readonly url: string;
  /** False only if this process started the PostgreSQL server. */
  readonly reused: boolean;
  /** Ends the pool, and stops the embedded server if no other Lastro process uses it. */
  readonly close: () => Promise<void>;
};

const hourMs = 3_600_000;

/** A busy machine, or a database that is waking up, can take longer to answer than the ten seconds of one attempt. */
const slowStart = (notice: (line: string) => void): RetryPolicy => ({
  attempts: 6,
  isTransient: (error) =>
    isDatabaseUnavailable(error) && /timeout|ETIMEDOUT|57P03/.test(`${codeOf(error)} ${messageOf(error)}`),
  waitMs: () => {
    notice('the database is slow to answer; trying again');
    return 2_000;
  },
});

/**
 * Opens the database: `DATABASE_URL`, or else the embedded PostgreSQL in LASTRO_HOME, which is started if
 * necessary. Then runs `prepare` or, by default, upgrades or checks the schema according to
 * `MIGRATE_AT_START`. `isService` is true for the API and the worker. A command that `onlyReads` also works
 * with a read-only role and on a replica, where the schema is only checked. Other commands, and services every hour,
 * delete the expired copies from before an upgrade.
 * @throws ExpectedError if the database cannot be reached or started, has an incompatible version, has been
 * lost (unless `mayBeEmpty`), or has not been created (if `mustExist`)
 */
export const openCommandPostgres = async (
  config: Config,
  stderr: Writable,
  prepare?: (pool: Pool) => Promise<void>,
  { mayBeEmpty = false, mustExist = false, isService = false, onlyReads = false, neverMigrates = false } = {},
): Promise<CommandPostgres> => {
  const notice = (line: string): void => void stderr.write(`lastro: ${line}\n`);
  if (!config.DATABASE_URL && !mayBeEmpty)
    await requireDatabaseOrFirstStart(config, () => hasEmbeddedDatabase(config.LASTRO_HOME));
  if (mustExist && !config.DATABASE_URL && !hasEmbeddedDatabase(config.LASTRO_HOME))
    throw noInstallation(config);
  const region = config.DATABASE_URL ? undefined : await openRegion(config);
  const server = config.DATABASE_URL
    ? { url: config.DATABASE_URL, reused: true, stop: async () => {} }
    : await startEmbeddedPostgres({ home: config.LASTRO_HOME, log: notice });
  const pool = openPool({ url: server.url, max: connectionBudget(config).main, acceptsReadOnly: onlyReads });
  // Start the WAL supervisor before the first commit. Commits wait until the backup process has received
  // their write-ahead log (WAL), and the supervisor may have to lift that wait if the backup's receiver is
  // down.
  const supervisor = superviseWal({
    url: server.url,
    notice,
    isService,
    region,
    timeoutSeconds: config.BACKUP_PATIENCE_SECONDS,
  });
  const expiry = isService ? setInterval(() => expireCopies(config, notice), hourMs).unref() : undefined;
  const close = async (): Promise<void> => {
    clearInterval(expiry);
    if (!pool.ended) await pool.end();
    await supervisor.close();
    await region?.close();
    await server.stop();
  };
  try {
    if (config.DATABASE_URL)
      await retry(isService ? slowStart(notice) : { attempts: 1 }, () => checkServer(pool));
    if (!mayBeEmpty) await requireDatabaseOrFirstStart(config, () => hasTables(pool));
    if (mustExist && !prepare && !(await hasTables(pool))) throw noInstallation(config);

    if (prepare) {
      await prepare(pool);
    } else if (neverMigrates) {
      refuseMissing(await missingMigrations(pool), 'this command never migrates');
    } else if (onlyReads && (await isReadOnlySession(pool))) {
      refuseMissing(await missingMigrations(pool), await whyOnlyReads(pool));
    } else {
      await prepareForWriting(pool, config, notice);
    }

    if (!config.DATABASE_URL) await markDatabaseCreated(config.LASTRO_HOME);
    if (!onlyReads && !neverMigrates && !prepare) await expireCopies(config, notice);
  } catch (error) {
    await close();
    throw config.DATABASE_URL ? unreachable(error, config.DATABASE_URL) : error;
  }
  return { pool, url: server.url, reused: server.reused, close };
};

const prepareForWriting = async (
  pool: Pool,
  config: Config,
  notice: (line: string) => void,
): Promise<void> => {
  if (config.MIGRATE_AT_START) {
    if (config.DATABASE_URL) await checkRightsToInstall(pool);
    await upgradeDatabase(pool, { config, progress: notice });
  } else {
    await checkSchema(pool);
  }

  const epoch = await ensureEpoch(pool);
  if (epoch !== undefined) {
    notice(`the database was moved or restored: starting transaction epoch ${epoch}`);
  }
};

const whyOnlyReads = async (pool: Pool): Promise<string> =>
  (await isReplica(pool)) ? 'this server is a replica' : 'this role can only read';

const missingMigrations = async (pool: Pool): Promise<string[]> => {
  const pending = await pendingMigrations(pool);
  return pending.length > 3 ? [`${pending.length} migrations`] : pending;
};

const refuseMissing = (missing: readonly string[], whyNotUpgraded: string): void => {
  if (missing.length > 0) {
    throw new ExpectedError(
      `the database is missing ${missing.join(', ')}, and ${whyNotUpgraded}: run \`lastro schema upgrade\` first, ` +
        'with a role that can alter tables',
      1,
    );
  }
};

/**
 * Checks that the schema is up to date.
 * @throws ExpectedError if migrations or the job queue's tables are missing
 */
const checkSchema = async (pool: Pool): Promise<void> => {
  const missing = await missingMigrations(pool);
  // Imported lazily, because the job queue library is large.
  const { hasJobTables } = await import('../platform/jobs/open-jobs.ts');
  if (!(await hasJobTables(pool))) missing.push('the job queue tables');

  refuseMissing(missing, 'MIGRATE_AT_START is off');
};

/**
 * Converts a connection or certificate error to an ExpectedError that names the database. Returns other
 * errors unchanged.
 */
const unreachable = (error: unknown, databaseUrl: string): unknown => {
  const code = codeOf(error);
  // OpenSSL's error codes for a certificate that no trusted CA has signed.
  const untrusted = /^(SELF_SIGNED_CERT|DEPTH_ZERO|UNABLE_TO_)/.test(code);
  if (!isDatabaseUnavailable(error) && !untrusted) return error;
  // A refused connection to several addresses is an AggregateError without a message.
  const reason = (error instanceof Error && error.message) || code;
  const advice = untrusted ? '. Add the CA certificate to DATABASE_URL: sslrootcert=FILE' : '';
  return new ExpectedError(
    `cannot connect to DATABASE_URL (${databaseName(databaseUrl)}): ${reason}${advice}`,
    1,
  );
};
