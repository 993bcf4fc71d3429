import { LeaseHeldError, type WithLease, withLease } from '../ledger/leases.ts';
import { retry } from '../retry.ts';
import { runLeaseTtlMs } from './run-lease.ts';

/** Runs `work` under a lease, waiting for up to two minutes if another process holds it, or until `givesUp` aborts. */
export const whenFree = async <T>(
  lease: WithLease,
  work: Parameters<typeof withLease<T>>[1],
  givesUp?: AbortSignal,
): Promise<T> => {
  const deadline = performance.now() + 4 * runLeaseTtlMs;
  const isTransient = (error: unknown): boolean =>
    error instanceof LeaseHeldError && performance.now() <= deadline && !givesUp?.aborted;

  return retry({ isTransient, waitMs: () => 100, signal: lease.signal }, () => withLease(lease, work));
};
