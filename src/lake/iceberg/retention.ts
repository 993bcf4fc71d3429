import type { Db } from '../../platform/postgres/pool.ts';
import type { Store } from '../../platform/store/store.ts';
import { keyOf, readMetadata } from './io.ts';
import { ancestry, formatMetadata, type TableMetadata } from './metadata.ts';
import { withoutSpentGcGuard } from './restored-files.ts';

/**
 * The catalog is in a database that can be restored to any time within `windowMs`. Every file that the catalog referred
 * to during that time must therefore still exist.
 */
export type RecoveryWindow = { readonly db: Db; readonly windowMs: number };

export type ExpireOptions = {
  /** Snapshots older than this may be expired. */
  readonly olderThan: Date;
  /** Number of newest snapshots on main to keep regardless of age. Default: 1. */
  readonly keepLast?: number;
  /** Counts a snapshot's age from when it was replaced, so that each change since `olderThan` can be undone. */
  readonly sinceReplaced?: boolean;
  /** Disregards the `min-snapshots-to-keep` and `max-snapshot-age-ms` of the main branch. */
  readonly ignoreMainRetention?: boolean;
};

/**
 * Maximum number of snapshots that a commit keeps. Every commit rewrites the whole list, so a longer one
 * would dominate its cost.
 */
const maxSnapshots = 500;

/**
 * Drops the oldest snapshots once there are more than 500, keeping the newest 250 and those that branches and
 * tags refer to. Their files are left to `removeOrphans`, because this commit may still be rolled back.
 */
export const withoutOldest = (metadata: TableMetadata, now: Date): TableMetadata => {
  if (metadata.snapshots.length <= maxSnapshots) return metadata;
  return withSnapshots(
    metadata,
    retainedSnapshots(metadata, { olderThan: now, keepLast: maxSnapshots / 2 }, now),
  );
};

/** Returns the metadata with only these snapshots, and only their snapshot log entries and statistics. */
export const withSnapshots = (metadata: TableMetadata, kept: ReadonlySet<string>): TableMetadata =>
  withoutSpentGcGuard(
    withoutStaleStatistics({
      ...metadata,
      snapshots: metadata.snapshots.filter((snapshot) => kept.has(snapshot['snapshot-id'])),
      'snapshot-log': keptLog(metadata, kept),
    }),
  );

/** Metadata keys for statistics files, which other engines write, for example Trino's `ANALYZE`. */
const statisticsKeys = ['statistics', 'partition-statistics'] as const;

type WithStatistics = TableMetadata & {
  [Key in (typeof statisticsKeys)[number]]?: { 'snapshot-id': unknown; 'statistics-path': string }[];
};

/** Locations of the statistics files that the metadata refers to. */
export const statisticsFiles = (metadata: WithStatistics): string[] =>
  statisticsKeys.flatMap((key) => (metadata[key] ?? []).map((entry) => entry['statistics-path']));

/** The metadata without the statistics of snapshots that it no longer has. */
export const withoutStaleStatistics = (metadata: WithStatistics): TableMetadata => {
  const ids = new Set(metadata.snapshots.map((snapshot) => snapshot['snapshot-id']));
  const next = { ...metadata };
  for (const key of statisticsKeys)
    if (next[key]) next[key] = next[key].filter((entry) => ids.has(String(entry['snapshot-id'])));
  return next;
};

/**
 * How many snapshots a superseded metadata file keeps when it is shortened, besides those that branches and
 * tags refer to.
 */
const retiredSnapshots = 20;

/**
 * Deletes or shortens a metadata file that no reader uses any more. If the lake has no recovery window, the
 * file is deleted. Otherwise it stays, since a restored catalog may point to it. Each file lists the table's
 * whole history, which for a streaming table would add up to gigabytes a day, so a long file is rewritten
 * with the same state and a short history.
 * @param current the table's present metadata, whose snapshot count shows whether the old file is long
 * without reading it
 */
export const retireMetadata = async (
  { store, recovery, clock }: { store: Store; recovery?: RecoveryWindow; clock: () => Date },
  location: string,
  current: TableMetadata,
): Promise<void> => {
  const key = keyOf(store, location);
  if (key === null) return;
  if (!recovery) return store.remove(key);
  // A `.gz` file is not rewritten: the new content would be plain JSON, and other engines would expect gzip.
  if (current.snapshots.length <= 3 * retiredSnapshots || key.includes('.gz')) return;
  const old = await readMetadata(store, location);
  const olderThan = new Date(old['last-updated-ms'] + 1);
  const kept = retainedSnapshots(old, { olderThan, keepLast: retiredSnapshots }, clock());
  await store.put(key, formatMetadata({ ...withSnapshots(old, kept), 'metadata-log': [] }));
};

/**
 * Returns the snapshot log's entries that follow the last removed snapshot, because a log with a gap would
 * give wrong time-travel results.
 */
const keptLog = (metadata: TableMetadata, kept: ReadonlySet<string>): TableMetadata['snapshot-log'] => {
  const log = metadata['snapshot-log'];
  return log.slice(log.findLastIndex((entry) => !kept.has(entry['snapshot-id'])) + 1);
};

/**
 * Grace period for superseded metadata files, which a reader or Glue may still point to. At most 25 are kept,
 * because each lists all the table's snapshots.
 */
const readable = { ms: 300_000, files: 25 };

/**
 * Returns how many of the oldest files in the metadata log are past their grace period. At least `minKept`
 * files are always kept.
 */
export const countRetirable = (log: TableMetadata['metadata-log'], minKept: number, now: Date): number => {
  const since = now.getTime() - readable.ms;
  // Each metadata file was current until the next one was written.
  const recent = log.findIndex((_, at) => (log[at + 1]?.['timestamp-ms'] ?? now.getTime()) > since);
  return Math.max(0, Math.min(log.length - minKept, Math.max(recent, log.length - readable.files)));
};

/** The ids of the snapshots to retain. */
export const retainedSnapshots = (
  metadata: TableMetadata,
  { olderThan, keepLast = 1, sinceReplaced = false, ignoreMainRetention = false }: ExpireOptions,
  now: Date,
): Set<string> => {
  const kept = new Set<string>();
  const current = metadata['current-snapshot-id'];
  const heads = new Map(Object.entries(metadata.refs).map(([name, ref]) => [name, ref]));
  if (current && (ignoreMainRetention || !heads.has('main')))
    heads.set('main', { 'snapshot-id': current, type: 'branch' });
  for (const [name, ref] of heads) {
    const line = ancestry(metadata, ref['snapshot-id']);
    if (ref.type === 'tag') {
      for (const snapshot of line.slice(0, 1)) kept.add(snapshot['snapshot-id']);
      continue;
    }
    const minKept = Math.max(1, ref['min-snapshots-to-keep'] ?? (name === 'main' ? keepLast : 1));
    const maxAge = ref['max-snapshot-age-ms'];
    const limit =
      maxAge === undefined ? olderThan.getTime() : Math.min(olderThan.getTime(), now.getTime() - maxAge);
    line.forEach((snapshot, at) => {
      const dated = (sinceReplaced && line[at - 1]) || snapshot;
      if (at < minKept || dated['timestamp-ms'] >= limit) kept.add(snapshot['snapshot-id']);
    });
  }
  // Keep recent snapshots even if no ref reaches them (after a rollback), because a reader may still be using
  // them.
  for (const snapshot of metadata.snapshots) {
    if (snapshot['timestamp-ms'] >= olderThan.getTime()) kept.add(snapshot['snapshot-id']);
  }
  return kept;
};
