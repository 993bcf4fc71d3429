import type { Pool } from 'pg';
import { Gauge } from 'prom-client';
import type { Log } from '../../platform/log.ts';
import type { Metrics } from '../../platform/metrics.ts';
import { refreshPeriodically } from '../../platform/periodic-refresh.ts';

/** Returns the currently blocked IP addresses. */
export const blockedAddresses = async (db: Pool): Promise<ReadonlySet<string>> => {
  const { rows } = await db.query<{ target: string }>(
    `SELECT target FROM alert_actions WHERE action = 'block' AND state = 'done' AND ends_at > now()`,
  );
  return new Set(rows.map(({ target }) => target));
};

/**
 * Caches the blocked addresses and reloads them from the database, so that all processes agree within
 * seconds.
 */
export const watchBlocked = async ({
  db,
  metrics,
  log,
}: {
  db: Pool;
  metrics: Metrics;
  log: Log;
}): Promise<{ readonly isBlocked: (address: string) => boolean; readonly close: () => void }> => {
  let blocked: ReadonlySet<string> = new Set();
  const read = async (): Promise<void> => {
    blocked = await blockedAddresses(db);
  };
  await read();
  new Gauge({
    name: 'lastro_blocked_addresses',
    help: 'Number of currently blocked addresses.',
    registers: [metrics],
    collect() {
      this.set(blocked.size);
    },
  });
  const { close } = refreshPeriodically(read, { everyMs: 5_000, log, what: 'blocked addresses' });
  return { isBlocked: (address) => blocked.has(address), close };
};
