import {
  BIGINT,
  type DuckDBConnection,
  DuckDBDateValue,
  DuckDBDecimalValue,
  type DuckDBType,
  type DuckDBValue,
} from '@duckdb/node-api';
import { confineToMachine, type HttpAccess, loadHttpfs } from '../../../platform/duckdb/httpfs.ts';
import { quoteName, quoteText } from '../../../platform/duckdb/session.ts';
import { openStream } from '../../../platform/duckdb/stream.ts';
import { messageOf } from '../../../shared/errors.ts';
import { type CopyTarget, limitRows, QueryError } from '../../query/engine.ts';
import type { NamedValue } from '../../query/named-values.ts';
import type { Batch } from '../../result-rows.ts';
import { confineToFiles } from '../duckdb-confinement.ts';
import { exportProjection } from '../duckdb-export.ts';
import { rowsOf, typeName } from '../duckdb-values.ts';

/** A validated and planned query, which needs only a DuckDB connection to run. */
export type PreparedQuery = {
  readonly sql: string;
  readonly parameters: readonly string[];
  /** Statements that create the views that the query refers to. */
  readonly views: readonly string[];
  /** Secrets that the views read. They are bound, because an error message may quote SQL. */
  readonly variables?: Readonly<Record<string, string>>;
  /** The only files that the query may open. Null allows any file, for the CLI user. */
  readonly files: readonly string[] | null;
  /** Set if some of the files are read by ranges. */
  readonly http?: HttpAccess | undefined;
  readonly named?: readonly NamedValue[];
  readonly timeZone?: string | undefined;
  readonly hasDynamicPivot?: boolean | undefined;
  readonly maxRows?: number;
};

const toDuckValue = ({ type, value }: NamedValue): DuckDBValue => {
  if (value === null || type === 'text') return value;
  if (type === 'boolean') return value === 'true';
  if (type === 'integer') return BigInt(value);
  if (type === 'date') return new DuckDBDateValue(Date.parse(value) / 86_400_000);

  const [whole = '', fraction = ''] = value.split('.');
  return new DuckDBDecimalValue(BigInt(whole + fraction), 18 + fraction.length, fraction.length);
};

type Bindings = [values: string[] | Record<string, DuckDBValue>, types?: Record<string, DuckDBType>];

/** What the driver binds. Integers get a type, because it would take them for HUGEINT. */
const bindingsOf = ({ parameters, named = [] }: PreparedQuery): Bindings =>
  named.length === 0
    ? [[...parameters]]
    : [
        Object.fromEntries(named.map((each) => [each.name, toDuckValue(each)])),
        Object.fromEntries(named.filter(({ type }) => type === 'integer').map(({ name }) => [name, BIGINT])),
      ];

/** Gives a connection the query's zone and views, and confines it to the query's files and to `outputs`. */
const setUp = async (
  connection: DuckDBConnection,
  { timeZone, variables = {}, views, files, http }: PreparedQuery,
  outputs: readonly string[] = [],
): Promise<void> => {
  if (http) {
    await loadHttpfs(connection, http).catch((cause: unknown) => {
      throw new QueryError(messageOf(cause), { cause, fault: 'engine' });
    });
  }

  if (timeZone !== undefined) await connection.run(`SET TimeZone = ${quoteText(timeZone)}`);
  for (const [name, value] of Object.entries(variables))
    await connection.run(`SET VARIABLE ${quoteName(name)} = $1`, [value]);
  for (const view of views) await connection.run(view);
  if (files) await confineToFiles(connection, [...files, ...outputs]);
  else if (http) await confineToMachine(connection, http);
};

/** Runs a prepared query. It always yields at least one batch. */
export const runPreparedQuery = (
  connection: DuckDBConnection,
  query: PreparedQuery,
  signal: AbortSignal,
): AsyncGenerator<Batch> => limitRows(allRows(connection, query, signal), query.maxRows);

async function* allRows(
  connection: DuckDBConnection,
  query: PreparedQuery,
  signal: AbortSignal,
): AsyncGenerator<Omit<Batch, 'truncated'>> {
  await setUp(connection, query);
  signal.throwIfAborted();
  const [values, boundTypes] = bindingsOf(query);
  await using result = await openStream(connection, query.sql, values, boundTypes);
  const types = result.columnTypes();
  const columns = result.deduplicatedColumnNames().map((name, n) => {
    const type = types[n];
    return { name, type: type === undefined ? 'unknown' : typeName(type) };
  });
  for (let first = true; ; first = false) {
    const chunk = await result.fetchChunk();
    signal.throwIfAborted();
    if (!chunk || chunk.rowCount === 0) {
      if (first) yield { columns, rows: [] };
      return;
    }
    yield { columns, rows: rowsOf(chunk, columns.length) };
  }
}

/** Writes a prepared query's result to a file, and returns the number of rows. */
export const copyPreparedQuery = async (
  connection: DuckDBConnection,
  query: PreparedQuery,
  { file, format, isTemporary = false, hasExactSums, rowLimit }: CopyTarget,
  signal: AbortSignal,
): Promise<number> => {
  // CREATE … AS accepts the query with any trailing comment or semicolon. A view cannot have parameters or
  // columns that depend on the data, so such a query uses a table, which must keep the rows' order.
  const needsTable = query.parameters.length > 0 || query.named?.length || query.hasDynamicPivot;
  if (needsTable || rowLimit !== undefined) await connection.run('SET preserve_insertion_order = true');
  await setUp(connection, query, [file]);
  signal.throwIfAborted();

  const [values, types] = bindingsOf(query);
  await connection.run(`CREATE TEMP ${needsTable ? 'TABLE' : 'VIEW'} answer AS ${query.sql}`, values, types);

  const select = await exportProjection(connection, 'answer', format, hasExactSums);
  const limit = rowLimit === undefined ? '' : ` LIMIT ${rowLimit}`;
  const options = isTemporary && format === 'parquet' ? fastParquet : copyFormats[format];
  const result = await connection.run(
    `COPY (${select}${limit}) TO ${quoteText(file)} (${options}, USE_TMP_FILE false)`,
  );
  return Number((await result.getRows())[0]?.[0] ?? 0);
};

const fastParquet =
  'FORMAT parquet, COMPRESSION snappy, DICTIONARY_SIZE_LIMIT 1024, WRITE_BLOOM_FILTER false';

const copyFormats = {
  parquet: 'FORMAT parquet, COMPRESSION zstd',
  // RFC 4180 requires CRLF line endings, which DuckDB does not write, but all CSV parsers accept LF.
  csv: "FORMAT csv, HEADER true, NULLSTR ''",
  ndjson: 'FORMAT json',
} as const;
