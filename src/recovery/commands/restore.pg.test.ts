import { mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { openBackedUp, startReceiver, startServer } from '../../../test/recovery/backed-up.ts';
import { runCommandLine } from '../../../test/recovery/installation.ts';
import { eventually } from '../../../test/services/builders/desk.ts';
import { homeMode } from '../../platform/home-dir.ts';
import type { Store } from '../../platform/store/store.ts';
import { type BaseBackup, listBaseBackups, volumeKey } from '../base-backup.ts';

const opened = new AsyncDisposableStack();
let root: string;
let store: Store;
let backup: BaseBackup;
let originalHome: string;

beforeAll(async () => {
  const original = await openBackedUp(opened);
  const { server } = original;
  ({ root, store } = original);
  originalHome = server.home;
  const receiver = startReceiver(store, { LASTRO_HOME: server.home });
  opened.defer(receiver.stop);
  backup = await eventually('a base backup', async () => (await listBaseBackups(store))[0]);
  await server.act('after the base backup');
  await server.untilCopied();
  await receiver.stop();
  await server.stop();
});
afterAll(() => opened.disposeAsync());

const restoreInto = (folder: string) =>
  runCommandLine(
    { LASTRO_HOME: join(root, 'unused'), BACKUP_STORE: store.url },
    () => Promise.reject(new Error('--into needs no database')),
    ['restore', '--into', folder, '--json'],
  );

describe('lastro restore --into', () => {
  it('creates a data folder from which PostgreSQL starts and replays the WAL', async () => {
    const home = join(root, 'second');
    const folder = join(home, 'postgres', 'data');
    const { exitCode, stdout } = await restoreInto(folder);
    expect(exitCode).toBe(0);
    expect(JSON.parse(stdout)).toEqual({
      backup: backup.id,
      timeline: 1,
      folder,
      missing: [],
      objectStore: expect.objectContaining({ folder: join(root, 'unused', 'store') }),
      restoredTo: expect.stringMatching(/^\d{4}-.*Z$/),
    });

    // The embedded server stands in for an external one.
    const password = join('postgres', 'password');
    await writeFile(join(home, password), await readFile(join(originalHome, password)), { mode: 0o600 });
    const restored = await startServer(home);
    onTestFinished(restored.stop);
    expect(await restored.acts()).toEqual(['after the base backup']);
  });

  it('fills an existing empty folder without replacing it, since it may be a mount point', async () => {
    const folder = join(root, 'empty');
    await mkdir(folder, { mode: 0o755 });
    const { ino } = await stat(folder);
    expect(await restoreInto(folder)).toMatchObject({ exitCode: 0 });
    expect(await stat(folder)).toMatchObject({ ino, mode: 0o40700 });
    expect(await readdir(folder)).toEqual(expect.arrayContaining(['PG_VERSION', 'recovery.signal']));
  });

  it('refuses a folder that is not empty, and leaves it unchanged', async () => {
    const folder = join(root, 'used');
    await mkdir(folder, { mode: 0o750 });
    await writeFile(join(folder, 'PG_VERSION'), 'another database');
    const { mode } = await stat(folder);
    expect(await restoreInto(folder)).toMatchObject({
      exitCode: 2,
      error: expect.stringContaining(`${folder} is not empty`),
    });
    expect(await readdir(folder)).toEqual(['PG_VERSION']);
    expect(await readFile(join(folder, 'PG_VERSION'), 'utf8')).toBe('another database');
    expect(await stat(folder)).toMatchObject({ mode });
  });

  it('a failed restore removes only the files that it created, so that it can be repeated', async () => {
    const volume = join(root, 'store', volumeKey(backup, 0));
    const bytes = await readFile(volume);
    await rm(volume);
    await writeFile(volume, bytes.subarray(0, bytes.length >> 1));
    const parent = join(root, 'failed');
    const existing = join(parent, 'existing');
    await mkdir(existing, { recursive: true, mode: homeMode() });
    for (const folder of [existing, join(parent, 'new')])
      expect(await restoreInto(folder)).toMatchObject({
        exitCode: 1,
        error: expect.stringContaining('cannot be read'),
      });
    await writeFile(volume, bytes);
    expect(await readdir(parent, { recursive: true })).toEqual(['existing']);
    expect(await restoreInto(existing)).toMatchObject({ exitCode: 0 });
  });
});
