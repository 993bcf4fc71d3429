import type { Config } from '../../platform/config.ts';
import { readCatalogue } from '../../platform/privacy/catalogue.ts';
import type { BucketSettings, Replication } from '../../platform/store/replication.ts';
import { messageOf } from '../../shared/errors.ts';
import { receiptsFolder } from '../receipts/stored-receipts.ts';

const timeoutMs = 30_000;

/** The store's folders from which an erasure deletes. */
const erasedFolders = (): string[] => [
  receiptsFolder,
  ...readCatalogue()
    .flatMap(({ store }) => store)
    .filter(({ erasure }) => erasure === 'erased')
    .map(({ prefix }) => prefix),
];

const withoutSlash = (url: string): string => url.replace(/\/+$/, '');

/** Replication needs versioning, so a bucket without it has no replica even if its rules cannot be read. */
const readRules = async (bucket: BucketSettings): Promise<Replication[]> => {
  try {
    return await bucket.replications();
  } catch (error) {
    if (await bucket.isVersioned().catch(() => true)) {
      throw error;
    }
    return [];
  }
};

/** A disabled rule counts too, because its destination keeps what was copied earlier. */
const replicaUrls = async (bucket: BucketSettings): Promise<string[]> => {
  const folders = erasedFolders().map((folder) => bucket.prefix + folder);
  const copying = (await readRules(bucket)).filter(({ prefix }) =>
    folders.some((folder) => folder.startsWith(prefix) || prefix.startsWith(folder)),
  );

  return [...new Set(copying.map((rule) => withoutSlash(`s3://${rule.bucket}/${bucket.prefix}`)))];
};

/**
 * Compares `OBJECT_STORE_REPLICAS` with the bucket's replication rules. Returns what somebody must do so that an
 * erasure reaches every replica, or undefined if it already does.
 */
export const checkReplicas = async (config: Config): Promise<string | undefined> => {
  const { OBJECT_STORE: url, OBJECT_STORE_REPLICAS: replicas = [] } = config;
  if (!url?.startsWith('s3://')) {
    return undefined;
  }

  const { openBucketSettings } = await import('../../platform/store/replication.ts');
  const options = { region: config.AWS_REGION, endpoint: config.AWS_ENDPOINT_URL };
  using bucket = openBucketSettings(url, options, AbortSignal.timeout(timeoutMs));
  const listed = replicas.map((replica) => withoutSlash(replica.replace(/\?.*/, '')));

  try {
    const unlisted = (await replicaUrls(bucket)).filter((replica) => !listed.includes(replica));
    const settings = unlisted.map((replica) => `${replica}?region=REGION`).join(',');
    return unlisted.length > 0
      ? `the bucket's replication has copied its files to ${unlisted.join(' and ')}, where erased data stays. Add ${settings} to OBJECT_STORE_REPLICAS, and repeat this command`
      : undefined;
  } catch (error) {
    return `a replica may keep erased data, because the bucket's replication rules could not be read (${messageOf(error)}). Allow s3:GetReplicationConfiguration, and repeat this command`;
  }
};
