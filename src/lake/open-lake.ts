import type { Pool } from 'pg';
import type { Config } from '../platform/config.ts';
import { openDatabaseClock } from '../platform/postgres/clock.ts';
import { suppressionDeps } from '../platform/privacy/suppressions.ts';
import { openConfiguredStore } from '../platform/store/configured-store.ts';
import type { Store } from '../platform/store/store.ts';
import { readOnlyStore } from '../platform/store/store.ts';
import { messageOf } from '../shared/errors.ts';
import { defineNotice } from '../shared/notice.ts';
import { trackChanges } from './catalog/change-tracking.ts';
import { openHivePublisher } from './catalog/hive-manifests.ts';
import { jdbcCatalog } from './catalog/jdbc.ts';
import { mirrorCatalog } from './catalog/mirror.ts';
import { openCluster } from './cluster/open-cluster.ts';
import type { Lake, LakeHolds } from './iceberg/table.ts';
import { listTables, openLake } from './iceberg/tables.ts';
import { cacheSettings, describeMachine, jobLimits } from './limits.ts';
import { configuredPolicies } from './policies/policies.ts';
import { installationZone } from './zone.ts';

/** These modules are imported on demand, because they load the lake's write path, which a query does not need. */
const loadHolds = () => import('./privacy/holds/holds.ts');
const loadLinks = () => import('./privacy/links/removed-links.ts');
const loadOrderList = () => import('./order-list-name.ts');

export type ConfiguredLake = {
  readonly lake: Lake;
  /**
   * Publishes all tables for other engines, whoever changed them: Hive manifests and, with
   * `LAKE_CATALOG=jdbc+glue`, Glue entries. Returns the Glue entries that changed.
   */
  readonly publish: () => Promise<{ published: string[]; removed: string[] }>;
  /**
   * Updates the Glue entries and Hive manifests of only the tables changed through this `Lake` object. A
   * failure is only a warning, since the commits have already succeeded.
   */
  readonly publishChanged: () => Promise<void>;
  /**
   * Updates the Glue entries and Hive manifests of the changed tables, for other engines, and releases all
   * resources.
   */
  readonly close: () => Promise<void>;
};

/**
 * The lake that the settings name: its object store (`OBJECT_STORE`, else a folder in LASTRO_HOME) and its catalog
 * (`LAKE_CATALOG`).
 *
 * - `jdbc`: the Iceberg JDBC tables in this database.
 * - `jdbc+glue`: the same, and each table's pointer is published in AWS Glue after its commit.
 * - `glue`: Glue alone. A commit cannot join a transaction of PostgreSQL then, so what needs that refuses to begin
 *   (`requireTransactions`); reading and maintenance work.
 */
