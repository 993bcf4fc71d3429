import { expect, it } from 'vitest';
import { openMemoryStore } from '../../test/services/servers/memory-store.ts';
import { newId } from '../shared/ids.ts';
import { isBackupDue } from './backup.ts';
import { type BaseBackup, listBaseBackups, volumeKey } from './base-backup.ts';
import { removeExpired } from './retention.ts';
import { putPart } from './wal/archive.ts';

const { store } = openMemoryStore(() => day(5));
const now = Date.now();
const day = (number: number): Date => new Date(now - (10 - number) * 86_400_000);

/** Stores a backup from the given day, or the remains of an incomplete one. */
const backupOf = async (number: number, isComplete = true): Promise<string> => {
  const backup: BaseBackup = {
    id: newId('bkp', day(number)),
    system: '7',
    timeline: 1,
    version: '18',
    startLsn: `0/${number}000000`,
    endLsn: `0/${number}000100`,
    segmentBytes: 16_777_216,
    startedAt: day(number).toISOString(),
    finishedAt: day(number).toISOString(),
    volumes: 1,
    bytes: 1,
  };
  await store.put(volumeKey(backup, 0), 'files');
  if (isComplete)
    await store.put(volumeKey(backup, 0).replace(/[^/]+$/, 'backup.json'), JSON.stringify(backup));
  return backup.id;
};

it('keeps the backups needed for the recovery window, and removes old incomplete ones', async () => {
  await backupOf(1);
  const last = await backupOf(2);
  await backupOf(3, false);
  const recent = await backupOf(5);
  const running = await backupOf(6, false);
  const part = { from: 0, to: 512, bytes: Buffer.alloc(512) };
  await putPart({ store, system: '7', segmentBytes: 16_777_216 }, { timeline: 1, number: 2n }, part);
  expect(await removeExpired(store, '7', day(4))).toEqual({ backups: 1, segments: 0 });
  const kept = (await Array.fromAsync(store.list('backup/base/'))).map(({ key }) => key.split('/').at(-2));
  expect([...new Set(kept)].sort()).toEqual([last, recent, running]);
});

it('reports a backup as due when the newest is older than the retention period', async () => {
  const archive = { store, system: '7' };
  expect(await isBackupDue(archive, 4)).toBe(true);
  expect(await isBackupDue(archive, 6)).toBe(false);
  expect(await isBackupDue({ ...archive, system: '8' }, 4)).toBe(false);
});

it('removes a backup from before the window if no WAL is that recent, but never the newest', async () => {
  const newest = await backupOf(7);
  await removeExpired(store, '7', day(9));
  expect(await listBaseBackups(store)).toMatchObject([{ id: newest }]);
});
