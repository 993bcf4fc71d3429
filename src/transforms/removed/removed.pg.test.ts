// @module-tag slow

import { randomUUID } from 'node:crypto';
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import {
  type LakeProject,
  openLakeProject,
  refundsDomain,
  salesPipeline,
  salesProject,
} from '../../../test/services/builders/lake-project.ts';
import { writeFiles } from '../../../test/services/builders/transforms.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { configFolderSettings } from '../../entry/installation/config-folder.ts';
import { markModel, openConfiguredLake } from '../../lake/lake.ts';
import { parseConfig } from '../../platform/config.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { savePublication } from '../../publish/publications.ts';
import { noticeTexts } from '../../shared/notice.ts';
import { publicationsBehind, tablesBehind } from '../behind.ts';
import { definitionsChore, removalNotices } from './chore.ts';

let database: TestDatabase;
let project: LakeProject;

/** Does what a worker with these settings does before and after its runs, and returns its notices. */
const noticesOf = async (
  settings: NodeJS.ProcessEnv = project.settings,
  known: string[] = [],
): Promise<string[]> => {
  const env = { ...settings, ...(await configFolderSettings(settings)) };
  const config = parseConfig(env);
  const deps = {
    db: database.pool,
    config,
    env,
    openLake: () => openConfiguredLake({ config, pool: database.pool }),
  };

  await definitionsChore.open(deps)();
  return noticeTexts(await removalNotices(deps, known));
};

const named = async (settings?: NodeJS.ProcessEnv): Promise<string[]> =>
  (await noticesOf(settings)).map((notice) => notice.split(' ')[0] ?? '');

const remove = (path: string): Promise<void> => rm(join(project.config, path), { recursive: true });

beforeAll(async () => {
  database = await testDatabase();
  project = await openLakeProject(salesProject, { pool: database.pool, env: { DATABASE_URL: database.url } });
  await project.build();
});
beforeEach(async () => {
  await project.edit();
  expect(await noticesOf()).toEqual([]);
});
afterAll(async () => {
  await project[Symbol.asyncDispose]();
  await database.drop();
});

it('names the tables of every kind, in an order in which they can be dropped', async () => {
  for (const path of ['pipelines', 'transforms', 'consolidations.yml']) {
    await remove(path);
  }

  expect(await named()).toEqual([
    'gold.painel',
    'gold.receita',
    'loja.estornos',
    'loja.eventos',
    'silver.vendas',
  ]);
});

it('names a removed table again only while another table reads it', async () => {
  await remove('transforms/gold/painel.sql');
  expect(await noticesOf()).toHaveLength(1);
  expect(await noticesOf(project.settings, ['gold.painel'])).toEqual([]);

  await project.edit();
  await remove('files/domains/estornos.sql');
  expect(await noticesOf(project.settings, ['loja.estornos'])).toHaveLength(1);
});

it('marks downstream tables and publications as behind, until the table is kept', async () => {
  const publication = {
    name: 'bi',
    id: randomUUID(),
    connection: 'bi',
    area: 'CRD01',
    personal: [],
    everyMinutes: 60,
  };
  await transaction(database.pool, (tx) => savePublication(tx, { ...publication, tables: ['gold.painel'] }));
  await expect(project.lastro('table', 'keep', 'loja.estornos')).rejects.toThrow('has not lost a definition');
  await remove('files/domains/estornos.sql');

  expect(await noticesOf()).toEqual([
    'loja.estornos is no longer refreshed, because its definition was removed. Downstream tables: gold.painel. Publications: bi. To drop it once no table reads it, run `lastro table drop loja.estornos --yes --force`. To keep it, run `lastro table keep loja.estornos`.',
  ]);
  expect([...(await tablesBehind(database.pool))]).toEqual([['gold.painel', ['loja.estornos']]]);
  expect([...(await publicationsBehind(database.pool))]).toEqual([['bi', ['loja.estornos']]]);
  expect((await project.lastro('transform', 'list')).stdout).toContain(
    'behind: no definition builds loja.estornos',
  );

  await project.lastro('table', 'keep', 'loja.estornos');
  expect(await noticesOf()).toEqual([]);
  expect((await tablesBehind(database.pool)).size).toBe(0);
});

