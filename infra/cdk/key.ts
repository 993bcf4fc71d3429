import { RemovalPolicy, Stack } from 'aws-cdk-lib';
import * as iam from 'aws-cdk-lib/aws-iam';
import * as kms from 'aws-cdk-lib/aws-kms';
import type * as secrets from 'aws-cdk-lib/aws-secretsmanager';
import type { Construct } from 'constructs';
import type { Here } from '../installation.ts';

export const keyAlias = 'alias/lastro';

/** Returns the ARN of the KMS key in another region. The key must already exist. */
export const keyIn = (region: string, account: string): string =>
  `arn:aws:kms:${region}:${account}:${keyAlias}`;

/**
 * Returns the region to which secrets are replicated, with the KMS key that encrypts them there. Empty if the
 * installation has one region.
 */
export const copiesOf = (scope: Construct, { account, peer }: Here): secrets.ReplicaRegion[] =>
  peer
    ? [{ region: peer, encryptionKey: kms.Key.fromKeyArn(scope, 'SecretsKey', keyIn(peer, account)) }]
    : [];

/**
 * Creates the KMS key that encrypts all stored data. If it is deleted, the backups and buckets become
 * unreadable.
 */
export const makeKey = (scope: Construct): kms.Key => {
  const key = new kms.Key(scope, 'Key', {
    alias: keyAlias,
    enableKeyRotation: true,
    removalPolicy: RemovalPolicy.RETAIN,
  });
  const { region } = Stack.of(scope);
  // IAM roles get access to the key through their own policies. CloudWatch Logs must be granted access in the
  // key policy.
  key.grantEncryptDecrypt(new iam.ServicePrincipal(`logs.${region}.amazonaws.com`));
  return key;
};
