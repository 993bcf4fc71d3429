import { StandInError } from '../errors.ts';

// Reads numeric date constants, following the reference pages "SET DATEFORMAT" and "datetime".

export const dateFormats = ['mdy', 'dmy', 'ymd', 'ydm'] as const;

export type DateFormat = (typeof dateFormats)[number];

/** How a session reads dates. */
export type DateReading = {
  readonly format: DateFormat;
  /** Whether `'2026-03-04'` is the 3rd of April as a `datetime` or `smalldatetime`. Other types never read it so. */
  readonly isYearDayMonth: boolean;
};

export const isDayFirst = (format: DateFormat): boolean => format.indexOf('d') < format.indexOf('m');

/** The reading after `SET DATEFORMAT`. */
export const readingOf = (format: DateFormat): DateReading => ({
  format,
  isYearDayMonth: isDayFirst(format),
});

/** A constant that is no date in the session's format, but would be one with day and month exchanged. */
export class DateOrderError extends StandInError {
  constructor(text: string, order: string) {
    super(242, `'${text}' is not a date in the order ${order}`);
  }
}

const numericDate =
  /^\s*(\d{4}|\d\d?)([/.-])(\d\d?)\2(\d{4}|\d\d?)((?:\s+\d\d?:[\d:. ]+(?:[AP]M)?(?:[+-]\d\d:\d\d)?)?)\s*$/i;

/** SQL Server's default `two digit year cutoff` is 2049. */
const fullYear = (year: string): string =>
  year.length === 4 ? year : String(Number(year) + (Number(year) < 50 ? 2000 : 1900));

export type ReadDate = {
  /** The constant with its date as `yyyy-mm-dd`. */
  readonly text: string;
  /** The order in which its parts were read, such as `dmy`. */
  readonly order: DateFormat;
  /** Whether exchanging day and month gives another valid date. */
  readonly isAmbiguous: boolean;
};

/**
 * Reads a constant such as `'10/02/1995 08:30'` as a value of `type`. Returns undefined for other forms, which do
 * not depend on the format.
 * @throws DateOrderError
 */
export const readDate = (text: string, type: string, reading: DateReading): ReadDate | undefined => {
  const [, first, , middle = '', last = '', time = ''] = numericDate.exec(text) ?? [];
  if (first === undefined) return undefined;

  const isYearFirst = first.length === 4 || (last.length < 4 && reading.format.startsWith('y'));
  const swaps = isYearFirst
    ? reading.isYearDayMonth && /^(small)?datetime$/.test(type)
    : isDayFirst(reading.format);
  const [year, one, other] = isYearFirst ? [first, middle, last] : [last, first, middle];
  const [month, day] = swaps ? [other, one] : [one, other];
  const order = isYearFirst ? (swaps ? 'ydm' : 'ymd') : swaps ? 'dmy' : 'mdy';
  if (Number(month) > 12 && Number(day) <= 12) throw new DateOrderError(text, order);

  return {
    text: `${fullYear(year)}-${month.padStart(2, '0')}-${day.padStart(2, '0')}${time}`,
    order,
    isAmbiguous: Number(day) <= 12 && Number(day) !== Number(month),
  };
};

/** Matches string constants, with the style that follows them in a CONVERT. Comments are matched to pass over them. */
const constants = /--.*|\/\*[\s\S]*?\*\/|\[[^\]\n]*\]|'(?<text>[^']*)'(?<style>\s*,\s*1[0-3]\d\s*\))?/g;

/** Returns the orders that a script's constants prove: `'26/10/2000'` can only be `dmy`. */
export const provenOrders = (script: string): Set<DateFormat> => {
  const orders = new Set<DateFormat>();

  for (const { groups: { text = '', style } = {} } of script.matchAll(constants)) {
    const [, first = '', , middle = '', last = ''] = (style === undefined && numericDate.exec(text)) || [];
    const isYearFirst = first.length === 4;
    const [one = 0, other = 0] = (isYearFirst ? [middle, last] : [first, middle]).map(Number);
    if (Math.min(one, other) < 1 || Math.min(one, other) > 12 || Math.max(one, other) > 31) continue;
    if (one > 12) orders.add(isYearFirst ? 'ydm' : 'dmy');
    if (other > 12) orders.add(isYearFirst ? 'ymd' : 'mdy');
  }
  return orders;
};
