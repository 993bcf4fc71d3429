import type { Language } from './language.ts';
import type { Naming } from './names.ts';
import { type Expression, type Query, unsupported } from './syntax.ts';
import { partsOf } from './types.ts';

/** A translated expression, with the type that SQL Server gives it. */
export type Typed = {
  /** The PostgreSQL expression, which needs no further parentheses. */
  readonly sql: string;
  /** A T-SQL type with its arguments; `condition` for a predicate, `null` for the NULL constant. */
  readonly type: string;
  /** A string's collation in SQL Server; undefined for the database default. */
  readonly collation?: string | undefined;
  /** True if `collation` comes from a COLLATE clause, which overrides a column's collation. */
  readonly isExplicit?: boolean;
  /**
   * Whether the expression is a PostgreSQL column whose own collation already matches the SQL Server
   * collation, so it needs no COLLATE clause.
   */
  readonly isCollated?: boolean;
  /** The PostgreSQL collations of the table columns that a string is computed from. */
  readonly columnCollations?: readonly string[] | undefined;
  /** The keys that a column is part of. They hold only while the expression is still `sql`. */
  readonly keys?: { readonly sql: string; readonly parts: readonly KeyPart[] } | undefined;
  /** The value of a constant. */
  readonly literal?: string | undefined;
  /**
   * SQL for the part of the value that PostgreSQL stores in a second (companion) column, such as the offset
   * of a `datetimeoffset` in minutes.
   */
  readonly companion?: string | undefined;
};

/**
 * Why an expression can give different results for the same row: it reads the `clock`, it `generates` a new value on each
 * call, or it is inexact.
 */
export type Volatility = 'clock' | 'generates' | Inexactness;

/**
 * How one column can rightly differ between the databases: in the last digits of a computed `float`, in the `spelling`
 * that a group returns, such as `g1` or `G1`, or because it depends on the `order` of rows that tie.
 */
export type Inexactness = 'float' | 'spelling' | 'order';

/** A column's place in a unique key, or in a validated foreign key to it. */
export type KeyPart = {
  /** The unique key: its table and columns. */
  readonly key: string;
  readonly column: string;
  readonly size: number;
  /** The constraint, and the alias through which the query reads it. */
  readonly holder: string;
  readonly isForeign: boolean;
  /** False for a foreign key of several columns that allows NULL, because such a row's other columns are not checked. */
  readonly coversAllRows: boolean;
};

/** The settings of the two databases that affect the translation of an expression. */
export type Environment = Naming & {
  /** The PostgreSQL schema that holds the collations of the migration plan. */
  readonly schema: string;
  /** The source database's default collation. */
  readonly collation: string;
  /** SQL for the source's time zone, as the operand of `AT TIME ZONE`. */
  readonly timeZone: string;
  /** The language of the source's sessions. Default: `us_english`. */
  readonly language?: Language | undefined;
  /** Below compatibility level 130, a `datetime` counts as whole milliseconds in conversions, not as 300ths of a second. */
  readonly roundsDatetime?: boolean | undefined;
  /** Whether the object was created under SET ANSI_NULLS OFF, where `= NULL` can be true. */
  readonly equatesNulls?: boolean | undefined;
  /** Returns the quoted target name of a sequence, and its T-SQL type. */
  readonly sequence: (path: readonly string[]) => { readonly target: string; readonly type: string };
};

export type OutputColumn = Typed & {
  readonly name: string;
  readonly inexact?: readonly Inexactness[] | undefined;
};

/** The context in which an expression is translated: its environment, visible columns and grouping. */
export type Scope = Environment & {
  readonly column: (path: readonly string[]) => Typed;
  readonly subquery: (query: Query) => { readonly sql: string; readonly columns: readonly OutputColumn[] };
  /**
   * Set after GROUP BY. `key` returns an expression's value if it is a grouping key, and `rows` is the scope
   * of the ungrouped rows that aggregates read.
   */
  readonly grouped?: { readonly key: (node: Expression) => Typed | undefined; readonly rows: Scope };
  /** Whether no two rows of the query have the same values in these expressions, so that they sort without ties. */
  readonly identifiesRows?: (values: readonly Typed[]) => boolean;
  /** Set for a draft. It collects the expressions that cannot be translated, which then become gaps. */
  readonly gaps?: Set<string> | undefined;
  /** The comparisons that follow a key, and so need no `rtrim`; see `keyJoins`. */
  readonly keyJoins?: ReadonlySet<Expression>;
  /** Collects the T-SQL of the other equalities between text columns, which no ordinary index serves. */
  readonly trimmedJoins?: Set<string>;
  /** Generated columns and index predicates may only use immutable functions. */
  readonly isImmutable: boolean;
  /** The kinds of non-determinism found so far, collected during translation. */
  readonly volatility: Set<Volatility>;
};

