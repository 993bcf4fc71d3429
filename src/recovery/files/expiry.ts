import { mapSettled } from '../../platform/concurrency.ts';
import { forgetRemovals } from '../../platform/store/backup-link.ts';
import type { StoredObject } from '../../platform/store/store.ts';
import {
  type CopiedFile,
  type FileBackup,
  type FileIndex,
  type Move,
  prepareRecord,
  pruneRecords,
  writeFullRecord,
} from './file-index.ts';
import { type Content, packKey, packSmallFiles, packsFolder, readFiles } from './packs.ts';

const dayMs = 86_400_000;

/** Packs below this size are merged, once there are more than `maxTinyPacks`. The service writes one for each copy. */
const tinyPackBytes = 256 * 1024;
const maxTinyPacks = 16;

/** The log of deletions is kept longer than this backup needs it, in case the store has a second, less frequent one. */
const removalLogDays = 36;

const listPacks = async (backup: FileBackup): Promise<Map<string, StoredObject>> => {
  const folder = packsFolder(backup);
  return new Map(
    await Array.fromAsync(
      backup.store.list(folder),
      (pack) => [pack.key.slice(folder.length), pack] as const,
    ),
  );
};

const recordMoves = async (backup: FileBackup, index: FileIndex, moves: readonly Move[]): Promise<void> => {
  if (moves.length === 0) {
    return;
  }

  const tryToRecord = await prepareRecord(backup, { moves });
  while (index.base > 0 && !(await tryToRecord(index)));
};

/** Removes from the index the files whose pack is missing or cut short, so that the next copy stores them again. */
export const forgetLostFiles = async (backup: FileBackup, index: FileIndex): Promise<void> => {
  const packs = await listPacks(backup);
  const lost = index.files
    .values()
    .filter(({ pack, offset, size }) => (packs.get(pack)?.size ?? -1) < offset + size);
  await recordMoves(
    backup,
    index,
    [...lost].map(({ key, pack }) => ({ key, from: pack })),
  );
};

/** Copies files into new packs. A damaged one is forgotten instead, so that the next copy stores it again. */
const repack = async (
  backup: FileBackup,
  files: readonly CopiedFile[],
  signal?: AbortSignal,
): Promise<Move[]> => {
  const copies = await packSmallFiles(backup, files, async (group) => {
    signal?.throwIfAborted();
    const contents: Content[] = [];
    await readFiles(backup, group, async (file, content) => {
      const bytes = Buffer.concat(await Array.fromAsync(content));
      contents.push({ file, bytes });
    });
    return contents;
  });

  const places = new Map(copies.map(({ key, pack, offset }) => [key, { pack, offset }]));
  return files.map(({ key, pack }) => ({ key, from: pack, to: places.get(key) }));
};

export type FileExpiry = {
  readonly root: string;
  readonly now: number;
  readonly keepDays: number;
  readonly signal?: AbortSignal | undefined;
};

/**
 * Deletes the copies that no restore needs, and returns their number. Call it only after a complete base backup.
 *
 * The store itself keeps every file for as long as a restored database may refer to it, so a file that Lastro has deleted
 * leaves the backup at once. One that has disappeared otherwise stays for the recovery window.
 */
export const expireFiles = async (
  backup: FileBackup,
  index: FileIndex,
  { root, now, keepDays, signal }: FileExpiry,
): Promise<number> => {
  const isExpired = ({ gone }: CopiedFile): boolean =>
    gone !== undefined && (gone.isRemoved || gone.at < now - keepDays * dayMs);
  const byPack = Map.groupBy(index.files.values(), ({ pack }) => pack);
  const packs = await listPacks(backup);

  const tiny = [...byPack.keys()].filter((pack) => (packs.get(pack)?.size ?? 0) < tinyPackBytes);
  const merged = new Set(tiny.length > maxTinyPacks ? tiny : []);
  const rewritten = [...byPack].flatMap(([pack, files]) => {
    const hasReplacedFiles = files.reduce((sum, { size }) => sum + size, 0) < (packs.get(pack)?.size ?? 0);
    return merged.has(pack) || hasReplacedFiles || files.some(isExpired) ? files : [];
  });

  const { expired = [], kept = [] } = Object.groupBy(rewritten, (file) =>
    isExpired(file) ? 'expired' : 'kept',
  );
  const drops = expired.map(({ key, pack }) => ({ key, from: pack }));
  await recordMoves(backup, index, [...drops, ...(await repack(backup, kept, signal))]);
  if (index.base === 0) {
    return 0;
  }

  if (expired.length > 0 || index.number - index.base > maxTinyPacks) {
    await writeFullRecord(backup, index);
  }
  await pruneRecords(backup, index.base);

  // A recent pack that the index never had may belong to a copy that is still running.
  const used = new Set(index.files.values().map(({ pack }) => pack));
  const unused = [...packs].filter(
    ([pack, { lastModified }]) =>
      !used.has(pack) && (byPack.has(pack) || lastModified.getTime() < now - dayMs),
  );
  await mapSettled(unused, 8, ([pack]) => backup.store.remove(packKey(backup, pack)));

  await forgetRemovals(root, now - removalLogDays * dayMs);
  return expired.length;
};
