import { dateOfSerial, readDate } from '../../../shared/written/date.ts';
import { readDocument } from '../../../shared/written/document.ts';
import { isShortenedNumber, readNumber } from '../../../shared/written/number.ts';
import { quoted } from '../file-error.ts';
import type { Column } from './columns.ts';
import { isInfinity, isMissing, readBoolean } from './profile.ts';
import type { Cell, RowProblem } from './rows.ts';

/** A cell in its column's type, as text that SQL casts exactly; null if it is empty; or why it does not fit. */
export type Value = string | null | RowProblem;

type Convert = (text: string, cell: NonNullable<Cell>) => string | null | undefined;

const integerBounds = { int: 2n ** 31n, long: 2n ** 63n } as const;

const toNumber = ({ type, decimal = '.' }: Column): Convert => {
  const [, precision, scale = '0'] = /^decimal\((\d+),(\d+)\)$/.exec(type) ?? [];
  const bound = type === 'int' || type === 'long' ? integerBounds[type] : undefined;
  return (text, cell) => {
    const kind = typeof cell === 'string' ? undefined : cell.kind;
    const value = readNumber(text)?.[kind === 'number' ? '.' : decimal];
    if (value === undefined)
      return (type === 'double' || type === 'float') && isInfinity(text) ? text : undefined;
    if (type === 'double' || type === 'float')
      return Math.abs(Number(value)) <= (type === 'float' ? 3.4e38 : Number.MAX_VALUE) ? value : undefined;
    const point = value.indexOf('.');
    const [whole, fraction] = point === -1 ? [value, ''] : [value.slice(0, point), value.slice(point + 1)];
    const places = Number(scale);
    if (fraction.length > places && /[1-9]/.test(fraction.slice(places))) return undefined;
    if (bound)
      return whole.length < 10 || (BigInt(whole) >= -bound && BigInt(whole) < bound) ? whole : undefined;
    if (whole.replace(/^-?0?/, '').length > Number(precision) - places) return undefined;
    return places === 0 ? whole : `${whole}.${fraction.slice(0, places).padEnd(places, '0')}`;
  };
};

/** In a column that is known to hold dates, 20260305 and a spreadsheet's 46086 are dates too. */
const dateOfDigits = (text: string): string =>
  /^\d{8}$/.test(text)
    ? text.replace(/(....)(..)(..)/, '$1-$2-$3')
    : /^[1-7]\d{4}([.,]\d+)?$/.test(text)
      ? (dateOfSerial(Number(text.replace(',', '.'))) ?? text)
      : text;

const toDate =
  ({ type, dateOrder = 'dmy', centuryStart }: Column): Convert =>
  (text) => {
    if (/^0[-0/]*$/.test(text)) return null;
    const date = readDate(text, centuryStart) ?? readDate(dateOfDigits(text));
    const day = date?.[dateOrder];
    if (!date || day === undefined) return undefined;
    if (type === 'date') return /[1-9]/.test(date.time ?? '') ? undefined : day;
    const time = date.time?.slice(0, 15) ?? '00:00:00';
    if (type === 'timestamp') return date.zone === undefined ? `${day}T${time}` : undefined;
    return `${day}T${time}${date.zone ?? 'Z'}`;
  };

const toBoolean: Convert = (text) =>
  readBoolean(text) ??
  (/^(1|s|sim|y|yes|t)$/i.test(text) ? 'true' : /^(0|n|n[aã]o|no|f)$/i.test(text) ? 'false' : undefined);

const converter = (column: Column): Convert => {
  const { type, document } = column;
  if (type === 'string')
    return document ? (text) => (/^\d+$/.test(text) && readDocument(text, document)) || text : (text) => text;
  if (type === 'boolean') return toBoolean;
  return /^(date|time)/.test(type) ? toDate(column) : toNumber(column);
};

/**
 * Converts the cells of one column. Nothing is rounded: a value with more digits than the type holds does not fit.
 * Timestamps are the exception: they are cut to microseconds, because SQL Server and .NET write seven decimals.
 */
export const valueReader = (column: Column): ((cell: Cell | undefined) => Value) => {
  const { title, type, decimal, dateOrder } = column;
  const convert = converter(column);
  const problem = (message: string): RowProblem => ({
    code: 'value',
    message: `column ${quoted(title)}: ${message}`,
  });
  const convention = decimal
    ? ` with a decimal ${decimal === ',' ? 'comma' : 'point'}`
    : dateOrder
      ? ` (${dateOrder})`
      : '';
  return (cell) => {
    if (!cell) return null;
    const text = typeof cell === 'string' ? cell : cell.text;
    if (type !== 'string' && isMissing(text)) return null;
    if (typeof cell !== 'string' && cell.kind === 'error')
      return problem(`the cell holds ${text}; recalculate and save the workbook`);
    if (typeof cell === 'string' && !column.scientific && isShortenedNumber(text))
      return problem(
        `a spreadsheet shortened the number to ${text}; format the column as text and export it again, or pass --scientific`,
      );
    const value = convert(text, cell);
    return value === undefined ? problem(`expected ${type}${convention}, found ${quoted(text)}`) : value;
  };
};
