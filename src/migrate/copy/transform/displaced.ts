import pg from 'pg';
import { ExpectedError } from '../../../platform/errors.ts';
import type { Tx } from '../../../platform/postgres/pool.ts';
import type { TransformedTable } from '../../state/certificate.ts';
import { relationOids, type TargetObject } from '../../state/objects.ts';
import { columnListSql, foreignParts } from '../../state/parts.ts';
import { definitionSettings, queryUnder } from '../../state/settings.ts';
import { hashTable, haveSameRows, type Selection } from './hashes.ts';

// The views, indexes and foreign keys that others have put on the transformation's objects. They are dropped with those
// objects, and created again in the same transaction. `restoreAccess` gives the views their owners and privileges back.

export type Displaced = {
  readonly type: string;
  readonly identity: string;
  /** The statements that create it, with its options and comments. */
  readonly statements: readonly string[];
  /** For a foreign key: the rows that its table refers to. */
  readonly referenced?: { readonly rows: TransformedTable; readonly selection: Selection };
};

const oidList = (objects: readonly { readonly oid: number }[]): string =>
  `'{${objects.map(({ oid }) => oid)}}'::oid[]`;

const commentSql = (kind: string, catalog: string, oid: string): string =>
  `SELECT format('COMMENT ON ${kind} %s IS %L', i.identity, description) FROM pg_description
   WHERE (objoid, classoid, objsubid) = (${oid}, '${catalog}'::regclass, 0)`;

/**
 * The views of others that read these objects, each after the views that it reads. One with a trigger, rule or default
 * is left out, and then stops the run as any other dependent object does.
 */
export const dependentViews = (
  tx: Tx,
  objects: readonly TargetObject[],
): Promise<(Displaced & TargetObject)[]> =>
  queryUnder(
    tx,
    definitionSettings,
    `WITH RECURSIVE reached (oid, depth) AS (
       SELECT unnest(${oidList(objects)}), 0
       UNION SELECT ev_class, depth + 1 FROM reached
         JOIN pg_depend ON refclassid = ANY ('{pg_class,pg_proc,pg_type,pg_collation}'::regclass[]) AND refobjid = reached.oid
         JOIN pg_rewrite r ON (r.tableoid, r.oid) = (classid, objid) WHERE ev_class <> reached.oid AND depth < 100)
     SELECT 'pg_class' AS class, c.oid, i.type, i.identity, ARRAY(
         SELECT format('CREATE VIEW %s%s AS %s', i.identity, ' WITH (' || array_to_string(reloptions, ', ') || ')', pg_get_viewdef(c.oid))
         UNION ALL ${commentSql('VIEW', 'pg_class', 'c.oid')}
         UNION ALL SELECT format('COMMENT ON COLUMN %s.%I IS %L', i.identity, attname, description)
           FROM pg_description JOIN pg_attribute ON (attrelid, attnum) = (objoid, objsubid) WHERE (objoid, classoid) = (c.oid, c.tableoid)
       ) AS statements
     FROM (SELECT oid, max(depth) AS depth FROM reached GROUP BY oid HAVING min(depth) > 0) AS views
       JOIN pg_class c USING (oid), pg_identify_object(c.tableoid, c.oid, 0) AS i
     WHERE relkind = 'v' AND relpersistence <> 't' AND NOT EXISTS (
       SELECT FROM pg_trigger WHERE tgrelid = c.oid UNION ALL SELECT FROM pg_attrdef WHERE adrelid = c.oid
       UNION ALL SELECT FROM pg_rewrite WHERE ev_class = c.oid AND rulename <> '_RETURN')
     ORDER BY depth, c.oid`,
  );

/** Drops the indexes that others have put on these objects. */
export const displaceIndexes = async (
  tx: Tx,
  migration: string,
  objects: readonly TargetObject[],
): Promise<Displaced[]> => {
  const parts = await foreignParts(tx, migration, relationOids(objects));
  const names = parts.flatMap(({ type, identity }) => (type === 'index' ? pg.escapeLiteral(identity) : []));
  if (names.length === 0) {
    return [];
  }

  // PostgreSQL prints the index of a partitioned table without those of its partitions.
  const indexes = await queryUnder<Displaced>(
    tx,
    definitionSettings,
    `SELECT i.type, i.identity, ARRAY(
         SELECT regexp_replace(pg_get_indexdef(c.oid), ' ON ONLY ', ' ON ')
         UNION ALL SELECT format('ALTER INDEX %s SET TABLESPACE %I', i.identity, spcname) FROM pg_tablespace WHERE oid = reltablespace
         UNION ALL ${commentSql('INDEX', 'pg_class', 'c.oid')}) AS statements
     FROM pg_class c, pg_identify_object(c.tableoid, c.oid, 0) AS i WHERE c.oid = ANY (ARRAY[${names}]::regclass[]) ORDER BY c.oid`,
  );
  for (const { identity } of indexes) {
    await tx.query(`DROP INDEX ${identity}`);
  }
  return indexes;
};

