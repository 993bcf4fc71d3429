import { mapSettled } from '../concurrency.ts';
import { ExpectedError } from '../errors.ts';
import type { Db } from '../postgres/pool.ts';
import { ObjectNotFoundError, readText, type Store } from '../store/store.ts';

/** An installation's database, and the object store that holds its recovery journal. */
export type Stores = { readonly db: Db; readonly store: Store };

/**
 * Key of the journal's head: the object that holds the id of the newest segment (batch of entries) or
 * checkpoint.
 */
export const headKey = 'journal/head';
export const segmentFolder = 'journal/segments/';

/** Starts the id of a segment that expires, as in `recent/2026-12-18T02/jrn_…`. Other ids start with `jrn_`. */
export const recentPrefix = 'recent/';

/** The database is older than the object store, and has not been reconciled with it. */
export class DatabaseBehindError extends ExpectedError {
  constructor() {
    super(
      'the database is older than the object store, so nothing is archived, erased or deleted. If it was restored, run ' +
        '`lastro database restored --reason TEXT`; see docs/runbooks/database-behind.md',
      1,
    );
    this.name = 'DatabaseBehindError';
  }
}

/**
 * Whether a database restore was detected and `lastro database restored` has not yet reapplied the journal.
 * Queries only the database, not the object store.
 */
export const awaitsReconciliation = async (db: Db): Promise<boolean> => {
  const { rowCount } = await db.query('SELECT FROM recovery_state WHERE behind_since IS NOT NULL');
  return rowCount === 1;
};

/**
 * Records that the database is older than the object store, which blocks all deletion of data until
 * `completeReplay`.
 */
export const markBehind = async (db: Db): Promise<void> => {
  await db.query('UPDATE recovery_state SET behind_since = clock_timestamp() WHERE behind_since IS NULL');
};

/**
 * Reads the id of the newest journal segment or checkpoint from `journal/head`; undefined if nothing was
 * journalled yet.
 */
export const readHead = (store: Store): Promise<string | undefined> =>
  readText(store, headKey).then(
    (text) => text.trim(),
    (error: unknown) => {
      if (error instanceof ObjectNotFoundError) return undefined;
      throw error;
    },
  );

/**
 * Returns an error message if this store lacks the journal that the database has started: `OBJECT_STORE` is
 * wrong, or the store was lost. Entries published there would not be found after a restore.
 */
export const findForeignStore = async ({ db, store }: Stores): Promise<string | undefined> => {
  const { rows } = await db.query<{ url: string | null }>('SELECT journal_url AS url FROM recovery_state');
  const url = rows[0]?.url;
  if (!url || (await readHead(store)) !== undefined) return undefined;
  return `${store.url} has no journal, and this database last wrote its journal to ${url}; check OBJECT_STORE`;
};

const unknownAmong = async (db: Db, ids: readonly string[]): Promise<string[]> => {
  const { rows } = await db.query<{ id: string }>(
    `SELECT id FROM unnest($1::text[]) id WHERE NOT EXISTS (SELECT FROM journal_segments WHERE segment_id = id) ORDER BY id`,
    [ids],
  );
  return rows.map(({ id }) => id);
};

/**
 * The key prefixes of the expiring journal segments that the database may lack. A busy order desk writes one
 * or two segments a second, so only the hours since the database's own last segment are listed, with a margin
 * for clock skew between servers.
 */
const recentPrefixes = async (db: Db): Promise<string[]> => {
  const { rows } = await db.query<{ hour: string }>(
    `SELECT to_char(hour AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24') AS hour FROM generate_series(
       (SELECT max(created_at) FROM journal_segments) - interval '1 hour', now() + interval '2 hours', '1 hour') hour`,
  );
  return rows.length === 0 ? [recentPrefix] : rows.map(({ hour }) => `${recentPrefix}${hour}/`);
};

/** Ids of the journal's segments that the database has neither written nor applied. */
export const missingSegments = async ({ db, store }: Stores): Promise<string[]> => {
  const listed = await mapSettled(['jrn_', ...(await recentPrefixes(db))], 8, (prefix) =>
    Array.fromAsync(store.list(`${segmentFolder}${prefix}`), ({ key }) => key.slice(segmentFolder.length)),
  );
  return unknownAmong(db, listed.flat());
};

/**
 * Whether the database is older than the object store's journal; if so, that is recorded. An up-to-date
 * database is never reported as older, because a segment is committed to the database before it is uploaded,
 * and this reads the store first.
 * @param depth `head` reads only the `journal/head` pointer, in one request. `all` also lists the segments,
 * in case the pointer is lost or stale.
 */
export const isBehind = async (stores: Stores, depth: 'head' | 'all' = 'head'): Promise<boolean> => {
  const { db, store } = stores;
  if (await awaitsReconciliation(db)) return true;
  const isHeadUnknown = async (): Promise<boolean> => {
    const head = await readHead(store);
    return head !== undefined && (await unknownAmong(db, [head])).length > 0;
  };
  // Check twice: between the reads of the store and the database, another process may have updated
  // `journal/head` and deleted the checkpoint that it named.
  const isOlder =
    ((await isHeadUnknown()) && (await isHeadUnknown())) ||
    (depth === 'all' && (await missingSegments(stores)).length > 0);
  if (isOlder) await markBehind(db);
  return isOlder;
};

/**
 * Checks that the database is not older than the store. Call it before deleting anything.
 * @throws DatabaseBehindError
 */
export const requireCurrentDatabase = async (
  stores: Stores,
  depth: 'head' | 'all' = 'head',
): Promise<void> => {
  if (await isBehind(stores, depth)) throw new DatabaseBehindError();
};
