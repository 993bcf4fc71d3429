// Dates and times as people and spreadsheets write them. Results are ISO 8601 text.

/** Day first (31/12/2026) or month first (12/31/2026). */
export type DateOrder = 'dmy' | 'mdy';

export type WrittenDate = {
  /**
   * The ISO date if read day first (`dmy`) or month first (`mdy`), or undefined if that date does not exist.
   * They are equal if the year comes first.
   */
  readonly dmy: string | undefined;
  readonly mdy: string | undefined;
  /** Whether the date starts with two numbers, as in 01/02/2026, so that it matters which one is the day. */
  readonly ordered: boolean;
  readonly shortYear: boolean;
  /** The time of day, such as `14:30:00` or `14:30:00.250`. */
  readonly time?: string;
  /** The UTC offset, such as `Z` or `-03:00`. */
  readonly zone?: string;
};

/** The first year of the 100-year range in which two-digit years are read. */
export const defaultCenturyStart = 1950;

const monthNames = [
  'janeiro january',
  'fevereiro february',
  'março marco march',
  'abril april',
  'maio may',
  'junho june',
  'julho july',
  'agosto august',
  'setembro september sept',
  'outubro october',
  'novembro november',
  'dezembro december',
];
const months = new Map(
  monthNames.flatMap((names, index) =>
    names.split(' ').flatMap((name) => [name, name.slice(0, 3)].map((key) => [key, index + 1] as const)),
  ),
);

const dateStart = /^\s*(?:\d{1,4}[-/.º ]|\S{3,10} \d\d?,? \d)/;
const clock =
  /(?:T|,? )(\d{1,2}):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)?(?: ?([AP])M)?(?: ?(Z|UTC|[-+]\d\d(?::?\d\d)?))?$/i;
const yearFirst = /^(\d{4})([-/.])(\d{1,2})\2(\d{1,2})$/;
// With dots or dashes the year must have four digits, since `01.02.03` is an account number.
const yearLast = /^(\d{1,2})(?:\/(\d{1,2})\/(\d\d|\d{4})|([-.])(\d{1,2})\4(\d{4}))$/;
const dayThenName = /^(\d{1,2})º?(?: de |[-/ ])(\p{L}{3,9})\.?(?: de |[-/ ])(\d\d|\d{4})$/u;
const nameThenDay = /^(\p{L}{3,9})\.? (\d{1,2}),? (\d{4})$/u;

const isoDay = (year: number, month: number, day: number): string | undefined => {
  const leap = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  const days =
    month === 2 ? (leap ? 29 : 28) : month === 4 || month === 6 || month === 9 || month === 11 ? 30 : 31;
  if (!(year >= 1 && month >= 1 && month <= 12 && day >= 1 && day <= days)) return undefined;
  return `${String(year).padStart(4, '0')}-${twoDigits(month)}-${twoDigits(day)}`;
};

const twoDigits = (value: number): string => (value < 10 ? `0${value}` : String(value));

const readDay = (text: string, centuryStart: number): WrittenDate | undefined => {
  const fixed = (day: string | undefined, shortYear = false): WrittenDate | undefined =>
    day === undefined ? undefined : { dmy: day, mdy: day, ordered: false, shortYear };
  const yearOf = (digits: string): number =>
    digits.length === 4
      ? Number(digits)
      : centuryStart + ((Number(digits) - (centuryStart % 100) + 100) % 100);
  const iso = yearFirst.exec(text);
  if (iso) return fixed(isoDay(Number(iso[1]), Number(iso[3]), Number(iso[4])));
  const numeric = yearLast.exec(text);
  if (numeric) {
    const [first, second] = [Number(numeric[1]), Number(numeric[2] ?? numeric[5])];
    const year = numeric[3] ?? numeric[6] ?? '';
    const [dmy, mdy] = [isoDay(yearOf(year), second, first), isoDay(yearOf(year), first, second)];
    return (dmy ?? mdy) ? { dmy, mdy, ordered: true, shortYear: year.length === 2 } : undefined;
  }
  const [, day, name, year] =
    dayThenName.exec(text) ?? dayThenName.exec(text.replace(nameThenDay, '$2 $1 $3')) ?? [];
  if (name === undefined || year === undefined) return undefined;
  return fixed(isoDay(yearOf(year), months.get(name.toLowerCase()) ?? 0, Number(day)), year.length === 2);
};

/**
 * Parses a date with an optional time, both as day first and as month first. Undefined if the text is not a
 * date in either order.
 */
export const readDate = (written: string, centuryStart = defaultCenturyStart): WrittenDate | undefined => {
  if (written.length < 6 || written.length > 50 || !dateStart.test(written)) return undefined;
  const text = written.trim();
  const time = text.includes(':') ? clock.exec(text) : null;
  const day = readDay(time ? text.slice(0, time.index) : text, centuryStart);
  if (!day || !time) return day;
  const [, hours, minutes, seconds = '00', fraction, half, zone] = time;
  const hour = half ? (Number(hours) % 12) + (half.toUpperCase() === 'P' ? 12 : 0) : Number(hours);
  if (Number(hours) > (half ? 12 : 23) || Number(minutes) > 59 || Number(seconds) > 59) return undefined;
  const offset = zone
    ?.replace(/^(z|utc)$/i, 'Z')
    .replace(/^([-+]\d\d):?(\d\d)?$/, (_, h, m) => `${h}:${m ?? '00'}`);
  if (offset && !/^(Z|[-+](0\d|1[0-5]):[0-5]\d)$/.test(offset)) return undefined;
  return {
    ...day,
    time: `${twoDigits(hour)}:${minutes}:${seconds}${fraction ? `.${fraction}` : ''}`,
    zone: offset,
  };
};

/**
 * A date that someone typed into an option, a form or a parameter, as ISO 8601: `01/12/2026` is `2026-12-01`, and
 * `01/12/2026 14:30` is `2026-12-01T14:30:00`. The day always comes first, as in Brazil, and the year has four digits.
 */
export const typedDate = (text: string): string | undefined => {
  const date = readDate(text);
  if (!date?.dmy || date.shortYear) return undefined;
  return date.time === undefined ? date.dmy : `${date.dmy}T${date.time}${date.zone ?? ''}`;
};

/** `typedDate` as an instant. Without an offset the time is UTC. */
export const typedInstant = (text: string): Date | undefined => {
  const iso = typedDate(text);
  if (iso === undefined) return undefined;
  return new Date(/T[\d:.]+$/.test(iso) ? `${iso}Z` : iso);
};

/** A spreadsheet's serial date (days since 1899-12-30) as `2026-03-05` or `2026-03-05T14:30:00`, to the millisecond. */
export const dateOfSerial = (serial: number): string | undefined => {
  if (!(serial >= 0 && serial < 2_958_466)) return undefined;
  // Spreadsheets count a 29 February 1900, which did not exist, so earlier serial dates are off by one day.
  const days = serial < 60 ? serial + 1 : serial;
  const iso = new Date(Math.round((days - 25_569) * 86_400_000)).toISOString();
  return iso.replace(/(T00:00:00)?\.000Z$|Z$/, '');
};
