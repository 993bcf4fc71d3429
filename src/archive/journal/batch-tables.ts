import type { Db } from '../../platform/postgres/pool.ts';
import { tableOf } from './runs.ts';

/** The DynamoDB tables of a batch. They differ once a run has found one of its orders in a copy of the first table. */
export type BatchTables = { readonly first: string; readonly last: string };

/** The tables of all verified batches, by batch id. */
export const batchTables = async (db: Db): Promise<Map<string, BatchTables>> => {
  // `reopenRemoval` overwrites the batch's source. Its ledger window keeps the first one, followed by the area.
  const { rows } = await db.query<BatchTables & { batchId: string }>(
    `SELECT b.batch_id AS "batchId", split_part(i.source, ' ', 1) AS first, b.source AS last
     FROM archive_batches b JOIN intervals i ON i.id = b.interval_id WHERE b.state IN ('verified', 'finished')`,
  );
  return new Map(
    rows.map(({ batchId, first, last }) => [batchId, { first: tableOf(first), last: tableOf(last) }]),
  );
};
