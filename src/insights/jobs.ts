import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Pool } from 'pg';
import { type ConfiguredLake, openFileCache, TableConflictError } from '../lake/lake.ts';
import type { Jobs } from '../platform/jobs/jobs.ts';
import type { Log } from '../platform/log.ts';
import type { Metrics } from '../platform/metrics.ts';
import { type GaugeDeps, queriedGauge } from '../platform/postgres/queried-gauge.ts';
import { type ExportDeskDeps, exportDeskChanges, hasPendingChanges } from './export/export-desk.ts';
import { exportQueue } from './queues.ts';

/**
 * How long one job polls for changes, and at what interval. A separate job every few seconds would only fill
 * the queue.
 */
const pollForMs = 50_000;
const pollIntervalMs = 10_000;

export type InsightWorkDeps = {
  readonly jobs: Jobs;
  readonly db: Pool;
  readonly log: Log;
  readonly metrics: Metrics;
  readonly openLake: () => Promise<ConfiguredLake>;
  readonly workFolder: () => Promise<string>;
};

/**
 * Keeps the lake's copy of the desk's tables up to date. `stop` ends the export between two commits, and
 * `close` closes the lake.
 */
export const workOnInsights = async ({
  jobs,
  db,
  log,
  metrics,
  openLake,
  workFolder,
}: InsightWorkDeps): Promise<{ stop: () => void; close: () => Promise<void> }> => {
  watchLag({ db, metrics, log });
  const stopping = new AbortController();
  let lake: ConfiguredLake | undefined;
  let deps: ExportDeskDeps | undefined;
  const open = async (): Promise<ExportDeskDeps> => {
    lake ??= await openLake();
    if (lake.lake.catalog.alone)
      log.warn(
        "LAKE_CATALOG does not support transactions with PostgreSQL; the order desk's lake tables and statistics will not be updated",
      );
    const folder = await workFolder();
    const maxBytes = Math.min(2 * 1024 ** 3, lake.lake.cache?.maxBytes ?? Infinity);
    const cache = { store: lake.lake.store, folder: join(folder, 'export-cache'), maxBytes };
    return {
      pool: db,
      lake: lake.lake,
      folder,
      signal: stopping.signal,
      files: await openFileCache(cache),
    };
  };
  await jobs.work(exportQueue, 1, async () => {
    const end = performance.now() + pollForMs;
    while (!stopping.signal.aborted && performance.now() < end) {
      if (deps === undefined || (await hasPendingChanges(db))) {
        deps ??= await open();
        if (deps.lake.catalog.alone) return;
        await exportOnce(deps, log);
      }
      await sleep(pollIntervalMs, undefined, { signal: stopping.signal }).catch(() => {});
    }
  });
  await jobs.schedule({ queue: exportQueue, cron: '* * * * *' });
  return { stop: () => stopping.abort(), close: async () => lake?.close() };
};

const exportOnce = async (deps: ExportDeskDeps, log: Log): Promise<void> => {
  try {
    const changes = await exportDeskChanges(deps);
    if (changes) log.info({ changes }, 'order changes exported to the lake');
  } catch (error) {
    if (deps.signal.aborted) return;
    // A conflict means that compaction rewrote the same files. The next poll retries on the new ones.
    if (!(error instanceof TableConflictError)) throw error;
  }
};

const watchLag = (deps: GaugeDeps): void =>
  queriedGauge(
    deps,
    {
      name: 'lastro_lake_export_lag_seconds',
      help: 'Age of the oldest order change not yet exported to the lake.',
    },
    `SELECT coalesce(max(extract(epoch FROM now() - desde)), 0)::float8 AS value
     FROM (SELECT desde FROM envelopes_a_exportar ORDER BY sequencia LIMIT 1) oldest`,
  );
