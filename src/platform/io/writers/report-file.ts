import type { DuckDBConnection } from '@duckdb/node-api';
import { openStream } from '../../duckdb/versions.ts';

export type OutputColumn = {
  readonly name: string;
  readonly title: string;
  readonly type: 'text' | 'integer' | 'timestamp' | 'json' | 'list' | 'flat';
  /** True for a column of prose, which wraps within its cell in an XLSX file. */
  readonly wraps?: boolean;
  /** What a text is in an XLSX file, if Excel can hold it unchanged. */
  readonly cell?: 'number' | 'money' | 'float' | 'date' | 'datetime' | 'boolean';
  /** How an XLSX file shows a number. By default Excel shows twelve digits or more as a power of ten. */
  readonly shows?: 'cents' | 'whole';
  /** The column's width in an XLSX file, in characters. */
  readonly width?: number;
};

/** Options of the CSV and JSON writers. */
export type TextOptions = {
  readonly separator?: string | undefined;
  readonly bom?: boolean | undefined;
  readonly timeZone?: string | undefined;
};

/** The input of a format writer: the rows to write and the target path. */
export type OutputFile = {
  readonly connection: DuckDBConnection;
  /** A FROM clause that gives the report's rows in output order. */
  readonly rows: string;
  readonly columns: readonly OutputColumn[];
  readonly expectedRows: number;
  readonly path: string;
  readonly signal: AbortSignal;
  /** Progress callback, called with the number of rows written so far. */
  readonly progress: (rows: number) => void;
};

/**
 * Streams the values of a query's single text column, a few thousand at a time.
 * For a sorted query, the connection must keep streams in order; see `keepStreamsInOrder`.
 *
 * In @duckdb/node-api 1.5.6 a stream that fails looks like one that ended. The query therefore runs in a
 * transaction, which a failure aborts detectably.
 */
export async function* rowTexts(
  { connection, signal }: Pick<OutputFile, 'connection' | 'signal'>,
  sql: string,
): AsyncGenerator<string[]> {
  await connection.run('BEGIN');
  try {
    using result = await openStream(connection, sql);
    for (;;) {
      const chunk = await result.fetchChunk();
      signal.throwIfAborted();
      if (!chunk || chunk.rowCount === 0) break;
      yield chunk.getColumnValues(0).map(String);
    }
    await connection.run('SELECT 1').catch((cause: unknown) => {
      signal.throwIfAborted();
      throw new Error('could not read all rows of the report', { cause });
    });
  } finally {
    await connection.run('ROLLBACK').catch(() => {});
  }
}
