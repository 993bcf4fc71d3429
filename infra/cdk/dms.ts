import { Stack, type StackProps, Validations } from 'aws-cdk-lib';
import * as dms from 'aws-cdk-lib/aws-dms';
import * as ec2 from 'aws-cdk-lib/aws-ec2';
import * as iam from 'aws-cdk-lib/aws-iam';
import * as secrets from 'aws-cdk-lib/aws-secretsmanager';
import type { Construct } from 'constructs';
import type { Here } from '../installation.ts';
import type { Data } from './data.ts';

const folder = 'dms';

/**
 * Copies a SQL Server's tables to the bucket with AWS DMS, in the format that `lastro migrate adopt --dms` reads. It is
 * for banks that standardise on DMS; `lastro migrate` does not need it.
 */
export const makeDms = (
  scope: Construct,
  { here: { sqlServer, region }, data: { vpc, store, key } }: { here: Here; data: Data },
  props: StackProps,
): void => {
  if (!sqlServer) return;
  const stack = new Stack(scope, 'LastroDms', props);
  const service = new iam.ServicePrincipal(`dms.${region}.amazonaws.com`);
  const login = secrets.Secret.fromSecretNameV2(stack, 'Login', sqlServer.secret);
  const role = new iam.Role(stack, 'Copier', { assumedBy: service });
  for (const [actions, resource] of [
    [['s3:PutObject', 's3:DeleteObject', 's3:PutObjectTagging'], store.arnForObjects(`${folder}/*`)],
    [['s3:ListBucket'], store.bucketArn],
    [['kms:Decrypt', 'kms:GenerateDataKey'], key.keyArn],
    [['secretsmanager:GetSecretValue', 'secretsmanager:DescribeSecret'], `${login.secretArn}-??????`],
  ] as const)
    role.addToPolicy(new iam.PolicyStatement({ actions: [...actions], resources: [resource] }));
  Validations.of(role).acknowledge({
    id: 'AwsSolutions-IAM5',
    reason: 'DMS names the files itself, under its own prefix.',
  });
  const subnets = new dms.CfnReplicationSubnetGroup(stack, 'Subnets', {
    replicationSubnetGroupDescription: 'Subnets that can reach the SQL Server',
    subnetIds: vpc.selectSubnets({ subnetType: ec2.SubnetType.PRIVATE_WITH_EGRESS }).subnetIds,
  });
  const machine = new dms.CfnReplicationInstance(stack, 'Machine', {
    replicationInstanceClass: 'dms.c6i.large',
    allocatedStorage: 100,
    publiclyAccessible: false,
    autoMinorVersionUpgrade: true,
    kmsKeyId: key.keyArn,
    replicationSubnetGroupIdentifier: subnets.ref,
    vpcSecurityGroupIds: [
      new ec2.SecurityGroup(stack, 'Group', { vpc, description: 'Copies a SQL Server' }).securityGroupId,
    ],
  });
  const source = new dms.CfnEndpoint(stack, 'Source', {
    endpointType: 'source',
    engineName: 'sqlserver',
    databaseName: sqlServer.database,
    sslMode: 'require',
    microsoftSqlServerSettings: {
      secretsManagerAccessRoleArn: role.roleArn,
      secretsManagerSecretId: sqlServer.secret,
    },
  });
  const target = new dms.CfnEndpoint(stack, 'Files', {
    endpointType: 'target',
    engineName: 's3',
    s3Settings: {
      bucketName: store.bucketName,
      bucketFolder: folder,
      serviceAccessRoleArn: role.roleArn,
      encryptionMode: 'SSE_KMS',
      serverSideEncryptionKmsKeyId: key.keyArn,
      dataFormat: 'csv',
      rfc4180: true,
      addColumnName: true,
      // DMS's default is the word NULL, which is also a surname.
      csvNullValue: '\\N',
    },
  });
  for (const part of [machine, source, target]) part.node.addDependency(role);
  new dms.CfnReplicationTask(stack, 'Copy', {
    replicationInstanceArn: machine.ref,
    sourceEndpointArn: source.ref,
    targetEndpointArn: target.ref,
    migrationType: 'full-load',
    tableMappings: JSON.stringify({
      rules: [
        {
          'rule-type': 'selection',
          'rule-id': '1',
          'rule-name': 'all',
          'object-locator': { 'schema-name': sqlServer.schema, 'table-name': '%', 'table-type': 'all' },
          'rule-action': 'include',
        },
      ],
    }),
    replicationTaskSettings: JSON.stringify({
      // S3 targets do not support full LOB mode, so DMS truncates values longer than `LobMaxSize`. `lastro
      // migrate run` then restores their full contents.
      TargetMetadata: {
        SupportLobs: true,
        FullLobMode: false,
        LimitedSizeLobMode: true,
        LobMaxSize: Math.max(1, sqlServer.maxLobKb ?? 32),
      },
      Logging: { EnableLogging: true },
    }),
  });
};
