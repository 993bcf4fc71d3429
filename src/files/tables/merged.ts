import { hasWord } from '../../platform/columns/vocabulary.ts';
import type { Notice } from '../../shared/notice.ts';
import type { Layout } from './layout.ts';
import { mergedLabelsNotice, mergedNumbersNotice } from './notices.ts';
import { type Cell, cellText, type Row } from './rows.ts';
import { readingsOf } from './sums.ts';

/** Cells that a sheet shows as one. Lines count from 1 and columns from 0; both ends are included. */
export type MergedRange = {
  readonly top: number;
  readonly bottom: number;
  readonly left: number;
  readonly right: number;
};

/**
 * Copies a merged range's value into the range's first column in each row. Values hidden under the range are
 * dropped. No row is created for a line that has no values of its own.
 */
const openFiller = (
  ranges: readonly MergedRange[],
  repeats: (value: Cell, range: MergedRange) => boolean,
) => {
  const open = new Map<number, { range: MergedRange; value: Cell }>();
  let next = 0;
  return (row: Row): Row => {
    for (let range = ranges[next]; range && range.top <= row.line; range = ranges[++next])
      open.set(range.left, { range, value: range.top === row.line ? (row.cells[range.left] ?? null) : null });
    if (open.size === 0) return row;
    const cells = [...row.cells];
    for (const [column, { range, value }] of open) {
      if (range.bottom < row.line) {
        open.delete(column);
        continue;
      }
      cells.fill(null, column, range.right + 1);
      if (value === null || (row.line > range.top && !repeats(value, range))) continue;
      while (cells.length < column) cells.push(null);
      cells[column] = value;
    }
    return { ...row, cells };
  };
};

/** Repeats every merged value in the rows that it covers. */
export async function* repeatMerged(
  batches: AsyncIterable<Row[]>,
  ranges: readonly MergedRange[],
): AsyncGenerator<Row[]> {
  const fill = openFiller(ranges, () => true);
  for await (const rows of batches) yield rows.map(fill);
}

/**
 * Copies the text of a merged cell into every table row that it spans. A number is copied only if it is an
 * identifier, such as an account number: a copied amount would be counted twice.
 */
export const openLabelFiller = (ranges: readonly MergedRange[], { header, offset, firstLine }: Layout) => {
  const notes = new Map<string, Notice>();
  const repeats = (value: Cell, { left }: MergedRange): boolean => {
    const title = header[left - offset] ?? '';
    const isCode =
      /^\d+$/.test(cellText(value)) &&
      hasWord(title, 'code', 'numbered', 'document', 'period', 'ordinal') &&
      !hasWord(title, 'money', 'measure', 'quantity', 'aggregate');
    const isLabel = isCode || readingsOf(value) === undefined;
    const notice = isLabel ? mergedLabelsNotice({ title }) : mergedNumbersNotice({ title });
    notes.set(notice.message, notice);
    return isLabel;
  };
  return {
    fill: openFiller(
      ranges.filter(({ top }) => top >= firstLine),
      repeats,
    ),
    notes: (): Notice[] => [...notes.values()],
  };
};
