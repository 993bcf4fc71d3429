import { addAbortListener } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';

/** Runs tasks one at a time, in the order of submission. */
export type SerialQueue = <T>(work: () => Promise<T>) => Promise<T>;

export const openSerialQueue = (): SerialQueue => {
  let last: Promise<unknown> = Promise.resolve();
  return (work) => {
    const result = last.then(work);
    last = result.catch(() => {});
    return result;
  };
};

/**
 * Maps items with at most `limit` concurrent calls, keeping their order. After a failure it starts no more
 * calls, waits for the running ones, and throws the first failure, so nothing is left running.
 */
export const mapSettled = async <T, R>(
  items: readonly T[],
  limit: number,
  work: (item: T, index: number) => Promise<R>,
): Promise<R[]> => {
  const results: R[] = new Array(items.length);
  const failures: unknown[] = [];
  let next = 0;
  const worker = async (): Promise<void> => {
    for (let at = next++; at < items.length && failures.length === 0; at = next++) {
      try {
        results[at] = await work(items[at] as T, at);
      } catch (error) {
        failures.push(error);
      }
    }
  };
  await Promise.all(Array.from({ length: Math.min(limit, items.length) }, worker));
  if (failures.length > 0) throw failures[0];
  return results;
};

/**
 * Opens a resource lazily and shares it among all callers. A failure is not cached, so the next call retries.
 */
export const openOnce = <T>(open: () => Promise<T>): (() => Promise<T>) => {
  let opened: Promise<T> | undefined;
  return () => {
    opened ??= open().catch((error: unknown) => {
      opened = undefined;
      throw error;
    });
    return opened;
  };
};

/** Waits for `work`, or throws the signal's reason if it aborts first. The work itself is not cancelled. */
export const unlessAborted = async <T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> => {
  if (!signal) return work;
  const aborted = Promise.withResolvers<never>();
  using _listener = addAbortListener(signal, () => aborted.reject(signal.reason));
  return await Promise.race([work, aborted.promise]);
};

const maxTurnMs = 10;
let turnBegan = 0;

/** Lets timers, signals and sockets run now and then, during a long series of synchronous reads. */
export const yieldAtTimes = async (): Promise<void> => {
  if (performance.now() - turnBegan < maxTurnMs) return;

  await nextTurn();
  turnBegan = performance.now();
};
