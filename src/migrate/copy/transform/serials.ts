// The sequences that number the tables of a transformation.

import type { Db } from '../../../platform/postgres/pool.ts';
import type { Doubt } from '../../plan/finding.ts';
import { quoted } from '../../tsql/names.ts';
import { continuation, firstTakenIn, type Serial } from '../counters.ts';

type TableSerial = Serial & {
  readonly name: string;
  readonly isAllowed: boolean;
  /** The largest magnitude that the column's type holds. Null if it has no limit below a sequence's. */
  readonly largest: string | null;
  /** Whether anything but the column's type may reject the sequence's later values. */
  readonly isRestricted: boolean;
};

/**
 * Whether a column that gets values of the sequence `s` may be narrower than the column `a`, or has a partition key, a
 * generated column, an index with an expression, a CHECK or a foreign key to other values on it. A CHECK that only gives a
 * lower bound cannot stop a rising sequence.
 */
const isRestrictedSql = String.raw`EXISTS (
  SELECT FROM users u JOIN pg_attribute o ON (o.attrelid, o.attnum) = (u.relation, u.number)
  WHERE u.seqrelid = s.oid AND (
    ((o.atttypid, o.atttypmod) <> (a.atttypid, a.atttypmod) AND o.atttypid <> 'int8'::regtype)
    OR EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND refclassid = classid
      AND (objid, objsubid, refobjid, deptype) = (o.attrelid, o.attnum, o.attrelid, 'i'))
    OR EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_attrdef'::regclass AND refclassid = 'pg_class'::regclass
      AND (refobjid, refobjsubid, deptype) = (o.attrelid, o.attnum, 'n'))
    OR EXISTS (SELECT FROM pg_depend JOIN pg_index ON indexrelid = objid WHERE classid = 'pg_class'::regclass
      AND refclassid = classid AND (refobjid, refobjsubid) = (o.attrelid, o.attnum) AND indexprs IS NOT NULL)
    OR EXISTS (SELECT FROM pg_constraint WHERE conrelid = o.attrelid AND o.attnum = ANY (conkey) AND CASE
      WHEN contype = 'c' AND seqincrement > 0 AND cardinality(conkey) = 1
        AND coalesce(pg_partition_root(conrelid)::oid, conrelid) = t.oid
      THEN pg_get_expr(conbin, conrelid) !~ '^\((\w+|"[^"]+") >=? \S+\)$'
      WHEN contype = 'f'
      THEN (confrelid, confkey[array_position(conkey, o.attnum)], s.oid) NOT IN (TABLE users)
      ELSE contype = 'c' END)))`;

/**
 * Finds the columns that own a sequence, or whose default is the next value of one. `users` adds the columns that get its
 * values through any other default or a foreign key. The query resolves no name, which fails in a schema that the role
 * may not use. The CASE keeps `pg_get_expr` from locking other tables.
 */
const serialsSql = `
  WITH RECURSIVE links AS (
    SELECT refobjid AS relation, refobjsubid AS number, objid AS seqrelid FROM pg_depend
    WHERE classid = 'pg_class'::regclass AND refclassid = classid AND deptype IN ('a', 'i')
    UNION
    SELECT adrelid, adnum, refobjid FROM pg_attrdef d JOIN pg_depend ON classid = d.tableoid AND objid = d.oid
    WHERE CASE WHEN (pg_identify_object('pg_class'::regclass, adrelid, 0)).identity = ANY ($1::text[])
      THEN pg_get_expr(adbin, adrelid) = format('nextval(%L::regclass)', refobjid::regclass) END
  ), users AS (
    TABLE links UNION
    SELECT adrelid, adnum, refobjid FROM pg_attrdef d JOIN pg_depend ON classid = d.tableoid AND objid = d.oid
    UNION
    SELECT conrelid, conkey[array_position(confkey, number)], seqrelid FROM users
    JOIN pg_constraint ON confrelid = relation AND number = ANY (confkey)
  )
  SELECT name, attname AS column, (pg_identify_object(s.tableoid, s.oid, 0)).identity AS sequence,
    seqincrement::text AS increment,
    CASE atttypid WHEN 'int2'::regtype THEN 32767 WHEN 'int4'::regtype THEN 2147483647 WHEN 'numeric'::regtype THEN
      10::numeric ^ (information_schema._pg_numeric_precision(atttypid, atttypmod) - information_schema._pg_numeric_scale(atttypid, atttypmod)) - 1
    END::text AS largest,
    ${isRestrictedSql} AS "isRestricted",
    has_schema_privilege(t.relnamespace, 'USAGE') AND has_column_privilege(t.oid, attnum, 'SELECT')
      AND has_schema_privilege(s.relnamespace, 'USAGE') AND has_sequence_privilege(s.oid, 'SELECT')
      AND has_sequence_privilege(s.oid, 'UPDATE') AS "isAllowed"
  FROM links JOIN pg_sequence USING (seqrelid) JOIN pg_class s ON s.oid = seqrelid
  JOIN pg_class t ON t.oid = relation JOIN pg_attribute a ON attrelid = relation AND attnum = number
  JOIN unnest($1::text[]) AS name ON name = (pg_identify_object(t.tableoid, t.oid, 0)).identity
  WHERE atttypid = ANY ('{int2,int4,int8,numeric}'::regtype[]) AND NOT seqcycle`;

