import { cast } from './casts.ts';
import { sortKey } from './comparisons.ts';
import { balances, type Call, type FunctionEntry } from './construct.ts';
import { exactArithmetic, fromUnits, keptPlaces, maxDigits } from './decimals.ts';
import { fusedMultiplyAdd, unscaled } from './floats.ts';
import {
  as,
  bind,
  constantText,
  guard,
  isDecimal,
  isFloat,
  precision,
  refuse,
  scale,
  type Value,
} from './value.ts';

export type Aggregation = Call & {
  /** Prints one of Trino's aggregates with the call's DISTINCT, FILTER and OVER. `only` is a further filter. */
  readonly apply: (name: string, args: readonly string[], only?: string) => string;
  /** Prints the array of an expression's values, in the order of the call's ORDER BY. */
  readonly inOrder: (sql: string) => string;
  /** Whether rows leave the window's frame. */
  readonly isSliding: boolean;
};

const withoutNulls = (array: string): string => `filter(${array}, x -> x IS NOT NULL)`;

const sum = (call: Aggregation, value: Value): string => {
  if (!isFloat(value.type)) return call.apply('sum', [cast(call, value, `DECIMAL(38,${scale(value.type)})`)]);

  const doubles = [cast(call, value, 'DOUBLE')];
  if (!call.isSliding) return call.apply('sum', doubles);
  // Trino subtracts the rows that leave a frame, so their rounding errors would stay in the sum.
  return `reduce(${withoutNulls(call.apply('array_agg', doubles))}, CAST(NULL AS DOUBLE), (s, x) -> coalesce(s, 0) + x, s -> s)`;
};

/** Trino rounds the average of decimals to their scale. This divides the sum, padded with zeros, and rounds once. */
const average = (call: Aggregation, value: Value): string => {
  const count = call.apply('count', [value.sql]);
  if (isFloat(value.type)) return `${sum(call, value)} / ${count}`;

  // Under the rounding rule, the quotient needs room for its fraction.
  const padded = call.decimalRule === 'exact' ? maxDigits : maxDigits - keptPlaces;
  return bind([unscaled(sum(call, value)), count], (total, n) => {
    const digits = as(`abs(${total})`, 'VARCHAR');
    const quotient = `${as(`rpad(${digits}, ${padded}, '0')`, 'HUGEINT')} / ${n} * sign(${total})`;
    const exponent = `length(${digits}) - ${padded + scale(value.type)}`;
    return `${as(quotient, 'VARCHAR')} || 'E' || ${as(exponent, 'VARCHAR')}`;
  });
};

/** Lets `body` read the sorted values, if there are any. Trino's own percentiles are approximate. */
const withSorted = ({ apply }: Aggregation, { sql }: Value, body: (values: string) => string): string =>
  bind(
    [`array_sort(${withoutNulls(apply('array_agg', [sql]))})`],
    (values) => `IF(cardinality(${values}) > 0, ${body(values)})`,
  );

const checkedFraction = (fraction: Value): Value =>
  Number(constantText(fraction, 'a quantile')) >= 0 ? fraction : refuse('a negative quantile');

const continuousQuantile = (call: Aggregation, value: Value, fraction?: Value): string => {
  const { type } = call;
  const share = fraction ? cast(call, checkedFraction(fraction), 'DOUBLE') : '5e-1';

  const interpolate = (low: string, high: string, weight: string): string => {
    if (type === 'DOUBLE') return fusedMultiplyAdd(low, `1 - ${weight}`, `${high} * ${weight}`);
    if (!isDecimal(type)) return refuse(`${call.called} of ${type}`);

    // DuckDB has one formula for decimals that it stores in 128 bits, and another for shorter ones.
    const units = (sql: string): string => as(unscaled(sql), 'DOUBLE');
    const span = `(${units(high)} - ${units(low)})`;
    const between = as(
      precision(type) > 18
        ? `${units(low)} + truncate(${span} * ${weight})`
        : `truncate(${fusedMultiplyAdd(span, weight, units(low))})`,
      'BIGINT',
    );
    const isLong = `abs(${units(low)}) + abs(${units(high)}) > 9e15`;
    return `IF(${isLong}, ${guard('interpolate between long decimals')}, ${fromUnits(call, { sql: between, type: 'BIGINT' }, type)})`;
  };

  return withSorted(call, { sql: cast(call, value, type), type }, (values) => {
    const position = `(cardinality(${values}) - 1) * ${share}`;
    const at = (rounding: string): string => `${values}[CAST(${rounding}(${position}) AS BIGINT) + 1]`;
    return bind(
      [at('floor'), at('ceil'), `${position} % 1`],
      (low, high, weight) => `IF(${weight} = 0, ${low}, ${interpolate(low, high, weight)})`,
    );
  });
};

