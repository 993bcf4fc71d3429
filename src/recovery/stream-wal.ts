import { setTimeout as sleep } from 'node:timers/promises';
import type { Pool } from 'pg';
import type { Config } from '../platform/config.ts';
import { findEmbeddedPostgres } from '../platform/postgres/embedded.ts';
import { openPool } from '../platform/postgres/pool.ts';
import { configuredStoreUrl } from '../platform/store/configured-store.ts';
import type { Store } from '../platform/store/store.ts';
import { codeOf, messageOf } from '../shared/errors.ts';
import { skipRepeatedLines } from '../shared/repeated-lines.ts';
import { isBackupDue, isCovered, requireBackupRole, runBackup } from './backup.ts';
import { listBaseBackups, updateHome } from './base-backup.ts';
import { keepCopying } from './files/continuous.ts';
import { readHomeFiles } from './home-files.ts';
import { backupRun, maxBackupAgeDays } from './jobs.ts';
import { watchLease } from './region/watch.ts';
import { recordLoss } from './service-state.ts';
import { type ReceiveWal, receiveWal, type WalStart } from './wal/receiver.ts';
import { TimelineConflictError } from './wal/timelines.ts';

export type StreamWalDeps = {
  readonly config: Config;
  readonly store: Store;
  readonly signal: AbortSignal;
  /** Receives a line for the log. Without a level, it is a warning. */
  readonly notice: (line: string, level?: 'info') => void;
  /** Called with the reason each time streaming fails or cannot start. */
  readonly onFailure?: (reason: string) => void;
  /** Called repeatedly while another region holds the lease. */
  readonly onStandby?: () => void;
  /** Called each time streaming starts. */
  readonly onStart?: (start: WalStart) => void | Promise<void>;
  /** Overrides the timeouts and the check interval, so that tests run faster. */
  readonly timing?: ReceiveWal['timing'] & { readonly checkIntervalMs?: number };
};

/**
 * Stores the database's WAL and a folder store's files until `signal` aborts, across restarts of the server and outages of the store.
 * Takes a base backup whenever the stored backups cannot restore the database's current state, or the newest
 * is too old. Writes nothing while another region holds the lease.
 * @throws TimelineConflictError
 */
export const streamWal = async (deps: StreamWalDeps): Promise<void> => {
  const { config, signal, notice } = deps;
  const sender = {};
  let report = skipRepeatedLines(notice);
  const started = (): void => {
    report = skipRepeatedLines(notice);
  };
  const failed = (reason: string): void => {
    report(`the WAL is not being stored: ${reason}`);
    deps.onFailure?.(reason);
  };

  let otherRegion: string | undefined;
  let leaseLost = new AbortController();
  await using _ = await watchLease(config, {
    notice,
    onReading: (holder) => {
      otherRegion = holder;
      if (holder !== undefined) leaseLost.abort();
    },
  });

  while (!signal.aborted) {
    const url = config.DATABASE_URL ?? (await findEmbeddedPostgres(config.LASTRO_HOME));
    if (otherRegion !== undefined) {
      failed(`${otherRegion} holds the region lease, and AWS_REGION is ${config.AWS_REGION}`);
      deps.onStandby?.();
    } else if (url === undefined) report(`no database is running in ${config.LASTRO_HOME}; waiting for one`);
    else {
      leaseLost = new AbortController();
      const ending = AbortSignal.any([signal, leaseLost.signal]);
      await followServer({ ...deps, signal: ending }, { url, sender }, started).catch((error: unknown) => {
        if (error instanceof TimelineConflictError) throw error;
        if (!ending.aborted) failed(messageOf(error) || codeOf(error));
      });
    }
    await sleep(500, undefined, { signal }).catch(() => {});
  }
};

/**
 * How often the backup store is checked for backups that have disappeared, and a failed base backup is
 * retried.
 */
const defaultCheckEveryMs = 30_000;

/** How long the WAL stays unconfirmed for the first copy of the files. A longer copy must not leave orders without theirs. */
const catchUpMs = 1_000;

