import { Readable } from 'node:stream';
import { ObjectExistsError, ObjectNotFoundError, type Store } from '../../src/platform/store/store.ts';
import type { DatabaseFence } from '../../src/recovery/region/database-fence.ts';
import { acquireRegionLease } from '../../src/recovery/region/lease.ts';
import type { VirtualClock } from './virtual-clock.ts';

export const ttlMs = 30_000;
/** An orchestrator replaces a process that exited after about a minute. */
const restartMs = 60_000;

/**
 * The database row that records which region is active. A replica shares this object with its primary
 * database; a diverged copy has its own.
 */
export type ClaimRow = { region?: string; renewedAt: number };

export type SimulatedRegion = {
  readonly name: string;
  readonly store: Store;
  /** The state of this region's connection to the lease store. */
  link: 'up' | 'refused' | 'silent';
  /** The region's external database, or undefined for the embedded one. */
  database: { isWritable: boolean; row: ClaimRow } | undefined;
  /** Number of this region's processes that are working as holders of the region lease. */
  working: number;
  readonly exits: string[];
  readonly log: string[];
  /** For each successful write to the lease store, the number of the process that made it. */
  readonly writers: number[];
  /** Starts processes at random times within `withinMs`. Returns a function for each that kills it. */
  readonly start: (count: number, withinMs?: number) => (() => void)[];
};

// Create these errors once. The simulation throws them many thousands of times, and capturing a stack each
// time would dominate its run time.
const notFound = new ObjectNotFoundError('record', 's3://lease');
const exists = new ObjectExistsError('record', 's3://lease');

/** Simulates a lease store with a 200 ms (±20%) round trip, and the regions that use it, in virtual time. */
export const simulateRegions = (clock: VirtualClock, seed: number) => {
  const { sleep } = clock;
  let state = seed;
  const random = (): number => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
  const objects = new Map<string, Buffer>();
  const oneWay = (): Promise<void> => sleep(80 + 40 * random());

  const storeOf = (link: () => SimulatedRegion['link'], onWrite: () => void): Store => {
    const remote = async <T>(work: () => T | Error): Promise<T> => {
      await oneWay();
      if (link() === 'silent') await sleep(60_000);
      if (link() !== 'up') throw new Error('no route to host');
      const result = work();
      await oneWay();
      if (result instanceof Error) throw result;
      return result;
    };
    return {
      url: 's3://lease',
      list: async function* () {
        yield* await remote(() => [...objects.keys()].map((key) => ({ key, size: 0, lastModified: epoch })));
      },
      get: (key) =>
        remote(() => {
          const bytes = objects.get(key);
          if (!bytes) return notFound;
          return { size: bytes.length, bytes: async () => bytes, stream: () => Readable.from([bytes]) };
        }),
      put: (key, body) =>
        remote(() => {
          if (objects.has(key)) return exists;
          objects.set(key, Buffer.from(body as string));
          onWrite();
          return { size: 0 };
        }),
      remove: (key) => remote(() => void objects.delete(key)),
    };
  };

  const addRegion = (name: string, database?: SimulatedRegion['database']): SimulatedRegion => {
    let processes = 0;
    const run = async (signal: AbortSignal, delayMs: number): Promise<void> => {
      await sleep(delayMs, { signal });
      const id = processes++;
      const link = () => (signal.aborted ? 'refused' : region.link);
      const store = storeOf(link, () => region.writers.push(id));
      const ended = Promise.withResolvers<string | undefined>();
      signal.addEventListener('abort', () => ended.resolve(undefined));
      const notice = (line: string) => void region.log.push(line);
      const options = {
        ttlMs,
        clock,
        signal,
        notice,
        onLost: ended.resolve,
        database: database && fenceOf(region, clock),
      };
      const lease = await acquireRegionLease({ name, store }, options);
      region.working++;
      const reason = await ended.promise;
      region.working--;
      lease.close();
      if (reason === undefined) return;
      region.exits.push(reason);
      return run(signal, restartMs);
    };
    const region: SimulatedRegion = {
      name,
      database,
      link: 'up',
      working: 0,
      exits: [],
      log: [],
      writers: [],
      store: storeOf(
        () => region.link,
        () => {},
      ),
      start: (count, withinMs = 20_000) =>
        Array.from({ length: count }, () => {
          const killed = new AbortController();
          run(killed.signal, random() * withinMs).catch((error: unknown) => {
            if (!killed.signal.aborted) throw error;
          });
          return () => killed.abort();
        }),
    };
    return region;
  };
  return { addRegion, objects };
};

const epoch = new Date(0);

const fenceOf = (region: SimulatedRegion, { now }: VirtualClock): DatabaseFence => {
  const row = (): ClaimRow => {
    if (!region.database?.isWritable) throw new Error('read-only');
    return region.database.row;
  };
  const write = (): void => void Object.assign(row(), { region: region.name, renewedAt: now() });
  return {
    read: async () => {
      const { region: claimed, renewedAt } = row();
      return claimed === undefined ? undefined : { region: claimed, ageMs: now() - renewedAt };
    },
    claim: async () => write(),
    renew: async () => ((row().region ?? region.name) === region.name ? write() : undefined),
  };
};

/** Whether a client could place an order in a region right now. */
export const acceptsOrders = ({ working, database }: SimulatedRegion): boolean =>
  working > 0 && database?.isWritable !== false;
