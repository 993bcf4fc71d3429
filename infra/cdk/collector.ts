import { Duration, Fn, RemovalPolicy } from 'aws-cdk-lib';
import type * as aps from 'aws-cdk-lib/aws-aps';
import * as cloudwatch from 'aws-cdk-lib/aws-cloudwatch';
import * as ecs from 'aws-cdk-lib/aws-ecs';
import type * as kms from 'aws-cdk-lib/aws-kms';
import * as logs from 'aws-cdk-lib/aws-logs';
import { deployment } from '../description/deployment.ts';
import { collectorConfig } from '../description/monitoring.ts';

/**
 * Returns the CloudWatch metric for an entry of `deployment.metrics`, as the OpenTelemetry collector
 * publishes it.
 */
export const cloudWatchMetric = ({
  name,
  dimensions,
  statistic,
}: {
  name: string;
  dimensions: Record<string, string>;
  statistic: string;
}): cloudwatch.Metric =>
  new cloudwatch.Metric({
    namespace: deployment.metrics.namespace,
    metricName: name,
    dimensionsMap: dimensions,
    statistic,
    period: Duration.minutes(1),
  });

/** Adds the OpenTelemetry collector to a task. On the loopback interface, `/metrics` needs no token. */
export const collectorOf = (
  task: ecs.FargateTaskDefinition,
  { port, metrics, key }: { port: number; metrics: aps.CfnWorkspace; key: kms.IKey },
): void => {
  task.addContainer('collector', {
    image: ecs.ContainerImage.fromRegistry(deployment.container.collector_image),
    // The task keeps running if the collector exits.
    essential: false,
    readonlyRootFilesystem: true,
    memoryReservationMiB: 128,
    environment: {
      // CloudFormation substitutes the region and the Prometheus endpoint. The collector expands the
      // remaining variables.
      AOT_CONFIG_CONTENT: Fn.sub(
        collectorConfig()
          .replace('127.0.0.1:8080', `127.0.0.1:${port}`)
          .replaceAll(/\{env:AWS_REGION\}/g, '{AWS::Region}')
          .replace(/\{env:AMP_REMOTE_WRITE_URL\}/, '{Metrics}api/v1/remote_write')
          .replaceAll('{env:', '{!env:'),
        { Metrics: metrics.attrPrometheusEndpoint },
      ),
    },
    logging: ecs.LogDrivers.awsLogs({
      streamPrefix: 'collector',
      logGroup: new logs.LogGroup(task, 'collector-log', {
        removalPolicy: RemovalPolicy.DESTROY,
        retention: logs.RetentionDays.ONE_WEEK,
        encryptionKey: key,
      }),
    }),
  });
};
