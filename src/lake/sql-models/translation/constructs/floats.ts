/** DuckDB's conversions of floating-point numbers, step by step, so that the last bit is the same. */
import type { Context } from './construct.ts';
import { fromUnits } from './decimals.ts';
import { as, between, bind, decimal, guard, precision, scale, type Value } from './value.ts';

/** Rounds a double's halves away from zero, and keeps a negative zero. */
export const roundDouble = (sql: string): string =>
  bind([sql], (x) => `IF(abs(${x} - truncate(${x})) >= 5e-1, truncate(${x}) + sign(${x}), truncate(${x}))`);

/** A decimal's digits as an integer. This goes through text, because a multiplication could overflow. */
export const unscaled = (sql: string): string => as(`replace(CAST(${sql} AS VARCHAR), '.')`, 'HUGEINT');

/** Prints the upper 26 bits of a double, by Veltkamp's splitting. */
const upperHalf = (x: string): string => `${x} * 134217729e0 - (${x} * 134217729e0 - ${x})`;

/**
 * Prints `a * b + c` of doubles without rounding the product, for which Trino has no function. It adds back the
 * rounding errors of the product (Dekker's method) and of the sum (Knuth's).
 */
export const fusedMultiplyAdd = (...operands: [a: string, b: string, c: string]): string =>
  bind(operands, (a, b, c) =>
    bind([upperHalf(a), upperHalf(b), `${a} * ${b}`, `${a} * ${b} + ${c}`], (a1, b1, product, sum) => {
      const [a2, b2] = [`(${a} - ${a1})`, `(${b} - ${b1})`];
      const productError = `${a1} * ${b1} - ${product} + ${a1} * ${b2} + ${a2} * ${b1} + ${a2} * ${b2}`;
      const sumError = `(${product} - (${sum} - (${sum} - ${product}))) + (${c} - (${sum} - ${product}))`;
      return bind(
        [`${sumError} + (${productError})`],
        (error) => `IF(is_finite(${error}), ${sum} + ${error}, ${sum})`,
      );
    }),
  );

/**
 * Rounds a double to a multiple of 1 / `unit`. A product that only became a half by its own rounding is no tie, so
 * 2.675, which is a little less as a double, gives 2.67.
 */
export const roundToFraction = (x: string, unit: string): string =>
  bind([`${x} * ${unit}`], (product) => {
    const isHalf = `abs(${product} - truncate(${product})) = 5e-1`;
    const isLess = `sign(${x}) * ${fusedMultiplyAdd(x, unit, `-${product}`)} < 0`;
    const rounded = `IF(${isHalf} AND ${isLess}, truncate(${product}), ${roundDouble(product)})`;
    return `IF(is_finite(${product}), ${rounded} / ${unit}, ${x})`;
  });

/** Gives the nearest double or float, as DuckDB does. Trino's own cast of a long decimal may round twice. */
export const exactThroughText = (sql: string, type: 'DOUBLE' | 'FLOAT'): string =>
  as(as(sql, 'VARCHAR'), type);

/** Trino's faster cast divides the digits by a power of ten, which is right while a double holds both exactly. */
export const exactToDouble = ({ sql, type }: Value): string => {
  const places = scale(type);
  if (type === 'BIGINT' || precision(type) <= 15) return as(sql, 'DOUBLE');
  if (places > 22) return exactThroughText(sql, 'DOUBLE');

  const limit = as(`'${2n ** 53n}E-${places}'`, type);
  return bind([sql], (x) => `IF(abs(${x}) > ${limit}, ${exactThroughText(x, 'DOUBLE')}, ${as(x, 'DOUBLE')})`);
};

export const doubleToFloat = (sql: string): string =>
  bind(
    [sql],
    (x) => `IF(abs(${x}) >= 3e38, ${guard('convert a very large number to FLOAT')}, ${as(x, 'FLOAT')})`,
  );

/** Converts a double without a fraction exactly. Trino's own cast to a decimal keeps only 17 digits. */
export const wholeToExact = (sql: string, type: string): Value => {
  const digits = (whole: string): string => as(as(whole, 'BIGINT'), 'DECIMAL(19,0)');
  if (precision(type) <= 18 || type === 'BIGINT') return { sql: digits(sql), type: 'DECIMAL(19,0)' };

  const word = 2n ** 62n;
  const joined = bind(
    [sql],
    (x) => `${digits(`truncate(${x} / ${word}e0)`)} * ${decimal(word)} + ${digits(`${x} % ${word}e0`)}`,
  );
  return { sql: joined, type: 'HUGEINT' };
};

export const doubleToDecimal = (context: Context, sql: string, type: string): string =>
  fromUnits(context, wholeToExact(roundDouble(`${sql} * 1e${scale(type)}`), type), type);

/** Prints the shortest digits that identify a double, in the range where DuckDB writes no exponent. */
export const doubleToText = (sql: string): string =>
  bind([sql], (x) => {
    const plain = `regexp_replace(CAST(CAST(${x} AS DECIMAL(38,21)) AS VARCHAR), '(?<=[0-9])0+$')`;
    return `CASE WHEN ${x} = 0 THEN IF(1 / ${x} < 0, '-0.0', '0.0') WHEN ${between(`abs(${x})`, '1e-4', '1e15')} THEN ${plain}
      WHEN ${x} IS NOT NULL THEN ${guard('print a very large or small double')} END`;
  });
