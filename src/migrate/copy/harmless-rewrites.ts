// Adding a generated column rewrites a copied table, and so does converting its values. Only a conversion is a reason to load
// the table again after an edit, which would also discard what others wrote in its added columns. So the values are compared.

import type { Db } from '../../platform/postgres/pool.ts';
import { hashTable } from './transformed-tables.ts';

/** `type` has OIDs, because a type's name depends on the search path, which a file may set. */
type Column = { readonly name: string; readonly type: string };

/** Returns those of the rewritten tables whose earlier columns still have their types and values. */
export type RewriteCheck = (rewritten: readonly string[]) => Promise<string[]>;

const columnsOf = async (db: Db, table: string): Promise<Column[]> => {
  const { rows } = await db.query<Column>(
    `SELECT quote_ident(attname) AS name, concat(atttypid, ' ', atttypmod) AS type FROM pg_attribute
     WHERE attrelid = to_regclass($1) AND attnum > 0 AND NOT attisdropped ORDER BY attnum`,
    [table],
  );
  return rows;
};

const hashOf = async (db: Db, table: string, columns: readonly Column[]): Promise<string | null> => {
  const names = columns.map(({ name }) => name);
  return (await hashTable(db, table, { columns: names })).hash;
};

/** Hashes these tables before the files run. A rewrite of any other table counts as a change. */
export const watchRewrites = async (db: Db, tables: readonly string[]): Promise<RewriteCheck> => {
  const baselines = await Array.fromAsync(tables, async (table) => {
    const columns = await columnsOf(db, table);
    return { table, columns, hash: await hashOf(db, table, columns) };
  });

  return async (rewritten) => {
    const harmless: string[] = [];

    for (const { table, columns, hash } of baselines.filter((each) => rewritten.includes(each.table))) {
      const now = await columnsOf(db, table);
      const keepsColumns = columns.every(
        ({ name, type }, at) => now[at]?.name === name && now[at].type === type,
      );

      if (keepsColumns && hash !== null && hash === (await hashOf(db, table, columns))) {
        harmless.push(table);
      }
    }
    return harmless;
  };
};
