import type { Db, Tx } from '../../platform/postgres/pool.ts';

// PostgreSQL drops a relation's columns, indexes, constraints, triggers, policies, rules, statistics and
// owned sequences with it, even without CASCADE. The target records which of these parts the migration owns.
// It identifies them by name, because a load recreates constraints.

/** A column, index, constraint or trigger, as `pg_identify_object` names it. */
export type Part = { readonly type: string; readonly identity: string };

/**
 * SQL that lists the columns, indexes, constraints and other parts of all relations. It excludes those that
 * PostgreSQL creates implicitly, such as a key's index or a key's copy in a partition.
 */
const rawParts = `(
  SELECT 'pg_class'::regclass::oid, attrelid, attnum::integer, attrelid, a.xmin, 'column ' || attname,
      concat_ws(' ', atttypid, atttypmod, attcollation, attnotnull, attidentity, (SELECT oid FROM pg_attrdef WHERE (adrelid, adnum) = (attrelid, attnum)))
    FROM pg_attribute a JOIN pg_class c ON c.oid = attrelid WHERE attnum > 0 AND NOT attisdropped AND attislocal AND relkind IN ('r', 'p')
  UNION ALL SELECT c.tableoid, c.oid, 0, indrelid, c.xmin, 'index ' || relname, concat_ws(' ', indkey, indisunique)
    FROM pg_index JOIN pg_class c ON c.oid = indexrelid
    WHERE NOT relispartition AND NOT EXISTS (SELECT FROM pg_constraint WHERE (conrelid, conindid) = (indrelid, indexrelid) AND contype <> 'f')
  UNION ALL SELECT tableoid, oid, 0, conrelid, xmin, 'constraint ' || conname, concat_ws(' ', contype, conkey, confrelid)
    FROM pg_constraint WHERE conislocal AND conparentid = 0 AND contype NOT IN ('n', 't')
  UNION ALL SELECT tableoid, oid, 0, tgrelid, xmin, 'trigger ' || tgname, concat_ws(' ', tgfoid, tgenabled)
    FROM pg_trigger WHERE NOT tgisinternal AND tgparentid = 0
  UNION ALL SELECT tableoid, oid, 0, polrelid, xmin, 'policy ' || polname, '' FROM pg_policy
  UNION ALL SELECT tableoid, oid, 0, ev_class, xmin, 'rule ' || rulename, '' FROM pg_rewrite WHERE rulename <> '_RETURN'
  UNION ALL SELECT tableoid, oid, 0, stxrelid, xmin, 'statistics ' || stxname, '' FROM pg_statistic_ext
  UNION ALL SELECT classid, objid, 0, refobjid, d.xmin, 'sequence ' || objid, '' FROM pg_sequence JOIN pg_depend d ON objid = seqrelid
    WHERE classid = 'pg_class'::regclass AND refclassid = classid AND deptype = 'a'
  ) AS o (classid, oid, number, relation, writer, name, signature)`;

const parts = `${rawParts}, pg_identify_object(o.classid, o.oid, o.number) AS i`;

/** SQL for the quoted names of a relation's columns that have these numbers, each written by `format`. */
export const columnListSql = (relation: string, numbers: string, format = '%I'): string =>
  `(SELECT string_agg(format('${format}', attname), ', ' ORDER BY array_position(${numbers}, attnum))
    FROM pg_attribute WHERE attrelid = ${relation} AND attnum = ANY (${numbers}))`;

/** A part by its name in its relation, which is much cheaper to read than its identity. `signature` changes if it is altered. */
export type RawPart = {
  readonly classid: number;
  readonly oid: number;
  readonly number: number;
  readonly relation: number;
  readonly name: string;
  readonly signature: string;
};

/** The parts of these relations, or of all. */
export const readRawParts = async (db: Db, relations?: readonly number[]): Promise<RawPart[]> => {
  const { rows } = await db.query<RawPart>(
    `SELECT classid, oid, number, relation, name, signature FROM ${rawParts}
     WHERE relation >= 16384 AND ($1::oid[] IS NULL OR relation = ANY ($1))`,
    [relations ?? null],
  );
  return rows;
};

