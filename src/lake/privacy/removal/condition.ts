import { allRows, type DuckSession } from '../../../platform/duckdb/session.ts';
import { ExpectedError } from '../../../platform/errors.ts';
import { messageOf } from '../../../shared/errors.ts';
import type { Predicate } from '../../iceberg/scan/predicate.ts';
import { type ScanPlan, scanSql } from '../../iceberg/scan/scan.ts';
import { findFilters, toPredicate } from '../../query/duckdb-filters.ts';
import { parseStatement, TableFunctionError } from '../../query/duckdb-statement.ts';
import { QueryError } from '../../query/engine.ts';
import { SqlSyntaxError } from '../../query/parse-tree/parser.ts';
import { queryUsesZone } from '../../query/zone-use.ts';

/**
 * A DuckDB condition on a table's rows. Every row that matches `sql` also matches `filter`, which is
 * used to skip files.
 */
export type RowCondition = {
  readonly sql: string;
  readonly filter: Predicate;
  /** Set if the rows that match depend on the time zone. Default: UTC. */
  readonly timeZone?: string | undefined;
};

const example = `such as "dia = '2026-12-28'"`;
const ownColumnsOnly = "a condition can read only the table's own columns, not files or tables";

const invalid = (problem: string): ExpectedError =>
  new ExpectedError(`--where: ${problem}. Nothing was deleted`);

/**
 * Converts a DuckDB error about the condition `where` to an `ExpectedError`, and returns other errors unchanged. Values
 * from the table's rows are redacted from the message.
 */
export const conditionError = (error: unknown, where: string): unknown => {
  const problem = /^(?:Binder|Catalog|Conversion|Invalid Input|Out of Range) Error: (.*)/.exec(
    messageOf(error),
  )?.[1];
  if (problem === undefined) return error;

  const withoutValues = problem.replace(/(["'])(.*)\1/, (quoted, _quote, value: string) =>
    where.includes(value) || messageOf(error).startsWith('Binder') ? quoted : '(a value of the table)',
  );
  return invalid(withoutValues.replace(/[.!]$/, ''));
};

const parse = async ({ connection }: DuckSession, where: string) => {
  try {
    return await parseStatement(connection, `FROM lake.rows WHERE ${where}`);
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;

    if (error instanceof TableFunctionError) throw invalid(ownColumnsOnly);

    const problem = error instanceof SqlSyntaxError ? error.problem : error.message;
    throw invalid(`${problem}; expected one SQL condition, ${example}`);
  }
};

/**
 * Checks a condition that a user wrote for the plan's table, without reading any row.
 * @throws ExpectedError unless it is one boolean expression over the table's own columns
 */
export const parseCondition = async (
  session: DuckSession,
  plan: ScanPlan,
  where: string,
  zone?: string,
): Promise<RowCondition> => {
  // Parse the text both with and without parentheses, to prove that it is a single expression. `a) OR (b` fails without
  // them, and `a LIMIT 1` fails with them.
  const sql = `(${where}\n)`;
  await parse(session, where);
  const { tree, tables } = await parse(session, sql);
  const [own, ...others] = tables;
  if (!own || others.length > 0) throw invalid(ownColumnsOnly);

  const noRows = scanSql({ ...plan, files: [] }, (path) => path);
  const described = await allRows(
    session.connection,
    `DESCRIBE SELECT ${sql} FROM ${noRows} WHERE ${sql}`,
  ).catch((error: unknown) => {
    const unknown = /Referenced column (".*?") (?:was )?not found/.exec(messageOf(error))?.[1];
    if (!unknown) throw conditionError(error, where);

    const columns = plan.schema.fields.map(({ name }) => name).join(', ');
    throw invalid(
      `the table has no column ${unknown}; its columns are ${columns}. Text goes in single quotes`,
    );
  });
  // Require a boolean. DuckDB casts numbers to booleans, so `--where valor` would delete every row with `valor <> 0`.
  if (described.length !== 1 || described[0]?.['column_type'] !== 'BOOLEAN')
    throw invalid(`expected a condition that is true or false, ${example}`);

  const usesZone = await queryUsesZone(session.connection, `FROM ${noRows} WHERE ${sql}`);
  const timeZone = usesZone === false ? undefined : zone;
  return { sql, timeZone, filter: toPredicate(findFilters(tree).get(own.node) ?? [], plan.schema, timeZone) };
};
