// @module-tag slow
import { beforeEach, describe, expect, it } from 'vitest';
import {
  checkFailoverAndFailback,
  checkRenewerReplacement,
  minute,
  passTimeOn,
  withReplica,
} from '../../../test/recovery/region-scenarios.ts';
import { type SimulatedRegion, simulateRegions, ttlMs } from '../../../test/recovery/simulated-regions.ts';
import { openVirtualClock, type VirtualClock } from '../../../test/recovery/virtual-clock.ts';
import { acceptOrderLoss, renewLease } from '../lease-store/records.ts';

let clock: VirtualClock;
beforeEach(() => {
  clock = openVirtualClock();
});

const pass = (ms: number, ...regions: SimulatedRegion[]): Promise<void> => passTimeOn(clock)(ms, ...regions);

const finish = async <T>(call: Promise<T>, ms = 2_000): Promise<T> => {
  await clock.advance(ms);
  return call;
};

const killAll = (processes: (() => void)[]): void => {
  for (const kill of processes) kill();
};

const holderOf = (objects: Map<string, Buffer>): unknown => JSON.parse(String([...objects.values()].at(-1)));

describe('with an external database', () => {
  it.each(['primary', 'standby'] as const)(
    'only one region accepts orders at a time through failover and failback, with the %s started first',
    (first) => checkFailoverAndFailback(first, { processes: 20, minutes: 3 }),
  );

  it.each(['refused', 'silent'] as const)(
    'the active region keeps working, and can start more processes, while connections to the lease store are %s',
    async (link) => {
      const { primary, standby } = withReplica(clock, 1);
      primary.start(3);
      standby.start(3);
      await pass(minute, primary, standby);
      primary.link = link;
      primary.start(2);
      await pass(10 * minute, primary, standby);
      expect([primary.working, standby.working]).toEqual([5, 0]);
      primary.link = 'up';
      primary.writers.length = 0;
      await pass(2 * minute, primary, standby);
      expect(primary.exits).toEqual([]);
      expect(primary.writers.length).toBeGreaterThan(20);
    },
  );

  it("keeps the active region's processes running through a database outage", async () => {
    const { writer, primary, standby } = withReplica(clock, 2);
    primary.start(3);
    standby.start(3);
    await pass(minute, primary, standby);
    writer.isWritable = false;
    await pass(5 * minute, primary, standby);
    writer.isWritable = true;
    await pass(minute, primary, standby);
    expect([primary.working, standby.working, primary.exits]).toEqual([3, 0, []]);
  });

  it('stops a region that has lost both its writable database and the lease store', async () => {
    const { writer, replica, primary, standby } = withReplica(clock, 3);
    primary.start(3);
    standby.start(3);
    await pass(minute, primary, standby);
    [primary.link, writer.isWritable, replica.isWritable] = ['refused', false, true];
    await pass(3 * minute, primary, standby);
    expect([primary.working, standby.working]).toEqual([0, 3]);
  });

  it('keeps the standby inactive if both regions reach the same writable database and the primary loses only the lease store', async () => {
    const { replica, primary, standby } = withReplica(clock, 4);
    replica.isWritable = true;
    const processes = primary.start(3);
    await pass(minute, primary, standby);
    standby.start(3);
    primary.link = 'refused';
    await pass(5 * minute, primary, standby);
    expect([primary.working, standby.working]).toEqual([3, 0]);
    killAll(processes);
    await pass(minute, primary, standby);
    expect(standby.working).toBe(3);
  });

  it('does not fail back to a region whose database lacks the orders accepted since the failover', async () => {
    const { writer, replica, primary, standby } = withReplica(clock, 5);
    const lost = primary.start(2);
    const promoted = standby.start(2);
    await pass(minute, primary, standby);
    killAll(lost);
    Object.assign(replica, { isWritable: true, row: { ...writer.row } });
    await pass(minute, primary, standby);
    expect(standby.working).toBe(2);
    primary.start(2);
    killAll(promoted);
    await pass(5 * minute, primary, standby);
    expect(primary.working).toBe(0);
    expect(primary.log.at(-1)).toContain('has not replicated its orders');
    expect(await finish(acceptOrderLoss(primary.store, { ttlMs, clock }), ttlMs + 2_000)).toBe(true);
    await pass(minute, primary, standby);
    expect(primary.working).toBe(2);
  });

  it('takes over a stored lease of the standby, and writes records with the same fields', async () => {
    const { objects, primary } = withReplica(clock, 6);
    const stored = '{"region":"standby","data":"standby","alone":true,"at":"2026-12-01T12:00:00.000Z"}\n';
    objects.set('region/000000000007.json', Buffer.from(stored));
    primary.start(2);
    await pass(2 * minute);
    expect(primary.working).toBe(2);
    expect(holderOf(objects)).toEqual({
      region: 'primary',
      data: 'primary',
      alone: true,
      at: expect.any(String),
    });
  });
});

