import pg, { escapeLiteral } from 'pg';
import type { Db } from '../../platform/postgres/pool.ts';
import { differs, type Finding } from '../plan/finding.ts';
import { type TableDesign, type Translation, translateOver } from '../plan/tables.ts';
import type { SqlServer } from '../sqlserver/connection.ts';
import { SqlServerError } from '../sqlserver/errors.ts';
import { sourceLiteral } from '../state/key-position.ts';
import { targetCollation } from '../tsql/collations.ts';
import { clockTypes } from '../tsql/date-functions.ts';
import { bracketed, bracketedPath } from '../tsql/names.ts';
import { attempt, UntranslatableError } from '../tsql/syntax.ts';
import { tokenize, unquoted } from '../tsql/tokens.ts';
import { baseOf, type Environment, familyOf, type OutputColumn } from '../tsql/typed.ts';
import { targetType } from '../tsql/types.ts';
import { boundaryValues, combine } from './samples.ts';

// Both databases evaluate the same expression on the same values: SQL Server the original, PostgreSQL the translation.

export type Row = readonly (string | null)[];

/** A value as PostgreSQL prints it, or the error that its evaluation raised. */
type Outcome = string | null | Error;

/** Replaces each call that reads the clock with a column, so that both databases see the same time. */
const withoutClock = (definition: string): { definition: string; clocks: OutputColumn[] } => {
  const tokens = tokenize(definition);
  const clocks = new Map<string, OutputColumn>();
  const parts: string[] = [];
  for (let at = 0; at < tokens.length; at++) {
    const text = tokens[at]?.text ?? '';
    const type = tokens[at + 1]?.text === '(' ? clockTypes.get(text.toLowerCase()) : undefined;
    const name = `${text.toLowerCase()}()`;
    parts.push(type ? bracketed(name) : text);
    if (!type) continue;
    clocks.set(name, { name, type, sql: '' });
    at += 2;
  }
  return { definition: parts.join(' '), clocks: [...clocks.values()] };
};

/**
 * Maps legacy large-object types, which cannot be compared or used in a UNION, to their `(max)` successors.
 */
const castable = (type: string): string =>
  ({ text: 'varchar(max)', ntext: 'nvarchar(max)', image: 'varbinary(max)', rowversion: 'binary(8)' })[
    type
  ] ?? type;

/** A T-SQL query that returns these rows. */
export const sourceRowsSql = (
  inputs: readonly OutputColumn[],
  rows: readonly Row[],
  isNumbered = inputs.length === 0,
): string => {
  const selects = rows.map((row, number) => {
    const values = inputs.map(({ name, type: own, collation }, at) => {
      const literal = row[at] == null ? 'NULL' : sourceLiteral({ type: own }, row[at]);
      return `CAST(${literal} AS ${castable(own)})${collation ? ` COLLATE ${collation}` : ''} AS ${bracketed(name)}`;
    });
    return `SELECT ${[...(isNumbered ? [`${number} AS [probe number]`] : []), ...values].join(', ')}`;
  });
  return selects.join(' UNION ALL ');
};

const sourceSql = (
  { definition, type }: Translation,
  inputs: readonly OutputColumn[],
  rows: readonly Row[],
): string => {
  const result =
    type === undefined
      ? `CASE WHEN ${definition} THEN 'true' WHEN NOT (${definition}) THEN 'false' END`
      : `CAST(${definition} AS ${castable(type)})`;
  return `SELECT [probe number], ${result} FROM (${sourceRowsSql(inputs, rows, true)}) AS [probe]`;
};

/** Builds a PostgreSQL query that returns these rows, with the columns `number`, `c0`, `c1` … */
export const targetRowsSql = (
  schema: string,
  inputs: readonly OutputColumn[],
  rows: readonly Row[],
): string => {
  const selects = rows.map((row, number) => {
    const values = inputs.map(({ type, collation = '', isCollated }, at) => {
      const literal = row[at] == null ? 'NULL' : escapeLiteral(row[at]);
      return `${literal}::${targetType(type)}${isCollated ? ` COLLATE ${targetCollation(schema, collation)}` : ''} AS c${at}`;
    });
    return `SELECT ${[`${number} AS number`, ...values].join(', ')}`;
  });
  // OFFSET 0 keeps PostgreSQL's planner from evaluating conditional branches of the tested expression that no
  // sample row reaches.
  return `${selects.join(' UNION ALL ')} OFFSET 0`;
};

/** Returns the result of a query, or the database error that it raised. */
export const orFailure = <Result>(query: Promise<Result>): Promise<Result | Error> =>
  query.catch((error: unknown) => {
    if (error instanceof SqlServerError || error instanceof pg.DatabaseError) return error;
    throw error;
  });

/** Evaluates all rows in one statement; if that fails, each half separately, to find the rows that fail. */
const outcomesOf = async (
  rows: readonly Row[],
  run: (rows: readonly Row[]) => Promise<Row[]>,
): Promise<Outcome[]> => {
  const found = await orFailure(run(rows));
  if (!(found instanceof Error)) {
    const results = new Map(found.map(([number, value]) => [Number(number), value ?? null]));
    return rows.map((_, at) => results.get(at) ?? null);
  }
  if (rows.length === 1) return [found];
  const half = rows.length >> 1;
  return [...(await outcomesOf(rows.slice(0, half), run)), ...(await outcomesOf(rows.slice(half), run))];
};

