import { setTimeout as sleep } from 'node:timers/promises';
import type { Db } from './pool.ts';

/**
 * Name of the WAL receiver and its replication slot. The slot retains WAL that is not stored yet, up to a
 * limit.
 */
export const receiverName = 'lastro_wal';

export const hasWalReceiver = async (db: Db): Promise<boolean> =>
  (await db.query('SELECT FROM pg_replication_slots WHERE slot_name = $1', [receiverName])).rowCount === 1;

/**
 * Whether all commits so far are in the backup store, waiting up to `timeoutMs` for the receiver. Also true
 * if WAL streaming is not set up. Call it before an irreversible step.
 */
export const isWalCopied = async (db: Db, timeoutMs = 5_000): Promise<boolean> => {
  const { rows } = await db.query<{ lsn: string }>(
    'SELECT pg_current_wal_flush_lsn()::text AS lsn FROM pg_replication_slots WHERE slot_name = $1',
    [receiverName],
  );
  const upTo = rows[0]?.lsn;
  if (upTo === undefined) return true;
  for (const end = performance.now() + timeoutMs; ; await sleep(20)) {
    const { rowCount } = await db.query(
      'SELECT FROM pg_replication_slots WHERE slot_name = $1 AND restart_lsn >= $2::pg_lsn',
      [receiverName, upTo],
    );
    if (rowCount === 1) return true;
    if (performance.now() > end) return false;
  }
};
