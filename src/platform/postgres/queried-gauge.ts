import { setTimeout as sleep } from 'node:timers/promises';
import { Gauge } from 'prom-client';
import type { Log } from '../log.ts';
import type { Metrics } from '../metrics.ts';
import { isDatabaseUnavailable } from './connection.ts';
import type { Db } from './pool.ts';

export type GaugeDeps = { readonly db: Db; readonly metrics: Metrics; readonly log: Log };

/** Query timeout. A lost server can hang for long, and a scraper drops metrics that take too long. */
const queryTimeoutMs = 3_000;

/**
 * Registers a gauge that runs a query on each scrape. Rows have a `value` and one column per label; without
 * rows the metric is absent. If the query fails or times out, the last values are kept, so that alerts on
 * them do not flap.
 */
export const queriedGauge = (
  { db, metrics, log }: GaugeDeps,
  { name, help, labelNames = [] }: { name: string; help: string; labelNames?: readonly string[] },
  sql: string,
  ...values: unknown[]
): void => {
  const gauge = new Gauge({
    name,
    help,
    labelNames,
    registers: [metrics],
    async collect() {
      try {
        const late = sleep(queryTimeoutMs, undefined, { ref: false });
        const found = await Promise.race([db.query<{ value: number | null }>(sql, values), late]);
        if (!found) return;
        clear();
        for (const { value, ...labels } of found.rows) if (value !== null) this.set(labels, value);
      } catch (error) {
        // An outage is not logged here, since `lastro_database_up` reports it.
        if (!isDatabaseUnavailable(error))
          log.warn({ err: error, metric: name }, 'a metric could not be read');
      }
    },
  });
  // `reset` would make a gauge without labels report 0, as a new gauge does, so its value is removed instead.
  const clear = (): void => (labelNames.length > 0 ? gauge.reset() : gauge.remove());
  clear();
};
