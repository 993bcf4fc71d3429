import { cast } from './casts.ts';
import type { Construct, Context } from './construct.ts';
import { bind, guard, isInteger, refuse, timestamptz, type Value } from './value.ts';

export const series: Construct = {
  name: 'generate_series and range',
  examples: [
    ['SELECT n FROM t, range(a, b) r (n)', '(1, 3), (5, 1)', 1, 2],
    [
      'SELECT generate_series::DATE FROM t, generate_series(a, b, INTERVAL 1 MONTH)',
      "(DATE '2024-01-01', DATE '2024-02-01')",
      '2024-01-01',
      '2024-02-01',
    ],
  ],
};

const zero: Value = { sql: '0', type: 'INTEGER' };

const ascendingStep = (step: Value | undefined): string => {
  if (!step) return '1';
  if (isInteger(step.type) && Number(step.constant?.text) > 0) return step.sql;

  const [part, ...others] = Object.entries(step.interval ?? {});
  const isAscending = part && others.length === 0 && Number(part[1]) > 0;
  return isAscending ? `INTERVAL '${part[1]}' ${part[0]}` : refuse('a series with this step');
};

/** Prints a series as a relation of one column. Trino fails on more than 10,000 values. */
export const printSeries = (
  context: Context,
  called: string,
  args: readonly Value[],
): { sql: string; type: string } => {
  context.use(series);
  if (args.some(({ type }) => type === timestamptz)) return refuse(`${called} of ${timestamptz}`);

  const [start = zero, end = zero, step] = args.length === 1 ? [zero, ...args] : args;
  const type = step?.interval ? 'TIMESTAMP' : 'BIGINT';
  const values = bind([cast(context, start, type), cast(context, end, type)], (from, to) => {
    // DuckDB adds each month to the previous value, so a 31st becomes a 28th for good.
    const first = step?.interval?.month
      ? `IF(day(${from}) > 28, ${guard("step from a month's end")}, ${from})`
      : from;
    const all = `IF(${from} <= ${to}, sequence(${first}, ${to}, ${ascendingStep(step)}))`;
    return called === 'range' ? `array_remove(${all}, ${to})` : all;
  });
  return { sql: `UNNEST(${values})`, type };
};
