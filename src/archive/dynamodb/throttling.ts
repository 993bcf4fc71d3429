import { setTimeout as pause } from 'node:timers/promises';
import { type OrdersTable, OrdersTableError, type Removal, ThrottledError } from './orders-table.ts';

export type Pace = {
  /** Maximum read units per second. */
  readonly readUnits: number;
  /** Maximum write units per second. */
  readonly writeUnits: number;
};

export type RetryDeps = {
  readonly sleep?: (ms: number) => Promise<void>;
  /** Returns the time of a monotonic clock, in ms. */
  readonly now?: () => number;
  readonly random?: () => number;
  readonly signal?: AbortSignal;
  /** Maximum attempts per call. The default of 8 takes about half a minute. */
  readonly tries?: number;
  readonly notice?: (message: string) => void;
};

/**
 * A rate limiter for read or write capacity units. A call's cost is known only from its response, so the
 * delay for that cost falls on the next call. Throttling means that the live table is short of capacity: the
 * rate is then halved, and recovers slightly with each success.
 */
const openMeter = (cap: number, now: () => number, sleep: (ms: number) => Promise<void>) => {
  let rate = cap;
  let paidAt = now();
  return {
    /** Waits until the units consumed so far fit the rate. */
    wait: async (): Promise<void> => {
      const ms = paidAt - now();
      if (ms > 0) await sleep(ms);
    },
    spent: (units: number): void => {
      paidAt = Math.max(paidAt, now()) + (units / rate) * 1_000;
      rate = Math.min(cap, rate * 1.02);
    },
    slower: (): number => {
      rate = Math.max(cap / 64, rate / 2);
      return rate;
    },
  };
};

/**
 * Wraps the table with the rate limits in `pace`, and retries throttled and transient failures. A failed
 * attempt may have taken effect, so callers of `remove` and `put` must distinguish that from another writer's
 * change.
 */
export const withRetries = (table: OrdersTable, pace: Pace, deps: RetryDeps = {}): OrdersTable => {
  const { signal, random = Math.random, tries = 8, now = () => performance.now() } = deps;
  const sleep = deps.sleep ?? ((ms: number) => pause(ms, undefined, { signal }));
  const reads = openMeter(pace.readUnits, now, sleep);
  const writes = openMeter(pace.writeUnits, now, sleep);
  const call = async <T>(
    meter: ReturnType<typeof openMeter>,
    work: (turn: number) => Promise<T>,
    units: (result: T) => number,
  ): Promise<T> => {
    for (let attempt = 1; ; attempt++) {
      signal?.throwIfAborted();
      await meter.wait();
      try {
        const result = await work(attempt);
        meter.spent(units(result));
        return result;
      } catch (error) {
        const isThrottled = error instanceof ThrottledError;
        if (isThrottled)
          deps.notice?.(
            `${error.message}; continuing at ${meter.slower().toFixed(0)} capacity units per second`,
          );
        const again = isThrottled || (error instanceof OrdersTableError && error.transient);
        if (!again) throw error;
        if (attempt >= tries) {
          throw isThrottled ? new OrdersTableError(`${error.message} (${tries} attempts)`, error) : error;
        }
        await sleep(random() * Math.min(10_000, 50 * 2 ** attempt));
      }
    }
  };
  const unitsOf = (result: { readonly units: number }): number => result.units;
  const remove = (work: () => Promise<Removal>): Promise<Removal> =>
    call(
      writes,
      async (attempt) => {
        const removal = await work();
        return removal.outcome === 'absent' && attempt > 1 ? { ...removal, repeated: true } : removal;
      },
      unitsOf,
    );

  const { byKey } = table;
  return {
    describe: () => call(reads, table.describe, () => 0),
    page: (request) => call(reads, () => table.page(request), unitsOf),
    get: (ids) => call(reads, () => table.get(ids), unitsOf),
    remove: (orderId, condition) => remove(() => table.remove(orderId, condition)),
    put: (item) => call(writes, () => table.put(item), unitsOf),
    byKey: byKey && {
      ...byKey,
      read: (order) => call(reads, () => byKey.read(order), unitsOf),
      remove: (item, condition) => remove(() => byKey.remove(item, condition)),
      put: (item) => call(writes, () => byKey.put(item), unitsOf),
    },
  };
};
