import type { Db } from '../../src/platform/postgres/pool.ts';
import { nameSql, pathSql } from './storage.ts';

// SQL Server stores any number but 0 in a `bit` column as 1. The stand-in's `bit` is a smallint, so a trigger does that.

/** Drops a table's trigger, which would prevent its `bit` columns from being altered or dropped. */
export const dropBitTrigger = (db: Db, path: readonly string[]): Promise<unknown> =>
  db.query(`DROP TRIGGER IF EXISTS bits ON ${pathSql(path)}`);

/** Creates or replaces the trigger for the `bit` columns that the catalog lists for a table. */
export const createBitTrigger = async (db: Db, path: readonly string[]): Promise<void> => {
  const { rows } = await db.query<{ name: string }>(
    `SELECT attname AS name FROM pg_attribute JOIN sys.columns ON object_id = attrelid::integer AND column_id = attnum
     WHERE attrelid = $1::regclass AND declared = 'bit' AND attgenerated = ''`,
    [pathSql(path)],
  );
  if (rows.length === 0) return;

  const hasOtherNumber = rows.map(({ name }) => `new.${nameSql(name)} NOT IN (0, 1)`).join(' OR ');
  await db.query(
    `CREATE OR REPLACE TRIGGER bits BEFORE INSERT OR UPDATE ON ${pathSql(path)}
     FOR EACH ROW WHEN (${hasOtherNumber}) EXECUTE FUNCTION sys.store_bits()`,
  );
};
