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

/** DuckDB converts each half of a 128-bit integer by itself. */
const hugeintToDouble = (n: string): string => {
  const word = decimal(2n ** 64n);
  const low = `(${n} % ${word} + ${word}) % ${word}`;
  return `IF(${between(n, `-${word}`, '-1')}, -CAST(-${n} - 1 AS DOUBLE) - 1, CAST(${low} AS DOUBLE) + CAST(${n} - ${low} AS DOUBLE))`;
};

/** Beyond 2^53 units of the last place, DuckDB converts a decimal's whole part and its fraction separately. */
export const exactToDouble = ({ sql, type }: Value): string => {
  const places = scale(type);
  if (type === 'BIGINT' || precision(type) <= 15) return as(sql, 'DOUBLE');

  return bind([sql], (x) => {
    const convert = precision(type) > 18 ? hugeintToDouble('n') : as('n', 'DOUBLE');
    const fraction = places === precision(type) ? x : `${x} - truncate(${x})`;
    const parts = `transform(ARRAY[${as(`truncate(${x})`, 'HUGEINT')}, ${unscaled(fraction)}], n -> ${convert})`;
    const large = bind([parts], (part) => `${part}[1] + ${part}[2] / 1e${places}`);
    // Powers of ten above 10^22 are inexact, so DuckDB's division then differs from a correct rounding.
    const small = places > 22 ? `${as(unscaled(x), 'DOUBLE')} / 1e${places}` : as(x, 'DOUBLE');
    return `IF(abs(${x}) > ${as(`'${2n ** 53n}E-${places}'`, type)}, ${large}, ${small})`;
  });
};

/** As `exactToDouble`, with the limit of 2^24 units. A 128-bit integer becomes a double first. */
export const exactToFloat = ({ sql, type }: Value): string =>
  bind([sql], (x) => {
    const convert = (whole: string): string =>
      as(as(whole, precision(type) > 18 ? 'DOUBLE' : 'BIGINT'), 'FLOAT');
    const divided = (part: string): string => `${convert(unscaled(part))} / REAL '1e${scale(type)}'`;
    const large = `${convert(`truncate(${x})`)} + ${divided(`${x} - truncate(${x})`)}`;
    return `IF(abs(${unscaled(x)}) > ${2 ** 24}, ${large}, ${divided(x)})`;
  });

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
