import type { Db } from './pool.ts';

/** Max rows per statement, so that a large table is cleaned in many short transactions. */
export const batch = 1_000;

/** Repeats a DELETE of at most `batch` rows until none are left. Returns the number of rows removed. */
export const removeBatches = async (db: Db, sql: string, ...values: unknown[]): Promise<number> => {
  let removed = 0;
  for (;;) {
    const { rowCount } = await db.query(sql, values);
    removed += rowCount ?? 0;
    if ((rowCount ?? 0) < batch) return removed;
  }
};
