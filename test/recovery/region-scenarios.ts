import { expect } from 'vitest';
import { acceptsOrders, type SimulatedRegion, simulateRegions, ttlMs } from './simulated-regions.ts';
import { openVirtualClock, type VirtualClock } from './virtual-clock.ts';

export const minute = 60_000;

/** Returns a function that advances the clock and fails if two regions ever accept orders at once. */
export const passTimeOn =
  (clock: VirtualClock) =>
  (ms: number, ...regions: SimulatedRegion[]): Promise<void> =>
    clock.advance(ms, () => {
      if (regions.filter(acceptsOrders).length > 1) throw new Error('two regions accept orders');
    });

/** Simulates two regions: `primary` with the writable database, and `standby` with its read replica. */
export const withReplica = (clock: VirtualClock, seed: number) => {
  const { addRegion, objects } = simulateRegions(clock, seed);
  const row = { renewedAt: 0 };
  const writer = { isWritable: true, row };
  const replica = { isWritable: false, row };
  return {
    objects,
    writer,
    replica,
    primary: addRegion('primary', writer),
    standby: addRegion('standby', replica),
  };
};

type Size = { readonly processes: number; readonly minutes: number };

/**
 * Checks, with an external database, that no process exits while healthy and that one region accepts orders
 * through failover and failback.
 */
export const checkFailoverAndFailback = async (
  first: 'primary' | 'standby',
  { processes, minutes }: Size,
): Promise<void> => {
  const clock = openVirtualClock();
  const { writer, replica, primary, standby } = withReplica(clock, first.charCodeAt(0));
  const pass = (ms: number): Promise<void> => passTimeOn(clock)(ms, primary, standby);
  for (const region of first === 'primary' ? [primary, standby] : [standby, primary]) {
    region.start(processes);
    await pass(minute);
  }
  primary.writers.length = 0;
  await pass(minutes * minute);
  expect([primary.working, standby.working]).toEqual([processes, 0]);
  expect([...primary.exits, ...standby.exits]).toEqual([]);
  expect(new Set(primary.writers).size).toBe(1);
  expect(standby.writers).toEqual([]);

  [writer.isWritable, replica.isWritable] = [false, true];
  await pass(ttlMs + 15_000);
  expect([primary.working, standby.working]).toEqual([0, processes]);
  await pass(2 * minute);

  [writer.isWritable, replica.isWritable] = [true, false];
  await pass(ttlMs + 15_000);
  expect([primary.working, standby.working]).toEqual([processes, 0]);
  await pass(2 * minute);
  // Each process exited once, to restart as a standby.
  expect([primary.exits.length, standby.exits.length, primary.working]).toEqual([
    processes,
    processes,
    processes,
  ]);
};

/**
 * Checks, with an embedded database, that exactly one process at a time renews the region lease. The renewing
 * process is killed six times, and no other process may exit.
 */
export const checkRenewerReplacement = async ({ processes, minutes }: Size): Promise<void> => {
  const clock = openVirtualClock();
  const { addRegion, objects } = simulateRegions(clock, 7);
  const [one, next] = [addRegion('one'), addRegion('next')];
  const pass = (ms: number): Promise<void> => passTimeOn(clock)(ms, one, next);
  // Start the processes without a random delay, so that each process's number equals its index in `kills`.
  const kills = one.start(processes, 0);
  await pass(minute);
  next.start(2);
  for (let round = 0; round < 6; round++) {
    one.writers.length = 0;
    await pass((minutes * minute) / 6);
    expect(new Set(one.writers).size).toBe(1);
    kills[one.writers.at(-1) ?? -1]?.();
    await pass(ttlMs);
  }
  expect([one.working, next.working, one.exits]).toEqual([processes - 6, 0, []]);
  expect(objects.size).toBeLessThan(1_010);
};
