import { Gauge } from 'prom-client';
import type { Metrics } from '../../platform/metrics.ts';
import { systemClock } from '../lease-store/timing.ts';

/** Exports whether this process's region accepts orders. DNS health checks and the `WorkerGone` alert read it. */
export const setRegionActiveMetric = (metrics: Metrics, isActive: boolean): void => {
  const name = 'lastro_region_active';
  const help = "1 if this process's region accepts orders, 0 if it is on standby.";
  const known = metrics.getSingleMetric(name) as Gauge | undefined;
  (known ?? new Gauge({ name, help, registers: [metrics] })).set(Number(isActive));
};

/**
 * Registers the metrics of a standby process. Returns a setter for the time since an active region renewed the lease;
 * undefined clears it. The gauge keeps growing between calls, so `NoActiveRegion` fires even if a takeover hangs.
 */
export const registerStandbyMetrics = (
  metrics: Metrics,
  now: () => number = systemClock.now,
): ((leaseAgeMs: number | undefined) => void) => {
  setRegionActiveMetric(metrics, false);

  let activeAt: number | undefined;
  new Gauge({
    name: 'lastro_region_lease_age_seconds',
    help: 'Seconds since a standby process last saw an active region renew the lease.',
    registers: [metrics],
    collect() {
      if (activeAt === undefined) this.remove();
      else this.set((now() - activeAt) / 1_000);
    },
  });

  return (leaseAgeMs) => {
    activeAt = leaseAgeMs === undefined ? undefined : now() - leaseAgeMs;
  };
};
