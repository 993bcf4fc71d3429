import type { Config } from '../../platform/config.ts';
import { withoutCredentials } from '../../platform/store/configured-store.ts';
import { describeError, type Finding, fail, ok, unchecked, warn } from './finding.ts';

const guide = 'See docs/operations/recovery.md.';
const timeoutMs = 10_000;

/** Lastro's backups do not copy a bucket, so it must protect itself. */
export const checkBucket = async (config: Config, url: string): Promise<Finding> => {
  const { readBucketProtection } = await import('./bucket-protection.ts');
  const options = { region: config.AWS_REGION, endpoint: config.AWS_ENDPOINT_URL };
  const name = withoutCredentials(url);

  const found = await readBucketProtection(url, options, AbortSignal.timeout(timeoutMs)).catch(describeError);
  if (typeof found === 'string') {
    return unchecked(
      `${name}: ${found}`,
      `Allow s3:GetBucketVersioning and s3:GetReplicationConfiguration. ${guide}`,
    );
  }

  if (!found.isVersioned) {
    return fail(
      `${name} has no versioning, so a deleted file is lost`,
      `Turn on versioning and replication. ${guide}`,
    );
  }
  if (found.isReplicated) {
    return ok(`${name} has versioning and replication`);
  }
  return config.BACKUP_SCHEDULE === 'external'
    ? ok(`${name} has versioning; it has no replication, and another tool makes the backups`)
    : warn(
        `${name} has versioning, but no replication`,
        `Replicate it to another site, or its loss loses the lake. ${guide}`,
      );
};
