import { randomUUID } from 'node:crypto';
import { escapeLiteral } from 'pg';
import { ExpectedError } from '../../platform/errors.ts';
import type { Db, Tx } from '../../platform/postgres/pool.ts';
import type { Plan } from '../plan/plan-file.ts';
import { planCollations } from '../tsql/collations.ts';
import { quoted, quotedPath } from '../tsql/names.ts';
import { forgetDroppedParts, recordParts } from './parts.ts';

// The target records each object that a migration created or adopted by its OID, and puts a marker into its comment. The
// OID survives a new comment, and the marker survives a dump and restore.

/** An object of the target. `class`: its system catalog. `identity`: its qualified name, ready for SQL. */
export type TargetObject = {
  readonly class: string;
  readonly oid: number;
  /** The object type, such as `table`, `view` or `schema`. */
  readonly type: string;
  readonly identity: string;
};

/**
 * SQL for the objects that users can create and a rollback may drop. OIDs below 16384 belong to the system.
 */
const catalogs = `(
  SELECT tableoid, oid, xmin FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p', 'f', 'S', 'v', 'm') AND relpersistence <> 't'
  UNION ALL SELECT tableoid, oid, xmin FROM pg_namespace WHERE oid >= 16384 AND nspname NOT LIKE 'pg\\_%'
  UNION ALL SELECT tableoid, oid, xmin FROM pg_collation WHERE oid >= 16384
  UNION ALL SELECT tableoid, oid, xmin FROM pg_type WHERE oid >= 16384
  UNION ALL SELECT tableoid, oid, xmin FROM pg_operator WHERE oid >= 16384
  UNION ALL SELECT tableoid, oid, xmin FROM pg_ts_config WHERE oid >= 16384
  UNION ALL SELECT tableoid, oid, xmin FROM pg_ts_dict WHERE oid >= 16384
  UNION ALL SELECT tableoid, oid, xmin FROM pg_proc WHERE oid >= 16384) AS o (classid, oid, writer)`;

/**
 * Selects top-level objects, excluding parts of other objects such as an identity's sequence or an
 * extension's functions.
 */
export const objectsSql = `SELECT o.classid::regclass::text AS class, o.oid, i.type, i.identity
  FROM ${catalogs}, pg_identify_object(o.classid, o.oid, 0) AS i
  WHERE NOT EXISTS (SELECT FROM pg_depend d WHERE (d.classid, d.objid, d.objsubid) = (o.classid, o.oid, 0) AND deptype IN ('i', 'e'))
    AND coalesce(i.schema, '') NOT LIKE 'pg\\_temp%'`;

/**
 * Returns the objects that match a SQL condition on the alias `o`, whose columns are `classid`, `oid` and
 * `writer` (the catalog row's xmin).
 */
export const findObjects = async (db: Db, condition: string, values: unknown[]): Promise<TargetObject[]> =>
  (await db.query<TargetObject>(`${objectsSql} AND (${condition}) ORDER BY i.identity`, values)).rows;

/** The tables, sequences and views of a plan. */
export const relationsOf = ({ tables, sequences, views }: Plan): string[] =>
  [...tables, ...sequences, ...views].map(({ target }) => target);

/** Returns the names of the given relations that exist. */
export const existingRelations = async (db: Db, names: readonly string[]): Promise<string[]> => {
  const { rows } = await db.query<{ name: string }>(
    'SELECT name FROM unnest($1::text[], $2::text[]) AS given (name, path) WHERE to_regclass(path) IS NOT NULL',
    [names, names.map(quotedPath)],
  );
  return rows.map(({ name }) => name);
};

/** The tables of a plan that the target lacks. */
export const missingTables = async (db: Db, { tables }: Plan): Promise<string[]> => {
  const names = tables.map(({ target }) => target);
  const existing = await existingRelations(db, names);
  return names.filter((name) => !existing.includes(name));
};

const missingColumns = async (db: Db, { tables }: Plan): Promise<string[]> => {
  const planned = tables.flatMap((table) =>
    table.columns.map(({ target }) => ({
      owner: table.target,
      path: quotedPath(table.target),
      name: target,
    })),
  );
  const { rows } = await db.query<{ name: string }>(
    `SELECT owner || '.' || name AS name FROM json_to_recordset($1) AS planned (owner text, path text, name text)
     WHERE NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass(path) AND attname = planned.name::name)`,
    [JSON.stringify(planned)],
  );
  return rows.map(({ name }) => name);
};