export const openConfiguredLake = async ({
  config,
  pool,
  clock,
  isReadOnly,
}: {
  config: Config;
  pool: Pool;
  /**
   * The source of the current time. Default: the database's clock, because a wrong host clock could delete
   * files too early, which is irreversible.
   */
  clock?: () => Date;
  /**
   * If true, the object store refuses writes and `close` updates neither Glue nor Hive manifests. For restore drills.
   */
  isReadOnly?: boolean;
}): Promise<ConfiguredLake> => {
  const { store: present, close } = await openConfiguredStore(config);
  const store = {
    ...(isReadOnly ? readOnlyStore(present) : present),
    formerUrls: await formerAddresses(pool, present.url),
  };
  const jdbc = jdbcCatalog({ db: pool });
  const name = config.LAKE_CATALOG;
  const glue = name === 'jdbc' ? undefined : await openGlue(config, store, name === 'jdbc+glue');
  const { catalog, changed } = trackChanges(glue && name === 'glue' ? glue : jdbc);
  const time = clock ? { now: clock, close: () => {} } : await openDatabaseClock(pool);
  // A Glue-only catalog is not restored with the database, so unreferenced files need not be kept for a
  // restore.
  const recovery = name === 'glue' ? undefined : { db: pool, windowMs: config.BACKUP_KEEP_DAYS * 86_400_000 };
  const mirror = glue && name === 'jdbc+glue' ? mirrorCatalog({ from: jdbc, to: glue }) : undefined;
  const cluster = await openCluster(config, { jdbc, mirror, openGlue: () => openGlue(config, store, false) });
  const limits = jobLimits(config, await describeMachine(config.LASTRO_HOME));
  const lake: Lake = {
    ...openLake({ store, catalog, clock: time.now }),
    zone: installationZone(config),
    limits,
    cache: cacheSettings(config),
    cluster,
    recovery,
    erasures: { ...suppressionDeps(config, pool), policies: () => configuredPolicies(config) },
    holds: openHolds(() => ({ config, pool, lake })),
    orderList: {
      requireUnused: async () => (await loadOrderList()).requireUnusedOrderList(pool),
      remove: async () => (await loadOrderList()).removeOrderList(lake, pool),
    },
  };
  const publishHive = openHivePublisher(lake);
  const publishChanged = async (): Promise<void> => {
    await mirror
      ?.publish(changed())
      .catch(warn('could not publish the latest commits to Glue; the worker will retry'));
    const behind =
      'the Hive manifests are out of date; wait for the worker to update them, or run `lastro table hive NAME`';
    await publishHive(changed()).catch(warn(behind));
  };
  return {
    lake,
    publish: async () => {
      // Glue entries and Hive manifests are published independently, so that a failure of one does not stop
      // the other.
      const [mirrorResult, hiveResult] = await Promise.allSettled([
        mirror?.publishAll(lake.warehouse),
        listTables(lake).then(publishHive),
      ]);
      for (const each of [mirrorResult, hiveResult]) if (each.status === 'rejected') throw each.reason;
      return (
        (mirrorResult.status === 'fulfilled' ? mirrorResult.value : undefined) ?? {
          published: [],
          removed: [],
        }
      );
    },
    publishChanged,
    close: async () => {
      time.close();
      if (!isReadOnly) await publishChanged();
      await cluster?.close();
      glue?.close();
      await close();
    },
  };
};

/** @param deps a getter, because the lake is constructed from this function's result and does not exist yet */
const openHolds = (deps: () => { config: Config; pool: Pool; lake: Lake }): LakeHolds => ({
  keep: async (table, options) => {
    const copies = await (await loadHolds()).keepHeldRows(deps(), table, options?.isDropped);
    await (await loadLinks()).rememberRemovedLinks(deps(), table, options?.isDropped);
    return copies;
  },
  mayShorten: async (table, shortened, tx) => {
    const db = tx ?? deps().pool;
    if (await (await loadLinks()).wouldLoseLinks(db, table.metadata, shortened)) return false;
    return (await loadHolds()).mayShorten(db, table, shortened);
  },
  release: async () => (await loadHolds()).releaseHeldRows(deps()),
});

/** Records the store's current address and returns its former ones. */
export const formerAddresses = async (pool: Pool, url: string): Promise<string[]> => {
  const { rows } = await pool.query<{ url: string }>('SELECT url FROM lake_addresses');
  if (!rows.some((row) => row.url === url))
    await pool.query('INSERT INTO lake_addresses (url) VALUES ($1) ON CONFLICT DO NOTHING', [url]);
  return rows.map((row) => row.url).filter((known) => known !== url);
};

const publicationBehindNotice = defineNotice({
  code: 'lake.publication_behind',
  harmlessBecause: "The commits stand in the lake's own catalog, and a worker publishes them again.",
  message: ({ what, cause }: { what: string; cause: string }) => `${what}: ${cause}`,
});

const warn =
  (what: string) =>
  (error: unknown): void =>
    process.emitWarning(publicationBehindNotice({ what, cause: messageOf(error) }).message);

/** Imports Glue support lazily, because the AWS SDK takes a quarter of a second to load. */
const openGlue = async (config: Config, store: Store, mirror: boolean) => {
  const [{ glueCatalog }, { glueColumns }] = await Promise.all([
    import('./catalog/glue.ts'),
    import('./catalog/glue-columns.ts'),
  ]);
  return glueCatalog({
    region: config.AWS_REGION,
    endpoint: config.AWS_ENDPOINT_URL,
    describe: glueColumns(store),
    mirror,
  });
};