export type ForeignKey = Displaced & {
  readonly drop: string;
  /** The table that has the key. */
  readonly child: TargetObject;
  readonly parent: string;
  readonly parentOid: number;
  readonly selection: Selection;
};

/** The foreign keys with which other tables refer to these relations. */
export const keysTo = (tx: Tx, relations: readonly TargetObject[]): Promise<ForeignKey[]> =>
  queryUnder(
    tx,
    definitionSettings,
    `SELECT 'foreign key' AS type, i.identity, confrelid::regclass::text AS parent, confrelid AS "parentOid",
       json_build_object('class', 'pg_class', 'oid', conrelid::bigint, 'type', 'table', 'identity', conrelid::regclass) AS child,
       format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname) AS drop,
       ARRAY(SELECT format('ALTER TABLE %s ADD CONSTRAINT %I %s', conrelid::regclass, conname, pg_get_constraintdef(k.oid))
         UNION ALL ${commentSql('CONSTRAINT', 'pg_constraint', 'k.oid')}) AS statements,
       json_build_object(
         'columns', ARRAY(SELECT quote_ident(attname) FROM pg_attribute WHERE attrelid = confrelid AND attnum > 0 AND NOT attisdropped),
         'where', format('(%s) IN (SELECT %s FROM %s)', ${columnListSql('confrelid', 'confkey')}, ${columnListSql('conrelid', 'conkey')}, conrelid::regclass)
       ) AS selection
     FROM pg_constraint k, pg_identify_object(k.tableoid, k.oid, 0) AS i
     WHERE contype = 'f' AND conparentid = 0 AND confrelid = ANY (${oidList(relations)}) AND conrelid <> ALL (${oidList(relations)})
     ORDER BY k.oid`,
  );

const cannotReturn =
  ({ type, identity }: Displaced) =>
  (cause: unknown): never => {
    if (!(cause instanceof pg.DatabaseError && /^(0A|2[23B]|3F|42)/.test(cause.code ?? ''))) {
      throw cause;
    }

    // The message of a data exception quotes a value.
    const reason = cause.code?.startsWith('22') ? 'a value does not fit it' : cause.message;
    const remedy =
      cause.code === '42501' ? "Make the migration's role a member of its owner" : 'Correct transform/';
    throw new ExpectedError(
      `The ${type} ${identity} is not the transformation's, and cannot be created again: ${reason}. Nothing was transformed. ${remedy}, or drop the ${type}`,
      1,
    );
  };

/** Drops a foreign key, which also locks its table, and notes the rows that it refers to. */
export const displaceKey = async (tx: Tx, key: ForeignKey): Promise<Displaced> => {
  const { drop, parent, selection } = key;
  await tx.query(drop).catch(cannotReturn(key));

  const rows = await hashTable(tx, parent, selection);
  return rows.rows === 0 ? key : { ...key, referenced: { rows, selection } };
};

/** A key could otherwise refer to another person, since the files may number their rows differently in each run. */
const requireSameReferenced = async (tx: Tx, object: Displaced): Promise<void> => {
  if (!object.referenced) {
    return;
  }

  const { rows, selection } = object.referenced;
  const now = await hashTable(tx, rows.name, selection).catch(cannotReturn(object));
  if (!haveSameRows(now, rows)) {
    throw new ExpectedError(
      `The foreign key ${object.identity} is not the transformation's, and refers to rows of ${rows.name} that this run would change or remove. ` +
        'Nothing was transformed. Empty the table that has the key, or drop the key',
      1,
    );
  }
};

/** @throws ExpectedError if one of the objects does not fit the new tables */
export const restoreDisplaced = async (tx: Tx, displaced: readonly Displaced[]): Promise<void> => {
  for (const object of displaced) {
    await requireSameReferenced(tx, object);
    await tx.query(object.statements.join('\n;')).catch(cannotReturn(object));
  }
};
