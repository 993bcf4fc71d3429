import { totalmem } from 'node:os';
import { collectDefaultMetrics, Gauge, Registry } from 'prom-client';
import { version } from './version.ts';

export type Metrics = Registry;

let nodeMetrics: Registry | undefined;

/**
 * Returns Node's own metrics, which all registries of a process share. Collecting them starts a timer and a garbage
 * collection observer that cannot be stopped, and that keep their registry in memory.
 */
const sharedNodeMetrics = (): Registry => {
  if (!nodeMetrics) {
    nodeMetrics = new Registry();
    collectDefaultMetrics({ register: nodeMetrics, prefix: 'lastro_' });
  }
  return nodeMetrics;
};

/** Creates a separate metrics registry for a service, so that two services in one process never collide. */
export const openMetrics = (service: string): Metrics => {
  const registry = Registry.merge([sharedNodeMetrics()]);
  registry.setDefaultLabels({ service });

  new Gauge({
    name: 'lastro_process_memory_limit_bytes',
    help: "Memory of the process's container, or else of its machine.",
    registers: [registry],
  }).set(Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY));
  new Gauge({
    name: 'lastro_build_info',
    help: 'Always 1. The label `version` is the release of Lastro that this process runs.',
    labelNames: ['version'],
    registers: [registry],
  }).set({ version }, 1);
  return registry;
};

/** Sets the gauge that shows whether this process runs the API, the desk's jobs (`worker`) or the lake's (`data`). */
export const reportRunning = (metrics: Metrics, part: 'api' | 'worker' | 'data', isRunning = true): void => {
  const name = 'lastro_running';
  const known = metrics.getSingleMetric(name) as Gauge<'part'> | undefined;
  const help = 'Components that this process runs.';
  const gauge = known ?? new Gauge({ name, help, labelNames: ['part'], registers: [metrics] });
  gauge.set({ part }, Number(isRunning));
};
