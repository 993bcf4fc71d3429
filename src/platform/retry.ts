import { setTimeout as delay } from 'node:timers/promises';
import { handleWhen, retry as retryPolicy } from 'cockatiel';

export type RetryPolicy<Result = unknown> = {
  /** The max number of calls, including the first. Default: no limit, so that `isTransient` must end them. */
  readonly attempts?: number;
  /** Default: every error is retried. */
  readonly isTransient?: (error: unknown) => boolean;
  /** Whether a result is retried like a transient error. That of the last attempt is returned. */
  readonly isFailure?: (result: Result) => boolean;
  /** Returns the delay after an attempt's error or result. Attempts are numbered from 1. Default: no delay. */
  readonly waitMs?: (attempt: number, failure: unknown) => number;
  /** Ends a delay with an AbortError. */
  readonly signal?: AbortSignal;
  /** Replaces the timer and its `signal`. */
  readonly sleep?: (ms: number) => Promise<void>;
};

/** Calls `work` until it succeeds. Throws its last error, or the first one that is not transient. */
export const retry = <Result>(
  { attempts = Infinity, isTransient = () => true, isFailure, waitMs, signal, sleep }: RetryPolicy<Result>,
  work: (attempt: number) => Promise<Result>,
): Promise<Result> => {
  // cockatiel's own delay cannot be aborted, so each retry begins with the delay instead.
  let pendingMs: number | undefined;
  const isRetried = (error: unknown): boolean => pendingMs === undefined && isTransient(error);
  const failures = handleWhen(isRetried).orWhenResult((result) => isFailure?.(result as Result) ?? false);

  const policy = retryPolicy(failures, { maxAttempts: attempts - 1 });
  policy.onRetry((failure) => {
    pendingMs = waitMs?.(failure.attempt, 'error' in failure ? failure.error : failure.value);
  });

  return policy.execute(async ({ attempt }) => {
    if (pendingMs !== undefined) await (sleep?.(pendingMs) ?? delay(pendingMs, undefined, { signal }));
    pendingMs = undefined;
    return work(attempt + 1);
  });
};

/** Exponential back-off with full jitter: a random pause of up to `baseMs` × 2^attempt, and at most `maxMs`. */
export const backoff =
  (baseMs: number, maxMs = Number.POSITIVE_INFINITY, random: () => number = Math.random) =>
  (attempt: number): number =>
    random() * Math.min(maxMs, baseMs * 2 ** attempt);
