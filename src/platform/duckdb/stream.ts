import type { DuckDBConnection, DuckDBResult } from '@duckdb/node-api';

/** The setting that `openStream` changes, which a locked configuration must therefore allow. */
export const streamOrderSetting = 'preserve_insertion_order';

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

  const opened = cleanup.move();
  return Object.assign(result, { [Symbol.asyncDispose]: () => opened.disposeAsync() });
};
