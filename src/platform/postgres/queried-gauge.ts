import { setTimeout as sleep } from 'node:timers/promises';
import type { Log } from '../log.ts';
import type { Metrics } from '../metrics.ts';
import { collectedGauge, type GaugeDefinition } from './collected-gauge.ts';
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
  deps: GaugeDeps,
  gauge: GaugeDefinition,
  sql: string,
  ...values: unknown[]
): void =>
  collectedGauge(deps, gauge, async () => {
    const late = sleep(queryTimeoutMs, undefined, { ref: false });
    const found = await Promise.race([deps.db.query<{ value: number | null }>(sql, values), late]);
    return found?.rows.map(({ value, ...labels }) => ({ value, labels }));
  });