it('does not call a table stale that no definition would refresh', async () => {
  await remove('transforms');
  await noticesOf();
  await markModel(database.pool, 'gold.painel');

  const { stdout } = await project.lastro('pipeline', 'backfill', 'vendas', '--outdated');
  expect(stdout).not.toContain('gold.painel');
});

it('leaves out broken files, and the definitions of another worker', async () => {
  const other = join(project.settings.LASTRO_HOME, 'other');
  await writeFiles(other, { 'transforms/gold/outra.sql': 'SELECT 1 AS n' });
  expect(await named({ ...project.settings, LASTRO_CONFIG: other })).toEqual([]);
  expect(await named({ ...project.settings, LASTRO_CONFIG: undefined })).toEqual([]);

  await project.write({
    'pipelines/vendas.ts': 'export default (',
    'files/domains/estornos.sql': 'SELECT 1',
  });
  expect(await named()).toEqual([]);
});

it('follows a deployment to a new folder', async () => {
  const next = join(project.settings.LASTRO_HOME, 'next');
  await cp(project.config, next, { recursive: true });
  await writeFiles(next, { 'pipelines/vendas.ts': salesPipeline().replace("'receita'", "'faturamento'") });

  expect(await named({ ...project.settings, LASTRO_CONFIG: next })).toEqual(['gold.receita']);
});

it('leaves out a domain that a script builds', async () => {
  const folder = join(project.settings.LASTRO_HOME, 'script');
  await writeFiles(folder, { 'avulsos.sql': refundsDomain() });
  await project.lastro(
    'consolidate',
    join(project.config, 'files/inbox'),
    '--table',
    'loja.eventos',
    '--domains',
    folder,
  );

  expect(await named()).toEqual([]);
});

it('lets a transform take over a domain, with its history, once its query succeeds', async () => {
  const described = async () => JSON.parse((await project.lastro('table', 'loja.estornos', '--json')).stdout);
  const run = async (sql: string): Promise<string> => {
    await project.write({ 'transforms/loja/estornos.sql': sql });
    return project.lastro('transform', 'run', 'loja.estornos').then(() => 'built', String);
  };
  const before = await described();
  const sql = 'SELECT dia, total AS valor FROM gold.receita';
  expect(await run(sql)).toMatch(/it belongs to .*domains.estornos.sql/);

  await remove('files/domains/estornos.sql');
  const { tables } = JSON.parse((await project.lastro('plan', '--json')).stdout);
  expect(tables[0]).toMatchObject({ table: 'loja.estornos', state: 'changed' });

  expect(await run('-- readers: lake\nSELECT nada FROM gold.receita')).toContain('Binder Error');
  expect(await described()).toEqual(before);

  expect(await run(sql)).toBe('built');
  expect(await described()).toMatchObject({ sortBy: [], properties: { 'lastro.owner': 'transform' } });
  expect((await described()).snapshots).toHaveLength(before.snapshots.length + 1);
  expect(await noticesOf()).toEqual([]);
});

it('fails the downstream tables of a removed table until it is kept', async () => {
  await project.write({
    'transforms/gold/base.sql': 'SELECT 1 AS n',
    'transforms/gold/soma.sql': 'FROM gold.base',
  });
  await project.lastro('transform', 'run', 'gold.soma');
  await noticesOf();
  await remove('transforms/gold/base.sql');

  const refusal = 'it reads gold.base, whose definition was removed';
  expect(await project.lastro('plan')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining(refusal),
  });
  await expect(project.lastro('transform', 'run', 'gold.soma')).rejects.toThrow(refusal);

  await project.lastro('table', 'keep', 'gold.base');
  expect((await project.lastro('transform', 'run', 'gold.soma')).stdout).toContain('gold.soma: 1 row');
});
