import { snakeCase } from '../../platform/columns/names.ts';
import { isMissing, readBoolean } from '../../platform/columns/read.ts';
import { isInfinity } from '../../platform/columns/read-number.ts';
import { hasWord } from '../../platform/columns/vocabulary.ts';
import { type DateOrder, readDate } from '../../shared/written/date.ts';
import { type DocumentKind, readDocument } from '../../shared/written/document.ts';
import { type DecimalMark, isShortenedNumber, readNumber } from '../../shared/written/number.ts';
import type { Cell, TypedCell } from './rows.ts';

export type Example = { readonly line: number; readonly text: string };

/**
 * Evidence for choosing between two notations, such as decimal point and decimal comma: for each, the count
 * and first example of the values that fit only that notation. Also the first value that fits both.
 */
export type Evidence<Choice extends string> = {
  readonly counts: Record<Choice, number>;
  readonly first: Partial<Record<Choice | 'ambiguous', Example>>;
};

export type ValueKind = 'number' | 'date' | 'boolean' | 'text';

/** How many digits a column's numbers have before (`whole`) and after (`scale`) the decimal mark. */
export type Digits = {
  whole: number;
  scale: number;
  minScale: number;
  /** The most decimal places that any value has, not counting trailing zeros. */
  usedScale?: number;
};

/** What the values of one column have in common. */
export type Profile = {
  readonly counts: Record<ValueKind, number>;
  /**
   * The first example of each kind of value. `local` is a date or time without an offset; `respelled` is a
   * number seen before in another spelling, such as `1.10` after `1.1`; `bare` is a written number, other
   * than zero, without a unit; `percentage` is one with a percent sign; `footnote` is one with a footnote
   * mark; `word` is a JSON string that is no number.
   */
  readonly first: Partial<
    Record<
      ValueKind | 'missing' | 'error' | 'local' | 'respelled' | 'bare' | 'percentage' | 'footnote' | 'word',
      Example
    >
  >;
  /** How each decimal number in the file's first lines was written (`1.1` or `1.10`), keyed by its value. */
  readonly spellings: Map<number, string>;
  readonly marks: Evidence<DecimalMark>;
  readonly orders: Evidence<DateOrder>;
  /** The dates that can be read in both orders, as read day first, until a value rules one order out. */
  readonly twoWayDates: Set<string>;
  readonly digits: Record<DecimalMark, Digits>;
  readonly flags: Partial<Record<Flag, true>>;
  /** The document type (CPF or CNPJ) that the column title names. */
  readonly document: DocumentKind | undefined;
  /**
   * Counts of the values that have too few digits for a CPF or CNPJ, by whether they are valid once padded
   * with leading zeros.
   */
  readonly short: { valid: number; invalid: number };
};

type Flag =
  | 'code'
  | 'quoted'
  | 'stored'
  | 'exact'
  | 'currency'
  | 'exponent'
  | 'notSerial'
  | 'tiny'
  | 'debitCredit'
  | 'time'
  | 'timeOfDay'
  | 'zone'
  | 'shortYear'
  | 'nanoseconds';

/**
 * The document type (CPF or CNPJ) that a column title names. Undefined if it names both, or only something
 * related, such as the CNPJ's root or check digits.
 */
export const documentOfTitle = (title: string): DocumentKind | undefined => {
  const words = snakeCase(title).split('_');
  const named = (['cpf', 'cnpj'] as const).filter((kind) => words.includes(kind));
  const isOther = hasWord(title, 'documentPart', 'aggregate');
  return named.length === 1 && !isOther ? named[0] : undefined;
};

/** Creates an empty profile: the statistics of a column's values from which its type is inferred. */
export const emptyProfile = (title: string): Profile => ({
  counts: { number: 0, date: 0, boolean: 0, text: 0 },
  first: {},
  spellings: new Map(),
  marks: { counts: { '.': 0, ',': 0 }, first: {} },
  orders: { counts: { dmy: 0, mdy: 0 }, first: {} },
  twoWayDates: new Set(),
  digits: {
    '.': { whole: 0, scale: 0, minScale: Infinity },
    ',': { whole: 0, scale: 0, minScale: Infinity },
  },
  flags: {},
  document: documentOfTitle(title),
  short: { valid: 0, invalid: 0 },
});

const count = (profile: Profile, kind: ValueKind, text: string, line: number): void => {
  if (profile.counts[kind]++ === 0) profile.first[kind] = { line, text };
};

const addDigits = (digits: Digits, value: string | undefined): void => {
  if (value === undefined) return;
  const point = value.indexOf('.');
  const scale = point === -1 ? 0 : value.length - point - 1;
  digits.whole = Math.max(digits.whole, (point === -1 ? value.length : point) - (value[0] === '-' ? 1 : 0));
  digits.scale = Math.max(digits.scale, scale);
  digits.minScale = Math.min(digits.minScale, scale);
  if (scale > (digits.usedScale ?? 0))
    digits.usedScale = Math.max(digits.usedScale ?? 0, value.slice(point + 1).replace(/0+$/, '').length);
};

/**
 * Number of lines, from the top of the file, that are checked for one number written in two ways (`1.1`,
 * `1.10`). The fast CSV path profiles all of these lines too.
 */
export const comparedLines = 200;

const addSpelling = ({ spellings, first }: Profile, text: string, line: number): void => {
  if (line > comparedLines || !/^\d+\.\d+$/.test(text)) return;
  if ((spellings.get(Number(text)) ?? text) !== text) first.respelled ??= { line, text };
  spellings.set(Number(text), text);
};

