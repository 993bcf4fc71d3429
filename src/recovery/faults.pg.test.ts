// @module-tag slow
import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { openBackedUp, type Server, startReceiver, startServer } from '../../test/recovery/backed-up.ts';
import { runCommandLine } from '../../test/recovery/installation.ts';
import { eventually } from '../../test/services/builders/desk.ts';
import { checkRecovery } from '../entry/recovery/diagnose.ts';
import { parseConfig } from '../platform/config.ts';
import { silentLog } from '../platform/log.ts';
import { openMetrics } from '../platform/metrics.ts';
import { openDirectoryStore } from '../platform/store/directory.ts';
import type { Store } from '../platform/store/store.ts';
import { type BaseBackup, listBaseBackups, volumeKey } from './base-backup.ts';
import { appendRecord, readHolder } from './lease-store/records.ts';
import { restoreData, restoreHome } from './restore.ts';
import { findChain } from './restore-plan.ts';
import { watchBackups } from './summary/metrics.ts';
import { readBackupSummary } from './summary/summary.ts';

const opened = new AsyncDisposableStack();
let root: string;
let store: Store;
let server: Server;
let first: BaseBackup;

const envOf = ({ home }: Server) => ({ LASTRO_HOME: home, BACKUP_STORE: store.url });
const lastro = (on: Server, ...args: string[]) => runCommandLine(envOf(on), async () => on.db, args);

/** Commits a row, and streams the WAL until it is stored. */
const actAndCopy = async (on: Server, name: string): Promise<void> => {
  const receiver = startReceiver(store, envOf(on));
  opened.defer(receiver.stop);
  await on.act(name);
  await on.untilCopied();
  await receiver.stop();
};

beforeAll(async () => {
  ({ root, store, server } = await openBackedUp(opened));
  await actAndCopy(server, 'first');
  first = await eventually('a base backup', async () => (await listBaseBackups(store))[0]);
});
afterAll(() => opened.disposeAsync());

it('a restore falls back from a damaged base backup, which a drill, verify and doctor report', async () => {
  const newest: BaseBackup = JSON.parse((await lastro(server, 'backup', 'base', '--json')).stdout);
  const key = volumeKey(newest, 0);
  const intact = await readFile(join(root, 'store', key));
  await store.put(key, Buffer.from(intact).fill(7, intact.length >> 1, (intact.length >> 1) + 64));

  // The latest WAL is not stored yet, so falling back to the earlier backup would lose commits.
  await expect(restoreData({ store }, join(root, 'short'))).rejects.toThrow('--incomplete');

  await actAndCopy(server, 'after the damaged backup');
  const notice = vi.fn();
  const home = join(root, 'fallback');
  expect(await restoreHome({ store, notice }, home)).toMatchObject({ backup: { id: first.id } });
  expect(notice).toHaveBeenCalledWith(expect.stringContaining(`${newest.id} cannot be read`));
  const restored = await startServer(home);
  onTestFinished(restored.stop);
  expect(await restored.acts()).toEqual(await server.acts());

  const get: Store['get'] = (name) =>
    name === key ? Promise.reject(new Error('timed out')) : store.get(name);
  await expect(restoreData({ store: { ...store, get } }, join(root, 'outage'))).rejects.toThrow('timed out');

  expect(await lastro(server, 'drill')).toMatchObject({
    exitCode: 1,
    error: expect.stringContaining(`${newest.id} cannot be read`),
  });
  const config = parseConfig(envOf(server));
  expect(await lastro(server, 'backup', 'verify')).toMatchObject({ exitCode: 1 });
  expect((await checkRecovery(config)).found).toContain('damaged');

  await store.put(key, intact);
  expect(await lastro(server, 'backup', 'verify')).toMatchObject({ exitCode: 0 });
  expect(await checkRecovery(config)).toMatchObject({ status: 'ok' });
});

