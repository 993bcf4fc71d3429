// @module-tag slow

import { randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { getRollbackPlans } from 'pg-boss';
import manifest from 'pg-boss/package.json' with { type: 'json' };
import { expect, it, onTestFinished } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { openDesk, orderOf } from '../../../test/services/builders/desk.ts';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import { parseConfig } from '../../platform/config.ts';
import { ensureEpoch } from '../../platform/journal/epochs.ts';
import { openPool, transaction } from '../../platform/postgres/pool.ts';
import { openCommandPostgres } from '../command-postgres.ts';
import { register } from './schema.ts';

it('decides orders with a role that cannot alter tables, after another role has upgraded the schema', async () => {
  await using opened = new AsyncDisposableStack();
  const database = await testDatabase();
  opened.defer(database.drop);
  const role = `desk-${randomBytes(4).toString('hex')}`;
  await database.pool.query(`CREATE ROLE "${role}" LOGIN PASSWORD 'segredo'`);
  opened.defer(async () => {
    await database.pool.query(`DROP OWNED BY "${role}"`);
    await database.pool.query(`DROP ROLE "${role}"`);
  });
  const url = new URL(database.url);
  url.username = role;
  url.password = 'segredo';

  const schema = async (...args: string[]): Promise<unknown> => {
    const env = { DATABASE_URL: database.url };
    const run = await runCommand(register, ['schema', ...args, '--json'], { pool: database.pool, env });
    expect(run.exitCode).toBe(0);
    return JSON.parse(run.stdout) as unknown;
  };
  const start = () =>
    openCommandPostgres(
      parseConfig({ DATABASE_URL: url.href, MIGRATE_AT_START: 'false' }),
      new PassThrough(),
    );
  // Test databases come with the job queue's tables, so drop them.
  await database.pool.query('DROP SCHEMA pgboss CASCADE');
  await database.pool.query(`GRANT SELECT ON lastro_migrations TO "${role}"`);
  await expect(start()).rejects.toThrow('is missing the job queue tables, and MIGRATE_AT_START is off');
  expect(await schema('upgrade', '--grant-to', role)).toEqual({ applied: [] });
  const started = await start();
  await started.close();
  expect(await schema('status')).toContainEqual({ name: '0001_orders.sql', state: 'applied' });

  const pool = openPool({ url: url.href, max: 4 });
  const desk = await openDesk({ database: { pool, url: url.href, drop: () => pool.end() } });
  opened.defer(desk.close);
  expect(await desk.decide(orderOf('alone'))).toMatchObject({ verdict: 'quorum' });
  // Simulate a failover to another server. The restricted database role must be able to record it by starting
  // a new epoch, the numbered period between two restores or failovers.
  await pool.query(`UPDATE epocas SET servidor = 'another/1'`);
  expect(await ensureEpoch(pool, { by: 'plantão', reason: 'failover' })).toBe(2);
  expect(await desk.decide(orderOf('alone'))).toMatchObject({ verdict: 'quorum' });
  await expect(pool.query('DELETE FROM trilha_auditoria')).rejects.toThrow('permission denied');
  await expect(pool.query('DROP TABLE envelopes')).rejects.toThrow('must be owner');
});

it('in a schema other than public, the database role named by --grant-to can decide orders and write the records used for disaster recovery', async () => {
  await using opened = new AsyncDisposableStack();
  const server = await testDatabase();
  opened.defer(server.drop);
  const owner = `owner_${randomBytes(4).toString('hex')}`;
  const role = `${owner}_desk`;
  for (const name of [owner, role]) await server.pool.query(`CREATE ROLE ${name} LOGIN PASSWORD 'segredo'`);
  opened.defer(async () => void (await server.pool.query(`DROP ROLE ${owner}, ${role}`)));
  await server.pool.query(`CREATE DATABASE ${owner}`);
  opened.defer(async () => void (await server.pool.query(`DROP DATABASE ${owner} WITH (FORCE)`)));
  const adminUrl = Object.assign(new URL(server.url), { pathname: owner }).href;
  const urlOf = (username: string): string =>
    Object.assign(new URL(adminUrl), { username, password: 'segredo' }).href;
  const admin = openPool({ url: adminUrl });
  opened.defer(() => admin.end());
  // Create the schemas and set the role's search path as docs/reference/connections.md tells an
  // administrator to.
  await admin.query(`CREATE SCHEMA ${owner} AUTHORIZATION ${owner};
    CREATE SCHEMA pgboss AUTHORIZATION ${owner};
    CREATE EXTENSION btree_gist;
    ALTER ROLE ${role} IN DATABASE ${owner} SET search_path = ${owner}, public`);
  const home = await mkdtemp(join(tmpdir(), 'lastro-schema-'));
  opened.defer(() => rm(home, { recursive: true, force: true }));

  const { stderr } = await runCommand(register, ['schema', 'upgrade', '--grant-to', role], {
    pool: admin,
    env: { DATABASE_URL: urlOf(owner), LASTRO_HOME: home },
  });

  const pool = openPool({ url: urlOf(role), max: 4 });
  opened.defer(() => pool.end());
  await pool.query('SELECT FROM envelopes');
  const desk = await openDesk({ database: { pool, url: urlOf(role), drop: async () => {} } });
  opened.defer(desk.close);
  expect(await desk.decide(orderOf('alone'))).toMatchObject({ verdict: 'quorum' });
  expect(await ensureEpoch(pool, { by: 'plantão', reason: 'restore' })).toBe(2);
  // The running server may already have published the order's journal entry as a segment in the object store.
  const placed = await pool.query(
    `SELECT FROM journal_entries WHERE kind = 'desk.placed'
     UNION SELECT FROM journal_segments WHERE starts_with(segment_id, 'recent/')`,
  );
  expect(placed.rowCount).toBe(1);
  await transaction(pool, async (tx) => {
    await tx.query(
      `INSERT INTO iceberg_tables (catalog_name, table_namespace, table_name)
       VALUES ('lastro', 'ordens', 'ordens_arquivadas')`,
    );
    expect((await tx.query(`SELECT FROM journal_entries WHERE kind = 'archive.table'`)).rowCount).toBe(1);
  });
  await expect(pool.query('DELETE FROM trilha_auditoria')).rejects.toThrow('permission denied');
  const { rows: boundToPublic } = await admin.query(
    `SELECT proname FROM pg_proc WHERE pronamespace = $1::regnamespace AND proconfig::text LIKE '%public%'`,
    [owner],
  );
  expect(boundToPublic).toEqual([]);
  expect(stderr).toContain(`the tables are in the schema ${owner}`);
});

it("an upgrade builds the job queue's new indexes before it ends, since other roles cannot", async () => {
  const database = await testDatabase();
  onTestFinished(database.drop);
  const indexes = async () => {
    const sql = "SELECT indexname FROM pg_indexes WHERE tablename = 'job_common' ORDER BY 1";
    return (await database.pool.query(sql)).rows;
  };
  const current = await indexes();

  // Release 0.10.0 has version 43 of pg-boss's schema.
  for (let version = manifest.pgboss.schema; version > 43; version--) {
    await database.pool.query(getRollbackPlans('pgboss', version));
  }
  expect(await indexes()).not.toEqual(current);

  await runCommand(register, ['schema', 'upgrade'], {
    pool: database.pool,
    env: { DATABASE_URL: database.url },
  });
  expect(await indexes()).toEqual(current);
});
