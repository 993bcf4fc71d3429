// @module-tag slow
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { type Server, startReceiver, startServer } from '../../test/recovery/backed-up.ts';
import { openHome } from '../../test/recovery/home.ts';
import { runCommandLine } from '../../test/recovery/installation.ts';
import { openBaseParts } from '../entry/base-services.ts';
import { parseConfig } from '../platform/config.ts';
import { openDirectoryStore } from '../platform/store/directory.ts';

const refusal = /not starting: .*restored.*lastro database restored/;

/** Opens and closes the services that every API and worker opens first. */
const startProcess = async (env: Record<string, string>, { url }: Server): Promise<void> => {
  const deps = { config: parseConfig(env), databaseUrl: url };
  const parts = await openBaseParts(deps, { service: 'worker', works: false });
  await parts.close();
};

it('no process starts on a copy that was restored beside the running original, until the copy takes over', async () => {
  await using opened = new AsyncDisposableStack();
  const site = await openHome(opened);
  const original = await site.server();
  const service = startReceiver(await openDirectoryStore(site.backups), site.env);
  opened.defer(service.stop);
  await original.untilCopied();

  const home = join(site.root, 'copy');
  const env = { ...site.env, LASTRO_HOME: home };
  let started: Server | undefined;
  opened.defer(async () => started?.stop());
  const copy = async (): Promise<Server> => (started ??= await startServer(home));
  const onCopy = (...args: string[]) => runCommandLine(env, async () => (await copy()).db, args);

  let isRestoring = true;
  const restoring = onCopy('restore').finally(() => {
    isRestoring = false;
  });
  for (; isRestoring; await sleep(200)) {
    await original.db.query(`SELECT pg_logical_emit_message(true, 'load', '')`);
  }
  expect(await restoring).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('still running') });

  await expect(startProcess(env, await copy())).rejects.toThrow(refusal);
  await startProcess(site.env, original);

  expect(await onCopy('database', 'restored', '--reason', 'test')).toMatchObject({ exitCode: 0 });
  await startProcess(env, await copy());
}, 180_000);

it('a process starts at once after a finished restore, but not on a later copy made with --into', async () => {
  await using opened = new AsyncDisposableStack();
  const { root, home, env, lastro, lose, server } = await openHome(opened);
  await lastro('backup', 'base');
  await lose();
  await lastro('restore');
  await startProcess(env, await server());

  await lastro('backup', 'base');
  const copyHome = join(root, 'copy');
  await lastro('restore', '--into', join(copyHome, 'postgres', 'data'));
  // The embedded server stands in for an external one.
  await copyFile(join(home, 'postgres', 'password'), join(copyHome, 'postgres', 'password'));
  const copy = await startServer(copyHome);
  opened.defer(copy.stop);
  await expect(startProcess(env, copy)).rejects.toThrow(refusal);

  // A database that was created on that server afterwards is not a copy.
  await copy.db.query('UPDATE recovery_state SET created_at = clock_timestamp()');
  await startProcess(env, copy);
}, 180_000);
