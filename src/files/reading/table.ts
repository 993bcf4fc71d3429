import { FileError } from '../../platform/io/file-error.ts';
import type { Source } from '../../platform/io/source.ts';
import type { FileFormat } from '../formats/format.ts';
import { openRecords } from '../formats/formats.ts';
import { findGroupTotals, type GroupTotals } from '../tables/group-totals.ts';
import { isValue } from '../tables/header.ts';
import { findLayout, hasKeysIn, type Layout, type LayoutOptions, type Skipped } from '../tables/layout.ts';
import type { LinePattern } from '../tables/line-pattern.ts';
import { type MergedRange, openLabelFiller } from '../tables/merged.ts';
import { numbersInHeaderNotice } from '../tables/notices.ts';
import type { FileFacts, RecordOptions, Records, Scan } from '../tables/records.ts';
import { columnsToSum, openRowFilter } from '../tables/row-filter.ts';
import { isEmpty, isPlainLines, type PlainLines, type Row } from '../tables/rows.ts';
import { labelOf, type TotalCheck } from '../tables/totals.ts';

/** Each option overrides something that is otherwise detected. */
export type TableOptions = RecordOptions & LayoutOptions;

/**
 * What was detected or assumed while a file was parsed, such as its encoding, header line and skipped rows.
 */
export type Assumptions = FileFacts & {
  readonly headerLine: number | null;
  readonly skipped: readonly Skipped[];
  /**
   * If the file has total rows: their numbers compared with the sums of the data rows, for the last total
   * that matches and for the first few that do not.
   */
  readonly totals?: readonly TotalCheck[];
  /** Rows that were read as data, although each is the sum of the rows next to it. They stop a load. */
  readonly groupTotals?: GroupTotals & { readonly isSkippable: boolean };
};

export type Table = AsyncDisposable & {
  /** Column titles as written; empty for an unnamed column. */
  readonly header: readonly string[];
  readonly types?: Records['types'];
  /** The detected layout. Set only for a CSV file or sheet. */
  readonly layout?: Layout;
  /** The data rows, which can be iterated once. A row without a `problem` has exactly one cell per column. */
  readonly batches: AsyncIterable<readonly Row[]>;
  /**
   * With `repeatMerged`: the sheet's merged cell ranges. Their column indexes are relative to the table's
   * first column, not the sheet's.
   */
  readonly merged?: readonly MergedRange[];
  /**
   * For CSV files, an alternative to `batches`: the same rows, but lines that match `pattern` are left
   * unsplit.
   */
  readonly scan?: Pick<Scan, 'dialect'> & {
    readonly batches: (
      pattern: () => LinePattern | undefined,
    ) => AsyncIterable<readonly (Row | PlainLines)[]>;
  };
  /**
   * Returns what was detected or assumed about the file, such as its encoding and skipped rows. It is
   * complete only after the last batch.
   */
  readonly assumptions: () => Assumptions;
};

const sampleRows = 1_000;
const sampleCells = 200_000;

/** In a long table, groups' totals are looked for among this many rows, which costs a few milliseconds. */
const groupSampleRows = 200;

/**
 * Opens a CSV or TSV file, pasted text, an XLSX workbook or a file of the given `format`, and streams its data rows in bounded memory. It detects
 * the encoding, the separator or sheet, and the header, and leaves out empty, title, total and hidden rows.
 * @throws FileError, also while the batches are read
 */
export const openTable = async (
  source: Source & { readonly format?: FileFormat },
  options: TableOptions = {},
): Promise<Table> => {
  await using cleanup = new AsyncDisposableStack();
  const records = cleanup.use(await openRecords(source, options));
  const table = records.header
    ? namedTable(records, records.header)
    : await findTable(source, records, options);
  const owned = cleanup.move();
  return { ...table, [Symbol.asyncDispose]: () => owned.disposeAsync() };
};

type Contents = Omit<Table, typeof Symbol.asyncDispose>;

