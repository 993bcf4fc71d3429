import type { Lake } from '../../lake/lake.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import type { Store } from '../../platform/store/store.ts';
import { deskSource } from '../journal/batches.ts';
import { copiesKey, deskFolder } from './copy.ts';

/**
 * Deletes each file whose orders have all been deleted, once no backup of the database can still refer to it. Its
 * signed root stays.
 */
export const deleteErasedFiles = async (db: Db, { store, recovery }: Lake, now: Date): Promise<void> => {
  const { rows } = await db.query<{ batchId: string }>(
    `SELECT batch_id AS "batchId" FROM archive_batches b WHERE source = $1 AND files <> '{}' AND NOT EXISTS (
       SELECT FROM archive_receipts r WHERE r.batch_id = b.batch_id AND (outcome <> 'erased' OR outcome_at > $2) OFFSET 0)`,
    [deskSource, new Date(now.getTime() - (recovery?.windowMs ?? 0))],
  );

  for (const { batchId } of rows) {
    await store.remove(copiesKey(batchId));
    await db.query(`UPDATE archive_batches SET files = '{}' WHERE batch_id = $1`, [batchId]);
  }
};

/** Describes the files that archived desk orders need, and that the object store lacks or has in another size. */
export const missingDeskFiles = async (db: Db, store: Store): Promise<string[]> => {
  const { rows } = await db.query<{ batchId: string; bytes: number; orders: number }>(
    `SELECT batch_id AS "batchId", bytes::float8 AS bytes, c.orders
     FROM (SELECT batch_id, count(*)::int AS orders FROM archived_orders GROUP BY batch_id) c JOIN archive_batches USING (batch_id)
     ORDER BY batch_id`,
  );
  if (rows.length === 0) return [];

  const sizes = new Map(
    await Array.fromAsync(store.list(deskFolder), ({ key, size }) => [key, size] as const),
  );
  return rows
    .filter(({ batchId, bytes }) => sizes.get(copiesKey(batchId)) !== bytes)
    .map(
      ({ batchId, orders }) =>
        `${copiesKey(batchId)} is missing or damaged, and has the evidence of ${orders} archived desk orders`,
    );
};