const followServer = async (
  deps: StreamWalDeps,
  connection: Pick<ReceiveWal, 'url' | 'sender'>,
  started: () => void,
): Promise<void> => {
  const { config, store, notice, timing } = deps;
  const db = openPool({ url: connection.url, max: 3, name: 'lastro backup' });
  const stream = new AbortController();
  const signal = AbortSignal.any([deps.signal, stream.signal]);
  let checking: Promise<unknown> = Promise.resolve();
  let restorable = false;
  let isCopying = false;
  const check = async (present: WalStart): Promise<void> => {
    const covered = await isCovered(present);
    if (!covered && (restorable || (await areBackupsGone(db, present)))) {
      notice(`backups have disappeared from ${store.url}; earlier times may no longer be restorable`);
      await recordLoss(db);
    }
    // Backups have disappeared, so abort the WAL stream: reconnecting stores the timeline's history file and
    // the current segment again.
    if (!covered && restorable) return stream.abort();
    restorable = covered;
    if (covered && !(await isBackupDue(present.archive, maxBackupAgeDays(config)))) return;
    const reason = covered ? 'the newest is too old' : 'none in the store leads to the present';
    notice(`taking a base backup: ${reason}`, 'info');
    const { id, bytes } = await runBackup({ pool: db, store, config, signal });
    restorable = true;
    notice(`base backup ${id} is stored (${Math.round(bytes / 1e6)} MB)`, 'info');
  };
  const keepChecking = async (start: WalStart, stored: () => bigint): Promise<void> => {
    while (!signal.aborted) {
      await check({ ...start, from: stored() }).catch((error: unknown) => {
        if (!signal.aborted) notice(`the base backup failed and will be retried: ${messageOf(error)}`);
      });
      await sleep(timing?.checkIntervalMs ?? defaultCheckEveryMs, undefined, { signal }).catch(() => {});
    }
  };
  try {
    const { rows } = await db.query<{ made: boolean }>(
      "SELECT to_regclass('recovery_state') IS NOT NULL AS made",
    );
    if (!rows[0]?.made) throw new Error('waiting for the database to be created or upgraded');
    await requireBackupRole(db);

    const onStart = (start: WalStart, stored: () => bigint): void => {
      started();
      void deps.onStart?.(start);
      const caughtUp = Promise.withResolvers<void>();
      const url = configuredStoreUrl(config);
      checking = Promise.all([
        keepCopying({ db, url, backup: start.archive, signal, notice, onCaughtUp: caughtUp.resolve }),
        Promise.race([caughtUp.promise, sleep(catchUpMs, undefined, { ref: false })]).then(() => {
          isCopying = true;
        }),
        keepChecking(start, stored),
        keepHomeFiles({ ...deps, signal }, start),
      ]);
    };
    await receiveWal({
      ...connection,
      db,
      store,
      signal,
      timing,
      isRestorable: () => restorable && isCopying,
      onStart,
    });
  } finally {
    stream.abort();
    await checking;
    await db.end();
  }
};

/**
 * Keeps the keys and secrets in the newest base backup up to date. They are created after the database and
 * rotated later, and a restored database is useless without the keys and secrets that it last used.
 */
const keepHomeFiles = async (
  { config, store, signal, notice }: StreamWalDeps,
  { archive }: WalStart,
): Promise<void> => {
  if (config.DATABASE_URL !== undefined) return;
  const report = skipRepeatedLines(notice);
  let stored: { files: string; at: number } | undefined;
  while (!signal.aborted) {
    try {
      const files = await readHomeFiles(config.LASTRO_HOME);
      // Also recheck periodically, since a base backup that was running while the keys or secrets changed
      // contains the old ones.
      if (files !== stored?.files || performance.now() - stored.at > defaultCheckEveryMs) {
        const newest = (await listBaseBackups(store, archive.system)).at(-1);
        if (newest) await updateHome(store, newest, files);
        stored = newest && { files, at: performance.now() };
      }
    } catch (error) {
      if (!signal.aborted) report(`the keys are not backed up: ${messageOf(error)}`);
    }
    await sleep(1_000, undefined, { signal }).catch(() => {});
  }
};

/** Whether this server has written a base backup to this store before, but the store no longer has any. */
const areBackupsGone = async (db: Pool, { archive: { store, system } }: WalStart): Promise<boolean> => {
  const { rows } = await db.query<{ system: string | null }>(
    `SELECT details->>'system' AS system FROM runs WHERE kind = $1 AND source = $2 AND state = 'done'
     ORDER BY seq DESC LIMIT 1`,
    [backupRun.name, store.url],
  );
  const [last] = rows;
  const isOfFormerSystem = Boolean(last?.system) && last?.system !== system;
  if (!last || isOfFormerSystem) return false;

  // Runs of release 0.7.0 and earlier have no system identifier. In that case, any backup in the store counts.
  return (await listBaseBackups(store, last.system ?? undefined)).length === 0;
};
