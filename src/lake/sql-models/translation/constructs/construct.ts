/** The shape of the translator's entries. */
import type { SqlValue } from '../../../result-rows.ts';
import { isDecimal, isInteger, isNumber, isTime, type Value } from './value.ts';

/**
 * `sql` is an expression or a one-column query over the table `t`, whose columns `a`, `b` and `c` hold the VALUES list
 * `rows`. `expected` has the result's values, in any order. Examples run in the zone America/Sao_Paulo.
 */
export type Example = readonly [sql: string, rows: string, ...expected: SqlValue[]];

/** A part of DuckDB's SQL that has a translation. `lastro doctor --engine` stores its result under `name`. */
export type Construct = { readonly name: string; readonly examples: readonly [Example, ...Example[]] };

/** What an engine does if a decimal result's type would exceed 38 digits: keep its scale, or round; see `decimals.ts`. */
export type DecimalRule = 'exact' | 'rounding';

export type Context = {
  readonly zone: string;
  readonly decimalRule: DecimalRule;
  /** Declares that the query needs a construct. @throws Untranslatable if the engine must not receive it */
  readonly use: (construct: Construct) => void;
};

const kinds = {
  any: (type) => type !== 'INTERVAL',
  boolean: (type) => type === 'BOOLEAN',
  integer: isInteger,
  decimal: isDecimal,
  number: isNumber,
  text: (type) => type === 'VARCHAR',
  json: (type) => type === 'JSON' || type === 'VARCHAR',
  date: (type) => type === 'DATE',
  time: isTime,
  interval: (type) => type === 'INTERVAL',
} satisfies Record<string, (type: string) => boolean>;

type Kind = keyof typeof kinds;

export type Call = Context & {
  /** The name by which the query calls the function. */
  readonly called: string;
  /** The result's type on DuckDB. */
  readonly type: string;
};

/** A function or an operator. Several entries may share a spelling, if they take different arguments. */
export type FunctionEntry<Details extends Call = Call> = Construct & {
  /** The spellings in DuckDB's parse tree. Default: `name`. */
  readonly spellings?: readonly string[];
  /** The parameters. `?` marks an optional one, and `*` a last one that may repeat. */
  readonly takes: readonly `${Kind}${'' | '?' | '*'}`[];
  /** The position from which DuckDB converts all arguments to their common type. */
  readonly unifiesFrom?: number;
  /** The result's type, for a macro that not every DuckDB session has. */
  readonly returns?: string;
  /** Returns Trino's SQL, which is then cast to the result's type, or a complete value. */
  readonly print: (call: Details, ...args: Value[]) => string | Value;
};

export const accepts = ({ takes }: Pick<FunctionEntry, 'takes'>, args: readonly Value[]): boolean => {
  const required = takes.filter((parameter) => !/[?*]/.test(parameter));
  const repeated = takes.find((parameter) => parameter.endsWith('*'));
  const fits = ({ type }: Value, at: number): boolean => {
    const kind = (takes[at] ?? repeated)?.replace(/[?*]/, '') as Kind | undefined;
    return kind !== undefined && kinds[kind](type);
  };

  return args.length >= required.length && args.every(fits);
};

/** Rows of real size for examples: a balance, a rate and a number of instalments. */
export const balances =
  '(98765432109.55::DECIMAL(18,2), 0.00045513::DECIMAL(18,8), 3), (1000.55, 0.13651234, 48)';

/** A row of real size for examples: when a mortgage is signed, its last day, and its months. */
export const moments = "(TIMESTAMP '2026-12-30 17:45:12.345', DATE '2056-11-30', 360)";
