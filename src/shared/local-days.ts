import { brazilZone } from './brazil-time.ts';
import { startOf } from './zones.ts';

const dayMs = 86_400_000;

const midnightInUtc = (date: string): number => Date.parse(`${date}T00:00:00Z`);

/** Whether the text is a date that exists: `2026-02-29` is not. */
export const isLocalDate = (text: string): boolean => {
  if (!/^\d{4}-\d{2}-\d{2}$/.test(text)) return false;

  const instant = midnightInUtc(text);
  return !Number.isNaN(instant) && new Date(instant).toISOString().startsWith(text);
};

// Results are cached, since the same dates recur ("until the end of the year") and Intl costs tens of
// microseconds.
const remembered = new Map<string, string>();

/** The first instant of a date (`2026-12-31`) in São Paulo, RFC 3339 in UTC. */
export const startOfDay = (date: string): string => {
  const known = remembered.get(date);
  if (known !== undefined) return known;

  if (!isLocalDate(date)) throw new RangeError(`expected a date like 2026-12-31, found ${date}`);
  const start = startOf(date, brazilZone).toISOString().replace('.000Z', 'Z');

  if (remembered.size >= 10_000) remembered.clear();
  remembered.set(date, start);
  return start;
};

/** Returns the first instant after a date, which is where an inclusive "until" ends. */
export const endOfDay = (date: string): string =>
  startOfDay(new Date(midnightInUtc(date) + dayMs).toISOString().slice(0, 10));
