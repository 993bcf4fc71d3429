import { plainCount } from '../../shared/wording/counted.ts';
import { extentOf, isUnits } from './header.ts';
import type { Layout, LayoutOptions, Skipped, SkipReason } from './layout.ts';
import { cellText, isEmpty, isPlainLines, type PlainLines, type Row, type RowProblem } from './rows.ts';
import { type LineSums, readingsOf } from './sums.ts';
import {
  isSummary,
  labelOf,
  labelText,
  mayBeMean,
  openTotals,
  type TotalCheck,
  type Verdict,
} from './totals.ts';

const footerLabel =
  /^((fontes?|sources?|notas?|notes?|obs|observa[cç](ão|ões)|elabora[cç]ão|legenda)\s*[.:]|(legenda?|notas|notes)$|(\((\d\d?|\*+)\)|\*+) ?\p{L}+ \p{L}|(gerad|emitid|impress|exportad)o (em|por)|(generated|exported) (on|at|by)|\(?\d+ (rows?|linhas?|registros?)|```|\p{Cc}$)/iu;
const maxFooterRows = 200;

/** Whether a row looks like a footnote. It is treated as one only if no data row follows it. */
const isFooter = ({ offset }: Layout, row: Row, previousLine: number, followsEnd: boolean): boolean => {
  const label = row.cells[offset];
  if (typeof label !== 'string' || extentOf(row) > offset + 1) return false;

  const standsApart = followsEnd || (row.cells.length === offset + 1 && row.line > previousLine + 1);
  return footerLabel.test(label) || (standsApart && /\p{L} \p{L}/u.test(label));
};

/** Whether a row below a footnote is more of it: a line of text, or a column's title with its explanation. */
const continuesFooter = ({ titles }: Layout, row: Row): boolean =>
  extentOf(row) <= (titles.includes(cellText(row.cells[0])) ? 2 : 1) && !readingsOf(row.cells[0]);

const widthProblem = ({ header, offset, rawWidth, shortRows }: Layout, row: Row): RowProblem | undefined => {
  const [width, found] = [header.length, row.cells.length];
  const isOutside =
    extentOf(row) > offset + width || (offset > 0 && !row.cells.slice(0, offset).every(isEmpty));
  if (rawWidth === undefined)
    return isOutside
      ? {
          code: 'extra-cells',
          message: 'a value is outside the columns of the table; give its column a title',
        }
      : undefined;
  if (isOutside || found > rawWidth)
    return {
      code: 'extra-cells',
      message: `expected ${plainCount(width, 'cell')}, found ${found}; put values that contain the separator in quotes`,
    };
  if (found >= width || shortRows) return undefined;
  return {
    code: 'missing-cells',
    message: `expected ${plainCount(width, 'cell')}, found ${found}; pass --short-rows if the missing ones are empty`,
  };
};

/** Aligns a row to one cell per column, or attaches the problem that prevents this. */
const fitted = (layout: Layout, row: Row): Row => {
  const { header, offset } = layout;
  const problem = row.problem ?? widthProblem(layout, row);
  if (problem) return { ...row, problem };
  if (offset === 0 && row.cells.length === header.length) return row;
  return { ...row, cells: header.map((_, at) => row.cells[offset + at] ?? null) };
};

const skipReason = (
  layout: Layout,
  options: LayoutOptions,
  row: Row,
  isFirst: boolean,
): SkipReason | undefined => {
  const { header, titles, headerLine, firstLine, offset, rawWidth } = layout;
  const { cells, line } = row;
  if (line < firstLine) return 'title';
  if (layout.totalLines?.includes(line)) return 'total';
  if (row.hidden && !options.hiddenRows) return 'hidden';
  if (rawWidth === undefined && cells.slice(offset, offset + header.length).every(isEmpty)) return 'stray';
  if (headerLine === null || header.length < 2) return undefined;
  if (titles.every((title, at) => title === cellText(cells[offset + at]))) return 'repeated-header';
  return isFirst && !options.keepTotals && isUnits(row) ? 'units' : undefined;
};

const addSkipped = (skipped: Skipped[], reason: SkipReason, { line }: Row): void => {
  const entry = skipped.find((one) => one.reason === reason);
  if (!entry) skipped.push({ reason, count: 1, lines: [line] });
  else if (++entry.count <= 10) entry.lines.push(line);
};

/**
 * The columns whose sums are needed to check the possible total rows among these CSV records, in ascending
 * order.
 */
export const columnsToSum = (layout: Layout, items: readonly (Row | PlainLines)[]): number[] => {
  const candidates = items.flatMap((item) => {
    if (isPlainLines(item) || item.line < layout.firstLine) return [];
    const row = fitted(layout, item);
    return labelOf(row.cells, layout) || mayBeMean(row) ? [row.cells] : [];
  });
  return [...layout.header.keys()].filter((column) => candidates.some((cells) => readingsOf(cells[column])));
};

type Held = Partial<Verdict> & { readonly row: Row };

/**
 * Separates a file's data rows from rows such as totals and footnotes. CSV lines that were not split into
 * cells are data; only their columns listed in `lineSums` are added up, for comparison with the file's total
 * rows.
 */
export const openRowFilter = (layout: Layout, options: LayoutOptions, lineSums?: LineSums) => {
  const width = layout.header.length;
  const totals = options.keepTotals || width < 2 ? undefined : openTotals(layout, options.skipTotals);
  const skipped: Skipped[] = [];
  const held: Held[] = [];
  let [previousLine, isFirst, followsTotal] = [layout.firstLine - 1, true, false];
  let lastDoubt: Held | undefined;
  let totalLine = 0;

  const keep = (item: Row | PlainLines, kept: (Row | PlainLines)[]): void => {
    for (const { row, checks = [] } of held.length > 0 ? held.splice(0) : []) {
      totals?.doubt(row, checks);
      keep(row, kept);
    }
    kept.push(item);
    previousLine = isPlainLines(item) ? item.line + item.count - 1 : item.line;
    followsTotal = false;
    lastDoubt = undefined;
    if (!isPlainLines(item)) totals?.sums.addRow(item.problem ? [] : item.cells);
    else if (lineSums) totals?.sums.addLines(item, lineSums);
  };

  const sort = (record: Row, kept: (Row | PlainLines)[]): void => {
    const row = fitted(layout, record);
    const { kind, checks = [] } = totals?.judge(row) ?? {};
    const isRepeated = kind === 'closing' && held.some((one) => labelText(one.row) === labelText(row));
    const followsFooter = held.length > 0 && !held.at(-1)?.kind && continuesFooter(layout, row);
    const closes =
      (kind === 'closing' && !isRepeated) ||
      kind === 'partial' ||
      followsFooter ||
      (followsTotal && isSummary(row)) ||
      (totals && isFooter(layout, record, previousLine, followsTotal));

    if (kind === 'total') {
      addSkipped(skipped, 'total', row);
      totals?.confirm(checks);
    } else if (closes && held.length < maxFooterRows)
      held.push(kind === 'doubtful' ? { row } : { row, kind, checks });
    else {
      const open = lastDoubt && isSummary(row) ? lastDoubt : undefined;
      keep(row, kept);
      lastDoubt = kind ? { row, checks } : open;
      return;
    }

    if (kind === 'total' || kind === 'closing') [followsTotal, totalLine] = [true, row.line];
  };

  return {
    write: <Item extends Row | PlainLines>(records: readonly Item[]): (Item | Row)[] => {
      const kept: (Item | Row)[] = [];
      for (const item of records as readonly (Row | PlainLines)[]) {
        if (isPlainLines(item)) keep(item, kept);
        else if (
          (item.line < (layout.headerLine ?? Infinity) || item.line >= layout.firstLine) &&
          (!item.cells.every(isEmpty) || (width === 1 && item.cells[0] === ''))
        ) {
          const reason = skipReason(layout, options, item, isFirst);
          if (reason) addSkipped(skipped, reason, item);
          else sort(item, kept);
          isFirst &&= reason === 'title';
        }
      }
      return kept;
    },
    /** Returns the last data rows, which had to wait for what follows them. */
    end: (): Row[] => {
      if (lastDoubt) totals?.doubt(lastDoubt.row, lastDoubt.checks ?? []);

      const kept: Row[] = [];
      for (const { row, kind, checks = [] } of held.splice(0))
        if (kind === 'partial' && row.line > totalLine) {
          totals?.doubt(row, checks);
          keep(row, kept);
        } else {
          addSkipped(skipped, kind ? 'total' : 'footer', row);
          totals?.confirm(checks);
        }
      return kept;
    },
    /**
     * Returns the skipped rows, and the comparisons of the file's total rows with the column sums. The result
     * is complete only after `end`.
     */
    findings: (): { skipped: readonly Skipped[]; totals?: readonly TotalCheck[] } => {
      const checks = totals?.checks(previousLine) ?? [];
      return checks.length > 0 ? { skipped, totals: checks } : { skipped };
    },
  };
};
