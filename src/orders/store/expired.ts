import type { Db } from '../../platform/postgres/pool.ts';
import { expiredAmongSql } from '../retention.ts';

/** Deletes those of the orders that have expired, with their parties, people and evidence. */
export const removeOrders = async (
  { db }: { db: Db },
  keys: readonly string[],
  now: Date,
): Promise<number> => {
  const { rowCount } = await db.query(
    `DELETE FROM envelopes WHERE envelope_id = ANY (ARRAY(
       SELECT envelope_id FROM envelopes WHERE envelope_id = ANY (ARRAY(${expiredAmongSql('orders')})) FOR UPDATE SKIP LOCKED))`,
    [now, keys],
  );
  return rowCount ?? 0;
};

/** Deletes the evidence and signed papers of those of the orders that have expired, and returns how many rows. */
export const deleteExpiredEvidence = async (db: Db, keys: readonly string[], now: Date): Promise<number> => {
  let removed = 0;
  for (const table of ['evidencias', 'papeis_assinados']) {
    const sql = `DELETE FROM ${table} WHERE envelope_id = ANY (ARRAY(${expiredAmongSql('evidence')}))`;
    removed += (await db.query(sql, [now, keys])).rowCount ?? 0;
  }
  return removed;
};
