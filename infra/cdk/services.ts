import { Duration, Stack } from 'aws-cdk-lib';
import type * as aps from 'aws-cdk-lib/aws-aps';
import * as ec2 from 'aws-cdk-lib/aws-ec2';
import * as ecs from 'aws-cdk-lib/aws-ecs';
import * as iam from 'aws-cdk-lib/aws-iam';
import type * as waf from 'aws-cdk-lib/aws-wafv2';
import type { Construct } from 'constructs';
import { deployment } from '../description/deployment.ts';
import { renderPolicy, renderSettings } from '../description/render.ts';
import type { Here, TaskSize } from '../installation.ts';
import { cloudWatchMetric, collectorOf } from './collector.ts';
import type { Data } from './data.ts';
import { makeProcessGroup, makeTask, secretOf } from './task.ts';
import { arnsOf, valuesOf } from './values.ts';

type Services = Record<'api' | 'worker', ecs.FargateService>;

type ServicesOptions = {
  readonly here: Here;
  readonly data: Data;
  readonly cluster: ecs.ICluster;
  readonly metrics: aps.CfnWorkspace;
  readonly blocked: waf.CfnIPSet;
};

/** The API and the workers, each an ECS service that scales with its load. */
export const makeServices = (
  scope: Construct,
  { here, data, cluster, metrics, blocked }: ServicesOptions,
): Services => {
  const processes = makeProcessGroup(scope, data);
  const arns = arnsOf(Stack.of(scope), data, here, {
    blockedArn: blocked.attrArn,
    workspaceArn: metrics.attrArn,
  });
  const environment = {
    ...here.settings,
    ...renderSettings(deployment.environment, valuesOf(data, here, blocked.attrArn)),
  };
  const settings = secretOf(scope, 'Settings', data.settings);
  const secrets = Object.fromEntries(
    [...deployment.secrets, ...here.secretSettings].map((name) => [
      name,
      ecs.Secret.fromSecretsManager(settings, name),
    ]),
  );
  const serviceOf = (name: keyof Services): ecs.FargateService => {
    const { command, port, disk_gib, health_check } = deployment.tasks[name];
    const size = here.size[name];
    const sqlMemory = deployment.api_sql_memory.find(({ from_mib }) => size.memoryMiB >= from_mib);
    const task = makeTask(scope, name, {
      data,
      version: here.version,
      size,
      diskGiB: disk_gib,
      container: {
        command,
        environment: { ...(name === 'api' && sqlMemory && { SQL_MEMORY: sqlMemory.value }), ...environment },
        secrets,
        healthCheck: {
          command: health_check,
          startPeriod: Duration.seconds(deployment.container.health_start_seconds),
        },
        portMappings: [{ containerPort: port }],
      },
    });
    for (const statement of renderPolicy(deployment.policies[name], arns))
      task.addToTaskRolePolicy(iam.PolicyStatement.fromJson(statement));
    collectorOf(task, { port, metrics, key: data.key });
    const service = new ecs.FargateService(scope, name, {
      serviceName: name,
      cluster,
      taskDefinition: task,
      desiredCount: size.tasks,
      minHealthyPercent: 100,
      maxHealthyPercent: 200,
      circuitBreaker: { rollback: true },
      availabilityZoneRebalancing: ecs.AvailabilityZoneRebalancing.ENABLED,
      vpcSubnets: { subnetType: ec2.SubnetType.PRIVATE_WITH_EGRESS },
      securityGroups: [processes],
    });
    scale(service, name, size);
    return service;
  };
  return { worker: serviceOf('worker'), api: serviceOf('api') };
};

const scale = (service: ecs.FargateService, name: keyof Services, size: TaskSize): void => {
  const scaling = service.autoScaleTaskCount({ minCapacity: size.tasks, maxCapacity: size.maxTasks });
  scaling.scaleOnCpuUtilization('Cpu', { targetUtilizationPercent: 60 });
  if (name !== 'worker') return;
  const { scaling: backlog } = deployment.metrics;
  // This step scaling policy only adds workers. The CPU target-tracking policy removes them.
  scaling.scaleOnMetric('Waiting', {
    metric: cloudWatchMetric(backlog),
    scalingSteps: [
      { upper: backlog.steps[0].from, change: 0 },
      ...backlog.steps.map(({ from, add }) => ({ lower: from, change: add })),
    ],
  });
};
