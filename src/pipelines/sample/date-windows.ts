/** Turns the dates in a sample's URL, such as `?dataInicial=10/12/2026&dataFinal=29/12/2026`, into daily windows. */
import { snakeCase } from '../../platform/columns/names.ts';
import type { Cadence, Incremental } from '../definition/declaration.ts';
import { formatInstant } from '../definition/url-template.ts';
import { parametersOf } from './request.ts';

export type DateWindows = {
  /** The query parameters that change with each date window, mapped to their placeholders. */
  readonly query: Readonly<Record<string, string>>;
  readonly cadence: Cadence | undefined;
  /** Set if the URL's only date became `{since}`. */
  readonly incremental?: Incremental;
  /** The parts of the URL (query parameters or the path) with a date that stays the same in every run. */
  readonly fixed: readonly string[];
};

export const proposedZone = 'America/Sao_Paulo';

type WrittenDate = { readonly day: string; readonly format: string };
type DateParameter = WrittenDate & {
  readonly name: string;
  readonly words: readonly string[];
  /** `'` around an argument of an OData function, as in `@dataInicial='12-01-2026'`. */
  readonly quote: string;
};

const startWords = /^(from|start|begin|since|after|min|gte?|ge|oldest|inicial|inicio|ini|desde|de)$/;
const endWords = /^(to|end|until|before|max|lte?|le|latest|final|fim|ate)$/;
const inclusiveWords = /^(lte|le|final|fim|ate)$/;
/** The end dates of Open Finance Brasil, which include their day. */
const inclusiveNames = /^to(Booking|Transaction|Due)Date$/;
const changeWords = /^(updated?|modified|changed|atualiza\w+|altera\w+)$/;

const timeWords = /^(date|data|time|stamp|at|em)$/;

const wordsOf = (name: string): string[] =>
  snakeCase(name.replace(/\W/g, '_'))
    .replace(/(date|data|time)(?!d)/g, '_$1_')
    .replace('up_date', 'update')
    .split('_')
    .filter(Boolean);

const hasWord = (words: readonly string[], pattern: RegExp): boolean =>
  words.some((word) => pattern.test(word));

/** Parses digits as a date only if the parameter's name suggests a date, since they could be an id or an amount. */
const readDigits = (name: string, digits: string): WrittenDate | undefined => {
  if (!/dat[ae]|time|created|modified|since|until|oldest|latest|^(from|to|start|end)$/i.test(name))
    return undefined;
  if (/^(19|20)\d{6}$/.test(digits))
    return { day: digits.replace(/(....)(..)/, '$1-$2-'), format: 'yyyyMMdd' };
  if (!/^[12]\d{9}(\d{3})?$/.test(digits)) return undefined;

  const day = formatInstant(new Date(Number(digits.padEnd(13, '0'))), 'date', proposedZone);
  return { day, format: digits.length === 10 ? 'epoch' : 'epoch_ms' };
};

/** Infers whether dates are day-first or month-first, from a part above 12 or from Portuguese parameter names. */
const orderOf = (parameters: URLSearchParams): 'dmy' | 'mdy' | undefined => {
  const dates = [...parameters.values()].map((value) => /^'?(\d\d)[-/](\d\d)[-/]\d{4}'?$/.exec(value));
  if (dates.some((date) => Number(date?.[2]) > 12)) return 'mdy';

  // An OData alias such as `@dataInicial` is no evidence: the central bank's PTAX puts the month first.
  const isPortuguese = [...parameters.keys()].some(
    (name) => !name.startsWith('@') && /^data|inici|fim/i.test(name),
  );
  return isPortuguese || dates.some((date) => Number(date?.[1]) > 12) ? 'dmy' : undefined;
};

const readDate = (name: string, value: string, order: 'dmy' | 'mdy' | undefined): WrittenDate | undefined => {
  const [, day, gap, offset] =
    /^(\d{4}-\d\d-\d\d)(?:([T ])\d\d:\d\d:\d\d(?:\.\d+)?(Z|[-+]\d\d:?\d\d)?)?$/.exec(value) ?? [];
  if (day && offset) return { day, format: 'iso' };
  if (day) return { day, format: gap ? `yyyy-MM-dd${gap}HH:mm:ss` : 'date' };

  const [, first, mark, second, year] = /^(\d\d)([-/])(\d\d)\2(\d{4})$/.exec(value) ?? [];
  if (!year || !order) return readDigits(name, value);
  return order === 'dmy'
    ? { day: `${year}-${second}-${first}`, format: `dd${mark}MM${mark}yyyy` }
    : { day: `${year}-${first}-${second}`, format: `MM${mark}dd${mark}yyyy` };
};

/** What a parameter filters by: `created` for both `created[gte]` and `created[lt]`. */
const subjectOf = ({ words }: DateParameter): string =>
  words.filter((word) => !startWords.test(word) && !endWords.test(word)).join();

const dayMs = 86_400_000;

const hasTime = (format: string): boolean => /iso|epoch|HH/.test(format);

const placeholderOf = (bound: string, { format, quote }: DateParameter): string =>
  `${quote}{${bound}:${format}}${quote}`;