it('the WAL is streamed unless another region is known to hold the lease', async () => {
  const folder = join(root, 'lease');
  const lease = await openDirectoryStore(folder);
  const env = { ...envOf(server), AWS_REGION: 'here', REGION_LEASE: lease.url, REGION_LEASE_SECONDS: '3' };
  const giveTo = async (region: string) =>
    appendRecord(lease, await readHolder(lease), { region, data: region, alone: false });
  const start = () => {
    const started = startReceiver(store, env);
    onTestFinished(started.stop);
    return started;
  };
  const expectNoWrites = async (): Promise<void> => {
    await eventually('a notice', async () =>
      receiver.log.find((line) => line.includes('there holds the region lease')),
    );
    const before = (await findChain({ store })).wal.ends;
    await server.act('without the lease');
    await sleep(700);
    expect((await findChain({ store })).wal.ends).toEqual(before);
  };

  let receiver = start();
  await server.untilCopied();
  await giveTo('there');
  await expectNoWrites();
  expect(await runCommandLine(env, async () => server.db, ['backup', 'base'])).toMatchObject({
    exitCode: 1,
    error: expect.stringContaining('there holds the region lease'),
  });

  await receiver.stop();
  receiver = start();
  await expectNoWrites();
  await giveTo('here');
  await server.untilCopied();

  await receiver.stop();
  await rename(folder, `${folder}.away`);
  await writeFile(folder, 'not a folder');
  receiver = start();
  await server.act('without the lease store');
  await server.untilCopied();
  expect(receiver.log.join()).toContain('the region lease cannot be read');
});

it('`lastro backup` without AWS_REGION streams whichever region holds the lease, and warns', async () => {
  const lease = await openDirectoryStore(join(root, 'foreign-lease'));
  await appendRecord(lease, undefined, { region: 'us-east-1', data: 'us-east-1', alone: false });
  const env = { ...envOf(server), REGION_LEASE: lease.url };
  const stopping = new AbortController();
  onTestFinished(() => stopping.abort());

  const backup = runCommandLine(env, async () => server.db, ['backup'], stopping.signal);
  await server.act('without a region');
  await server.untilCopied();
  stopping.abort();

  expect((await backup).stderr).toContain('AWS_REGION is not set');
});

it("the backup's age keeps growing while the backups cannot be listed", async () => {
  const metrics = openMetrics('test');
  const read = watchBackups({ metrics, db: server.db, log: silentLog(), config: parseConfig(envOf(server)) });
  const age = async () =>
    (await metrics.getSingleMetric('lastro_backup_age_seconds')?.get())?.values[0]?.value;
  await read();
  const before = await age();

  const key = 'backup/base/1/bkp_1/backup.json';
  await store.put(key, 'unreadable');
  onTestFinished(() => rm(join(root, 'store', key)));
  const later = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 61_000);
  const summary = read();
  later.mockRestore();
  expect((await summary).problem).toContain('damaged');

  await sleep(5);
  expect(await age()).toBeGreaterThan(before ?? Number.NaN);
});

it("with two competing timelines, verify and the summary take the running server's, and a restore asks", async () => {
  const home = join(root, 'promoted');
  const { backup } = await restoreHome({ store }, home);
  const promoted = await startServer(home);
  onTestFinished(promoted.stop);
  expect(await lastro(promoted, 'backup', 'verify')).toMatchObject({ exitCode: 0 });

  await actAndCopy(promoted, 'on timeline 2');
  await actAndCopy(server, 'on timeline 1');
  await lastro(server, 'backup', 'base');

  expect(await lastro(promoted, 'backup', 'verify')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('of timeline 2.'),
    stderr: expect.stringContaining('--timeline 2'),
  });
  expect(await readBackupSummary(parseConfig(envOf(promoted)), promoted.db)).toMatchObject({
    problem: null,
    newestBackup: { id: backup.id },
  });
  expect(await lastro(promoted, 'restore', '--into', join(root, 'unused'))).toMatchObject({
    exitCode: 1,
    error: expect.stringContaining('--timeline'),
  });
});
