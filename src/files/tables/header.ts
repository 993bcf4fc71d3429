import { titleKey } from '../../platform/columns/names.ts';
import { isMissing } from '../../platform/columns/read.ts';
import { readDate } from '../../shared/written/date.ts';
import { readNumber } from '../../shared/written/number.ts';
import { type Cell, cellText, isEmpty, mode, type Row } from './rows.ts';

/** Where a table starts among the first non-empty rows of a file. */
export type Start = {
  /** The number of rows above the table. */
  readonly titles: number;
  readonly hasHeader: boolean;
};

/** Column titles known from earlier files. `isAbsent` means that the table's files have no header row. */
export type KnownHeader = {
  readonly titles: readonly string[];
  /** Exactly one title per column of the table, whereas `titles` lists every title that a column has had. */
  readonly columns?: readonly string[];
  readonly isAbsent?: boolean;
};

const maxTitles = 50;

export const filledCount = ({ cells }: Row): number =>
  cells.reduce((sum, cell) => sum + (isEmpty(cell) ? 0 : 1), 0);

/** The number of cells up to the last that has a value. */
export const extentOf = ({ cells }: Row): number => cells.findLastIndex((cell) => !isEmpty(cell)) + 1;

/** Whether a cell looks like data and not a column name: a number, date, CPF, CNPJ or e-mail address. */
export const isValue = (cell: Cell | undefined): boolean => {
  if (typeof cell !== 'string') return !isEmpty(cell);
  return (
    readNumber(cell) !== undefined ||
    readDate(cell) !== undefined ||
    /^\d[\d./-]{6,}\d$|^\w\w\.?\w{3}\.?\w{3}\/\w{4}-\d\d$|^[0-9A-Z]{8}\d{6}$|^[^@\s]+@[^@\s]+$/.test(
      cell.slice(0, 100),
    )
  );
};

/** Whether a cell is a year, a month such as 202601, or a date. */
export const isPeriod = (cell: Cell | undefined): boolean =>
  /^(19|20)\d\d(0[1-9]|1[0-2])?$/.test(cellText(cell)) || readDate(cellText(cell)) !== undefined;

const unitLabel = /^([([].{1,20}[)\]]|-+|R\$( mil)?|BRL|USD|EUR|%( a\.[amd]\.)?|un|k?[gm]|dias|meses|anos)$/i;

export const isUnits = ({ cells }: Row): boolean =>
  cells.every((cell) => isEmpty(cell) || unitLabel.test(cellText(cell)));

/** Whether over four fifths of a column's values pass a test. */
export const isMostly = (
  rows: readonly Row[],
  column: number,
  test: (cell: Cell | undefined) => boolean,
): boolean => {
  const values = rows
    .map(({ cells }) => cells[column])
    .filter((cell) => !isEmpty(cell) && !isMissing(cellText(cell)));
  return values.filter(test).length > 0.8 * values.length;
};

/** Tables with one column per period have years or dates as titles, above plain numbers. */
const hasPeriodTitles = (row: Row, next: Row | undefined): boolean => {
  const columns = row.cells.flatMap((cell, at) => (isValue(cell) ? [at] : []));
  const isTitle = (at: number): boolean =>
    isPeriod(row.cells[at]) && isValue(next?.cells[at]) && !isPeriod(next?.cells[at]);
  return columns.length >= 2 && columns.every(isTitle);
};

const looksLikeHeader = (rows: readonly Row[], at: number): boolean => {
  const row = rows[at];
  return row !== undefined && (!row.cells.some(isValue) || hasPeriodTitles(row, rows[at + 1]));
};

const countTitles = (rows: readonly Row[]): number => {
  const top = rows.slice(0, maxTitles);
  const headers = top.filter((_, at) => looksLikeHeader(rows, at));
  const usual = Math.max(mode(rows.map(filledCount)), ...headers.map(filledCount));
  const isTitle = (row: Row, at: number): boolean => {
    const [filled, next] = [filledCount(row), rows[at + 1]];
    if (next === undefined) return false;
    if (usual > 1 && filled <= 2 && cellText(row.cells[0]).endsWith(':')) return true;
    // A row of column group names, above the header, has empty or repeated cells.
    const distinct = new Set(row.cells.map(cellText).filter(Boolean)).size;
    const isAboveHeader = looksLikeHeader(rows, at + 1) && rows[at + 2]?.cells.some(isValue) === true;
    if (isAboveHeader && distinct < filledCount(next)) return true;
    return filled < usual && (filled * 2 <= usual || (filled <= 2 && next.line > row.line + 1));
  };
  const count = top.findIndex((row, at) => !isTitle(row, at));
  return Math.max(0, count);
};

