// @module-tag slow
import { randomBytes } from 'node:crypto';
import { chmod, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type EmbeddedPostgres, startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { type Loading, startLoading } from '../files/loading.ts';
import { runInFolder } from '../services/builders/in-folder.ts';
import { startPlainS3 } from '../services/servers/s3.ts';

const role = `reader_${randomBytes(4).toString('hex')}`;
const cpf = '52998224725';
const pipeline = `import { definePipeline } from 'lastro';
export default definePipeline({
  name: 'vendas',
  about: 'Sales',
  source: {
    kind: 'custom',
    name: 'shop',
    read: async () => ({ body: Buffer.from('[{"id":1,"valor":7}]'), address: 'shop', next: null }),
  },
  windows: { full: true, every: 'day' },
  silver: { key: ['id'], columns: { id: { type: 'long' }, valor: { type: 'long' } } },
});`;

let t: Loading;
let s3: Awaited<ReturnType<typeof startPlainS3>>;
let env: NodeJS.ProcessEnv;
let isStoreReadOnly = false;

const asReader = (...args: string[]) => {
  const url = Object.assign(new URL(t.database.url), { username: role, password: 'secret' });
  return runInFolder(t.folder, args, { ...env, DATABASE_URL: url.href });
};

/** Builds tables of each kind, and then leaves work for a plan. */
const fill = async (url: string): Promise<void> => {
  await t.file('clientes.csv', `cpf,saldo\n${cpf},10\n`);
  await t.file('events/a.json', '{"id":1}\n{"id":\n');
  await t.file('config/pipelines/vendas.ts', pipeline);
  await t.file('config/transforms/gold/total.sql', 'SELECT sum(valor) AS total FROM silver.vendas');
  for (const line of [
    'schema upgrade',
    'load clientes.csv --table k.clientes --personal cpf',
    'consolidate events --table k.events',
    'pipeline run vendas',
    'transform run',
  ]) {
    const { exitCode, stderr } = await runInFolder(t.folder, line.split(' '), { ...env, DATABASE_URL: url });
    expect(exitCode, stderr).toBe(0);
  }

  await t.file('events/b.json', '{"id":2}\n');
  await t.file('config/transforms/gold/total.sql', 'SELECT 2 * sum(valor) AS total FROM silver.vendas');
};

beforeAll(async () => {
  t = await startLoading();
  s3 = await startPlainS3({
    fault: ({ method }) => (isStoreReadOnly && !['GET', 'HEAD'].includes(method) ? 403 : undefined),
  });
  const aws = {
    AWS_ENDPOINT_URL: s3.endpoint,
    AWS_REGION: s3.region,
    AWS_ACCESS_KEY_ID: s3.credentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: s3.credentials.secretAccessKey,
  };
  Object.assign(process.env, aws);
  env = {
    ...aws,
    LASTRO_HOME: t.home,
    LASTRO_CONFIG: join(t.folder, 'config'),
    DATABASE_URL: t.database.url,
    OBJECT_STORE: 's3://bank/lastro',
    ...JSON.parse((await runInFolder(t.folder, ['secrets', 'new', '--json'])).stdout),
  };

  await fill(t.database.url);
  await t.database.pool.query(
    'SELECT pgboss.delete_queue(name) FROM pgboss.queue WHERE dead_letter IS NOT NULL',
  );
  await t.database.pool.query(`CREATE ROLE ${role} LOGIN PASSWORD 'secret' IN ROLE pg_read_all_data`);
  isStoreReadOnly = true;
});

afterAll(async () => {
  await t.database.pool.query(`DROP ROLE IF EXISTS ${role}`);
  await t.close();
  await s3.close();
});

const readingCommands = [
  'access list',
  'alerts list',
  'alerts silences',
  'archive area',
  'archive status',
  'consolidate events --table k.events --dry-run',
  'consolidate runs',
  'dashboard list',
  'database reconciliations',
  'drill list',
  'hold',
  'jobs',
  'jobs dead',
  'ledger',
  'ledger leases',
  'load clientes.csv --table k.other --dry-run',
  'mandates unconfirmed',
  'model list',
  'pipeline lineage vendas',
  'pipeline list',
  'pipeline plan vendas',
  'pipeline status vendas',
  'publish list',
  'quarantine summary',
  'report list',
  'retention',
  'runs',
  'schedules list',
  'schema status',
  'suppression',
  'table k.events',
  'table recipe k.clientes',
  'tables',
  'transform list',
  'transform plan',
];

it.each(readingCommands)('a reader runs `%s`', async (line) => {
  const { exitCode, stdout, stderr } = await asReader(...line.split(' '));

  expect(exitCode, stderr).toBe(0);
  expect(stdout + stderr).not.toContain('permission denied');
});

it('a reader queries columns that are not personal', async () => {
  const { stdout } = await asReader('sql', '--json', 'SELECT saldo FROM k.clientes');

  expect(JSON.parse(stdout)).toEqual([{ saldo: '10.00' }]);
});

it('a reader is refused personal columns, because the read cannot be audited', async () => {
  expect(await asReader('sql', 'SELECT * FROM k.clientes')).toMatchObject({
    exitCode: 1,
    stdout: '',
    stderr: expect.stringContaining('personal columns of k.clientes (cpf) are audited'),
  });
});

it('a reader is refused a command that writes', async () => {
  expect(await asReader('transform', 'run')).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('role lacks a right'),
  });
});

