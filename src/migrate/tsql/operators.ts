import { collationOf, comparedUnder, ignoresCase, targetCollation, unicodeCollation } from './collations.ts';
import {
  convert,
  datetimeSql,
  paddedSql,
  quotientSql,
  stringSql,
  tinyintSql,
  withOneCollation,
} from './convert.ts';
import { likePattern } from './patterns.ts';
import { unsupported } from './syntax.ts';
import {
  commonType,
  digitsOf,
  familyOf,
  isNumber,
  isUnicode,
  lengthOf,
  type Scope,
  stringType,
  type Typed,
} from './typed.ts';
import { targetType } from './types.ts';

export const condition = (sql: string): Typed => ({ sql: `(${sql})`, type: 'condition' });

/**
 * The precision and scale of a decimal result, before the limit of 38 digits is applied. Source: the SQL
 * Server page "Precision, scale, and length (Transact-SQL)".
 */
const exactDigits = (operator: string, left: Typed, right: Typed): [precision: number, scale: number] => {
  const [[p1, s1], [p2, s2]] = [digitsOf(left), digitsOf(right)];
  if (operator === '*') return [p1 + p2 + 1, s1 + s2];
  const scale = operator === '/' ? Math.max(6, s1 + p2 + 1) : Math.max(s1, s2);
  if (operator === '/') return [p1 - s1 + s2 + scale, scale];
  return [scale + (operator === '%' ? Math.min(p1 - s1, p2 - s2) : Math.max(p1 - s1, p2 - s2) + 1), scale];
};

const decimalResult = (operator: string, left: Typed, right: Typed): Typed => {
  const [precision, exact] = exactDigits(operator, left, right);
  const whole = precision - exact;
  const reduced = /[*/]/.test(operator) ? Math.max(6, 38 - whole) : 38 - (whole - 1);
  const scale = precision > 38 ? Math.min(exact, reduced) : exact;
  const sql =
    operator === '/' ? quotientSql(left.sql, right.sql, scale) : `(${left.sql} ${operator} ${right.sql})`;
  const type = `decimal(${Math.min(38, precision)},${scale})`;
  return { type, sql: precision > 38 ? `${sql}::${targetType(type)}` : sql };
};

/** Joins strings; NULL in any of them gives NULL. */
export const concatenate = (values: readonly Typed[]): Typed => ({
  ...collationOf(values),
  sql: `(${withOneCollation(values.map(paddedSql)).join(' || ')})`,
  type: stringType(
    values.some(({ type }) => isUnicode(type)),
    values.reduce((sum, { type }) => sum + lengthOf(type), 0),
  ),
});

/** Translates `datetime` plus or minus a number, which SQL Server reads as a number of days. */
const addDays = (operator: string, left: Typed, right: Typed): Typed | undefined => {
  const [date, days] = operator === '+' && isNumber(left.type) ? [right, left] : [left, right];
  if (!/^(small)?datetime$/.test(date.type) || !isNumber(days.type) || !/[+-]/.test(operator))
    return undefined;
  const sql = `(${date.sql} ${operator} ${days.sql} * interval '1 day')`;
  if (familyOf(days.type) === 'integer') return { type: date.type, sql };
  return date.type === 'datetime' ? { type: date.type, sql: datetimeSql(sql) } : undefined;
};

/** Translates an arithmetic or bitwise operator (`+ - * / % & | ^`). @throws UntranslatableError */
export const calculate = (scope: Scope, operator: string, left: Typed, right: Typed): Typed => {
  const type = commonType([left, right]);
  const family = familyOf(type);
  const fail = (): never => unsupported(`${left.type} ${operator} ${right.type}`);
  if (family === 'date') return addDays(operator, left, right) ?? fail();
  const isKept = (value: Typed): boolean =>
    family === 'text' ? value.type !== 'null' : family !== 'float' && isNumber(value.type);
  const [one = left, other = right] = [left, right].map((value) =>
    isKept(value) ? value : convert(scope, value, type),
  );
  if (family === 'text') return operator === '+' ? concatenate([one, other]) : fail();
  if (/[&|^]/.test(operator)) {
    const symbol = operator === '^' ? '#' : operator;
    if (family === 'bit')
      return { type, sql: `((${one.sql}::integer ${symbol} ${other.sql}::integer) <> 0)` };
    return family === 'integer' ? { type, sql: `(${one.sql} ${symbol} ${other.sql})` } : fail();
  }
  if (family === 'decimal') return decimalResult(operator, one, other);
  const sql = `(${one.sql} ${operator} ${other.sql})`;
  if (family === 'money')
    return {
      type,
      sql: `${operator === '/' ? quotientSql(one.sql, other.sql, 4) : sql}::${targetType(type)}`,
    };
  return isNumber(type) ? { type, sql: type === 'tinyint' ? tinyintSql(sql) : sql } : fail();
};

