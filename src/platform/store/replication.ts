import {
  GetBucketReplicationCommand,
  GetBucketVersioningCommand,
  type ReplicationRule,
  S3Client,
  S3ServiceException,
} from '@aws-sdk/client-s3';
import { awsRequests } from '../proxy.ts';
import type { S3Options } from './s3.ts';
import { s3Location } from './s3-location.ts';

/** A rule that copies the objects whose keys begin with `prefix` to `bucket`, under the same keys. */
export type Replication = { readonly prefix: string; readonly bucket: string; readonly isEnabled: boolean };

export type BucketSettings = Disposable & {
  /** The prefix of the store's keys: empty, or ending in a slash. */
  readonly prefix: string;
  readonly isVersioned: () => Promise<boolean>;
  readonly replications: () => Promise<Replication[]>;
};

/** The statuses with which a store that is not AWS refuses a call that it does not implement. */
const unimplementedStatuses: readonly (number | undefined)[] = [405, 501];

const meansNoRules = (error: unknown): boolean =>
  error instanceof S3ServiceException &&
  (error.name === 'ReplicationConfigurationNotFoundError' ||
    unimplementedStatuses.includes(error.$metadata.httpStatusCode));

const replicationOf = ({ Filter, Prefix, Destination, Status }: ReplicationRule): Replication => ({
  prefix: Filter?.And?.Prefix ?? Filter?.Prefix ?? Prefix ?? '',
  // The destination is an ARN that ends in the bucket's name.
  bucket: Destination?.Bucket?.split(':').at(-1) ?? '',
  isEnabled: Status === 'Enabled',
});

/** Opens the versioning and replication settings of the bucket of `s3://bucket/prefix`. */
export const openBucketSettings = (
  url: string,
  options: Pick<S3Options, 'region' | 'endpoint'>,
  abortSignal: AbortSignal,
): BucketSettings => {
  const [place = url, query] = url.split('?');
  const region = new URLSearchParams(query).get('region') ?? options.region;
  const { bucket: Bucket, prefix, byPath } = s3Location(place, { ...options, region });
  const client = new S3Client({
    region,
    endpoint: options.endpoint,
    forcePathStyle: byPath,
    requestHandler: awsRequests(),
  });

  return {
    prefix,
    isVersioned: async () => {
      const { Status } = await client.send(new GetBucketVersioningCommand({ Bucket }), { abortSignal });
      return Status === 'Enabled';
    },
    replications: async () => {
      try {
        const answer = await client.send(new GetBucketReplicationCommand({ Bucket }), { abortSignal });
        return (answer.ReplicationConfiguration?.Rules ?? []).map(replicationOf);
      } catch (error) {
        if (meansNoRules(error)) {
          return [];
        }
        throw error;
      }
    },
    [Symbol.dispose]: () => client.destroy(),
  };
};
