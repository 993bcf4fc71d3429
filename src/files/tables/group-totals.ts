// Reports often list a group, such as a region, among its members, without the word "total". Such rows may be data, but
// a sum over the table counts their amounts twice, so a query names them and a load asks.

import { withoutFootnote } from './profile.ts';
import type { Row } from './rows.ts';
import { readingsOf } from './sums.ts';

/** Rows that are each the sum of the rows next to them, in this column. */
export type GroupTotals = { readonly column: string; readonly lines: readonly number[] };

/** A row, by its position, that is the sum of the rows from `from` up to it. */
type Group = { readonly from: number; readonly at: number };

/** A number with fewer significant digits may equal a sum by chance. */
const minDigits = 5;

const isDistinctive = (cents: number): boolean =>
  String(Math.abs(cents)).replace(/0+$/, '').length >= minDigits;

/** Finds the values that are the sum of two or more values just before them. A group's total counts in no other sum. */
const closingGroups = (values: readonly number[]): Group[] => {
  const groups: Group[] = [];
  const starts = new Map([[0, { from: 0, terms: 0 }]]);
  let [sum, terms] = [0, 0];

  for (const [at, value] of values.entries()) {
    const start = starts.get(sum - value);
    if (start && terms - start.terms > 1 && isDistinctive(value)) {
      groups.push({ from: start.from, at });
      starts.set(sum, { from: at + 1, terms });
    } else if (value !== 0) {
      [sum, terms] = [sum + value, terms + 1];
      starts.set(sum, { from: at + 1, terms });
    }
  }

  // A single match is a coincidence, unless it covers the whole table.
  return groups.filter(
    ({ from, at }) =>
      (from === 0 && at === values.length - 1) ||
      groups.some((other) => other.from === at + 1 || other.at === from - 1),
  );
};

/** Finds the totals of groups, above or below their members, in the column that shows most of them. */
export const findGroupTotals = (header: readonly string[], rows: readonly Row[]): GroupTotals | undefined => {
  const candidates = header.flatMap((title, column) => {
    const readings = rows.map(({ cells: { [column]: cell }, problem }) =>
      problem ? undefined : readingsOf(typeof cell === 'string' ? withoutFootnote(cell) : cell),
    );
    if (!readings.some(Boolean)) return [];

    return [0, 1].flatMap((mark) => {
      const cents = readings.map((reading) => Math.round(100 * Number(reading?.[mark] ?? 0)));
      const below = closingGroups(cents).map(({ at }) => at);
      const above = closingGroups(cents.toReversed()).map(({ at }) => rows.length - 1 - at);
      return [below, above.toReversed()].map((found) => ({
        column: title || `column_${column + 1}`,
        lines: found.flatMap((at) => rows[at]?.line ?? []),
      }));
    });
  });

  return candidates
    .filter(({ lines }) => lines.length > 0)
    .sort((a, b) => b.lines.length - a.lines.length)[0];
};

export const groupTotalsText = ({ column, lines }: GroupTotals): string => {
  const listed = `${lines.slice(0, 10).join(', ')}${lines.length > 10 ? ', …' : ''}`;
  const [subject, object] =
    lines.length > 1 ? [`lines ${listed} were`, 'each'] : [`line ${listed} was`, 'it'];
  return `${subject} read as data, although ${object} is the sum of the rows next to it in "${column}"`;
};
