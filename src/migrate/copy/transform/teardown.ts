import pg from 'pg';
import { ExpectedError } from '../../../platform/errors.ts';
import type { Tx } from '../../../platform/postgres/pool.ts';
import { DependentsError, dropObjects } from '../../state/dependents.ts';
import { revokeTransformed, withholdingAccess } from '../../state/grants.ts';
import { relationOids, type TargetObject } from '../../state/objects.ts';
import { dropParts, foreignParts, locateParts, type Part } from '../../state/parts.ts';
import {
  type Displaced,
  dependentViews,
  displaceIndexes,
  displaceKey,
  type ForeignKey,
  keysTo,
} from './displaced.ts';
import { countRows } from './hashes.ts';
import type { Reach } from './others-work.ts';

// Undoes a transformation, so that its files find what they would find in a new target.

/** Explains why PostgreSQL refuses to drop or empty something: a dependent object, or a missing privilege. */
export const cannotUndo = (cause: unknown): never => {
  if (!(cause instanceof pg.DatabaseError && ['0A000', '2BP01', '42501'].includes(cause.code ?? ''))) {
    throw cause;
  }

  const remedy =
    cause.code === '42501'
      ? "The migration's role must own what transform/ creates, and needs all privileges on the other tables that it fills, and on their sequences"
      : `${cause.detail?.replace(/\.$/, '')}. Drop that first`;
  throw new ExpectedError(`The last transformation cannot be undone: ${cause.message}. ${remedy}`, 1, {
    cause,
  });
};

/**
 * Drops what the files added to tables that they did not create, with those of the `owned` objects that read an added column.
 * @throws ExpectedError if anything else depends on it
 */
export const dropAddedParts = async (
  tx: Tx,
  migration: string,
  parts: readonly Part[],
  owned: readonly TargetObject[],
): Promise<void> => {
  const located = await locateParts(tx, parts);
  const columns = located.filter(({ type }) => type === 'table column');
  await dropParts(
    tx,
    located.filter((part) => !columns.includes(part)),
  );
  if (columns.length === 0) {
    return;
  }

  const { rows: readers } = await tx.query<{ oid: number }>(
    `SELECT coalesce(ev_class, objid) AS oid FROM json_to_recordset($1) AS c (relation oid, number integer)
     JOIN pg_depend ON (refclassid, refobjid, refobjsubid, deptype) = ('pg_class'::regclass, relation, number, 'n')
     LEFT JOIN pg_rewrite r ON (r.tableoid, r.oid) = (classid, objid)`,
    [JSON.stringify(columns)],
  );
  const dropped = owned.filter(({ oid }) => readers.some((reader) => reader.oid === oid));
  await dropObjects(tx, migration, { dropped, owned });

  // A column takes its indexes and constraints with it, even without CASCADE.
  const tables = columns.map(({ relation }) => relation);
  const before = await foreignParts(tx, migration, tables);
  await dropParts(tx, columns);
  const after = await foreignParts(tx, migration, tables);

  const lost = before.filter(({ identity }) => !after.some((part) => part.identity === identity));
  if (lost.length > 0) {
    throw new DependentsError(lost);
  }
};

/**
 * Returns the tables to truncate with the filled ones, and the foreign keys that prevent that. An empty table that refers to
 * them is simply truncated too, because only its owner could drop its key.
 */
const truncation = async (
  tx: Tx,
  tables: readonly TargetObject[],
): Promise<{ tables: readonly TargetObject[]; keys: ForeignKey[] }> => {
  const keys = tables.length > 0 ? await keysTo(tx, tables) : [];
  const empty = new Map<number, TargetObject>();

  for (const { child } of keys) {
    await tx.query(`LOCK TABLE ${child.identity}`);
    if ((await countRows(tx, child.identity))?.rows === 0) {
      empty.set(child.oid, child);
    }
  }
  return empty.size === 0 ? { tables, keys } : truncation(tx, [...tables, ...empty.values()]);
};

