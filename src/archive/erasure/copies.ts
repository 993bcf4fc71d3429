import { withOpened } from '../../platform/cli/context.ts';
import { mapSettled } from '../../platform/concurrency.ts';
import type { Config } from '../../platform/config.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import type { Store } from '../../platform/store/store.ts';

/**
 * Deletes the old S3 versions and the replicas of deleted objects under the given prefixes, and returns how
 * many it deleted.
 */
export type PurgeCopies = (prefixes: readonly string[]) => Promise<number>;

/**
 * Purges noncurrent versions in the store's bucket, and deleted objects with their versions in `OBJECT_STORE_REPLICAS`.
 * S3 never replicates the deletion of a version, and a delete marker only hides the data.
 */
export const copyPurger =
  (config: Config, store: Store): PurgeCopies =>
  async (prefixes) => {
    let purged = await purgeVersions(config, config.OBJECT_STORE ?? store.url, prefixes);
    for (const url of config.OBJECT_STORE_REPLICAS ?? []) {
      await withOpened(openConfiguredStore({ ...config, OBJECT_STORE: url }), async ({ store: replica }) => {
        for (const prefix of prefixes) purged += await removeDeleted(store, replica, prefix);
      });
      purged += await purgeVersions(config, url, prefixes);
    }
    return purged;
  };

/**
 * Deletes the replica's objects that the primary store no longer has. The replica is listed first, so that a
 * newly written object is not mistaken for a deleted one.
 */
const removeDeleted = async (store: Store, replica: Store, prefix: string): Promise<number> => {
  const keys = new Set(await Array.fromAsync(replica.list(prefix), ({ key }) => key));
  for await (const { key } of store.list(prefix)) keys.delete(key);
  await mapSettled([...keys], 16, (key) => replica.remove(key));
  return keys.size;
};

const purgeVersions = async (config: Config, url: string, prefixes: readonly string[]): Promise<number> => {
  if (!url.startsWith('s3://')) return 0;
  const { openBucket } = await import('../table/bucket-lifecycle.ts');
  const [address = url, query] = url.split('?');
  const region = new URLSearchParams(query).get('region') ?? config.AWS_REGION;
  const bucket = openBucket(address.replace(/\/+$/, ''), { region, endpoint: config.AWS_ENDPOINT_URL });
  try {
    let purged = 0;
    for (const prefix of prefixes) purged += await bucket.purgeVersions(prefix);
    return purged;
  } finally {
    bucket.close();
  }
};
