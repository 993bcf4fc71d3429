import { plainCount } from '../../shared/wording/counted.ts';
import { respeller } from '../plan/numbers.ts';
import type { PlanColumn, PlanTable } from '../plan/plan-file.ts';
import { lengthOf } from '../tsql/typed.ts';
import { hasHundredNanoseconds, isText, partsOf } from '../tsql/types.ts';

/** A line that cannot be read. The message has the remedy, and never a value of the file. */
export class LineError extends Error {}

/**
 * How to read a DMS file. `required` lists the target's NOT NULL columns, and `nullMarker` is the text that
 * represents NULL.
 */
export type Layout = {
  readonly table: PlanTable;
  readonly required: ReadonlySet<string>;
  /** A text that equals the marker becomes NULL, until the next run compares it with the source. */
  readonly nullMarker: string;
  readonly isChange: boolean;
};

export const csvRemedy =
  'Check that the file is complete, and that DMS has Rfc4180 on and a comma as CsvDelimiter';

const escapes: Readonly<Record<string, string>> = { '\\': '\\\\', '\t': '\\t', '\n': '\\n', '\r': '\\r' };

const isBinary = (type: string): boolean => /binary|image|rowversion/.test(partsOf(type).name);

const withoutNul = ({ source, unstorable }: PlanColumn): string => {
  if (unstorable) return unstorable === 'escape' ? '\\\\u0000' : '';
  throw new LineError(
    `${source} has U+0000, which PostgreSQL cannot store. Set "unstorable" of the column in plan.json to "strip" or "escape"`,
  );
};

/** Converts a value written by DMS to PostgreSQL's COPY text format. */
const copyValue = (column: PlanColumn, value: string): string => {
  const digits = isBinary(column.type) ? value.replace(/^0x/i, '') : value;
  const text = digits.replace(/[\\\t\n\r\0]/g, (letter) => escapes[letter] ?? withoutNul(column));
  if (isBinary(column.type)) return `\\\\x${text}`;
  // Truncates to six fractional digits of a second, because PostgreSQL would round the seventh instead.
  return hasHundredNanoseconds(column.type) ? text.replace(/(\.\d{6})\d+/, '$1') : text;
};

/**
 * Returns the value of an extra column that stores a source value's time zone offset, base type or SRID. The
 * offset is parsed from the end of the timestamp; the other two are not in DMS files and become NULL.
 */
const valueBeside = ({ read }: PlanColumn, value: string): string => {
  const [, sign, hours, minutes] = /([+-])(\d\d):(\d\d)$/.exec(value) ?? [];
  if (!read?.startsWith('DATEPART(tz') || sign === undefined) return '\\N';
  return `${sign}${Number(hours) * 60 + Number(minutes)}`;
};

/**
 * Whether a real value of the column could equal the NULL marker. A marker that contains a symbol, such as
 * `\N`, is assumed to be unambiguous.
 */
const canBeValue = ({ type, targetType }: PlanColumn, marker: string): boolean => {
  if (!/^[\p{L}\p{N} ]*$/u.test(marker)) return false;
  if (isText(type) || targetType === 'text') return marker.length <= lengthOf(type);
  return isBinary(type) ? /^[\da-f]*$/i.test(marker) : /^(\d+|true|false)$/i.test(marker);
};

const isOperation = (field: string | undefined): boolean => /^[IUD]$/.test(field ?? '');

const isTimestamp = (field: string | undefined): boolean =>
  /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d/.test(field ?? '');

type Places = {
  readonly hasHeader: boolean;
  readonly hasOperation: boolean;
  readonly places: readonly number[];
};

/**
 * Finds the position of each of the plan's columns in a file, by name if it has a header. Without a header,
 * the columns are in the plan's order, after DMS's optional operation and timestamp fields.
 */
const placesIn = (first: readonly string[], { table, isChange }: Layout): Places => {
  const names = [...new Set(table.columns.map(({ source }) => source))];
  const fields = new Set(first.map((field) => field.toLowerCase()));
  if (names.filter((name) => fields.has(name.toLowerCase())).length * 2 > names.length) {
    const missing = names.find((name) => !first.includes(name));
    if (missing !== undefined)
      throw new LineError(
        `the header has no column ${missing}. Make DMS write every column of the plan under its own name`,
      );
    const places = table.columns.map(({ source }) => first.lastIndexOf(source));
    // DMS omits the operation column (I, U or D) if it writes only new rows.
    return { hasHeader: true, hasOperation: /^op$/i.test(first[0] ?? ''), places };
  }
  const extra = first.length - names.length;
  const hasOperation = extra > 0 && isOperation(first[0]);
  const leading =
    Number(hasOperation) + Number(extra > Number(hasOperation) && isTimestamp(first[Number(hasOperation)]));
  // Without a header, extra fields in a line are rejected if they could be computed columns, because the plan
  // does not record the positions of computed columns.
  if (extra !== leading || (table.computed.length > 0 && extra > Number(isChange)))
    throw new LineError(
      `expected a header or the ${plainCount(names.length, 'column')} of ${table.source}, found ${plainCount(first.length, 'field')}. ` +
        'Set AddColumnName to true and CsvDelimiter to a comma in DMS',
    );
  return {
    hasHeader: false,
    hasOperation,
    places: table.columns.map(({ source }) => extra + names.indexOf(source)),
  };
};

/**
 * Returns a function that converts a file's lines to COPY text with the plan's columns. For a change file,
 * each line starts with I, U or D.
 * @throws LineError, which the returned function can also throw
 */
export const lineWriter = (first: readonly string[], layout: Layout) => {
  const { table, required, nullMarker, isChange } = layout;
  const { hasHeader, hasOperation, places } = placesIn(first, layout);
  const isAmbiguous = table.columns.map((column) => canBeValue(column, nullMarker));
  const respellers = table.columns.map(respeller);
  const write = (line: readonly string[]): string => {
    if (line.length !== first.length)
      throw new LineError(
        `expected ${plainCount(first.length, 'field')}, found ${line.length}. ${csvRemedy}`,
      );
    const operation = hasOperation ? line[0] : 'I';
    if (isChange && !isOperation(operation))
      throw new LineError(`expected I, U or D in the first field. ${csvRemedy}`);
    const values = table.columns.map((column, at) => {
      const value = line[places[at] ?? 0] ?? '';
      const isKey = table.key.includes(column.target);
      // A deletion only needs its key, and DMS may leave the other fields empty.
      if (isChange && operation === 'D' && !isKey) return '\\N';
      if (places[at] === places[at - 1]) return valueBeside(column, value);
      if (value !== nullMarker || (isAmbiguous[at] && required.has(column.target)))
        return copyValue(column, respellers[at]?.(value) ?? value);
      if (required.has(column.target))
        throw new LineError(
          `${column.source} is NULL, which ${table.target} does not allow. Reload the table in DMS`,
        );
      return '\\N';
    });
    return `${(isChange ? [operation, ...values] : values).join('\t')}\n`;
  };
  return { hasHeader, write };
};
