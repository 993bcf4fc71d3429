// @module-tag slow
import { hash } from 'node:crypto';
import { chmod, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pg from 'pg';
import { describe, expect, it, onTestFinished } from 'vitest';
import { testDatabase } from '../../../../test/services/servers/postgres.ts';
import { orderRetention } from '../../../entry/order-retention.ts';
import { allQueues } from '../../../entry/queues.ts';
import { schemaFinding } from '../../../entry/schema-check.ts';
import { parseConfig } from '../../config.ts';
import { readWithdrawals } from '../../http/withdrawals.ts';
import { openJobs } from '../../jobs/open-jobs.ts';
import { findRun } from '../../jobs/runs.ts';
import { silentLog } from '../../log.ts';
import { startEmbeddedPostgres } from '../embedded.ts';
import { migrate, readApplied, readMigrations, schemaStatus } from '../migrations.ts';
import { addressOf, openPool } from '../pool.ts';
import { isFirstRelease } from './first-release.ts';
import { type UpgradeOptions, upgradeDatabase } from './upgrade.ts';

// `npm run test:upgrade` runs the same checks on LASTRO_HOME folders that the real releases created.

const fixtures = join(import.meta.dirname, '../../../../test/fixtures/migrations-0.1.0');
const config = parseConfig({ DATABASE_URL: 'postgres://elsewhere/lastro', LASTRO_ORDERS_TABLE: 'pedidos' });

/** Replaces the schema with that of release 0.1.0. */
const makeFirstRelease = async (pool: pg.Pool): Promise<void> => {
  await pool.query(`DROP SCHEMA public CASCADE; DROP SCHEMA IF EXISTS pgboss CASCADE; CREATE SCHEMA public;
    CREATE TABLE lastro_migrations (number integer PRIMARY KEY, name text NOT NULL, checksum text NOT NULL,
      applied_at timestamptz NOT NULL DEFAULT now())`);
  for (const name of (await readdir(fixtures)).sort()) {
    const sql = await readFile(join(fixtures, name), 'utf8');
    await pool.query(sql);
    await pool.query('INSERT INTO lastro_migrations VALUES ($1, $2, $3)', [
      Number.parseInt(name, 10),
      name,
      hash('sha256', sql),
    ]);
  }
};

const newDatabase = async (): Promise<pg.Pool> => {
  const { pool, drop } = await testDatabase();
  onTestFinished(drop);
  return pool;
};

const oldDatabase = async (): Promise<pg.Pool> => {
  const pool = await newDatabase();
  await makeFirstRelease(pool);
  return pool;
};

const upgrade = (pool: pg.Pool, options: Partial<UpgradeOptions> = {}) =>
  upgradeDatabase(pool, { config, progress: () => {}, requested: true, ...options });

const rowsOf = async (pool: pg.Pool, sql: string) => (await pool.query({ text: sql, rowMode: 'array' })).rows;

/**
 * Describes everything in the schema that later migrations and queries can depend on, except column order and
 * the transaction-id epoch number in column defaults.
 */
const schemaOf = async (pool: pg.Pool): Promise<string[]> =>
  (
    await rowsOf(
      pool,
      `SELECT concat_ws(' ', relname, reloptions, attname, format_type(atttypid, atttypmod), attnotnull, attstorage, attidentity,
         attcollation::regcollation, regexp_replace(pg_get_expr(adbin, adrelid), '\\(\\d\\)::bigint << 48', 'epoch'))
       FROM pg_attribute JOIN pg_class t ON t.oid = attrelid AND relnamespace = 'public'::regnamespace AND relkind = 'r'
         LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum) WHERE attnum > 0 AND NOT attisdropped
       UNION ALL SELECT concat_ws(' ', conrelid::regclass, conname, pg_get_constraintdef(oid)) FROM pg_constraint
         WHERE connamespace = 'public'::regnamespace AND contype <> 'n'
       UNION ALL SELECT indexdef FROM pg_indexes WHERE schemaname = 'public'
       UNION ALL SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE NOT tgisinternal AND tgrelid::regclass::text NOT LIKE 'pgboss.%'
       UNION ALL SELECT concat(proname, prosrc, proacl) FROM pg_proc WHERE pronamespace = 'public'::regnamespace
       ORDER BY 1`,
    )
  ).flat();

describe('upgrading a 0.1.0 database', () => {
  it('upgrading a 0.1.0 database produces the same schema as a new database has', async () => {
    const pool = await oldDatabase();
    expect(await upgrade(pool)).toContain('upgrade from 0.1.0');
    expect(await schemaOf(pool)).toEqual(await schemaOf(await newDatabase()));
    expect(new Set((await schemaStatus(pool)).map(({ state }) => state))).toEqual(new Set(['applied']));
    expect(await upgrade(pool)).toEqual([]);
  });

  it('an upgrade that fails at any step leaves the database unchanged, and two concurrent upgrades apply the changes only once', async () => {
    const pool = await oldDatabase();
    const before = await schemaOf(pool);
    for (const step of ['converting tables', 'applying', 'converting orders', 'committing']) {
      const progress = (line: string) => {
        if (line.includes(step)) throw new Error('stopped');
      };
      await expect(upgrade(pool, { progress })).rejects.toThrow('stopped');
      expect(await schemaOf(pool)).toEqual(before);
    }
    const both = await Promise.all([upgrade(pool), upgrade(pool)]);
    expect(both.filter((steps) => steps.length > 0)).toHaveLength(1);
  });

  it('upgrades an external database only on request and with 0.1.0 stopped, and does not drop user-created views', async () => {
    const pool = await oldDatabase();
    await expect(upgrade(pool, { requested: false })).rejects.toThrow('lastro schema upgrade');
    expect(await schemaFinding(config, pool)).toMatchObject({
      status: 'fail',
      found: expect.stringContaining('0.1.0'),
    });

    const worker = new pg.Client({ connectionString: addressOf(pool), application_name: 'lastro-worker' });
    await worker.connect();
    await expect(upgrade(pool)).rejects.toThrow(/still connected.*lastro-worker/);
    await worker.query("SET application_name = 'other'");
    await worker.end();

    await pool.query('CREATE VIEW painel AS SELECT * FROM archive_runs');
    await expect(upgrade(pool)).rejects.toThrow('view painel depends on table archive_runs');
  });

  it('the upgrade from 0.1.0 preserves the meaning of access revocations, retention settings, pipeline runs and reports', async () => {
    const pool = await oldDatabase();
    await pool.query(`
      INSERT INTO direitos_retirados VALUES ('wdr_1', 'app', NULL, 'client', '52998224725', 'Pedido', 'ana', now());
      INSERT INTO pipeline_runs (attempt_id, run_id, pipeline, kind, source, state, fence, code_hash, started_at, snapshots)
      VALUES ('att_1', 'run_1', 'taxas', 'window', 'daily', 'done', 1, 'c', '2026-01-02', '{"seenTo":null}'),
        ('att_2', 'run_1', 'taxas', 'window', 'daily', 'skipped', 2, 'c', '2026-01-01', NULL),
        ('att_3', NULL, 'taxas', 'window', 'daily', 'captured', 3, 'c', '2026-01-03', NULL);
      INSERT INTO relatorios (relatorio_id, cliente_id, solicitante, origem, finalidade, pedido, visao, impressao_digital,
        status_relatorio, nao_antes, criado_em, objeto, execucao)
      SELECT id, 'app', 'app', 'api', 'Auditoria', '{"kind":"area-orders","format":"csv"}', '{}', 'f', status, now(),
        '2026-01-02T01:00Z', objeto, 3 FROM (VALUES ('rpt_1', 'expirado', 'key'), ('rpt_2', 'na_fila', NULL)) v (id, status, objeto)`);
    await upgrade(pool);

    expect(await readWithdrawals(pool)).toMatchObject([{ right: { type: 'document' }, reportsOnly: true }]);
    expect(await orderRetention(config, pool)).toBe('evidence');
    expect(await orderRetention(config, await newDatabase())).toBe('orders');
    expect(await rowsOf(pool, 'SELECT run_id, state FROM runs ORDER BY seq')).toEqual([
      ['att_1', 'done'],
      ['att_2', 'done'],
      ['att_3', 'failed'],
    ]);
    expect((await findRun(pool, 'att_1'))?.details).toEqual({
      codeHash: 'c',
      contentId: 'run_1',
      snapshots: { seenTo: null },
    });
    expect(
      await rowsOf(pool, 'SELECT nome_arquivo, cobertura FROM relatorios ORDER BY relatorio_id'),
    ).toEqual([
      ['area-orders-2026-01-02.csv', { until: '2026-01-02T01:00:00.000Z', sources: ['archive'] }],
      [null, null],
    ]);
    expect(await rowsOf(pool, 'SELECT name, token::int FROM leases')).toEqual([['report/rpt_2', 3]]);
  });

  it('converts queued jobs, dead jobs and schedules to the new format', async () => {
    const pool = await oldDatabase();
    const queues = ['consolidate', 'archive', 'pipeline_gold', 'pipeline_run'].map((name) => ({
      ...allQueues[0],
      name,
    }));
    const [consolidate, archive, gold, run] = queues;
    const source = { source: '/events', table: 'kept.events' };
    const jobs = await openJobs({ url: addressOf(pool), queues, works: false, log: silentLog() });
    await jobs.schedule({ queue: consolidate, cron: '0 4 * * *', key: source.table, data: source });
    await jobs.schedule({ queue: archive, cron: '0 3 * * *' });
    await jobs.enqueue(pool, consolidate, source);
    await jobs.enqueue(pool, { name: 'archive_dead' }, {});
    await jobs.enqueue(pool, gold, { pipeline: 'taxas' });
    await jobs.enqueue(pool, run, { pipeline: 'taxas', cadence: 'daily' });
    await jobs.close();
    await expect.poll(() => upgrade(pool), { timeout: 60_000 }).toBeDefined();

    expect(await rowsOf(pool, 'SELECT name, data FROM pgboss.schedule')).toEqual([
      ['consolidate', { input: source }],
    ]);
    expect(await rowsOf(pool, 'SELECT name, data FROM pgboss.job ORDER BY name')).toEqual([
      ['archive_dead', { input: { table: 'pedidos' } }],
      ['consolidate', { input: source }],
    ]);
  });
});

it.each(['lastro-probe api', 'lastro-probe data-worker', 'lastro-jobs', 'lastro up'])(
  'applies no migration while an earlier release is connected as %s',
  async (name) => {
    const pool = await newDatabase();
    const shipped = await readMigrations();
    const next = { number: shipped.length + 1, name: 'next.sql', sql: '', checksum: '' };
    const upgradeAtStart = () => upgrade(pool, { requested: false, migrations: [...shipped, next] });
    const [service, backup] = [name, 'lastro-probe backup'].map(
      (application_name) => new pg.Client({ connectionString: addressOf(pool), application_name }),
    );
    await Promise.all([service.connect(), backup.connect()]);

    expect(await upgrade(pool)).toEqual([]);
    await expect(upgradeAtStart()).rejects.toThrow(`still connected to it (application_name ${name})`);

    await service.end();
    expect(await upgradeAtStart()).toEqual(['next.sql']);
    await backup.end();
  },
);

it('backs up the embedded database before an upgrade, and PostgreSQL can start from the backup', async () => {
  const home = await mkdtemp(join(tmpdir(), 'lastro-upgrade-'));
  await chmod(home, 0o755);
  onTestFinished(() => rm(home, { recursive: true }));
  const withDatabase = async (work: (pool: pg.Pool) => Promise<void>): Promise<void> => {
    const server = await startEmbeddedPostgres({ home, durable: false });
    const pool = openPool({ url: server.url });
    await work(pool).finally(() => pool.end().then(server.stop));
  };
  const embedded = { config: parseConfig({ LASTRO_HOME: home }), requested: false };
  const copies = join(home, 'before-upgrade');

  await withDatabase(async (pool) => {
    await makeFirstRelease(pool);
    await pool.query("INSERT INTO areas VALUES ('CRD01', 'CRD', '1', 'Crédito')");
    await writeFile(copies, 'in the way');
    await expect(upgrade(pool, embedded)).rejects.toThrow(/could not be copied.*--no-copy/);
    expect(isFirstRelease(await readApplied(pool))).toBe(true);
    await rm(copies);
    await upgrade(pool, embedded);

    const shipped = await readMigrations();
    const next = { number: shipped.length + 1, name: 'next.sql', sql: '', checksum: '' };
    await upgrade(pool, embedded);
    expect(await readdir(copies)).toEqual(['postgres-0.1.0']);
    await upgrade(pool, { ...embedded, migrations: [...shipped, next] });
    expect(await readdir(copies)).toEqual(['postgres-0.1.0', `postgres-schema-${shipped.length}`]);
  });

  await rm(join(home, 'postgres'), { recursive: true });
  await rename(join(copies, 'postgres-0.1.0'), join(home, 'postgres'));
  await withDatabase(async (pool) => {
    await expect(migrate(pool)).rejects.toThrow('created by lastro 0.1.0');
    expect(await rowsOf(pool, 'SELECT nome_area FROM areas')).toEqual([['Crédito']]);
  });
});