const namedTable = ({ batches, facts, types }: Records, header: readonly string[]): Contents => ({
  header,
  types,
  batches,
  assumptions: () => ({ ...facts(), headerLine: null, skipped: [] }),
});

async function* linesBefore(
  end: number,
  batches: AsyncIterable<(Row | PlainLines)[]>,
): AsyncGenerator<(Row | PlainLines)[]> {
  for await (const items of batches) {
    const before = items.filter(({ line }) => line < end);
    yield before.map((item) =>
      isPlainLines(item) ? { ...item, count: Math.min(item.count, end - item.line) } : item,
    );
    if (before.length < items.length) return;
  }
}

/**
 * Recomputes `hasKeys` (whether the first column is usually filled), counting a merged cell's text as present
 * in every row that the cell spans.
 */
const withMergedKeys = (
  layout: Layout,
  sample: readonly Row[],
  merged: readonly MergedRange[] = [],
): Layout => {
  const body = sample
    .filter(({ line }) => line >= layout.firstLine)
    .map(openLabelFiller(merged, layout).fill);
  return { ...layout, hasKeys: hasKeysIn(body, layout.offset) };
};

/** Whether the first row is labelled as a total and is the sum of the others. If so labelled, the file is read through. */
const opensWithTotal = async (
  source: Source,
  layout: Layout,
  sample: readonly Row[],
  options: TableOptions,
): Promise<boolean> => {
  const [first, ...others] = sample.filter(({ line }) => line >= layout.firstLine);
  if (!first || others.length < 2 || labelOf(first.cells.slice(layout.offset), layout) !== 'total')
    return false;

  await using records = await openRecords(source, options);
  const filter = openRowFilter({ ...layout, opensWithTotal: true }, options);
  for await (const rows of records.batches) filter.write(rows);
  filter.end();

  const { totals = [] } = filter.findings();
  return totals.some(({ line, agrees, stated }) => line === first.line && agrees && Number(stated) !== 0);
};

/** Reads the first batches. `sample` has their first visible rows with a value, and `isWhole` says if it has all. */
const readStart = async (records: Records, options: TableOptions) => {
  const start: Row[][] = [];
  const sample: Row[] = [];
  const wanted = sampleRows + (options.headerLine || 0);

  for (let cells = 0; sample.length < wanted && (cells < sampleCells || sample.length < 3); ) {
    const { done, value } = await records.batches.next();
    if (done) return { start, sample, isWhole: true };

    const rows = value.filter((row) => row.cells.some((cell) => cell !== null));
    start.push(rows);
    for (const row of rows.slice(0, wanted)) {
      cells += row.cells.length;
      if (!row.cells.every(isEmpty) && (options.hiddenRows || !row.hidden)) sample.push(row);
    }
  }
  return { start, sample, isWhole: false };
};

const groupTotalsIn = (
  layout: Layout,
  rows: readonly Row[],
  options: TableOptions,
): GroupTotals | undefined => {
  if (options.keepTotals || layout.header.length < 2) return undefined;

  const filter = openRowFilter(layout, options);
  return findGroupTotals(layout.header, [...filter.write(rows), ...filter.end()]);
};

/**
 * Locates the header and data rows in a CSV file or sheet that may also have captions above them and total
 * rows.
 */
