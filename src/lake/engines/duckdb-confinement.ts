import type { DuckDBConnection } from '@duckdb/node-api';
import { quoteText } from '../../platform/duckdb/session.ts';
import { streamOrderSetting } from '../../platform/duckdb/stream.ts';

/**
 * Restricts the connection's DuckDB to these files, for both reads and writes. It also blocks extension
 * loading and locks the settings, including the memory and disk limits. Files are allowed individually
 * because DuckDB has no read-only directories.
 *
 * This is only the second line of defence: `COPY … TO` can still overwrite the allowed files, and
 * `CALL enable_logging(storage = 'file')` can crash the process. `parseStatement` rejects both.
 */
export const confineToFiles = async (
  connection: DuckDBConnection,
  files: readonly string[],
): Promise<void> => {
  await connection.run(`SET allowed_paths = [${files.map(quoteText).join(', ')}]`);
  await connection.run('SET enable_external_access = false');
  await connection.run(`SET allowed_configs = [${quoteText(streamOrderSetting)}]`);
  await connection.run('SET lock_configuration = true');
};
