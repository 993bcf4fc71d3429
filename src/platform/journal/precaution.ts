// As a precaution, reconciliation marks the database as missing changes that the object store has ("behind"). The mark
// blocks deletions and raises an alert. If nothing is missing, as after a clean failover, the command silences the
// alert by holding an advisory lock, which is released if the command fails or dies.

import type { Pool } from 'pg';
import { addressOf, openPool } from '../postgres/pool.ts';
import type { Store } from '../store/store.ts';
import { isBehind, markBehind } from './state.ts';

const [lockClass, lockId] = [5_278, 108];

/**
 * SQL for the alert that the database is behind the object store: `value` is 1 to alert, otherwise 0. The advisory lock
 * that `markReconciling` holds delays the alert by up to 15 minutes.
 */
export const behindAlarmSql = `
  SELECT (behind_since IS NOT NULL AND (behind_since < now() - interval '15 minutes' OR NOT EXISTS (
    SELECT FROM pg_locks JOIN pg_database ON pg_database.oid = database
    WHERE locktype = 'advisory' AND classid = ${lockClass} AND objid = ${lockId} AND objsubid = 2
      AND datname = current_database())))::int AS value
  FROM recovery_state`;

/**
 * Marks the database as behind the object store, which blocks deletions during reconciliation. If the database is in
 * fact up to date, also silences the resulting alert until the returned object is disposed of, for at most 15 minutes.
 */
export const markReconciling = async (stores: {
  readonly db: Pool;
  readonly store: Store;
}): Promise<AsyncDisposable> => {
  await using held = new AsyncDisposableStack();
  if (!(await isBehind(stores, 'all').catch(() => true))) {
    // Hold the lock on a separate connection: the command's pool may have only two connections, and cannot spare one.
    const session = openPool({ url: addressOf(stores.db), min: 1, max: 1, name: 'lastro reconcile' });
    held.defer(() => session.end());
    await session.query('SELECT pg_advisory_lock_shared($1, $2)', [lockClass, lockId]);
  }

  await markBehind(stores.db);
  return held.move();
};