/** Restarts the sequences that number only these tables. Those of the source and of ddl/ go on. */
const restartSequences = async (
  tx: Tx,
  migration: string,
  tables: readonly TargetObject[],
): Promise<void> => {
  // Unlike setval, ALTER SEQUENCE is undone if the run fails, but only the owner may run it.
  const { rows } = await tx.query<{ sql: string }>(
    `SELECT CASE WHEN pg_has_role(relowner, 'USAGE') THEN format('ALTER SEQUENCE %s RESTART', identity)
       ELSE format('SELECT setval(%s, %s, false)', s.oid, seqstart) END AS sql
     FROM pg_sequence JOIN pg_class s ON s.oid = seqrelid, pg_identify_object(s.tableoid, s.oid, 0)
     WHERE identity NOT IN (SELECT identity FROM lastro_migrate.objects WHERE migration = $1) AND (
       SELECT bool_and(coalesce(pg_partition_root(relation)::oid, relation) = ANY ($2)) FROM (
         SELECT refobjid FROM pg_depend WHERE (classid, objid, refclassid) = (s.tableoid, s.oid, s.tableoid)
         UNION SELECT adrelid FROM pg_depend JOIN pg_attrdef d ON (d.tableoid, d.oid) = (classid, objid)
           WHERE (refclassid, refobjid) = (s.tableoid, s.oid)) AS users (relation))`,
    [migration, relationOids(tables)],
  );

  for (const { sql } of rows) {
    await tx.query(sql);
  }
};

/** Empties the filled tables and restarts their sequences. Returns the foreign keys of others that it had to drop. */
export const emptyFilled = async (
  tx: Tx,
  migration: string,
  filled: readonly TargetObject[],
): Promise<Displaced[]> => {
  if (filled.length === 0) {
    return [];
  }

  const { tables, keys } = await truncation(tx, filled);
  const displaced = await Array.fromAsync(keys, (key) => displaceKey(tx, key));
  await tx.query(`TRUNCATE ${tables.map(({ identity }) => identity).join(', ')}`);
  await restartSequences(tx, migration, filled);
  return displaced;
};

/** Drops the schemas that nothing depends on. One with an object or with default privileges stays. */
const dropUnusedSchemas = async (tx: Tx, schemas: readonly TargetObject[]): Promise<void> => {
  for (const { oid, identity } of schemas) {
    const { rowCount } = await tx.query(
      "SELECT FROM pg_depend WHERE refclassid = 'pg_namespace'::regclass AND refobjid = $1 LIMIT 1",
      [oid],
    );
    if (rowCount === 0) {
      await tx.query(`DROP SCHEMA ${identity}`);
    }
  }
};

/**
 * Drops what the files created or added, revokes what they granted, and empties the tables that they filled. Returns the
 * objects of others that must be created again, in that order.
 * @throws ExpectedError if anything else of others would be lost
 */
export const tearDown = async (
  tx: Tx,
  migration: string,
  parts: readonly Part[],
  { objects, filled }: Reach,
): Promise<Displaced[]> => {
  const schemas = objects.filter(({ type }) => type === 'schema');
  const dropped = objects.filter((object) => !schemas.includes(object));

  const displaced = await withholdingAccess(tx, migration, async () => {
    const views = await dependentViews(tx, dropped);
    const owned = [...dropped, ...views];
    await dropAddedParts(tx, migration, parts, owned);

    const keys = await Array.fromAsync(await keysTo(tx, dropped), (key) => displaceKey(tx, key));
    const indexes = await displaceIndexes(tx, migration, dropped);
    await dropObjects(tx, migration, { dropped, owned });
    await dropUnusedSchemas(tx, schemas);
    return [...indexes, ...keys, ...views];
  });

  await revokeTransformed(tx, migration);
  return [...displaced, ...(await emptyFilled(tx, migration, filled))];
};
