import type { Config } from '../../platform/config.ts';
import { messageOf } from '../../shared/errors.ts';
import { type LeaseRecord, readHolder } from '../lease-store/records.ts';
import { pollMs, systemClock, withTimeout } from '../lease-store/timing.ts';
import { type OpenedRegion, openRegion } from './enter.ts';

type WatchLease = {
  readonly notice: (line: string) => void;
  /** Called after each reading with the region that holds the lease, or undefined if this one or none does. */
  readonly onReading: (otherRegion: string | undefined) => void;
};

/**
 * Polls the region lease without acquiring it. Resolves after the first attempt. While the lease store is unreachable,
 * `onReading` is not called, so the caller keeps its state: an active region keeps writing, and an inactive one stays
 * paused.
 */
export const watchLease = async (
  config: Config,
  { notice, onReading }: WatchLease,
): Promise<AsyncDisposable> => {
  const opened = new AsyncDisposableStack();
  if (config.REGION_LEASE === undefined) return opened;

  const timing = { ttlMs: config.REGION_LEASE_SECONDS * 1_000, clock: systemClock };
  let region: OpenedRegion | undefined;
  let last: { record: LeaseRecord | undefined; at: number } | undefined;
  let isFailing = false;
  opened.defer(() => region?.close());

  const read = async (): Promise<void> => {
    const at = systemClock.now();
    const recent = last && at - last.at < timing.ttlMs ? last.record : undefined;
    try {
      region ??= await openRegion(config);
      last = { record: region && (await withTimeout(timing, readHolder(region.store, recent))), at };
    } catch (error) {
      if (!isFailing) notice(`the region lease cannot be read: ${messageOf(error)}`);
      isFailing = true;
      return;
    }

    isFailing = false;
    const holder = last.record?.holder.region;
    onReading(holder === config.AWS_REGION ? undefined : holder);
  };

  let reading: Promise<void> | undefined;
  const poll = (): Promise<void> => {
    reading ??= read().finally(() => {
      reading = undefined;
    });
    return reading;
  };
  const timer = setInterval(poll, pollMs(timing.ttlMs));
  opened.defer(async () => {
    await reading;
    clearInterval(timer);
  });

  await poll();
  return opened;
};
