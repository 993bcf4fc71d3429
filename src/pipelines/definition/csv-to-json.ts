import {
  addValue,
  type Cell,
  type Column,
  type ColumnType,
  cellText,
  columnsOf,
  emptyProfile,
  openTable,
  type Profile,
  type Table,
  type TypedOptions,
  valueReader,
} from '../../files/files.ts';
import { ruleReader } from '../../platform/columns/read.ts';
import { orderOfFormat } from '../../platform/columns/read-date.ts';
import type { ColumnRule } from '../../platform/columns/rule.ts';
import { FileError, quoted } from '../../platform/io/file-error.ts';
import type { Source } from '../../platform/io/source.ts';
import { isShortenedNumber, readNumber } from '../../shared/written/number.ts';
import { silverRule } from './column-rules.ts';
import { hasDefaultPoint, type ProfiledColumn } from './csv-decimal-mark.ts';
import { type Declared, matchTitles, type Where } from './csv-titles.ts';
import type { Silver, SilverColumn } from './declaration.ts';

/** A column of the file: its field name in the record, and a function that writes a cell as JSON. */
export type RecordColumn = {
  readonly field: string;
  readonly write: (cell: Cell | undefined) => string;
  /** Whether to reject failed formulas, such as `#REF!`, which silver would store as text. */
  readonly refusesErrors: boolean;
};

/**
 * Returns the type as which the file reader detects a column's format. Epoch columns stay text, to be parsed
 * on the way into silver. So do `timestamptz` columns, unless the pipeline parses leniently like `lastro
 * load` (`silver.rules: 'common'`).
 */
const readerType = (declared: Declared | undefined, isCommon: boolean): ColumnType =>
  declared && !declared.format?.startsWith('epoch') && (isCommon || declared.type !== 'timestamptz')
    ? (declared.type.replace(' ', '') as ColumnType)
    : 'string';

const declaredOrder = (column: Declared | undefined): SilverColumn['dateOrder'] =>
  column?.dateOrder ?? orderOfFormat(column?.format);

const isNumericType = (type: string): boolean => /^(int|long|float|double|decimal)/.test(type);

/**
 * Parses a number with the decimal mark detected in the file. Used for a value that does not fit its column,
 * which silver could misread if given the original text: 12.500 (12500, too large) as 12.5. Given the parsed
 * number, silver rejects it.
 */
const meantNumber = ({ decimal }: Column, text: string): string | undefined =>
  decimal && readNumber(text)?.[decimal];

/**
 * Creates the function that writes a cell as JSON under lenient parsing (`silver.rules: 'common'`), where the
 * silver step parses the original cell text. It applies only what was detected from the file and is unknown
 * to that step: it converts numbers and dates (to JSON numbers and ISO 8601), and restores the leading zeros
 * of a CPF or CNPJ.
 */
const commonWriter = (column: Column, rule: ColumnRule): RecordColumn['write'] => {
  const isNumeric = isNumericType(column.type);
  const isDetected = isNumeric
    ? column.decimal && !rule.decimal
    : column.document || (column.dateOrder && !rule.dateOrder && !rule.format);
  const { decimal, dateOrder, document } = column;
  const [read, asSilver] = [ruleReader({ ...rule, decimal, dateOrder, document }), ruleReader(rule)];
  const resolve = (text: string): string | null | undefined => {
    const value = read(text);
    if (value !== undefined || asSilver(text) === undefined) return value;
    return meantNumber(column, text) ?? `${text} (the column has decimal commas)`;
  };
  return (cell) => {
    if (cell === null || cell === undefined) return 'null';
    const text = cellText(cell);
    const isTyped = isNumeric && typeof cell !== 'string' && cell.kind === 'number';
    const value = isTyped ? text : isDetected ? resolve(text) : undefined;
    return isNumeric && value && jsonNumber.test(value) ? value : JSON.stringify(value ?? text);
  };
};

const jsonNumber = /^-?(0|[1-9]\d*)(\.\d+)?([eE][-+]?\d+)?$/;

