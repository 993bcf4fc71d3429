import { setTimeout as sleep } from 'node:timers/promises';

const longStepMs = 10;

/**
 * The pause is long enough for a short request to finish. That takes several event-loop ticks, so one
 * `setImmediate` is not enough.
 */
const pauseMs = 25;

/**
 * Runs a synchronous step whose cost grows with a request's size, and pauses afterwards if it took long. Other
 * requests then wait for one step of a large request, not for all of them.
 */
export const yieldAfter = async <Result>(step: () => Result): Promise<Result> => {
  const started = performance.now();
  try {
    return step();
  } finally {
    if (performance.now() - started > longStepMs) await sleep(pauseMs);
  }
};
