// @module-tag slow
import { existsSync } from 'node:fs';
import { mkdtempDisposable, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { runCommandLine } from '../../test/recovery/installation.ts';
import { testDatabase } from '../../test/services/servers/postgres.ts';
import { copyTemplateCluster } from '../../test/services/servers/template-cluster.ts';
import { openCommandPostgres } from '../entry/command-postgres.ts';
import { checkRecovery } from '../entry/recovery/diagnose.ts';
import { parseConfig } from '../platform/config.ts';
import { openDirectoryStore } from '../platform/store/directory.ts';
import { hasTables } from './first-start.ts';

const start = async (env: NodeJS.ProcessEnv): Promise<void> =>
  (await openCommandPostgres(parseConfig(env), new PassThrough())).close();

it('Lastro refuses to start, and the doctor check fails, if LASTRO_HOME has lost its database folder', async () => {
  await using home = await mkdtempDisposable(join(tmpdir(), 'lastro-lost-'));
  const env = { LASTRO_HOME: home.path };
  await copyTemplateCluster(home.path);
  await start(env);
  await rm(join(home.path, 'postgres'), { recursive: true });
  await expect(start(env)).rejects.toThrow(
    /there is no database in .* DATABASE_URL is not set.* `lastro restore`/,
  );
  expect(existsSync(join(home.path, 'postgres'))).toBe(false);
  expect(await checkRecovery(parseConfig(env))).toMatchObject({
    status: 'fail',
    advice: expect.stringContaining('lastro restore'),
  });
});

it.each([
  ['BACKUP_STORE', 'backup/base/7/bkp_1/backup.json'],
  ['OBJECT_STORE', 'audit/seals/000000000001-0.jws'],
  ['OBJECT_STORE', 'journal/head'],
])(
  'refuses to start with a new LASTRO_HOME if the store in %s holds data of an earlier installation (%s)',
  async (setting, key) => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'lastro-lost-'));
    const store = await openDirectoryStore(join(folder.path, 'store'));
    await store.put(key, 'x');
    await expect(start({ LASTRO_HOME: join(folder.path, 'home'), [setting]: store.url })).rejects.toThrow(
      `${store.url} has`,
    );
  },
);

it("the startup check does not take a Lastro database for empty when it lacks the recovery tables, as an older release's does", async () => {
  const { pool, drop } = await testDatabase();
  try {
    await pool.query('DROP TABLE epocas, recovery_state CASCADE');
    expect(await hasTables(pool)).toBe(true);
  } finally {
    await drop();
  }
});

it('refuses an empty external database while the object store has earlier data, until `lastro database init` is run', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'lastro-lost-'));
  const store = await openDirectoryStore(join(folder.path, 'store'));
  await store.put('journal/head', 'jrn_1');
  const { pool, url, drop } = await testDatabase();
  try {
    await pool.query('DROP SCHEMA public CASCADE; CREATE SCHEMA public');
    const env = { LASTRO_HOME: folder.path, OBJECT_STORE: store.url, DATABASE_URL: url };
    await expect(start(env)).rejects.toThrow('the database of DATABASE_URL is empty');
    const made = await runCommandLine(env, async () => pool, [
      'database',
      'init',
      '--reason',
      'no backup',
      '--json',
    ]);
    expect(made).toMatchObject({ exitCode: 0, stdout: '{"behind":true}\n' });
    await start(env);
  } finally {
    await drop();
  }
});
