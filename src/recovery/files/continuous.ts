import { existsSync, watch } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { headKey } from '../../platform/journal/state.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import {
  announceService,
  createLink,
  leaseMs,
  removeLease,
  requestsFolder,
  writeLease,
} from '../../platform/store/backup-link.ts';
import { messageOf } from '../../shared/errors.ts';
import { skipRepeatedLines } from '../../shared/repeated-lines.ts';
import { identifyServer } from '../server.ts';
import { openCopier } from './copier.ts';
import { writeCoverage } from './coverage.ts';
import { type FileBackup, type FileIndex, pruneRecords, readIndex, writeFullRecord } from './file-index.ts';
import type { StoreFolder } from './scan.ts';
import { findStoreFolder } from './source.ts';

export type ContinuousCopy = {
  readonly db: Db;
  /** The object store's URL. */
  readonly url: string;
  readonly backup: FileBackup;
  readonly signal: AbortSignal;
  readonly notice: (line: string) => void;
  /** Called once the first copy has finished or failed. */
  readonly onCaughtUp: () => void;
};

const renewEveryMs = leaseMs / 4;
const retryMs = 2_000;

/** A network file system reports no changes, so the requests are also polled. */
const pollMs = 100;

/** The index is stored whole after this many records, or a hundredth of its files if that is more. */
const minRecordsPerFull = 500;

/**
 * Opens the service's promise to the store's writers. They wait for their files while it lasts. So if it has not lapsed
 * since a complete copy began, every commit up to its end has its files in the backup.
 */
const openPromise = (root: string, backup: FileBackup, index: FileIndex, clockOffsetMs: number) => {
  let until = 0;
  let unbrokenSince = Number.POSITIVE_INFINITY;
  let copiedAt = 0;
  let published = 0;

  const publish = (time: number, isContinuous: boolean): Promise<void> =>
    writeCoverage(backup, { until: new Date(time + clockOffsetMs), record: index.number, isContinuous });

  const renew = async (): Promise<void> => {
    if (until - Date.now() < leaseMs - renewEveryMs) {
      const next = Date.now() + leaseMs;
      await writeLease(root, next);
      unbrokenSince = Date.now() < until ? unbrokenSince : Date.now();
      until = next;
    }
    if (published < until && copiedAt >= unbrokenSince) {
      const promised = until;
      await publish(promised, true);
      published = promised;
    }
  };

  let renewing: Promise<void> | undefined;
  const renewOnce = (): Promise<void> => {
    renewing ??= renew().finally(() => {
      renewing = undefined;
    });
    return renewing;
  };

  return {
    renew: renewOnce,
    /** Extends a promise that has been made, during a long copy. */
    extend: (): void => void (until > 0 && renewOnce().catch(() => {})),
    recordCopy: (startedAt: number): void => {
      copiedAt = startedAt;
    },
    end: async (): Promise<void> => {
      await renewing;
      await publish(copiedAt >= unbrokenSince ? Math.min(until, Date.now()) : copiedAt, false);
      await removeLease(root);
    },
  };
};

/** Returns a function that waits for a writer's request, or for a while without one, and lists the requests. */
const openRequests = (root: string, signal: AbortSignal) => {
  const folder = requestsFolder(root);
  let wake = (): void => {};
  const watcher = watch(folder, () => wake()).on('error', () => {});

  return {
    next: async (): Promise<string[]> => {
      for (const end = performance.now() + renewEveryMs; ; ) {
        const woken = Promise.withResolvers<void>();
        wake = woken.resolve;
        const names = await readdir(folder);
        if (names.length > 0 || signal.aborted || performance.now() > end) {
          return names.map((name) => join(folder, name));
        }
        await Promise.race([woken.promise, sleep(pollMs)]);
      }
    },
    [Symbol.dispose]: () => watcher.close(),
  };
};

const follow = async (deps: ContinuousCopy, folder: StoreFolder, onCopy: () => void): Promise<void> => {
  const { db, url, backup, signal } = deps;
  const { root } = folder;
  await createLink(root);
  await announceService(root);

  const index = await readIndex(backup);
  const clockOffsetMs = (await identifyServer(db)).now.getTime() - Date.now();
  const promise = openPromise(root, backup, index, clockOffsetMs);

  // Writers do not wait for the first copy, which may take hours. Once they wait, a copy is finished even at a stop.
  let isCaughtUp = false;
  const abandon = new AbortController();
  const onProgress = (): void => (signal.aborted && !isCaughtUp ? abandon.abort() : promise.extend());
  const copy = openCopier({ folder, backup, signal: abandon.signal, onProgress }, index);
  await copy();
  isCaughtUp = true;

  using requests = openRequests(root, signal);
  let [pruned, pruning] = [0, Promise.resolve()];
  for (let waiting: string[] = []; ; waiting = await requests.next()) {
    const isLast = signal.aborted;
    if (!existsSync(join(root, headKey))) {
      await findStoreFolder(db, url, backup.store);
    }

    await promise.renew();
    const startedAt = Date.now();
    await copy();
    promise.recordCopy(startedAt);
    await Promise.all(waiting.map((request) => rm(request, { force: true })));
    if (isLast) {
      await Promise.all([promise.end(), pruning]);
      return;
    }
    await promise.renew();
    onCopy();

    if (index.number - index.base > Math.max(minRecordsPerFull, index.files.size / 100)) {
      await writeFullRecord(backup, index);
    }
    if (index.base > pruned) {
      pruned = index.base;
      pruning = pruning.then(() => pruneRecords(backup, pruned)).catch(() => {});
    }
  }
};

/** Copies a folder store's new files to the backup store until `signal` aborts, across failures of either store. */
export const keepCopying = async (deps: ContinuousCopy): Promise<void> => {
  const { db, url, backup, signal, notice, onCaughtUp } = deps;
  let report = skipRepeatedLines(notice);
  const onCopy = (): void => {
    report = skipRepeatedLines(notice);
    onCaughtUp();
  };

  while (!signal.aborted) {
    try {
      const folder = await findStoreFolder(db, url, backup.store);
      if (!folder) {
        break;
      }
      await follow(deps, folder, onCopy);
    } catch (error) {
      if (!signal.aborted) {
        report(`the object store's files are not being copied: ${messageOf(error)}`);
      }
      onCaughtUp();
      await sleep(retryMs, undefined, { signal }).catch(() => {});
    }
  }
  onCaughtUp();
};
