import { createReadStream, createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline, type Readable } from 'node:stream';
import { pipeline as finished } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { parse } from 'csv-parse';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { allRows, openDuckDb, quoteName, quoteText } from '../../platform/duckdb/session.ts';
import type { Store } from '../../platform/store/store.ts';
import { newId } from '../../shared/ids.ts';
import type { PlanColumn, PlanTable } from '../plan/plan-file.ts';
import { hasHundredNanoseconds, partsOf } from '../plan/types.ts';

// AWS DMS writes a table to S3 as `schema/table/LOAD00000001.csv`, with a hexadecimal counter, and what changes later as
// `schema/table/20261224-1134010000.csv`, each row behind the letter I, U or D (its documentation, "Using Amazon S3 as a
// target"). Parquet files have the same names and columns.

/** Where AWS DMS has written, and what stands for NULL in its CSV. `folder`: for files that are being read. */
export type DmsFiles = { readonly store: Store; readonly nullMarker: string; readonly folder: string };

/** @throws ExpectedError for a marker that a text of the source may have: DMS's own default is the word NULL */
const checkNullMarker = (marker: string): void => {
  if (/^[\p{L}\p{N} ]*$/u.test(marker))
    throw new ExpectedError(
      `--dms-null: ${JSON.stringify(marker)} could also be a real value, such as the ` +
        'surname NULL. Set CsvNullValue to a marker that no text has, such as "\\\\N", and load again',
    );
};

/** The keys of a table's files: those of the full load, and those of changes in the order in which they happened. */
export type TableFiles = { readonly load: readonly string[]; readonly changes: readonly string[] };

const prefixOf = ({ source }: PlanTable): string => `${source.replace('.', '/')}/`;

const filesOf = async ({ store }: DmsFiles, table: PlanTable): Promise<TableFiles> => {
  const found: string[] = [];
  for await (const { key } of store.list(prefixOf(table))) found.push(key);
  const named = (pattern: RegExp): string[] => found.filter((key) => pattern.test(key)).sort();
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

/** The lines of a CSV file, its columns' names first. */
async function* linesOf(file: Readable, nullMarker: string): AsyncGenerator<(string | null)[]> {
  const lines = pipeline(file, parse({ bom: true }), () => {});
  for await (const line of lines as AsyncIterable<string[]>)
    yield line.map((value) => (value === nullMarker ? null : value));
}

/** The same of a Parquet file, by way of CSV: DuckDB prints decimals to the last digit, and says so where it fails. */
async function* linesOfParquet(file: Readable, folder: string): AsyncGenerator<(string | null)[]> {
  const session = await openDuckDb({ temporaryParent: folder });
  try {
    const [parquet, csv] = [join(session.folder, 'file.parquet'), join(session.folder, 'file.csv')];
    await finished(file, createWriteStream(parquet));
    const rows = `FROM read_parquet(${quoteText(parquet)})`;
    const columns = await allRows(session.connection, `DESCRIBE SELECT * ${rows}`);
    const list = columns.map(({ column_name, column_type }) => {
      const name = quoteName(String(column_name));
      return column_type === 'BLOB' ? `hex(${name}) AS ${name}` : name;
    });
    const nullMarker = newId('null', new Date());
    // Changes are in the order in which they happened.
    await session.connection.run('SET preserve_insertion_order = true');
    await session.connection.run(
      `COPY (SELECT ${list.join(', ')} ${rows}) TO ${quoteText(csv)} (FORMAT csv, HEADER, NULLSTR ${quoteText(nullMarker)})`,
    );
    yield* linesOf(createReadStream(csv), nullMarker);
  } finally {
    await session.close();
  }
}

async function* openFile(
  { store, nullMarker, folder }: DmsFiles,
  key: string,
): AsyncGenerator<(string | null)[]> {
  const isParquet = key.endsWith('.parquet');
  if (!isParquet) checkNullMarker(nullMarker);
  const file = (await store.get(key)).stream();
  if (isParquet) yield* linesOfParquet(file, folder);
  else yield* linesOf(key.endsWith('.gz') ? pipeline(file, createGunzip(), () => {}) : file, nullMarker);
}

const escapes: Readonly<Record<string, string>> = { '\\': '\\\\', '\t': '\\t', '\n': '\\n', '\r': '\\r' };

/** What DMS wrote of a column, as PostgreSQL's COPY reads it. */
const copyValue = ({ type }: PlanColumn, value: string): string => {
  if (/binary|image|rowversion/.test(partsOf(type).name)) return `\\\\x${value.replace(/^0x/i, '')}`;
  // PostgreSQL would round the seventh digit up.
  if (hasHundredNanoseconds(type)) return value.replace(/(\.\d{6})\d+/, '$1');
  return value.replace(/[\\\t\n\r]/g, (letter) => escapes[letter] ?? letter);
};

/** What the plan reads beside a value: the offset of an instant ends its text, the others are not in the files. */
const valueBeside = ({ read }: PlanColumn, value: string): string => {
  const [, sign, hours, minutes] = /([+-])(\d\d):(\d\d)$/.exec(value) ?? [];
  if (!read?.startsWith('DATEPART(tz') || sign === undefined) return '\\N';
  return `${sign}${Number(hours) * 60 + Number(minutes)}`;
};

/** Writes lines of a file, whose first one is `names`, as COPY text with the plan's columns. `isChange`: I, U or D before them. */
const lineWriter = (
  names: readonly (string | null)[],
  { columns }: PlanTable,
  { file, isChange }: { file: string; isChange: boolean },
): ((line: readonly (string | null)[]) => string) => {
  const places = columns.map(({ source }) => names.lastIndexOf(source));
  const missing = columns[places.indexOf(-1)];
  if (missing)
    throw new ExpectedError(
      `${file}: expected the column ${missing.source} in its first line, found ${names.join(',').slice(0, 200)}; ` +
        'set AddColumnName to true in DMS',
    );
  // DMS leaves the letter out where it writes new rows only.
  const hasLetter = /^op$/i.test(names[0] ?? '');
  return (line) => {
    const values = columns.map((column, at) => {
      const value = line[places[at] ?? 0] ?? null;
      if (value === null) return '\\N';
      return (places[at] === places[at - 1] ? valueBeside : copyValue)(column, value);
    });
    return `${(isChange ? [hasLetter ? line[0] : 'I', ...values] : values).join('\t')}\n`;
  };
};

/**
 * The rows of a file as COPY text.
 * @throws ExpectedError for a file without one of the plan's columns, or with a marker for NULL that a text may be
 */
export async function* rowsInFile(
  files: DmsFiles,
  key: string,
  table: PlanTable,
  { isChange = false } = {},
): AsyncGenerator<Buffer> {
  let write: ReturnType<typeof lineWriter> | undefined;
  let text = '';
  for await (const line of openFile(files, key)) {
    if (write) text += write(line);
    else write = lineWriter(line, table, { file: `${files.store.url}/${key}`, isChange });
    if (text.length < 1 << 20) continue;
    yield Buffer.from(text);
    text = '';
  }
  if (text !== '') yield Buffer.from(text);
}
