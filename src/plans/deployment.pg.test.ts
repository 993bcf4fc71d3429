// @module-tag slow
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { runInFolder } from '../../test/services/builders/in-folder.ts';
import {
  type LakeProject,
  openLakeProject,
  salesPipeline,
  salesProject,
} from '../../test/services/builders/lake-project.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { checkHiddenSchedules } from '../entry/doctor/data-checks.ts';
import { parseConfig } from '../platform/config.ts';
import { listRuns } from '../platform/jobs/runs.ts';

let database: TestDatabase;
let project: LakeProject;

beforeAll(async () => {
  database = await testDatabase();
  project = await openLakeProject(salesProject, { pool: database.pool, env: { DATABASE_URL: database.url } });
  await project.build();
});
beforeEach(() => project.edit());
afterAll(async () => {
  await project[Symbol.asyncDispose]();
  await database.drop();
});

const config = () =>
  parseConfig({ ...project.settings, LASTRO_CONSOLIDATIONS: join(project.config, 'consolidations.yml') });

const latestRun = async (kind: string): Promise<string> =>
  (await listRuns(database.pool, { kinds: [kind], limit: 1 }))[0]?.runId ?? '';

it('no command removes the schedule of a declared consolidation', async () => {
  await expect(project.lastro('schedules', 'remove', 'consolidate', 'loja.eventos')).rejects.toThrow(
    'consolidations.yml declares',
  );
});

it('a declared consolidation hides the stored schedule while the file has its entry', async () => {
  const listed = async () =>
    JSON.parse((await project.lastro('schedules', '--kind', 'consolidate', '--json')).stdout);
  await project.lastro(
    'consolidate',
    'schedule',
    'add',
    project.config,
    '--table',
    'loja.eventos',
    '--cron',
    '5 5 * * *',
  );

  expect(await listed()).toMatchObject([{ cron: '0 3 1 1 *', isDeclared: true }]);
  expect(await checkHiddenSchedules(config())).toMatchObject({
    status: 'warn',
    found: expect.stringContaining('loja.eventos'),
  });

  await project.write({ 'consolidations.yml': '' });
  expect(await listed()).toMatchObject([{ cron: '5 5 * * *' }]);
});

it('a plan does not migrate the database, even with the right to', async () => {
  const { pool } = database;
  await pool.query(`CREATE TABLE latest AS SELECT * FROM lastro_migrations ORDER BY number DESC LIMIT 1;
    DELETE FROM lastro_migrations WHERE number IN (SELECT number FROM latest)`);
  onTestFinished(async () => void (await pool.query('INSERT INTO lastro_migrations TABLE latest')));

  const { stderr } = await runInFolder(project.config, ['plan'], { ...project.settings });

  expect(stderr).toContain('this command never migrates: run `lastro schema upgrade`');
});

it("a backfill's dry run says first that an edited definition rebuilds all of silver", async () => {
  const backfill = async () =>
    (
      await project.lastro(
        'pipeline',
        'backfill',
        'vendas',
        '--from',
        '2024-01-01',
        '--to',
        '2024-01-02',
        '--dry-run',
      )
    ).stdout;
  expect(await backfill()).toMatch(/^vendas\n/);

  await project.write({ 'pipelines/vendas.ts': salesPipeline({ from: 'liquido' }) });

  expect(await backfill()).toMatch(
    /^The definition of silver.vendas differs .* rebuilds all of silver.vendas/,
  );
});

it.each([
  { kind: 'pipeline', command: ['pipeline', 'rollback', 'vendas', '--before'] },
  { kind: 'consolidate', command: ['consolidate', 'rollback'] },
])('the rollback of a $kind run refreshes the downstream SQL files', async ({ kind, command }) => {
  const args = [...command, await latestRun(kind)];
  const { stdout, stderr } = await runInFolder(project.config, args, { ...project.settings });

  expect(stdout, stderr).toMatch(/^gold.painel: \d rows?/m);
  expect(stdout).not.toContain('stale');
});

it('a declared consolidation supplies the options that the command leaves out', async () => {
  await project.write({
    'consolidations.yml':
      'loja.eventos: { source: files/inbox, cron: "0 3 1 1 *", domains: files/domains, waitMb: 9, waitMinutes: 5 }',
    'files/inbox/c.json': '{"id":3,"estorno":{"dia":"2027-01-02","valor":5}}',
  });

  const { stdout } = await project.lastro('consolidate', '--table', 'loja.eventos', '--wait-mb', '0.000001');

  expect(stdout).toContain('loja.estornos: ');
  expect(await listRuns(database.pool, { kinds: ['consolidate'], limit: 1 })).toMatchObject([
    { input: { waitMb: 0.000001, waitMinutes: 5 } },
  ]);
});

it("a replay refreshes a declared consolidation's domains", async () => {
  await project.write({
    'files/inbox/d.json': '{"id":4,"estorno":',
    'files/fixed.json': '{"id":4,"estorno":{"dia":"2026-05-05","valor":7}}',
  });
  const table = ['--table', 'loja.eventos'];
  await project.lastro('consolidate', ...table, '--wait-mb', '0.000001');
  const [{ id }] = JSON.parse((await project.lastro('quarantine', 'list', ...table, '--json')).stdout);

  await project.lastro(
    'quarantine',
    'replay',
    ...table,
    '--id',
    id,
    '--file',
    join(project.config, 'files/fixed.json'),
  );

  expect((await project.lastro('sql', 'FROM loja.estornos')).stdout).toContain('2026-05-05');
});
