import { execFile } from 'node:child_process';
import { mkdir, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { zstdCompressSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { eventually } from '../../test/services/builders/desk.ts';
import { processesNaming } from '../../test/services/servers/lastro-process.ts';
import { openMemoryStore } from '../../test/services/servers/memory-store.ts';
import type { Store } from '../platform/store/store.ts';
import { type BaseBackup, volumeKey } from './base-backup.ts';
import { unpackBackup } from './volumes.ts';

const content = Buffer.alloc(5_000, 'data');

/** A backup of one file. tar pads its archive to a multiple of 10,240 bytes. */
const backupIn = async (folder: string, volumesOf: (tar: Buffer) => Buffer[]) => {
  await writeFile(join(folder, 'file'), content);
  const { stdout: tar } = await promisify(execFile)('tar', ['-c', '-f', '-', '-C', folder, 'file'], {
    encoding: 'buffer',
  });
  const volumes = volumesOf(tar);
  const backup = { id: 'bkp_1', system: '7', volumes: volumes.length, bytes: tar.length } as BaseBackup;
  const { store } = openMemoryStore();
  for (const [at, bytes] of volumes.entries())
    await store.put(volumeKey(backup, at), zstdCompressSync(bytes));
  const data = join(folder, 'data');
  await mkdir(data);
  return { store, backup, data };
};

/** Whether a tar process is still running on the folder. */
const isUnpacking = async (data: string): Promise<boolean> => (await processesNaming(data)).length > 0;

it("unpacks a backup even if tar exits before the store's response has ended", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'lastro-volumes-'));
  const { store, backup, data } = await backupIn(folder.path, (tar) => [tar, Buffer.alloc(0)]);
  expect(backup.bytes % 10_240).toBe(0);
  const slow: Store = {
    ...store,
    get: async (key) => {
      if (key === volumeKey(backup, 1))
        await eventually("tar's exit", async () => !(await isUnpacking(data)) || undefined);
      return store.get(key);
    },
  };
  await unpackBackup(slow, backup, data);
  expect(await readFile(join(data, 'file'))).toEqual(content);
});

it('rejects a truncated backup that tar would accept', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'lastro-volumes-'));
  const { store, backup, data } = await backupIn(folder.path, (tar) => [tar.subarray(0, 5_632)]);
  await expect(unpackBackup(store, backup, data)).rejects.toThrow('it has 5632 bytes, expected 10240');
});

it("reports tar's error message if unpacking a backup fails", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'lastro-volumes-'));
  const { store, backup, data } = await backupIn(folder.path, (tar) => [tar]);
  await expect(unpackBackup(store, backup, join(data, 'absent'))).rejects.toThrow(
    /could not be written: tar/,
  );
});