const weigh = <Choice extends string>(
  evidence: Evidence<Choice>,
  [a, b]: readonly [Choice, Choice],
  readings: Readonly<Record<Choice, string | undefined>>,
  example: Example,
): void => {
  if (readings[a] === readings[b]) return;
  const only = readings[a] === undefined ? b : readings[b] === undefined ? a : undefined;
  if (only !== undefined) evidence.counts[only]++;
  evidence.first[only ?? 'ambiguous'] ??= example;
};

/**
 * Records a number's notation (decimal mark, digits, unit) in the column's profile, without adding to its
 * count of numbers. Returns false if the text is not a number.
 */
const addNotation = (profile: Profile, text: string, line: number): boolean => {
  const number = readNumber(text);
  if (!number) return false;
  const { flags } = profile;
  // Leading zeros, or the plus sign of a telephone number, mark the value as an identifier rather than a
  // quantity.
  if (/^(0\d[^,]*$|\+\d{10})/.test(text)) flags.code = true;
  if (/[CD]$/.test(text)) flags.debitCredit = true;
  addSpelling(profile, text, line);
  if (number.unit === '%') profile.first.percentage ??= { line, text };
  else if (number.unit) flags.currency = true;
  else if (!profile.first.bare && /[1-9]/.test(text)) profile.first.bare = { line, text };
  if ((number.exponent ?? 0) < 0) flags.tiny = true;
  if (!isShortenedNumber(text)) {
    if (number.exponent !== undefined) flags.exponent = true;
    weigh(profile.marks, ['.', ','], number, { line, text });
    addDigits(profile.digits['.'], number['.']);
    addDigits(profile.digits[','], number[',']);
  }
  return true;
};

/** A spreadsheet's serial numbers for the days from 1927 to 2091. */
const serialDay = /^[1-6]\d{4}$/;

const countNumber = (profile: Profile, text: string, line: number): void => {
  if (!profile.flags.notSerial && !serialDay.test(text)) profile.flags.notSerial = true;
  count(profile, 'number', text, line);
};

const addNumber = (profile: Profile, text: string, line: number): boolean => {
  if (!addNotation(profile, text, line)) return false;
  countNumber(profile, text, line);
  return true;
};

const addDate = (profile: Profile, text: string, line: number): boolean => {
  const date = readDate(text);
  if (!date) return false;
  if (date.time !== undefined) profile.flags.time = true;
  if (date.time !== undefined && /\.\d{6}0*[1-9]/.test(date.time)) profile.flags.nanoseconds = true;
  if (date.time !== undefined && /[1-9]/.test(date.time)) profile.flags.timeOfDay = true;
  if (date.zone === undefined) profile.first.local ??= { line, text };
  else profile.flags.zone = true;
  if (date.shortYear) profile.flags.shortYear = true;
  weigh(profile.orders, ['dmy', 'mdy'], date, { line, text });
  const { dmy, mdy } = profile.orders.counts;
  if (date.ordered && date.dmy && dmy + mdy === 0) profile.twoWayDates.add(date.dmy);
  count(profile, 'date', text, line);
  return true;
};

const addTyped = (profile: Profile, { kind, text, places, isExact }: TypedCell, line: number): void => {
  if (kind === 'error') profile.first.error ??= { line, text };
  else if (kind === 'number') {
    const value = readNumber(text)?.['.'] ?? '0.00000000000000000000';
    const shown = places && !value.includes('.') ? `${value}.` : value;
    for (const digits of Object.values(profile.digits))
      addDigits(digits, places ? shown.padEnd(shown.indexOf('.') + 1 + places, '0') : value);
    profile.flags.stored = true;
    if (isExact) profile.flags.exact = true;
    if (/e/i.test(text)) profile.flags.exponent = true;
    countNumber(profile, text, line);
  } else if (kind === 'boolean') count(profile, 'boolean', text, line);
  else if (!addDate(profile, text, line)) {
    // A string is counted as text. If its column turns out to be numeric, it is parsed like a CSV cell.
    if (addNotation(profile, text, line)) profile.flags.quoted = true;
    else if (isMissing(text)) profile.first.missing ??= { line, text };
    else profile.first.word ??= { line, text };
    count(profile, 'text', text, line);
  }
};

/** Removes the mark from a number such as `511.219(1)`, which a sheet can only store as text. */
export const withoutFootnote = (text: string): string =>
  text.replace(/(?<=\d) ?(\((\d\d?|\*+)\)|\*{1,3})$|^\((\d|\*+)\) ?(?=\d)/, '');

/** Updates a column's profile (the statistics from which its type is inferred) with one cell. */
export const addValue = (profile: Profile, cell: Cell | undefined, line: number): void => {
  if (!cell) return;
  const text = typeof cell === 'string' ? cell : cell.text;
  const { document } = profile;
  if (document && text.length < (document === 'cpf' ? 11 : 14) && /^\d+$/.test(text))
    profile.short[readDocument(text, document) ? 'valid' : 'invalid']++;
  if (typeof cell !== 'string') addTyped(profile, cell, line);
  else if (/[\d０-９]/.test(text) && (addNumber(profile, text, line) || addDate(profile, text, line))) return;
  else if (isMissing(text)) profile.first.missing ??= { line, text };
  else if (profile.flags.stored && addNumber(profile, withoutFootnote(text), line))
    profile.first.footnote ??= { line, text };
  else if (isInfinity(text)) {
    Object.assign(profile.flags, { exponent: true, tiny: true });
    countNumber(profile, text, line);
  } else count(profile, readBoolean(text) ? 'boolean' : 'text', text, line);
};
