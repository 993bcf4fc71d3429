import {
  BulkheadRejectedError,
  bulkhead,
  CircuitState,
  ConsecutiveBreaker,
  circuitBreaker,
  ExponentialBackoff,
  handleWhen,
  isBrokenCircuitError,
  retry,
  TimeoutStrategy,
  timeout,
  wrap,
} from 'cockatiel';
import { unlessAborted } from '../platform/concurrency.ts';
import type { BreakerState, PartnerName } from './contract.ts';
import { PartnerUnavailable, type UnavailableReason } from './unavailable.ts';

/**
 * Timeout, retry, circuit breaker and bulkhead options for a partner. The defaults suit a service that
 * responds in tens of milliseconds.
 */
export type ResilienceOptions = {
  readonly timeoutMs: number;
  /** Number of retries after the first attempt. */
  readonly retries?: number;
  /** Mean delay before the first retry. It doubles for each retry, with decorrelated jitter. */
  readonly retryDelayMs?: number;
  /** Number of consecutive failures that open the circuit breaker. */
  readonly breakAfter?: number;
  /** How long the breaker stays open before it allows one trial call. */
  readonly halfOpenAfterMs?: number;
  /** Maximum concurrent calls. Up to `queue` more wait, and the rest are rejected. */
  readonly concurrency?: number;
  readonly queue?: number;
};

export const defaultConcurrency = 64;

/** One attempt at a call, aborted by `signal`. It throws `PartnerUnavailable` for partner failures. */
type Attempt<T> = (signal: AbortSignal) => Promise<T>;

export type Guard = {
  /**
   * Runs an attempt, retrying transient failures.
   * @throws PartnerUnavailable, or the abort reason of `caller`
   */
  run<T>(attempt: Attempt<T>, caller: AbortSignal | undefined): Promise<T>;
  state(): BreakerState;
  close(): void;
};

export type GuardDeps = {
  readonly partner: PartnerName;
  /**
   * Health check that runs while the breaker is open, so that it can close even if no order calls the
   * partner.
   */
  readonly probe: Attempt<unknown>;
  readonly onRetry: () => void;
  /** `lastFailure` is the message of the latest call that counted against the partner. */
  readonly onStateChange: (state: BreakerState, lastFailure: string) => void;
};

// Retry failures that are probably transient or limited to one of the partner's machines. Timeouts are not
// retried: that would triple a slow partner's load, and the job is retried anyway.
const worthRetrying = new Set<UnavailableReason>(['connection', 'server_error', 'malformed']);

// A 4xx failure of kind `rejected` does not count towards opening the circuit breaker: the partner is
// healthy, and the request was wrong.
const countsAgainstPartner = new Set<UnavailableReason>([
  'timeout',
  'connection',
  'server_error',
  'malformed',
  'throttled',
]);

const stateNames: Record<CircuitState, BreakerState> = {
  [CircuitState.Closed]: 'closed',
  [CircuitState.HalfOpen]: 'half_open',
  [CircuitState.Open]: 'open',
  [CircuitState.Isolated]: 'open',
};

const isReason = (error: unknown, reasons: ReadonlySet<UnavailableReason>): boolean =>
  error instanceof PartnerUnavailable && reasons.has(error.reason);

const openBreaker = (breakAfter: number, halfOpenAfterMs: number) => {
  const breaker = circuitBreaker(
    // Count an aborted half-open trial call as a failure. It proves nothing about the partner, but cockatiel
    // would close the breaker.
    handleWhen(
      (error) =>
        isReason(error, countsAgainstPartner) ||
        (breaker.state === CircuitState.HalfOpen && !(error instanceof PartnerUnavailable)),
    ),
    { halfOpenAfter: halfOpenAfterMs, breaker: new ConsecutiveBreaker(breakAfter) },
  );
  return breaker;
};

/**
 * Runs an attempt with a timeout. An expired timeout fails as `timeout`; an abort by the caller is rethrown
 * unchanged.
 */
