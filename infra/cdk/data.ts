import { RemovalPolicy, Stack, type StackProps, Validations } from 'aws-cdk-lib';
import type * as dynamodb from 'aws-cdk-lib/aws-dynamodb';
import type * as ec2 from 'aws-cdk-lib/aws-ec2';
import type * as kms from 'aws-cdk-lib/aws-kms';
import type * as rds from 'aws-cdk-lib/aws-rds';
import type * as s3 from 'aws-cdk-lib/aws-s3';
import * as secrets from 'aws-cdk-lib/aws-secretsmanager';
import type * as sqs from 'aws-cdk-lib/aws-sqs';
import type { Construct } from 'constructs';
import type { Here } from '../installation.ts';
import { makeBuckets } from './buckets.ts';
import { makeDatabase } from './database.ts';
import { copiesOf, makeKey } from './key.ts';
import { makeNetwork } from './network.ts';
import { makeOrdersTable } from './orders-table.ts';
import { makeMessages } from './queues.ts';
import { makeWorkgroup } from './sql.ts';

export type Data = {
  readonly stack: Stack;
  readonly vpc: ec2.Vpc;
  readonly key: kms.Key;
  readonly database: rds.DatabaseCluster;
  /** The secret with the user name and password of the database role that owns the tables. */
  readonly owner: secrets.ISecret;
  /** The Secrets Manager secret that holds Lastro's confidential settings, keyed by setting name. */
  readonly settings: secrets.ISecret;
  readonly store: s3.Bucket;
  readonly logs: s3.Bucket;
  readonly messages: sqs.Queue;
  readonly dead: sqs.Queue;
  readonly orders: dynamodb.ITableV2;
};

/**
 * Creates the stack of stateful resources. Deleting it retains the database, the buckets, the DynamoDB table
 * and the KMS key.
 */
export const makeData = (scope: Construct, here: Here, props: StackProps): Data => {
  const stack = new Stack(scope, 'LastroData', { ...props, terminationProtection: true });
  const key = makeKey(stack);
  const vpc = makeNetwork(stack, { here, key });
  const copies = copiesOf(stack, here);
  const { database, owner } = makeDatabase(stack, { vpc, key, copies, here });
  const { store, logs } = makeBuckets(stack, { key, here });
  makeWorkgroup(stack, { store, key });
  return {
    stack,
    vpc,
    key,
    database,
    owner,
    settings: here.isStandby
      ? secrets.Secret.fromSecretNameV2(stack, 'Settings', settingsSecret)
      : makeSettings(stack, { key, copies }),
    store,
    logs,
    ...makeMessages(stack, key),
    orders: makeOrdersTable(stack, { key, here }),
  };
};

const settingsSecret = 'lastro/settings';

const makeSettings = (
  scope: Construct,
  { key, copies }: { key: kms.IKey; copies: secrets.ReplicaRegion[] },
): secrets.Secret => {
  const settings = new secrets.Secret(scope, 'Settings', {
    secretName: settingsSecret,
    description: 'What `lastro secrets new --json` prints, and the other secret settings',
    encryptionKey: key,
    replicaRegions: copies,
    removalPolicy: RemovalPolicy.RETAIN,
  });
  Validations.of(settings).acknowledge({
    id: 'AwsSolutions-SMG4',
    reason: 'Commands of Lastro rotate the signing keys, with an overlap: docs/desk/quorum-certificate.md.',
  });
  return settings;
};