describe('with the embedded database', () => {
  it("only one of a region's processes renews the lease; if it dies, another takes over the renewals and the rest keep running", () =>
    checkRenewerReplacement({ processes: 20, minutes: 3 }));

  it('keeps renewing the lease at the usual interval after another process changes the lease record', async () => {
    const one = simulateRegions(clock, 10).addRegion('one');
    one.start(1, 0);
    await pass(minute);
    for (const alone of [false, true, false]) {
      one.writers.length = 0;
      const change = renewLease(one, { alone });
      await pass(ttlMs / 2);
      expect(await change).toBe(true);
      expect(one.writers.length).toBeGreaterThanOrEqual(4);
    }
  });

  it('gives an unclaimed lease to exactly one of several regions', async () => {
    const { addRegion } = simulateRegions(clock, 8);
    const regions = ['a', 'b', 'c'].map((name) => addRegion(name));
    for (const region of regions) region.start(2, 0);
    await pass(2 * minute, ...regions);
    expect(regions.map(({ working }) => working).sort()).toEqual([0, 0, 2]);
  });

  it.each([1, 2, 3, 4, 5, 6])(
    'stops a region that is cut off from the lease store before another region takes over (seed %i)',
    async (seed) => {
      const { addRegion, objects } = simulateRegions(clock, seed);
      const [one, next] = [addRegion('one'), addRegion('next')];
      one.start(10);
      await pass(minute + seed * 500, one, next);
      next.start(3);
      expect(await finish(renewLease(one, { alone: false }), 5_000)).toBe(true);
      one.link = seed % 2 === 0 ? 'silent' : 'refused';
      await pass((ttlMs * 3) / 4, one, next);
      expect([one.working, next.working]).toEqual([0, 0]);
      await pass(ttlMs, one, next);
      expect(next.working).toBe(3);
      expect(holderOf(objects)).toMatchObject({ region: 'next', data: 'one' });
      one.link = 'up';
      expect(await finish(renewLease(one))).toBe(false);
      await pass(3 * minute, one, next);
      expect([one.working, next.working]).toEqual([0, 3]);
    },
  );

  it('no region takes the lease from a failed region that has unreplicated orders, until an operator accepts their loss', async () => {
    const { addRegion } = simulateRegions(clock, 9);
    const [one, next] = [addRegion('one'), addRegion('next')];
    const processes = one.start(1);
    await pass(minute);
    next.start(1);
    expect(await finish(acceptOrderLoss(next.store, { ttlMs, clock }), ttlMs + 2_000)).toBe(false);
    killAll(processes);
    await pass(3 * minute);
    expect(next.working).toBe(0);
    expect(next.log.at(-1)).toContain('lastro region give-up');
    expect(await finish(acceptOrderLoss(next.store, { ttlMs, clock }), ttlMs + 2_000)).toBe(true);
    await pass(minute);
    expect(next.working).toBe(1);
  });
});
