import { allRows, type DuckSession, quoteName } from '../../../../platform/duckdb/session.ts';
import type { Db, Tx } from '../../../../platform/postgres/pool.ts';
import type { Pipeline } from '../../../definition/declaration.ts';
import { silverHash } from '../../../definition/fingerprints.ts';

/**
 * An index of the keys that each response deleted, by hash bucket of the key. It replaces the rows of
 * `pipeline_deletions` for the capture sets `setIds`.
 */
export type DeletionIndex = {
  readonly setIds: readonly string[];
  readonly captures: readonly {
    readonly setId: string;
    readonly captureId: string;
    readonly buckets: number[];
  }[];
};

/**
 * The deletion index lists responses by the hash bucket of each key that they delete. A truncate record
 * deletes every key, so it gets this special bucket.
 */
const everyKey = -1;

/** If a merge's keys fall into more hash buckets than this, every response that has a deletion is read. */
const maxBuckets = 100_000;

const bucketSql = (key: readonly string[]): string =>
  `('0x' || md5(concat_ws(chr(31), ${key.map((column) => `${quoteName(column)}::VARCHAR`).join(', ')}))[1:6])::INTEGER`;

/**
 * Returns, for each captured response, the hash buckets of the keys that it deletes. Key deletions come from
 * `selected`, and truncates from `typed`.
 */
export const findDeletions = async (
  { connection }: DuckSession,
  key: readonly string[],
  { selected, typed }: { readonly selected: string; readonly typed: string },
): Promise<DeletionIndex['captures']> => {
  const rows = await allRows(
    connection,
    `SELECT _set, captura_id, list(DISTINCT bucket) AS buckets FROM (
       SELECT _set, captura_id, ${bucketSql(key)} AS bucket FROM ${selected} WHERE _deletes
       UNION ALL SELECT _set, captura_id, ${everyKey} FROM ${typed} WHERE _outcome = 'truncate') GROUP BY ALL`,
  );
  return rows.map((row) => ({
    setId: String(row['_set']),
    captureId: String(row['captura_id']),
    buckets: row['buckets'] as number[],
  }));
};

/**
 * Returns the already merged responses that may have deleted a key of the incoming rows, and the merged
 * capture sets whose deletions are not indexed yet.
 */
export const deletingCaptures = async (
  { pool, session }: { readonly pool: Db; readonly session: DuckSession },
  pipeline: Pipeline,
  lines: string,
  key: readonly string[] = pipeline.silver.key,
): Promise<{ captureIds: string[]; unindexed: string[] }> => {
  const found = await allRows(
    session.connection,
    `SELECT DISTINCT ${bucketSql(key)} AS bucket FROM ${lines} LIMIT ${maxBuckets + 1}`,
  );
  const buckets = found.length > maxBuckets ? null : [everyKey, ...found.map(({ bucket }) => Number(bucket))];
  const captures = await pool.query<{ id: string }>(
    `SELECT DISTINCT capture_id AS id FROM pipeline_deletions JOIN pipeline_sets USING (set_id)
     WHERE pipeline = $1 AND state = 'merged' AND ($2::int[] IS NULL OR bucket = ANY ($2))`,
    [pipeline.name, buckets],
  );
  const sets = await pool.query<{ id: string }>(
    `SELECT set_id AS id FROM pipeline_sets WHERE pipeline = $1 AND state = 'merged' AND indexed_as IS DISTINCT FROM $2`,
    [pipeline.name, silverHash(pipeline)],
  );
  return { captureIds: captures.rows.map(({ id }) => id), unindexed: sets.rows.map(({ id }) => id) };
};

/** Stores the deletion index in `pipeline_deletions`, in the transaction that commits silver. */
export const indexDeletions = async (
  tx: Tx,
  pipeline: Pipeline,
  { setIds, captures }: DeletionIndex,
): Promise<void> => {
  await tx.query('DELETE FROM pipeline_deletions WHERE set_id = ANY ($1)', [setIds]);
  await tx.query(
    `INSERT INTO pipeline_deletions (set_id, capture_id, bucket)
     SELECT "setId", "captureId", unnest(buckets) FROM json_to_recordset($1) AS c ("setId" text, "captureId" text, buckets int[])
     WHERE "setId" = ANY ($2)`,
    [JSON.stringify(captures), setIds],
  );
  await tx.query('UPDATE pipeline_sets SET indexed_as = $2 WHERE set_id = ANY ($1)', [
    setIds,
    silverHash(pipeline),
  ]);
};
