import { allRows, type RowObject, withoutOptimizers } from '../../platform/duckdb/session.ts';
import type { RewriteDeps } from '../maintenance/compact.ts';

/** DuckDB assumes that a key range is selective, and would build the join's hash table from the table instead of the keys. */
export const joinToKeys = ({ session: { connection } }: RewriteDeps, sql: string): Promise<RowObject[]> =>
  withoutOptimizers(connection, ['build_side_probe_side', 'join_order'], () => allRows(connection, sql));
