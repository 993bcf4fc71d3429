import { mapSettled } from '../../platform/concurrency.ts';
import { requireCurrentDatabase } from '../../platform/journal/state.ts';
import { keyOf } from '../iceberg/io.ts';
import type { Lake } from '../iceberg/table.ts';
import { locateTables } from '../iceberg/tables.ts';

// A file that no table refers to any more is "released": it is recorded with the current time, and deleted
// once the recovery window has passed. The records are in the catalog's database, so a restore rolls them
// back together with the catalog.

const keysAtOnce = 10_000;

/** @throws DatabaseBehindError if the catalog is older than the store, so that needed files would look unreferenced */
export const requireCurrentCatalog = async ({ recovery, store }: Lake): Promise<void> => {
  if (recovery) await requireCurrentDatabase({ db: recovery.db, store });
};

/** Records files in `folder` as unreferenced from now on, unless they already are. Deletes nothing. */
export const releaseFiles = async (lake: Lake, folder: string, keys: readonly string[]): Promise<void> => {
  await inGroups(folder, keys, async (names) =>
    lake.recovery?.db.query(
      `INSERT INTO lake_unreferenced_files (folder, name, since) SELECT $1, unnest($2::text[]), $3 ON CONFLICT DO NOTHING`,
      [folder, names, lake.clock()],
    ),
  );
};

/**
 * Returns the files in a folder that are recorded as unreferenced, each with whether its recovery window has
 * passed.
 */
export const releasedFiles = async (lake: Lake, folder: string): Promise<Map<string, { isDue: boolean }>> => {
  if (!lake.recovery) return new Map();
  const { rows } = await lake.recovery.db.query<{ name: string; isDue: boolean }>(
    'SELECT name, since < $2 AS "isDue" FROM lake_unreferenced_files WHERE folder = $1',
    [folder, new Date(lake.clock().getTime() - lake.recovery.windowMs)],
  );
  return new Map(rows.map(({ name, isDue }) => [`${folder}${name}`, { isDue }]));
};

/** Removes the records of files that no longer exist, or are referenced again. */
export const clearReleased = (lake: Lake, folder: string, keys: readonly string[]): Promise<void> =>
  inGroups(folder, keys, async (names) =>
    lake.recovery?.db.query('DELETE FROM lake_unreferenced_files WHERE folder = $1 AND name = ANY ($2)', [
      folder,
      names,
    ]),
  );

/**
 * Deletes files in `folder` now, without keeping them for a database restore.
 * @throws DatabaseBehindError
 */
export const deleteFiles = async (lake: Lake, folder: string, keys: readonly string[]): Promise<void> => {
  if (keys.length === 0) return;
  await requireCurrentCatalog(lake);
  await mapSettled(keys, 16, (key) => lake.store.remove(key));
  await clearReleased(lake, folder, keys);
};

const inGroups = async (
  folder: string,
  keys: readonly string[],
  work: (names: string[]) => Promise<unknown>,
): Promise<void> => {
  for (let at = 0; at < keys.length; at += keysAtOnce)
    await work(keys.slice(at, at + keysAtOnce).map((key) => key.slice(folder.length)));
};

const metadataKeys = async (lake: Lake): Promise<string[]> =>
  (await locateTables(lake)).flatMap(({ metadataLocation }) => keyOf(lake.store, metadataLocation) ?? []);

/**
 * Returns the folders of dropped tables: they have files recorded as unreferenced, but no table in the
 * catalog. Each comes with the time until which its files are kept for a database restore.
 */
export const droppedFolders = async (lake: Lake): Promise<{ folder: string; until: Date }[]> => {
  if (!lake.recovery) return [];
  const { db, windowMs } = lake.recovery;
  const { rows } = await db.query<{ folder: string; since: Date }>(
    'SELECT folder, max(since) AS since FROM lake_unreferenced_files GROUP BY folder ORDER BY folder',
  );
  const tables = await metadataKeys(lake);
  return rows
    .filter(({ folder }) => !tables.some((key) => key.startsWith(folder)))
    .map(({ folder, since }) => ({ folder, until: new Date(since.getTime() + windowMs) }));
};

/**
 * Deletes the files of dropped tables whose recovery window has passed, and returns how many were deleted.
 */
export const removeDroppedFiles = async (lake: Lake): Promise<number> => {
  let removed = 0;
  for (const { folder } of await droppedFolders(lake)) {
    const due = [...(await releasedFiles(lake, folder))].flatMap(([key, { isDue }]) => (isDue ? [key] : []));
    await deleteFiles(lake, folder, due);
    removed += due.length;
  }
  return removed;
};

/** Matches a table folder's name as `createTable` generates it. */
const tableFolder = /^warehouse\/[^/]+\/[^/]+-[0-9a-f]{8}\//;

/**
 * After a database restore, records as unreferenced the files of tables that were created after `since` and
 * are missing from the catalog, and returns their folders. The files are deleted after the recovery window,
 * like those of all other commits that the restore undid.
 */
export const releaseUndoneTables = async (
  lake: Lake,
  { since, except }: { readonly since: Date; readonly except: string },
): Promise<string[]> => {
  const known = new Set((await metadataKeys(lake)).map((key) => tableFolder.exec(key)?.[0]));
  const folders = new Map<string, string[]>();
  for await (const { key, lastModified } of lake.store.list('warehouse/')) {
    const folder = tableFolder.exec(key)?.[0];
    if (folder === undefined || known.has(folder) || folder.startsWith(except)) continue;
    if (lastModified < since) known.add(folder);
    const keys = folders.get(folder) ?? [];
    folders.set(folder, keys);
    keys.push(key);
  }
  const undone = [...folders].filter(([folder]) => !known.has(folder));
  for (const [folder, keys] of undone) await releaseFiles(lake, folder, keys);
  return undone.map(([folder]) => folder);
};

/**
 * After a database restore, restarts the recovery window of every unreferenced file, because the commits that
 * the restore undid may refer to it and could be restored in turn.
 */
export const restartRecoveryWindow = async (lake: Lake): Promise<void> => {
  await lake.recovery?.db.query('UPDATE lake_unreferenced_files SET since = $1 WHERE since < $1', [
    lake.clock(),
  ]);
};
