import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { chunkByWeight } from '../chunk.ts';
import type { ListedFolder } from '../listing/listing.ts';
import { textAt } from '../listing/packed-strings.ts';
import { hashTexts } from '../parsing/content-hash.ts';
import { type Batch, enumerate, type IngestedObject, type IngestedObjects } from '../plan.ts';
import type { BatchReading } from '../reading/pool.ts';
import { fileStates } from '../reading/protocol.ts';
import type { TableRun } from '../runs.ts';

/** Returns a folder's full URL, which is the same whichever parent folder a run uses as its source. */
const folderUrl = (sourceUrl: string, path: string): string => `${sourceUrl}/${path}`;

/**
 * The names, versions and hashes of a folder's ingested objects, each list joined into one string: the
 * PostgreSQL driver parses arrays 50 times slower, and the server parses JSON 3 times slower. The separators
 * are safe: a name has no `/`, a version no line feed (an ETag is a header value), and a hash no comma.
 */
type FolderLists = { folder: string; names: string; versions: string; hashes: string };

/**
 * If a folder has more ingested objects than this, only the records of the currently listed ones are loaded.
 */
const maxLoadedWhole = 100_000;

/**
 * Loads the records of the objects that earlier runs ingested from the listed folders, keyed by folder. A
 * large folder may be listed only in part.
 */
export const loadIngested = async (
  db: Db,
  table: string,
  sourceUrl: string,
  listed: readonly ListedFolder[],
): Promise<ReadonlyMap<string, IngestedObjects>> => {
  const pieces = Map.groupBy(listed, ({ path }) => folderUrl(sourceUrl, path));
  const { rows: large } = await db.query<{ folder: string }>(
    `SELECT folder FROM consolidate_objects WHERE table_name = $1 AND folder = ANY ($2)
     GROUP BY folder HAVING sum(cardinality(names)) > $3`,
    [table, [...pieces.keys()], maxLoadedWhole],
  );
  const found: FolderLists[] = [];
  for (const { folder } of large) {
    const wanted = (pieces.get(folder) ?? []).flatMap(({ names, sizes }) =>
      Array.from(sizes, (_, at) => textAt(names, at)),
    );
    pieces.delete(folder);
    const { rows } = await db.query<FolderLists>(
      `SELECT folder, string_agg(name, '/') AS names, string_agg(version, chr(10)) AS versions, string_agg(hash, ',') AS hashes
       FROM consolidate_objects, unnest(names, versions, hashes) AS o (name, version, hash)
       WHERE table_name = $1 AND folder = $2 AND name IN (SELECT string_to_table($3, '/')) GROUP BY folder`,
      [table, folder, wanted.join('/')],
    );
    found.push(...rows);
  }
  const whole = await db.query<FolderLists>(
    `SELECT folder, array_to_string(names, '/') AS names, array_to_string(versions, chr(10)) AS versions,
            array_to_string(hashes, ',') AS hashes
     FROM consolidate_objects WHERE table_name = $1 AND folder = ANY ($2)`,
    [table, [...pieces.keys()]],
  );
  const taken = new Map<string, Map<string, IngestedObject>>();
  for (const { folder, ...lists } of [...found, ...whole.rows]) {
    const names = lists.names.split('/');
    const versions = lists.versions.split('\n');
    const hashes = lists.hashes.split(',');
    const path = folder.slice(sourceUrl.length + 1);
    const known = taken.get(path) ?? new Map<string, IngestedObject>();
    taken.set(path, known);
    names.forEach((name, index) => {
      const before = known.get(name) ?? { versions: [], hashes: [] };
      known.set(name, {
        versions: [...before.versions, versions[index] as string],
        hashes: [...before.hashes, hashes[index] as string],
      });
    });
  }
  return taken;
};

/**
 * Like `loadIngested`, but also with the content that former sources had under the same relative names. Only its hash
 * counts: a size and a time of modification prove nothing about a file in another place.
 */
