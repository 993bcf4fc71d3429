import { setImmediate } from 'node:timers/promises';
import type { LeaseClock } from '../../src/recovery/lease-store/timing.ts';

/** Timers due within the same tick fire together, which keeps long simulations of many processes fast. */
const tickMs = 20;

export type VirtualClock = LeaseClock & {
  /** Advances the clock by `ms`. `afterTick` runs after each tick in which a timer fired. */
  readonly advance: (ms: number, afterTick?: () => void) => Promise<void>;
};

/** A clock that moves only when the test advances it. */
export const openVirtualClock = (): VirtualClock => {
  let now = 0;
  const timers = new Map<number, (() => void)[]>();
  return {
    now: () => now,
    sleep: (ms, { signal } = {}) =>
      new Promise((resolve, reject) => {
        const due = now + Math.max(1, Math.round(ms / tickMs)) * tickMs;
        const wake = signal ? (): void => (signal.aborted ? reject(signal.reason) : resolve()) : resolve;
        const others = timers.get(due);
        if (others) others.push(wake);
        else timers.set(due, [wake]);
      }),
    advance: async (ms, afterTick) => {
      await setImmediate();
      for (const end = now + ms; now < end; ) {
        now += tickMs;
        const due = timers.get(now);
        if (!due) continue;
        timers.delete(now);
        for (const wake of due) wake();
        await setImmediate();
        afterTick?.();
      }
    },
  };
};
