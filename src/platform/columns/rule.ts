// How a text becomes a value of a column, for `lastro load`, pipelines and `csvFile` alike. A rule has two
// implementations:
// - JavaScript (read.ts) handles every text, and returns the value as canonical text.
// - SQL (sql.ts) handles only the simplest formats, for bulk reading, and leaves the others to JavaScript.
// rule.test.ts checks both against one table of cases.

import type { DateOrder } from '../../shared/written/date.ts';
import type { DocumentKind } from '../../shared/written/document.ts';
import type { DecimalMark } from '../../shared/written/number.ts';

/** A column type, with Iceberg's name for it. */
export type ColumnType =
  | 'string'
  | 'boolean'
  | 'int'
  | 'long'
  | 'float'
  | 'double'
  | `decimal(${number},${number})`
  | 'date'
  | 'timestamp'
  | 'timestamptz';

/** Also the types that are never inferred from text, but that a database declares. */
export type RuleType = ColumnType | 'binary' | 'uuid' | 'time';

/**
 * The lenient options: formats that a rule may accept beyond plain numbers, `true`, `false` and ISO 8601. The
 * default (`common`) rules enable all of them.
 */
export const commonLeniencies = [
  /** An empty text is null. */
  'emptyAsNull',
  /** `NULL`, `N/A`, `NaN`, `-` and the like are null, except in a text column. */
  'missingWords',
  /** `1`, `sim`, `yes`, `verdadeiro` and their opposites are booleans. */
  'booleanWords',
  /**
   * Numbers may have thousands separators, `R$`, `%`, exponents, and negatives written as `1-` or `(1,00)`.
   */
  'writtenNumbers',
  /**
   * Dates may be written as `5/3/2026`, `5 mar 2026`, `20260305` or serial numbers, and times with AM or PM.
   * Midnight timestamps and dates are interchangeable, and an all-zero date is null.
   */
  'writtenDates',
  /** Timestamps are cut to microseconds. SQL Server and .NET write seven decimals. */
  'subMicroseconds',
  /** A float column accepts values that it cannot hold exactly: large integers, and tiny numbers as zero. */
  'roundedFloats',
  /** NUL is removed from text, and accents are composed (NFC). */
  'normalizedText',
] as const;

export type Leniency = (typeof commonLeniencies)[number];

export type ColumnRule = {
  readonly type: RuleType;
  readonly accept: readonly Leniency[];
  /** The decimal mark. If unset, it is a point, and a number with a comma is rejected. */
  readonly decimal?: DecimalMark | undefined;
  /**
   * The order of day and month for `writtenDates`. If unset and not implied by `format`, a date such as
   * 05/03/2026 is rejected.
   */
  readonly dateOrder?: DateOrder | undefined;
  /** The first year of the 100-year range to which two-digit years are mapped. */
  readonly centuryStart?: number | undefined;
  /** A pattern of `yyyy`, `MM`, `dd`, `HH`, `mm` and `ss`, or `epoch` or `epoch_ms`. */
  readonly format?: string | undefined;
  /** The zone of a `timestamptz` without an offset, and of an epoch that becomes a date or local time. Default UTC. */
  readonly zone?: string | undefined;
  /** Marks a CPF or CNPJ column, whose lost leading zeros are restored. */
  readonly document?: DocumentKind | undefined;
};

/**
 * Returns the value as canonical text (see `canonicalSql`), null if the text means "no value", or undefined if it does
 * not fit. `isNumber`: the source typed the text as a number, so its decimal mark is a point whatever the column's is.
 */
export type ReadValue = (text: string, isNumber?: boolean) => string | null | undefined;

export const isTemporal = (type: RuleType): boolean => type === 'date' || type.startsWith('timestamp');

export const isEpoch = ({ type, format }: ColumnRule): boolean =>
  isTemporal(type) && (format === 'epoch' || format === 'epoch_ms');

/** Precision and scale of a decimal type. */
export const decimalDigits = (type: RuleType): { precision: number; scale: number } | undefined => {
  const [, precision, scale] = /^decimal\((\d+), ?(\d+)\)$/.exec(type) ?? [];
  return precision === undefined ? undefined : { precision: Number(precision), scale: Number(scale) };
};
