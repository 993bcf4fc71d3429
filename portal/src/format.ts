import { brazilZone, dayInBrazil } from '../../src/shared/brazil-time.ts';
import { isLocalDate, startOfDay as startInUtc } from '../../src/shared/local-days.ts';
import { shownDocument } from '../../src/shared/wording/documents.ts';
import { isErasedSeat } from '../../src/shared/wording/erased-seat.ts';
import { dayWords } from '../../src/shared/wording/formats.ts';

const timeFormat = new Intl.DateTimeFormat('pt-BR', { timeStyle: 'short', timeZone: brazilZone });
const dayFormat = new Intl.DateTimeFormat('pt-BR', { dateStyle: 'short', timeZone: brazilZone });
const dayOfYearFormat = new Intl.DateTimeFormat('pt-BR', {
  day: '2-digit',
  month: '2-digit',
  timeZone: brazilZone,
});
const limitFormat = new Intl.NumberFormat('pt-BR', {
  style: 'currency',
  currency: 'BRL',
  notation: 'compact',
  maximumFractionDigits: 3,
});
const amountFormat = new Intl.NumberFormat('pt-BR', { minimumFractionDigits: 2, maximumFractionDigits: 2 });
const numberFormat = new Intl.NumberFormat('pt-BR');
const sizeFormat = new Intl.NumberFormat('pt-BR', { maximumFractionDigits: 1 });

/** The day of an instant in São Paulo: `2026-11-25`. */
export const isoDay = dayInBrazil;

/** Formats an instant as a date in São Paulo: `25/11/2026`. */
export const day = (iso: string): string => dayFormat.format(new Date(iso));

/** Formats a calendar date without time zone conversion: `2026-11-25` becomes `25/11/2026`. */
export const date = (isoDate: string): string => dayWords(isoDate.slice(0, 10));

/** Formats a calendar date for a chart axis: `25/11`. */
export const shortDate = (isoDate: string): string => date(isoDate).slice(0, 5);

/** The time of day in São Paulo, without seconds: `17:03`. */
export const time = (iso: string): string => timeFormat.format(new Date(iso));

/** An instant in its shortest form: `12:04` today, then `ontem`, `14/12` this year, otherwise `14/12/2025`. */
export const shortInstant = (iso: string, now = new Date()): string => {
  const at = new Date(iso);
  const found = isoDay(at);
  if (found === isoDay(now)) return time(iso);
  if (found === isoDay(new Date(now.getTime() - 86_400_000))) return 'ontem';
  return found.slice(0, 4) === isoDay(now).slice(0, 4) ? dayOfYearFormat.format(at) : day(iso);
};

/**
 * Formats an instant briefly, with the preposition that it needs after a verb: `às 12:04`, `ontem`, `em
 * 14/12`.
 */
export const instantAfterVerb = (iso: string, now = new Date()): string => {
  const brief = shortInstant(iso, now);
  if (brief === 'ontem') return brief;
  return brief === time(iso) ? `às ${brief}` : `em ${brief}`;
};

/** An instant in a sentence: `hoje às 12:04`, `20/12 às 12:02`. */
export const instantInWords = (iso: string, now = new Date()): string => {
  const brief = shortInstant(iso, now);
  return `${brief === time(iso) ? 'hoje' : brief} às ${time(iso)}`;
};

/** Formats cents compactly, for limits, which are usually round: `R$ 200 mil`, `R$ 1 mi`. */
export const limitMoney = (cents: number): string => limitFormat.format(cents / 100);

/** Formats cents without the currency symbol: `125.000,00`. */
export const amount = (cents: number): string => amountFormat.format(cents / 100);

export const count = (value: number): string => numberFormat.format(value);

/** Formats a size in bytes: `1,4 MB`. */
export const size = (bytes: number): string => {
  const units = ['bytes', 'kB', 'MB', 'GB'];
  const step = Math.min(units.length - 1, bytes < 1_000 ? 0 : Math.floor(Math.log10(bytes) / 3));
  return `${sizeFormat.format(bytes / 1_000 ** step)} ${units[step]}`;
};

export const document = shownDocument;

/** Formats a CPF without its mask, for those who compare it with a paper. */
export const wholeDocument = (text: string): string =>
  text.length === 11 ? text.replace(/^(...)(...)(...)(..)$/, '$1.$2.$3-$4') : document(text);

/** Normalises a CPF or CNPJ for the API: no punctuation, upper case. */
export const plainDocument = (text: string): string =>
  isErasedSeat(text) ? text : text.replaceAll(/[\s./-]/g, '').toUpperCase();

/**
 * Parses a Brazilian amount (`125.000,00`, `R$ 1,5`, `2000`) into cents, or returns null if it is invalid. A
 * dot must be followed by three digits: `1.50` could mean 1,50 or be a typo, so it is rejected.
 */
export const centsOf = (text: string): number | null => {
  const plain = text.replace(/^\s*R\$/, '').trim();
  const [, whole, fraction = ''] = /^(\d{1,3}(?:\.\d{3})+|\d+)(?:,(\d{1,2}))?$/.exec(plain) ?? [];
  if (whole === undefined) return null;
  const cents = Number(whole.replaceAll('.', '')) * 100 + Number(fraction.padEnd(2, '0'));
  return Number.isSafeInteger(cents) ? cents : null;
};

/**
 * Returns the first instant, in São Paulo, of the day that is `days` after `date`. With no offset,
 * `2026-11-25` gives `2026-11-25T00:00:00-03:00`.
 */
export const startOfDay = (date: string, days = 0): string | undefined => {
  const at = new Date(isLocalDate(date) ? Date.parse(date) + days * 86_400_000 : Number.NaN);
  const wanted = at.toJSON()?.slice(0, 10) ?? '';
  if (!isLocalDate(wanted)) return undefined;

  // The UTC time of local midnight equals the zone's offset: 03:00, or 02:00 in daylight saving time.
  return `${wanted}T00:00:00-${startInUtc(wanted).slice(11, 16)}`;
};

const monthFormat = new Intl.DateTimeFormat('pt-BR', { month: 'short', timeZone: 'UTC' });

/** Names the month of a day: `2026-11-01` becomes `nov/2026`. */
export const monthOf = (isoDate: string): string =>
  `${monthFormat.format(new Date(isoDate.slice(0, 10))).replace('.', '')}/${isoDate.slice(0, 4)}`;
