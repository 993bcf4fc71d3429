import { randomBytes } from 'node:crypto';
import { mkdir, mkdtemp, rm, truncate } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished, vi } from 'vitest';
import { random } from '../../../sandbox/random.ts';
import { openMemoryStore } from '../../../test/services/servers/memory-store.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { openStore } from '../../platform/store/open-store.ts';
import type { Store } from '../../platform/store/store.ts';
import { keepCopying } from './continuous.ts';
import { writeCoverage } from './coverage.ts';
import { expireFiles } from './expiry.ts';
import { readIndex } from './file-index.ts';
import { largeFileBytes } from './packs.ts';
import { type RestoreFiles, restoreFiles } from './restore-files.ts';
import { copyStore } from './with-base-backup.ts';

const dayMs = 86_400_000;
const parquet = 'warehouse/banco/metas-0a1b2c3d/data/1.parquet';

const contentOf = async (store: Store): Promise<Record<string, string>> =>
  Object.fromEntries(
    await Array.fromAsync(store.list(''), async ({ key }) => [
      key,
      (await (await store.get(key)).bytes()).toString('latin1'),
    ]),
  );

const openSite = async () => {
  const scratch = await mkdtemp(join(tmpdir(), 'lastro-files-'));
  onTestFinished(() => rm(scratch, { recursive: true, force: true }));
  const root = join(scratch, 'store');
  await mkdir(root);
  const { store, close } = await openStore(pathToFileURL(root).href);
  const backup = { store: openMemoryStore().store, system: '7' };

  /** Copies and expires files as a base backup does. */
  const backUp = async ({ to = backup.store, daysLater = 0, expires = true } = {}) => {
    const target = { ...backup, store: to };
    const { index, copied } = await copyStore({ folder: { root, skipped: ['backup/'] }, backup: target });
    await writeCoverage(target, { until: new Date(), record: index.number, isContinuous: false });
    if (expires) await expireFiles(target, index, { root, now: Date.now() + daysLater * dayMs, keepDays: 7 });
    return copied;
  };

  const restoreInto = (url: string, request: Partial<RestoreFiles> = {}) =>
    restoreFiles(backup, { url, keepDays: 7, backups: [], time: new Date(0), notice: () => {}, ...request });
  const restored = async (request: Partial<RestoreFiles> = {}): Promise<Store> => {
    const url = pathToFileURL(await mkdtemp(join(scratch, 'restored-'))).href;
    await restoreInto(url, request);
    return (await openStore(url)).store;
  };
  return { root, store, close, backup, backUp, restoreInto, restored };
};

it('copies only what is new, and restores every file with its time', async () => {
  const { store, backUp, restored } = await openSite();
  await store.put('journal/head', 'one', { lastModified: new Date(1_700_000_000_123) });
  await store.put('empty', '');
  await store.put('mandates/documents/large', randomBytes(largeFileBytes + 1));
  expect(await backUp()).toMatchObject({ files: 3 });
  await store.put(parquet, 'rows');

  expect(await backUp()).toEqual({ files: 1, bytes: 4 });
  expect(await backUp()).toEqual({ files: 0, bytes: 0 });

  const copy = await restored();
  expect(await contentOf(copy)).toEqual(await contentOf(store));
  expect(await Array.fromAsync(copy.list('journal/'))).toEqual(await Array.fromAsync(store.list('journal/')));
});

it('a deleted file leaves the backup at once, and one that disappeared after the recovery window', async () => {
  const { root, store, backup, backUp, restored } = await openSite();
  for (const name of ['kept', 'erased', 'lost']) await store.put(name, `${name} person`);
  await backUp();
  await store.remove('erased');
  await rm(join(root, 'lost'));

  await backUp({ expires: false });
  expect(Object.keys(await contentOf(await restored())).sort()).toEqual(['kept', 'lost']);
  await backUp();
  expect(JSON.stringify(await contentOf(backup.store))).not.toContain('erased person');
  expect(await contentOf(await restored())).toEqual({ kept: 'kept person', lost: 'lost person' });

  await backUp({ daysLater: 8 });
  expect(JSON.stringify(await contentOf(backup.store))).not.toContain('lost person');
  expect(await contentOf(await restored())).toEqual({ kept: 'kept person' });
});

it("an old backup's tables keep their files until a newer backup is complete", async () => {
  const { store, backUp, restored } = await openSite();
  const archived = 'warehouse/ordens/ordens_arquivadas-0a1b2c3d/data/1.parquet';
  for (const key of [parquet, archived])
    await store.put(key, 'rows', { lastModified: new Date(Date.now() - 20 * dayMs) });
  await backUp();
  for (const key of [parquet, archived]) await store.remove(key);
  await backUp({ expires: false });

  const daysAgo = async (days: number) =>
    contentOf(await restored({ time: new Date(Date.now() - days * dayMs) }));
  expect(await daysAgo(10)).toEqual({ [parquet]: 'rows' });
  expect(await daysAgo(6)).toEqual({});
});

it("a table's file that is damaged in the store does not replace its copy", async () => {
  const { root, store, backUp, restored } = await openSite();
  await store.put(parquet, 'rows');
  await backUp();
  await truncate(join(root, parquet));
  await backUp();

  expect(await contentOf(await restored())).toEqual({ [parquet]: 'rows' });
});

