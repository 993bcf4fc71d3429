import type { Pool } from 'pg';
import type { Config } from '../platform/config.ts';
import { ExpectedError } from '../platform/errors.ts';
import { runLease } from '../platform/jobs/run-lease.ts';
import { type LeasedRun, type RunOrigin, runUnderLease } from '../platform/jobs/runs.ts';
import { awaitsReconciliation } from '../platform/journal/state.ts';
import { parseLsn } from '../platform/postgres/lsn.ts';
import { addressOf, transaction } from '../platform/postgres/pool.ts';
import { configuredStoreUrl } from '../platform/store/configured-store.ts';
import type { Store } from '../platform/store/store.ts';
import {
  type BaseBackup,
  completeBaseBackup,
  hasAllVolumes,
  leadsTo,
  listBaseBackups,
  takeBaseBackup,
} from './base-backup.ts';
import type { Copied } from './files/copier.ts';
import { expireFiles } from './files/expiry.ts';
import { findStoreFolder, MissingStoreError } from './files/source.ts';
import { copyStore, readTables } from './files/with-base-backup.ts';
import { readHomeFiles } from './home-files.ts';
import { backupRun } from './jobs.ts';
import { unbrokenSegmentsAfter } from './restore-plan.ts';
import { removeExpired, removeFormerFiles } from './retention.ts';
import { identifyServer, readBackupRole } from './server.ts';
import { isSegmentStored, listWal, type WalArchive } from './wal/archive.ts';
import type { WalStart } from './wal/receiver.ts';
import { parseHistory, segmentOf } from './wal/segments.ts';

export type BackupDeps = {
  readonly pool: Pool;
  readonly store: Store;
  readonly config: Config;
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

export type TakenBackup = BaseBackup & {
  /** The new files of a folder store. Null if there is no folder to copy. */
  readonly copied: Copied | null;
};

/** Backs up the database and then the files, so that the copy has everything that the database refers to. */
const backUp = async ({ pool, store, config }: BackupDeps, run: LeasedRun): Promise<TakenBackup> => {
  const { signal } = run;
  const database = await takeBaseBackup(
    { url: addressOf(pool), db: pool, store },
    { signal, progress: (bytes) => run.progress({ done: bytes, unit: 'bytes' }) },
  );
  const { system } = database;
  const since = new Date(Date.parse(database.finishedAt) - config.BACKUP_KEEP_DAYS * 86_400_000);

  const complete = async (files: BaseBackup['files']): Promise<BaseBackup> => {
    const homeFiles = config.DATABASE_URL === undefined ? await readHomeFiles(config.LASTRO_HOME) : undefined;
    await completeBaseBackup(store, { ...database, files }, homeFiles);
    return { ...database, files };
  };
  const folder = await findStoreFolder(pool, configuredStoreUrl(config), store).catch(
    async (error: unknown) => {
      // The database's backup is worth keeping by itself.
      if (error instanceof MissingStoreError) {
        await complete(null);
      }
      throw error;
    },
  );

  const copy = folder && {
    root: folder.root,
    lake: await readTables(pool, folder.root),
    ...(await copyStore({ folder, backup: { store, system }, signal })),
  };
  const backup = await complete(
    copy && { record: copy.index.number, keptFrom: since.toISOString(), ...copy.lake },
  );

  let removed = { backups: 0, segments: 0 };
  if (!(await awaitsReconciliation(pool))) {
    removed = await removeExpired(store, system, since);
    if (copy) {
      const expiry = { root: copy.root, now: Date.now(), keepDays: config.BACKUP_KEEP_DAYS, signal };
      await expireFiles({ store, system }, copy.index, expiry);
    } else {
      await removeFormerFiles(store, system);
    }
  }

  const copied = copy?.copied ?? null;
  await transaction(pool, (tx) =>
    run.finish(tx, { counts: { bytes: backup.bytes, files: copied?.files, removed }, details: { system } }),
  );
  return { ...backup, copied };
};

/**
 * Takes a base backup, copies a folder store's new files and removes what has expired, under a lease. It records the job's
 * progress and result.
 * @throws LeaseHeldError if another backup is in progress
 * @throws MissingStoreError after backing up only the database
 */
export const runBackup = async (deps: BackupDeps): Promise<TakenBackup> => {
  const { pool, store, signal, origin } = deps;
  await releaseInheritedLease(pool);

  return runUnderLease(
    { pool, clock: () => new Date(), signal },
    { kind: backupRun.name, subject: 'database', source: store.url, input: {}, origin },
    (run) => backUp(deps, run),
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

/** Whether the newest backup is older than `days`. Without a newer backup, nothing could ever expire. */
export const isBackupDue = async (
  { store, system }: Pick<WalArchive, 'store' | 'system'>,
  days: number,
): Promise<boolean> => {
  const newest = (await listBaseBackups(store, system)).at(-1);
  return newest !== undefined && Date.now() - Date.parse(newest.finishedAt) > days * 86_400_000;
};
