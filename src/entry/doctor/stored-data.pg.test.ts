import { mkdtempDisposable, readdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import { type Config, parseConfig } from '../../platform/config.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import {
  installationKeys,
  installationSecret,
  newSecrets,
  secretNames,
} from '../../platform/security/installation-secrets.ts';
import { messageOf } from '../../shared/errors.ts';
import { checkBackup } from './backup-check.ts';
import { checkSecrets } from './secret-check.ts';

it('a wrong secret fails and a missing one warns, with the message of a start, and nothing is written', async () => {
  const { url, pool, drop } = await testDatabase();
  onTestFinished(drop);
  await using home = await mkdtempDisposable(join(tmpdir(), 'lastro-secret-check-'));
  const env = { ...(await newSecrets()), DATABASE_URL: url, LASTRO_HOME: home.path };
  const others = await newSecrets();

  expect(await checkSecrets(parseConfig(env))).toMatchObject({ status: 'ok' });
  expect((await pool.query('SELECT FROM segredos_instalacao')).rowCount).toBe(0);

  for (const name of secretNames) {
    const start = (config: Config) =>
      name === 'CERTIFICATE_KEYS' ? installationKeys(config, pool) : installationSecret(config, pool, name);
    await start(parseConfig(env));

    for (const value of [others[name], undefined]) {
      const config = parseConfig({ ...env, [name]: value });
      expect(await checkSecrets(config)).toMatchObject({
        status: value ? 'fail' : 'warn',
        found: await start(config).catch(messageOf),
      });
    }
  }
  expect(await readdir(home.path)).toEqual([]);
});

it('a restored database warns that `lastro backup` is not running, and a new one passes', async () => {
  const { url, drop } = await testDatabase();
  onTestFinished(drop);
  const check = (restoredAt: string) => {
    const marked = new URL(url);
    marked.searchParams.set('options', `-c lastro.restored_at=${restoredAt}`);
    return checkBackup(parseConfig({ BACKUP_STORE: 'file:///mnt/backup', DATABASE_URL: marked.href }));
  };

  expect(await check('2999-01-01')).toMatchObject({
    status: 'warn',
    found: '`lastro backup` is not running',
  });
  expect(await check('')).toMatchObject({ status: 'ok' });
  // This database was created after the server's restore.
  expect(await check('2001-01-01')).toMatchObject({ status: 'ok' });
});

it('a check whose query times out is a warning with the reason', async () => {
  const { url, pool, drop } = await testDatabase();
  onTestFinished(drop);
  const impatient = new URL(url);
  impatient.searchParams.set('options', '-clock_timeout=50');

  await transaction(pool, async (tx) => {
    await tx.query('LOCK TABLE lastro_migrations');
    expect(await checkBackup(parseConfig({ DATABASE_URL: impatient.href }))).toMatchObject({
      status: 'warn',
      found: expect.stringMatching(/^not checked: .*timeout/),
    });
  });
});
