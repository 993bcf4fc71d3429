import { cleanText } from '../../platform/columns/read.ts';
import { openDecoder } from '../../platform/io/encoding.ts';
import { FileError, quoted } from '../../platform/io/file-error.ts';
import { chunksOf, type Source } from '../../platform/io/source.ts';
import { decimalText } from '../../shared/decimal.ts';
import type { Notice } from '../../shared/notice.ts';
import {
  boundsOf,
  type FixedField,
  type FixedLayout,
  fieldsOf,
  typeOfField,
} from '../tables/fixed-layout.ts';
import type { RecordOptions, Records } from '../tables/records.ts';
import type { Cell, Row, RowProblem } from '../tables/rows.ts';
import { totalAgreesNotice, totalIgnoredNotice, totalName } from './notices.ts';
import { type Fail, type Line, openSequence } from './sequence.ts';

const integerOf = (text: string): bigint | undefined => (/^[-+]?\d+$/.test(text) ? BigInt(text) : undefined);

/** Parses the text of a field. Returns undefined if it is not a valid number or date for that field. */
const cellOf = (text: string, { decimals, date }: FixedField): Cell | undefined => {
  if (text === '') return null;
  if (decimals !== undefined) {
    const value = integerOf(text);
    return value === undefined ? undefined : { kind: 'number', text: decimalText(value, decimals) };
  }
  if (date === undefined) return { kind: 'text', text: cleanText(text) };
  // Banks write nines or eights for a bill that is due on sight.
  if (/^(0+|8+|9+)$/.test(text)) return null;
  if (text.length !== date.length || !/^\d+$/.test(text)) return undefined;
  const part = (letter: string): string => text.slice(date.indexOf(letter), date.lastIndexOf(letter) + 1);
  // Writing the month by name makes the order of day and month unambiguous, and lets the column's date parser
  // expand a two-digit year.
  const month = 'jan feb mar apr may jun jul aug sep oct nov dec'.split(' ')[Number(part('M')) - 1];
  return month && `${part('d')} ${month} ${part('y')}`;
};

/** Keeps the counts and sums that the layout's checks name, and compares them when a record states them. */
const openChecks = (layout: FixedLayout, fail: Fail, ignoreTotals = false) => {
  const fields = fieldsOf(layout);
  const tallies = Object.entries(layout.records).flatMap(([owner, { checks }]) =>
    checks.map((check) => ({ ...check, owner, value: 0n })),
  );
  const notes = new Map<string, Notice>();
  const note = (notice: Notice): void => void notes.set(notice.message, notice);
  const add = ({ line, text, name, type }: Line): void => {
    for (const tally of tallies) {
      const { count, sum, since, owner } = tally;
      const field = sum === undefined ? undefined : type.fields[sum];
      if (since === name) tally.value = 0n;
      if (count === 'all' || count?.includes(name)) tally.value++;
      if (field) tally.value += integerOf(text.slice(...boundsOf(field.at)).trim()) ?? 0n;
      if (owner !== name) continue;
      const written = text.slice(...boundsOf(tally.at)).trim();
      const stated = integerOf(written);
      const shown = (value: bigint): string => decimalText(value, fields.get(sum ?? '')?.decimals ?? 0);
      const problem = `the ${totalName(sum)} at ${tally.at} is ${stated === undefined ? quoted(written) : shown(stated)}, but the records give ${shown(tally.value)}`;

      const agrees = stated === tally.value || stated === tally.value - BigInt(tally.mayOmit ?? 0);
      if (agrees) note(totalAgreesNotice({ sum, record: owner }));
      else if (ignoreTotals) note(totalIgnoredNotice({ sum, record: owner }));
      else fail(line, `${problem}; get the file again, correct the layout, or load it with --ignore-totals`);
    }
  };
  return { add, notes: (): Notice[] => [...notes.values()] };
};

/**
 * Builds table rows: each data record gets the fields of the header records above it and of the continuation
 * records below it.
 */
const openRows = (header: readonly string[], fail: Fail) => {
  type Draft = { line: number; cells: Cell[]; problem?: RowProblem };
  const columns = new Map(header.map((name, at) => [name, at]));
  const inherited: Draft = { line: 0, cells: header.map(() => null) };
  let draft: Draft | undefined;
  const joined = new Set<string>();
  const fill = (row: Draft, { text, type }: Line): void => {
    for (const [name, field] of Object.entries(type.fields)) {
      const written = text.slice(...boundsOf(field.at)).trim();
      const cell = cellOf(written, field);
      row.cells[columns.get(name) ?? 0] = cell === undefined ? written : cell;
      if (cell === undefined)
        row.problem ??= {
          code: 'value',
          message: `column ${quoted(name)}: expected ${field.date ?? 'digits'} at ${field.at}, found ${quoted(written)}`,
        };
    }
  };
  const flush = (): Row[] => {
    const rows = draft ? [draft] : [];
    draft = undefined;
    joined.clear();
    return rows;
  };
  const add = (record: Line): Row[] => {
    const { line, name, type } = record;
    if (type.role === 'skip') return [];
    if (type.role === 'continuation') {
      if (!draft || joined.has(name)) return fail(line, `the record ${name} has no row of its own above it`);
      joined.add(name);
      fill(draft, record);
      return [];
    }
    const rows = flush();
    if (type.role === 'header') fill(inherited, record);
    if (inherited.problem) fail(line, inherited.problem.message);
    if (type.role === 'row') {
      draft = { line, cells: [...inherited.cells] };
      fill(draft, record);
    }
    return rows;
  };
  return { add, flush };
};