const limited = (partner: PartnerName, timeoutMs: number) => {
  // Cockatiel's aggressive timeout rejects without waiting for the attempt to stop, so an attempt that
  // ignores its abort signal cannot delay the order.
  const limit = timeout(timeoutMs, { strategy: TimeoutStrategy.Aggressive, abortOnReturn: false });
  return async <T>(attempt: Attempt<T>, caller?: AbortSignal): Promise<T> => {
    try {
      return await limit.execute(({ signal }) => attempt(signal), caller);
    } catch (error) {
      if (error instanceof PartnerUnavailable || caller?.aborted) throw error;
      throw new PartnerUnavailable(partner, 'timeout', `no complete response within ${timeoutMs} ms`, {
        cause: error,
      });
    }
  };
};

/**
 * Creates a partner's resilience policy. From the outside in: bulkhead, retry, circuit breaker, per-attempt
 * timeout. The breaker is inside the retry, so each attempt counts and an open breaker stops retries
 * immediately. The bulkhead is outermost, so calls waiting to retry still occupy a slot.
 */
export const openGuard = (deps: GuardDeps, options: ResilienceOptions): Guard => {
  const { partner } = deps;
  const { timeoutMs, retries = 2, retryDelayMs = 50, breakAfter = 5, halfOpenAfterMs = 5_000 } = options;
  const calls = bulkhead(options.concurrency ?? defaultConcurrency, options.queue ?? 2_048);
  const retried = retry(
    handleWhen((error) => isReason(error, worthRetrying)),
    {
      maxAttempts: retries,
      backoff: new ExponentialBackoff({ initialDelay: retryDelayMs, maxDelay: 1_000 }),
    },
  );
  retried.onRetry(deps.onRetry);
  const breaker = openBreaker(breakAfter, halfOpenAfterMs);
  const attemptOnce = limited(partner, timeoutMs);
  const guarded = wrap(retried, breaker);

  let halfOpenAt = 0;
  let isClosed = false;
  let probe: NodeJS.Timeout | undefined;
  const armProbe = (): void => {
    clearTimeout(probe);
    // A call or probe that was in flight at `close` can still open the breaker.
    if (isClosed) return;

    // Add up to 20% jitter, so that processes do not all probe at once. A failed probe reopens the breaker,
    // which schedules the next probe.
    const later = halfOpenAfterMs * (1 + Math.random() / 5);
    probe = setTimeout(() => void breaker.execute(() => attemptOnce(deps.probe)).catch(() => {}), later);
    probe.unref();
  };
  let lastFailure = '';
  breaker.onFailure(({ handled, reason }) => {
    if (handled && 'error' in reason && reason.error instanceof PartnerUnavailable)
      lastFailure = reason.error.message;
  });
  breaker.onStateChange((state) => {
    const name = stateNames[state];
    if (name === 'open') {
      halfOpenAt = Date.now() + halfOpenAfterMs;
      armProbe();
    } else if (name === 'closed') clearTimeout(probe);
    deps.onStateChange(name, lastFailure);
  });

  return {
    run: async (attempt, caller) => {
      try {
        // During a half-open trial call, the breaker makes other calls wait and ignores their signals, so
        // handle aborts here.
        const answer = calls.execute(() => guarded.execute(() => attemptOnce(attempt, caller)), caller);
        return await unlessAborted(answer, caller);
      } catch (error) {
        caller?.throwIfAborted();
        if (isBrokenCircuitError(error)) {
          throw new PartnerUnavailable(
            partner,
            'circuit_open',
            `the circuit breaker is open after ${breakAfter} consecutive failures; the last: ${lastFailure}`,
            {
              retryAfterMs: Math.max(0, halfOpenAt - Date.now()),
            },
          );
        }
        if (error instanceof BulkheadRejectedError) {
          throw new PartnerUnavailable(partner, 'overloaded', 'too many calls are waiting in this process');
        }
        throw error;
      }
    },
    state: () => stateNames[breaker.state],
    close: () => {
      isClosed = true;
      clearTimeout(probe);
    },
  };
};
