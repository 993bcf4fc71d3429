import {
  deleteFiles,
  type ExpireOptions,
  expireSnapshots,
  type FencedDeps,
  jdbcCatalog,
  type Lake,
  listUnreferenced,
  parseTableName,
} from '../../lake/lake.ts';
import { type Journal, publishJournal } from '../../platform/journal/journal.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { receiptsOf } from '../journal/receipts.ts';
import { receiptsFolder, receiptsKey, storeReceipts } from '../receipts/stored-receipts.ts';
import { orderLookupTable, refreshOrderLookup } from '../table/lookup-index.ts';
import type { ArchivedRow } from '../table/parquet-reader.ts';
import { rowsOfFile } from '../table/reader.ts';
import { archivedOrdersTable, folderPrefixOf } from '../table/schema.ts';
import type { PurgeCopies } from './copies.ts';

// An erasure deletes replaced files at once, instead of keeping them for `BACKUP_KEEP_DAYS`. That is safe
// because a restored database does not use an earlier state of the archive: it rolls forward to the newest
// state in the journal, which is published before anything is deleted.

export type PurgeDeps = {
  readonly journal: Journal;
  /** Deletes the old S3 versions and the replicas of deleted objects. Absent if the store has neither. */
  readonly purgeCopies?: PurgeCopies | undefined;
};

/** @param folder the folder of the archive's table */
const archiveFolders = (folder: string): string[] => [
  folder,
  receiptsFolder,
  folderPrefixOf(orderLookupTable),
];

/** Deletes what earlier erasures left in a replica that has been listed in the settings since. */
export const purgeEarlierErasures = async (lake: Lake, db: Db, purgeCopies: PurgeCopies): Promise<void> => {
  const { rowCount } = await db.query('SELECT FROM archive_erasures LIMIT 1');
  if (rowCount === 0) {
    return;
  }

  const { folder } = await listUnreferenced(lake, archivedOrdersTable);
  await purgeCopies(archiveFolders(folder));
};

/** Maximum time from writing a commit's first Iceberg manifest to completing the commit. */
const commitMs = 6 * 3_600_000;

/**
 * Options that expire all Iceberg snapshots but the current one. They ignore snapshot age and the table's
 * retention, so that neither a writer's wrong clock nor another engine's setting preserves erased data.
 */
const allButCurrent: ExpireOptions = { olderThan: new Date(8.64e15), keepLast: 1, ignoreMainRetention: true };

/**
 * Deletes data files that the table does not reference and that contain a row matching `isErased`. They are
 * left by killed archive runs, or by commits that a database restore undid. A compaction that is still
 * writing such a file conflicts with the erasure anyway.
 */
export const purgeStrayFiles = async (
  { lake, journal }: PurgeDeps & { readonly lake: Lake },
  isErased: (row: ArchivedRow) => boolean,
): Promise<void> => {
  const { folder, files } = await listUnreferenced(lake, archivedOrdersTable);
  const holdsErased = async ({ key, size }: { key: string; size: number }): Promise<boolean> => {
    for await (const rows of rowsOfFile(lake.store, { path: `${lake.store.url}/${key}`, bytes: size }))
      if (rows.some((row) => typeof row.ordem_id === 'string' && isErased(row))) return true;
    return false;
  };
  const keys: string[] = [];
  for (const file of files)
    if (file.state === 'new' && file.key.endsWith('.parquet') && (await holdsErased(file)))
      keys.push(file.key);
  if (keys.length === 0) return;
  await publishJournal(journal);
  await deleteFiles(lake, folder, keys);
};

/**
 * Finishes committed erasures by deleting every copy of the erased data: older snapshots and their files, the
 * receipts files in the object store, the order lookup table, and the S3 versions and replicas of all these.
 * Safe to repeat.
 */
export const finishErasures = async (
  { journal, purgeCopies }: PurgeDeps,
  tools: FencedDeps,
): Promise<{ snapshots: number; versions: number }> => {
  const { lake, pool } = tools;
  const expired = await expireSnapshots(lake, archivedOrdersTable, allButCurrent);
  const { folder, files } = await listUnreferenced(lake, archivedOrdersTable);
  await publishJournal(journal);
  // Select the unreferenced files to delete. Iceberg manifests must go, since they hold the lowest and
  // highest client id of each data file. The JSON metadata files hold no personal data, and stay.
  const dead = files.filter(({ key, state, lastModified }) =>
    state === 'new'
      ? key.endsWith('.avro') && lastModified.getTime() < lake.clock().getTime() - commitMs
      : !key.endsWith('.json'),
  );
  await deleteFiles(
    lake,
    folder,
    dead.map(({ key }) => key),
  );
  await updateStoredReceipts(tools);
  await rebuildLookup(tools);
  const versions = (await purgeCopies?.(archiveFolders(folder))) ?? 0;
  await pool.query('UPDATE archive_erasures SET finished_at = clock_timestamp() WHERE finished_at IS NULL');
  await publishJournal(journal);
  return { snapshots: expired.snapshots, versions };
};

const updateStoredReceipts = async ({ lake: { store }, pool }: FencedDeps): Promise<void> => {
  const stored = Map.groupBy(await Array.fromAsync(store.list(receiptsFolder), ({ key }) => key), (key) =>
    key.split('/').at(-2),
  );
  const { rows } = await pool.query<{ batchId: string; erased: number }>(
    `SELECT batch_id AS "batchId", count(*)::int AS erased FROM archive_receipts WHERE outcome = 'erased' GROUP BY 1`,
  );
  for (const { batchId, erased } of rows)
    if (stored.get(batchId)?.some((key) => key < receiptsKey(batchId, erased)))
      await storeReceipts(store, batchId, await receiptsOf(pool, batchId));
};

/**
 * Removes the order lookup table from the catalog, even if its files are gone. Until it is rebuilt, reports
 * have to search more data files.
 */
export const dropLookup = async (db: Db): Promise<void> => {
  const catalog = jdbcCatalog({ db });
  const name = parseTableName(orderLookupTable);
  for (let from = await catalog.load(name); from; from = await catalog.load(name))
    await catalog.swap(name, { from, to: null });
};

/**
 * Drops and rebuilds the lookup table, which holds hashes of the person's ids. Also deletes the folders of
 * earlier lookup tables that a crash or restore left behind.
 */
const rebuildLookup = async (tools: FencedDeps): Promise<void> => {
  const { lake } = tools;
  const prefix = folderPrefixOf(orderLookupTable);
  // List the files before dropping the lookup table: right after the drop, an archive run for another
  // DynamoDB table may create a new lookup table, whose files must stay.
  const keys = await Array.fromAsync(lake.store.list(prefix), ({ key }) => key);
  await dropLookup(tools.pool);
  await deleteFiles(lake, prefix, keys);
  await refreshOrderLookup(tools);
};
