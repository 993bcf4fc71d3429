import { RemovalPolicy } from 'aws-cdk-lib';
import * as dynamodb from 'aws-cdk-lib/aws-dynamodb';
import type * as kms from 'aws-cdk-lib/aws-kms';
import type { Construct } from 'constructs';
import type { Here } from '../installation.ts';
import { keyIn } from './key.ts';

const tableName = 'ordens';

/**
 * The DynamoDB table of operational orders. The archive job moves old orders from it to the lake. One global
 * table serves both regions.
 */
export const makeOrdersTable = (
  scope: Construct,
  { key, here: { account, peer, isStandby } }: { key: kms.IKey; here: Here },
): dynamodb.ITableV2 => {
  if (isStandby) return dynamodb.TableV2.fromTableName(scope, 'Orders', tableName);
  return new dynamodb.TableV2(scope, 'Orders', {
    tableName,
    partitionKey: { name: 'ordem_id', type: dynamodb.AttributeType.STRING },
    globalSecondaryIndexes: [
      {
        indexName: 'por_area_data',
        partitionKey: { name: 'area_id', type: dynamodb.AttributeType.STRING },
        sortKey: { name: 'data_criacao', type: dynamodb.AttributeType.STRING },
      },
    ],
    billing: dynamodb.Billing.onDemand(),
    encryption: dynamodb.TableEncryptionV2.customerManagedKey(
      key,
      peer ? { [peer]: keyIn(peer, account) } : {},
    ),
    replicas: peer ? [{ region: peer }] : [],
    pointInTimeRecoverySpecification: { pointInTimeRecoveryEnabled: true },
    deletionProtection: true,
    removalPolicy: RemovalPolicy.RETAIN,
  });
};