export const aggregates: readonly FunctionEntry<Aggregation>[] = [
  {
    name: 'count',
    spellings: ['count', 'count_star'],
    takes: ['any?'],
    print: ({ apply }, value?: Value) => apply('count', [value?.sql ?? '1']),
    examples: [['count(*) * 10 + count(DISTINCT a) FILTER (WHERE a > 1)', '(1), (2), (2), (NULL)', 41]],
  },
  {
    name: 'sum',
    takes: ['number'],
    print: sum,
    examples: [
      ['sum(a)', '(9223372036854775807), (1)', '9223372036854775808'],
      ['sum(b) OVER (ORDER BY a ROWS 1 PRECEDING)', '(1, 1e20), (2, 1), (3, 1)', 1e20, 1e20, 2],
      ['sum(a)', balances, '98765433110.10'],
    ],
  },
  {
    name: 'count_if',
    spellings: ['count_if', 'countif', 'sum'],
    takes: ['boolean'],
    print: sum,
    examples: [['SELECT count_if(b) FROM t GROUP BY a', '(1, true), (1, false), (2, NULL)', '1', null]],
  },
  {
    name: 'avg',
    spellings: ['avg', 'mean'],
    takes: ['number'],
    print: average,
    examples: [
      ['avg(a)', '(0.01), (0.02), (NULL)', 0.015],
      ['avg(a)', balances, 49382716555.05],
      ['round(avg(b), 10)', balances, 0.068483735],
    ],
  },
  {
    name: 'product',
    takes: ['number'],
    print: (call, value) =>
      call.apply('reduce_agg', [cast(call, value, 'DOUBLE'), '1e0', '(p, x) -> p * x', '(p, x) -> p * x']),
    examples: [
      ['SELECT product(b) FROM t GROUP BY a', '(1, 1.5), (1, -2), (1, NULL), (2, NULL)', -3, null],
      ['product(1 + b)', balances, 1.1370296008613041],
    ],
  },
  {
    name: 'min and max',
    spellings: ['min', 'max'],
    takes: ['any'],
    print: ({ called, apply }, { sql, type }) =>
      called === 'max' && isFloat(type)
        ? `IF(${apply('bool_or', [`is_nan(${sql})`])}, nan(), ${apply('max', [sql])})`
        : apply(called, [sql]),
    examples: [
      ['SELECT max(a) FROM t UNION ALL SELECT min(a) FROM t', "('NaN'::DOUBLE), (1)", 'NaN', 1],
      ['max(a) - min(a)', balances, '98765431109.00'],
    ],
  },
  {
    name: 'bool_and and bool_or',
    spellings: ['bool_and', 'bool_or'],
    takes: ['boolean'],
    print: ({ called, apply }, { sql }) => apply(called, [sql]),
    examples: [['bool_and(a) AND bool_or(a)', '(true), (NULL)', true]],
  },
  {
    name: 'stddev and variance',
    spellings: ['stddev', 'stddev_samp', 'stddev_pop', 'variance', 'var_samp', 'var_pop'],
    takes: ['number'],
    print: (call, value) =>
      bind(
        [call.apply(call.called, [cast(call, value, 'DOUBLE')])],
        (x) => `IF(NOT is_finite(${x}), ${guard('report an infinite variance')}, ${x})`,
      ),
    examples: [
      ['SELECT stddev(b) FROM t GROUP BY a', '(1, 1), (1, 3), (1, 5), (2, 1)', 2, null],
      ['round(stddev(a), 2)', balances, 69837706083.99],
    ],
  },
  {
    name: 'arg_max and arg_min',
    spellings: ['arg_max', 'argmax', 'max_by', 'arg_min', 'argmin', 'min_by'],
    takes: ['any', 'any'],
    print: (call, value, by) => {
      const key = isFloat(by.type)
        ? bind([sortKey(by)], (x) => `IF(${x} IS NOT NULL, ROW(is_nan(${x}), ${x}))`)
        : by.sql;
      return call.apply(
        call.called.includes('max') ? 'max_by' : 'min_by',
        [cast(call, value, call.type), key],
        `${value.sql} IS NOT NULL`,
      );
    },
    examples: [
      ['arg_max(a, b) || arg_min(a, b)', "('x', 'NaN'::DOUBLE), ('y', 2), (NULL, 1)", 'xy'],
      ['arg_max(b, a)', balances, '0.00045513'],
    ],
  },
  {
    name: 'median and quantile_cont',
    spellings: ['median', 'quantile_cont'],
    takes: ['number', 'number?'],
    print: continuousQuantile,
    examples: [
      ['median(a)', '(-1.25), (-1.28), (NULL)', '-1.26'],
      ['median(a::DECIMAL(38,2))', '(-1.25), (-1.28)', '-1.27'],
      ['quantile_cont(a, 0.3)', '(-1.47), (4.23)', '0.23'],
      ['quantile_cont(a::DOUBLE, 0.3)', '(-66.03638852061499), (133.97971129247298)', -6.031558576688597],
      ['percentile_cont(0.75) WITHIN GROUP (ORDER BY a)', '(1), (2), (5)', 3.5],
      ['median(b::DECIMAL(38,8))', balances, '0.06848373'],
    ],
  },
  {
    name: 'quantile_disc',
    spellings: ['quantile_disc', 'quantile'],
    takes: ['any', 'decimal'],
    print: (call, value, fraction) =>
      withSorted(call, value, (values) => {
        const count = { sql: `cardinality(${values})`, type: 'BIGINT' };
        const position = exactArithmetic(call, count, '*', checkedFraction(fraction));
        return `${values}[greatest(CAST(ceil(${position}) AS BIGINT), 1)]`;
      }),
    examples: [
      ['quantile_disc(a, 0.5)', '(4), (3), (2), (1)', 2],
      ['quantile_disc(a, 0.99)', balances, '98765432109.55'],
    ],
  },
  {
    name: 'string_agg',
    spellings: ['string_agg', 'listagg', 'group_concat'],
    takes: ['any', 'text?'],
    print: (call, value, separator?: Value) =>
      bind(
        [withoutNulls(call.inOrder(cast(call, value, 'VARCHAR')))],
        (texts) => `IF(cardinality(${texts}) > 0, array_join(${texts}, ${separator?.sql ?? "','"}))`,
      ),
    examples: [["string_agg(DISTINCT a, '; ' ORDER BY a)", "('b'), (''), ('b'), (NULL)", '; b']],
  },
  {
    name: 'first and last',
    spellings: ['first', 'last'],
    takes: ['any'],
    print: ({ called, inOrder }, { sql }) => `element_at(${inOrder(sql)}, ${called === 'first' ? 1 : -1})`,
    examples: [
      ['coalesce(first(b ORDER BY a), last(b ORDER BY a))', '(1, NULL), (2, 5), (3, 7)', 7],
      ['last(a ORDER BY b)', balances, '1000.55'],
    ],
  },
  {
    name: 'any_value',
    takes: ['any'],
    print: ({ apply }, { sql }) =>
      bind(
        [apply('min', [sql]), apply('max', [sql])],
        (low, high) =>
          `IF(${low} IS DISTINCT FROM ${high}, ${guard('choose among the values of any_value')}, ${low})`,
      ),
    examples: [
      ['any_value(a)', '(NULL), (5), (5)', 5],
      ['SELECT any_value(b) FROM t GROUP BY a', balances, '0.00045513', '0.13651234'],
    ],
  },
];