type FixedWidthOptions = RecordOptions & {
  /** The error message for a line of no known type. */
  readonly unknownRecord?: string;
  /** Called for each record, also for those that give no row. */
  readonly onRecord?: (record: Line) => void;
};

const unknownRecordAdvice =
  'the line is of no record type in the layout; add its type, with the role skip if it is not needed';

/**
 * Opens a fixed-width file as a table with one column for each field of its layout.
 * @throws FileError while the batches are read, if a line is of no known type, a record is missing, or a trailer disagrees
 */
export const openFixedWidth = (source: Source, layout: FixedLayout, options: FixedWidthOptions): Records => {
  const { ignoreTotals, unknownRecord = unknownRecordAdvice, onRecord } = options;
  const fail: Fail = (line, problem) => {
    throw new FileError('damaged', { name: source.name, line }, problem);
  };
  const decoder = openDecoder(source.name, options);
  const header = [...fieldsOf(layout).keys()];
  const types = Object.entries(layout.records).map(([name, type]) => ({
    name,
    type,
    when: Object.entries(type.when),
  }));
  const [checks, rows] = [openChecks(layout, fail, ignoreTotals), openRows(header, fail)];
  const sequence = openSequence(layout, fail);
  let line = 0;
  let last: string | undefined;
  let isPadded = false;

  const requireWidth = (text: string, at: number): void => {
    if (text.length > layout.width && text.trimEnd().length > layout.width)
      fail(
        at,
        `expected at most ${layout.width} characters, found more; check the layout's width and --encoding`,
      );
  };

  const toRows = (text: string): Row[] => {
    line++;
    // MS-DOS ends a file with the character SUB.
    if (/^[\s\p{Cc}]*$/u.test(text)) return [];
    requireWidth(text, line);
    const found = types.find(({ when }) =>
      when.every(([at, value]) => text.startsWith(value, Number(at) - 1)),
    );
    if (!found) return fail(line, unknownRecord);
    const record = { line, text, name: found.name, type: found.type };
    // A short line is allowed, since editors drop trailing spaces, but one that ends inside a numeric field
    // has lost digits.
    const isCut = ({ at, decimals }: FixedField): boolean =>
      decimals !== undefined && text.length > boundsOf(at)[0] && text.length < boundsOf(at)[1];
    if (text.length < layout.width && Object.values(found.type.fields).some(isCut))
      fail(line, `the line ends within a number, after ${text.length} of ${layout.width} characters`);
    isPadded ||= text.length === layout.width && text.endsWith(' ');
    const isLost = ({ at, decimals, date }: FixedField): boolean =>
      (decimals ?? date) !== undefined && text.length <= boundsOf(at)[0];
    if (isPadded && Object.values(found.type.fields).some(isLost))
      fail(
        line,
        `the line ends after ${text.length} of ${layout.width} characters, unlike those above; get the file again`,
      );

    last = found.name;
    onRecord?.(record);
    checks.add(record);
    sequence.add(record);
    return rows.add(record);
  };

  async function* read(): AsyncGenerator<Row[]> {
    let rest = '';
    for await (const chunk of chunksOf(source)) {
      // A CR at the end may be half of a CRLF.
      const lines = (rest + decoder.write(chunk)).split(/\r\n|\n|\r(?!$)/);
      rest = lines.pop() ?? '';
      yield lines.flatMap(toRows);
      if (rest.length > layout.width + 1) requireWidth(rest.slice(0, -1), line + 1);
    }
    yield [...(rest + decoder.end()).split(/\r\n|\n|\r/).flatMap(toRows), ...rows.flush()];
    const trailer = types.findLast(({ type }) => type.role === 'trailer')?.name;
    if (trailer !== undefined && last !== trailer)
      fail(undefined, `the file does not end with the record ${trailer}, so it may be cut off; get it again`);
    sequence.end();
  }

  const batches = read();
  return {
    header,
    types: [...fieldsOf(layout).values()].map(typeOfField),
    batches,
    facts: () => ({ format: 'fixed-width', encoding: decoder.encoding, notes: checks.notes() }),
    [Symbol.asyncDispose]: async () => void (await batches.return(undefined)),
  };
};
