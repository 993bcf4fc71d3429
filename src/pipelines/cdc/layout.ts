/** Changes to a table that PostgreSQL's log does not announce. */

import type { Db } from '../../platform/postgres/pool.ts';
import { defineNotice, type Notice } from '../../shared/notice.ts';
import { parseTable, pgTable } from '../database/pg-table.ts';
import type { SourceTable } from '../database/source-table.ts';

/**
 * Decides which of the log's columns are stored. The log names a column as it was when the row was written, so a name
 * that the table no longer has may be that of a withheld column.
 */
export const columnFilter = (
  { columns, withheld }: SourceTable,
  { declared, withheldBefore }: { declared: readonly string[]; withheldBefore: readonly string[] },
): ((column: string) => boolean) => {
  if (withheld.length === 0 && withheldBefore.length === 0) return () => true;

  const current = columns.map(({ name }) => name).filter((name) => !withheldBefore.includes(name));
  const kept = new Set([...current, ...declared]);
  return (column) => kept.has(column);
};

export const listPartitions = async (db: Db, table: string): Promise<string[]> => {
  const { rows } = await db.query<{ name: string }>(
    'SELECT relid::text AS name FROM pg_partition_tree($1::regclass) WHERE isleaf AND level > 0 ORDER BY 1',
    [pgTable(parseTable(table))],
  );
  return rows.map(({ name }) => name);
};

const partitionsLostNotice = defineNotice({
  code: 'pipelines.partitions_lost',
  harmlessBecause: 'The source sent no deletion of these rows, so silver keeps them.',
  message: ({ lost }: { lost: readonly string[] }) =>
    `partitions that the table no longer has: ${lost.join(', ')}; their rows stay in silver until pipeline backfill --remove-missing`,
});

export const lostPartitionsNotice = (
  current: readonly string[],
  before: readonly string[] = [],
): Notice | undefined => {
  const lost = before.filter((name) => !current.includes(name));
  if (lost.length === 0) return undefined;
  return partitionsLostNotice({ lost });
};
