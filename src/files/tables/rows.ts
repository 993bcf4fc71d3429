import type { FileErrorCode } from '../../platform/io/file-error.ts';

/** A cell whose type the file states, as workbooks and JSON do. */
export type TypedCell = {
  /** `error` is a failed formula or one without a stored value; `text` is a string that must not become a number. */
  readonly kind: 'number' | 'date' | 'boolean' | 'text' | 'error';
  /**
   * The value in canonical form: a number with a decimal point and no thousands separators, a date in ISO
   * 8601, `true` or `false`.
   */
  readonly text: string;
  /** Decimal places that the cell's format shows. */
  readonly places?: number;
  /** The source stores this number as a decimal, so it must not become a double. */
  readonly isExact?: boolean;
};

/**
 * Text as written, a typed value, or null for an empty cell. An empty string means that the file had `""`.
 */
export type Cell = string | TypedCell | null;

export type RowProblem = { readonly code: FileErrorCode; readonly message: string };

export type Row = {
  /** The line on which the row starts, or its number in the sheet; from 1. */
  readonly line: number;
  readonly cells: readonly Cell[];
  /** Set if the cells cannot be trusted, for example because there are more than the header has. */
  readonly problem?: RowProblem;
  readonly hidden?: boolean;
  /** True if one of the row's cells has a formula that adds up cells above it in its own column. */
  readonly sumsAbove?: boolean;
};

/** Consecutive lines of a CSV file that were not split into cells. Each is one data row, and has its line ending. */
export type PlainLines = {
  readonly line: number;
  readonly count: number;
  /** The text, or its UTF-8 bytes, which the file's next batch overwrites. `toString` returns the text of either. */
  readonly content: string | Buffer;
};

export const isPlainLines = (item: Row | PlainLines): item is PlainLines => 'count' in item;

/** Limits of every table. Larger input is rejected as soon as it is seen. */
export const tableLimits = {
  columns: 2_000,
  /** Max characters of one row or JSON line. */
  rowLength: 4 * 1024 * 1024,
  /** Max levels of nested JSON or XML. */
  depth: 100,
  /** Max uncompressed bytes of one sheet of a workbook. */
  sheetBytes: 4 * 1024 ** 3,
  /** Max uncompressed bytes of a workbook's shared strings, which are held in memory. */
  sharedStringBytes: 256 * 1024 ** 2,
  /** Max bytes of an .xls workbook, which is held in memory. */
  xlsBytes: 128 * 1024 ** 2,
} as const;

/** A cell's text, or an empty string for an empty cell. */
export const cellText = (cell: Cell | undefined): string =>
  typeof cell === 'string' ? cell : (cell?.text ?? '');

export const isEmpty = (cell: Cell | undefined): boolean =>
  cell === null || cell === undefined || cell === '';

/** The most frequent number; the smaller one on a tie, and 0 if there is none. */
export const mode = (numbers: readonly number[]): number => {
  const groups = [...Map.groupBy(numbers, (number) => number)];
  return groups.sort(([a, as], [b, bs]) => bs.length - as.length || a - b)[0]?.[0] ?? 0;
};