const findTable = async (source: Source, records: Records, options: TableOptions): Promise<Contents> => {
  const { start, sample, isWhole } = await readStart(records, options);
  const headerLine = options.headerLine ?? (records.isHeadless && !options.knownHeader ? false : undefined);
  const found = findLayout(source.name, sample, records.facts().sheet !== undefined, {
    ...options,
    headerLine,
  });
  const detected = {
    ...(options.repeatMerged === 'labels' ? withMergedKeys(found, sample, records.merged) : found),
    opensWithTotal: await opensWithTotal(source, found, sample, options),
  };

  // Among many rows, some data would equal a sum by chance, so such totals are skipped only in a short table.
  const groups = groupTotalsIn(detected, isWhole ? sample : sample.slice(0, groupSampleRows), options);
  const totalLines = options.skipTotals && isWhole ? groups?.lines : undefined;
  const layout = { ...detected, totalLines };
  const mayBeData = headerLine === undefined && !options.knownHeader && layout.titles.some(isValue);
  const remarks = mayBeData ? [numbersInHeaderNotice()] : [];

  const labels =
    options.repeatMerged === 'labels' ? openLabelFiller(records.merged ?? [], layout) : undefined;
  let filter = openRowFilter(layout, options);

  async function* batches(): AsyncGenerator<Row[]> {
    const dataOf = (rows: Row[]): Row[] => filter.write(labels ? rows.map(labels.fill) : rows);
    for (const rows of start.splice(0)) yield dataOf(rows);
    for await (const rows of records.batches) yield dataOf(rows);
    yield filter.end();
  }

  async function* scanned(
    scan: Scan,
    pattern: () => LinePattern | undefined,
  ): AsyncGenerator<(Row | PlainLines)[]> {
    // The first row below the header may hold units of measure, so it is always split into cells.
    const first = sample.find(({ line }) => line >= layout.firstLine)?.line ?? Infinity;
    const read = () => scan.batches(pattern, first + 1);
    const { separator } = scan.dialect;
    const needed = (items: readonly (Row | PlainLines)[]): number[] =>
      options.keepTotals ? [] : columnsToSum(layout, items);
    // Summing CSV lines that were not split into cells is slow, so at first only the columns needed to verify
    // a total row at the end of the file are summed.
    let columns = needed(await scan.lastRecords());
    filter = openRowFilter(layout, options, { separator, columns });
    for await (const items of read()) {
      if (needed(items).some((column) => !columns.includes(column))) {
        // A possible total row needs a column that was not being summed, so the earlier lines must be read
        // again. Sum every column from now on, so that this happens at most once.
        columns = [...layout.header.keys()];
        filter = openRowFilter(layout, options, { separator, columns });
        for await (const earlier of linesBefore(items[0]?.line ?? 0, read())) filter.write(earlier);
      }
      yield filter.write(items);
    }
    yield filter.end();
  }

  // A scan passes on plain lines in bulk, so it cannot leave out single ones.
  const scan = totalLines ? undefined : records.scan;
  return {
    scan: scan && { dialect: scan.dialect, batches: (pattern) => scanned(scan, pattern) },
    header: layout.header,
    layout,
    batches: batches(),
    merged: records.merged?.map((range) => ({
      ...range,
      left: range.left - layout.offset,
      right: range.right - layout.offset,
    })),
    assumptions: () => {
      const facts = records.facts();
      const notes = [...(facts.notes ?? []), ...(labels?.notes() ?? []), ...remarks];
      return {
        ...facts,
        ...(notes.length > 0 && { notes }),
        ...(groups && !totalLines && { groupTotals: { ...groups, isSkippable: isWhole } }),
        headerLine: layout.headerLine,
        ...filter.findings(),
      };
    },
  };
};

/** A file's table with all its rows read into memory. */
export type WholeTable = {
  readonly header: readonly string[];
  readonly rows: readonly Row[];
  readonly merged: readonly MergedRange[];
  readonly assumptions: Assumptions;
};

/**
 * Reads a small table whole; see `openTable`. Use `cellText` for a cell's text and `titleKey` to match titles.
 * @throws FileError for the first row with a problem, or if there are more than `maxRows` (default 100,000)
 */
export const readTable = async (
  source: Source,
  { maxRows = 100_000, ...options }: TableOptions & { readonly maxRows?: number } = {},
): Promise<WholeTable> => {
  await using table = await openTable(source, options);
  const rows: Row[] = [];
  for await (const batch of table.batches) {
    for (const row of batch) {
      const where = { name: source.name, line: row.line };
      if (row.problem) throw new FileError(row.problem.code, where, row.problem.message);
      if (rows.push(row) > maxRows)
        throw new FileError('too-large', where, `more than the limit of ${maxRows} rows`);
    }
  }
  return { header: table.header, rows, merged: table.merged ?? [], assumptions: table.assumptions() };
};
