// The usual ("plain") formats of each column type, as a regular expression and as the SQL that converts them
// without further checks. Each accepts a subset of what the column's full parser accepts; plain-lines.test.ts
// compares the two.
// `plainForms` recognises such formats in SQL, for text that is already in DuckDB. The patterns here instead
// run on whole lines before DuckDB reads them, so they must also check value ranges. rule.test.ts runs both
// on one table of cases.
// The alternatives of a pattern must not overlap, or a line that does not match would take exponential time
// to reject.

import { plainOffset } from '../../platform/columns/read-date.ts';
import { decimalDigits, isTemporal } from '../../platform/columns/rule.ts';
import { canonicalSql, sqlType } from '../../platform/columns/sql.ts';
import { quoteText } from '../../platform/duckdb/session.ts';
import type { Column } from '../tables/columns.ts';
import type { Digits } from '../tables/profile.ts';
import { ruleOf } from '../tables/values.ts';

/** Returns how many whole and fractional digits always fit in the column's type. */
export const digitsOfType = ({ type }: Column): Digits => {
  const exact = decimalDigits(type);
  if (exact) return { whole: exact.precision - exact.scale, scale: exact.scale, minScale: 0 };
  if (type === 'float' || type === 'double') return { whole: 30, scale: 30, minScale: 0 };
  return { whole: type === 'int' ? 9 : 18, scale: 0, minScale: 0 };
};

const numberPattern = (
  { decimal, currency }: Column,
  { whole, scale, minScale }: Digits,
): string | undefined => {
  if (whole < 1 || minScale > scale) return undefined;
  const mark = decimal === ',' ? ',' : String.raw`\.`;
  const digits = String.raw`[1-9]\d{0,${whole - 1}}`;
  const wholes = [digits, '0'];
  if (decimal === ',') {
    const groups = Math.floor((whole - 1) / 3);
    if (groups > 1) wholes.push(String.raw`[1-9]\d{0,2}(?:\.\d{3}){1,${groups - 1}}`);
    if (groups > 0) wholes.push(String.raw`[1-9]\d{0,${whole - 3 * groups - 1}}(?:\.\d{3}){${groups}}`);
    // Fixed-width exports pad amounts with zeros.
    if (scale > 0) wholes.push(`(?:0{1,12}${digits}|0{2,20})(?=,)`);
  }
  const fraction =
    scale === 0 ? '' : String.raw`(?:${mark}\d{${Math.max(1, minScale)},${scale}})${minScale > 0 ? '' : '?'}`;
  const unit = currency ? String.raw`(?:R\$[ \xa0]{0,20}|-R\$[ \xa0]?(?=[1-9]))?` : '';

  // Exclude negative zero, because a float would keep its sign.
  return `${unit}(?:-(?=[1-9]|0${mark}0*[1-9]))?(?:${wholes.join('|')})${fraction}`;
};

/** Pairs of a day pattern and the months that have those days in every year, which excludes 29 February. */
const daysOfMonths = [
  [String.raw`(?:0[1-9]|1\d|2[0-8])`, '(?:0[1-9]|1[0-2])'],
  ['(?:29|30)', '(?:0[13-9]|1[0-2])'],
  ['31', '(?:0[13578]|1[02])'],
] as const;
const year = String.raw`(?:19|[2-9]\d)\d\d`;
const leapYear = String.raw`(?:(?:19|[2-9]\d)(?:0[48]|[2468][048]|[13579][26])|2000)`;
const minute = String.raw`(?:[01]\d|2[0-3]):[0-5]\d`;

const datePattern = ({ type, dateOrder, timeZone }: Column): string => {
  const days = (write: (day: string, month: string) => string): string =>
    `(?:${daysOfMonths.map(([day, month]) => write(day, month)).join('|')})`;
  // Until the column has a time zone, a time without an offset must take the slow path, which notices that a
  // zone is needed.
  const needsOffset = type === 'timestamptz' && timeZone === undefined;
  const optional = needsOffset ? '' : '?';
  const zone = type === 'timestamptz' ? plainOffset + optional : '';
  const isoTime =
    type === 'date' ? '' : String.raw`(?:[T ]${minute}:[0-5]\d(?:\.\d{1,6})?${zone})${optional}`;
  const iso = `(?:${year}-${days((day, month) => `${month}-${day}`)}|${leapYear}-02-29)${isoTime}`;
  if (!dateOrder || needsOffset) return iso;

  const ordered = (day: string, month: string): string =>
    dateOrder === 'dmy' ? `${day}/${month}` : `${month}/${day}`;
  const local = `(?:${days(ordered)}/${year}|${ordered('29', '02')}/${leapYear})`;
  return `(?:${local}${type === 'date' ? '' : String.raw`(?: ${minute}(?::[0-5]\d)?)?`}|${iso})`;
};

