// A rebuild drops the columns that the files of transform/ added to copied tables. Others may have filled them since.

import type { Db } from '../../platform/postgres/pool.ts';
import type { Part } from '../state/transformation.ts';
import { hashTable } from './transformed-tables.ts';

type AddedColumn = {
  readonly identity: string;
  readonly table: string;
  readonly column: string;
  readonly type: string;
  /** Its default, as SQL. */
  readonly fallback: string | null;
};

/** A hash of each column's values other than a constant default, by the column's qualified name. */
export type ColumnValues = ReadonlyMap<string, string>;

const literal = /^(true|false|[\d.]+|'([^']|'')*'(::.+)?)$/is;

/** Leaves out generated columns, which nobody can write. */
const writableColumns = async (db: Db, parts: readonly Part[]): Promise<AddedColumn[]> => {
  const names = parts.flatMap(({ type, identity }) => (type === 'table column' ? identity : []));
  if (names.length === 0) {
    return [];
  }

  const { rows } = await db.query<AddedColumn>(
    `SELECT identity, (pg_identify_object('pg_class'::regclass, attrelid, 0)).identity AS table, quote_ident(attname) AS column,
       format_type(atttypid, atttypmod) AS type, pg_get_expr(adbin, adrelid) AS fallback
     FROM pg_attribute LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum),
       pg_identify_object('pg_class'::regclass, attrelid, attnum)
     WHERE attrelid >= 16384 AND attnum > 0 AND NOT attisdropped AND attgenerated = '' AND identity = ANY ($1)
     ORDER BY 2, attnum`,
    [names],
  );
  return rows;
};

/** Locks the tables of these columns, and hashes the columns that have any value but a constant default. */
export const addedValues = async (db: Db, parts: readonly Part[]): Promise<ColumnValues> => {
  const values = new Map<string, string>();

  for (const { identity, table, column, type, fallback } of await writableColumns(db, parts)) {
    // Any other default may have had another value when the row got it.
    const usual = fallback !== null && literal.test(fallback) ? `CAST(${fallback} AS ${type})::text` : 'NULL';
    const where = `${column}::text COLLATE "C" IS DISTINCT FROM ${usual}`;

    await db.query(`LOCK TABLE ${table}`);
    const { rows, hash } = await hashTable(db, table, { columns: [column], where });
    if (rows !== 0) {
      values.set(identity, `${rows} ${hash}`);
    }
  }
  return values;
};

/** Returns the columns that no longer have the values of `before`. */
export const changedColumns = async (
  db: Db,
  parts: readonly Part[],
  before: ColumnValues,
): Promise<string[]> => {
  const filled = parts.filter(({ identity }) => before.has(identity));
  const after = await addedValues(db, filled);

  return [...before].filter(([identity, hash]) => after.get(identity) !== hash).map(([identity]) => identity);
};
