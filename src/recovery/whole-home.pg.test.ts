// @module-tag slow
import { readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { startReceiver } from '../../test/recovery/backed-up.ts';
import { type Home, openHome } from '../../test/recovery/home.ts';
import { openDirectoryStore } from '../platform/store/directory.ts';

const rowsOf = async ({ lastro }: Home, table: string): Promise<string> =>
  lastro('sql', '--json', `SELECT string_agg(id::text, ' ' ORDER BY id) AS ids FROM ${table}`);

it('base backups alone bring back a lost home, and then the work that followed the restore', async () => {
  await using opened = new AsyncDisposableStack();
  const site = await openHome(opened);
  const { root, backups, attempt, lastro, load, lose } = site;
  await load('banco.metas', 'id\n1\n2\n');
  await lastro('backup', 'base');
  await lose();
  expect(await lastro('restore')).toMatch(
    /revocations after that time are not in the backups: repeat them.*agree/s,
  );
  expect(await rowsOf(site, 'banco.metas')).toContain('1 2');

  await load('banco.depois', 'id\n3\n');
  await lastro('backup', 'base');
  await lose();
  expect(await lastro('backup', 'verify')).toMatch(/files of the object store.*are intact/s);
  await lastro('restore', '--timeline', '2', '--into', join(root, 'copy'));
  await lastro('restore');
  expect(await rowsOf(site, 'banco.metas')).toContain('1 2');
  expect(await rowsOf(site, 'banco.depois')).toContain('3');

  await lastro('backup', 'base');
  const [system = ''] = await readdir(join(backups, 'backup/files'));
  await rm(join(backups, 'backup/files', system, 'packs'), { recursive: true });
  expect(await attempt('backup', 'verify')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('is missing'),
  });
  expect(await attempt('drill')).toMatchObject({ exitCode: 1, error: expect.stringContaining('is missing') });
  await lastro('backup', 'base');
  await lastro('backup', 'verify');

  await load('banco.quebrada', 'id\n4\n');
  const store = await openDirectoryStore(join(site.home, 'store'));
  for await (const { key } of store.list('warehouse/banco/quebrada'))
    if (key.endsWith('.parquet')) await store.remove(key);
  await lastro('backup', 'base');
  expect(await attempt('backup', 'verify')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('table banco.quebrada is incomplete in the backup'),
  });
}, 180_000);

it('with the service, a command that has returned survives the loss of the home', async () => {
  await using opened = new AsyncDisposableStack();
  const site = await openHome(opened);
  const { backups, env, lastro, load, lose } = site;
  const server = await site.server();
  const service = startReceiver(await openDirectoryStore(backups), env);
  opened.defer(service.stop);
  await server.untilCopied();

  await load('banco.metas', 'id\n1\n2\n');
  expect(await lastro('drill')).toMatch(/1 lake table; nothing is lost/);
  const before = new Date();
  await lastro('access', 'withdraw', 'credit-system', '--reason', 'leak');
  await server.untilCopied();
  await rm(join(site.home, 'store'), { recursive: true });
  await service.stop();
  await lose();

  expect(await lastro('restore', '--at', before.toISOString())).toContain('withdrawals  1 reapplied');
  expect(await rowsOf(site, 'banco.metas')).toContain('1 2');
}, 180_000);

it('a declaration outlives a restore, in a home that has only ever loaded files', async () => {
  await using opened = new AsyncDisposableStack();
  const { root, lastro, load, lose, spawn } = await openHome(opened);
  const rows = 'cpf,renda\n48362070536,9000\n';
  await writeFile(join(root, 'rendas.csv'), rows);
  await lastro('backup', 'base');

  await spawn('load', join(root, 'rendas.csv'), '--table', 'banco.rendas', '--personal', 'cpf:delete');
  await lose('postgres');
  await lastro('restore');
  await load('banco.rendas', rows);

  expect(await lastro('erase', '48362070536', '--dry-run')).toMatch(/would be erased:\s+banco\.rendas/);
}, 180_000);
