import { writeFile } from 'node:fs/promises';
import type { DuckDBConnection } from '@duckdb/node-api';
import { quoteName, quoteText } from '../../duckdb/session.ts';
import type { OutputColumn, OutputFile, TextOptions } from './report-file.ts';

/**
 * Writes RFC 4180 CSV with DuckDB: CRLF, doubled quotes and a header. Null is an empty field, and an empty
 * string is `""`. The header is passed as a prefix, the only way to put a byte order mark before it.
 */
export const writeCsv = async (file: OutputFile, options: TextOptions): Promise<number> => {
  const separator = options.separator ?? ',';
  const names = file.columns.map(({ name }) => csvField(name, separator)).join(separator);
  const head = `${options.bom ? '\ufeff' : ''}${names}\r\n`;
  if (file.expectedRows === 0) {
    // With no rows, DuckDB would still write the final line ending.
    await writeFile(file.path, head);
    return 0;
  }
  const columns = file.columns.map((column) => `${csvValue(column, options)} AS ${quoteName(column.name)}`);
  return copy(file.connection, {
    select: `SELECT ${columns.join(', ')} FROM ${file.rows}`,
    path: file.path,
    options: [
      ...textOptions({ head, between: '\r\n', tail: '\r\n' }),
      `DELIMITER '${separator}'`,
      `QUOTE '"'`,
      `ESCAPE '"'`,
      `NULLSTR ''`,
    ],
  });
};

const csvField = (text: string, separator: string): string => {
  const safe = /^[=+\-@\t\r\n]/.test(text) ? `'${text}` : text;
  return new RegExp(`["\\r\\n${separator}]`).test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
};

/**
 * Returns the SQL for a CSV field. Text that a spreadsheet would treat as a formula gets a leading apostrophe
 * (OWASP, CSV injection). Numbers, dates and JSON cannot start a formula, and a negative number in a column
 * flattened from JSON is left alone.
 */
const csvValue = ({ name, type }: OutputColumn, options: TextOptions): string => {
  const value = quoteName(name);
  switch (type) {
    case 'text':
      return neutral(value, formulaLike(value));
    case 'flat':
      return neutral(
        value,
        `${formulaLike(value)} AND NOT regexp_full_match(${value}, '-?[0-9]+(\\.[0-9]+)?([eE][-+]?[0-9]+)?')`,
      );
    case 'timestamp':
      return isoInstant(value, options);
    case 'list':
      return `CAST(to_json(${value}) AS VARCHAR)`;
    default:
      return value;
  }
};

/**
 * Returns a SQL test for text that starts like a formula. A cheap range comparison rules out most values
 * before the regular expression runs.
 */
const formulaLike = (value: string): string =>
  `(${value} < '0' OR ${value} >= '=' AND ${value} < 'A') AND regexp_matches(${value}, '^[=+\\-@\\t\\r\\n]')`;

const neutral = (value: string, condition: string): string =>
  `CASE WHEN ${condition} THEN '''' || ${value} ELSE ${value} END`;

/** The end of Brasília's last daylight saving time. Since then its offset has been UTC-3. */
export const fixedOffsetSince = '2019-02-17T02:00:00Z';

/**
 * Returns SQL that formats a timestamp as `2026-01-31T20:59:59.123-03:00`, optionally quoted; null stays
 * null. The instant is exact, and the date matches the other formats. Times before 1914, when the offset had
 * seconds, are in UTC.
 * A time zone lookup takes four times as long as the formatting, so it is done only before
 * `fixedOffsetSince`. Concatenating date and time is twice as fast as editing the timestamp's text.
 */
const isoInstant = (value: string, { timeZone }: TextOptions, quote = ''): string => {
  const utc = `make_timestamp(epoch_us(${value}))`;
  const behind = (hours: number): string => `(${utc} - INTERVAL ${hours} HOUR)`;
  const text = (at: string, offset: string): string =>
    `concat('${quote}', CAST(${at} AS DATE), 'T', CAST(${at} AS TIME), '${offset}${quote}')`;
  if (timeZone === 'UTC') return `CASE WHEN ${value} IS NOT NULL THEN ${text(utc, 'Z')} END`;
  const old = `CASE timezone('America/Sao_Paulo', ${value}) WHEN ${behind(3)} THEN ${text(behind(3), '-03:00')} WHEN ${behind(2)} THEN ${text(behind(2), '-02:00')} ELSE ${text(utc, 'Z')} END`;
  return `CASE WHEN ${value} IS NULL THEN NULL WHEN ${value} >= TIMESTAMPTZ '${fixedOffsetSince}' THEN ${text(behind(3), '-03:00')} ELSE ${old} END`;
};

