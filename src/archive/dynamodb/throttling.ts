import { setTimeout as pause } from 'node:timers/promises';
import { backoff, retry } from '../../platform/retry.ts';
import { defineNotice, type OnNotice } from '../../shared/notice.ts';
import { OrdersTableError, ThrottledError } from './orders-table.ts';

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
  /** Maximum attempts per request. The default of 8 takes about half a minute. */
  readonly tries?: number;
  readonly notice?: OnNotice;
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
 * Runs `request`, passing it the attempt number, from 1. In its result, `units` is the capacity consumed, and
 * `isPartial` means that DynamoDB throttled part of the request.
 */
type Send = <Result extends { readonly units: number; readonly isPartial?: boolean }>(
  request: (attempt: number) => Promise<Result>,
) => Promise<Result>;

export type Pacing = { readonly read: Send; readonly write: Send };

/** Sends each request at once, and only once. */
export const unpaced: Pacing = { read: (request) => request(1), write: (request) => request(1) };

const isTransient = (error: unknown): boolean =>
  error instanceof ThrottledError || (error instanceof OrdersTableError && error.transient);

const throttledNotice = defineNotice({
  code: 'archive.throttled',
  harmlessBecause: 'The same requests are sent again, only more slowly.',
  message: ({ reason, rate }: { reason: string; rate: number }) =>
    `${reason}; continuing at ${rate.toFixed(0)} capacity units per second`,
});

/**
 * Sends requests within the rate limits in `pace`, and retries throttled and transient failures. A failed write may
 * have taken effect, so its caller must distinguish that from another writer's change.
 */
export const openPacing = (pace: Pace, deps: RetryDeps = {}): Pacing => {
  const { signal, random = Math.random, tries = 8, now = () => performance.now() } = deps;
  const sleep = deps.sleep ?? ((ms: number) => pause(ms, undefined, { signal }));

  const waitMs = backoff(50, 10_000, random);
  const policy = { attempts: tries, isTransient, waitMs, sleep };

  const sendWithin = (meter: ReturnType<typeof openMeter>): Send => {
    let partialsInARow = 0;
    const slowDown = (reason: string): void => {
      const rate = meter.slower();
      deps.notice?.(throttledNotice({ reason, rate }));
    };

    return (request) =>
      retry(policy, async (attempt) => {
        signal?.throwIfAborted();
        await meter.wait();
        try {
          const result = await request(attempt);
          meter.spent(result.units);

          // A partial response makes progress, so it does not count towards the retry limit.
          partialsInARow = result.isPartial ? partialsInARow + 1 : 0;
          if (result.isPartial) {
            slowDown('DynamoDB left some keys of a batch unprocessed');
            await sleep(waitMs(partialsInARow));
          }
          return result;
        } catch (error) {
          if (!(error instanceof ThrottledError)) throw error;

          slowDown(error.message);
          throw attempt < tries ? error : new OrdersTableError(`${error.message} (${tries} attempts)`, error);
        }
      });
  };

  return {
    read: sendWithin(openMeter(pace.readUnits, now, sleep)),
    write: sendWithin(openMeter(pace.writeUnits, now, sleep)),
  };
};
