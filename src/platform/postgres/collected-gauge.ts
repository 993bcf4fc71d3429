import { Gauge } from 'prom-client';
import type { Log } from '../log.ts';
import type { Metrics } from '../metrics.ts';
import { isDatabaseUnavailable } from './connection.ts';

export type GaugeDefinition = {
  readonly name: string;
  readonly help: string;
  readonly labelNames?: readonly string[];
};

/** One series of a gauge. A null value leaves the series out. */
export type GaugeRow = { readonly value: number | null; readonly labels?: Record<string, string | number> };

const outdatedGauges = new WeakSet<object>();

/** Whether the latest attempt to read a gauge failed, so that it shows earlier values or none. */
export const isOutdated = (gauge: object): boolean => outdatedGauges.has(gauge);

/**
 * Registers a gauge that calls `read` on each scrape. If `read` throws or returns undefined, the gauge is marked as
 * outdated but keeps its last values, so that a failed read does not clear a firing alert. It is also marked
 * while `isPartial`, which says that this process cannot see all of its series.
 */
export const collectedGauge = (
  {
    metrics,
    log,
    isPartial,
  }: { readonly metrics: Metrics; readonly log: Log; readonly isPartial?: () => Promise<boolean> },
  { name, help, labelNames = [] }: GaugeDefinition,
  read: () => Promise<readonly GaugeRow[] | undefined>,
): void => {
  const collect = async (): Promise<void> => {
    const rows = await read().catch((error: unknown) => {
      // An outage is not logged here, since `lastro_database_up` reports it.
      if (!isDatabaseUnavailable(error)) log.warn({ err: error, metric: name }, 'a metric could not be read');
    });
    if (!rows) return void outdatedGauges.add(gauge);

    if (await isPartial?.().catch(() => true)) outdatedGauges.add(gauge);
    else outdatedGauges.delete(gauge);
    clear();
    for (const { labels = {}, value } of rows) if (value !== null) gauge.set(labels, value);
  };

  const gauge = new Gauge({ name, help, labelNames, registers: [metrics], collect });
  // `reset` would make a gauge without labels report 0, as a new gauge does, so its value is removed instead.
  const clear = (): void => (labelNames.length > 0 ? gauge.reset() : gauge.remove());
  clear();
};
