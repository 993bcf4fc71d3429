import { GetBucketReplicationCommand, GetBucketVersioningCommand, S3Client } from '@aws-sdk/client-s3';
import { awsRequests } from '../../platform/proxy.ts';
import type { S3Options } from '../../platform/store/s3.ts';
import { s3Location } from '../../platform/store/s3-location.ts';

export type BucketProtection = { readonly isVersioned: boolean; readonly isReplicated: boolean };

/** Asks whether the bucket of `s3://bucket/prefix` keeps replaced objects, and copies that prefix to another bucket. */
export const readBucketProtection = async (
  url: string,
  options: Pick<S3Options, 'region' | 'endpoint'>,
  abortSignal: AbortSignal,
): Promise<BucketProtection> => {
  const [place = url, query] = url.split('?');
  const region = new URLSearchParams(query).get('region') ?? options.region;
  const { bucket: Bucket, prefix, byPath } = s3Location(place, { ...options, region });
  const client = new S3Client({
    region,
    endpoint: options.endpoint,
    forcePathStyle: byPath,
    requestHandler: awsRequests(),
  });

  try {
    const { Status } = await client.send(new GetBucketVersioningCommand({ Bucket }), { abortSignal });
    if (Status !== 'Enabled') {
      return { isVersioned: false, isReplicated: false };
    }

    const replication = await client
      .send(new GetBucketReplicationCommand({ Bucket }), { abortSignal })
      .catch((error: unknown) => {
        if (!(error instanceof Error && error.name === 'ReplicationConfigurationNotFoundError')) {
          throw error;
        }
      });
    const isReplicated = (replication?.ReplicationConfiguration?.Rules ?? []).some(
      (rule) =>
        rule.Status === 'Enabled' &&
        prefix.startsWith(rule.Filter?.And?.Prefix ?? rule.Filter?.Prefix ?? rule.Prefix ?? ''),
    );
    return { isVersioned: true, isReplicated };
  } finally {
    client.destroy();
  }
};
