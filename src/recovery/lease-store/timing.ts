import type { TimerOptions } from 'node:timers';
import { setTimeout as sleep } from 'node:timers/promises';

/** A monotonic clock in milliseconds. Tests simulate hours with their own. */
export type LeaseClock = {
  readonly now: () => number;
  readonly sleep: (ms: number, options?: TimerOptions) => Promise<void>;
};

export const systemClock: LeaseClock = {
  now: () => performance.now(),
  sleep: (ms, options) => sleep(ms, undefined, options),
};

export type LeaseTiming = {
  /** How long the lease stays with a region that does not renew it. */
  readonly ttlMs: number;
  readonly clock: LeaseClock;
};

/** How often every process reads the lease, and the renewing process writes it. */
export const pollMs = (ttlMs: number): number => ttlMs / 10;

/** Abandons a call that hangs, so that the next attempt still fits into the lease period. */
export const withTimeout = <T>({ ttlMs, clock }: LeaseTiming, call: Promise<T>): Promise<T> => {
  const timeoutMs = Math.max(ttlMs / 4, 2_000);
  return new Promise((resolve, reject) => {
    let isPending = true;
    void call.then(resolve, reject).then(() => {
      isPending = false;
    });
    void clock.sleep(timeoutMs, { ref: false }).then(() => {
      if (isPending) reject(new Error(`no response within ${Math.round(timeoutMs / 1_000)} s`));
    });
  });
};
