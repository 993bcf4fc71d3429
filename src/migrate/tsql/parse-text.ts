import { baseOf, digitsOf, familyOf, integerLimits, type Typed } from './typed.ts';
import { partsOf, targetType } from './types.ts';

// Conversions of strings: dates in a CONVERT style, and TRY_CAST. They validate their input first, because
// PostgreSQL 15 cannot catch an error within a SQL expression.

/** A string without surrounding blanks, under a collation that regular expressions accept. */
const trimmed = ({ sql }: Typed): string => `btrim(${sql}::text COLLATE "C")`;

const timePattern = '(?: +([01]?[0-9]|2[0-3]):([0-5][0-9])(?::([0-5][0-9](?:[.][0-9]{1,3})?))?)?$';
const unseparated = '^([0-9]{4})([0-9]{2})([0-9]{2})';

/** For each CONVERT style, the date pattern and the numbers of its year, month and day groups. */
const dateStyles: Readonly<
  Record<number, readonly [pattern: string, year: number, month: number, day: number]>
> = {
  103: [`^([0-9]{1,2})[/.-]([0-9]{1,2})[/.-]([0-9]{4})${timePattern}`, 3, 2, 1],
  112: [`${unseparated}${timePattern}`, 1, 2, 3],
};

/**
 * Returns SQL that parses a string in style 103 or 112 as a `timestamp`, or undefined for other styles and
 * for constants in another format. SQL Server also accepts formats that depend on the session's language.
 * Those raise an error here, even if `isTry` turns invalid dates into NULL.
 */
export const styledDateSql = (
  value: Typed,
  type: string,
  style: number | undefined,
  isTry: boolean,
): string | undefined => {
  const [pattern, ...groups] = dateStyles[style ?? 0] ?? [];
  if (pattern === undefined || !/^(date|datetime|datetime2)$/.test(baseOf(type))) return undefined;
  if (value.literal !== undefined && !isTry && !new RegExp(pattern).test(value.literal.trim()))
    return undefined;
  // SQL Server accepts `yyyymmdd` in every CONVERT style.
  const text =
    style === 112
      ? trimmed(value)
      : `regexp_replace(${trimmed(value)}, '${unseparated}( |$)', '\\3/\\2/\\1\\4')`;
  const group = (at: number | undefined): string => `(regexp_match(${text}, '${pattern}'))[${at}]`;
  const [year, month, day] = groups.map((at) => `${group(at)}::integer`);
  const time = [4, 5, 6].map(
    (at) => `coalesce(${group(at)}, '0')::${at === 6 ? 'double precision' : 'integer'}`,
  );
  // The error message omits the value, which may be personal data. The expression still refers to the value,
  // so that PostgreSQL does not raise the error while planning the query.
  const error = `timestamp '1900-01-01' + ('not a date of style ${style}' || left(${text}, 0))::integer * interval '1 day'`;
  const invalid = isTry ? 'NULL' : error;
  const lastDay = `extract(day FROM make_date(${year}, ${month}, 1) + interval '1 month -1 day')`;
  return [
    `CASE WHEN ${text} = '' THEN timestamp '1900-01-01'`,
    `WHEN ${text} !~ '${pattern}' THEN ${isTry ? `CASE WHEN ${text} ~ '[0-9]{4}|[0-9][^0-9]+[0-9]' THEN ${error} END` : error}`,
    `WHEN ${year} < ${type === 'datetime' ? 1753 : 1} OR ${month} NOT BETWEEN 1 AND 12 THEN ${invalid}`,
    `WHEN ${day} NOT BETWEEN 1 AND ${lastDay} THEN ${invalid}`,
    `ELSE make_timestamp(${[year, month, day, ...time].join(', ')}) END`,
  ].join(' ');
};

/** Returns SQL that casts an already rounded number to an exact type, giving NULL if it is out of range. */
export const inRangeSql = (number: string, type: string): string => {
  const [precision, scale] = digitsOf({ type });
  const limit = 10n ** BigInt(precision) - 1n;
  const [min, max] = (integerLimits[type] ?? [-limit, limit]).map((units) =>
    scale > 0 ? `${units}e-${scale}` : units,
  );
  return `CASE WHEN ${number} BETWEEN ${min} AND ${max} THEN ${number} END::${targetType(type)}`;
};

/** TRY_CAST of a string to an integer or a decimal. Undefined for other types. */
export const tryNumberSql = (value: Typed, type: string): string | undefined => {
  const text = trimmed(value);
  if (familyOf(type) === 'integer')
    return inRangeSql(
      `CASE WHEN ${text} ~ '^[+-]?$' THEN 0 WHEN ${text} ~ '^[+-]?[0-9]+$' THEN ${text}::numeric END`,
      type,
    );
  if (familyOf(type) !== 'decimal') return undefined;
  const number = `CASE WHEN ${text} ~ '^[+-]?([0-9]+[.]?[0-9]*|[.][0-9]+)$' THEN ${text}::numeric END`;
  return inRangeSql(`round(${number}, ${partsOf(type).args[1] ?? 0})`, type);
};
