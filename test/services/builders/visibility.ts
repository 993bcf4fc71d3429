import type pg from 'pg';
import { eventually } from './desk.ts';

/**
 * Waits until all transactions that are open now have ended. This includes other databases on the same
 * server, such as those of parallel tests.
 */
export const transactionsOver = async (pool: pg.Pool): Promise<void> => {
  const { rows } = await pool.query<{ xid: string }>('SELECT pg_current_xact_id()::text AS xid');
  await eventually('the end of transactions that were open', async () => {
    const { rows: found } = await pool.query<{ over: boolean }>(
      'SELECT pg_snapshot_xmin(pg_current_snapshot()) > $1::text::xid8 AS over',
      [rows[0]?.xid],
    );
    return found[0]?.over || undefined;
  });
};
