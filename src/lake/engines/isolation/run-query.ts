import type { DuckDBConnection } from '@duckdb/node-api';
import { confineToFiles } from '../duckdb-confinement.ts';
import { rowsOf, typeName } from '../duckdb-values.ts';
import { type Batch, limitRows, QueryError } from '../engine.ts';

/** A validated and planned query, which needs only a DuckDB connection to run. */
export type PreparedQuery = {
  readonly sql: string;
  readonly parameters: readonly string[];
  /** Statements that create the views that the query refers to. */
  readonly views: readonly string[];
  /** The only files that the query may open. Null allows any file, for the CLI user. */
  readonly files: readonly string[] | null;
  readonly maxRows: number;
};

/** Runs a prepared query. It always yields at least one batch. */
export const runPreparedQuery = (
  connection: DuckDBConnection,
  query: PreparedQuery,
  signal: AbortSignal,
): AsyncGenerator<Batch> => limitRows(allRows(connection, query, signal), query.maxRows);

async function* allRows(
  connection: DuckDBConnection,
  { sql, parameters, views, files }: PreparedQuery,
  signal: AbortSignal,
): AsyncGenerator<Omit<Batch, 'truncated'>> {
  for (const view of views) await connection.run(view);
  if (files) await confineToFiles(connection, files);
  signal.throwIfAborted();
  await connection.run('BEGIN');
  const result = await connection.stream(sql, [...parameters]);
  const types = result.columnTypes();
  const columns = result.deduplicatedColumnNames().map((name, n) => {
    const type = types[n];
    return { name, type: type === undefined ? 'unknown' : typeName(type) };
  });
  for (let first = true; ; first = false) {
    const chunk = await result.fetchChunk();
    signal.throwIfAborted();
    if (!chunk || chunk.rowCount === 0) {
      await assertWhole(connection, { sql, parameters }, signal);
      if (first) yield { columns, rows: [] };
      return;
    }
    yield { columns, rows: rowsOf(chunk, columns.length) };
  }
}

/**
 * Throws if the stream ended because the query failed. `fetchChunk` of @duckdb/node-api 1.5.6 returns an
 * empty chunk for both failure and completion (its binding drops `duckdb_result_error`), but a failure also
 * aborts the enclosing transaction, which is detectable. To recover the error message, the query is rerun
 * into a temporary table that can spill to disk.
 */
const assertWhole = async (
  connection: DuckDBConnection,
  { sql, parameters }: Pick<PreparedQuery, 'sql' | 'parameters'>,
  signal: AbortSignal,
): Promise<void> => {
  try {
    await connection.run('SELECT 1');
    return;
  } catch {
    signal.throwIfAborted();
  }
  await connection.run('ROLLBACK');
  await connection.run(`CREATE TEMP TABLE again AS ${sql}`, [...parameters]);
  throw new QueryError(
    'the query stopped before all rows were read, and the error could not be reproduced; run it again',
    { fault: 'engine' },
  );
};
