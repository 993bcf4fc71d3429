import { setTimeout as sleep } from 'node:timers/promises';
import type { Pool } from 'pg';
import type { Log } from '../../platform/log.ts';
import { isDatabaseUnavailable } from '../../platform/postgres/connection.ts';
import { openProbe } from '../../platform/postgres/database-metrics.ts';
import { findEmbeddedPostgres } from '../../platform/postgres/embedded.ts';
import { addressOf } from '../../platform/postgres/pool.ts';
import { messageOf } from '../../shared/errors.ts';
import { skipRepeatedLines } from '../../shared/repeated-lines.ts';
import { saveServiceReport } from '../service-state.ts';
import { type StreamWalDeps, streamWal } from '../stream-wal.ts';
import { type ScheduledRuns, startScheduledRuns } from './scheduled-runs.ts';

export type BackupServiceDeps = Omit<StreamWalDeps, 'notice' | 'onFailure' | 'onStandby'> & {
  readonly log: Log;
};

/** The state of the WAL stream. `error` is null while it runs, and before the first attempt. */
type Stream = { isRunning: boolean; isStandby: boolean; error: string | null };

const pollMs = 1_000;

/** How often an unchanged status is reported again. Each report causes a write to the backup store. */
const repeatReportMs = 60_000;

/**
 * `lastro backup`: streams the WAL until `signal` aborts. Also reports its status to the database, and runs an external
 * server's scheduled base backups and drills. A failure in these side tasks never stops the stream.
 * @throws TimelineConflictError
 */
export const runBackupService = async (deps: BackupServiceDeps): Promise<void> => {
  const stream: Stream = { isRunning: false, isStandby: false, error: null };
  const ended = new AbortController();
  const beside = { ...deps, signal: AbortSignal.any([deps.signal, ended.signal]) };
  const tasks = Promise.all([keepReporting(beside, stream), keepSchedules(beside, stream)]);

  // Stop the WAL stream last. An interrupted backup or drill records its result in the database, and that commit blocks
  // until the stream has stored its WAL.
  const streaming = new AbortController();
  const stopStream = (): void => streaming.abort();
  void tasks.then(stopStream, stopStream);

  try {
    await streamWal({
      ...deps,
      signal: streaming.signal,
      notice: (line, level) => deps.log[level ?? 'warn'](line),
      onFailure: (error) => Object.assign(stream, { isRunning: false, error }),
      onStandby: () => Object.assign(stream, { isStandby: true }),
      onStart: (start) => {
        Object.assign(stream, { isRunning: true, isStandby: false, error: null });
        deps.log.info({ store: deps.store.url, timeline: start.timeline }, 'streaming the WAL');
        return deps.onStart?.(start);
      },
    });
  } finally {
    ended.abort();
    await tasks;
  }
};

/**
 * Runs `step` every second until the service ends. Logs each new failure, except outages, which the WAL stream logs.
 */
const repeat = async (
  { log, signal }: BackupServiceDeps,
  failure: string,
  step: () => Promise<void>,
): Promise<void> => {
  const warn = skipRepeatedLines((line) => log.warn(line));
  while (!signal.aborted) {
    await step().catch((error: unknown) => {
      if (!isDatabaseUnavailable(error)) warn(`${failure}: ${messageOf(error)}`);
    });
    await sleep(pollMs, undefined, { signal }).catch(() => {});
  }
};

/**
 * Saves the WAL stream's state in the database whenever it changes. The connection stays open, because other processes
 * look for it to tell whether `lastro backup` is running.
 */
const keepReporting = async (deps: BackupServiceDeps, stream: Stream): Promise<void> => {
  const { config, store } = deps;
  let probe: Pool | undefined;
  let last = { state: '', at: 0 };

  await repeat(deps, "could not record the service's state", async () => {
    const state = JSON.stringify(stream);
    const isReported = state === last.state && performance.now() - last.at < repeatReportMs;
    if (isReported && probe?.totalCount) return;

    // Look up the URL each time, because the embedded database may restart on another port.
    const url = config.DATABASE_URL ?? (await findEmbeddedPostgres(config.LASTRO_HOME));
    if (url === undefined) return;
    if (!probe || addressOf(probe) !== url) {
      await probe?.end();
      probe = openProbe(url, 'backup');
    }

    await saveServiceReport(probe, { store: store.url, error: stream.error });
    last = { state, at: performance.now() };
  });
  await probe?.end();
};

/**
 * Starts running scheduled base backups and drills once WAL streaming works, which proves that the server is writable
 * and that this process's database role has the required rights.
 */
const keepSchedules = async (deps: BackupServiceDeps, stream: Stream): Promise<void> => {
  const { config, log } = deps;
  const url = config.DATABASE_URL;
  if (url === undefined) return;

  let runs: ScheduledRuns | undefined;
  await repeat(deps, 'scheduled backups and drills cannot run yet', async () => {
    // Another region is active. Stop the scheduled runs, so that this outdated server is not backed up to the store
    // that the regions share.
    if (stream.isStandby) {
      await runs?.close();
      runs = undefined;
    }

    if (!stream.isRunning) return;
    runs ??= await startScheduledRuns(config, url, log);
    await runs.register();
  });
  await runs?.close();
};
