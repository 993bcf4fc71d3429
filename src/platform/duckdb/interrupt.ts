import type { DuckDBConnection } from '@duckdb/node-api';

/**
 * Interrupts the connection's query when the signal aborts. Call the returned function when the work is done.
 * DuckDB ignores an interrupt that arrives between statements, so it is repeated until then.
 */
export const interruptOn = (signal: AbortSignal, connection: DuckDBConnection): (() => void) => {
  let repeat: NodeJS.Timeout | undefined;
  const interrupt = (): void => {
    connection.interrupt();
    repeat ??= setInterval(() => connection.interrupt(), 50);
  };
  if (signal.aborted) interrupt();
  signal.addEventListener('abort', interrupt, { once: true });
  return () => {
    clearInterval(repeat);
    signal.removeEventListener('abort', interrupt);
  };
};
