// Statements are downloaded for periods that overlap. An append leaves out the rows that the table, or an earlier
// file of the load, already has. Equal rows within one file are all real, so rows are matched by count.

import { randomUUID } from 'node:crypto';
import { loadTable, scan } from '../../lake/lake.ts';
import { allRows, type DuckSession, quoteName } from '../../platform/duckdb/session.ts';
import type { Work } from '../work.ts';
import { repeatedRowsLeftOutNotice } from './notices.ts';
import type { Part } from './relations.ts';

/** The table's names for the columns that identify a row of this file. Empty if its format has none. */
const identityOf = ({ input, names }: Part): string[] => {
  const titles = ('format' in input.file && input.file.format.identity) || [];
  return names.filter((_, at) => titles.includes(input.columns[at]?.title ?? ''));
};

const store = async ({ connection }: DuckSession, query: string): Promise<string> => {
  const name = quoteName(`rows_${randomUUID()}`);
  await connection.run(`CREATE TABLE ${name} AS ${query}`);
  return name;
};

/** Leaves one row out of `rows` for each row of the `known` relations that has the same values in `columns`. */
export const withoutKnownRows = async (
  session: DuckSession,
  rows: string,
  columns: readonly string[],
  known: readonly string[],
): Promise<{ rows: string; leftOut: number }> => {
  const keys = columns.map(quoteName);
  const list = keys.join(', ');
  const all = [
    `SELECT ${list} FROM ${rows} WHERE false`,
    ...known.map((each) => `SELECT ${list} FROM ${each}`),
  ];
  const marked = await store(
    session,
    `SELECT n.*, row_number() OVER (PARTITION BY ${keys.map((key) => `n.${key}`).join(', ')} ORDER BY "__at")
       <= coalesce("__count", 0) AS "__known"
     FROM (SELECT *, row_number() OVER () AS "__at" FROM ${rows}) n
     LEFT JOIN (SELECT ${list}, count(*) AS "__count" FROM (${all.join(' UNION ALL ')}) GROUP BY ALL) o
       ON ${keys.map((key) => `n.${key} IS NOT DISTINCT FROM o.${key}`).join(' AND ')}
     ORDER BY "__at"`,
  );

  const [found] = await allRows(session.connection, `SELECT count(*) AS n FROM ${marked} WHERE "__known"`);
  return {
    rows: `(SELECT * EXCLUDE ("__at", "__known") FROM ${marked} WHERE NOT "__known")`,
    leftOut: Number(found?.['n']),
  };
};

/**
 * Returns a function that takes each file of a load in turn, and leaves out the rows that are already loaded.
 * @param isReplaced a SQL condition for the table's rows that the load removes
 */
export const openOverlapFilter = (
  { deps, request, target, session, notices }: Work,
  isReplaced = 'false',
) => {
  const earlier: string[] = [];

  const storedRows = async (identity: readonly string[]): Promise<string[]> => {
    const hasColumns = identity.every((name) => target.columns.some((column) => column.name === name));
    if (request.replace || !hasColumns) return [];

    using existing = await scan({ ...deps, session }, await loadTable(deps.lake, request.table));
    return [
      await store(
        session,
        `SELECT ${identity.map(quoteName).join(', ')} FROM ${existing.relation} WHERE NOT (${isReplaced})`,
      ),
    ];
  };

  return async (part: Part): Promise<Part> => {
    const identity = identityOf(part);
    if (identity.length === 0 || request.key) return part;
    if (earlier.length === 0) earlier.push(...(await storedRows(identity)));

    const { rows, leftOut: count } = await withoutKnownRows(session, part.rows, identity, earlier);
    if (count > 0) notices.push(repeatedRowsLeftOutNotice({ name: part.input.file.name, count, identity }));

    earlier.push(rows);
    return { ...part, rows };
  };
};
