import { setTimeout as sleep } from 'node:timers/promises';
import { ApiError, type Client } from '../../../client/client.ts';
import { openSerialQueue } from '../../../platform/concurrency.ts';
import { type RetryPolicy, retry } from '../../../platform/retry.ts';
import { linesOf } from '../../../shared/lines.ts';
import { type Comparison, compareLine, type Simulate } from './compare-line.ts';

/** How many lines are in progress at once. It bounds the memory, and the load on a slow partner. */
const maxPending = 4;

const whenThrottled: RetryPolicy = {
  attempts: 3,
  isTransient: (error) => error instanceof ApiError && error.status === 429,
  waitMs: (_attempt, error) => ((error as ApiError).retryAfter ?? 1) * 1_000,
};

/** Returns a function that simulates at most `rate` requests a second, and waits if the API limits it further. */
export const openSimulator = (api: Client, rate: number, signal: AbortSignal): Simulate => {
  const inTurn = openSerialQueue();

  return (body) =>
    retry({ ...whenThrottled, signal }, async () => {
      await inTurn(() => sleep(1_000 / rate, undefined, { signal }));
      return api('POST /v1/orders/simulate', { body, query: { purpose: 'comparison' } });
    });
};

const isBlank = (bytes: Uint8Array): boolean => bytes.every((byte) => byte <= 0x20);

/** Compares the lines of UTF-8 text, and yields their results in the same order. */
export async function* compareLines(
  simulate: Simulate,
  text: AsyncIterable<Uint8Array>,
): AsyncGenerator<Comparison> {
  const pending: Promise<Comparison>[] = [];
  let line = 0;

  for await (const bytes of linesOf(text)) {
    line += 1;
    if (isBlank(bytes)) {
      continue;
    }

    const comparison = compareLine(simulate, line, bytes);
    // A failure is thrown in its turn, after the earlier lines' results.
    comparison.catch(() => {});
    pending.push(comparison);
    if (pending.length === maxPending) {
      yield* pending.splice(0, 1);
    }
  }
  yield* pending;
}
