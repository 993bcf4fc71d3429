// @module-tag slow

import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { openAlertWatch } from '../../../test/services/builders/alert-watch.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { watchRuns } from '../../platform/jobs/run-metrics.ts';
import { silentLog } from '../../platform/log.ts';
import { openMetrics } from '../../platform/metrics.ts';
import { register } from '../cli.ts';
import { recordFolder } from '../worker-folder.ts';
import { retireRemoved } from './removed-pipelines.ts';

let database: TestDatabase;
let home: string;
const metrics = openMetrics('test');

beforeAll(async () => {
  database = await testDatabase();
  home = await mkdtemp(join(tmpdir(), 'lastro-removed-pipelines-'));
  await mkdir(join(home, 'workers'));
  watchRuns({ db: database.pool, metrics, log: silentLog() });
});
afterEach(() => vi.unstubAllEnvs());
afterAll(async () => {
  await database.drop();
  await rm(home, { recursive: true, force: true });
});

const definition = (name: string, { body = '[{"id":"x"}]', every = 'day' } = {}): string =>
  `export default ({ definePipeline }) => definePipeline({
    name: '${name}',
    about: 'a list',
    source: { kind: 'custom', name: 'list', read: async () => ({ body: Buffer.from('${body}'), address: 'test', next: null }) },
    windows: { full: true, every: '${every}' },
    silver: { columns: { id: { type: 'int' } }, key: ['id'] },
  });`;

const call = (folder: string, ...args: string[]) =>
  runCommand(register, ['pipeline', ...args], {
    pool: database.pool,
    env: { LASTRO_HOME: home, LASTRO_PIPELINES: join(home, folder) },
  });

/** Writes a pipeline whose run fails, runs it as a script would, and returns its file. */
const fail = async (folder: string, name: string, text = definition(name)): Promise<string> => {
  const file = join(home, folder, `${name}.mjs`);
  await mkdir(join(home, folder), { recursive: true });
  await writeFile(file, text);
  vi.stubEnv('CI', 'true');
  await expect(call(folder, 'run', name)).rejects.toMatchObject({ exitCode: 1 });
  return file;
};

const poll = () => retireRemoved({ db: database.pool, folder: join(home, 'workers'), home });

const isFailing = async (subject: string): Promise<boolean> => {
  await poll();
  const text = await metrics.getSingleMetricAsString('lastro_run_failed');
  return new RegExp(`subject="${subject}".* 1$`, 'm').test(text);
};

it("deleting a failed pipeline's file resolves its alerts", async () => {
  const watch = await openAlertWatch({ db: database.pool, metrics });
  const file = await fail('workers', 'velho');
  for (let attempt = 1; attempt < 5; attempt++) await fail('workers', 'velho');
  const summaries = ['A última execução de pipeline em velho falhou', 'Lacuna em velho (full)'];
  await poll();
  expect(await watch.notifiedWithinAMinute()).toEqual(
    expect.arrayContaining(summaries.map((each) => `bia [Aviso] ${each}`)),
  );

  await rm(file);
  await poll();
  expect(await watch.notifiedWithinAMinute()).toEqual(
    expect.arrayContaining(summaries.map((each) => `bia [Resolvido] ${each}`)),
  );
  await watch.close();

  await fail('workers', 'velho');
  expect(await isFailing('velho')).toBe(true);
});

it('a failed pipeline whose file is invalid keeps its alert, and `pipeline list` gives the reason', async () => {
  const file = await fail('workers', 'editado');
  await writeFile(file, definition('editado', { every: 'minute' }));

  expect(await isFailing('editado')).toBe(true);
  expect((await call('workers', 'list')).stdout).toMatch(/editado is not valid:\s+windows.every: .*"hour"/);
  expect((await call('workers', 'status', 'bcb_sgs')).stderr).toMatch(/is not valid: windows.every: /);
  await rm(file);
});

it("a script's pipeline that workers do not load keeps its alert until its file is seen to be gone", async () => {
  const file = await fail('scripts', 'avulso');
  await fail('other-machine', 'remoto');
  await rm(join(home, 'other-machine'), { recursive: true });
  expect([await isFailing('avulso'), await isFailing('remoto')]).toEqual([true, true]);

  await rm(file);
  expect([await isFailing('avulso'), await isFailing('remoto')]).toEqual([false, true]);
});

it('a scheduled pipeline is removed once workers no longer load it', async () => {
  vi.stubEnv('LASTRO_RUN_TRIGGER', 'schedule');
  await fail('previous-deployment', 'agendado');

  expect(await isFailing('agendado')).toBe(false);
});

it('a worker without the folder does not take its pipelines for removed, but an empty folder does', async () => {
  const db = database.pool;
  await fail('workers', 'alheio');
  await db.query(`UPDATE runs SET trigger = 'schedule' WHERE subject = 'alheio'`);
  await recordFolder({ db, folder: join(home, 'workers') });

  await retireRemoved({ db, folder: undefined, home });
  expect(await isFailing('alheio')).toBe(true);

  await mkdir(join(home, 'empty'));
  await retireRemoved({ db, folder: join(home, 'empty'), home });
  expect(await isFailing('alheio')).toBe(false);
});