it('a surviving store gets back only what it lost, and that of another installation nothing', async () => {
  const { root, store, backUp, restoreInto } = await openSite();
  for (const key of ['journal/head', 'kept', 'erased', 'lost']) await store.put(key, 'old');
  await backUp();
  await store.put('journal/head', 'newer');
  await store.remove('erased');
  await rm(join(root, 'lost'));

  expect(await restoreInto(store.url)).toMatchObject({ files: 1, asOf: null });
  expect(await contentOf(store)).toEqual({ 'journal/head': 'newer', kept: 'old', lost: 'old' });

  const other = await openSite();
  await other.store.put('journal/head', 'foreign');
  await other.backUp();
  await restoreInto(other.store.url);
  expect(await contentOf(other.store)).toEqual({ 'journal/head': 'foreign' });
});

it('a restore stops at a time whose files are not copied, and at a damaged copy, unless the loss is accepted', async () => {
  const { store, backup, backUp, restored } = await openSite();
  await store.put('file', 'content');
  await backUp();
  const later = new Date(Date.now() + 1_000);
  await expect(restored({ time: later })).rejects.toThrow(/copied only until .* Pass --at/);
  expect(await contentOf(await restored({ time: later, incomplete: true }))).toEqual({ file: 'content' });

  for await (const { key } of backup.store.list('backup/files/7/packs/'))
    await backup.store.put(key, 'CONTENT');
  await expect(restored()).rejects.toThrow('the copy of file cannot be read');
  expect(await contentOf(await restored({ incomplete: true }))).toEqual({});
});

it.each([1, 2, 3])(
  'a backup that dies at any write leaves the earlier or the newer state (seed %i)',
  async (seed) => {
    const { store, backup, backUp, restored } = await openSite();
    const { int } = random(seed);
    await backUp();
    let before = await contentOf(store);

    for (let round = 0; round < 12; round++) {
      for (let change = 0; change < 4; change++) {
        const key = `folder${int(0, 2)}/file${int(0, 3)}`;
        await (int(0, 2) === 0
          ? store.remove(key)
          : store.put(key, `${key} ${'.'.repeat(4 * round + change)}`));
      }
      const after = await contentOf(store);

      let writesLeft = int(0, 8);
      const alive = async (): Promise<void> => {
        if (writesLeft-- <= 0) throw new Error('killed');
      };
      const dying: Store = {
        ...backup.store,
        put: (...args) => alive().then(() => backup.store.put(...args)),
        remove: (key) => alive().then(() => backup.store.remove(key)),
      };
      const hasFinished = await backUp({ to: dying }).then(
        () => true,
        (error: Error) => (error.message === 'killed' ? false : Promise.reject(error)),
      );

      const found = await contentOf(await restored());
      expect(hasFinished ? [after] : [before, after]).toContainEqual(found);
      before = found;
    }
  },
);

it('the service copies each write before it returns, also beside base backups and after losing its backup', async () => {
  const { store, close, backup, backUp, restored } = await openSite();
  await store.put('journal/head', 'first');
  const stopping = new AbortController();
  const caughtUp = Promise.withResolvers<void>();
  const db = { query: async () => ({ rows: [{ now: new Date() }] }) } as unknown as Db;
  const notice = vi.fn();
  const service = keepCopying({
    db,
    url: store.url,
    backup,
    signal: stopping.signal,
    notice,
    onCaughtUp: caughtUp.resolve,
  });
  await caughtUp.promise;

  const backups = Array.fromAsync({ length: 5 }, () => backUp());
  for (let number = 0; number < 30; number++) {
    await store.put(`journal/segments/${number}`, 'entry');
    expect((await readIndex(backup)).files.has(`journal/segments/${number}`)).toBe(true);
  }
  await backups;
  await store.remove('journal/segments/0');
  await close();
  expect(await contentOf(await restored())).toEqual(await contentOf(store));

  for await (const { key } of backup.store.list('')) await backup.store.remove(key);
  await store.put('journal/head', 'last');
  stopping.abort();
  await service;
  expect(await contentOf(await restored())).toEqual(await contentOf(store));
  expect(notice).not.toHaveBeenCalled();
});

it('writers go on if the service cannot copy, and learn that their files have no copy', async () => {
  const { store, backup } = await openSite();
  await store.put('journal/head', 'first');
  expect(await store.untilBackedUp?.()).toBe(true);

  const full = { ...backup, store: { ...backup.store, put: () => Promise.reject(new Error('disk full')) } };
  const stopping = new AbortController();
  const failed = Promise.withResolvers<string>();
  const db = { query: async () => ({ rows: [{ now: new Date() }] }) } as unknown as Db;
  const service = keepCopying({
    db,
    url: store.url,
    backup: full,
    signal: stopping.signal,
    notice: failed.resolve,
    onCaughtUp: () => {},
  });

  expect(await failed.promise).toContain('disk full');
  await store.put('journal/head', 'second');
  expect(await store.untilBackedUp?.()).toBe(false);
  stopping.abort();
  await service;
});
