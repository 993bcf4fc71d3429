import type { QueryResultRow } from 'pg';
import type { Db } from '../../../platform/postgres/pool.ts';
import type { TransformedTable } from '../../state/certificate.ts';
import { printSettings, queryUnder } from '../../state/settings.ts';

/** The planner underrates the cost of printing a row, and would hash a table of several megabytes in one process. */
const hashSettings = {
  ...printSettings,
  jit: 'off',
  parallel_setup_cost: '100',
  min_parallel_table_scan_size: '1MB',
};

/** Computes aggregates over the alias `t`. Returns undefined if the table is missing, or the role cannot see all its rows. */
const aggregate = async <Row extends QueryResultRow>(
  db: Db,
  name: string,
  list: string,
  where = 'true',
): Promise<Row | undefined> => {
  // `to_regclass` would fail in a schema that the role may not use.
  const { rows } = await db.query<{ isFiltered: boolean; isOwner: boolean }>(
    `SELECT row_security_active(c.oid) AS "isFiltered", pg_has_role(relowner, 'USAGE') AS "isOwner"
     FROM parse_ident($1) AS parts, pg_class c JOIN pg_namespace n ON n.oid = relnamespace
     WHERE relname = parts[2]::name AND parts[1] = CASE n.oid WHEN pg_my_temp_schema() THEN 'pg_temp' ELSE nspname END
       AND relispopulated AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')`,
    [name],
  );
  const [table] = rows;
  if (!table || (table.isFiltered && !table.isOwner)) {
    return undefined;
  }

  const query = `SELECT ${list} FROM ${name} AS t WHERE ${where}`;
  const unforced = `ALTER TABLE ${name} NO FORCE ROW LEVEL SECURITY; ${query}; ALTER TABLE ${name} FORCE ROW LEVEL SECURITY`;
  return (await queryUnder<Row>(db, hashSettings, table.isFiltered ? unforced : query))[0];
};

export type Selection = {
  /** Quoted names. Default: all columns. */
  readonly columns?: readonly string[];
  /** A condition in SQL. Default: all rows. */
  readonly where?: string;
};

/**
 * Counts a table's rows, and adds up the 64-bit hashes of their text. This detects mistakes, but not someone who
 * chooses rows to match the sum. It runs in PostgreSQL because it is part of the freeze, and sending the rows here
 * would take about as long as transforming them.
 */
export const hashTable = async (
  db: Db,
  name: string,
  { columns, where }: Selection = {},
): Promise<TransformedTable> => {
  const row = columns ? `ROW(${columns.map((column) => `t.${column}`)})` : '(t.*)';
  const list = `count(*) AS count, sum(hashtextextended(${row}::text COLLATE "C", 0)) AS sum`;
  const totals = await aggregate<{ count: string; sum: string | null }>(db, name, list, where);
  if (!totals) {
    return { name, rows: null, hash: null };
  }

  const sum = BigInt.asUintN(64, BigInt(totals.sum ?? 0));
  return { name, rows: Number(totals.count), hash: sum.toString(16).padStart(16, '0') };
};

export const hashTables = (db: Db, names: readonly string[]): Promise<TransformedTable[]> =>
  Array.fromAsync(names.toSorted(), (name) => hashTable(db, name));

export const haveSameRows = (one: TransformedTable, other: TransformedTable | undefined): boolean =>
  one.rows === other?.rows && one.hash === other.hash;

/** Counts a table's rows, and those that the transaction `xid` did not write. This takes a fraction of a hash's time. */
export const countRows = (
  db: Db,
  name: string,
  xid = '0',
): Promise<{ rows: number; others: number } | undefined> =>
  aggregate(db, name, `count(*)::float8 AS rows, count(*) FILTER (WHERE xmin <> '${xid}')::float8 AS others`);

/** Returns the current state of the tables that no longer have their recorded rows. Those that `xid` alone wrote are only counted. */
export const changedTables = async (
  db: Db,
  recorded: readonly TransformedTable[],
  xid?: string,
): Promise<TransformedTable[]> => {
  const changed: TransformedTable[] = [];

  for (const table of recorded) {
    const counts = xid === undefined ? undefined : await countRows(db, table.name, xid);
    const now = counts?.others === 0 && counts.rows === table.rows ? table : await hashTable(db, table.name);
    if (!haveSameRows(now, table)) {
      changed.push(now);
    }
  }
  return changed;
};
