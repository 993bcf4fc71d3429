import { ExpectedError } from '../platform/errors.ts';
import { parseLsn } from '../platform/postgres/lsn.ts';
import type { Store } from '../platform/store/store.ts';
import { codeOf } from '../shared/errors.ts';
import { type BaseBackup, leadsTo, listBaseBackups } from './base-backup.ts';
import type { ServerIdentity } from './server.ts';
import { systemsOf, systemText } from './systems.ts';
import { listWal, type StoredWal, type WalArchive } from './wal/archive.ts';
import { DamagedWalError, openWalReader } from './wal/records.ts';
import {
  type Branch,
  parseHistory,
  planReplay,
  type Replay,
  type Segment,
  segmentName,
  segmentOf,
} from './wal/segments.ts';
import { chooseTimeline, listTimelines, type Stored } from './wal/timelines.ts';

/** What to restore. */
export type RestoreTarget = {
  readonly store: Store;
  /** The time to restore to. Default: the end of the stored WAL. */
  readonly at?: Date | undefined;
  /** The database's system identifier, if the store has backups of several. */
  readonly system?: string | undefined;
  /** The timeline to restore. Default: the newest that had started at the time `at`. */
  readonly timeline?: number | undefined;
};

/** One timeline of one database in the backup store. */
export type BackupChain = {
  readonly archive: WalArchive;
  readonly wal: Stored;
  readonly timeline: number;
  readonly history: readonly Branch[];
  /** The base backups from which WAL replay can reach this timeline, oldest first. */
  readonly backups: readonly BaseBackup[];
};

/**
 * Finds the base backups and WAL for a restore target.
 * @param running the live server. If the store has its timeline, that is the default for `target.timeline`.
 * @throws ExpectedError if there is no backup, or the database or the timeline is ambiguous
 */
export const findChain = async (target: RestoreTarget, running?: ServerIdentity): Promise<BackupChain> => {
  const { store } = target;
  const all = await listBaseBackups(store, target.system);
  const newest = all.at(-1);
  if (!newest) throw new ExpectedError(`expected a backup in ${store.url}, found none; see lastro backup`, 1);
  const systems = systemsOf(all);
  if (systems.length > 1)
    throw new ExpectedError(
      `${store.url} has backups of several databases. Choose one with --system: ${systems.map(systemText).join(', ')}`,
    );
  const archive = { store, system: newest.system, segmentBytes: newest.segmentBytes };
  const wal = { ...(await listWal(archive)), backups: all };

  const own = listTimelines(wal).find(
    (each) => running?.system === archive.system && each.timeline === running.timeline,
  );
  const timeline = chooseTimeline(wal, { at: target.at, timeline: target.timeline ?? own?.timeline });
  const history = parseHistory(wal.histories.get(timeline)?.text ?? '');
  const backups = all.filter((backup) => leadsTo(backup, timeline, history));
  if (backups.length === 0)
    throw new ExpectedError(`no base backup in ${store.url} leads to timeline ${timeline}`, 1);
  return { archive, wal, timeline, history, backups };
};

/** The stored segments that follow a base backup. The backup itself contains the WAL up to its `endLsn`. */
export const segmentsAfter = (
  { wal, timeline, history }: Pick<BackupChain, 'timeline' | 'history'> & { readonly wal: StoredWal },
  { endLsn, segmentBytes }: BaseBackup,
): Replay => {
  const from = segmentOf(parseLsn(endLsn) - 1n, segmentBytes) + 1n;
  return planReplay(wal.segments, { from, timeline, history, segmentBytes });
};

/**
 * Like `segmentsAfter`, but the replay also ends in a partial segment that later ones follow, which is then `missing`.
 * A stream that resumes on a new replication slot leaves such a segment.
 */
export const unbrokenSegmentsAfter: typeof segmentsAfter = (chain, backup) => {
  const replay = segmentsAfter(chain, backup);
  const cut = replay.segments
    .slice(0, -1)
    .findIndex((segment) => chain.wal.partial.has(segmentName(segment, backup.segmentBytes)));

  return cut < 0 ? replay : { segments: replay.segments.slice(0, cut + 1), missing: replay.segments[cut] };
};

/**
 * Chooses the newest base backup before the time `at`, and the segments to replay on it.
 * @throws ExpectedError if all backups are later
 */
export const planRestore = (chain: BackupChain, at: Date | undefined): Replay & { backup: BaseBackup } => {
  const isBefore = ({ finishedAt }: BaseBackup): boolean => at === undefined || new Date(finishedAt) <= at;
  const backup = chain.backups.findLast(isBefore);
  if (!backup)
    throw new ExpectedError(
      `expected a backup from before ${at?.toISOString()}, but the oldest is from ${chain.backups[0]?.finishedAt}`,
      1,
    );
  const { segments, missing } = segmentsAfter(chain, backup);
  const next = chain.backups.find((one) => !isBefore(one));
  if (!next) return { backup, segments, missing };
  // PostgreSQL stops at the first commit after `at`. At the latest, that is the commit that records the next backup.
  const last = segmentOf(parseLsn(next.endLsn), next.segmentBytes) + 1n;
  return {
    backup,
    segments: segments.filter(({ number }) => number <= last),
    missing: missing && missing.number < last ? missing : undefined,
  };
};

/** @throws DamagedWalError if a segment is missing although later ones are stored */
export const requireNoGap = ({ store, segmentBytes }: WalArchive, { missing }: Replay): void => {
  if (missing)
    throw new DamagedWalError(
      `WAL segment ${segmentName(missing, segmentBytes)} is missing from ${store.url}`,
    );
};

/**
 * Returns the WAL position at which replay must stop, if any. If no WAL of the target timeline is stored yet,
 * the last segment is from its parent timeline and is valid only up to the branch point.
 */
export const branchLimit = ({ timeline, history }: BackupChain, { segments }: Replay): bigint | undefined => {
  const last = segments.at(-1)?.timeline;
  return last === timeline ? undefined : history.find(({ parent }) => parent === last)?.at;
};

/** Returns the time of the last commit in a replay's segments, if they have one that can be read. */
export const findLastCommit = async (
  chain: BackupChain,
  replay: Replay,
  read: (segment: Segment) => Promise<Buffer>,
): Promise<Date | undefined> => {
  for (let first = replay.segments.length - 1; first >= 0; first--) {
    const reader = openWalReader(chain.archive, branchLimit(chain, replay));
    try {
      // A commit record can continue in the next segment.
      for (const segment of replay.segments.slice(first, first + 2))
        reader.read(segment, await read(segment));
    } catch (error) {
      // `--incomplete` leaves out a damaged segment and all later ones.
      if (!(error instanceof DamagedWalError) && codeOf(error) !== 'ENOENT') throw error;
    }

    const { lastCommit } = reader.end();
    if (lastCommit) return lastCommit;
  }
  return undefined;
};
