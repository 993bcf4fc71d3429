import { messageOf } from '../../shared/errors.ts';
import { skipRepeatedLines } from '../../shared/repeated-lines.ts';
import {
  appendRecord,
  type Holder,
  type LeaseRecord,
  type Region,
  readHolder,
} from '../lease-store/records.ts';
import { pollMs, withTimeout } from '../lease-store/timing.ts';
import type { DatabaseClaim } from './database-fence.ts';
import { type LeaseView, type RenewalOptions, startLeaseRenewal } from './renewal.ts';

export type RegionLeaseOptions = RenewalOptions & {
  readonly signal: AbortSignal;
  /**
   * Consulted if no region has ever held the lease. Returns a reason for this region not to take it, or
   * undefined to allow it.
   */
  readonly refuseEmptyLease?: () => Promise<string | undefined>;
  /** Returns the time of the last commit in the backups, if this region's external database lacks it. */
  readonly findLostCommit?: () => Promise<Date | undefined>;
  /** Called on every poll in standby, with the time since this process last saw an active region renew the lease. */
  readonly onStandby?: ((leaseAgeMs: number) => void) | undefined;
};

/** The lease of the region that accepts orders. */
export type RegionLease = {
  /** The region whose database had all orders when this process acquired the lease. */
  readonly data: string;
  /** Stops renewing. The region keeps the lease until it expires, so a restart causes no failover. */
  readonly close: () => void;
};

/**
 * What a process has read from the lease store while waiting for the lease. Times are by the process's own
 * clock.
 */
type Observed = {
  last: LeaseRecord | undefined;
  /** When this process first saw the newest lease record (`last`). */
  since: number;
  /** When this process last saw a new lease record from an active region, excluding regions still taking over. */
  activeAt: number;
  /** When the most recent successful read of the lease store began. */
  newestAt: number;
};

/** The result of an attempt to acquire the lease: the lease, or the reason to keep waiting. */
type Attempt = { readonly view: LeaseView; readonly data: string } | { readonly wait: string };

/**
 * Waits until this region may accept orders, and keeps its lease from then on. A region gets the lease if it held it last,
 * if nobody has held it, or if the holder has not renewed it for `ttlMs` by this machine's clock and no orders would be
 * lost. With `database`, that database must also accept writes.
 * @throws AbortError
 */
export const acquireRegionLease = async (
  region: Region,
  options: RegionLeaseOptions,
): Promise<RegionLease> => {
  const { ttlMs, clock, signal } = options;
  const seen: Observed = {
    last: undefined,
    since: clock.now(),
    activeAt: clock.now(),
    newestAt: Number.NEGATIVE_INFINITY,
  };
  const notice = skipRepeatedLines(options.notice);
  for (; ; await clock.sleep(pollMs(ttlMs), { signal })) {
    signal.throwIfAborted();
    const attempt = await tryLease(region, seen, options).catch((error: unknown) =>
      enterWithoutStore(region, seen, options, error),
    );
    if ('view' in attempt)
      return { data: attempt.data, close: startLeaseRenewal(region, attempt.view, options) };
    notice(`${region.name} is on standby: ${attempt.wait}`);
    options.onStandby?.(clock.now() - seen.activeAt);
  }
};