/**
 * The index of the row with the most column titles known from earlier files, or -1 if no row consists mostly
 * of those titles.
 */
const findKnown = (rows: readonly Row[], titles: readonly string[]): number => {
  const keys = new Set(titles.map(titleKey));
  let best = { at: -1, count: 0 };

  for (const [at, row] of rows.slice(0, maxTitles).entries()) {
    const found = new Set(row.cells.filter((cell) => !isEmpty(cell)).map((cell) => titleKey(cellText(cell))));
    const count = [...found].filter((key) => keys.has(key)).length;
    const isWide = 2 * found.size > keys.size || count === keys.size;
    if (isWide && 2 * count > filledCount(row) && count > best.count) best = { at, count };
    if (best.count === keys.size) break;
  }
  return best.at;
};

/** Whether a row with numbers, such as `Produto;30;60;90` or `UF;2026`, is a header, since the rows below are unlike it. */
const isHeaderOfNumbers = ([row, ...below]: readonly Row[]): boolean => {
  const body = below.slice(0, 100);
  const columns = row?.cells.flatMap((cell, at) => (isValue(cell) ? [at] : [])) ?? [];
  if (!row || body.length === 0 || !columns[0]) return false;

  if (
    columns.every((at) => isPeriod(row.cells[at]) && !isMostly(body, at, isPeriod)) &&
    columns.some((at) => isMostly(body, at, isValue))
  )
    return true;

  const textsOf = ({ cells }: Row): string[] => columns.map((at) => cellText(cells[at]));
  const rises = (one: Row): boolean =>
    textsOf(one).every(
      (text, at, all) => /^\d{1,6}$/.test(text) && (at === 0 || Number(text) > Number(all[at - 1])),
    );
  const isSteps = (one: Row): boolean =>
    rises(one) &&
    textsOf(one).every((text, at) => Number(text) % 3 === 0 || [at, at + 1].includes(Number(text)));
  const isAboveFractions = columns.every((at) =>
    isMostly(body, at, (cell) => /[.,]\d\d$|%/.test(cellText(cell))),
  );
  const hasWordAboveValues = row.cells.some(
    (cell, at) =>
      /^\p{L}{2}\D*$/u.test(cellText(cell)) &&
      !isMissing(cellText(cell)) &&
      body.every(({ cells }) => isValue(cells[at])),
  );

  if (columns.length < 2 || !rises(row)) return false;
  return (
    isAboveFractions || hasWordAboveValues || (columns.length > 2 && isSteps(row) && !body.every(isSteps))
  );
};

/**
 * Finds the header: the row with the column names of earlier files, or else the first row below the table's
 * captions, if that row holds no data values.
 * `given` are column names from the caller. With them, a first row of text is data, unless it repeats those
 * names or stands above numbers or dates.
 */
export const findStart = (rows: readonly Row[], given?: readonly string[], known?: KnownHeader): Start => {
  const found = known ? findKnown(rows, known.titles) : -1;
  if (found !== -1) return { titles: found, hasHeader: true };
  const names = given ?? (known?.isAbsent ? known.titles : undefined);
  const titles = countTitles(rows);
  const isHeader = (at: number): boolean => {
    if (!looksLikeHeader(rows, at)) return false;
    if (names === undefined || rows[at + 1]?.cells.some(isValue)) return true;
    const keys = known?.titles.map(titleKey) ?? [];
    if (rows[at]?.cells.some((cell) => keys.includes(titleKey(cellText(cell))))) return true;
    return names.some((one, column) => titleKey(one) === titleKey(cellText(rows[at]?.cells[column])));
  };
  if (isHeader(titles)) return { titles, hasHeader: true };
  // The last of the rows skipped as captions above the table may really be its header, with some columns
  // unnamed, such as an index column.
  const usualExtent = mode(rows.map(extentOf));
  const above = rows[titles - 1];
  if (above && isHeader(titles - 1) && (extentOf(above) >= usualExtent || filledCount(above) > 1))
    return { titles: titles - 1, hasHeader: true };
  const first = titleKey(cellText(rows[titles]?.cells[0]));
  const mayHaveHeader = !names && (!known || known.titles.some((title) => titleKey(title) === first));
  if (mayHaveHeader && isHeaderOfNumbers(rows.slice(titles))) return { titles, hasHeader: true };
  const alone = rows.slice(0, titles).findIndex(({ cells }) => cells.length > 1 || isValue(cells[0]));
  return { titles: alone === -1 ? titles : alone, hasHeader: false };
};
