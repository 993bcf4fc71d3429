import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { openHome } from '../../../test/recovery/home.ts';
import { parseConfig } from '../../platform/config.ts';
import { recoverySchedules } from '../../recovery/jobs.ts';
import { backupStoreChecks } from './backup-store-checks.ts';

const statusOf = async (env: NodeJS.ProcessEnv) =>
  (await backupStoreChecks(parseConfig(env))['backup store']?.())?.status;

it('doctor fails without a recent backup on another disk, once there is real data', {
  tags: ['slow'],
}, async () => {
  await using opened = new AsyncDisposableStack();
  const { env, home: LASTRO_HOME, server, load, lastro } = await openHome(opened);
  await server();
  expect(await statusOf({ LASTRO_HOME })).toBe('ok');
  expect(await statusOf({ LASTRO_HOME, OIDC_ISSUER: 'https://id.bank.example' })).toBe('fail');
  expect(await statusOf(env)).toBe('fail');

  await load('banco.metas', 'id\n1\n');
  expect(await statusOf({ LASTRO_HOME })).toBe('fail');
  expect(await statusOf({ LASTRO_HOME, BACKUP_SCHEDULE: 'external' })).toBe('ok');

  await lastro('backup', 'base');
  expect(await statusOf(env)).toBe('ok');
  expect(await statusOf({ ...env, OBJECT_STORE: env['BACKUP_STORE'] })).toBe('fail');

  using _ = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 2 * 86_400_000);
  expect(await statusOf(env)).toBe('fail');
  expect(await statusOf({ ...env, BACKUP_SCHEDULE: 'off' })).toBe('ok');
});

it('base backups are daily once BACKUP_STORE is set', async () => {
  await using home = await mkdtempDisposable(join(tmpdir(), 'lastro-'));
  const cronOf = (env: NodeJS.ProcessEnv) =>
    recoverySchedules(parseConfig({ LASTRO_HOME: home.path, ...env }))[0]?.cron;
  const BACKUP_STORE = 'file:///mnt/backup';

  expect([
    cronOf({}),
    cronOf({ BACKUP_STORE }),
    cronOf({ BACKUP_STORE, BACKUP_SCHEDULE: 'external' }),
  ]).toEqual([undefined, '30 1 * * *', undefined]);
});