/** Makes one attempt to acquire the lease. @throws the lease store's errors */
const tryLease = async (
  { name, store }: Region,
  seen: Observed,
  options: RegionLeaseOptions,
): Promise<Attempt> => {
  const { ttlMs, clock, database } = options;
  const startedAt = clock.now();
  const previous = { ...seen };
  const last = await withTimeout(
    options,
    readHolder(store, startedAt - seen.newestAt < ttlMs ? seen.last : undefined),
  );
  const hasChanged = last?.number !== previous.last?.number;
  Object.assign(seen, { last, newestAt: startedAt, since: hasChanged ? clock.now() : seen.since });
  if (hasChanged && last?.holder.data === last?.holder.region) seen.activeAt = clock.now();

  const isOwn = last?.holder.region === name;
  if (last && !isOwn && startedAt - seen.since <= ttlMs)
    return { wait: `${last.holder.region} holds the lease` };

  let claim: DatabaseClaim | undefined;
  try {
    claim = database && (await withTimeout(options, database.read()));
  } catch (error) {
    return { wait: `its database does not accept writes (${messageOf(error)})` };
  }
  const refusal = isOwn ? undefined : await refuseTakeover(name, last?.holder, claim, options);
  if (refusal !== undefined) return { wait: refusal };
  if (options.findLostCommit && !isOwn && clock.now() - startedAt > ttlMs / 2)
    return { wait: 'comparing its database with the backups was slow, so it reads the lease again' };

  // Until `lastro backup` has caught up, the region's new orders have no second copy.
  const next = isOwn ? last.holder : { region: name, data: last?.holder.data ?? name, alone: true };
  const isJustRenewed = isOwn && hasChanged && startedAt - previous.newestAt < ttlMs / 3;
  const record = isJustRenewed ? last : await withTimeout(options, appendRecord(store, last, next));
  if (!record) return { wait: 'another process wrote the lease first' };
  const renewedAt = isJustRenewed ? previous.newestAt : startedAt;
  const view = { last: record, newestAt: startedAt, renewedAt, isRenewer: !isJustRenewed };

  // Report the standby metrics first, so that monitoring still sees this process if the takeover hangs.
  if (next.data !== name) options.onStandby?.(clock.now() - seen.activeAt);
  const claimedAt = clock.now();
  try {
    if (!isOwn || claim?.region !== name) await database?.claim(next.data, !isOwn);
  } catch (error) {
    return { wait: `its database could not be taken over (${messageOf(error)})` };
  }
  if (clock.now() - claimedAt > ttlMs / 2)
    return { wait: 'the takeover was slow, so it checks that it still holds the lease' };

  if (database && next.data !== name) {
    // Record that this region's database now has all orders. If another process writes the lease first, the
    // next renewal records it.
    const updated = await withTimeout(options, appendRecord(store, record, { ...next, data: name }));
    if (updated) Object.assign(view, { last: updated, isRenewer: true });
  }
  return { view, data: next.data };
};

/** Returns why this region must not take a lease that was never held or has expired; undefined if it may. */
const refuseTakeover = async (
  name: string,
  holder: Holder | undefined,
  claim: DatabaseClaim | undefined,
  { ttlMs, database, refuseEmptyLease, findLostCommit }: RegionLeaseOptions,
): Promise<string | undefined> => {
  if (claim && claim.region !== name && claim.ageMs <= ttlMs)
    return `${claim.region} is still working on the database`;
  if (!holder) return refuseEmptyLease?.();
  if (!holder.alone || holder.data !== holder.region) return undefined;
  const advice = 'Wait for that region, or accept the loss with `lastro region give-up`';
  if (!database) return `${holder.region} is not responding and has orders without a second copy. ${advice}`;
  // The database records which region last used it (`claim`). In a replica of the lease holder's database,
  // that is the holder; in a former primary that was never demoted, it is not.
  if (claim && claim.region !== holder.region)
    return `${holder.region} is not responding, and this database has not replicated its orders. ${advice}`;

  const lostAt = await findLostCommit?.();
  return (
    lostAt &&
    `the backups have commits until ${lostAt.toISOString()}, which this database lacks. Recover them with \`lastro restore --into\`, or accept their loss with \`lastro region give-up\``
  );
};

/** The active region's processes must be able to restart and scale out during an outage of the lease store. */
const enterWithoutStore = async (
  { name }: Region,
  seen: Observed,
  options: RegionLeaseOptions,
  error: unknown,
): Promise<Attempt> => {
  const { database, notice } = options;
  const wait = `the lease store is unavailable (${messageOf(error)})`;
  if (!database || (seen.last && seen.last.holder.region !== name)) return { wait };
  const claim = await withTimeout(options, database.read()).catch(() => undefined);
  if (claim?.region !== name) return { wait };
  notice(`${wait}; starting because the database names ${name} as the active region`);
  const { last, newestAt } = seen;
  return { data: name, view: { last, newestAt, renewedAt: newestAt, isRenewer: false } };
};
