import { titleKey } from '../../platform/columns/names.ts';
import { isMissing } from '../../platform/columns/read.ts';
import { filledCount, isMostly, isPeriod, isUnits, isValue, type KnownHeader } from './header.ts';
import { cellText, isEmpty, type Row } from './rows.ts';

const maxRows = 6;

/** The rows directly below row `top` that have only titles, all of them above columns of numbers or dates. */
const titleRowsBelow = (rows: readonly Row[], top: number): Row[] => {
  const below = rows.slice(top + 1, top + 100);
  const end = below.findIndex(({ cells }) =>
    cells.some((cell) => isValue(cell) && !/^(19|20)\d\d$/.test(cellText(cell))),
  );
  const body = below.slice(end);
  const hasTitles = (row: Row, at: number): boolean =>
    at < Math.min(end, maxRows) &&
    row.line === (rows[top]?.line ?? 0) + at + 1 &&
    !isUnits(row) &&
    row.cells.every(
      (cell, column) =>
        isEmpty(cell) ||
        (!isMissing(cellText(cell)) &&
          isMostly(body, column, isValue) &&
          !(isValue(cell) && isMostly(body, column, isPeriod))),
    );
  return below.slice(
    0,
    below.findIndex((row, at) => !hasTitles(row, at)),
  );
};

/** Joins each column's titles. A group's title also applies to the untitled columns to its right. */
const joinTitles = (rows: readonly Row[]): string[] => {
  let previous: string[] = [];
  return Array.from({ length: Math.max(...rows.map(({ cells }) => cells.length)) }, (_, column) => {
    const own = rows.map(({ cells }) => cellText(cells[column]));
    const first = own.findIndex(Boolean);
    previous = own.map((text, at) => (at < first ? (previous[at] ?? '') : text));
    return [...new Set(previous.filter(Boolean))].join(' ');
  });
};

/**
 * Finds a header of several rows that includes row `at`. Its lower rows have an empty first cell, as merged cells
 * leave it. Returns the header as one row, and the index of its last row.
 */
export const stackedHeader = (
  rows: readonly Row[],
  at: number,
  known?: KnownHeader,
): { head: Row; last: number } | undefined => {
  for (const top of [at - 2, at - 1, at]) {
    const upper = rows[top];
    if (!upper || filledCount(upper) < 2 || upper.cells.some((cell) => isValue(cell) && !isPeriod(cell)))
      continue;

    const lower = titleRowsBelow(rows, top);
    const [lowest, last] = [lower.at(-1), top + lower.length];
    if (!lowest || last < at) continue;

    // Several complete rows of text are captions, above the header.
    if (top === at && lower.length > 1 && lower.every((row) => filledCount(row) === filledCount(upper)))
      return { head: lowest, last };

    const left = upper.cells.findIndex((cell) => !isEmpty(cell));
    const corner = cellText(upper.cells[left]);
    if (corner.endsWith(':') || !lower.every(({ cells }) => cells.slice(0, left + 1).every(isEmpty)))
      continue;
    if (top < at && known && !known.titles.map(titleKey).includes(titleKey(corner))) continue;

    // A lowest row that is a header by itself keeps its titles, and only its gaps are filled.
    const own = lowest.cells.map(cellText);
    const standsAlone = last === at && new Set(own.filter(Boolean)).size === filledCount(lowest);
    const cells = joinTitles([upper, ...lower]).map((title, column) => (standsAlone && own[column]) || title);
    return { head: { line: upper.line, cells }, last };
  }
  return undefined;
};
