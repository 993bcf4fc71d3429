import { mapSettled } from '../../platform/concurrency.ts';
import type { StoredObject } from '../../platform/store/store.ts';
import { formatTableName, parseTableName } from '../iceberg/catalog.ts';
import { commitTable } from '../iceberg/commit.ts';
import { keyOf, normalLocation, readManifest, readManifestList } from '../iceberg/io.ts';
import { describedFileKey } from '../iceberg/key-hash-files.ts';
import { manifestConcurrency } from '../iceberg/live-files.ts';
import type { ManifestFile } from '../iceberg/manifests/manifests.ts';
import type { Snapshot, TableMetadata } from '../iceberg/metadata.ts';
import { expiredRefs, withoutRefs } from '../iceberg/refs.ts';
import {
  type ExpireOptions,
  retainedSnapshots,
  statisticsFiles,
  withoutStaleStatistics,
  withSnapshots,
} from '../iceberg/retention.ts';
import type { Lake, Table } from '../iceberg/table.ts';
import { loadTable, locateTables } from '../iceberg/tables.ts';
import {
  clearReleased,
  deleteFiles,
  releasedFiles,
  releaseFiles,
  requireCurrentCatalog,
} from './expired-files.ts';

/**
 * The result of expiring snapshots. `files`: how many files were deleted. `retained`: how many unreferenced
 * files are kept in case of a database restore; absent if the lake keeps no files for restores.
 */
export type Expired = { readonly snapshots: number; readonly files: number; readonly retained?: number };

/**
 * Expires old snapshots, and deletes the files that no remaining snapshot refers to, at once or after the
 * recovery window. The current snapshot stays. Branches and tags follow their own retention settings, and are
 * removed once older than their `max-ref-age-ms`. Rows under a legal hold are copied first.
 *
 * A repeated commit id is recognised only while its snapshot exists, so keep snapshots for longer than any
 * job may take to retry.
 * @throws DatabaseBehindError
 * @throws Error as `removeSnapshots`
 */
export const expireSnapshots = async (lake: Lake, name: string, options: ExpireOptions): Promise<Expired> => {
  await requireCurrentCatalog(lake);
  const { metadata: searched } = await loadTable(lake, name);
  await lake.holds?.keep(name);
  // A concurrent commit may remove held rows after that search.
  const isUnsearched = (snapshot: Snapshot): boolean =>
    snapshot['snapshot-id'] === searched['current-snapshot-id'] ||
    snapshot['sequence-number'] > searched['last-sequence-number'];

  return removeSnapshots(lake, name, (metadata) => {
    const now = lake.clock();
    const expired = expiredRefs(metadata, now);
    const held = expired.length === 0 ? metadata : withoutRefs(metadata, expired);
    const unsearched = held.snapshots.filter(isUnsearched).map((snapshot) => snapshot['snapshot-id']);
    const next = withSnapshots(held, new Set([...retainedSnapshots(held, options, now), ...unsearched]));
    return next.snapshots.length === metadata.snapshots.length && expired.length === 0 ? null : next;
  });
};

/**
 * Commits metadata with fewer snapshots. Files that only the removed snapshots refer to are deleted or, if
 * the lake has a recovery window, recorded for `removeOrphans` to delete later. The metadata is committed
 * first: a crash in between leaves orphan files, never a table without its files.
 * @param build returns the metadata without the snapshots, or null if there are none to remove
 * @throws Error if another table shares this one's folder, and perhaps its files; nothing is changed then
 */
