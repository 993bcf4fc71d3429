import type { Pool } from 'pg';
import type { Config } from '../platform/config.ts';
import { ExpectedError } from '../platform/errors.ts';
import { runLease } from '../platform/jobs/run-lease.ts';
import { type RunOrigin, runUnderLease } from '../platform/jobs/runs.ts';
import { awaitsReconciliation } from '../platform/journal/state.ts';
import { parseLsn } from '../platform/postgres/lsn.ts';
import { addressOf, transaction } from '../platform/postgres/pool.ts';
import type { Store } from '../platform/store/store.ts';
import { type BaseBackup, hasAllVolumes, leadsTo, listBaseBackups, takeBaseBackup } from './base-backup.ts';
import { readHomeFiles } from './home-files.ts';
import { backupRun } from './jobs.ts';
import { unbrokenSegmentsAfter } from './restore-plan.ts';
import { removeExpired } from './retention.ts';
import { identifyServer, readBackupRole } from './server.ts';
import { isSegmentStored, listWal, type WalArchive } from './wal/archive.ts';
import type { WalStart } from './wal/receiver.ts';
import { parseHistory, segmentOf } from './wal/segments.ts';

export type BackupDeps = {
  readonly pool: Pool;
  readonly store: Store;
  readonly config: Pick<Config, 'LASTRO_HOME' | 'DATABASE_URL' | 'BACKUP_KEEP_DAYS'>;
  readonly signal?: AbortSignal;
  readonly origin?: RunOrigin;
};

/** A restored database has the lease of the backup that it came from, which nobody will release. */
const releaseInheritedLease = async (pool: Pool): Promise<void> => {
  const { system, timeline } = await identifyServer(pool);
  await pool.query(
    `UPDATE leases SET holder = NULL, expires_at = clock_timestamp()
     WHERE name = $1 AND holder IS NOT NULL AND acquired_at < (SELECT min(inicio) FROM epocas WHERE servidor = $2)`,
    [runLease(backupRun.name, 'database'), `${system}/${timeline}`],
  );
};

/**
 * Takes a base backup and removes expired ones, under a lease, and records the job's progress and result.
 * @throws LeaseHeldError if another backup is in progress
 */
export const runBackup = async ({ pool, store, config, signal, origin }: BackupDeps): Promise<BaseBackup> => {
  await releaseInheritedLease(pool);
  return runUnderLease(
    { pool, clock: () => new Date(), signal },
    {
      kind: backupRun.name,
      subject: 'database',
      source: store.url,
      input: {},
      origin,
    },
    async ({ signal: ending, progress, finish }) => {
      const backup = await takeBaseBackup(
        {
          url: addressOf(pool),
          db: pool,
          store,
          homeFiles: config.DATABASE_URL === undefined ? await readHomeFiles(config.LASTRO_HOME) : undefined,
        },
        { signal: ending, progress: (bytes) => progress({ done: bytes, unit: 'bytes' }) },
      );
      const since = new Date(Date.parse(backup.finishedAt) - config.BACKUP_KEEP_DAYS * 86_400_000);
      const removed = (await awaitsReconciliation(pool))
        ? { backups: 0, segments: 0 }
        : await removeExpired(store, backup.system, since);
      await transaction(pool, (tx) =>
        finish(tx, { counts: { bytes: backup.bytes, removed }, details: { system: backup.system } }),
      );
      return backup;
    },
  );
};

/** @throws ExpectedError if the session's role may not take backups */
export const requireBackupRole = async (pool: Pool): Promise<void> => {
  const { role, mayBackUp } = await readBackupRole(pool);
  if (!mayBackUp)
    throw new ExpectedError(
      `the database role ${role} may not take backups, because it lacks REPLICATION. Set DATABASE_URL to the owner's role, as docs/operations/processes.md does for \`lastro backup\``,
      1,
    );
};

/** Whether the store has a base backup and all WAL from it to the position `from`, so that the present can be restored. */
export const isCovered = async ({ archive, timeline, from: present }: WalStart): Promise<boolean> => {
  const { store, system, segmentBytes } = archive;
  const stored = await listWal(archive);
  const history = parseHistory(stored.histories.get(timeline)?.text ?? '');
  const backup = (await listBaseBackups(store, system)).findLast((each) => leadsTo(each, timeline, history));
  if (!backup || (timeline > 1 && history.length === 0) || !(await hasAllVolumes(store, backup)))
    return false;
  const current = { timeline, number: segmentOf(present, segmentBytes) };
  const wal = { ...stored, segments: [...stored.segments, current] };
  if (unbrokenSegmentsAfter({ wal, timeline, history }, backup).missing) return false;
  if (present % BigInt(segmentBytes) === 0n || present <= parseLsn(backup.endLsn)) return true;
  return isSegmentStored(archive, current);
};

/**
 * Whether the newest backup is older than the retention period. Without a newer backup, no WAL could ever be
 * removed.
 */
export const isBackupDue = async (
  { store, system }: Pick<WalArchive, 'store' | 'system'>,
  keepDays: number,
): Promise<boolean> => {
  const newest = (await listBaseBackups(store, system)).at(-1);
  return newest !== undefined && Date.now() - Date.parse(newest.finishedAt) > keepDays * 86_400_000;
};