const asText = { getTypeParser: () => (value: string) => value } as unknown as pg.CustomTypesConfig;

/**
 * Runs a query in a savepoint, so that an error leaves the transaction usable, and returns its rows as text.
 */
export const queryTarget = async (target: Db, text: string): Promise<Row[]> => {
  await target.query('SAVEPOINT probe');
  try {
    return (
      await (target as pg.ClientBase).query<(string | null)[]>({ text, rowMode: 'array', types: asText })
    ).rows;
  } finally {
    await target.query('ROLLBACK TO probe; RELEASE probe');
  }
};

/**
 * Whether SQL Server reported an overflow. Some types, such as `money`, are wider in the target, so an
 * overflow alone does not mean that a translation is wrong.
 */
export const isOverflow = (outcome: unknown): boolean =>
  outcome instanceof SqlServerError && [220, 232, 8115].includes(outcome.number);

const shown = (outcome: Outcome | undefined): string =>
  outcome instanceof Error ? 'an error' : outcome == null ? 'NULL' : JSON.stringify(outcome.slice(0, 60));

const sampleRows = async (
  server: SqlServer,
  { table }: TableDesign,
  inputs: readonly OutputColumn[],
): Promise<Row[]> => {
  const list = inputs.map(({ name }) => bracketed(name)).join(', ');
  if (list === '') return [];
  const rows = await server
    .query(`SELECT TOP (20) ${list} FROM ${bracketedPath(table.source)}`)
    .catch((error: unknown) => {
      // A SQL Server error while reading sample rows is ignored here, because the full scan of the table
      // reports the same error.
      if (error instanceof SqlServerError) return [];
      throw error;
    });
  return rows.filter((row) => row.every((value) => (value?.length ?? 0) <= 1_000));
};

/**
 * The two databases that evaluate an expression. `target` is a PostgreSQL transaction in which the plan's
 * collations exist.
 */
export type Evaluators = {
  readonly server: SqlServer;
  readonly target: Db;
  readonly environment: Environment;
};

/**
 * Evaluates an expression in both databases, on boundary values and on rows of its table. Returns undefined
 * if the expression generates a new value on each call, or reads a type that the target stores as text.
 */
export const evaluateBoth = async (
  { server, target, environment }: Evaluators,
  design: TableDesign,
  translation: Translation,
): Promise<Finding[] | undefined> => {
  const { definition, clocks } = withoutClock(translation.definition);
  const names = new Set(tokenize(definition).map(({ text }) => unquoted(text).toLowerCase()));
  const columns = design.columns('').filter(({ name }) => names.has(name.toLowerCase()));
  const inputs = [...columns, ...clocks].map((column, at) => ({
    ...column,
    sql: `c${at}`,
    companion: baseOf(column.type) === 'datetimeoffset' ? '0' : undefined,
  }));
  const probe = { ...translation, definition };
  const value = attempt(() => translateOver(environment, inputs, probe));
  // Non-deterministic expressions are skipped; evaluating NEXT VALUE FOR would even advance a sequence in the
  // source.
  if (value instanceof UntranslatableError || value.volatility.size > 0) return undefined;
  if (inputs.some(({ type }) => familyOf(type) === 'other')) return undefined;
  const isNullable = (name: string): boolean =>
    design.source.columns.some((each) => each.name === name && each.nullable);
  const boundaries = combine(
    inputs.map(({ name, type }) => [
      ...boundaryValues(type, definition),
      ...(isNullable(name) ? [null] : []),
    ]),
  );
  const times = boundaries[0]?.slice(columns.length) ?? [];
  const rows = [
    ...boundaries,
    ...(await sampleRows(server, design, columns)).map((row) => [...row, ...times]),
  ];
  const result = `${value.sql}::${translation.type === undefined ? 'text' : targetType(translation.type)}`;
  const expected = await outcomesOf(rows, (some) => server.query(sourceSql(probe, inputs, some)));
  const found = await outcomesOf(rows, (some) =>
    queryTarget(
      target,
      `SELECT number, ${result} FROM (${targetRowsSql(environment.schema, inputs, some)}) AS probe`,
    ),
  );
  const unequal = rows.flatMap((_, at) => {
    const [one, other] = [expected[at], found[at]];
    return one === other || (one instanceof Error && other instanceof Error) ? [] : [at];
  });
  const [first] = [...unequal.filter((at) => !isOverflow(expected[at])), ...unequal];
  if (first === undefined) return [];
  // Rows of the table may hold personal data, so only made-up values are shown.
  const given = inputs.map(({ name }, at) => `${name} = ${shown(rows[first]?.[at])}`).join(', ');
  const example =
    first < boundaries.length
      ? `${given === '' ? '' : `With ${given}, `}SQL Server gives ${shown(expected[first])} and PostgreSQL ${shown(found[first])}`
      : 'The results differ on rows of the table';
  const words = `The translated ${translation.kind} differs on ${unequal.length} of ${rows.length} inputs. ${example}`;
  const finding = isOverflow(expected[first])
    ? differs(`overflow:${translation.name}`, words, 'Add a check if such large results must be rejected')
    : differs(
        `evaluation:${translation.name}`,
        words,
        `Correct it in ddl/. The source has: ${translation.definition}`,
      );
  return [{ ...finding, values: unequal.length }];
};
