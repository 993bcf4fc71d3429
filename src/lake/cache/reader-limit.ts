import type { DuckDBConnection } from '@duckdb/node-api';
import { unlessAborted } from '../../platform/concurrency.ts';

/**
 * A running statement occupies a thread of Node's pool, and the range server needs one for files and DNS. If statements
 * that wait for the server took them all, the process would deadlock.
 */
export const maxRangeReaders = (Number(process.env['UV_THREADPOOL_SIZE']) || 4) - 1;

const turns = new Set<{ readonly connection: DuckDBConnection; readonly ended: Promise<void> }>();

const hasRoomFor = (connection: DuckDBConnection): boolean =>
  new Set([connection, ...turns.values().map((turn) => turn.connection)]).size <= maxRangeReaders;

/** Waits until this connection may read ranges. Call the returned function when it has finished. */
export const admitReader = async (
  connection: DuckDBConnection,
  signal: AbortSignal | undefined,
): Promise<() => void> => {
  while (!hasRoomFor(connection)) {
    await unlessAborted(Promise.race(turns.values().map(({ ended }) => ended)), signal);
  }

  const { promise: ended, resolve } = Promise.withResolvers<void>();
  const turn = { connection, ended };
  turns.add(turn);
  return () => {
    turns.delete(turn);
    resolve();
  };
};
