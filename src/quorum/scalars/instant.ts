import { isLocalDate } from '../../shared/local-days.ts';

/**
 * An instant as whole seconds since 1970-01-01T00:00:00Z plus its fractional digits, without trailing zeros.
 * The fraction is a string to keep any precision: two instants a nanosecond apart must not compare as equal.
 */
export type Instant = { readonly seconds: number; readonly fraction: string };

const SHAPE =
  /^(\d{4}-\d\d-\d\d)[Tt]((?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d)(?:\.(\d+))?([Zz]|[+-](?:[01]\d|2[0-3]):[0-5]\d)$/;

const YEAR_0 = -62_167_219_200;
const YEAR_10000 = 253_402_300_800;

/**
 * Parses an RFC 3339 date-time. An offset is required, `t` and `z` may be lower-case, and fractions may have
 * any length. Returns undefined for anything else, for nonexistent dates, for leap seconds (which ordinary
 * clocks cannot distinguish from the next second), and outside the years 0000 to 9999 in UTC.
 */
export const parseInstant = (text: string): Instant | undefined => {
  const known = parsed.get(text);
  if (known) return known;

  const instant = readInstant(text);
  if (parsed.size >= cached.texts) parsed.clear();
  if (instant && text.length <= cached.length) parsed.set(structuredClone(text), instant);
  return instant;
};

/**
 * Inputs repeat their dates, and parsing them was a quarter of a large decision. Keys are copied, because a substring
 * would keep its whole request body in memory.
 */
const parsed = new Map<string, Instant>();
const cached = { texts: 4_096, length: 40 };

const readInstant = (text: string): Instant | undefined => {
  const [, day, time, fraction = '', offset = ''] = SHAPE.exec(text) ?? [];
  if (day === undefined || !isLocalDate(day)) return undefined;
  const seconds = Date.parse(`${day}T${time}${offset.toUpperCase()}`) / 1000;
  if (seconds < YEAR_0 || seconds >= YEAR_10000) return undefined;
  return { seconds, fraction: withoutTrailingZeros(fraction) };
};

/** Parses an already validated timestamp. @throws TypeError if it is invalid. */
export const instantOf = (text: string): Instant => {
  const instant = parseInstant(text);
  if (!instant) throw new TypeError(`expected an RFC 3339 instant, found "${text}"`);
  return instant;
};

/** Adds a number of 24-hour days to an instant, capped at the last second of the year 9999. */
export const daysAfter = (text: string, days: number): string => {
  const start = instantOf(text);
  return formatInstant({ ...start, seconds: Math.min(start.seconds + days * 86_400, YEAR_10000 - 1) });
};

/** Negative when `a` is before `b`, 0 when they are the same instant, positive when it is after. */
export const compareInstants = (a: Instant, b: Instant): number => {
  if (a.seconds !== b.seconds) return a.seconds - b.seconds;
  // Fractional digits compare correctly as strings: "45" < "5", as 0.45 < 0.5.
  return a.fraction < b.fraction ? -1 : a.fraction > b.fraction ? 1 : 0;
};

/** The instant in UTC with `Z`, the fraction only when there is one. */
export const formatInstant = (instant: Instant): string => {
  const whole = new Date(instant.seconds * 1000).toISOString().slice(0, 19);
  return instant.fraction === '' ? `${whole}Z` : `${whole}.${instant.fraction}Z`;
};

// A loop, since /0+$/ takes quadratic time on a long run of zeros that does not end the text.
const withoutTrailingZeros = (digits: string): string => {
  let end = digits.length;
  while (end > 0 && digits.charCodeAt(end - 1) === 48) end -= 1;
  return digits.slice(0, end);
};
