// Running sums of a table's columns, for comparing with its total rows. The decimal mark is not known while
// the rows are read, so each column has one sum for a decimal point and one for a comma. Kahan summation
// keeps cents exact over millions of rows.

import { readNumber } from '../../shared/written/number.ts';
import type { Cell, PlainLines } from './rows.ts';

/**
 * The running sums at one point of a file. Each column has two: with its cells parsed with a decimal point,
 * then with a decimal comma.
 */
export type SumsAt = { readonly rows: number; readonly values: Float64Array };

const [zero, point, comma, minus, quote, lineFeed, carriageReturn] = [48, 46, 44, 45, 34, 10, 13];
const powers = Array.from({ length: 64 }, (_, exponent) => 10 ** exponent);
const mayBeNumber = /^[-+−(R]|\d[\s%)CD-]*$/;

/**
 * A cell's number parsed both ways, with a decimal point and with a decimal comma, or undefined if it is not
 * a number.
 */
export const readingsOf = (cell: Cell | undefined): [string | undefined, string | undefined] | undefined => {
  if (!cell) return undefined;
  if (typeof cell !== 'string') return cell.kind === 'number' ? [cell.text, cell.text] : undefined;
  const number = readNumber(cell);
  return number && [number['.'], number[',']];
};

/** The columns to add up in CSV lines that were left unsplit, in ascending order. */
export type LineSums = { readonly separator: string; readonly columns: readonly number[] };

/** Matches `count` cells of an unsplit CSV line, with their separators. */
const cellsPattern = (separator: string, count: number): RegExp =>
  new RegExp(`(?:(?:(?:"[^"]*")+|[^"${separator}]*)[${separator}]){${count}}`, 'y');

const cellEnd = (text: string, from: number, terminator: number): number => {
  let at = from;
  for (let code = text.charCodeAt(at); code !== terminator && code !== lineFeed && code !== carriageReturn; )
    code = text.charCodeAt(++at);
  return at;
};

export const openSums = (width: number) => {
  const [sums, errors] = [new Float64Array(2 * width), new Float64Array(2 * width)];
  /**
   * For each column: the number of values that can only have a decimal comma, minus the number that can only
   * have a decimal point.
   */
  const commas = new Float64Array(width);
  let rows = 0;

  const addTo = (at: number, value: number): void => {
    const [before, corrected] = [sums[at] as number, value - (errors[at] as number)];
    const after = before + corrected;
    errors[at] = after - before - corrected;
    sums[at] = after;
  };

  /**
   * Adds a number made of digits, points, commas and a minus sign to its column's running sums, without
   * allocating a string. Returns false for any other text.
   */
  const addDigits = (column: number, text: string, from: number, to: number): boolean => {
    const sign = text.charCodeAt(from) === minus ? -1 : 1;
    let [value, count, lastPoint, lastComma] = [0, 0, -1, -1];
    if (to - from > 60) return false;
    for (let at = sign < 0 ? from + 1 : from; at < to; at++) {
      const code = text.charCodeAt(at);
      if (code >= zero && code < zero + 10) {
        value = value * 10 + code - zero;
        count++;
      } else if (code === point) lastPoint = count;
      else if (code === comma) lastComma = count;
      else return false;
    }
    addTo(2 * column, (sign * value) / (powers[lastPoint < 0 ? 0 : count - lastPoint] as number));
    addTo(2 * column + 1, (sign * value) / (powers[lastComma < 0 ? 0 : count - lastComma] as number));
    if (lastPoint !== lastComma && count - Math.max(lastPoint, lastComma) !== 3)
      commas[column] = (commas[column] as number) + Math.sign(lastComma - lastPoint);
    return true;
  };

  const addCell = (column: number, cell: Cell | undefined): void => {
    if (!cell) return;
    if (typeof cell === 'string' && (addDigits(column, cell, 0, cell.length) || !mayBeNumber.test(cell)))
      return;
    const [withPoint, withComma] = readingsOf(cell) ?? [];
    addTo(2 * column, Number(withPoint ?? withComma ?? 0));
    addTo(2 * column + 1, Number(withComma ?? withPoint ?? 0));
  };

  return {
    addRow: (cells: readonly Cell[]): void => {
      rows++;
      for (let column = 0; column < width; column++) addCell(column, cells[column]);
    },
    /**
     * Adds the given `columns` of unsplit CSV lines to the sums. In such lines, no quoted field has a line break.
     */
    addLines: ({ count, content }: PlainLines, { separator, columns }: LineSums): void => {
      rows += count;
      if (columns.length === 0) return;
      const text = content.toString();
      const boundary = separator.charCodeAt(0);
      const steps = columns.map((column, at) => ({
        column,
        skip: cellsPattern(separator, column - (columns[at - 1] ?? 0)),
      }));
      for (let at = 0, left = count; left > 0; left--) {
        for (const { column, skip } of steps) {
          skip.lastIndex = at;
          if (!skip.test(text)) throw new Error(`a plain line has no column ${column + 1}`);
          at = skip.lastIndex;
          const isQuoted = text.charCodeAt(at) === quote;
          const from = isQuoted ? at + 1 : at;
          const to = cellEnd(text, from, isQuoted ? quote : boundary);
          if (to > from && !addDigits(column, text, from, to)) addCell(column, text.slice(from, to));
        }
        at = text.indexOf('\n', at) + 1;
      }
    },
    now: (): SumsAt => ({ rows, values: sums.slice() }),
    /**
     * Returns the decimal mark that a column's values indicate: 0 for a point, 1 for a comma, undefined if
     * neither.
     */
    markOf: (column: number): number | undefined =>
      commas[column] ? Number((commas[column] ?? 0) > 0) : undefined,
  };
};
