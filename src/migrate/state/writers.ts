import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { type Endangered, withForeignRows } from './discard.ts';
import type { TargetObject } from './objects.ts';

// The target records the id of each transaction in which Lastro loaded rows or ran a file of ddl/. Every row has its writer's
// id as `xmin`, so one scan finds the rows of others, even after an interrupted run.

/** Records the current transaction as Lastro's. */
export const recordWriter = async (tx: Tx, migration: string): Promise<void> => {
  await tx.query(
    'INSERT INTO lastro_migrate.writers VALUES ($1, pg_current_xact_id()::xid::text) ON CONFLICT DO NOTHING',
    [migration],
  );
};

/** Records earlier transactions as if they had loaded their rows. */
export const acceptWriters = async (tx: Tx, migration: string, xids: readonly string[]): Promise<void> => {
  await tx.query('INSERT INTO lastro_migrate.writers SELECT $1, unnest($2::text[]) ON CONFLICT DO NOTHING', [
    migration,
    xids,
  ]);
};

/** The ids of the other transactions that wrote rows of a table, whose name is given as SQL. The one that created it does not count. */
export const unknownWriters = async (db: Db, migration: string, table: string): Promise<string[]> => {
  const { rows } = await db.query<{ xid: string }>(
    `SELECT writer::text AS xid FROM (SELECT DISTINCT xmin AS writer FROM ${table}) AS writers
     EXCEPT SELECT xid FROM lastro_migrate.writers WHERE migration = $1
     EXCEPT SELECT t.xmin::text FROM pg_type t, pg_identify_object('pg_class'::regclass, typrelid, 0) AS i
       JOIN lastro_migrate.objects o ON (migration, o.identity) = ($1, i.identity) AND file <> '' WHERE typrelid = $2::regclass`,
    [migration, table],
  );
  return rows.map(({ xid }) => xid);
};

/**
 * Locks the tables among these objects, and returns those with rows that no run would give again. That includes what a
 * transformation wrote in a table of ddl/.
 */
export const tablesWithOthersRows = async (
  tx: Tx,
  migration: string,
  objects: readonly TargetObject[],
): Promise<Endangered[]> => {
  const found: Endangered[] = [];

  for (const { identity } of objects.filter(({ type }) => type === 'table')) {
    await tx.query(`LOCK TABLE ${identity}`);
    if ((await unknownWriters(tx, migration, identity)).length > 0) {
      found.push(withForeignRows(identity));
    }
  }
  return found;
};