export const loadIngestedOrMoved = async (
  db: Db,
  {
    table,
    sourceUrl,
    formerSources = [],
  }: { table: string; sourceUrl: string; formerSources?: readonly string[] | undefined },
  listed: readonly ListedFolder[],
): Promise<ReadonlyMap<string, IngestedObjects>> => {
  const own = await loadIngested(db, table, sourceUrl, listed);
  if (formerSources.length === 0) {
    return own;
  }

  const hasNewName = ({ path, names, sizes }: ListedFolder): boolean =>
    sizes.some((_, at) => !own.get(path)?.has(textAt(names, at)));
  const withNewNames = listed.filter(hasNewName);
  const all = new Map([...own].map(([path, objects]) => [path, new Map(objects)]));

  for (const former of withNewNames.length > 0 ? formerSources : []) {
    for (const [path, objects] of await loadIngested(db, table, former, withNewNames)) {
      const known = all.get(path) ?? new Map<string, IngestedObject>();
      all.set(path, known);
      for (const [name, { hashes }] of objects) {
        const before = known.get(name) ?? { versions: [], hashes: [] };
        known.set(name, { versions: before.versions, hashes: [...before.hashes, ...hashes] });
      }
    }
  }
  return all;
};

/** Returns those of the objects that an earlier run ingested from this source, rather than from a former one. */
export const ingestedHere = async (
  db: Db,
  table: string,
  sourceUrl: string,
  keys: readonly string[],
): Promise<string[]> => {
  const folders = new Set(keys.map((key) => folderUrl(sourceUrl, key.slice(0, key.lastIndexOf('/') + 1))));
  const { rows } = await db.query<{ key: string }>(
    `SELECT key FROM unnest($4::text[]) AS key WHERE $2 || key IN (
       SELECT folder || unnest(names) FROM consolidate_objects WHERE table_name = $1 AND folder = ANY ($3))`,
    [table, folderUrl(sourceUrl, ''), [...folders], keys],
  );
  return rows.map(({ key }) => key);
};

/** Returns the former sources that a run has recorded, for any process that writes one of its batches. */
export const formerSourcesOfRun = async (db: Db, runId: string): Promise<string[]> => {
  const { rows } = await db.query<{ sources: string[] | null }>(
    `SELECT details -> 'formerSources' AS sources FROM runs WHERE run_id = $1`,
    [runId],
  );
  return rows[0]?.sources ?? [];
};

/** Approximate max names per statement, to limit memory in the driver and the server. */
const namesAtOnce = 20_000;

/**
 * Records a batch's objects as ingested. An object overwritten with the same content gets its new version
 * recorded, so that it is not read again.
 */
export const storeIngested = async (
  tx: Tx,
  { table, source, runId }: TableRun,
  batch: number,
  { files }: Batch,
  { states, hashes }: Pick<BatchReading, 'states' | 'hashes'>,
): Promise<void> => {
  const indexesOf = new Map<string, number[]>();
  for (const [index, { folder }] of enumerate(files)) {
    if (states[index] === fileStates.unread) continue;
    const indexes = indexesOf.get(folder);
    if (indexes) indexes.push(index);
    else indexesOf.set(folder, [index]);
  }
  const hashText = hashTexts(hashes);
  const store = (folders: readonly [string, number[]][]) =>
    tx.query(
      `INSERT INTO consolidate_objects (table_name, folder, run_id, batch, names, versions, hashes)
       SELECT $1, folder, $2, $3, string_to_array(names, '/'), string_to_array(versions, chr(10)),
              string_to_array(hashes, ',')
       FROM unnest($4::text[], $5::text[], $6::text[], $7::text[]) AS e (folder, names, versions, hashes)`,
      [
        table,
        runId,
        batch,
        folders.map(([path]) => folderUrl(source, path)),
        folders.map(([, indexes]) => indexes.map((index) => files.at(index).name).join('/')),
        folders.map(([, indexes]) => indexes.map((index) => files.at(index).version).join('\n')),
        folders.map(([, indexes]) => indexes.map(hashText).join(',')),
      ],
    );
  for (const portion of chunkByWeight([...indexesOf], ([, indexes]) => indexes.length, namesAtOnce)) {
    await store(portion);
  }
};