/** Prepares strings for comparison as in SQL Server, which ignores trailing blanks. */
const comparableStrings = (scope: Scope, values: readonly Typed[], isOrdered: boolean): string[] => {
  const source = comparedUnder(scope, values);
  const collation = targetCollation(scope.schema, source);
  const isNeeded = isOrdered || ignoresCase(source) || values.some((value) => ignoresCase(value.collation));
  const variables = values.filter(({ literal }) => literal === undefined);
  // Like SQL Server, PostgreSQL ignores trailing blanks in `char(n)`, so such columns need no `rtrim` and
  // their indexes stay usable.
  const areBare = variables.every(
    ({ type, isCollated }) => /^n?char/.test(type) && (isCollated || !isNeeded),
  );
  if (areBare && variables.length > 0 && !values.some(({ isExplicit }) => isExplicit))
    return values.map(({ sql }) => sql);
  return values.map(({ sql, literal }) => {
    const trimmed = literal === undefined ? `rtrim(${sql})` : stringSql(literal.replace(/ +$/, ''));
    return !isNeeded || (literal !== undefined && variables.length > 0)
      ? trimmed
      : `${trimmed} COLLATE ${collation}`;
  });
};

/**
 * Returns the SQL of values converted for comparison with each other. `isOrdered` is true for `<` and `>`.
 * @throws UntranslatableError
 */
export const comparable = (scope: Scope, values: readonly Typed[], isOrdered = false): string[] => {
  if (scope.equatesNulls && values.some(({ type }) => type === 'null'))
    return unsupported('a comparison with NULL under SET ANSI_NULLS OFF');
  const [first, ...others] = values;
  const isFlag = first?.type === 'bit' && others.every(({ literal }) => literal === '0' || literal === '1');
  const type = isFlag ? 'bit' : commonType(values);
  const family = familyOf(type);
  if (family === 'text') return comparableStrings(scope, values, isOrdered);
  // SQL Server orders GUIDs by their last bytes, and pads binary strings with zeros.
  if (family === 'other' || (isOrdered && /^(guid|binary)$/.test(family)))
    return unsupported(`${isOrdered ? 'ordering' : 'comparing'} ${type} values`);
  const isExact = (each: string): boolean => isNumber(each) && familyOf(each) !== 'float';
  return values.map(
    (value) => (isExact(type) && isExact(value.type) ? value : convert(scope, value, type)).sql,
  );
};

/** Translates a comparison (`= <> < <= > >=`). */
export const compare = (scope: Scope, operator: string, left: Typed, right: Typed): Typed =>
  condition(comparable(scope, [left, right], !/^(=|<>)$/.test(operator)).join(` ${operator} `));

/** Any value as a string, as SQL Server converts it implicitly. */
export const asString = (scope: Scope, value: Typed): Typed =>
  familyOf(value.type) === 'text' ? value : convert(scope, value, 'varchar(50)');

/**
 * Builds SQL for a string that can be used in regular expressions and case mapping, which reject
 * nondeterministic collations.
 */
export const searchableSql = (value: Typed): string =>
  `${paddedSql(value)}${value.literal === undefined ? '' : '::text'} COLLATE ${unicodeCollation}`;

/** Translates LIKE. Trailing blanks of the value are significant only if either side is Unicode. */
export const like = (scope: Scope, given: Typed, pattern: Typed, escapeMark?: string): Typed => {
  const value = asString(scope, given);
  if (pattern.literal === undefined) return unsupported('LIKE with a variable pattern');
  const regex = likePattern(pattern.literal, comparedUnder(scope, [value, pattern]), escapeMark);
  const blanks = isUnicode(value.type) || isUnicode(pattern.type) ? '' : ' *';
  return condition(`${searchableSql(value)} ~ ${stringSql(`^${regex}${blanks}$`)}`);
};

/**
 * Converts the possible results of an expression such as CASE or COALESCE to their common type. `combine`
 * builds the SQL that chooses among the results. It is also called for their companion columns, such as the
 * offset of a `datetimeoffset`.
 */
export const choose = (scope: Scope, values: readonly Typed[], combine: (sql: string[]) => string): Typed => {
  const type = commonType(values);
  const converted = values.map((value) => convert(scope, value, type));
  const companions = converted.flatMap(({ companion }) => companion ?? []);
  return {
    ...collationOf(values),
    type,
    sql: combine(withOneCollation(converted.map(({ sql }) => sql))),
    companion: companions.length === values.length ? combine(companions) : undefined,
  };
};
