import * as ec2 from 'aws-cdk-lib/aws-ec2';
import type * as kms from 'aws-cdk-lib/aws-kms';
import * as logs from 'aws-cdk-lib/aws-logs';
import type { Construct } from 'constructs';
import type { Place } from '../installation.ts';

const endpoints = [
  'ATHENA',
  'CLOUDWATCH_LOGS',
  'ECR',
  'ECR_DOCKER',
  'GLUE',
  'KMS',
  'SECRETS_MANAGER',
  'SQS',
] as const;

/** Three subnets in each zone: for NAT gateways, for tasks, and for the database, which has no internet route. */
export const makeNetwork = (
  scope: Construct,
  { here: { zones, size, network }, key }: { here: Place; key: kms.IKey },
): ec2.Vpc => {
  const flows = new logs.LogGroup(scope, 'Flows', {
    retention: logs.RetentionDays.THREE_MONTHS,
    encryptionKey: key,
  });
  const vpc = new ec2.Vpc(scope, 'Network', {
    ipAddresses: ec2.IpAddresses.cidr(network),
    availabilityZones: [...zones],
    natGateways: size.natGateways,
    subnetConfiguration: [
      { name: 'out', subnetType: ec2.SubnetType.PUBLIC, cidrMask: 24, mapPublicIpOnLaunch: false },
      { name: 'processes', subnetType: ec2.SubnetType.PRIVATE_WITH_EGRESS, cidrMask: 20 },
      { name: 'data', subnetType: ec2.SubnetType.PRIVATE_ISOLATED, cidrMask: 24 },
    ],
    // The S3 and DynamoDB gateway endpoints are free, and keep the lake's traffic off the NAT gateways, which
    // charge per gigabyte.
    gatewayEndpoints: {
      s3: { service: ec2.GatewayVpcEndpointAwsService.S3 },
      dynamodb: { service: ec2.GatewayVpcEndpointAwsService.DYNAMODB },
    },
    flowLogs: { all: { destination: ec2.FlowLogDestination.toCloudWatchLogs(flows) } },
  });
  for (const service of endpoints)
    vpc
      .addInterfaceEndpoint(service, {
        service: ec2.InterfaceVpcEndpointAwsService[service],
        open: false,
      })
      .connections.allowDefaultPortFrom(ec2.Peer.ipv4(network));
  return vpc;
};
