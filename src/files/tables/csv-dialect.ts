import { readNumber } from '../../shared/written/number.ts';
import { type CsvDialect, openCsvSplitter } from './csv-records.ts';
import { cellText, isEmpty, mode, type Row } from './rows.ts';

/**
 * The usual separators, in order of preference. The comma is last, because it is the likeliest to be part of
 * a value.
 */
const separators = ['\t', ';', '|', ','];
/**
 * Rare separators that some data providers use. They are more often part of a value, so one is chosen only if
 * it gives at least three columns and splits more rows consistently than any usual separator.
 */
const rareSeparators = ['@', '^', '~', '#', '¦', '§', '\x01'];

/** Matches Excel's `sep=;` first line, which names the separator. */
export const separatorLine = /^"?sep=(.)"?[\t;,]*(?:[\r\n]|$)/i;

type Candidate = {
  readonly separator: string;
  readonly rows: readonly Row[];
  readonly width: number;
  /** The number of rows that have `width` cells. */
  readonly count: number;
};

const trySeparator = (sample: string, separator: string, quote: CsvDialect['quote']): Candidate => {
  const rows = openCsvSplitter('', { separator, quote })
    .end(sample)
    .filter(({ cells }) => !cells.every(isEmpty));
  const widths = rows.map(({ cells }) => cells.length).filter((width) => width > 1);
  const width = mode(widths) || 1;
  return { separator, rows, width, count: widths.filter((one) => one === width).length };
};

/** Whether the separator is only punctuation inside the values of a single column. */
const isPunctuation = ({ separator, rows, count }: Candidate, lines: readonly string[]): boolean => {
  if (count === 0) return true;
  if ((rows[0]?.cells.length ?? 0) > 1) return false;
  const split = rows.filter(({ cells }) => cells.length > 1);
  if (count < 2 || split.length < 0.4 * rows.length) return true;
  const body = lines.slice(1).filter((line) => line.includes(separator));
  if (separator !== ',' || rows[1]?.line !== (rows[0]?.line ?? 0) + 1) return false;
  return body.every((line) => readNumber(line) !== undefined) || body.every((line) => !/,\S/.test(line));
};

/** Data sets separated by spaces have the same number of cells in every row, and digits in most of them. */
const isSpaceSeparated = ({ rows, width, count }: Candidate): boolean => {
  const cells = rows.flatMap((row) => row.cells.map(cellText));
  const withDigits = cells.filter((text) => /\d/.test(text)).length;
  return width >= 4 && count >= 5 && count === rows.length && withDigits > 0.7 * cells.length;
};

/**
 * Returns the line number of the first row with several cells, if the ten rows starting there all have the
 * usual width; otherwise Infinity.
 */
const regularFrom = ({ rows, width }: Candidate): number => {
  const first = rows.findIndex(({ cells }) => cells.length > 1);
  const isRegular = rows.slice(first, first + 10).every(({ cells }) => cells.length === width);
  return isRegular ? (rows[first]?.line ?? Infinity) : Infinity;
};

/** Whether the separator cuts through quoted values, which leaves their quotes in the cells. */
const breaksQuotes = ({ rows }: Candidate): boolean =>
  2 *
    rows.filter(
      ({ cells, problem }) => problem || cells.some((cell) => /^"|"$|"[\t;|,]"/.test(cellText(cell))),
    ).length >
  rows.length;

/** Whether every comma stands between two digits. */
export const hasOnlyDecimalCommas = (text: string): boolean => !/\D,|,\D/.test(text);

/** Finds the separator in the start of a file, unless it is given, and the usual number of cells in a row. */
export const detectDialect = (start: string, given: Partial<CsvDialect>): CsvDialect => {
  const { quote } = given;
  const sample = start.replace(separatorLine, '');
  const named = given.separator ?? separatorLine.exec(start)?.[1];
  if (named !== undefined)
    return { separator: named, quote, width: trySeparator(sample, named, quote).width };

  const lines = sample.split(/[\r\n]+/);
  const tried = (among: readonly string[]): Candidate[] =>
    among
      .filter((separator) => sample.includes(separator))
      .map((separator) => trySeparator(sample, separator, quote))
      .filter((candidate) => !isPunctuation(candidate, lines));
  const usual = tried(separators);
  const candidates = usual.every(breaksQuotes) ? usual : usual.filter((one) => !breaksQuotes(one));
  const maxCount = Math.max(1, ...candidates.map(({ count }) => count));
  const rare = tried(rareSeparators).find(
    (one) => one.width > 2 && one.count > maxCount && regularFrom(one) !== Infinity && !breaksQuotes(one),
  );
  if (rare) return { separator: rare.separator, quote, width: rare.width };
  const common = candidates.filter(({ count }) => count >= maxCount / 2);
  // If another separator also fits, commas that stand only between digits are decimal marks, even if every
  // row has the same number of them.
  const hasDecimalCommas = common.length > 1 && hasOnlyDecimalCommas(sample);
  const frequent = common.filter(({ separator }) => separator !== ',' || !hasDecimalCommas);
  const chosen =
    frequent
      .filter((one) => regularFrom(one) !== Infinity)
      .sort((a, b) => regularFrom(a) - regularFrom(b))[0] ??
    frequent[0] ??
    [trySeparator(sample, ' ', quote)].find(isSpaceSeparated);
  return { separator: chosen?.separator ?? '', quote, width: chosen?.width ?? 1 };
};
