import { openBucketSettings } from '../../platform/store/replication.ts';
import type { S3Options } from '../../platform/store/s3.ts';

export type BucketProtection = { readonly isVersioned: boolean; readonly isReplicated: boolean };

/** Asks whether the bucket of `s3://bucket/prefix` keeps replaced objects, and copies that prefix to another bucket. */
export const readBucketProtection = async (
  url: string,
  options: Pick<S3Options, 'region' | 'endpoint'>,
  abortSignal: AbortSignal,
): Promise<BucketProtection> => {
  using bucket = openBucketSettings(url, options, abortSignal);
  if (!(await bucket.isVersioned())) {
    return { isVersioned: false, isReplicated: false };
  }

  const rules = await bucket.replications();
  const isReplicated = rules.some(({ isEnabled, prefix }) => isEnabled && bucket.prefix.startsWith(prefix));
  return { isVersioned: true, isReplicated };
};
