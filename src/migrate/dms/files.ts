import { isUtf8 } from 'node:buffer';
import { createReadStream, createWriteStream } from 'node:fs';
import { basename, join } from 'node:path';
import { pipeline, type Readable } from 'node:stream';
import { pipeline as finished } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { CsvError, parse } from 'csv-parse';
import pg from 'pg';
import { allRows, openDuckDb, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { copyInto } from '../../platform/postgres/copy.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import type { Store } from '../../platform/store/store.ts';
import { codeOf } from '../../shared/errors.ts';
import { newId } from '../../shared/ids.ts';
import type { PlanTable } from '../plan/plan-file.ts';
import { alignToRows } from '../text/blocks.ts';
import { quotedPath } from '../tsql/names.ts';
import { csvRemedy, type Layout, LineError, lineWriter } from './rows.ts';

// Reads the files of AWS DMS. DMS writes a table's full load to S3 as `schema/table/LOAD00000001.csv`, with a
// hexadecimal counter, and later changes as `schema/table/20261224-1134010000.csv`, each row prefixed with I,
// U or D (DMS documentation, "Using Amazon S3 as a target"). Parquet files have the same names and columns.

/**
 * The store that holds the AWS DMS files, and their CSV marker for NULL if the user gave one. `folder` is a
 * local folder for temporary files.
 */
export type DmsFiles = {
  readonly store: Store;
  readonly nullMarker: string | undefined;
  readonly folder: string;
};

/** The object keys of a table's full-load files, and of its change files in chronological order. */
export type TableFiles = { readonly load: readonly string[]; readonly changes: readonly string[] };

const prefixOf = ({ source }: PlanTable): string => `${source.replace('.', '/')}/`;

const filesOf = async ({ store }: DmsFiles, table: PlanTable): Promise<TableFiles> => {
  const found: string[] = [];
  for await (const { key } of store.list(prefixOf(table))) found.push(key);
  // Sorts by file name, which contains the timestamp; date partition folders may start with the day or the
  // month.
  const named = (pattern: RegExp): string[] =>
    found.filter((key) => pattern.test(key)).sort((one, other) => (basename(one) < basename(other) ? -1 : 1));
  return {
    load: named(/\/LOAD[\dA-F]+\.(csv|csv\.gz|parquet)$/i),
    changes: named(/\/\d{8}-\d+\.(csv|csv\.gz|parquet)$/i),
  };
};

/** The files of each table, by its name in the source. @throws ExpectedError if no table has any */
export const listFiles = async (
  files: DmsFiles,
  tables: readonly PlanTable[],
): Promise<Map<string, TableFiles>> => {
  const found = new Map<string, TableFiles>();
  for (const table of tables) found.set(table.source, await filesOf(files, table));
  if (found.values().some(({ load, changes }) => load.length + changes.length > 0)) return found;
  const [example] = tables.map(prefixOf);
  throw new ExpectedError(
    `--dms: ${files.store.url} has no files of any table of the plan. Expected files such as ${example}LOAD00000001.csv in it`,
    1,
  );
};

/** Bytes that are not UTF-8, which the CSV parser would replace without an error. */
class EncodingError extends Error {
  readonly line: number;

  constructor(line: number) {
    super('the text is not UTF-8, which DMS writes. Copy the file again without converting it');
    this.line = line;
  }
}

async function* requireUtf8(file: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let line = 1;
  // Blocks end at a line break, so they never split a character.
  for await (const block of alignToRows(file)) {
    const isValid = isUtf8(block);
    for (let start = 0; start < block.length; line++) {
      const end = block.indexOf(10, start) + 1 || block.length;
      if (!isValid && !isUtf8(block.subarray(start, end))) throw new EncodingError(line);
      start = end;
    }
    yield block;
  }
}

/** The fields of each line of a CSV file. */
const linesOf = (file: Readable): AsyncIterable<string[]> =>
  pipeline(file, requireUtf8, parse({ bom: true, relax_column_count: true }), () => {});

/**
 * Yields the fields of each row of a Parquet file, converted through CSV by DuckDB, which prints decimals
 * exactly and reports failures.
 */
async function* linesOfParquet(file: Readable, folder: string, nullMarker: string): AsyncGenerator<string[]> {
  const session = await openDuckDb({ temporaryParent: folder });
  try {
    const [parquet, csv] = [join(session.folder, 'file.parquet'), join(session.folder, 'file.csv')];
    await finished(file, createWriteStream(parquet));
    const rows = `FROM read_parquet(${quoteText(parquet)})`;
    // Replaces DuckDB's error message, which may quote a value.
    const unreadable = (): never => {
      throw new LineError('it is not a readable Parquet file. Copy it again, or reload the table in DMS');
    };

    const columns = await allRows(session.connection, `DESCRIBE SELECT * ${rows}`).catch(unreadable);
    const list = columns.map(({ column_name, column_type }) => {
      const name = quoteName(String(column_name));
      return column_type === 'BLOB' ? `hex(${name}) AS ${name}` : name;
    });
    // Changes must stay in chronological order.
    await session.connection.run('SET preserve_insertion_order = true');
    await session.connection
      .run(
        `COPY (SELECT ${list.join(', ')} ${rows}) TO ${quoteText(csv)} (FORMAT csv, HEADER, NULLSTR ${quoteText(nullMarker)})`,
      )
      .catch(unreadable);
    yield* linesOf(createReadStream(csv));
  } finally {
    await session.close();
  }
}

/**
 * The read position in a file. `starts` maps row numbers to line numbers wherever the offset between them
 * changes, as it does after a header or a multi-line row.
 */
type Position = { line: number; rows: number; readonly starts: [row: number, line: number][] };

async function* copyTextOf(
  lines: AsyncIterable<string[]>,
  layout: Layout,
  at: Position,
): AsyncGenerator<Buffer> {
  let writer: ReturnType<typeof lineWriter> | undefined;
  let text = '';
  for await (const line of lines) {
    const isFirst = writer === undefined;
    writer ??= lineWriter(line, layout);
    if (!(isFirst && writer.hasHeader)) {
      text += writer.write(line);
      const [row, start] = at.starts.at(-1) ?? [0, 0];
      if (++at.rows - row !== at.line - start) at.starts.push([at.rows, at.line]);
    }
    at.line += line.reduce(
      (sum, field) => sum + (field.includes('\n') ? field.split('\n').length - 1 : 0),
      1,
    );
    if (text.length < 1 << 20) continue;
    yield Buffer.from(text);
    text = '';
  }
  if (text !== '') yield Buffer.from(text);
}

/**
 * Returns the line number and a message for an error in a file's content, or undefined for any other error.
 * The libraries' own messages are not used because they quote values.
 */
const describeFileError = (
  error: unknown,
  { table }: Layout,
  at: Position,
): [line: number, words: string] | undefined => {
  if (error instanceof LineError) return [at.line, error.message];
  if (error instanceof EncodingError) return [error.line, error.message];
  if (error instanceof CsvError)
    return [Number(error.lines), `a quote is misplaced or not closed. ${csvRemedy}`];
  if (codeOf(error).startsWith('Z_'))
    return [at.line, 'the gzip data is cut or damaged. Copy the file again'];
  if (!(error instanceof pg.DatabaseError && /^2[23]/.test(error.code ?? ''))) return undefined;
  const [, number = at.rows, name = error.column] =
    /, line (\d+)(?:, column (.+?): )?/.exec(error.where ?? '') ?? [];
  const [row, start] = at.starts.findLast(([each]) => each <= Number(number)) ?? [0, 0];
  const column = table.columns.find(({ target }) => target === name);
  const words = column
    ? `${column.source} is not a valid ${column.type}. If the field stands for NULL, pass the CsvNullValue of DMS with --dms-null`
    : `the row violates ${error.constraint ?? 'a constraint'} of ${table.target}. Reload the table in DMS`;
  return [start + Number(number) - row, words];
};

/**
 * Streams a file into a `COPY … FROM STDIN` of the plan's columns, preceded by the operation (I, U or D) if
 * `isChange`.
 * @throws ExpectedError with the file, the line and the remedy, if it cannot be read without loss
 */
export const copyFile = async (
  tx: Tx,
  statement: string,
  {
    files,
    key,
    table,
    isChange = false,
  }: { files: DmsFiles; key: string; table: PlanTable; isChange?: boolean },
): Promise<void> => {
  const { rows } = await tx.query<{ name: string }>(
    'SELECT attname AS name FROM pg_attribute WHERE attrelid = $1::regclass AND attnotnull',
    [quotedPath(table.target)],
  );
  const isParquet = /\.parquet$/i.test(key);
  const nullMarker = isParquet ? newId('null', new Date()) : (files.nullMarker ?? 'NULL');
  const layout = {
    table,
    isChange,
    nullMarker,
    required: new Set(rows.map(({ name }) => name)),
  };
  const file = (await files.store.get(key)).stream();
  const lines = isParquet
    ? linesOfParquet(file, files.folder, nullMarker)
    : linesOf(/\.gz$/i.test(key) ? pipeline(file, createGunzip(), () => {}) : file);
  // Errors in a Parquet file cite row numbers instead of line numbers, so its header is not counted.
  const at: Position = { line: isParquet ? 0 : 1, rows: 0, starts: [] };
  await copyInto(tx, statement, copyTextOf(lines, layout, at)).catch((error: unknown) => {
    const [line, words] = describeFileError(error, layout, at) ?? [];
    if (words === undefined) throw error;
    throw new ExpectedError(
      `${files.store.url}/${key}${line ? `, ${isParquet ? 'row' : 'line'} ${line}` : ''}: ${words}`,
      1,
    );
  });
};
