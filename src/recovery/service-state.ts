import type { Pool } from 'pg';
import { type Db, transaction } from '../platform/postgres/pool.ts';
import { receiverName } from '../platform/postgres/wal-copy.ts';
import { codeOf } from '../shared/errors.ts';

/** What `lastro backup` reports about itself. `error` says why the WAL is not being stored. */
export type ServiceReport = { readonly store: string | null; readonly error: string | null };

export type ServiceState = ServiceReport & {
  /** Whether a `lastro backup` process is connected, even if it cannot store anything. */
  readonly isRunning: boolean;
  /** True if this server took over from a backed-up primary, and `lastro backup` has not streamed its WAL yet. */
  readonly isMissing: boolean;
};

const hasSlotSql = `EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = '${receiverName}')`;

export const saveServiceReport = async (db: Db, { store, error }: ServiceReport): Promise<void> => {
  await db.query(
    `UPDATE backup_service SET seen_at = now(), store = $1, error = $2,
       missing_since = CASE WHEN NOT ${hasSlotSql} THEN missing_since END`,
    [store, error],
  );
};

export const readServiceState = async (db: Db): Promise<ServiceState> => {
  const { rows } = await db.query<ServiceState>(
    `SELECT store, error, missing_since IS NOT NULL AS "isMissing",
       EXISTS (SELECT FROM pg_stat_activity
               WHERE application_name = 'lastro-probe backup' AND datname = current_database()) AS "isRunning"
     FROM backup_service`,
  );
  return rows[0] ?? { store: null, error: null, isRunning: false, isMissing: false };
};

/**
 * After a failover, records that the new primary is not being backed up, which fires the alert `OrdersNotCopied`. Does
 * so only if `lastro backup` was in use: either commits are set to wait for it (`waits`), or it ran during the previous
 * region's last active day.
 */
export const recordMissingCopy = async (pool: Pool, { waits }: { waits: boolean }): Promise<void> => {
  try {
    await transaction(pool, async (tx) => {
      await tx.query('SET LOCAL synchronous_commit = local');
      await tx.query(
        `UPDATE backup_service SET missing_since = now(), error = NULL
         WHERE missing_since IS NULL AND NOT ${hasSlotSql}
           AND ($1 OR seen_at > (SELECT renewed_at - interval '1 day' FROM active_region))`,
        [waits],
      );
    });
  } catch (error) {
    // The table or its grant may be missing before a schema upgrade. Do not throw: the caller has yet to turn off
    // synchronous replication to `lastro backup`, and commits hang until it does.
    if (!['42P01', '42501'].includes(codeOf(error))) throw error;
  }
};

/** Fires the alert `BackupLost`. */
export const recordLoss = (db: Db): Promise<unknown> =>
  db.query('UPDATE recovery_state SET backup_lost_at = clock_timestamp() WHERE backup_lost_at IS NULL');

/** Resolves the alert `BackupLost`. */
export const clearLoss = (db: Db): Promise<unknown> =>
  db.query('UPDATE recovery_state SET backup_lost_at = NULL WHERE backup_lost_at IS NOT NULL');
