import { ExpectedError } from '../../platform/errors.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { relationOids, type TargetObject } from './objects.ts';
import { foreignParts, type Part } from './parts.ts';
import { runUnless } from './savepoint.ts';

type Objects = Readonly<Record<'dropped' | 'owned', readonly TargetObject[]>>;

/** Describes the objects that `DROP … CASCADE` of `dropped` would drop or change too, other than those that are `owned`. */
const foreignDependents = async (tx: Tx, { dropped, owned }: Objects): Promise<string[]> => {
  const { rows } = await tx.query<{ object: string }>(
    `WITH RECURSIVE own AS (SELECT class::regclass::oid, oid FROM json_to_recordset($2) AS o (class text, oid oid)),
     parts (class, oid, relation) AS (
       SELECT 'pg_class'::regclass::oid, indexrelid, indrelid FROM pg_index
       UNION ALL SELECT tableoid, oid, ev_class FROM pg_rewrite
       UNION ALL SELECT tableoid, oid, conrelid FROM pg_constraint
       UNION ALL SELECT tableoid, oid, adrelid FROM pg_attrdef
       UNION ALL SELECT tableoid, oid, tgrelid FROM pg_trigger
       UNION ALL SELECT tableoid, oid, polrelid FROM pg_policy
       UNION ALL SELECT tableoid, oid, prrelid FROM pg_publication_rel),
     -- Maps each dependency to its owning object. Row types, views, routines and column sequences are dropped with their dependency.
     edges AS (
       SELECT d.*, CASE WHEN p.oid IS NULL THEN classid ELSE 'pg_class'::regclass::oid END AS class, coalesce(p.relation, objid) AS whole,
         classid IN ('pg_rewrite'::regclass, 'pg_proc'::regclass) OR (classid = 'pg_type'::regclass AND deptype = 'i')
           OR (classid = 'pg_class'::regclass AND objid IN (SELECT seqrelid FROM pg_sequence)) AS follows
       FROM pg_depend d LEFT JOIN parts p ON (p.class, p.oid) = (classid, objid) WHERE refobjid >= 16384),
     dropped (class, oid) AS (
       SELECT class::regclass::oid, oid FROM json_to_recordset($1) AS o (class text, oid oid)
       UNION SELECT e.class, e.whole FROM dropped JOIN edges e ON (refclassid, refobjid) = (dropped.class, dropped.oid) WHERE follows)
     SELECT DISTINCT regexp_replace(pg_describe_object(classid, objid, objsubid), '^rule _RETURN on ', '') AS object
     FROM edges e JOIN dropped ON (refclassid, refobjid) = (dropped.class, dropped.oid)
     WHERE deptype = 'n' AND (e.class, e.whole) NOT IN (TABLE own)
     UNION SELECT pg_describe_object('pg_class'::regclass, inhrelid, 0) FROM pg_inherits JOIN dropped ON dropped.oid = inhparent
       WHERE ('pg_class'::regclass::oid, inhrelid) NOT IN (TABLE own)
     ORDER BY object`,
    [JSON.stringify(dropped), JSON.stringify(owned)],
  );
  return rows.map(({ object }) => object);
};

/** Objects that the migration does not own depend on those that it would drop. */
export class DependentsError extends ExpectedError {
  constructor(dependents: readonly (string | Part)[]) {
    const lines = dependents.map((each) =>
      typeof each === 'string' ? each : `${each.type} ${each.identity}`,
    );
    super(
      `Nothing was removed. These objects depend on the migration's, and are not part of the plan. Drop them first:\n  ${lines.join('\n  ')}`,
      1,
    );
  }
}

/** Drops a schema if it is empty. It may contain any kind of object, so the check is left to PostgreSQL's RESTRICT. */
export const dropIfEmpty = (tx: Tx, { identity }: TargetObject): Promise<unknown> =>
  runUnless(tx, `DROP SCHEMA ${identity} RESTRICT`, ['2BP01']);

/**
 * Drops objects of a migration, with those of its other objects that depend on them.
 * @throws DependentsError if that would drop anything that is not `owned`
 */
export const dropObjects = async (tx: Tx, migration: string, { dropped, owned }: Objects): Promise<void> => {
  if (dropped.length === 0) {
    return;
  }

  // Locks the relations, so that no new dependents can be created before the transaction ends. LOCK of a view would also lock
  // the tables that it reads, which may be another team's.
  for (const { type, identity } of dropped) {
    if (type === 'table') {
      await tx.query(`LOCK TABLE ${identity}`);
    } else if (type === 'view') {
      await tx.query(`ALTER VIEW IF EXISTS ${identity} RESET (security_barrier)`);
    }
  }

  const dependents = [
    ...(await foreignDependents(tx, { dropped, owned })),
    ...(await foreignParts(tx, migration, relationOids(dropped))),
  ];
  if (dependents.length > 0) {
    throw new DependentsError(dependents);
  }

  for (const { type, identity } of dropped) {
    await tx.query(`DROP ${type} IF EXISTS ${identity} CASCADE`);
  }
};
