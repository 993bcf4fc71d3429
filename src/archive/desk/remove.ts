import { type Tx, transaction } from '../../platform/postgres/pool.ts';
import { publicJwks } from '../../platform/security/signing-keys.ts';
import { type Batch, finishBatch } from '../journal/batches.ts';
import { receiptsOf } from '../journal/receipts.ts';
import type { ArchiveRun } from '../journal/runs.ts';
import type { ArchiveDeps, OrderStore } from '../writing/dependencies.ts';
import { requireStatement, VerificationError } from '../writing/verify.ts';
import { type CopyLocation, copySql, locationsSql } from './copy.ts';
import { isIdleSql } from './due.ts';
import { verifyCopies } from './write.ts';

/** Removes the bodies of the orders that still equal their verified copies. */
const removeUnchanged = async (
  orderStore: OrderStore,
  tx: Tx,
  batchId: string,
  copies: readonly CopyLocation[],
  at: Date,
): Promise<void> => {
  // FOR UPDATE also keeps out new rows that refer to these orders. An order that somebody has locked is changing.
  const locked = await tx.query<{ id: string }>(
    'SELECT envelope_id AS id FROM envelopes WHERE envelope_id = ANY ($1) FOR UPDATE SKIP LOCKED',
    [copies.map(({ orderKey }) => orderKey)],
  );
  const { rows } = await tx.query<{ id: string }>(
    `UPDATE archived_copies c SET archived_at = $3
     WHERE envelope_id = ANY ($2) AND batch_id = $1 AND archived_at IS NULL
       AND (SELECT version_hash FROM archive_receipts r WHERE (r.batch_id, r.position) = (c.batch_id, c.position)) = (
         SELECT sha256(convert_to(${copySql}, 'UTF8')) FROM order_states e WHERE e.envelope_id = c.envelope_id AND ${isIdleSql})
     RETURNING envelope_id AS id`,
    [batchId, locked.rows.map(({ id }) => id), at],
  );

  await orderStore.removeBodies(
    tx,
    rows.map(({ id }) => id),
  );
};

export type Removed = { readonly removed: number; readonly changed: number };

/** Records each receipt's outcome, and deletes the keys of the copies whose orders have kept their bodies. */
const recordOutcomes = async (tx: Tx, batchId: string): Promise<Removed> => {
  const { rows } = await tx.query<Removed>(
    `WITH settled AS (
       UPDATE archive_receipts r SET outcome_at = clock_timestamp(), outcome = CASE WHEN EXISTS (
           SELECT FROM archived_orders c WHERE c.envelope_id = r.ordem_id COLLATE "C" AND c.batch_id = r.batch_id
         ) THEN 'removed' ELSE 'changed' END
       WHERE batch_id = $1 AND outcome = 'pending' RETURNING ordem_id, outcome
     ), dropped AS (
       DELETE FROM archived_copies
       WHERE envelope_id = ANY (ARRAY(SELECT ordem_id COLLATE "C" FROM settled)) AND batch_id = $1 AND archived_at IS NULL
     )
     SELECT count(*) FILTER (WHERE outcome = 'removed')::int AS removed, count(*) FILTER (WHERE outcome = 'changed')::int AS changed
     FROM settled`,
    [batchId],
  );
  return rows[0] as Removed;
};

/**
 * Checks a batch's signed root and its file, with the keys that the database holds, and then removes the bodies of its
 * unchanged orders in one transaction. The other orders stay whole, and are archived again when they are due.
 * @throws VerificationError, after leaving all of the batch's orders whole
 */
export const removeDeskBatch = async (
  { pool, orderStore, lake, keys, clock, failpoint }: ArchiveDeps,
  { fence }: ArchiveRun,
  batch: Batch,
): Promise<Removed> => {
  const { batchId } = batch;
  const finish = (verified: readonly CopyLocation[]): Promise<Removed> =>
    transaction(pool, async (tx) => {
      // Runs for different DynamoDB tables hold different leases, and may both have found this batch.
      await tx.query('SELECT FROM archive_batches WHERE batch_id = $1 FOR NO KEY UPDATE', [batchId]);
      await removeUnchanged(orderStore, tx, batchId, verified, clock());

      const outcomes = await recordOutcomes(tx, batchId);
      await finishBatch(tx, fence, batchId);
      await failpoint?.('desk-during-remove');
      return outcomes;
    });

  const receipts = await receiptsOf(pool, batchId);
  const { rows: copies } = await pool.query<CopyLocation>(
    `${locationsSql} WHERE c.envelope_id = ANY ($2) AND batch_id = $1`,
    [batchId, receipts.ids],
  );
  try {
    await verifyCopies(lake.store, batchId, copies);
    await requireStatement({ lake, jwks: publicJwks(keys) }, batch, receipts);
  } catch (error) {
    if (error instanceof VerificationError) await finish([]);
    throw error;
  }
  await failpoint?.('desk-before-remove');

  const outcomes = await finish(copies);
  await failpoint?.('desk-after-remove');
  return outcomes;
};
