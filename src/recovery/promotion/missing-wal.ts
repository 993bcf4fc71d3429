import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { codeOf } from '../../shared/errors.ts';
import { listWal, readSegment, type TimelineEnd, type WalArchive } from '../wal/archive.ts';
import { openWalReader } from '../wal/records.ts';
import { parseHistory, planReplay, segmentName, segmentOf } from '../wal/segments.ts';
import type { Replica } from './replica.ts';

/** The WAL of the replica's timeline in the backup store. */
export type StoredTimeline = {
  readonly archive: WalArchive;
  readonly timeline: number;
  readonly end: TimelineEnd;
};

/** @throws Error if the store does not back up this timeline, or a later one has replaced it */
export const findStoredTimeline = async (archive: WalArchive, timeline: number): Promise<StoredTimeline> => {
  const { ends } = await listWal(archive);
  const end = ends.get(timeline);
  if (!end) {
    throw new Error(
      `${archive.store.url} has no WAL of this database's timeline ${timeline}; check BACKUP_STORE`,
    );
  }

  const [later] = [...ends].find(([id, { writtenAt }]) => id > timeline && writtenAt > end.writtenAt) ?? [];
  if (later !== undefined) {
    throw new Error(
      `the replica follows timeline ${timeline}, but a restored or promoted server has since written timeline ${later}, which \`lastro restore\` recovers`,
    );
  }
  return { archive, timeline, end };
};

const readIfPresent = (path: string): Promise<Buffer | undefined> =>
  readFile(path).catch((error: unknown) => {
    if (codeOf(error) !== 'ENOENT') throw error;
    return undefined;
  });

/**
 * Copies the stored WAL that the replica has not replayed into its `pg_wal`. The replica must not be streaming.
 * @returns the position of the last stored record, or undefined if the replica is already past it
 * @throws Error if that WAL is incomplete or damaged, or does not continue the replica's
 */
export const copyMissingWal = async (
  replica: Replica,
  { archive, timeline, end }: StoredTimeline,
  signal: AbortSignal,
): Promise<bigint | undefined> => {
  const { segmentBytes } = archive;
  const { replayed } = await replica.state();
  if (replayed >= end.lsn) return undefined;

  const wal = await listWal(archive);
  const history = parseHistory(wal.histories.get(timeline)?.text ?? '');
  const from = segmentOf(replayed, segmentBytes);
  const { segments, missing } = planReplay(wal.segments, { from, timeline, history, segmentBytes });
  if (missing) {
    throw new Error(
      `WAL segment ${segmentName(missing, segmentBytes)} is missing from ${archive.store.url}; \`lastro backup verify\` shows what a restore recovers`,
    );
  }

  const reader = openWalReader(archive);
  for (const segment of segments) {
    signal.throwIfAborted();
    const stored = await readSegment(archive, segment);
    reader.read(segment, stored);

    const file = join('pg_wal', segmentName(segment, segmentBytes));
    const local = await readIfPresent(join(replica.data, file));
    const isSameUpTo = (lsn: bigint): boolean => {
      const bytes = Math.max(0, Number(lsn - segment.number * BigInt(segmentBytes)));
      return local?.subarray(0, bytes).equals(stored.subarray(0, bytes)) ?? false;
    };
    if (local && !isSameUpTo(replayed)) {
      throw new Error(
        `the replica's ${file} differs from the stored one, so another server wrote these backups`,
      );
    }

    // The replica may have received more than the store. Its own file must then stay.
    if (!isSameUpTo(end.lsn)) await replica.write(file, stored);
  }
  return reader.end().lastRecord;
};
