import type { DuckDBConnection } from '@duckdb/node-api';
import { isDuckDbError, QueryError, rowsOf, typeName } from '../../lake/lake.ts';
import { openStream } from '../../platform/duckdb/stream.ts';
import { messageOf } from '../../shared/errors.ts';
import type { Query } from './run-checks.ts';

/**
 * Creates a query function over a DuckDB session's uncommitted views and temporary tables. Results are first
 * materialised in a table that can spill to disk, so that a query fails before it yields any row.
 */
export const sessionQuery = (connection: DuckDBConnection): Query =>
  async function* (sql) {
    await connection
      .run(`CREATE OR REPLACE TEMP TABLE lastro_check_rows AS ${sql}`)
      .catch((error: unknown) => {
        if (!isDuckDbError(error)) throw error;

        const message = messageOf(error);
        const fault = /^(out of memory|io|internal|fatal) error/i.test(message) ? 'engine' : 'query';
        throw new QueryError(message, { cause: error, fault });
      });
    await using result = await openStream(connection, 'SELECT * FROM lastro_check_rows');
    const types = result.columnTypes();
    const columns = result.deduplicatedColumnNames().map((name, n) => {
      const type = types[n];
      return { name, type: type === undefined ? 'unknown' : typeName(type) };
    });
    yield { columns, rows: [], truncated: false };
    for (;;) {
      const chunk = await result.fetchChunk();
      if (!chunk || chunk.rowCount === 0) return;
      yield { columns, rows: rowsOf(chunk, columns.length), truncated: false };
    }
  };
