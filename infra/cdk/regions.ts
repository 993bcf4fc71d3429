import { ArnFormat, Stack, type StackProps, Validations } from 'aws-cdk-lib';
import * as cloudwatch from 'aws-cdk-lib/aws-cloudwatch';
import type * as elb from 'aws-cdk-lib/aws-elasticloadbalancingv2';
import * as rds from 'aws-cdk-lib/aws-rds';
import * as route53 from 'aws-cdk-lib/aws-route53';
import * as s3 from 'aws-cdk-lib/aws-s3';
import type { Construct } from 'constructs';
import { deployment } from '../description/deployment.ts';
import { type Here, type Installation, leaseBucket } from '../installation.ts';
import { closed, lifecycleRules } from './buckets.ts';
import { cloudWatchMetric } from './collector.ts';
import { databaseName, globalDatabaseName } from './database.ts';

/** What the regions share: the global database, and the lease that names the active region. */
export const makeLinks = (
  scope: Construct,
  { region, account, standby }: Installation,
  { tags }: StackProps,
): void => {
  if (!standby) return;
  const stackIn = (id: string, where: string): Stack =>
    new Stack(scope, id, { env: { account, region: where }, tags, terminationProtection: true });
  const database = stackIn('LastroGlobalDatabase', region);
  new rds.CfnGlobalCluster(database, 'Database', {
    globalClusterIdentifier: globalDatabaseName,
    deletionProtection: true,
    sourceDbClusterIdentifier: database.formatArn({
      service: 'rds',
      resource: 'cluster',
      resourceName: databaseName,
      arnFormat: ArnFormat.COLON_RESOURCE_NAME,
    }),
  });
  const lease = new s3.Bucket(stackIn('LastroLease', standby.leaseRegion), 'Lease', {
    ...closed,
    bucketName: leaseBucket(account),
    encryption: s3.BucketEncryption.S3_MANAGED,
    lifecycleRules: lifecycleRules(deployment.lifecycle.lease),
  });
  Validations.of(lease).acknowledge({
    id: 'AwsSolutions-S1',
    reason: 'Each lease record names its writer and time, and one is written every few seconds.',
  });
};

/**
 * Creates the DNS failover record for Lastro's host name. The standby region passes the load balancer's
 * health check too, so Route 53 follows a metric that is 1 only in the active region.
 */
export const makeName = (
  scope: Construct,
  { here, balancer }: { here: Here; balancer: elb.ApplicationLoadBalancer },
): void => {
  const { standby, isStandby, region, publicUrl } = here;
  if (!standby) return;
  const { alarmName } = new cloudwatch.Alarm(scope, 'TakesNoOrders', {
    alarmDescription: 'This region is not accepting orders. That is normal while the other region is active.',
    metric: cloudWatchMetric(deployment.metrics.active_region),
    comparisonOperator: cloudwatch.ComparisonOperator.LESS_THAN_THRESHOLD,
    threshold: 1,
    evaluationPeriods: 1,
    treatMissingData: cloudwatch.TreatMissingData.BREACHING,
  });
  const { healthCheckId } = new route53.HealthCheck(scope, 'TakesOrders', {
    type: route53.HealthCheckType.CLOUDWATCH_METRIC,
    alarmIdentifier: { name: alarmName, region },
    insufficientDataHealthStatus: route53.InsufficientDataHealthStatusEnum.UNHEALTHY,
  });
  new route53.CfnRecordSet(scope, 'Name', {
    name: new URL(publicUrl).hostname,
    type: 'A',
    hostedZoneId: standby.hostedZoneId,
    setIdentifier: region,
    failover: isStandby ? 'SECONDARY' : 'PRIMARY',
    healthCheckId,
    aliasTarget: {
      dnsName: balancer.loadBalancerDnsName,
      hostedZoneId: balancer.loadBalancerCanonicalHostedZoneId,
      // Target health cannot identify the active region, because the load balancer's targets are healthy in
      // both.
      evaluateTargetHealth: false,
    },
  });
};
