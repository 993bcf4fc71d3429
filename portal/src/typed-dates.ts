const dayFirst = /^(\d{1,2})[/.\- ](\d{1,2})[/.\- ](\d{4})$|^(\d{2})(\d{2})(\d{4})$/;
const yearFirst = /^(\d{4})-(\d{2})-(\d{2})$/;
const withOffset = /^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}(:\d{2}(\.\d+)?)?(Z|[+-]\d{2}:\d{2})$/;
const dayAndTime = /^(.+?),?\s+(?:às\s+)?([01]?\d|2[0-3])[:h]([0-5]\d)(?::([0-5]\d)(?:,(\d{3}))?)?$/;

const offsetFormat = new Intl.DateTimeFormat('en', {
  timeZone: 'America/Sao_Paulo',
  timeZoneName: 'longOffset',
});

/**
 * Returns São Paulo's UTC offset at an instant, in milliseconds. The city had daylight saving time until
 * 2019.
 */
const offsetAt = (at: number): number => {
  const [, hours = '3', minutes = '0'] = /GMT[-−](\d{2}):(\d{2})/.exec(offsetFormat.format(at)) ?? [];
  return -(Number(hours) * 60 + Number(minutes)) * 60_000;
};

/**
 * Parses a day typed day first (`31/12/2026`, `1.2.2026`, `31122026`) into `2026-12-31`. Returns null for a
 * day that does not exist, and for a two-digit year, whose century would be a guess.
 */
export const dayOf = (text: string): string | null => {
  const [day, month, year] = dayFirst.exec(text.trim())?.slice(1).filter(Boolean) ?? [];
  if (!day || !month || !year || year < '1000') return null;
  const iso = `${year}-${month.padStart(2, '0')}-${day.padStart(2, '0')}`;
  const at = new Date(`${iso}T00:00:00Z`);
  return !Number.isNaN(at.getTime()) && at.toISOString().startsWith(iso) ? iso : null;
};

/** Formats `2026-12-31` as `31/12/2026`. Other text is returned unchanged. */
export const dayText = (value: string): string =>
  yearFirst.test(value.trim()) ? value.trim().replace(yearFirst, '$3/$2/$1') : value;

/** Parses a day and a time in São Paulo (`31/12/2026 14:30`) into an ISO instant, or returns null. A day alone is its start. */
export const instantOf = (text: string): string | null => {
  const [, typed = text, hour = '', minute = '00', second = '00', fraction = '000'] =
    dayAndTime.exec(text.trim()) ?? [];
  const day = dayOf(typed);
  if (day === null) return null;
  const wall = Date.parse(`${day}T${hour.padStart(2, '0')}:${minute}:${second}.${fraction}Z`);
  return new Date(wall - offsetAt(wall - offsetAt(wall))).toISOString();
};

/** Writes an ISO instant in São Paulo's time, with seconds only if it has any. Other text is returned as it is. */
export const instantText = (value: string): string => {
  const trimmed = value.trim();
  const at =
    withOffset.test(trimmed) && dayOf(dayText(trimmed.slice(0, 10))) ? Date.parse(trimmed) : Number.NaN;
  if (Number.isNaN(at)) return value;
  const wall = new Date(at + offsetAt(at)).toISOString();
  const time = wall.slice(11, 23).replace(/(:00)?\.000$/, '');
  return `${dayText(wall.slice(0, 10))} ${time.replace('.', ',')}`;
};

/** Adds the separators to digits that are typed without them, as on a numeric keypad. */
export const withSeparators = (text: string, hasTime: boolean): string => {
  const day = text.replace(/^(\d{2})(\d+)$/, '$1/$2').replace(/^(\d{1,2}\/\d{2})(\d+)$/, '$1/$2');
  return hasTime ? day.replace(/^(\S+\/\d{4})(\d+)$/, '$1 $2').replace(/( \d{2})(\d+)$/, '$1:$2') : day;
};

/** Returns the error message for text that is not a valid date, or date and time. */
export const dateProblem = (text: string, hasTime: boolean): string => {
  const day = hasTime ? (text.trim().split(/,?\s+/)[0] ?? '') : text.trim();
  if (dayFirst.test(day) && dayOf(day) === null)
    return 'Esta data não existe. Digite dia, mês e ano, nesta ordem.';
  return hasTime
    ? 'Digite o dia e a hora de Brasília, como em 31/12/2026 14:30.'
    : 'Digite dia, mês e ano com quatro dígitos, como em 31/12/2026.';
};
