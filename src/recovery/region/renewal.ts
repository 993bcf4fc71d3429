import { messageOf } from '../../shared/errors.ts';
import { appendRecord, type LeaseRecord, type Region, readHolder } from '../lease-store/records.ts';
import { type LeaseTiming, pollMs, withTimeout } from '../lease-store/timing.ts';
import type { DatabaseFence } from './database-fence.ts';

export type RenewalOptions = LeaseTiming & {
  readonly notice: (line: string) => void;
  /**
   * Called when the lease is lost. This process must then stop accepting orders at once.
   * @param successor the region that has taken over, if one is known
   */
  readonly onLost: (reason: string, successor?: string) => void;
  /**
   * Records in an external database which region may use it. Absent with the embedded database, where only
   * the region lease keeps two regions from being active.
   */
  readonly database?: DatabaseFence | undefined;
};

/** What a process knows of its region's lease. Times are those of its own clock. */
export type LeaseView = {
  /** The newest known lease record. Absent if the process started while the lease store was unreachable. */
  last: LeaseRecord | undefined;
  /** The latest time at which `last` is known to have been the newest lease record. */
  newestAt: number;
  /** The region is known to have renewed its lease at or after this time. */
  renewedAt: number;
  /** Whether this process wrote the newest lease record, and so writes the next one too. */
  isRenewer: boolean;
};

/**
 * Number of polls without a new lease record after which another process of the region takes over the
 * renewals.
 */
const missedPollsToStepIn = 2;

/**
 * Keeps the region's lease until the returned function is called. Only the process that wrote the newest
 * lease record renews. The region's other processes only read, and count that process's records as their own
 * renewals.
 */
export const startLeaseRenewal = (region: Region, view: LeaseView, options: RenewalOptions): (() => void) => {
  const { ttlMs, clock, database } = options;
  const closing = new AbortController();
  const lose: RenewalOptions['onLost'] = (reason, successor) => {
    if (closing.signal.aborted) return;
    closing.abort();
    options.onLost(reason, successor);
  };
  const repeat = async (step: () => void | Promise<void>): Promise<void> => {
    for (;;) {
      await clock.sleep(pollMs(ttlMs), { signal: closing.signal }).catch(() => {});
      if (closing.signal.aborted) return;
      await step();
    }
  };

  // If renewals fail, stop accepting orders a third of the lease period before another region can take over.
  const checkExpiry = (): void => {
    const ageMs = clock.now() - view.renewedAt;
    if (ageMs > ttlMs * (2 / 3) - pollMs(ttlMs) / 2)
      lose(`the lease could not be renewed for ${Math.round(ageMs / 1_000)} s`);
  };

  let isWritable = true;
  let writableAt = clock.now();
  const checkDatabase = async (fence: DatabaseFence): Promise<void> => {
    try {
      const claim = await withTimeout(options, fence.read());
      if (claim && claim.region !== region.name)
        return lose(`${claim.region} has taken over the database`, claim.region);
      if (!claim || claim.ageMs > ttlMs / 3) await withTimeout(options, fence.renew());
      [isWritable, writableAt] = [true, clock.now()];
    } catch {
      // The `lastro_database_up` metric reports this failure. Renewals pause, so the lease expires and a
      // region with a promoted standby database can take it.
      isWritable = false;
      // Give up if the lease store is unreachable too, or this region would keep reporting itself as active
      // after a failover that it cannot see.
      if (clock.now() - Math.max(writableAt, view.newestAt) > ttlMs)
        lose('its database does not accept writes, and the lease store is unavailable');
    }
  };

  const poll = openPoll(region, view, {
    ...options,
    lose,
    mayRenew: () => isWritable && !closing.signal.aborted,
  });
  void repeat(database ? () => checkDatabase(database) : checkExpiry);
  void repeat(poll);
  return () => closing.abort();
};

type PollOptions = RenewalOptions & {
  readonly lose: RenewalOptions['onLost'];
  readonly mayRenew: () => boolean;
};

/**
 * Creates the poll step, which reads the lease and renews it if this process is responsible. It never
 * rejects.
 */
const openPoll = ({ name, store }: Region, view: LeaseView, options: PollOptions): (() => Promise<void>) => {
  const { ttlMs, clock, notice, database, lose, mayRenew } = options;
  let missedPolls = 0;
  let isFailing = false;
  const poll = async (): Promise<void> => {
    const startedAt = clock.now();
    const recent = startedAt - view.newestAt < ttlMs ? view.last : undefined;
    const last = await withTimeout(options, readHolder(store, recent));
    if (last && last.holder.region !== name)
      return lose(`${last.holder.region} holds the lease now`, last.holder.region);
    if (!last && !database) return lose('the lease has been deleted');
    if (last?.number === view.last?.number) missedPolls++;
    else {
      // A restore or the WAL supervisor writes a single lease record to change which region has all orders
      // (`data`) or whether orders lack a second copy (`alone`). Such a record does not mean that another
      // process has taken over the renewals.
      const [before, after] = [view.last?.holder, last?.holder];
      const isChange = before?.data !== after?.data || before?.alone !== after?.alone;
      // The new lease record was written after this process's previous read began, so that time counts as the
      // renewal. A later time cannot be known without comparing two machines' clocks.
      Object.assign(view, { renewedAt: view.newestAt, isRenewer: view.isRenewer && isChange });
      missedPolls = 0;
    }
    Object.assign(view, { last, newestAt: startedAt });
    if (!mayRenew() || (!view.isRenewer && missedPolls < missedPollsToStepIn)) return;
    const next = last && !database ? last.holder : { region: name, data: name, alone: true };
    const written = await withTimeout(options, appendRecord(store, last, next));
    if (written) Object.assign(view, { last: written, renewedAt: startedAt, isRenewer: true });
  };
  return async () => {
    try {
      await poll();
      if (isFailing) notice('the lease store is available again');
      isFailing = false;
    } catch (error) {
      const effect = database
        ? 'stays active while its database accepts writes'
        : 'will stop unless it returns';
      if (!isFailing) notice(`the lease store is unavailable (${messageOf(error)}); ${name} ${effect}`);
      isFailing = true;
    }
  };
};
