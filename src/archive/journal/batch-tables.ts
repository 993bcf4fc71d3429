import type { Db } from '../../platform/postgres/pool.ts';
import { deskSource } from './batches.ts';
import { tableOf } from './runs.ts';

/**
 * The DynamoDB tables that a batch was first and last archived from. They differ once an archive run has
 * found one of the batch's orders in a copy of the first table.
 */
export type BatchTables = { readonly first: string; readonly last: string };

/** Returns the DynamoDB tables that each verified batch was first and last archived from, by batch id. */
export const batchTables = async (db: Db): Promise<Map<string, BatchTables>> => {
  // `reopenRemoval` overwrites the batch's `source` column, so the original table name is taken from the
  // batch's ledger interval, whose `source` is that table followed by the area.
  const { rows } = await db.query<BatchTables & { batchId: string }>(
    `SELECT b.batch_id AS "batchId", split_part(i.source, ' ', 1) AS first, b.source AS last
     FROM archive_batches b JOIN intervals i ON i.id = b.interval_id WHERE b.state IN ('verified', 'finished') AND b.source <> $1`,
    [deskSource],
  );
  return new Map(
    rows.map(({ batchId, first, last }) => [batchId, { first: tableOf(first), last: tableOf(last) }]),
  );
};
