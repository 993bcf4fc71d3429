import type { DuckDBConnection, DuckDBResult } from '@duckdb/node-api';

/** The setting that `openStream` changes, which a locked configuration must therefore allow. */
export const streamOrderSetting = 'preserve_insertion_order';

/**
 * Ends a query that may still run, without blocking this thread. Closing its result would block until DuckDB's reads
 * are done, and those may wait for this thread to serve them a byte range.
 */
const stopQuery = async (connection: DuckDBConnection, result: DuckDBResult): Promise<void> => {
  connection.interrupt();
  try {
    while ((await result.fetchChunk())?.rowCount) {
      // Chunks that DuckDB has buffered may come before the interrupt's error.
    }
  } catch {
    // The error is the interrupt's, or one that the reader has already seen.
  }
};

/**
 * Starts a query whose rows are read in chunks, and keeps their order: DuckDB streams the chunks of an ORDER BY in any
 * order unless it preserves insertion order. Declare the result with `await using`, because a result that was not read
 * to its end blocks the connection until it is closed.
 */
export const openStream = async (
  connection: DuckDBConnection,
  ...query: Parameters<DuckDBConnection['stream']>
): Promise<DuckDBResult & AsyncDisposable> => {
  await using cleanup = new AsyncDisposableStack();

  await connection.run(`SET SESSION ${streamOrderSetting} = true`);
  cleanup.defer(async () => {
    // This fails only on a connection that is closed, interrupted or in a failed transaction. The query's error says more.
    await connection.run(`RESET SESSION ${streamOrderSetting}`).catch(() => {});
  });
  const result = cleanup.use(await connection.stream(...query));
  cleanup.defer(() => stopQuery(connection, result));

  const opened = cleanup.move();
  return Object.assign(result, { [Symbol.asyncDispose]: () => opened.disposeAsync() });
};