const families = {
  bit: /^bit$/,
  integer: /^(tiny|small|big)?int$/,
  decimal: /^(decimal|numeric)$/,
  money: /money$/,
  float: /^(float|real)$/,
  text: /^n?((var)?char|text)$/,
  date: /^(date|(small)?datetime|datetime2|datetimeoffset)$/,
  time: /^time$/,
  guid: /^uniqueidentifier$/,
  binary: /^((var)?binary|image|rowversion)$/,
} as const;

export type Family = keyof typeof families | 'other';

export const baseOf = (type: string): string => partsOf(type).name;

export const familyOf = (type: string): Family => {
  const base = baseOf(type);
  return (
    (Object.keys(families) as (keyof typeof families)[]).find((key) => families[key].test(base)) ?? 'other'
  );
};

export const isNumber = (type: string): boolean => /^(integer|decimal|money|float)$/.test(familyOf(type));

export const isUnicode = (type: string): boolean => familyOf(type) === 'text' && type.startsWith('n');

/** The maximum number of characters of a string type. */
export const lengthOf = (type: string): number => {
  const [length = 'max'] = partsOf(type).args;
  return length === 'max' ? Number.POSITIVE_INFINITY : Number(length);
};

/** The variable-length string type of this length. */
export const stringType = (unicode: boolean, length: number): string => {
  const size = Number.isFinite(length) ? Math.min(Math.max(1, length), unicode ? 4_000 : 8_000) : 'max';
  return `${unicode ? 'n' : ''}varchar(${size})`;
};

/** The range of the integer and money types, in their smallest units. */
export const integerLimits: Readonly<Record<string, readonly [bigint, bigint]>> = {
  tinyint: [0n, 255n],
  smallint: [-32_768n, 32_767n],
  int: [-(2n ** 31n), 2n ** 31n - 1n],
  bigint: [-(2n ** 63n), 2n ** 63n - 1n],
  smallmoney: [-(2n ** 31n), 2n ** 31n - 1n],
  money: [-(2n ** 63n), 2n ** 63n - 1n],
};

const fixedDigits: Readonly<Record<string, readonly [number, number]>> = {
  ...{ bit: [1, 0], tinyint: [3, 0], smallint: [5, 0], int: [10, 0], bigint: [19, 0] },
  ...{ smallmoney: [10, 4], money: [19, 4] },
};

/**
 * Returns the precision and scale of an exact numeric type. In an operation with a decimal, an integer
 * constant's precision is its own number of digits.
 */
export const digitsOf = ({ type, literal }: Pick<Typed, 'type' | 'literal'>): readonly [number, number] => {
  if (type === 'int' && literal !== undefined) return [literal.replace('-', '').length, 0];
  const { name, args } = partsOf(type);
  return fixedDigits[name] ?? [Number(args[0] ?? 18), Number(args[1] ?? 0)];
};

/**
 * The T-SQL types by precedence, highest first. Source: the SQL Server page "Data type precedence
 * (Transact-SQL)".
 */
const precedence =
  `sql_variant xml datetimeoffset datetime2 datetime smalldatetime date time float real decimal numeric money
  smallmoney bigint int smallint tinyint bit ntext text image rowversion uniqueidentifier nvarchar nchar varchar char varbinary
  binary null`.split(/\s+/);

/**
 * The type to which SQL Server converts values that are compared, or that are the possible results of one
 * expression, such as CASE.
 */
export const commonType = (values: readonly Typed[]): string => {
  const rank = ({ type }: Typed): number => precedence.indexOf(baseOf(type));
  const { type = 'null' } = values.toSorted((one, other) => rank(one) - rank(other))[0] ?? {};
  const family = familyOf(type);
  if (type === 'condition') return unsupported('a condition used as a value');
  if (family === 'decimal') {
    const digits = values.filter((value) => isNumber(value.type)).map(digitsOf);
    const whole = Math.max(...digits.map(([precision, scale]) => precision - scale));
    const scale = Math.min(38 - whole, Math.max(...digits.map(([, each]) => each)));
    return `decimal(${whole + scale},${scale})`;
  }
  const alike = values.filter((value) => familyOf(value.type) === family);
  if (alike.every((value) => value.type === type)) return type;
  if (family === 'text') {
    const length = Math.max(...alike.map((value) => lengthOf(value.type)));
    const isFixed = alike.every((value) => /^n?char/.test(value.type));
    return isFixed ? `${baseOf(type)}(${length})` : stringType(isUnicode(type), length);
  }
  if (family === 'binary') return 'varbinary(max)';
  return /^(time|datetime2|datetimeoffset)$/.test(baseOf(type)) ? `${baseOf(type)}(7)` : type;
};
