import { setTimeout as sleep } from 'node:timers/promises';
import type { Db } from '../../platform/postgres/pool.ts';
import { type GaugeDeps, queriedGauge } from '../../platform/postgres/queried-gauge.ts';
import { receiverName } from './receiver.ts';

/** Registers the metrics of WAL replication. They are absent if `lastro backup` never ran. */
export const registerWalMetrics = (deps: GaugeDeps): void => {
  const ofReceiver = (value: string): string =>
    `SELECT (${value})::float8 AS value FROM pg_replication_slots WHERE slot_name = $1`;
  queriedGauge(
    deps,
    {
      name: 'lastro_wal_copied',
      help: '1 if orders are acknowledged only after their WAL is in the backup store, otherwise 0.',
    },
    ofReceiver(`(current_setting('synchronous_standby_names') = $1)::int`),
    receiverName,
  );
  queriedGauge(
    deps,
    {
      name: 'lastro_wal_behind_bytes',
      help: 'Bytes of WAL that are not yet in the backup store.',
    },
    ofReceiver('pg_wal_lsn_diff(pg_current_wal_flush_lsn(), restart_lsn)'),
    receiverName,
  );
  queriedGauge(
    deps,
    {
      name: 'lastro_backup_lost',
      help: '1 if stored backups have disappeared, until `lastro backup verify` passes.',
    },
    'SELECT (backup_lost_at IS NOT NULL)::int AS value FROM recovery_state',
  );
};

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
