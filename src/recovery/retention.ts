import { mapSettled } from '../platform/concurrency.ts';
import { parseLsn } from '../platform/postgres/lsn.ts';
import type { Store } from '../platform/store/store.ts';
import {
  type BaseBackup,
  leadsTo,
  listBaseBackups,
  removeBaseBackup,
  removeIncomplete,
} from './base-backup.ts';
import { filesFolderOf } from './files/file-index.ts';
import { listWal, removeSegmentsBefore, type StoredWal } from './wal/archive.ts';
import { parseHistory, segmentOf } from './wal/segments.ts';

/**
 * The backups needed to restore any time since `since`: all later backups, and the last earlier backup if any
 * WAL is that recent. After a restore, that earlier backup may be on an abandoned timeline, so the last earlier backup whose WAL leads
 * to the newest backup's timeline is kept too.
 */
const keptBackups = (
  backups: readonly BaseBackup[],
  since: Date,
  { histories, ends }: StoredWal,
): BaseBackup[] => {
  const timeline = backups.at(-1)?.timeline ?? 1;
  const history = parseHistory(histories.get(timeline)?.text ?? '');
  const older = backups.filter(({ finishedAt }) => new Date(finishedAt) <= since);
  const isStreamed = [...ends.values()].some(({ writtenAt }) => writtenAt > since);
  const needed = isStreamed
    ? [older.at(-1), older.findLast((backup) => leadsTo(backup, timeline, history))]
    : [backups.at(-1)];
  return backups.filter((backup) => !older.includes(backup) || needed.includes(backup));
};

/**
 * Removes the base backups and WAL that are not needed to restore any time since `since`. The newest backup
 * is always kept.
 */
export const removeExpired = async (
  store: Store,
  system: string,
  since: Date,
): Promise<{ readonly backups: number; readonly segments: number }> => {
  const all = await listBaseBackups(store, system);
  const segmentBytes = all[0]?.segmentBytes;
  if (segmentBytes === undefined) return { backups: 0, segments: 0 };
  const kept = keptBackups(all, since, await listWal({ store, system, segmentBytes }));
  for (const backup of all) if (!kept.includes(backup)) await removeBaseBackup(store, backup);
  await removeIncomplete(store, { system, complete: kept, before: since });
  // After a point-in-time restore, newer backups can start at earlier WAL positions.
  const positions = kept.map(({ startLsn }) => parseLsn(startLsn)).sort((one, next) => (one < next ? -1 : 1));
  const first = segmentOf(positions[0] ?? 0n, segmentBytes);
  const timeline = Math.min(...kept.map((backup) => backup.timeline));
  const segments = await removeSegmentsBefore({ store, system, segmentBytes }, { timeline, number: first });
  return { backups: all.length - kept.length, segments };
};

/** Removes the copy of a folder store that has moved to a bucket, once no base backup goes with it. */
export const removeFormerFiles = async (store: Store, system: string): Promise<void> => {
  if ((await listBaseBackups(store, system)).every(({ files }) => files === undefined)) {
    await mapSettled(await Array.fromAsync(store.list(filesFolderOf(system))), 8, ({ key }) =>
      store.remove(key),
    );
  }
};