/** Rewrites an ISO date or time in a column's `format`. */
const inFormat = (iso: string, format: string): string => {
  const [yyyy, MM, dd, HH = '00', mm = '00', ss = '00'] = iso.split(/\D/);
  const parts: Record<string, string | undefined> = { yyyy, MM, dd, HH, mm, ss };
  return format.replace(/yyyy|MM|dd|HH|mm|ss/g, (part) => parts[part] ?? part);
};

/**
 * Creates the function that writes a cell as JSON under strict parsing (`silver.rules` unset). It writes the
 * cell as text in its column's declared format, which the `silver.schema` and `json` options of existing
 * pipeline definitions expect. A cell that cannot be converted is left unchanged, for the data contract to
 * handle.
 */
const notationWriter = (column: Column, declared: Declared | undefined): RecordColumn['write'] => {
  const { format, decimal } = declared ?? {};
  const read = valueReader(column);
  const asSilver = ruleReader({ type: column.type, accept: declared?.accept ?? [], decimal });
  const shape =
    format === undefined
      ? undefined
      : new RegExp(
          `^${format.replace(/[^yMdHms]/g, (other) => `\\u{${other.codePointAt(0)?.toString(16)}}`).replace(/[yMdHms]/g, '\\d')}$`,
          'u',
        );
  const rewrite = (cell: Cell | undefined): string | null => {
    if (cell === null || cell === undefined) return null;
    const text = cellText(cell);
    if (column.type === 'string' || text === '' || shape?.test(text)) return text;
    const value = read(cell);
    if (value === null) return /^nan$/i.test(text) && /float|double/.test(column.type) ? text : null;
    if (typeof value !== 'string') return (asSilver(text) && meantNumber(column, text)) || text;
    if (format) return inFormat(value, format);
    return decimal === ',' ? value.replace('.', ',') : value;
  };
  return (cell) => JSON.stringify(rewrite(cell));
};

/**
 * Whether a cell is passed on unconverted because silver columns of different types read it: a record holds
 * only one value per cell. If `silver.rules` (the option for lenient parsing) is unset, the first column's
 * type decides the conversion instead, because existing tables depend on that.
 */
const isSharedAsWritten = ([first, ...others]: readonly Declared[], isCommon: boolean): boolean =>
  others.some(({ type }) => type !== first?.type) && (isCommon || first?.type === 'string');

/**
 * Creates the function that writes a cell as JSON when several silver columns read that cell.
 * @throws FileError if one of those columns would mistake the thousands separator for a decimal point
 */
const sharedWriter = (column: Column, readers: readonly Declared[], where: Where): RecordColumn['write'] => {
  const undeclared = readers.find(({ type, decimal }) => isNumericType(type) && decimal === undefined);
  if (undeclared && column.decimal === ',')
    throw new FileError(
      'ambiguous',
      where,
      `${quoted(column.title)} has decimal commas and several silver columns read it; declare \`decimal: ','\` on ${undeclared.name}`,
    );
  return (cell) => {
    if (cell === null || cell === undefined) return 'null';
    const text = cellText(cell);
    // Keep a numeric spreadsheet cell as a JSON number: a column with decimal commas would read the text
    // 1.250 as 1250.
    const isNumber = typeof cell !== 'string' && cell.kind === 'number' && jsonNumber.test(text);
    return isNumber && readers.some(({ decimal }) => decimal === ',') ? text : JSON.stringify(text);
  };
};

const profilesOf = async ({ header, batches }: Table, signal?: AbortSignal): Promise<Profile[]> => {
  const profiles: Profile[] = [];
  const grow = (): number => profiles.push(...header.slice(profiles.length).map(emptyProfile));
  grow();
  for await (const batch of batches) {
    signal?.throwIfAborted();
    // JSON lines files can introduce new columns at any row.
    grow();
    for (const { cells, line, problem } of batch)
      if (!problem) for (const [at, profile] of profiles.entries()) addValue(profile, cells[at], line);
  }
  return profiles;
};

/**
 * Matches the file's headers to silver's fields and detects each column's format, in one pass.
 * @throws FileError
 */
