import { randomBytes } from 'node:crypto';
import pg from 'pg';
import { inject } from 'vitest';
import { openJobs } from '../../../src/platform/jobs/open-jobs.ts';
import { silentLog } from '../../../src/platform/log.ts';
import { startEmbeddedPostgres } from '../../../src/platform/postgres/embedded.ts';
import type { Migration } from '../../../src/platform/postgres/migrations.ts';
import { migrate } from '../../../src/platform/postgres/migrations.ts';
import { addressOf, openPool } from '../../../src/platform/postgres/pool.ts';

export type TestDatabase = { pool: pg.Pool; url: string; drop: () => Promise<void> };

const template = 'lastro_template';

/** The advisory lock key that serialises template creation among test workers. */
const templateKey = 5_278_000_003;

let server: Promise<string> | undefined;

/**
 * Returns the URL of the test run's PostgreSQL, starting it and creating the template on first use. The
 * process keeps a reference to the server until it exits, and the run's teardown stops the server.
 */
const serverUrl = (): Promise<string> => {
  server ??= startEmbeddedPostgres({ home: inject('postgresHome'), durable: false }).then(async ({ url }) => {
    await makeTemplate(url);
    return url;
  });
  return server;
};

const withDatabase = (url: string, database: string): string => {
  const address = new URL(url);
  address.pathname = `/${database}`;
  return address.href;
};

const onServer = async <T>(url: string, work: (client: pg.Client) => Promise<T>): Promise<T> => {
  const client = new pg.Client({ connectionString: url });
  await client.connect();
  try {
    return await work(client);
  } finally {
    await client.end();
  }
};

const makeTemplate = (url: string): Promise<void> =>
  onServer(url, async (client) => {
    await client.query('SELECT pg_advisory_lock($1)', [templateKey]);
    const { rowCount } = await client.query(
      'SELECT 1 FROM pg_database WHERE datname = $1 AND datistemplate',
      [template],
    );
    if (rowCount) return;
    await client.query(`DROP DATABASE IF EXISTS ${template}`);
    await client.query(`CREATE DATABASE ${template}`);
    const pool = openPool({ url: withDatabase(url, template), max: 1 });
    try {
      await migrate(pool, JSON.parse(inject('postgresMigrations')) as Migration[]);
      // Create the job queues in the template, so that each desk need not.
      const { allQueues } = await import('../../../src/entry/queues.ts');
      const url = addressOf(pool);
      await (await openJobs({ url, queues: allQueues, works: false, log: silentLog() })).close();
    } finally {
      await pool.end();
    }
    // Mark it as a template last, so that a failed creation is retried. Copying requires that it has no
    // sessions.
    await client.query(`ALTER DATABASE ${template} WITH ALLOW_CONNECTIONS false IS_TEMPLATE true`);
  });

/**
 * Creates a migrated database on the test run's PostgreSQL, from a template (about 50 ms). Call `drop` in
 * `afterAll`; it closes the pool and any other sessions on `url`.
 */
export const testDatabase = async (options: { max?: number } = {}): Promise<TestDatabase> => {
  const root = await serverUrl();
  const name = `test_${randomBytes(6).toString('hex')}`;
  // `file_copy` takes half the time of the default strategy, which writes the files to the WAL.
  await onServer(root, (client) =>
    client.query(`CREATE DATABASE ${name} TEMPLATE ${template} STRATEGY file_copy`),
  );
  const url = withDatabase(root, name);
  const pool = openPool({ url, max: options.max ?? 10 });
  const drop = async (): Promise<void> => {
    if (!pool.ended) await pool.end();
    await onServer(root, (client) => client.query(`DROP DATABASE IF EXISTS ${name} WITH (FORCE)`));
  };
  return { pool, url, drop };
};

/**
 * Deletes job runs, leases, the record of completed intervals, the audit trail, and all lake tables with
 * their consolidation and archive state. For test files whose tests share a database, since creating a
 * database takes longer than most tests.
 */
export const resetWork = async (pool: pg.Pool): Promise<void> => {
  const { rows } = await pool.query<{ name: string }>(
    `SELECT tablename AS name FROM pg_tables WHERE schemaname = 'public' AND tablename ~
       '^(archive_|consolidate_|iceberg_|interval|journal_|lake_unreferenced_files$|runs$|leases$|trilha_auditoria$)'`,
  );
  const deletes = rows.map(({ name }) => `DELETE FROM ${name};`).join(' ');
  const journal = 'UPDATE recovery_state SET journal_url = NULL, behind_since = NULL;';
  // Disable triggers, because the audit trail's trigger rejects deletes.
  await pool.query(`BEGIN; SET LOCAL session_replication_role = replica; ${deletes} ${journal} COMMIT`);
};
