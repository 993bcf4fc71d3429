import { type Column, daysOf, isoTimestamp, microsOf } from '../../lake/lake.ts';
import { quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Check } from '../definition/declaration.ts';

/** The relation that a check reads (anything valid after FROM), with its columns as the engine names them. */
export type CheckTarget = {
  readonly relation: string;
  /** The relation's name in messages. Default: the relation itself. */
  readonly table?: string;
  readonly columns: readonly Column[];
  /**
   * For a `source` check: the relation of the rows that differ from the source, why it could not be read, or `counted` if
   * silver has as many rows as the snapshot that it was just loaded from.
   */
  readonly source?: string | Error | { readonly counted: true } | undefined;
  /** The rows that erasures keep out of the table. They count towards a minimum. */
  readonly erasedRows?: number | undefined;
};

/**
 * A check compiled to SQL that runs on both DuckDB and Trino. `rows` selects the failing rows; `figure`
 * selects one value, which `judge` evaluates.
 */
export type CompiledCheck = {
  /** What the data quality check expects, as text for people, such as `valor is not null`. */
  readonly expected: string;
} & (
  | { readonly rows: string }
  | { readonly figure: string; readonly judge: (value: unknown, now: Date) => boolean }
);

/**
 * A check cannot be compiled, because of an unknown column or a value that does not fit the column's type.
 */
export class CheckError extends ExpectedError {
  constructor(message: string) {
    super(message, 1);
    this.name = 'CheckError';
  }
}

const columnOf = ({ relation, table = relation, columns }: CheckTarget, name: string): Column => {
  const column = columns.find((each) => each.name.toLowerCase() === name.toLowerCase());
  if (column) return column;

  // The incoming rows have working columns, such as `_registro`.
  const names = columns.map((each) => each.name).filter((each) => !each.startsWith('_'));
  throw new CheckError(`no column ${JSON.stringify(name)} in ${table}; its columns are ${names.join(', ')}`);
};

const numeric = /^(tinyint|smallint|integer|bigint|hugeint|real|double|decimal)\b/;

/**
 * Returns the positions of the columns that a check's alert shows. Text is refused, because it can name a person.
 * @throws CheckError
 */
export const shownPlaces = (check: Check, columns: readonly Column[]): number[] =>
  (check.kind === 'sql' ? (check.show ?? []) : []).map((name) => {
    const column = columnOf({ relation: 'the query', columns }, name);
    if (numeric.test(column.type) || /^(date|timestamp)/.test(column.type)) return columns.indexOf(column);
    throw new CheckError(`show: expected a number or date column, but ${column.name} is ${column.type}`);
  });

/**
 * Formats a literal of the column's type that both DuckDB and Trino accept. Numbers stay plain digits,
 * because a cast to the column's decimal type would round a more precise range limit. Instants become
 * `TIMESTAMP '… UTC'`, which has a zone in Trino and means the same in DuckDB, whose sessions are in UTC.
 */
const literal = (column: Column, value: string | number): string => {
  const text = String(value);
  const wrong = (expected: string): CheckError =>
    new CheckError(`${column.name} is ${column.type}, expected ${expected}, found ${JSON.stringify(text)}`);
  if (numeric.test(column.type)) {
    if (/^[+-]?\d+(\.\d+)?$/.test(text)) return text;
    throw wrong('a number');
  }
  if (column.type === 'date') {
    if (daysOf(text) !== null) return `DATE ${quoteText(text)}`;
    throw wrong('a date such as 2024-01-31');
  }
  if (column.type.startsWith('timestamp')) {
    const hasZone = column.type.includes('with time zone');
    const parsed = microsOf(text);
    if (parsed?.hasZone !== hasZone) {
      throw wrong(
        hasZone ? 'a timestamp such as 2024-01-31T12:00:00Z' : 'a timestamp such as 2024-01-31T12:00:00',
      );
    }
    const plain = isoTimestamp(parsed.micros, '').replace('T', ' ');
    return `TIMESTAMP '${plain}${hasZone ? ' UTC' : ''}'`;
  }
  return /^(var)?char/.test(column.type) ? quoteText(text) : `CAST(${quoteText(text)} AS ${column.type})`;
};

const rangeCondition = (column: Column, { min, max }: Extract<Check, { kind: 'range' }>): string => {
  if (min === undefined && max === undefined) {
    throw new CheckError(`range of ${column.name}: expected min, max or both, found neither`);
  }
  const name = quoteName(column.name);
  // DuckDB and Trino compare NaN differently. With NOT (a AND b), both treat NaN as outside a range that has
  // a minimum and a maximum.
  const holds = [
    ...(min === undefined ? [] : [`${name} >= ${literal(column, min)}`]),
    ...(max === undefined ? [] : [`${name} <= ${literal(column, max)}`]),
  ];
  return `NOT (${holds.join(' AND ')})`;
};

