// RFC 4180, plus the ways in which real exports break it. This is not csv-parse because of stray quotes: in its relaxed
// mode a field that merely starts with a quote swallows the following rows. For valid files the two agree (see the test).

import { cleanText } from '../../platform/columns/read.ts';
import { FileError } from '../../platform/io/file-error.ts';
import type { LineMatcher } from './line-pattern.ts';
import { type Cell, type PlainLines, type Row, type RowProblem, tableLimits } from './rows.ts';

export type CsvDialect = {
  /**
   * The character between cells. A space stands for any sequence of spaces; an empty string means that the
   * file has one column.
   */
  readonly separator: string;
  /** `none`: quotes are ordinary characters. Default: `"`, with stray quotes tolerated. */
  readonly quote?: '"' | "'" | 'none';
  /**
   * The usual number of cells in a row. It decides whether a stray quote starts a quoted field or is ordinary
   * text.
   */
  readonly width?: number;
};

type Parsed = {
  readonly cells: Cell[];
  /** The offset in the text at which the record's line ending starts. */
  readonly end: number;
  /** Whether a quote was not where RFC 4180 allows one. */
  readonly stray: boolean;
  readonly problem?: RowProblem;
};

const unclosed: RowProblem = {
  code: 'quotes',
  message:
    'a quoted value is not closed; the file may be cut off. If quotes are ordinary text, pass --quote none',
};
const twoReadings: RowProblem = {
  code: 'quotes',
  message: `a quoted value spans lines that also look like whole rows; pass --quote '"' if it is one value, or --quote none`,
};

const lineBreaks = /\r\n|\r|\n/;
const lineEnding = /[\r\n]/g;

const lineEnd = (text: string, from: number): number => {
  lineEnding.lastIndex = from;
  return lineEnding.test(text) ? lineEnding.lastIndex - 1 : text.length;
};

const splitPlain = (line: string, separator: string): Cell[] => {
  const fields =
    separator === '' ? [line] : separator === ' ' ? line.trim().split(/ +/) : line.split(separator);
  return fields.map((field) => field.trim() || null);
};

const skipSpaces = (text: string, from: number): number => {
  let at = from;
  while (text[at] === ' ') at++;
  return at;
};

type Field = { readonly value: string; readonly end: number; readonly stray: boolean };

/**
 * Parses the quoted field that begins at `start`. Returns `open` if the text has no closing quote yet, and
 * `plain` if the opening quote is ordinary text.
 */
const quotedField = (text: string, start: number, separator: string): Field | 'open' | 'plain' => {
  const quote = text.charAt(start);
  const endAfter = (at: number): number | undefined => {
    const end = separator === ' ' ? at : skipSpaces(text, at);
    const next = text[end];
    return next === undefined || next === separator || next === '\n' || next === '\r' ? end : undefined;
  };
  let value = '';
  let strays = 0;
  for (let from = start + 1; ; ) {
    const at = text.indexOf(quote, from);
    if (at === -1) return strays > 0 ? 'plain' : 'open';
    const part = text.slice(from, at);
    if (strays > 0 && (lineBreaks.test(part) || (separator !== '' && part.includes(separator))))
      return 'plain';
    value += part;
    // In `"Bar "O Ponto""` the last two quotes close the inner and the outer pair.
    if (text[at + 1] === quote && !(strays % 2 === 1 && endAfter(at + 2) !== undefined)) {
      value += quote;
      from = at + 2;
      continue;
    }
    const end = endAfter(at + 1);
    if (end !== undefined) return { value, end, stray: strays > 0 };
    if (strays === 0 && lineBreaks.test(value)) return 'plain';
    strays++;
    value += quote;
    from = at + 1;
  }
};

/**
 * Parses a record that contains quotes. Returns undefined if more text is needed, which never happens with
 * `isFinal`.
 */
