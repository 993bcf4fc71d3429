import { rename, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Pool } from 'pg';
import { withOpened } from '../../platform/cli/context.ts';
import { unlessAborted } from '../../platform/concurrency.ts';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { findEmbeddedPostgres, startEmbeddedPostgres } from '../../platform/postgres/embedded.ts';
import { openPool } from '../../platform/postgres/pool.ts';
import { hasLink } from '../../platform/store/backup-link.ts';
import { openSeparateStore } from '../../platform/store/configured-store.ts';
import { messageOf } from '../../shared/errors.ts';
import { openBackupStore, storeTargetOf } from '../backup-store.ts';
import { findEarlierDatabase, hasEmbeddedDatabase } from '../first-start.ts';
import { type Region, renewLease } from '../lease-store/records.ts';
import { systemClock } from '../lease-store/timing.ts';
import { restoreHome } from '../restore.ts';
import { identifyServer } from '../server.ts';
import { openDatabaseFence } from './database-fence.ts';
import { recordHomeRegion } from './home-region.ts';
import { acquireRegionLease, type RegionLeaseOptions } from './lease.ts';
import { findUnreplayedCommit } from './unreplayed-wal.ts';

export type OpenedRegion = Region & { readonly close: () => Promise<void> };

/** Opens the lease store; undefined for an installation with one region (no `REGION_LEASE`). */
export const openRegion = async (config: Config): Promise<OpenedRegion | undefined> => {
  if (config.REGION_LEASE === undefined) return undefined;
  const { store, close } = await openSeparateStore(config, config.REGION_LEASE);
  return { name: config.AWS_REGION, store, close };
};

export type EnterRegion = Pick<RegionLeaseOptions, 'signal' | 'notice' | 'onStandby'> & {
  /** Called when this region loses the lease. By default, the process exits at once. */
  readonly onLost?: (reason: string) => void;
};

/** Returns undefined if it has nothing to do. Otherwise it must stop the process's database work before it returns. */
export type HandOver = () => Promise<void> | undefined;

export type EnteredRegion = {
  /** Sets the process's last task, for when another region takes over. */
  readonly onTakeover: (handOver: HandOver) => void;
  readonly close: () => Promise<void>;
};

const handOverMs = 15_000;

/**
 * Waits until this region is the active one. If another region was active last, the embedded database is
 * restored from the backups, and the old database folder is kept under another name. An external database
 * (`DATABASE_URL`) must fail over by itself.
 * @throws AbortError
 * @throws ExpectedError if `restoreHome` does
 */
export const enterRegion = async (
  config: Config,
  { onLost, ...options }: EnterRegion,
): Promise<EnteredRegion> => {
  const region = await openRegion(config);
  if (!region) return { onTakeover: () => {}, close: async () => {} };
  await using opened = new AsyncDisposableStack();
  opened.defer(region.close);

  let handOver: HandOver | undefined;
  const exit = (reason: string, successor?: string): void => {
    options.notice(`${region.name} is no longer the active region, so this process exits: ${reason}`);
    const handingOver = successor === undefined ? undefined : handOver?.();
    if (!handingOver) process.exit(1);

    void Promise.race([handingOver, sleep(handOverMs)]).finally(() => process.exit(1));
  };

  const url = config.DATABASE_URL;
  const pool = url === undefined ? undefined : openPool({ url, max: 2, name: 'lastro-region' });
  opened.defer(() => pool?.end());
  const lease = await acquireRegionLease(region, {
    ...options,
    ttlMs: config.REGION_LEASE_SECONDS * 1_000,
    clock: systemClock,
    onLost: onLost ?? exit,
    ...(pool
      ? {
          database: openDatabaseFence(pool, region.name, options.notice),
          findLostCommit: openLossCheck(config, pool, options.notice),
        }
      : { refuseEmptyLease: () => refuseWithoutDatabase(config) }),
  });
  opened.defer(lease.close);
  if (!pool && lease.data !== region.name) {
    await restoreDatabase(config, lease.data, options.notice);
    await renewLease(region, { data: region.name });
  }
  if (!pool) await recordHomeRegion(config.LASTRO_HOME, region.name);

  const kept = opened.move();
  return {
    onTakeover: (task) => {
      handOver = task;
    },
    close: () => kept.disposeAsync(),
  };
};

/** How long a takeover waits for the backup store, which may have been lost with the other region. */
const lossCheckMs = 30_000;

/** Compares a promoted database with the backups once, since each comparison downloads WAL. */
const openLossCheck = (
  config: Config,
  pool: Pool,
  notice: (line: string) => void,
): (() => Promise<Date | undefined>) => {
  let last: { server: string; lostAt: Date | undefined } | undefined;

  return async () => {
    const { system, timeline } = await identifyServer(pool);
    const server = `${system}/${timeline}`;
    if (last?.server !== server) {
      const lostAt = await unlessAborted(
        findUnreplayedCommit(config, pool),
        AbortSignal.timeout(lossCheckMs),
      ).catch(
        (error: unknown) =>
          void notice(`the database could not be compared with the backups: ${messageOf(error)}`),
      );
      last = { server, lostAt };
    }
    return last.lostAt;
  };
};

/**
 * Returns why this region may not take the first lease, if it may not: when a second region is added to a
 * running installation, that lease must go to the region that has the database.
 */
const refuseWithoutDatabase = async (config: Config): Promise<string | undefined> => {
  if (hasEmbeddedDatabase(config.LASTRO_HOME)) return undefined;
  const proof = await findEarlierDatabase(config);
  return (
    proof &&
    `it has no database, but ${proof}. Start the region that has it with REGION_LEASE, or run \`lastro restore\` here`
  );
};

const restoreDatabase = async (
  config: Config,
  from: string,
  notice: (line: string) => void,
): Promise<void> => {
  const home = config.LASTRO_HOME;
  const folder = join(home, 'postgres');
  notice(`${from} was the active region: restoring its database`);
  if (await stat(folder).catch(() => undefined)) {
    // A process that lost the lease exits without stopping its embedded PostgreSQL server, so that server is
    // stopped here.
    if (await findEmbeddedPostgres(home)) await (await startEmbeddedPostgres({ home })).stop();
    if (await findEmbeddedPostgres(home))
      throw new ExpectedError(
        `the database in ${home} is out of date, but other lastro processes use it: stop them first`,
        1,
      );
    const suffix = `.before-${new Date().toISOString().replaceAll(/[:.]/g, '-')}`;
    // An object store in the home is this region's alone, and as outdated as its database.
    const ownStore = join(home, 'store');
    if (config.OBJECT_STORE === undefined && hasLink(ownStore))
      await rename(ownStore, `${ownStore}${suffix}`);
    await rename(folder, `${folder}${suffix}`);
    notice(`the previous database was moved to ${folder}${suffix}`);
  }
  await withOpened(openBackupStore(config), ({ store }) =>
    restoreHome({ store, objectStore: storeTargetOf(config), notice }, home),
  );
};
