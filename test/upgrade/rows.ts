// Reads every row of a home's database and lake, and finds the values that an upgrade lost or changed.
import pg from 'pg';
import { holdDatabase } from './database.ts';
import type { Lastro, Site } from './driver.ts';

type Row = Record<string, unknown>;

/** Each table's rows, by the table's name. */
export type Tables = Record<string, Row[]>;

const byTable = (names: string[], rows: { name: string; json: string }[]): Tables =>
  Object.fromEntries(
    names.map((table) => [
      table,
      rows.filter(({ name }) => name === table).map(({ json }) => JSON.parse(json)),
    ]),
  );

/** Reads the given tables and views of the lake, or all of them. Values are read as text, to keep every digit. */
export const readLake = async (lastro: Lastro, tables?: string[], flags: string[] = []): Promise<Tables> => {
  const listed = tables ?? (await lastro.json('tables')).map(({ table }) => table);
  const names = listed.filter((name) => name.includes('.'));

  const selects = names.map(
    (name) => `SELECT '${name}' AS name, CAST(to_json(r) AS VARCHAR) AS json
      FROM (SELECT CAST(COLUMNS(*) AS VARCHAR) FROM ${name}) r`,
  );
  return byTable(names, await lastro.json('sql', selects.join(' UNION ALL '), ...flags));
};

const tablesSql = `SELECT format('%I.%I', schemaname, tablename) AS name FROM pg_tables
  WHERE schemaname NOT IN ('pg_catalog', 'information_schema')`;

/** Reads the embedded database directly, so that no release upgrades or interprets it. */
export const readDatabase = async (site: Site): Promise<Tables> => {
  await using stack = new AsyncDisposableStack();
  const server = stack.use(await holdDatabase(site));
  const pool = stack.adopt(new pg.Pool({ connectionString: server.url }), (opened) => opened.end());

  const names = (await pool.query(tablesSql)).rows.map(({ name }) => name);
  const selects = names.map(
    (name) => `SELECT '${name}' AS name,
      (SELECT json_object_agg(key, value) FROM json_each_text(to_json(r.*)))::text AS json FROM ${name} r`,
  );
  return byTable(names, (await pool.query(selects.join(' UNION ALL '))).rows);
};

const valuesOf = (rows: Row[], columns: string[]): string[] =>
  rows.map((row) => JSON.stringify(columns.map((column) => row[column])));

/** Returns the values of `before` that `after` lacks, counting repeated ones. */
const missingFrom = (before: string[], after: string[]): string[] => {
  const found = Map.groupBy(after, (value) => value);
  return before.filter((value) => found.get(value)?.pop() === undefined);
};

const lossesOf = (table: string, before: Row[], after: Row[], excused: string[]): string[] => {
  const columns = Object.keys(before[0] ?? {}).filter((column) => !excused.includes(`${table}.${column}`));
  const lostIn = (chosen: string[]) => missingFrom(valuesOf(before, chosen), valuesOf(after, chosen));

  const lost = lostIn(columns);
  if (lost.length === 0) {
    return [];
  }

  const changed = columns.filter((column) => lostIn([column]).length > 0);
  return [
    `${table}: ${lost.length} of ${before.length} rows lost or changed, in ${changed.join(', ') || 'their pairing'}, such as ${lost[0]}`,
  ];
};

/**
 * Names the tables that lack a row or a value that they had. New tables, columns and rows are no loss.
 * @param excused the tables and columns that the upgrade may rewrite
 */
export const losses = (before: Tables, after: Tables, excused: string[] = []): string[] =>
  Object.entries(before)
    .filter(([table]) => !excused.includes(table))
    .flatMap(([table, rows]) => lossesOf(table, rows, after[table] ?? [], excused));

export const countRows = (tables: Tables): Record<string, number> =>
  Object.fromEntries(Object.entries(tables).map(([table, rows]) => [table, rows.length]));
