import { titleKey } from '../../platform/columns/names.ts';
import type { ColumnType } from '../../platform/columns/rule.ts';
import type { Notice } from '../../shared/notice.ts';
import type { DateOrder } from '../../shared/written/date.ts';
import type { DocumentKind } from '../../shared/written/document.ts';
import type { DecimalMark } from '../../shared/written/number.ts';
import type { Conventions } from './conventions.ts';

export type { ColumnType };

/**
 * A column option, such as the type or decimal mark: one value for the whole file, or values by column title,
 * where `*` stands for all other columns.
 */
export type PerColumn<Value> = Value | Readonly<Record<string, Value>>;

/** What earlier files of the same table established about a column. */
export type KnownColumn = Conventions & {
  readonly type?: ColumnType;
  /**
   * True if the type was inferred, so it is widened for values that it cannot hold. Otherwise such values are
   * rejected.
   */
  readonly widens?: boolean;
  /**
   * Whether earlier files wrote the values with a percent sign. Undefined if no earlier file gave evidence
   * either way.
   */
  readonly percent?: boolean;
  readonly timeZone?: string;
};

export type KnownColumns = {
  /**
   * Returns what earlier files established about a column, by the name that the caller gives it (its alias).
   */
  readonly column: (name: string) => KnownColumn;
  /** The CSV separator of the earlier files from which the decimal marks and date orders were inferred. */
  readonly separator?: string;
  /**
   * If true, a column keeps its type even if some values need a wider one. That wider type is only reported,
   * in the column's `needs`.
   */
  readonly keepsTypes?: boolean;
};

export type ColumnOptions = {
  readonly known?: KnownColumns;
  /** The IANA zone of times that have no offset. */
  readonly timeZone?: PerColumn<string>;
  /** Their zone in a query or a column of a declared type, if nothing else gives one. Default: UTC. */
  readonly defaultZone?: string;
  /** Read a failed formula, such as `#DIV/0!`, as null. */
  readonly errorsAsNull?: boolean;
  readonly types?: PerColumn<ColumnType>;
  readonly decimal?: PerColumn<DecimalMark>;
  readonly dateOrder?: PerColumn<DateOrder>;
  /** The first of the 100 years that a two-digit year can mean: with 1950, `50` is 1950 and `49` is 2049. */
  readonly centuryStart?: number;
  /**
   * Accept values such as `2.02612E+11` as numbers. By default they are taken for long numbers that lost
   * digits in a spreadsheet.
   */
  readonly scientific?: boolean;
  /**
   * What the types are inferred for.
   * `query` (ad hoc SQL): one value that does not fit makes a column text, and plain decimal numbers other than
   * money are doubles, as in DuckDB.
   * `store` (loading into a table): money is an exact decimal, and a few values that do not fit do not change
   * the type of a column of amounts or dates.
   */
  readonly purpose?: 'query' | 'store';
  /** The names that the caller gives the columns. Options may name a column by its title or by this name. */
  readonly aliases?: (titles: readonly string[]) => readonly string[];
};

/** How the cells of one column are read. */
export type Column = {
  readonly title: string;
  readonly alias?: string;
  readonly type: ColumnType;
  /** The decimal mark, set only if the values depend on one. */
  readonly decimal?: DecimalMark;
  readonly dateOrder?: DateOrder;
  /** True if the column's own values rule out any other decimal mark or date order. */
  readonly proved?: true;
  /** True if nothing but the titles or the usual practice suggests the date order. */
  readonly isOrderGuessed?: true;
  /**
   * Whether the values are written with a percent sign. Undefined if they are all zeros, or are stored as
   * numbers rather than text.
   */
  readonly percent?: boolean;
  /** Time zone for `timestamptz` values that have no offset, if there are any. */
  readonly timeZone?: string;
  /** The wider type that some values need, if the column was not allowed to change its type. */
  readonly needs?: ColumnType;
  readonly errorsAsNull?: true;
  readonly centuryStart?: number;
  /** Set for a CPF or CNPJ column whose lost leading zeros are restored. */
  readonly document?: DocumentKind;
  readonly scientific?: boolean;
  /** True if some values have `R$`. */
  readonly currency?: true;
  readonly hasFootnotes?: true;
  /** The first null marker, such as `NULL`, that was found in a column of numbers or dates. */
  readonly missing?: string;
  /** True if the caller declared the column as text, regardless of its values. */
  readonly declared?: true;
  /** True if every value is empty, so the type is only a default. */
  readonly empty?: true;
  /** A remark for the user about how the column was read. */
  readonly notes?: readonly Notice[];
};

/**
 * Returns the value that a per-column option has for one column. Column titles are matched ignoring case,
 * accents and punctuation.
 */
export const optionFor = <Value extends string>(
  option: PerColumn<Value> | undefined,
  title: string,
  alias = title,
): Value | undefined => {
  if (typeof option !== 'object') return option;
  const exact = [alias, title].find((name) => Object.hasOwn(option, name));
  if (exact !== undefined) return option[exact];
  const keys = [alias, title].map(titleKey);
  return Object.entries(option).find(([name]) => keys.includes(titleKey(name)))?.[1] ?? option['*'];
};
