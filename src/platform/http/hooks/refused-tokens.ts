import { Gauge } from 'prom-client';
import type { Metrics } from '../../metrics.ts';

const minuteMs = 60_000;

/**
 * Min rejected tokens per minute for an address to be reported. Fewer suggest a misconfigured client, not an
 * attack.
 */
const minReportedCount = 50;
const maxReported = 20;
const maxTrackedAddresses = 10_000;

/**
 * Counts rejected tokens by IP address, and exposes a gauge of the top addresses in the current or previous
 * minute.
 */
export const watchRefusedTokens = (
  metrics: Metrics,
  now: () => number = Date.now,
): ((address: string) => void) => {
  let minute = 0;
  let before = new Map<string, number>();
  let running = new Map<string, number>();
  const rotateWindow = (): void => {
    const current = Math.floor(now() / minuteMs);
    if (current === minute) return;
    before = current === minute + 1 ? running : new Map();
    running = new Map();
    minute = current;
  };
  new Gauge({
    name: 'lastro_refused_tokens',
    help: `Tokens rejected in the last minute, by IP address; only addresses with at least ${minReportedCount}.`,
    labelNames: ['address'] as const,
    registers: [metrics],
    collect() {
      rotateWindow();
      this.reset();
      const top = [...new Set([...before.keys(), ...running.keys()])]
        .map((address) => [address, Math.max(before.get(address) ?? 0, running.get(address) ?? 0)] as const)
        .filter(([, count]) => count >= minReportedCount)
        .sort(([, one], [, next]) => next - one);
      for (const [address, count] of top.slice(0, maxReported)) this.set({ address }, count);
    },
  });
  return (address) => {
    rotateWindow();
    const count = running.get(address);
    if (count === undefined && running.size >= maxTrackedAddresses) return;
    running.set(address, (count ?? 0) + 1);
  };
};
