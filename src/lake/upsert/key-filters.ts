import { allRows, type DuckSession, quoteName } from '../../platform/duckdb/session.ts';
import { currentSchema } from '../iceberg/metadata.ts';
import type { Condition, Predicate } from '../iceberg/scan/predicate.ts';
import type { Table } from '../iceberg/table.ts';

/** With more distinct values than this, files are chosen by the range of the values alone. */
const maxListedValues = 5_000;

/** Returns per-column predicates that every key in the relation `keys` satisfies. */
export const keyFilters = async (
  { connection }: DuckSession,
  table: Table,
  key: readonly string[],
  keys: string,
): Promise<{ ranges: Predicate; values: Predicate }> => {
  const [ranges, values]: [Condition[], Condition[]] = [[], []];
  const { fields } = currentSchema(table.metadata);
  for (const column of key) {
    const type = fields.find(({ name }) => name === column)?.type;
    if (!['int', 'long', 'date', 'string'].includes(String(type))) continue;
    const name = quoteName(column);
    const [found] = await allRows(
      connection,
      `SELECT min(${name})::VARCHAR AS min, max(${name})::VARCHAR AS max, approx_count_distinct(${name}) AS about FROM ${keys}`,
    );
    const ends = [found?.['min'], found?.['max']].filter((end) => typeof end === 'string');
    // Skip the column if a bound cannot be used in a filter: it overflows an `int` column that is being
    // widened, or contains NUL, which SQL text cannot hold.
    if (ends.some((end) => end.includes('\0') || (type === 'int' && Math.abs(Number(end)) >= 2 ** 31)))
      continue;
    ranges.push(...ends.map((value, at): Condition => ({ column, op: at === 0 ? '>=' : '<=', value })));
    // Checking the approximate count first avoids an exact DISTINCT over millions of keys.
    if (Number(found?.['about']) > 2 * maxListedValues) continue;
    const listed = await allRows(
      connection,
      `SELECT DISTINCT ${name}::VARCHAR AS value FROM ${keys} WHERE ${name} IS NOT NULL LIMIT ${maxListedValues + 1}`,
    );
    if (listed.length <= maxListedValues)
      values.push({ column, op: 'in', values: listed.map(({ value }) => String(value)) });
  }
  return { ranges, values };
};