/** @throws ExpectedError if the target lacks a table or a copied column of the plan */
export const requireTables = async (db: Db, plan: Plan): Promise<void> => {
  const missing = await missingTables(db, plan);
  if (missing.length > 0)
    throw new ExpectedError(
      `The target has no table ${missing.join(', ')}. If it was dropped, \`lastro migrate rollback\` and \`run\` copy everything again. ` +
        "Otherwise add it to the plan's ddl/. After a rename in plan.json, `lastro migrate plan --update` does that",
      1,
    );

  const columns = await missingColumns(db, plan);
  if (columns.length > 0) {
    throw new ExpectedError(
      `The target has no column ${columns.join(', ')}. Add it to the plan's ddl/, or to the target if it was dropped. After a rename in plan.json, run \`lastro migrate plan --update\``,
      1,
    );
  }
};

/** The relations that have these names now, with their partitions. */
export const relationsNamed = (db: Db, names: readonly string[]): Promise<TargetObject[]> =>
  findObjects(
    db,
    `o.classid = 'pg_class'::regclass AND o.oid IN (
       SELECT to_regclass(path)::oid FROM unnest($1::text[]) AS path
       UNION SELECT relid::oid FROM unnest($1::text[]) AS path, pg_partition_tree(to_regclass(path)))`,
    [names.map(quotedPath)],
  );

/** Returns the existing collations that are named like the plan's collations. */
export const collationsOf = (db: Db, { name }: Plan): Promise<TargetObject[]> =>
  findObjects(
    db,
    "o.classid = 'pg_collation'::regclass AND o.oid IN (SELECT to_regcollation(path)::oid FROM unnest($1::text[]) AS path)",
    [Object.keys(planCollations).map((collation) => `${quoted(name)}.${collation}`)],
  );

const markerPattern = /\s*\[lastro migrate [\da-f-]{36}\]/g;

export const withoutMarker = (comment: string): string => comment.replace(markerPattern, '');

/**
 * A SQL condition for catalog rows written by this transaction. A visible row whose writer is still in
 * progress cannot come from another session.
 */
export const isWrittenHere = `CASE WHEN age(o.writer) <= 0
  THEN pg_xact_status((pg_current_xact_id()::text::bigint - age(o.writer))::text::xid8) = 'in progress' END`;

/** The OIDs of the objects that are relations. */
export const relationOids = (objects: readonly TargetObject[]): number[] =>
  objects.flatMap((each) => (each.class === 'pg_class' ? each.oid : []));

/** The OIDs of the objects that this transaction has locked in one of these modes, including those that it has dropped. */
export const lockedOids = async (tx: Tx, modes: readonly string[]): Promise<Set<number>> => {
  const { rows } = await tx.query<{ oid: number }>(
    `SELECT coalesce(relation, objid) AS oid FROM pg_locks
     WHERE pid = pg_backend_pid() AND locktype IN ('relation', 'object') AND mode = ANY ($1)`,
    [modes],
  );
  return new Set(rows.map(({ oid }) => oid));
};

/** The `file` with which an adopted object is recorded. What a transformation creates has null. */
export const adoptedFile = '';

/**
 * Records objects, with their columns, indexes and other dependent parts, as owned by the migration, and
 * appends an ownership marker to each object's comment. For `file`, see `recordCreated`.
 */
export const recordOwned = async (
  tx: Tx,
  migration: string,
  objects: readonly TargetObject[],
  file: string | null = null,
): Promise<void> => {
  for (const { class: catalog, oid, type, identity } of objects) {
    const marker = `[lastro migrate ${randomUUID()}]`;
    const { rows } = await tx.query<{ comment: string | null }>(
      `WITH renamed AS (DELETE FROM lastro_migrate.objects WHERE (migration, class, oid) = ($1, $2, $4) AND identity <> $3)
       INSERT INTO lastro_migrate.objects VALUES ($1, $2, $3, $4, $5, $6)
       ON CONFLICT (migration, class, identity) DO UPDATE SET oid = excluded.oid, marker = excluded.marker, file = excluded.file
       RETURNING obj_description(oid, class::name) AS comment`,
      [migration, catalog, identity, oid, marker, file],
    );
    const comment = `${withoutMarker(rows[0]?.comment ?? '')} ${marker}`.trim();
    await tx.query(`COMMENT ON ${type} ${identity} IS ${escapeLiteral(comment)}`);
  }
  if (objects.length > 0)
    await recordParts(tx, migration, 'o.relation = ANY ($2::oid[])', [relationOids(objects)]);
};

/**
 * Runs `work` and records the objects that it creates. `file` is the SQL file that `work` runs, if that file
 * runs only once. The types of such a file are not recorded, and so outlast a rollback.
 */
