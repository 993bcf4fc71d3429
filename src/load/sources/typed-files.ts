import { type Column, cutToMicrosecondsNotice, type DataFile, tableLimits } from '../../files/files.ts';
import { duckType, icebergType, type PrimitiveType } from '../../lake/lake.ts';
import { fittingDecimal } from '../../platform/columns/database-type.ts';
import { zeroDate } from '../../platform/databases/mysql/columns.ts';
import { allRows, type DuckSession, literalPath, quoteName } from '../../platform/duckdb/session.ts';
import { FileError } from '../../platform/io/file-error.ts';
import { messageOf } from '../../shared/errors.ts';
import type { Notice } from '../../shared/notice.ts';
import type { DatabaseFile } from './database.ts';
import { nestedAsJsonNotice, zeroDatesNotice } from './notices.ts';

/** A file that declares its own column types, such as a Parquet file. */
export type TypedFile = {
  readonly columns: readonly {
    readonly title: string;
    readonly type: PrimitiveType;
    readonly notes?: readonly Notice[] | undefined;
    /** How the column was read, if its values were converted like CSV cells. */
    readonly read?: Column;
  }[];
  /** SQL relation with `line` (the row's number) and the columns `c0`, `c1`… */
  readonly relation: string;
  /** For each column, whether the relation holds its values as text. */
  readonly asText: readonly boolean[];
  /**
   * Relations with the rows that were removed from `relation` because a value could not be converted to its
   * column's type.
   */
  readonly rejects?: readonly string[];
};

/** The closest Iceberg type for each DuckDB type that Iceberg lacks. */
const nearest: Readonly<Record<string, PrimitiveType>> = {
  UBIGINT: 'decimal(20,0)',
  HUGEINT: 'decimal(38,0)',
  TIMESTAMP_S: 'timestamp',
  TIMESTAMP_NS: 'timestamp',
};

const unreadable =
  (file: DataFile, problem: string) =>
  (error: unknown): never => {
    const reason = messageOf(error).split('\n')[0];
    throw new FileError(
      'damaged',
      file,
      `${file.format.label.replace(/^an? /, 'the ')} ${problem} (${reason})`,
    );
  };

/**
 * Reads every value of a file with DuckDB, because corrupt pages are detected only when read.
 * @throws FileError
 */
export const checkTypedFile = async ({ connection }: DuckSession, file: DataFile): Promise<void> => {
  const rows = file.format.relation?.(file.path);
  if (rows === undefined) {
    return;
  }

  const problem =
    'is damaged, or has a compression or encoding that cannot be read; write it again with Snappy or Zstandard';
  await allRows(connection, `SELECT max(hash(COLUMNS(*))) FROM ${rows}`).catch(unreadable(file, problem));
};

/** Describes a file that DuckDB reads as the relation `rows`. @throws FileError */
export const openTypedFile = async (
  { connection }: DuckSession,
  file: DataFile,
  rows: string,
): Promise<TypedFile> => {
  const described = await allRows(connection, `DESCRIBE FROM ${rows}`).catch(
    unreadable(file, 'is damaged or incomplete'),
  );
  if (described.length > tableLimits.columns)
    throw new FileError('too-large', file, `more than the limit of ${tableLimits.columns} columns`);
  const columns = described.map((row) => {
    const [title, own] = [String(row['column_name']), String(row['column_type'])];
    const isNested = /^(STRUCT|MAP)\(|\]$/.test(own);
    const type = icebergType(own) ?? nearest[own] ?? 'string';
    const value = `CAST(${isNested ? `to_json(${quoteName(title)})` : quoteName(title)} AS ${duckType(type)})`;
    const notes = [
      ...(isNested ? [nestedAsJsonNotice()] : []),
      ...(own === 'TIMESTAMP_NS' ? [cutToMicrosecondsNotice()] : []),
    ];
    return { title, type, notes, value };
  });
  const values = columns.map(({ value }, at) => `${value} AS c${at}`);
  const hasOwnNumber = columns.some(({ title }) => title.toLowerCase() === 'file_row_number');
  // Only DuckDB's Parquet reader numbers its rows.
  const line =
    hasOwnNumber || !rows.startsWith('read_parquet') ? 'row_number() OVER ()' : 'file_row_number + 1';
  return { columns, relation: `(SELECT ${line} AS line, ${values.join(', ')} FROM ${rows})`, asText: [] };
};

/**
 * Describes the CSV copy of a database's result. Values stay text unless they are known to fit, so that those the
 * lake cannot store, such as a `NaN` amount, are quarantined.
 */
export const openDatabaseFile = async (
  { connection }: DuckSession,
  { path, fields, mayHaveZeroDates }: DatabaseFile,
): Promise<TypedFile> => {
  // An instant that fits is in UTC, and is read as a plain timestamp because that is much faster.
  const declared = fields.map(({ type, fits }, at) => {
    const stored =
      fits && type !== 'numeric' ? duckType(type === 'timestamptz' ? 'timestamp' : type) : 'VARCHAR';
    return `c${at}: '${stored}'`;
  });
  const rows = `read_csv(${literalPath(path)}, auto_detect = false, header = false, delim = ',', quote = '"', escape = '"',
    new_line = '\\n', allow_quoted_nulls = false, hive_partitioning = false, max_line_size = ${2 * tableLimits.rowLength},
    buffer_size = ${4 * tableLimits.rowLength}, columns = {line: 'BIGINT', ${declared.join(', ')}})`;
  const figures = async (select: string): Promise<number[]> =>
    Object.values((await allRows(connection, `SELECT ${select} FROM ${rows}`))[0] ?? {}).map(Number);

  const columns: TypedFile['columns'][number][] = [];
  const values = fields.map(({ type, fits }, at) => {
    if (type === 'binary') return `unhex(c${at}) AS c${at}`;
    return type === 'timestamptz' && fits ? `make_timestamptz(epoch_us(c${at})) AS c${at}` : `c${at}`;
  });
  for (const [at, { title, type }] of fields.entries()) {
    if (type === 'numeric') {
      const [whole = 0, scale = 0] = await figures(
        `max(strlen(split_part(c${at}, '.', 1))) AS whole, max(strlen(rtrim(split_part(c${at}, '.', 2), '0'))) AS scale`,
      );
      columns.push({ title, type: fittingDecimal(whole, scale) });
      continue;
    }

    const isZero = `regexp_matches(c${at}, '${zeroDate.source}')`;
    const [zeros = 0] =
      mayHaveZeroDates && /^(date|timestamp)/.test(type) ? await figures(`count_if(${isZero})`) : [];
    if (zeros > 0) values[at] = `CASE WHEN NOT ${isZero} THEN c${at} END AS c${at}`;
    columns.push({ title, type, notes: zeros > 0 ? [zeroDatesNotice({ zeros })] : [] });
  }
  return {
    columns,
    relation: `(SELECT line, ${values.join(', ')} FROM ${rows})`,
    asText: fields.map(({ type, fits }) => type !== 'binary' && !fits),
  };
};