const quotedRecord = (
  text: string,
  start: number,
  dialect: CsvDialect,
  isFinal: boolean,
): Parsed | undefined => {
  const { separator, quote = '"' } = dialect;
  const cells: Cell[] = [];
  let [stray, wasQuoted, problem] = [false, false, undefined as RowProblem | undefined];
  let endOfLine = lineEnd(text, start);
  for (let at = start; ; at++) {
    at = skipSpaces(text, at);
    if (at > endOfLine) endOfLine = lineEnd(text, at);
    if (separator === ' ' && at === endOfLine) return { cells, end: at, stray, problem };
    const field = text[at] === quote ? quotedField(text, at, separator) : undefined;
    if (field === 'open' && !isFinal) return undefined;
    if (typeof field === 'object') {
      cells.push(field.value);
      stray ||= field.stray;
      wasQuoted = true;
      at = field.end;
    } else {
      const next = separator === '' ? -1 : text.slice(at, endOfLine).indexOf(separator);
      const end = next === -1 ? endOfLine : at + next;
      const value = text.slice(at, end).trim();
      const isLoneQuote = field !== undefined && !value.includes(quote, 1);
      if (isLoneQuote && (wasQuoted || dialect.quote || endOfLine === text.length)) problem = unclosed;
      // Exports write ="00123" so that Excel keeps the zeros.
      const formula = /^="([^"]*)"$/.exec(value)?.[1];
      stray ||= formula === undefined && value.includes(quote);
      cells.push(formula ?? (value || null));
      at = end;
    }
    if (text[at] !== separator) return { cells, end: at, stray, problem };
  }
};

/**
 * Decides whether a record's stray quotes delimit fields or are ordinary text, by which choice gives rows
 * with the usual number of cells.
 */
const openQuoteJudge = (dialect: CsvDialect) => {
  const { separator, width } = dialect;
  let hasStrayQuotes = false;
  return (text: string, start: number, parsed: Parsed): Parsed => {
    const firstEnd = lineEnd(text, start);
    hasStrayQuotes ||= parsed.stray;
    if (dialect.quote !== undefined || width === undefined) return parsed;
    if (parsed.end === firstEnd && !(parsed.stray && parsed.cells.length !== width)) return parsed;
    const lines = text.slice(start, parsed.end).split(lineBreaks);
    if (lines.some((one) => splitPlain(one, separator).length !== width)) return parsed;
    if (parsed.cells.length !== width || (hasStrayQuotes && width > 2))
      return { cells: splitPlain(lines[0] ?? '', separator), end: firstEnd, stray: true };
    return width > 3 ? { ...parsed, problem: twoReadings } : parsed;
  };
};

/** Selects the lines, from `fromLine` on, that need not be split into cells. */
type PlainPattern = { readonly match: LineMatcher; readonly fromLine: number };

/** Consecutive plain lines, and the offset after them. */
type Run = { readonly count: number; readonly text: string; readonly end: number };

export const plainRun = (text: string, start: number, match: LineMatcher): Run | undefined => {
  let [end, count] = [start, 0];
  for (let next = match(text, end); next !== undefined; next = match(text, end)) {
    end = next;
    count++;
  }

  return count === 0 ? undefined : { count, text: text.slice(start, end), end };
};

/** Returns a function that finds the lines which are plain once the spaces around their cells are removed. */
const paddedRuns = (separator: string) => {
  const edge = `[${separator}\\r\\n]`;
  const padding = ` (?:(?<=^ |${edge} ) *|(?<!  ) *(?=${edge}))`;
  const [bare, besideQuotes] = [new RegExp(padding, 'g'), new RegExp(`("[^"]*")|${padding}`, 'g')];

  return (text: string, start: number, match: LineMatcher): Run | undefined => {
    const lines: string[] = [];
    let end = start;
    for (let next = text.indexOf('\n', end) + 1; next > 0; next = text.indexOf('\n', end) + 1) {
      const line = text.slice(end, next);
      const trimmed = line.includes('"') ? line.replace(besideQuotes, '$1') : line.replace(bare, '');
      if (trimmed.length === line.length || match(trimmed, 0) === undefined) break;

      lines.push(trimmed);
      end = next;
    }
    return lines.length === 0 ? undefined : { count: lines.length, text: lines.join(''), end };
  };
};