it('a reader starts no epoch on a database that has moved', async () => {
  const { rowCount } = await t.database.pool.query("UPDATE epocas SET servidor = 'another/1'");

  expect(await asReader('tables')).toMatchObject({ exitCode: 0 });
  expect((await t.database.pool.query('SELECT FROM epocas')).rowCount).toBe(rowCount);
});

it('a missing migration names `schema upgrade` to a reader', async () => {
  const { pool } = t.database;
  await pool.query(`CREATE TABLE latest AS SELECT * FROM lastro_migrations ORDER BY number DESC LIMIT 1;
    DELETE FROM lastro_migrations WHERE number IN (SELECT number FROM latest)`);
  onTestFinished(async () => void (await pool.query('INSERT INTO lastro_migrations TABLE latest')));

  expect(await asReader('tables')).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('this role can only read: run `lastro schema upgrade`'),
  });
});

describe('on a replica', () => {
  let replica: EmbeddedPostgres;
  const onReplica = (line: readonly string[]) =>
    runInFolder(t.folder, line, { ...env, DATABASE_URL: replica.url });

  // A server that starts with `standby.signal` is a hot standby, even without a primary to follow.
  beforeAll(async () => {
    const home = join(t.folder, 'replica');
    await chmod(t.folder, 0o711);
    const primary = await startEmbeddedPostgres({ home, durable: false });
    env = { ...env, LASTRO_HOME: join(t.folder, 'second'), OBJECT_STORE: 's3://bank/second' };
    isStoreReadOnly = false;
    await fill(primary.url);
    isStoreReadOnly = true;
    await primary.stop();

    await writeFile(join(home, 'postgres/data/standby.signal'), '');
    replica = await startEmbeddedPostgres({ home, durable: false });
  });
  afterAll(() => replica.stop());

  it.each([...readingCommands, 'plan'])('`%s` works', async (line) => {
    const { exitCode, stderr } = await onReplica(line.split(' '));

    expect(exitCode, stderr).toBe(0);
  });

  it.each([
    { line: ['sql', 'SELECT saldo FROM k.clientes'], exitCode: 0, said: '10.00' },
    { line: ['sql', 'SELECT cpf FROM k.clientes'], exitCode: 1, said: 'are audited, and a replica' },
    { line: ['mandates', 'worklist'], exitCode: 1, said: 'reads that must be audited, need the primary' },
    { line: ['transform', 'run'], exitCode: 1, said: 'does not accept writes' },
  ])('$line exits with $exitCode', async ({ line, exitCode, said }) => {
    const result = await onReplica(line);

    expect([result.exitCode, result.stdout + result.stderr]).toEqual([
      exitCode,
      expect.stringContaining(said),
    ]);
    expect(result.stdout).not.toContain(cpf);
  });
});
