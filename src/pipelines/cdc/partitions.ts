/** Detects the partitions that were attached, detached, truncated or dropped, whose rows the log does not report. */

import type { Db } from '../../platform/postgres/pool.ts';
import { defineNotice } from '../../shared/notice.ts';
import { parseTable, pgTable } from '../database/pg-table.ts';

export type Partition = {
  /** Changes when the partition is truncated or attached again, but not when it is renamed or written to. */
  readonly version: string;
  readonly isEmpty: boolean;
};

export const listPartitions = async (db: Db, table: string): Promise<Partition[]> => {
  const { rows } = await db.query<Partition>(
    `SELECT concat_ws(':', c.oid, c.relfilenode, i.xmin) AS version,
       coalesce(pg_relation_size(c.oid), 0) = 0 AS "isEmpty"
     FROM pg_partition_tree($1::regclass) t
     JOIN pg_class c ON c.oid = t.relid JOIN pg_inherits i ON i.inhrelid = t.relid
     WHERE t.level > 0 ORDER BY c.oid`,
    [pgTable(parseTable(table))],
  );
  return rows;
};

/**
 * Whether rows may have joined or left the table with a partition. A new partition that is still empty, such as next
 * month's, gets all its rows through the log.
 */
export const havePartitionsChanged = (current: readonly Partition[], known: readonly string[]): boolean => {
  const versions = new Set(current.map(({ version }) => version));
  const hasLeft = known.some((version) => !versions.has(version));
  const hasJoined = current.some(({ version, isEmpty }) => !isEmpty && !known.includes(version));

  return hasLeft || hasJoined;
};

export const partitionsChangedNotice = defineNotice({
  code: 'pipelines.partitions_changed',
  harmlessBecause: 'A run then compares silver with the table, and corrects silver or fails.',
  message: ({ table }: { table: string }) =>
    `the partitions of ${table} have changed, so silver is compared with the table`,
});