const trueWords = ['true', 'TRUE', 'True', 'VERDADEIRO'];
const falseWords = ['false', 'FALSE', 'False', 'FALSO'];

/**
 * Returns the pattern for the values of a non-text column that the fast path accepts, with numbers limited to
 * `digits`, or undefined if it accepts none.
 */
export const plainValue = (column: Column, digits: Digits): string | undefined => {
  if (column.type === 'boolean') return `(?:${[...trueWords, ...falseWords].join('|')})`;
  return isTemporal(column.type) ? datePattern(column) : numberPattern(column, digits);
};

/**
 * Returns the column's null marker, such as `NULL`. A text column has none, because the word is an ordinary
 * value there.
 */
export const plainMissing = ({ type, missing }: Column): string | undefined =>
  type === 'string' || /\s/.test(missing ?? '') ? undefined : missing;

/**
 * How DuckDB reads a column of the staging file, which holds both cells copied verbatim and values already
 * converted in JavaScript.
 */
export type StagedColumn = {
  /** The column's type in the `read_csv` call. */
  readonly type: string;
  readonly value: (cell: string) => string;
  /**
   * Rewrites a converted value in the notation of the cells copied verbatim (such as a decimal comma), so
   * that DuckDB does not misread it.
   */
  readonly write?: (canonical: string) => string;
};

const conversion = (column: Column): Omit<StagedColumn, 'type'> | undefined => {
  const { type, decimal, dateOrder } = column;
  const to = sqlType(type);
  if (type === 'string') return undefined;
  if (type === 'boolean') return { value: (cell) => `${cell} IN (${trueWords.map(quoteText).join(', ')})` };
  if (!isTemporal(type))
    return decimal === ','
      ? {
          value: (cell) => `replace(replace(${cell}, '.', ''), ',', '.')::${to}`,
          write: (canonical) => canonical.replace('.', ','),
        }
      : undefined;
  const rule = ruleOf(column);
  if (!dateOrder) return rule.zone ? { value: (cell) => canonicalSql(rule, cell) } : undefined;
  const typed = rule.zone ? ` AT TIME ZONE ${quoteText(rule.zone)}` : `::${to}`;
  const day = dateOrder === 'dmy' ? '%d/%m/%Y' : '%m/%d/%Y';
  const formats = type === 'date' ? `'${day}'` : `['${day} %H:%M:%S', '${day} %H:%M', '${day}']`;
  return {
    value: (cell) =>
      `if(contains(${cell}, '/'), strptime(${cell}, ${formats})${typed}, ${canonicalSql(rule, cell)})`,
  };
};

const hasFractions = ({ type }: Column): boolean => /^(decimal|float|double)/.test(type);

/**
 * Whether DuckDB's CSV reader can parse decimal commas itself. It has one decimal separator setting per file,
 * so every decimal and float column must use the comma.
 */
export const readsDecimalCommas = (columns: readonly Column[], separator: string): boolean =>
  separator !== ',' && columns.filter(hasFractions).every(({ decimal }) => decimal === ',');

/** Describes how DuckDB reads a staged column that holds only canonical text. */
export const canonicalColumn = (column: Column): StagedColumn => {
  const rule = ruleOf(column);
  return rule.zone
    ? { type: 'VARCHAR', value: (cell) => canonicalSql(rule, cell) }
    : { type: sqlType(column.type), value: (cell) => cell };
};

/**
 * Describes how DuckDB reads a column of the staging file. If the cells copied verbatim from the input need
 * no conversion, DuckDB's CSV reader parses the column itself, which is faster.
 */
export const stagedColumn = (column: Column, hasDecimalCommas = false): StagedColumn => {
  const missing = plainMissing(column);
  const converted = conversion(column);
  const hasUnit = column.currency && column.type !== 'string';
  if (missing === undefined && !hasUnit && (!converted || (hasDecimalCommas && hasFractions(column))))
    return { type: sqlType(column.type), value: (cell) => cell, write: converted?.write };
  const { value = (cell: string) => `${cell}::${sqlType(column.type)}`, write } = converted ?? {};
  return {
    type: 'VARCHAR',
    value: (cell) => {
      const present = missing === undefined ? cell : `nullif(${cell}, ${quoteText(missing)})`;
      return value(
        hasUnit ? `replace(replace(replace(${present}, 'R$', ''), ' ', ''), chr(160), '')` : present,
      );
    },
    write,
  };
};
