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

/** A row's amount in one column, and whether the row is marked as a debit or a credit. */
type Entry = { readonly line: number; readonly cents: number; readonly side: Side };

type Side = 'debit' | 'credit' | undefined;

const sideOf = ({ cells }: Row): Side => {
  const has = (mark: RegExp): boolean => cells.some((cell) => typeof cell === 'string' && mark.test(cell));
  if (has(/^(d|d[eé]b(ito?)?|sa[ií]da)$/i)) {
    return 'debit';
  }
  return has(/^(c|cr[eé]d(ito?)?|entrada)$/i) ? 'credit' : undefined;
};

const greatestDivisor = (one: number, other: number): number =>
  other ? greatestDivisor(other, one % other) : Math.abs(one);

/** Amounts that are small multiples of one price or instalment often add up to each other. */
const minMultiple = 100;

/** Whether a sum has another explanation than being a total: it counts one price, or it balances the other side's entries. */
const isExplained = (entries: readonly Entry[], { from, at }: Group): boolean => {
  const { cents = 0, side } = entries[at] ?? {};
  const members = entries.slice(from, at).filter((member) => member.cents !== 0);

  const unit = members.reduce((divisor, member) => greatestDivisor(divisor, member.cents), 0);
  const isCounterEntry = side !== undefined && members.every((member) => member.side && member.side !== side);
  return isCounterEntry || Math.abs(cents) < minMultiple * unit;
};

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

  // A single match is a coincidence, unless it covers the whole table. Running totals then lead up to it.
  const isTableSummed = groups.some(({ from, at }) => from === 0 && at === values.length - 1);
  return groups.filter(
    ({ from, at }) =>
      (from === 0 && isTableSummed) || groups.some((other) => other.from === at + 1 || other.at === from - 1),
  );
};

/** The lines of the totals that follow their members. */
const closingLines = (entries: readonly Entry[]): number[] => {
  const groups = closingGroups(entries.map(({ cents }) => cents));
  const areExplained = groups.every((group) => isExplained(entries, group));
  return areExplained ? [] : groups.flatMap(({ at }) => entries[at]?.line ?? []);
};

/** Finds the totals of groups, above or below their members, in the column that shows most of them. */
export const findGroupTotals = (header: readonly string[], rows: readonly Row[]): GroupTotals | undefined => {
  const sides = rows.map(sideOf);
  const candidates = header.flatMap((title, column) => {
    const readings = rows.map(({ cells: { [column]: cell }, problem }) =>
      problem ? undefined : readingsOf(typeof cell === 'string' ? withoutFootnote(cell) : cell),
    );
    if (!readings.some(Boolean)) return [];

    return [0, 1].flatMap((mark) => {
      const entries = rows.map(({ line }, at) => ({
        line,
        cents: Math.round(100 * Number(readings[at]?.[mark] ?? 0)),
        side: sides[at],
      }));
      const below = closingLines(entries);
      const above = closingLines(entries.toReversed()).toReversed();
      return [below, above].map((lines) => ({ column: title || `column_${column + 1}`, lines }));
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
