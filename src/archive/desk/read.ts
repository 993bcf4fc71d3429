import type { Pool } from 'pg';
import { ExpectedError } from '../../platform/errors.ts';
import { type Db, type PreparedStatement, transaction } from '../../platform/postgres/pool.ts';
import { ObjectNotFoundError, type Store } from '../../platform/store/store.ts';
import {
  bodyOf,
  bodyTables,
  type CopyLocation,
  copiesKey,
  decisionTables,
  locationsSql,
  movedTables,
  unseal,
} from './copy.ts';

export type ArchivedOrderDeps = { readonly db: Pool; readonly store: Store };

/** Reads part of a batch's file. A missing or truncated file gives no bytes, from which no copy can be unsealed. */
export const readCopiesFile = async (
  store: Store,
  batchId: string,
  range?: { start: number; end: number },
): Promise<Buffer> => {
  try {
    return await (await store.get(copiesKey(batchId), range && { range })).bytes();
  } catch (error) {
    if (error instanceof ObjectNotFoundError || error instanceof RangeError) return Buffer.alloc(0);
    throw error;
  }
};

export type LoadedCopy = CopyLocation & { readonly copy: string };

/**
 * Loads the copies of those orders that are archived, with one request for each batch.
 * @throws ExpectedError if a file is missing or damaged
 */
export const loadCopies = async (
  db: Db,
  store: Store,
  orderKeys: readonly string[],
): Promise<LoadedCopy[]> => {
  const { rows } = await db.query<CopyLocation>(
    `${locationsSql} WHERE c.envelope_id = ANY ($1) AND c.archived_at IS NOT NULL`,
    [orderKeys],
  );

  const loaded: LoadedCopy[] = [];
  for (const [batchId, locations] of Map.groupBy(rows, ({ batchId }) => batchId)) {
    const start = Math.min(...locations.map(({ offset }) => offset));
    const end = Math.max(...locations.map(({ offset, length }) => offset + length));
    const bytes = await readCopiesFile(store, batchId, { start, end });

    for (const location of locations) {
      const copy = unseal(bytes, location, start);
      if (copy === null)
        throw new ExpectedError(
          `archived order ${location.orderKey} cannot be read: ${store.url}/${copiesKey(batchId)} is missing or damaged; restore that file from a backup or a replica`,
          1,
        );
      loaded.push({ ...location, copy });
    }
  }
  return loaded;
};

/** The value of the parameter that `storedRowsSql` reads. */
export const bodiesJson = (copies: readonly LoadedCopy[]): string =>
  JSON.stringify(copies.map(({ orderKey, copy }) => ({ id: orderKey, ...bodyOf(copy) })));

/** Common table expressions `stored_<table>`: the whole rows of the archived orders in the parameter `bodies`. */
export const storedRowsSql = (bodies: string): string => {
  const moved = movedTables.map(
    (table) => `stored_${table} AS MATERIALIZED (
      SELECT v.* FROM stored_bodies b, json_populate_recordset(NULL::${table}, b.${table}) v)`,
  );
  const decisions = Object.entries(decisionTables).map(
    ([table, key]) => `stored_${table} AS MATERIALIZED (
      SELECT whole.* FROM stored_bodies b, json_array_elements(b.${table}) j,
        LATERAL (SELECT t FROM ${table} t WHERE t.envelope_id = b.id
          AND ${key.map((column) => `t.${column} = (j->>'${column}')::int`).join(' AND ')} OFFSET 0) live,
        json_populate_record(live.t, j) whole)`,
  );

  return `stored_bodies AS MATERIALIZED (
      SELECT * FROM json_to_recordset(${bodies}::json) AS b (id text, ${bodyTables.map((table) => `${table} json`)})),
    ${[...moved, ...decisions].join(', ')}`;
};

/** Common table expressions that take the names of the tables, and of the view, whose rows the archive has moved. */
const wholeTablesSql = (bodies: string): string => {
  const tables = bodyTables.map(
    (table) => `${table} AS NOT MATERIALIZED (
      SELECT * FROM ${table} WHERE envelope_id NOT IN (SELECT id FROM stored_bodies) UNION ALL SELECT * FROM stored_${table})`,
  );

  return `${storedRowsSql(bodies)}, ${tables.join(', ')}, evidence_receipts AS NOT MATERIALIZED (
    SELECT envelope_id, parceiro, consulta, hash_sha256, corpo, endereco, r.recebida_em
    FROM evidencias e, unnest(e.recebida_em || e.repetida_em) AS r (recebida_em))`;
};

const withBodies = (db: Db, bodies: string): Db => ({
  query: (statement: string | PreparedStatement, given: unknown[] = []) => {
    const { text, values } = typeof statement === 'string' ? { text: statement, values: given } : statement;
    const rest = text.replace(/^\s*WITH\b/, ',');
    return db.query(`WITH ${wholeTablesSql(`$${values.length + 1}`)} ${rest}`, [...values, bodies]);
  },
});

/**
 * Runs `read` on one snapshot of the database, in which its SELECT statements see these orders whole, archived or not.
 * It changes nothing, so the orders stay archived.
 * @throws ExpectedError if an archive file is missing or damaged
 */
export const readWholeOrders = <Result>(
  { db, store }: ArchivedOrderDeps,
  orderKeys: readonly string[],
  read: (db: Db) => Promise<Result>,
): Promise<Result> =>
  transaction(db, async (tx) => {
    await tx.query('SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY; SET LOCAL jit = off');
    const copies = await loadCopies(tx, store, orderKeys);
    return read(copies.length > 0 ? withBodies(tx, bodiesJson(copies)) : tx);
  });