export const removeSnapshots = async (
  lake: Lake,
  name: string,
  build: (metadata: TableMetadata) => TableMetadata | null,
): Promise<Expired> => {
  const table = await loadTable(lake, name);
  if (!build(table.metadata)) return { snapshots: 0, files: 0 };
  await requireOwnFolder(lake, table.metadata, formatTableName(table.name));
  let gone: Snapshot[] = [];
  let before: TableMetadata | undefined;
  const done = await commitTable(lake, parseTableName(name), undefined, async ({ metadata }) => {
    const next = build(metadata);
    const kept = new Set(next?.snapshots.map((snapshot) => snapshot['snapshot-id']));
    gone = next ? metadata.snapshots.filter((snapshot) => !kept.has(snapshot['snapshot-id'])) : [];
    before = metadata;
    return next && withoutStaleStatistics(next);
  });
  if (gone.length === 0 || !before) return { snapshots: 0, files: 0 };
  const live = await liveKeys(lake, { ...done.entry, metadata: done.metadata });
  const locations = [...(await reachable(lake, before, gone, live)), ...statisticsFiles(before)];
  const folder = folderKey(lake, before);
  // Delete only files inside the table's folder. Files that another engine added from elsewhere belong to
  // whoever put them there.
  const keys = locations
    .flatMap((location) => keyOf(lake.store, location) ?? [])
    .filter((key) => key.startsWith(folder) && !live.has(key));
  if (!lake.recovery) {
    await deleteFiles(lake, folder, keys);
    return { snapshots: gone.length, files: keys.length };
  }
  await releaseFiles(lake, folder, keys);
  return { snapshots: gone.length, files: 0, retained: keys.length };
};

/**
 * Returns every file that the snapshots need: manifest lists, manifests, data files and delete files, except
 * those marked as deleted. A manifest shared by several snapshots is read once, and one whose key is in `known` is skipped.
 */
const reachable = async (
  lake: Lake,
  metadata: TableMetadata,
  snapshots: readonly Snapshot[],
  known: ReadonlySet<string> = new Set(),
): Promise<Set<string>> => {
  const found = new Set<string>();
  const manifests = new Map<string, ManifestFile>();
  for (const snapshot of snapshots) {
    found.add(normalLocation(snapshot['manifest-list']));
    for (const manifest of await readManifestList(lake.store, snapshot)) {
      if (!known.has(keyOf(lake.store, manifest.path) ?? '')) {
        manifests.set(manifest.path, manifest);
      }
    }
  }
  await mapSettled([...manifests.values()], manifestConcurrency, async (manifest) => {
    found.add(normalLocation(manifest.path));
    for (const entry of await readManifest(lake.store, metadata, manifest)) {
      if (entry.status !== 'deleted') found.add(normalLocation(entry.file.path));
    }
  });
  return found;
};

export type OrphanOptions = {
  /**
   * Minimum age of an orphan, in ms; newer files may belong to a commit in progress. It must exceed the
   * longest time between a job's first file and its commit. Default: three days; minimum: one hour.
   */
  readonly guardMs?: number;
  readonly dryRun?: boolean;
  /**
   * Scans only the metadata folder, which is much cheaper for a table with many data files. Default: the
   * whole table folder.
   */
  readonly folder?: 'metadata';
};

export type Orphans = {
  readonly files: number;
  readonly bytes: number;
  readonly keys: readonly string[];
  /**
   * The number of unreferenced files that are still kept in case of a database restore. Absent if the lake
   * keeps no files for restores.
   */
  readonly retained?: number;
};

const hour = 3_600_000;

/**
 * Removes the files in the table's folder that nothing refers to: those of expired snapshots, failed commits
 * and killed processes. If the lake has a recovery window, a file is first recorded as unreferenced, and
 * deleted only after that window.
 * @throws DatabaseBehindError
 * @throws Error as `listUnreferenced`
 */
export const removeOrphans = async (
  lake: Lake,
  name: string,
  options: OrphanOptions = {},
): Promise<Orphans> => {
  const guard = options.guardMs ?? 72 * hour;
  if (guard < hour) throw new Error(`expected a minimum file age of at least one hour, found ${guard} ms`);
  const youngest = lake.clock().getTime() - guard;
  const { folder, files, stale } = await listUnreferenced(lake, name, options.folder);
  const orphans = files.filter(
    ({ state, lastModified }) => state !== 'new' || lastModified.getTime() < youngest,
  );
  const due = lake.recovery ? orphans.filter(({ state }) => state === 'due') : orphans;
  const keys = due.map(({ key }) => key);
  if (!options.dryRun) {
    await clearReleased(lake, folder, stale);
    await releaseFiles(
      lake,
      folder,
      orphans.flatMap(({ key, state }) => (state === 'new' ? [key] : [])),
    );
    await deleteFiles(lake, folder, keys);
  }
  const bytes = due.reduce((sum, { size }) => sum + size, 0);
  return {
    files: due.length,
    bytes,
    keys,
    ...(lake.recovery ? { retained: orphans.length - due.length } : {}),
  };
};