export const describeParts = async (db: Db, raw: readonly RawPart[]): Promise<Part[]> => {
  const { rows } = await db.query<Part>(
    `SELECT type, identity FROM json_to_recordset($1) AS o (classid oid, oid oid, number integer),
       pg_identify_object(classid, oid, number)`,
    [JSON.stringify(raw)],
  );
  return rows;
};

/**
 * Records as owned the relation parts (columns, indexes, constraints, …) that match a SQL condition on the
 * alias `o`, which has the columns `relation` and `writer` (the catalog row's xmin). `values` are bound from
 * $2.
 */
export const recordParts = (
  tx: Tx,
  migration: string,
  condition: string,
  values: readonly unknown[] = [],
): Promise<unknown> =>
  tx.query(
    `INSERT INTO lastro_migrate.parts SELECT $1, i.type, i.identity FROM ${parts}
     WHERE o.relation >= 16384 AND (${condition}) ON CONFLICT DO NOTHING`,
    [migration, ...values],
  );

/**
 * Returns the columns, indexes, constraints and other parts of these relations that the migration neither
 * created nor adopted.
 */
export const foreignParts = async (
  db: Db,
  migration: string,
  relations: readonly number[],
): Promise<Part[]> => {
  const { rows } = await db.query<Part>(
    `SELECT i.type, i.identity FROM ${parts}
     WHERE o.relation = ANY ($2::oid[])
       AND (i.type, i.identity) NOT IN (SELECT type, identity FROM lastro_migrate.parts WHERE migration = $1)
     ORDER BY i.type || ' ' || i.identity`,
    [migration, relations],
  );
  return rows;
};

/**
 * Removes dropped columns, indexes and other relation parts from the ownership record, because someone else
 * may reuse their names. It waits while a load has dropped constraints that it will restore.
 */
export const forgetDroppedParts = (tx: Tx, migration: string): Promise<unknown> =>
  tx.query(
    `DELETE FROM lastro_migrate.parts WHERE migration = $1 AND NOT EXISTS (SELECT FROM lastro_migrate.lifted WHERE migration = $1)
       AND (type, identity) NOT IN (SELECT i.type, i.identity FROM ${parts} WHERE o.relation >= 16384)`,
    [migration],
  );

export type LocatedPart = Part &
  Pick<RawPart, 'relation' | 'number'> & {
    readonly table: string;
    /** The statement that drops it, which fails if anything depends on it. */
    readonly drop: string;
  };

/** Finds those of these parts that exist, the newest first. A column's sequence is left out, because it goes with its column. */
export const locateParts = async (db: Db, wanted: readonly Part[]): Promise<LocatedPart[]> => {
  if (wanted.length === 0) {
    return [];
  }

  const { rows } = await db.query<LocatedPart>(
    `SELECT i.type, i.identity, o.relation, o.number, t.identity AS table,
       CASE WHEN starts_with(i.type, 'table ')
         THEN format('ALTER TABLE %s DROP %s %I', t.identity, substr(i.type, 7), substr(o.name, strpos(o.name, ' ') + 1))
         ELSE format('DROP %s %s', split_part(i.type, ' ', 1), i.identity) END AS drop
     FROM ${parts}, pg_identify_object('pg_class'::regclass, o.relation, 0) AS t
     WHERE o.relation >= 16384 AND i.type <> 'sequence'
       AND (i.type, i.identity) IN (SELECT type, identity FROM json_to_recordset($1) AS p (type text, identity text))
     ORDER BY o.oid DESC, o.number DESC`,
    [JSON.stringify(wanted)],
  );
  return rows;
};

export const dropParts = async (tx: Tx, located: readonly LocatedPart[]): Promise<void> => {
  for (const { drop } of located) {
    await tx.query(drop);
  }
};
