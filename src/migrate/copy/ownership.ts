import type { Db, Tx } from '../../platform/postgres/pool.ts';
import { quotedPath } from '../plan/names.ts';
import type { Plan } from '../plan/plan-file.ts';

// The target records which relations a migration created or adopted, as `schema.name`. Rollback removes no others.

/** The tables, sequences and views of a plan. */
export const relationsOf = ({ tables, sequences, views }: Plan): string[] =>
  [...tables, ...sequences, ...views].map(({ target }) => target);

/** Those of the relations that exist. */
export const existingRelations = async (db: Db, names: readonly string[]): Promise<string[]> => {
  const { rows } = await db.query<{ name: string }>(
    'SELECT name FROM unnest($1::text[], $2::text[]) AS given (name, path) WHERE to_regclass(path) IS NOT NULL',
    [names, names.map(quotedPath)],
  );
  return rows.map(({ name }) => name);
};

/**
 * The relations that the migration created or adopted. Also reads a target that no migration has opened.
 * Version 0.2 kept no list: there, a recorded file or range stands for all relations of the plan.
 */
export const ownedRelations = async (db: Db, plan: Plan): Promise<string[]> => {
  const records = await existingRelations(db, ['lastro_migrate.owned', 'lastro_migrate.files']);
  if (records.includes('lastro_migrate.owned')) {
    const { rows } = await db.query<{ relations: string[] }>(
      'SELECT relations FROM lastro_migrate.owned WHERE migration = $1',
      [plan.name],
    );
    if (rows[0]) return rows[0].relations;
  }
  if (records.length === 0) return [];
  const { rowCount } = await db.query(
    `SELECT FROM lastro_migrate.files WHERE migration = $1
     UNION ALL SELECT FROM lastro_migrate.ranges WHERE migration = $1 LIMIT 1`,
    [plan.name],
  );
  return rowCount === 0 ? [] : relationsOf(plan);
};

/** Adds relations to those of the migration. */
export const recordOwned = async (tx: Tx, migration: string, relations: readonly string[]): Promise<void> => {
  await tx.query(
    `INSERT INTO lastro_migrate.owned AS o VALUES ($1, $2) ON CONFLICT (migration)
     DO UPDATE SET relations = ARRAY(SELECT DISTINCT unnest(o.relations || excluded.relations))`,
    [migration, relations],
  );
};

/** Forgets the relations that were dropped: another tool may create them again. */
export const forgetDropped = async (tx: Tx, plan: Plan): Promise<void> => {
  const left = await existingRelations(tx, await ownedRelations(tx, plan));
  await tx.query('DELETE FROM lastro_migrate.owned WHERE migration = $1', [plan.name]);
  if (left.length > 0) await recordOwned(tx, plan.name, left);
};

const allRelations = `SELECT c.oid, nspname || '.' || relname AS name FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE relkind IN ('r', 'p', 'f', 'S', 'v', 'm') AND relpersistence <> 't'`;

/** Runs `work`, and records the relations that it creates. */
export const recordCreated = async (tx: Tx, migration: string, work: () => Promise<void>): Promise<void> => {
  const { rows: before } = await tx.query<{ name: string }>(allRelations);
  await work();
  // The lock tells them from relations that another session created meanwhile.
  const { rows } = await tx.query<{ name: string }>(
    `${allRelations} AND c.oid IN (SELECT relation FROM pg_locks WHERE pid = pg_backend_pid())`,
  );
  const known = new Set(before.map(({ name }) => name));
  await recordOwned(
    tx,
    migration,
    rows.flatMap(({ name }) => (known.has(name) ? [] : name)),
  );
};
