const formats = new Map<string, Intl.DateTimeFormat>();

/** How far a zone's clocks are ahead of UTC at an instant, in ms. @throws RangeError there is no such zone */
export const offsetMs = (at: Date, zone: string): number => {
  let format = formats.get(zone);
  if (!format) {
    format = new Intl.DateTimeFormat('en-US', { timeZone: zone, timeZoneName: 'longOffset' });
    formats.set(zone, format);
  }
  const name = format.formatToParts(at).find(({ type }) => type === 'timeZoneName')?.value ?? '';
  // The name is like `GMT-03:00`, with seconds for historical dates, or just `GMT` for a zero offset.
  const [, sign, hours, minutes, seconds = '0'] = /([+-])(\d+):(\d+)(?::(\d+))?/.exec(name) ?? [];
  if (sign === undefined) return 0;
  const ahead = ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1_000;
  return sign === '-' ? -ahead : ahead;
};

/** Returns a Date whose UTC fields show the time zone's local date and time at this instant. */
export const wallClock = (at: Date, zone = 'UTC'): Date =>
  zone === 'UTC' ? at : new Date(at.getTime() + offsetMs(at, zone));

/** When a calendar day begins in a zone; `day` counts from 1970-01-01. */
export const startOfDay = (day: number, zone = 'UTC'): Date => {
  const midnight = day * 86_400_000;
  if (zone === 'UTC') return new Date(midnight);
  const guess = new Date(midnight - offsetMs(new Date(midnight), zone));
  const better = new Date(midnight - offsetMs(guess, zone));
  // If the clocks were put forward at midnight, the day has no midnight and begins at the change.
  return offsetMs(better, zone) === offsetMs(guess, zone) || better > guess ? better : guess;
};

/** When a date such as 2024-01-31 begins in a zone. */
export const startOf = (date: string, zone?: string): Date =>
  startOfDay(Date.parse(`${date}T00:00:00Z`) / 86_400_000, zone);

/** Whether a name, such as America/Sao_Paulo, is in the IANA database. Offsets such as -03:00 are not. */
export const isTimeZone = (name: string): boolean => {
  try {
    return /^[A-Z]/i.test(new Intl.DateTimeFormat('en-US', { timeZone: name }).resolvedOptions().timeZone);
  } catch {
    return false;
  }
};

/**
 * Returns the instant at which a zone's clocks show the UTC fields of `local`. Near a change of the clocks, where
 * engines disagree about that instant, it returns undefined.
 */
export const instantAt = (local: Date, zone: string): Date | undefined => {
  const [before = 0, after] = [-1, 1].map((days) =>
    offsetMs(new Date(local.getTime() + days * 86_400_000), zone),
  );
  return before === after ? new Date(local.getTime() - before) : undefined;
};
