import type { DuckDBConnection } from '@duckdb/node-api';
import { openStream } from '../../duckdb/stream.ts';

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

/** Streams the values of a query's single text column, a few thousand at a time. */
export async function* rowTexts(
  { connection, signal }: Pick<OutputFile, 'connection' | 'signal'>,
  sql: string,
): AsyncGenerator<string[]> {
  await using result = await openStream(connection, sql);
  for await (const chunk of result) {
    signal.throwIfAborted();
    yield chunk.getColumnValues(0).map(String);
  }
  signal.throwIfAborted();
}
