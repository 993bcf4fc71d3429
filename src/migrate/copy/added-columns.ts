// A rebuild drops the columns that the files of transform/ added to copied tables. Others may have filled them since.

import type { Db } from '../../platform/postgres/pool.ts';
import type { TransformedTable } from '../state/certificate.ts';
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

const literal = /^(true|false|[\d.]+|'([^']|'')*'(::.+)?)$/is;

/** The qualified names of the columns among these parts. */
export const columnNames = (parts: readonly Part[]): string[] =>
  parts.flatMap(({ type, identity }) => (type === 'table column' ? identity : []));

/** Leaves out generated columns, which nobody can write. */
const writableColumns = async (db: Db, parts: readonly Part[]): Promise<AddedColumn[]> => {
  const names = columnNames(parts);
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

/** The quoted names of the columns that identify a row: the table's primary key, or else all that the files did not add. */
const keyOf = async (db: Db, table: string, parts: readonly Part[]): Promise<string[]> => {
  const { rows } = await db.query<{ name: string; isKey: boolean }>(
    `SELECT quote_ident(attname) AS name,
       EXISTS (SELECT FROM pg_index WHERE indrelid = attrelid AND indisprimary AND attnum = ANY (indkey)) AS "isKey"
     FROM pg_attribute, pg_identify_object('pg_class'::regclass, attrelid, attnum)
     WHERE attrelid = $1::regclass AND attnum > 0 AND NOT attisdropped AND identity <> ALL ($2)`,
    [table, columnNames(parts)],
  );

  const primary = rows.filter(({ isKey }) => isKey);
  return (primary.length > 0 ? primary : rows).map(({ name }) => name);
};

/** Hashes a column's values other than a constant default, each with the key of its row. */
const hashValues = (
  db: Db,
  { table, column, type, fallback }: AddedColumn,
  key: readonly string[],
): Promise<TransformedTable> => {
  // Any other default may have had another value when the row got it.
  const usual = fallback !== null && literal.test(fallback) ? `CAST(${fallback} AS ${type})::text` : 'NULL';
  const where = `${column}::text COLLATE "C" IS DISTINCT FROM ${usual}`;

  return hashTable(db, table, { columns: [...key, column], where });
};

/** Returns the qualified names of the columns that no longer have their earlier values. */
export type ValuesCheck = () => Promise<string[]>;

/** Locks the tables of the added columns, and notes the values that a rebuild must give again. */
export const watchAddedColumns = async (db: Db, parts: readonly Part[]): Promise<ValuesCheck> => {
  const baselines = await Array.fromAsync(await writableColumns(db, parts), async (added) => {
    await db.query(`LOCK TABLE ${added.table}`);
    const key = await keyOf(db, added.table, parts);
    return { identity: added.identity, key, before: await hashValues(db, added, key) };
  });

  return async () => {
    const columns = await writableColumns(db, parts);
    const changed: string[] = [];

    for (const { identity, key, before } of baselines.filter((each) => each.before.rows !== 0)) {
      const added = columns.find((each) => each.identity === identity);
      const after = added && (await hashValues(db, added, key));

      if (after?.rows !== before.rows || after.hash !== before.hash) {
        changed.push(identity);
      }
    }
    return changed;
  };
};
