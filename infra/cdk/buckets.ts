import { Duration, RemovalPolicy, Validations } from 'aws-cdk-lib';
import * as iam from 'aws-cdk-lib/aws-iam';
import * as kms from 'aws-cdk-lib/aws-kms';
import * as s3 from 'aws-cdk-lib/aws-s3';
import type { Construct } from 'constructs';
import { deployment, type LifecycleRule } from '../description/deployment.ts';
import { type Here, storeBucket } from '../installation.ts';
import { keyAlias, keyIn } from './key.ts';

/** Options of a private, versioned bucket. */
export const closed = {
  blockPublicAccess: s3.BlockPublicAccess.BLOCK_ALL,
  enforceSSL: true,
  versioned: true,
  removalPolicy: RemovalPolicy.RETAIN,
} as const;

/**
 * A lifecycle rule that moves objects to Glacier after 90 days, for data that is read only in investigations,
 * which can wait hours for a restore.
 */
const toGlacier: s3.LifecycleRule = {
  transitions: [{ storageClass: s3.StorageClass.GLACIER, transitionAfter: Duration.days(90) }],
};

/** The access logs of a stack's other buckets, kept for audits. */
export const makeAccessLogs = (scope: Construct): s3.Bucket =>
  new s3.Bucket(scope, 'AccessLogs', {
    ...closed,
    // Log delivery does not support customer-managed keys.
    encryption: s3.BucketEncryption.S3_MANAGED,
    lifecycleRules: [
      toGlacier,
      { expiration: Duration.days(400), noncurrentVersionExpiration: Duration.days(1) },
    ],
  });

/** Options of a private bucket with a customer-managed key and access logs. */
export const closedBucket = (key: kms.IKey, logs: s3.IBucket): s3.BucketProps => ({
  ...closed,
  encryption: s3.BucketEncryption.KMS,
  encryptionKey: key,
  bucketKeyEnabled: true,
  serverAccessLogsBucket: logs,
  lifecycleRules: [toGlacier],
});

const days = (count: number | null): Duration | undefined =>
  count === null ? undefined : Duration.days(count);

/** Converts the deployment description's lifecycle rules to CDK rules. */
export const lifecycleRules = (rules: readonly LifecycleRule[]): s3.LifecycleRule[] =>
  rules.map((rule) => ({
    id: rule.id,
    prefix: rule.prefix || undefined,
    expiration: days(rule.expiration_days),
    noncurrentVersionExpiration: days(rule.noncurrent_days),
    abortIncompleteMultipartUploadAfter: days(rule.abort_upload_days),
    expiredObjectDeleteMarker: rule.expired_delete_markers || undefined,
  }));

const copyToPeer = (scope: Construct, { account, peer }: Here): s3.ReplicationRule[] =>
  peer === undefined
    ? []
    : [
        {
          id: 'region',
          destination: s3.Bucket.fromBucketAttributes(scope, 'Peer', {
            bucketName: storeBucket(account, peer),
            region: peer,
          }),
          priority: 2,
          sseKmsEncryptedObjects: true,
          deleteMarkerReplication: true,
          kmsKey: kms.Key.fromKeyArn(scope, 'PeerKey', keyIn(peer, account)),
        },
      ];

/**
 * Creates the object store's bucket, replicated to the other region if there is one. Also creates a bucket
 * for copies of the audit trail's seals, which neither Lastro nor the account's administrators can change or
 * delete for ten years.
 */
export const makeBuckets = (
  scope: Construct,
  { key, here }: { key: kms.IKey; here: Here },
): { store: s3.Bucket; logs: s3.Bucket } => {
  const { account, region, peer } = here;
  const logs = makeAccessLogs(scope);
  const encrypted = closedBucket(key, logs);
  const seals = new s3.Bucket(scope, 'Seals', {
    ...encrypted,
    serverAccessLogsPrefix: 'seals/',
    objectLockDefaultRetention: s3.ObjectLockRetention.compliance(Duration.days(3653)),
  });
  const store = new s3.Bucket(scope, 'Store', {
    ...encrypted,
    bucketName: storeBucket(account, region),
    serverAccessLogsPrefix: 'store/',
    replicationRules: [
      {
        id: 'seals',
        destination: seals,
        filter: { prefix: 'audit/seals/' },
        priority: 1,
        sseKmsEncryptedObjects: true,
        kmsKey: key,
      },
      ...copyToPeer(scope, here),
    ],
    lifecycleRules: lifecycleRules(deployment.lifecycle.store),
  });
  if (peer)
    // The other region's KMS key is known only by its alias, and an IAM policy can match an alias only in a
    // condition.
    (store.node.findChild('ReplicationRole') as iam.Role).addToPolicy(
      new iam.PolicyStatement({
        actions: ['kms:Encrypt'],
        resources: [`arn:aws:kms:${peer}:${account}:key/*`],
        conditions: { 'ForAnyValue:StringEquals': { 'kms:ResourceAliases': keyAlias } },
      }),
    );
  Validations.of(store).acknowledge({
    id: 'AwsSolutions-IAM5',
    reason: 'Replication copies every object, so its role cannot name them.',
  });
  return { store, logs };
};