export const readColumns = async (
  file: Source,
  { delimiter, ...options }: TypedOptions & { readonly delimiter?: string },
  silver: Silver | undefined,
): Promise<{ columns: RecordColumn[]; reader: TypedOptions }> => {
  const isCommon = silver?.rules === 'common';
  const widthWith = async (separator: string | undefined): Promise<number> => {
    await using table = await openTable(file, { ...options, separator }).catch(() => undefined);
    return table?.header.length ?? 0;
  };
  const reader = {
    ...options,
    separator: delimiter !== undefined && (await widthWith(delimiter)) > 1 ? delimiter : undefined,
  };
  await using table = await openTable(file, reader);
  const where = { name: file.name, line: table.assumptions().headerLine ?? undefined };
  const { header, readers } = matchTitles(table.header, silver, where);
  const declared = readers.map((all) => all.find(({ type }) => type !== 'string') ?? all[0]);

  const byTitle = <Value>(
    pick: (column: Declared | undefined, at: number) => Value | undefined,
    given?: Value | Record<string, Value>,
  ) => ({
    ...Object.fromEntries(
      table.header.flatMap((title, at) => {
        const value = pick(declared[at], at);
        return value ? [[header[at] ?? title, value]] : [];
      }),
    ),
    ...(typeof given === 'string' ? { '*': given } : given),
  });
  const profiles = await profilesOf(table, options.signal);
  const profiled = {
    name: file.name,
    separator: table.assumptions().separator,
    decimal: options.decimal,
    columns: profiles.map((profile, at) => ({
      title: table.header[at] ?? '',
      declared: declared[at],
      profile,
    })),
  };
  const markOf = (column: Declared | undefined, at: number): SilverColumn['decimal'] =>
    column?.decimal ??
    (!isCommon && hasDefaultPoint(profiled, profiled.columns[at] as ProfiledColumn) ? '.' : undefined);
  const columns = columnsOf(file.name, table, profiles, {
    ...options,
    types: byTitle((column) => readerType(column, isCommon)),
    decimal: byTitle(markOf, options.decimal),
    dateOrder: byTitle(declaredOrder, options.dateOrder),
  });
  return {
    reader,
    columns: columns.map((column, at) => {
      const field = declared[at]?.field ?? header[at] ?? column.title;
      const write = isSharedAsWritten(readers[at] ?? [], isCommon)
        ? sharedWriter(column, readers[at] ?? [], where)
        : silver?.rules === 'common'
          ? commonWriter(column, silverRule(silver, declared[at] ?? { type: 'string' }))
          : notationWriter(column, declared[at]);
      const isText = readers[at]?.length
        ? readers[at].some(({ type }) => type === 'string')
        : !silver?.ignore?.includes(field);
      return { field, write, refusesErrors: isCommon && isText };
    }),
  };
};

/** The file's rows as JSON objects, in batches, after the first `skip`. @throws FileError for a row that is damaged */
export async function* recordsOf(
  file: Source,
  reader: TypedOptions,
  columns: readonly RecordColumn[],
  skip: number,
): AsyncGenerator<string[]> {
  await using table = await openTable(file, reader);
  const keys = columns.map(({ field }) => `${JSON.stringify(field)}:`);
  let left = skip;
  for await (const batch of table.batches) {
    const rows = batch.slice(left);
    left = Math.max(0, left - batch.length);
    yield rows.map(({ line, cells, problem }) => {
      const where = { name: file.name, line };
      if (problem) throw new FileError(problem.code, where, problem.message);
      const shortened = reader.scientific
        ? undefined
        : cells.find((cell) => typeof cell === 'string' && isShortenedNumber(cell));
      if (shortened)
        throw new FileError(
          'value',
          where,
          `a spreadsheet shortened a number to ${shortened}; format the column as text and export it again, or set \`scientific\``,
        );
      const members = columns.map(({ field, write, refusesErrors }, at) => {
        const cell = cells[at];
        if (typeof cell !== 'object' || cell?.kind !== 'error') return keys[at] + write(cell);
        if (reader.errorsAsNull) return `${keys[at]}null`;
        if (!refusesErrors) return keys[at] + write(cell);
        const message = `column ${quoted(field)} holds ${cell.text}; correct its formula, or set \`errorsAsNull\``;
        throw new FileError('value', where, message);
      });
      return `{${members.join(',')}}`;
    });
  }
}