export const recordCreated = async <Result>(
  tx: Tx,
  migration: string,
  work: () => Promise<Result>,
  file: string | null = null,
): Promise<{ result: Result; created: TargetObject[] }> => {
  const { rows } = await tx.query<{ oids: string | null }>(
    `SELECT array_agg(oid)::text AS oids, pg_current_xact_id() FROM ${catalogs}`,
  );
  const result = await work();
  const created = await findObjects(tx, `o.oid <> ALL ($1::oid[]) AND ${isWrittenHere}`, [
    rows[0]?.oids ?? '{}',
  ]);
  const recorded = created.filter((each) => file === null || each.class !== 'pg_type');

  await recordOwned(tx, migration, recorded, file);
  await recordParts(tx, migration, isWrittenHere);
  return { result, created: recorded };
};

/** Whether SQL may have a COMMENT statement. */
export const mayComment = ({ sql }: { readonly sql: string }): boolean => /\bcomment\s+on\b/i.test(sql);

/** Puts the ownership marker back into the comments that a COMMENT statement has replaced. */
export const restoreMarkers = async (tx: Tx, migration: string): Promise<void> => {
  const { rows } = await tx.query<{ sql: string }>(
    `SELECT format('COMMENT ON %s %s IS %L', i.type, i.identity, btrim(concat(comment, ' ', marker))) AS sql
     FROM lastro_migrate.objects o, pg_identify_object(o.class::regclass, o.oid, 0) AS i, obj_description(o.oid, o.class::name) AS comment
     WHERE migration = $1 AND i.identity = o.identity AND strpos(coalesce(comment, ''), marker) = 0
       AND (o.class, o.oid) IN (SELECT classoid::regclass::text, objoid FROM pg_description o WHERE ${isWrittenHere.replaceAll('o.writer', 'o.xmin')})`,
    [migration],
  );

  for (const { sql } of rows) {
    await tx.query(sql);
  }
};

export type Inventory = {
  /** The migration's objects that still exist in the target under their recorded names. */
  readonly owned: readonly TargetObject[];
  /** The subset of `owned` known to have been created by a file in `ddl/` or `views/`. */
  readonly fromFiles: readonly TargetObject[];
  /** The subset of `owned` known to have been taken over by `adopt`. Releases up to 0.9.0 did not record that. */
  readonly adopted: readonly TargetObject[];
  /** Recorded objects that were renamed, or whose name another object has now. `identity` is the recorded name. */
  readonly mismatches: readonly { readonly identity: string; readonly words: string }[];
};

/**
 * Compares the migration's recorded objects with the target's catalog. Dropped objects appear in neither
 * `owned` nor `mismatches`.
 */
export const inventoryOf = async (db: Db, migration: string): Promise<Inventory> => {
  const { rows: recorded } = await db.query<
    Omit<TargetObject, 'type'> & { marker: string; file: string | null }
  >(
    'SELECT class, identity, oid, marker, file FROM lastro_migrate.objects WHERE migration = $1 ORDER BY identity',
    [migration],
  );
  const { rows: present } = await db.query<TargetObject & { comment: string | null }>(
    `SELECT *, obj_description(oid, class::name) AS comment FROM (${objectsSql}) AS present`,
  );
  const byName = new Map(present.map((each) => [`${each.class} ${each.identity}`, each]));
  const byMarker = Map.groupBy(present, ({ comment }) => comment?.match(markerPattern)?.at(-1)?.trim());
  const owned: TargetObject[] = [];
  const mismatches: Inventory['mismatches'][number][] = [];
  for (const { class: catalog, identity, oid, marker } of recorded) {
    const named = byName.get(`${catalog} ${identity}`);
    const marked = byMarker.get(marker) ?? [];
    // A table restored next to its original has the same ownership marker in its comment, so the OID decides
    // between them.
    const own = marked.find((each) => each.oid === oid) ?? (named?.oid === oid ? named : marked[0]);
    if (named && own === named && (named.oid === oid || marked.length === 1)) owned.push(named);
    else if (own && own !== named)
      mismatches.push({ identity, words: `${identity} was renamed to ${own.identity}` });
    else if (named)
      mismatches.push({ identity, words: `${identity} is not the ${named.type} that it created` });
  }

  const files = new Map(recorded.map((each) => [`${each.class} ${each.identity}`, each.file]));
  const fileOf = (each: TargetObject) => files.get(`${each.class} ${each.identity}`);
  return {
    owned,
    fromFiles: owned.filter(fileOf),
    adopted: owned.filter((each) => fileOf(each) === adoptedFile),
    mismatches,
  };
};

/**
 * Removes dropped objects from the list of those that the migration owns, because another tool may recreate
 * them. Returns those that remain.
 */
export const forgetDropped = async (tx: Tx, migration: string): Promise<Inventory['owned']> => {
  const { owned } = await inventoryOf(tx, migration);
  await tx.query(
    "DELETE FROM lastro_migrate.objects WHERE migration = $1 AND class || ' ' || identity <> ALL ($2)",
    [migration, owned.map((each) => `${each.class} ${each.identity}`)],
  );
  await forgetDroppedParts(tx, migration);
  return owned;
};
