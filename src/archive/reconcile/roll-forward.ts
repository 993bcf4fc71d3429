import { z } from 'zod';
import {
  ancestry,
  checkTable,
  findTable,
  jdbcCatalog,
  type Lake,
  parseTableName,
  readMetadata,
} from '../../lake/lake.ts';
import { type Backlog, bodiesOf } from '../../platform/journal/replay.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { batchesAddedBy } from '../table/batch-removal.ts';
import { archivedOrdersTable, folderPrefixOf } from '../table/schema.ts';

const name = parseTableName(archivedOrdersTable);

/** Where the archive table's newest state was found; null if the state in the database was kept. */
export type RolledForward = 'journal' | 'metadata files' | null;

/**
 * Points the catalog at the archive table's newest committed state. Writes only to the database.
 * @param unknownBatches ids of signed batches that the database lacks
 */
export const rollTableForward = async (
  { lake, db }: { readonly lake: Lake; readonly db: Db },
  backlog: Backlog,
  unknownBatches: readonly string[],
): Promise<RolledForward> => {
  const newest = bodiesOf(backlog, 'archive.table').at(-1);
  // Search the metadata files only for batches that the database lacks. Batches that it records as unverified
  // are already in the archive table.
  const { rows: absent } = await db.query<{ id: string }>(
    'SELECT id FROM unnest($1::text[]) id WHERE NOT EXISTS (SELECT FROM archive_batches WHERE batch_id = id)',
    [unknownBatches],
  );
  const to = newest
    ? z.object({ metadata_location: z.string() }).parse(newest).metadata_location
    : await searchMetadata(
        lake,
        absent.map(({ id }) => id),
      );
  if (to === undefined) return null;
  // Use the JDBC catalog directly. The lake's configured catalog would publish the change to Glue, even from
  // a database copy restored for a recovery drill.
  const catalog = jdbcCatalog({ db });
  while ((await catalog.swap(name, { from: await catalog.load(name), to })) === 'conflict');
  return newest ? 'journal' : 'metadata files';
};

/**
 * Recovers commits of release 0.2.0, which had no journal. Finds the newest intact metadata file that
 * descends from the database's state and contains the newest signed batch. A failed commit's file either
 * lacks that batch or is superseded by a later file.
 */
const searchMetadata = async (lake: Lake, unknownBatches: readonly string[]): Promise<string | undefined> => {
  const current = await findTable(lake, archivedOrdersTable).catch(() => undefined);
  // Erasures in release 0.2.0 deleted all older snapshots, so a broken table has no ancestry to check.
  const isBroken =
    current === undefined || (current !== null && (await checkTable(lake, current)).problem !== null);
  if (unknownBatches.length === 0 && !isBroken) return undefined;
  const files = await Array.fromAsync(lake.store.list(folderPrefixOf(archivedOrdersTable)));
  const version = (key: string): number => Number(/\/(\d+)-[^/]*\.metadata\.json$/.exec(key)?.[1] ?? -1);
  // Never choose a metadata file older than the catalog's: it would look intact and hide the loss of a file.
  const own = version((await lake.catalog.load(name))?.metadataLocation ?? '');
  const candidates = files
    .filter(({ key }) => version(key) > own)
    .sort((one, next) => version(next.key) - version(one.key) || +next.lastModified - +one.lastModified);
  const base = isBroken ? undefined : current?.metadata['current-snapshot-id'];
  const newestBatch = unknownBatches.toSorted().at(-1);
  for (const { key } of candidates) {
    const metadataLocation = `${lake.store.url}/${key}`;
    const metadata = await readMetadata(lake.store, metadataLocation);
    const line = ancestry(metadata, metadata['current-snapshot-id']);
    const continues = !base || line.some((snapshot) => snapshot['snapshot-id'] === base);
    const isCut = Boolean(line.at(-1)?.['parent-snapshot-id']) && !base;
    const hasBatch =
      isCut || !newestBatch || line.flatMap(batchesAddedBy).some(({ batchId }) => batchId === newestBatch);
    if (
      continues &&
      hasBatch &&
      (await checkTable(lake, { name, metadata, metadataLocation })).problem === null
    )
      return metadataLocation;
  }
  return undefined;
};
