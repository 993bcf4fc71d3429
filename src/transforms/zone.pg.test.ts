// @module-tag slow
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type LakeProject, openLakeProject } from '../../test/services/builders/lake-project.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';

const month = 'SELECT id, month(em) AS mes FROM loja.vendas';
const files = {
  'files/vendas.csv': 'id,em,valor\n1,2026-02-28T22:30:00-03:00,60\n2,2026-03-01T09:00:00-03:00,0\n',
  'files/locais.csv': 'id,em\n1,2026-03-01 00:30\n',
  'files/inbox/a.json': '{"em": "2026-03-01T01:30:00Z"}',
  'files/domains/meses.sql': "-- key: mes\nSELECT month((payload ->> 'em')::TIMESTAMPTZ) AS mes FROM events",
  'files/domains/dias.sql': '-- key: day\nSELECT day, count(*) AS n FROM events GROUP BY day',
  'consolidations.yml': 'loja.eventos: { source: files/inbox, cron: "0 3 1 1 *", domains: files/domains }',
  'transforms/gold/meses.sql': `-- partition: mes\n${month}`,
  'transforms/gold/utc.sql': `-- zone: UTC\n${month}`,
  'transforms/gold/taxas.sql': 'SELECT id, em, 6 / valor AS taxa FROM loja.vendas',
  'transforms/gold/fim.sql': 'SELECT min(mes) AS mes FROM gold.meses',
};

let database: TestDatabase;
let project: LakeProject;

const lastro = async (zone: string | undefined, command: string, ...args: string[]) => {
  Object.assign(project.settings, { LASTRO_ZONE: zone });
  return project.lastro(command, ...args);
};

const scalar = async (sql: string, zone?: string): Promise<unknown> =>
  Object.values(JSON.parse((await lastro(zone, 'sql', '--json', sql)).stdout)[0])[0];

const built = async (zone?: string): Promise<string[]> => {
  const { tables } = JSON.parse((await lastro(zone, 'transform', 'run', '--json')).stdout);
  return tables
    .flatMap(({ table, state }: { table: string; state: string }) =>
      state === 'current' ? [] : `${table} ${state}`,
    )
    .sort();
};

const load = (zone: string | undefined, name: string, ...options: string[]) =>
  lastro(zone, 'load', join(project.config, `files/${name}.csv`), '--table', ...options);

beforeAll(async () => {
  database = await testDatabase();
  project = await openLakeProject(files, { pool: database.pool, env: { DATABASE_URL: database.url } });
  await load(undefined, 'vendas', 'loja.vendas');
  await lastro(undefined, 'consolidate', '--table', 'loja.eventos');
  await built();
}, 120_000);
afterAll(async () => {
  await project[Symbol.asyncDispose]();
  await database.drop();
});

it("counts a sale at 22:30 on 28 February as February's, wherever no zone is named", async () => {
  const months = `SELECT concat_ws(' ', (SELECT month(em) FROM loja.vendas WHERE id = 1), (SELECT mes FROM gold.meses WHERE id = 1),
    (FROM loja.meses), (SELECT mes FROM gold.utc WHERE id = 1))`;

  expect(await scalar(months)).toBe('2 2 2 3');
});

it('stores null for a division by zero', async () => {
  expect(await scalar('SELECT taxa FROM gold.taxas WHERE id = 2')).toBeNull();
});

it('reads times without an offset in the zone', async () => {
  await load(undefined, 'locais', 'loja.locais', '--type', 'em=timestamptz');

  expect(await scalar('SELECT hour(em)::INT FROM loja.locais', 'UTC')).toBe(3);
});

it('plans and rebuilds only the tables that depend on a changed zone', async () => {
  const { tables } = JSON.parse((await lastro('UTC', 'plan', '--json')).stdout);
  expect(
    tables.map(({ table, reason }: { table: string; reason: string }) => `${table}: ${reason}`).sort(),
  ).toEqual(['gold.fim: reads gold.meses', 'gold.meses: changed time zone', 'loja.meses: changed time zone']);

  expect(await built('UTC')).toEqual(['gold.fim done', 'gold.meses done', 'loja.meses done']);
  expect(await scalar('SELECT mes::INT FROM gold.fim')).toBe(3);
  expect(await built('UTC')).toEqual([]);
});

it('makes what depends on the zone wait after an upgrade, until the setting is made', async () => {
  await load('UTC', 'locais', 'loja.antigas', '--type', 'em=timestamptz');
  await database.pool.query(
    `INSERT INTO tables_before_zone SELECT table_namespace || '.' || table_name FROM iceberg_tables`,
  );
  await project.write({ 'transforms/gold/novo.sql': 'SELECT em::DATE AS dia FROM loja.antigas' });
  const deletion = ['delete', 'loja.vendas', '--where', "em::DATE = '2026-02-28'"];

  expect(await built()).toEqual(['gold.meses waiting', 'gold.novo waiting', 'loja.meses waiting']);
  expect(await lastro(undefined, 'plan')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('LASTRO_ZONE'),
  });
  await expect(lastro(undefined, 'table', ...deletion)).rejects.toThrow('LASTRO_ZONE');

  expect(await built('UTC')).toEqual(['gold.novo done']);
  await lastro('America/Sao_Paulo', 'table', ...deletion);
  expect(await scalar("SELECT string_agg(id, ',') FROM loja.vendas")).toBe('2');
});