const bounds = (min: number | string | undefined, max: number | string | undefined): string =>
  [...(min === undefined ? [] : [`at least ${min}`]), ...(max === undefined ? [] : [`at most ${max}`])].join(
    ', ',
  );

/** Quotes each part of a table name such as `silver.ibge_localidades`. */
const tableName = (name: string): string => name.split('.').map(quoteName).join('.');

/**
 * Compiles a data quality check to SQL over the table or subquery `target`.
 * @throws CheckError
 */
export const compileCheck = (check: Check, target: CheckTarget): CompiledCheck => {
  const where = (condition: string): string => `SELECT * FROM ${target.relation} AS t WHERE ${condition}`;
  switch (check.kind) {
    case 'not_null': {
      const column = columnOf(target, check.column);
      return { expected: `${column.name} is not null`, rows: where(`${quoteName(column.name)} IS NULL`) };
    }
    case 'unique': {
      const keys = check.columns.map((name) => quoteName(columnOf(target, name).name));
      const own = target.columns.map(({ name }) => quoteName(name)).join(', ');
      return {
        expected: `one row for each ${check.columns.join(', ')}`,
        rows: `SELECT ${own} FROM (SELECT t.*, count(*) OVER (PARTITION BY ${keys.join(', ')}) AS lastro_same FROM ${target.relation} AS t) AS u WHERE lastro_same > 1`,
      };
    }
    case 'accepted_values': {
      const column = columnOf(target, check.column);
      if (check.values.length === 0)
        throw new CheckError(`accepted_values of ${column.name}: expected at least one value`);
      const list = check.values.map((value) => literal(column, value)).join(', ');
      return {
        expected: `one of ${check.values.join(', ')}`,
        rows: where(`${quoteName(column.name)} NOT IN (${list})`),
      };
    }
    case 'range': {
      const column = columnOf(target, check.column);
      const { min, max } = check;
      const range =
        min === undefined || max === undefined ? `to be ${bounds(min, max)}` : `from ${min} to ${max}`;
      return { expected: `${column.name} ${range}`, rows: where(rangeCondition(column, check)) };
    }
    case 'reference': {
      const name = quoteName(columnOf(target, check.column).name);
      const found = `SELECT 1 FROM ${tableName(check.table)} AS r WHERE r.${quoteName(check.to)} = t.${name}`;
      return {
        expected: `${check.column} references ${check.table}.${check.to}`,
        rows: where(`t.${name} IS NOT NULL AND NOT EXISTS (${found})`),
      };
    }
    case 'row_count': {
      const { min, max } = check;
      if (min === undefined && max === undefined)
        throw new CheckError('row_count: expected min, max or both, found neither');
      return {
        expected: `rows: ${bounds(min, max)}`,
        figure: `SELECT count(*) AS figure FROM ${target.relation}`,
        judge: (count) =>
          Number(count) + (target.erasedRows ?? 0) >= (min ?? 0) &&
          Number(count) <= (max ?? Number.POSITIVE_INFINITY),
      };
    }
    case 'freshness': {
      const column = columnOf(target, check.column);
      if (!/^(date|timestamp)/.test(column.type))
        throw new CheckError(
          `freshness of ${column.name}: expected a date or a timestamp, found ${column.type}`,
        );
      return {
        expected: `${column.name} not older than ${check.hours} h`,
        figure: `SELECT max(${quoteName(column.name)}) AS figure FROM ${target.relation}`,
        judge: (newest, now) => isFresh(newest, check.hours, now),
      };
    }
    case 'source':
      if (target.source instanceof Error) throw new CheckError(target.source.message);
      if (typeof target.source === 'object')
        return {
          expected: 'as many rows as the source',
          rows: `SELECT * FROM ${target.relation} WHERE false`,
        };
      return { expected: 'no row that differs from the source', rows: `SELECT * FROM ${target.source}` };
    case 'sql':
      return { expected: 'no rows', rows: check.sql.trim().replace(/;$/, '') };
  }
};

/**
 * Whether a column's newest date or timestamp is at most `hours` old. A date counts from the end of the day,
 * a timestamp without a zone is UTC, and null is stale.
 */
const isFresh = (newest: unknown, hours: number, now: Date): boolean => {
  if (typeof newest !== 'string') return false;
  const isDay = newest.length === 10;
  const at = Date.parse(isDay || newest.endsWith('Z') ? newest : `${newest}Z`) + (isDay ? 86_400_000 : 0);
  return now.getTime() - at <= hours * 3_600_000;
};
