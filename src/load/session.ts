import type { DuckDBConnection } from '@duckdb/node-api';
import { interruptOn } from '../platform/duckdb/interrupt.ts';
import { type DuckSession, openDuckDb } from '../platform/duckdb/session.ts';
import type { LoadDeps } from './request.ts';

/**
 * Opens a DuckDB session whose statements, on any connection, are interrupted by the signal and report their
 * progress.
 */
export const openLoadSession = async (
  { lake, workFolder }: LoadDeps,
  signal: AbortSignal,
  onPercent: (percent: number) => void,
): Promise<DuckSession> => {
  const session = await openDuckDb({ ...lake.limits, temporaryParent: workFolder });
  const watched = new Map<DuckDBConnection, () => void>();
  const watch = async (connection: DuckDBConnection): Promise<DuckDBConnection> => {
    await connection.run('SET enable_progress_bar = true; SET enable_progress_bar_print = false');
    watched.set(connection, interruptOn(signal, connection));
    const closeSync = connection.closeSync.bind(connection);
    connection.closeSync = () => {
      watched.get(connection)?.();
      watched.delete(connection);
      closeSync();
    };
    return connection;
  };
  await watch(session.connection);
  const timer = setInterval(() => {
    const percent = Math.max(...watched.keys().map(({ progress }) => progress.percentage));
    if (percent > 0) onPercent(percent);
  }, 200);
  const close = (): Promise<void> => {
    clearInterval(timer);
    return session.close();
  };
  return {
    ...session,
    connect: async () => watch(await session.connect()),
    close,
    [Symbol.asyncDispose]: close,
  };
};