const nextValue = async (db: Db, { sequence, increment }: Serial): Promise<string> => {
  const { rows } = await db.query<{ next: string }>(
    `SELECT (last_value::numeric + is_called::int * (${increment}))::text AS next FROM ${sequence}`,
  );
  return rows[0]?.next ?? '';
};

/** Whether a sequence stands unused at its start, and its column admits as many values after the last row as lie before `taken`. */
const gainsByFirstMove = async (db: Db, serial: TableSerial, taken: string): Promise<boolean> => {
  const { name, column, sequence, increment, largest, isRestricted } = serial;
  if (isRestricted) {
    return false;
  }

  const last = increment.startsWith('-') ? 'min' : 'max';
  const { rowCount } = await db.query(
    `SELECT FROM ${sequence}, pg_sequence, (SELECT ${last}(${quoted(column)})::numeric AS last FROM ${name}) AS rows,
       LATERAL (SELECT last + $2::numeric - seqstart AS farthest) AS needed
     WHERE seqrelid = $1::regclass AND NOT is_called AND last_value = seqstart
       AND farthest BETWEEN seqmin AND seqmax AND coalesce(abs(farthest) <= $3, true)`,
    [sequence, taken, largest],
  );
  return rowCount === 1;
};

const warningFor = (serial: TableSerial): string => {
  const { name, column, sequence, isAllowed } = serial;
  const cause = isAllowed
    ? `${sequence} has yet to reach it. Unless that value is reserved, end transform/ with`
    : `this role may not advance ${sequence}. Grant it SELECT on both and UPDATE on the sequence, or run this as their owner in --switch`;

  return `New rows of ${name} may repeat an existing ${column}, because ${cause}:\n  ${continuation(name, serial)}`;
};

const limitWarningFor = ({ name, column, sequence }: TableSerial): string =>
  `New rows of ${name} may repeat an existing ${column}, because ${sequence} has no value left after the last row. ` +
  `If that row's ${column} is reserved, end transform/ with a setval to the last ordinary one. Otherwise widen the sequence.`;

const doubtOf = (serial: TableSerial, describe: (serial: TableSerial) => string): Doubt => ({
  finding: `collision:${serial.name}.${serial.column}`,
  words: describe(serial),
});

/**
 * Moves a sequence of these tables past their rows if it was never used and gains values, or if its next value is taken. Any
 * other stays, since a higher value may be reserved, as 9999 for "unknown". Returns a doubt for each of those.
 */
export const continueSerials = async (db: Db, tables: readonly string[]): Promise<Doubt[]> => {
  const { rows } = await db.query<TableSerial>(serialsSql, [tables]);
  const allowed = rows.filter(({ isAllowed }) => isAllowed);
  const doubts = rows.filter(({ isAllowed }) => !isAllowed).map((serial) => doubtOf(serial, warningFor));

  // Judge all before moving any, because tables may share a sequence.
  const judged = await Array.fromAsync(allowed, async (serial) => {
    const next = await nextValue(db, serial);
    const taken = await firstTakenIn(db, serial.name, serial, next);
    return {
      serial,
      isBehind: taken !== undefined,
      mustMove: taken === next,
      gains: taken !== undefined && (await gainsByFirstMove(db, serial, taken)),
    };
  });
  const allGain = (sequence: string): boolean =>
    judged.every(({ serial, isBehind, gains }) => serial.sequence !== sequence || !isBehind || gains);
  const moving = new Set(
    judged
      .filter(({ serial, mustMove, gains }) => mustMove || (gains && allGain(serial.sequence)))
      .map(({ serial }) => serial.sequence),
  );

  for (const { serial, isBehind } of judged) {
    if (moving.has(serial.sequence)) {
      await db.query(continuation(serial.name, serial));
      const next = await nextValue(db, serial);

      if ((await firstTakenIn(db, serial.name, serial, next)) !== undefined) {
        doubts.push(doubtOf(serial, limitWarningFor));
      }
    } else if (isBehind) {
      doubts.push(doubtOf(serial, warningFor));
    }
  }
  return doubts;
};