/**
 * Advances a start date that has no end, unless it filters by something else than the time of change. Advancing
 * `created_since` would miss later changes to older records.
 */
const sinceOf = (
  start: DateParameter,
  incremental: Incremental | undefined,
): Omit<DateWindows, 'fixed'> | undefined => {
  const namesSubject = start.words.some((word) => !startWords.test(word) && !timeWords.test(word));
  if (!incremental || (namesSubject && !hasWord(start.words, changeWords))) {
    return undefined;
  }

  const query = { [start.name]: placeholderOf('since', start) };
  return { query, cadence: { every: 'day', from: start.day }, incremental };
};

const windowsOf = (
  dates: readonly DateParameter[],
  incremental: Incremental | undefined,
): Omit<DateWindows, 'fixed'> | undefined => {
  const ends = dates.filter(({ words }) => hasWord(words, endWords));
  const starts = dates.filter((date) => hasWord(date.words, startWords) && !ends.includes(date));
  const [[start], [end]] = [starts, ends];
  if (!start || starts.length > 1 || ends.length > 1) return undefined;
  if (!end) return sinceOf(start, incremental);

  const query = { [start.name]: placeholderOf('from', start) };
  const cadence = { every: 'day', from: start.day, lookback: 3 } as const;
  const areArguments = start.quote !== '' && subjectOf(end).startsWith(subjectOf(start));
  if (subjectOf(start) !== subjectOf(end) && !areArguments) return undefined;

  // If the end date may be exclusive, request up to the next day. That may load a day early, but skips none.
  const isLastDay =
    (hasWord(end.words, inclusiveWords) || inclusiveNames.test(end.name)) && !hasTime(end.format);
  const days = (Date.parse(end.day) - Date.parse(start.day)) / dayMs + Number(isLastDay);
  return {
    query: { ...query, [end.name]: placeholderOf(isLastDay ? 'last' : 'to', end) },
    // APIs often limit the length of a date range, so use the sample's length, which is known to work.
    cadence: { ...cadence, requestSpan: Math.max(1, days) },
  };
};

const containsDate = (text: string): boolean =>
  /\b(19|20)\d\d-[01]\d\b|\b\d\d?[-/.]\d\d?[-/.](19|20)\d\d\b/.test(text);

/** A month that names an API's version, as in Shopify's `/admin/api/2026-10/orders.json`. */
const apiVersion = /\/(api|versions?)\/\d{4}-\d\d\//;

/** @param incremental the field of the records that `{since}` could follow */
export const dateWindows = (
  path: string,
  { keepDates = false, incremental }: { keepDates?: boolean; incremental?: Incremental | undefined } = {},
): DateWindows => {
  const parameters = parametersOf(path);
  const order = orderOf(parameters);
  const candidates = [...parameters].filter(([name]) => !/version/i.test(name));
  const dates = candidates.flatMap(([name, value]): DateParameter[] => {
    const [, quote = '', text = value] = /^(')(.*)'$/.exec(value) ?? [];
    const date = readDate(name, text, order);
    return date && !Number.isNaN(Date.parse(date.day))
      ? [{ ...date, name, quote, words: wordsOf(name) }]
      : [];
  });

  const { query = {}, cadence, ...since } = windowsOf(keepDates ? [] : dates, incremental) ?? {};
  const fixed = candidates
    .filter(([name, value]) => containsDate(value) || dates.some((date) => date.name === name))
    .map(([name]) => name)
    .filter((name) => !Object.hasOwn(query, name));
  const isPathDated = containsDate(path.replace(/\?.*/, '').replace(apiVersion, '/').replaceAll('%27', "'"));
  return { query, cadence, ...since, fixed: isPathDated ? ['the path', ...fixed] : fixed };
};

const describeEnd = ([name, value]: [string, string]): string[] => {
  const [placeholder, bound, format] = /\{(to|last):(.+)\}/.exec(value) ?? [];
  if (format === undefined || hasTime(format)) return [];

  return bound === 'to'
    ? [
        `${name} is read as exclusive; if the API includes that day, change ${placeholder} to {last:${format}}`,
      ]
    : [
        `${name} is read as inclusive; if the API leaves out that day, change ${placeholder} to {to:${format}}`,
      ];
};

/** Tells the user which of the URL's dates became daily windows, and which stay the same in every run. */
export const describeDates = ({ query, cadence, incremental, fixed }: DateWindows): string[] => {
  const lines: string[] = [];
  if (incremental)
    lines.push(
      `each run requests the changes since the last one: check that ${Object.keys(query).join()} filters by ${incremental.field}`,
      "to request the URL's date each time instead, pass --keep-dates",
    );
  else if (cadence)
    lines.push(
      `windows: each day from ${cadence.from} on, requested through ${Object.keys(query).join(' and ')}`,
      ...Object.entries(query).flatMap(describeEnd),
      "to load only the URL's period instead, pass --keep-dates",
      'if the API answers 404 for days without records, add emptyOn: [404] to the source',
    );
  if (fixed.length > 0)
    lines.push(
      `the dates in ${fixed.join(', ')} are fixed: every run requests the same ones. To follow later days, use {from} and {to} with daily windows, as in docs/data/pipelines-http.md`,
    );
  return lines;
};
