import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Gauge } from 'prom-client';
import { unlessAborted } from '../../platform/concurrency.ts';
import type { Config } from '../../platform/config.ts';
import type { Metrics } from '../../platform/metrics.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { configuredStoreUrl, openConfiguredStore } from '../../platform/store/configured-store.ts';
import { listDirectory } from '../../platform/store/directory.ts';
import type { StoredObject } from '../../platform/store/store.ts';
import { openBackupStore } from '../../recovery/recovery.ts';

/** `isComplete` is false if the time ran out before everything was counted. */
export type Size = { readonly bytes: number; readonly isComplete: boolean };

/** The prefix of the backups, in whichever store has them. */
const backupPrefix = 'backup/';

export const measureDatabase = async (db: Db): Promise<Size> => {
  const { rows } = await db.query<{ bytes: number }>(
    'SELECT pg_database_size(current_database())::float8 AS bytes',
  );
  return { bytes: rows[0]?.bytes ?? 0, isComplete: true };
};

async function* listStore(config: Config, isBackups: boolean): AsyncIterable<StoredObject> {
  const prefix = isBackups ? backupPrefix : '';
  const url = (isBackups ? config.BACKUP_STORE : undefined) ?? configuredStoreUrl(config);
  if (url.startsWith('file:')) return yield* listDirectory(fileURLToPath(url), prefix);

  const { store, close } = await (isBackups ? openBackupStore : openConfiguredStore)(config);
  try {
    yield* store.list(prefix);
  } finally {
    await close();
  }
}

/** Adds up the backups in a store, or else its other objects, until `signal` aborts. Null if it cannot be listed. */
const measureStore = async (
  config: Config,
  isBackups: boolean,
  signal: AbortSignal,
): Promise<Size | null> => {
  let bytes = 0;
  const addUp = async (): Promise<void> => {
    for await (const { key, size } of listStore(config, isBackups)) {
      signal.throwIfAborted();
      if (key.startsWith(backupPrefix) === isBackups) bytes += size;
    }
  };

  try {
    await unlessAborted(addUp(), signal);
    return { bytes, isComplete: true };
  } catch {
    return signal.aborted && bytes > 0 ? { bytes, isComplete: false } : null;
  }
};

/** Measures the object store and the backups by listing them. Replaced versions in a bucket are not counted. */
export const measureStores = async (
  config: Config,
  signal: AbortSignal,
): Promise<Record<'store' | 'backups', Size | null>> => {
  const [store, backups] = await Promise.all([
    measureStore(config, false, signal),
    measureStore(config, true, signal),
  ]);
  return { store, backups };
};

/** Listing a bucket is slow and billed, so a scrape starts a measurement at most this often. */
const measureEveryMs = 3_600_000;

/** How long the scrape that starts a measurement waits for it. Later scrapes get the result. */
const scrapeWaitMs = 2_000;

/** Registers the gauge of the installation's sizes. Returns a function that ends a running measurement. */
export const watchSizes = ({
  config,
  db,
  metrics,
}: {
  config: Config;
  db: Db;
  metrics: Metrics;
}): (() => void) => {
  const closing = new AbortController();
  let measuredAt = Number.NEGATIVE_INFINITY;

  const gauge = new Gauge({
    name: 'lastro_size_bytes',
    help: 'Size of the database, the object store and the backups, measured at most once an hour.',
    labelNames: ['part'] as const,
    registers: [metrics],
    async collect() {
      if (performance.now() - measuredAt < measureEveryMs) return;
      measuredAt = performance.now();
      await Promise.race([measure(), sleep(scrapeWaitMs, undefined, { ref: false })]);
    },
  });

  const measure = async (): Promise<void> => {
    const [database, stores] = await Promise.all([
      measureDatabase(db).catch(() => null),
      measureStores(config, closing.signal),
    ]);
    for (const [part, size] of Object.entries({ database, ...stores }))
      if (size?.isComplete) gauge.set({ part }, size.bytes);
  };

  return () => closing.abort();
};
