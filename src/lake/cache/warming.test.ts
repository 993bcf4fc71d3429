import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openMemoryStore } from '../../../test/services/servers/memory-store.ts';
import { openDiskSpace } from './disk-space.ts';
import { openWarming } from './warming.ts';
import { openWholeFiles } from './whole-files.ts';

const open = async () => {
  const folder = await mkdtemp(join(tmpdir(), 'lastro-cache-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const { store } = openMemoryStore();
  await store.put('a', 'content');

  const whole = openWholeFiles(store, await openDiskSpace(folder, 1e9));
  return { whole, warming: openWarming(whole, 1e9, new AbortController().signal) };
};

it('a medium file is awaited by a second or concurrent statement, but not by a lone one', async () => {
  const { warming } = await open();
  const files = [{ path: 'memory:/a', bytes: 200e6 }];
  expect(warming.isWorthWaiting(files, false)).toBe(false);
  expect(warming.isWorthWaiting(files, true)).toBe(true);

  warming.count(files);
  expect(warming.isWorthWaiting(files, false)).toBe(true);
});

it('a large file is never awaited, and is downloaded after one statement for each 100 MB', async () => {
  const { warming, whole } = await open();
  const file = { path: 'memory:/a', bytes: 800e6 };
  for (let statement = 0; statement < 7; statement++) warming.count([file]);
  expect(warming.isWorthWaiting([file], true)).toBe(false);
  expect(whole.neededBytes([])).toBe(0);

  warming.count([file]);
  await expect.poll(() => whole.isCached(file)).toBe(true);
});