/** Splits text into records, chunk by chunk. Lines end with LF, CRLF or CR; unquoted cells are trimmed. */
export const openCsvSplitter = (name: string, dialect: CsvDialect) => {
  const { separator, quote = '"' } = dialect;
  let rest = '';
  let line = 1;
  let paddedRun: ReturnType<typeof paddedRuns> | undefined;
  const resolveQuotes = openQuoteJudge(dialect);

  /**
   * Splits a chunk into rows. At the start of a record, `skip` may consume whole lines and return the offset
   * after them.
   */
  const split = (
    chunk: string,
    isLast: boolean,
    add: (row: Row) => void,
    skip?: (text: string, at: number) => number,
  ): void => {
    const text = rest + chunk;
    let isClean: boolean | undefined;
    let at = 0;
    while (at < text.length) {
      if (skip) at = skip(text, at);
      if (at === text.length) break;
      const firstEnd = lineEnd(text, at);
      const first = text.slice(at, firstEnd);
      const isFinal = isLast || text.length - at > tableLimits.rowLength;
      const hasQuotes = quote !== 'none' && first.includes(quote);
      const parsed = hasQuotes
        ? quotedRecord(text, at, dialect, isFinal)
        : { cells: splitPlain(first, separator), end: firstEnd, stray: false };
      if ((parsed?.end ?? at) - at > tableLimits.rowLength)
        throw new FileError(
          'too-large',
          { name, line },
          `the row is longer than the limit of ${tableLimits.rowLength} characters`,
        );
      // Wait for the next chunk if the record is incomplete or ends at a last CR, which may be that of a CRLF.
      if (!parsed || (!isLast && parsed.end >= text.length - 1 && text[parsed.end] !== '\n')) break;
      const { cells, end, problem }: Parsed = hasQuotes ? resolveQuotes(text, at, parsed) : parsed;
      isClean ??= cleanText(text) === text;
      const clean = isClean
        ? cells
        : cells.map((cell) => (typeof cell === 'string' ? cleanText(cell) : cell));
      add(problem ? { line, cells: clean, problem } : { line, cells: clean });
      line += end === firstEnd ? 1 : text.slice(at, end).split(lineBreaks).length;
      at = end + (text.startsWith('\r\n', end) ? 2 : 1);
    }
    rest = text.slice(at);
  };

  const rowsOf = (chunk: string, isLast: boolean): Row[] => {
    const rows: Row[] = [];
    split(chunk, isLast, (row) => rows.push(row));
    return rows;
  };

  const scan = (chunk: string, isLast: boolean, plain?: PlainPattern): (Row | PlainLines)[] => {
    const items: (Row | PlainLines)[] = [];
    const skip = (text: string, start: number): number => {
      // Text this long may contain an oversized row, so leave it to the full parser, which checks the limit.
      if (!plain || line < plain.fromLine || text.length - start > tableLimits.rowLength) return start;

      paddedRun ??= paddedRuns(separator);
      for (let at = start; ; ) {
        const run = plainRun(text, at, plain.match) ?? paddedRun(text, at, plain.match);
        if (!run) return at;

        items.push({ line, count: run.count, content: run.text });
        line += run.count;
        at = run.end;
      }
    };
    split(chunk, isLast, (row) => items.push(row), skip);
    return items;
  };

  return {
    /** The records that this chunk completes. @throws FileError if one is too long */
    write: (chunk: string): Row[] => rowsOf(chunk, false),
    end: (chunk = ''): Row[] => rowsOf(chunk, true),
    /**
     * Parses a chunk like `write` or `end`, but returns lines that match the given pattern as raw text,
     * without splitting them into cells.
     */
    scan,
    /** The line on which the next record starts, or undefined while a record is incomplete. */
    nextLine: (): number | undefined => (rest === '' ? line : undefined),
    /** Passes over whole lines that the caller has taken at `nextLine`. */
    skipLines: (count: number): void => {
      line += count;
    },
  };
};

/** Splits the first `wanted` lines of a block of unsplit CSV lines into cells. */
export const firstRows = (
  { line, count, content }: PlainLines,
  wanted: number,
  dialect: CsvDialect,
): Row[] => {
  let end = 0;
  for (let at = 0; at < Math.min(count, wanted); at++) end = content.indexOf('\n', end) + 1;

  return openCsvSplitter('', dialect)
    .end(typeof content === 'string' ? content.slice(0, end) : content.toString('utf8', 0, end))
    .map((row) => ({ ...row, line: line + row.line - 1 }));
};