/**
 * A file that its table no longer refers to, with its state. `new`: not yet recorded as unreferenced, so it
 * may belong to a commit in progress. `released`: recorded, and still kept in case of a database restore.
 * `due`: no longer needed for a restore.
 */
export type UnreferencedFile = StoredObject & { readonly state: 'new' | 'released' | 'due' };

/**
 * Lists the files in the table's folder that no remaining snapshot, metadata log entry or statistics entry
 * refers to. `stale` lists files that are recorded as unreferenced but are gone or in use again.
 *
 * The folder is listed before the metadata is loaded, so a file committed in between counts as live, and a
 * file written in between is not listed.
 * @throws DatabaseBehindError
 * @throws Error if any of the table's metadata cannot be read, or another table lies in the folder
 */
export const listUnreferenced = async (
  lake: Lake,
  name: string,
  subfolder?: 'metadata',
): Promise<{ folder: string; files: UnreferencedFile[]; stale: string[] }> => {
  await requireCurrentCatalog(lake);
  const { metadata: first } = await loadTable(lake, name);
  const folder = folderKey(lake, first);
  const prefix = `${folder}${subfolder ? `${subfolder}/` : ''}`;
  const released = await releasedFiles(lake, folder);
  const listed = await Array.fromAsync(lake.store.list(prefix));
  const table = await loadTable(lake, name);
  if (table.metadata['table-uuid'] !== first['table-uuid'])
    throw new Error(`${name} was replaced by another table`);
  await requireOwnFolder(lake, table.metadata, formatTableName(table.name));
  const live = await liveKeys(lake, table);
  const files = listed.flatMap((file): UnreferencedFile[] => {
    if (live.has(describedFileKey(folder, file.key))) return [];
    const record = released.get(file.key);
    released.delete(file.key);
    return [{ ...file, state: record ? (record.isDue ? 'due' : 'released') : 'new' }];
  });
  return { folder, files, stale: [...released.keys()].filter((key) => key.startsWith(prefix)) };
};

const folderKey = (lake: Lake, metadata: TableMetadata): string => {
  const key = keyOf(lake.store, metadata.location);
  if (key === null || key === '')
    throw new Error(`${metadata.location} is not a dedicated folder in ${lake.store.url}`);
  return `${key.replace(/\/+$/, '')}/`;
};

const liveKeys = async (
  lake: Lake,
  { metadata, metadataLocation }: Omit<Table, 'name'>,
): Promise<Set<string>> => {
  const locations = [
    metadataLocation,
    ...metadata['metadata-log'].map((entry) => entry['metadata-file']),
    ...statisticsFiles(metadata),
    ...(await reachable(lake, metadata, metadata.snapshots)),
    `${metadata.location}/metadata/version-hint.text`,
  ];
  return new Set(locations.flatMap((location) => keyOf(lake.store, location) ?? []));
};

const requireOwnFolder = async (lake: Lake, metadata: TableMetadata, own: string): Promise<void> => {
  const folder = folderKey(lake, metadata);
  for (const other of await locateTables(lake)) {
    const isInside = keyOf(lake.store, other.metadataLocation)?.startsWith(folder);
    // The caller's transaction may have dropped that table.
    if (isInside && formatTableName(other) !== own && (await lake.catalog.load(other))) {
      throw new Error(
        `table ${formatTableName(other)} is inside the folder of ${own} (${metadata.location}); its files cannot be distinguished from orphan files, so nothing was removed`,
      );
    }
  }
};

/**
 * Deletes the files of a table that `dropTable` returned or, if the lake has a recovery window, records them
 * for deletion after that window.
 * @throws Error if a table of the catalog lies in the folder, for example the same table registered again
 */
export const purgeDroppedTable = async (lake: Lake, dropped: Table): Promise<{ files: number }> => {
  await requireOwnFolder(lake, dropped.metadata, '');
  const folder = folderKey(lake, dropped.metadata);
  const keys = await Array.fromAsync(lake.store.list(folder), ({ key }) => key);
  await (lake.recovery ? releaseFiles : deleteFiles)(lake, folder, keys);
  return { files: keys.length };
};