/** Writes NDJSON: one object per line. */
export const writeNdjson = (file: OutputFile, options: TextOptions = {}): Promise<number> =>
  writeObjects(file, options, { head: '', between: '\n', tail: '\n' });

/** Writes a JSON array of objects. */
export const writeJson = (file: OutputFile, options: TextOptions = {}): Promise<number> =>
  writeObjects(file, options, { head: '[\n', between: ',\n', tail: '\n]\n' });

type Frame = { readonly head: string; readonly between: string; readonly tail: string };

/**
 * Writes JSON objects by string concatenation, so that JSON columns are copied verbatim. DuckDB's JSON writer
 * would parse them and turn their numbers into doubles.
 */
const writeObjects = async (file: OutputFile, options: TextOptions, frame: Frame): Promise<number> => {
  if (file.expectedRows === 0) {
    await writeFile(file.path, frame.head === '' ? '' : '[]\n');
    return 0;
  }
  // One `concat` builds the JSON object, since a chain of `||` would copy the text once per field. `concat`
  // skips SQL nulls, but none of its arguments is null.
  const members = file.columns.map(
    ({ name, type }, at) =>
      `${quoteText(`${at === 0 ? '{' : ','}${JSON.stringify(name)}:`)}, ${jsonValue(quoteName(name), type, options)}`,
  );
  return copy(file.connection, {
    select: `SELECT concat(${members.join(', ')}, '}') AS line FROM ${file.rows}`,
    path: file.path,
    // With one column, no quoting and a delimiter that never occurs, DuckDB writes the text verbatim.
    options: [...textOptions(frame), `DELIMITER '\u0001'`, `QUOTE ''`, `ESCAPE ''`],
  });
};

const jsonValue = (value: string, type: OutputColumn['type'], options: TextOptions): string => {
  const some = (text: string): string => `coalesce(${text}, 'null')`;
  switch (type) {
    case 'timestamp':
      return some(isoInstant(value, options, '"'));
    case 'integer':
      // Integers beyond 2^53 are written as strings, because most readers would round them to doubles.
      return some(
        `CASE WHEN ${value} BETWEEN -9007199254740991 AND 9007199254740991 THEN CAST(${value} AS VARCHAR) ELSE '"' || ${value} || '"' END`,
      );
    case 'json':
      return some(`CASE WHEN json_valid(${value}) THEN ${value} ELSE CAST(to_json(${value}) AS VARCHAR) END`);
    default:
      return some(`CAST(to_json(${value}) AS VARCHAR)`);
  }
};

const textOptions = ({ head, between, tail }: Frame): string[] => [
  'FORMAT csv',
  'HEADER false',
  // DuckDB needs both a prefix and a suffix or neither, and treats an empty prefix as absent. Without them,
  // it ends every row with NEW_LINE.
  ...(head === '' ? [] : [`PREFIX ${quoteText(head)}`, `SUFFIX ${quoteText(tail)}`]),
  `NEW_LINE ${quoteText(between)}`,
];

/**
 * Writes Parquet with native column types; JSON is stored as text. With zstd level 1, a million orders were
 * smaller than with DuckDB's default level 3 (40.2 MB instead of 42.1), in two thirds of the time.
 */
export const writeParquet = (file: OutputFile): Promise<number> =>
  copy(file.connection, {
    select: `SELECT * FROM ${file.rows}`,
    path: file.path,
    options: ['FORMAT parquet', 'COMPRESSION zstd', 'COMPRESSION_LEVEL 1'],
  });

const copy = async (
  connection: DuckDBConnection,
  { select, path, options }: { select: string; path: string; options: readonly string[] },
): Promise<number> => {
  const result = await connection.run(
    `COPY (${select}) TO ${quoteText(path)} (${[...options, 'USE_TMP_FILE false'].join(', ')})`,
  );
  return Number((await result.getRows())[0]?.[0] ?? 0);
};
