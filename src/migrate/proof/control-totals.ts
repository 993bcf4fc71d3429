import type { Pool } from 'pg';
import { mapSettled } from '../../platform/concurrency.ts';
import type { PlanColumn, PlanTable } from '../plan/plan-file.ts';
import type { SqlServer } from '../sqlserver/connection.ts';
import { bracketed, quoted } from '../tsql/names.ts';
import { partsOf } from '../tsql/types.ts';
import type { Rows } from './rows.ts';

// Control totals, a check that shares no code with the copy: each database counts and sums the same columns
// itself. Comparing COPY text would miss a decoder bug, because the copy and the comparison would make the
// same mistake.

type Sums = {
  readonly source: string;
  readonly target: string;
  /**
   * An alternative sum in PostgreSQL that may match the source's total instead: string lengths in code points
   * rather than UTF-16 code units.
   */
  readonly or?: string;
};

/**
 * Builds SQL for a string's length in UTF-16 code units, which is what SQL Server counts unless the collation
 * supports characters beyond U+FFFF.
 */
const units = (name: string): string =>
  `length(${name}) + CASE WHEN octet_length(${name}) > length(${name}) THEN regexp_count(${name} COLLATE "C", '[\\U00010000-\\U0010FFFF]') ELSE 0 END`;

/**
 * Returns the expressions with which each database sums a column, or undefined if its values are only
 * counted.
 */
const sumsOf = ({ source, target, type, read, unstorable }: PlanColumn): Sums | undefined => {
  const [own, other] = [bracketed(source), quoted(target)];
  const { name, args } = partsOf(type);
  if (read !== undefined || unstorable !== undefined) return undefined;
  const added = (scale: string, value = own): string =>
    `CONVERT(decimal(38, ${scale}), SUM(CONVERT(decimal(38, ${scale}), ${value})))`;
  if (/int$/.test(name)) return { source: added('0'), target: `sum(${other}::numeric)` };
  if (name === 'bit') return { source: added('0'), target: `sum(${other}::integer)::numeric` };
  if (/money$/.test(name)) return { source: added('4'), target: `sum(${other})` };
  if (/^(decimal|numeric)$/.test(name)) {
    // A sum is limited to 38 digits, of which nine are reserved for adding up a billion rows.
    const [precision = 18, scale = 0] = args.map(Number);
    const modulus = `1${'0'.repeat(28)}`;
    if (precision - scale > 29)
      return {
        source: added('0', `CONVERT(decimal(38, 0), ${own}) % ${modulus}`),
        target: `sum(round(${other}::numeric) % ${modulus})`,
      };
    const kept = Math.min(scale, 29 - precision + scale);
    return { source: added(String(kept)), target: `sum(${other}::numeric(38,${kept}))` };
  }
  if (/^n?varchar$/.test(name))
    // LEN ignores trailing blanks, so they are replaced. REPLACE truncates at 8,000 bytes unless its input is
    // a `max` type.
    return {
      source: added('0', `LEN(REPLACE(CONVERT(nvarchar(max), ${own}), N' ', N'_'))`),
      target: `sum(${units(`${other}::text`)})::numeric`,
      or: `sum(length(${other}::text))::numeric`,
    };
  if (name === 'varbinary')
    return { source: added('0', `DATALENGTH(${own})`), target: `sum(octet_length(${other}))::numeric` };
  if (/^(date|datetime|datetime2|smalldatetime)$/.test(name))
    return {
      source: added('0', `DATEDIFF(day, '1900-01-01', ${own})`),
      target: `sum(${other}::date - date '1900-01-01')::numeric`,
    };
  return undefined;
};

export type ControlTotals = {
  readonly column: string;
  readonly values: string;
  /** Sum of the values (numbers), of the lengths (text and binary) or of the days since 1900 (dates). */
  readonly sum: string | null;
};

export type ControlTotalDifference = {
  readonly table: string;
  readonly column: string;
  readonly source: string;
  readonly target: string;
};

/** Strips trailing decimal zeros, since sums have different scales in the two databases. */
const plain = (value: string | null | undefined): string | null =>
  value?.includes('.') ? value.replace(/\.?0+$/, '') : (value ?? null);

/**
 * Builds the T-SQL count of a column's non-null values. SQL Server cannot count large-object types directly
 * (error 8117).
 */
const countSql = ({ source, type }: PlanColumn): string =>
  /^(n?text|image|xml)$/.test(type)
    ? `COUNT_BIG(CASE WHEN ${bracketed(source)} IS NOT NULL THEN 1 END)`
    : `COUNT_BIG(${bracketed(source)})`;

/** Columns per query. Each uses three of the 1,664 entries allowed in a PostgreSQL select list. */
const columnsAtOnce = 400;

/** Has both databases count and sum these rows of a table, and compares the results. */
export const compareControlTotals = async (
  server: SqlServer,
  target: Pool,
  table: PlanTable,
  rows: Rows,
): Promise<{ witnesses: ControlTotals[]; differences: ControlTotalDifference[] }> => {
  const columns = table.columns.filter(({ read }) => read === undefined);
  const [own, other]: [(string | null)[], (string | null)[]] = [[], []];
  for (let first = 0; first < columns.length; first += columnsAtOnce) {
    const of = (sides: readonly (keyof Sums)[], count: (column: PlanColumn) => string): string =>
      columns
        .slice(first, first + columnsAtOnce)
        .flatMap((column) => [count(column), ...sides.map((side) => sumsOf(column)?.[side] ?? 'NULL')])
        .join(', ');
    const text = `SELECT ${of(['target', 'or'], ({ target: name }) => `count(${quoted(name)})`)} FROM ${rows.target}`;
    const queries = [
      async () =>
        own.push(...(await server.query(`SELECT ${of(['source'], countSql)} FROM ${rows.source}`)).flat()),
      async () =>
        other.push(...(await target.query<(string | null)[]>({ text, rowMode: 'array' })).rows.flat()),
    ];
    await mapSettled(queries, 2, (query) => query());
  }
  const witnesses: ControlTotals[] = [];
  const differences: ControlTotalDifference[] = [];
  for (const [at, { source: column }] of columns.entries()) {
    const [values, sum] = own.slice(2 * at).map(plain);
    const [theirValues, theirSum, orSum] = other.slice(3 * at).map(plain);
    witnesses.push({ column, values: values ?? '0', sum: sum ?? null });
    if (values !== theirValues || (sum !== theirSum && (sum === null || sum !== orSum)))
      differences.push({
        table: table.source,
        column,
        source: `${values} values, sum ${sum}`,
        target: `${theirValues} values, sum ${theirSum}`,
      });
  }
  return { witnesses, differences };
};
