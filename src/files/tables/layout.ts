import { FileError } from '../../platform/io/file-error.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { extentOf, filledCount, findStart, type KnownHeader, type Start } from './header.ts';
import { cellText, isEmpty, mode, type Row, tableLimits } from './rows.ts';
import { stackedHeader } from './stacked-header.ts';

export type LayoutOptions = {
  /** The line that has the column names, or `false` if there is none. Default: detected. */
  readonly headerLine?: number | false;
  /** Column names for a file without a header, or in place of its own. */
  readonly columns?: readonly string[];
  /** The header of earlier files of the same table. */
  readonly knownHeader?: KnownHeader;
  /** Read rows that the sheet hides or filters out. */
  readonly hiddenRows?: boolean;
  /** Read total rows, footers and the row of units of measure as data instead of skipping them. */
  readonly keepTotals?: boolean;
  /** Skip the rows that would be reported as possible totals. */
  readonly skipTotals?: boolean;
  /** Treat missing cells at the end of a row as empty. Default: only if the file never writes empty last cells. */
  readonly shortRows?: boolean;
};

export const skipReasons = [
  'title',
  'units',
  'repeated-header',
  'total',
  'footer',
  'hidden',
  'stray',
] as const;
export type SkipReason = (typeof skipReasons)[number];

/** The rows that were skipped as non-data for one reason. `lines` has the line numbers of the first ten. */
export type Skipped = { readonly reason: SkipReason; count: number; readonly lines: number[] };

export type Layout = {
  /** Column titles as written in the file; empty for an unnamed column. */
  readonly titles: readonly string[];
  /** The column names in use: the file's own titles, or the names that the caller gave instead. */
  readonly header: readonly string[];
  /** True if the first column is usually filled, so that an empty first cell suggests a total row. */
  readonly hasKeys: boolean;
  /** True if the first row is the total of those below it. */
  readonly opensWithTotal?: boolean;
  /** The lines of unlabelled totals that are to be skipped. */
  readonly totalLines?: readonly number[] | undefined;
  readonly headerLine: number | null;
  /** The first line that can be data. */
  readonly firstLine: number;
  /** Empty columns to the left of the table. */
  readonly offset: number;
  /** Number of cells in a complete CSV row, including trailing empty ones; undefined for a sheet. */
  readonly rawWidth: number | undefined;
  readonly shortRows: boolean;
};

const givenStart = (name: string, rows: readonly Row[], headerLine: number | false): Start => {
  if (headerLine === false) return { titles: 0, hasHeader: false };
  const titles = rows.findIndex(({ line }) => line === headerLine);
  if (titles === -1)
    throw new FileError(
      'header',
      { name, line: headerLine },
      'expected column names here (--header-line), found none',
    );
  return { titles, hasHeader: true };
};

/**
 * Whether the first column is usually filled: it is empty in at most one row, or in at most a third of the
 * rows.
 */
export const hasKeysIn = (rows: readonly Row[], offset: number): boolean =>
  3 * rows.filter(({ cells }) => isEmpty(cells[offset])).length <= Math.max(3, rows.length);

/** Works out the table's shape from the first non-empty rows. @throws FileError */
export const findLayout = (
  name: string,
  rows: readonly Row[],
  isSheet: boolean,
  options: LayoutOptions,
): Layout => {
  const { columns, headerLine } = options;
  const { titles, hasHeader } =
    headerLine === undefined
      ? findStart(rows, columns, options.knownHeader)
      : givenStart(name, rows, headerLine);
  const stacked = headerLine === undefined ? stackedHeader(rows, titles, options.knownHeader) : undefined;
  const head = stacked?.head ?? (hasHeader ? rows[titles] : undefined);
  const last = stacked?.last ?? titles;
  const body = rows.slice(last + (head ? 1 : 0));

  const usualLength = mode(body.map(({ cells }) => cells.length));
  const headLength = head?.cells.length ?? usualLength;
  // In a CSV file, a row longer than the header may be malformed. In a spreadsheet, cells keep their columns,
  // so values to the right of the header are extra columns, unless their row is empty in all of the header's
  // columns.
  const inTable = body.filter(({ cells }) =>
    isSheet ? !cells.slice(0, headLength).every(isEmpty) : cells.length === headLength,
  );
  const table = head ? [head, ...inTable] : inTable;
  const extent = head || isSheet ? Math.max(0, ...table.map(extentOf)) : usualLength;
  const offset = isSheet
    ? Math.min(extent, ...table.map(({ cells }) => cells.findIndex((cell) => !isEmpty(cell))))
    : 0;
  const line = (head ?? body[0])?.line;
  if (extent > tableLimits.columns)
    throw new FileError(
      'too-large',
      { name, line },
      `the table has more than the limit of ${tableLimits.columns} columns`,
    );
  const found = Array.from({ length: extent - offset }, (_, at) => cellText(head?.cells[offset + at]).trim());
  const isTrailing = (count: number): boolean =>
    count < extent && inTable.every((row) => extentOf(row) <= count);
  if (
    columns &&
    line !== undefined &&
    columns.length !== found.length &&
    (head || !isTrailing(columns.length))
  )
    throw new FileError(
      'header',
      { name, line },
      `--columns has ${plainCount(columns.length, 'name')}, but the file has ${plainCount(found.length, 'column')}`,
    );

  const endsWithSeparator = usualLength > headLength && body.every((row) => extentOf(row) <= headLength);
  const short = body.filter((row) => row.cells.length < extent && filledCount(row) > 1);
  const dropsEmptyCells = short.length > 1 && body.every((row) => extentOf(row) === row.cells.length);
  return {
    titles: found,
    header: columns ?? found,
    hasKeys: hasKeysIn(body, offset),
    headerLine: head?.line ?? null,
    firstLine: head ? (rows[last] ?? head).line + 1 : (line ?? 1),
    offset,
    rawWidth: isSheet ? undefined : endsWithSeparator ? usualLength : headLength,
    shortRows: options.shortRows ?? (isSheet || dropsEmptyCells),
  };
};
