import { CfnOutput, Stack, type StackProps } from 'aws-cdk-lib';
import * as ec2 from 'aws-cdk-lib/aws-ec2';
import * as ecs from 'aws-cdk-lib/aws-ecs';
import type { Construct } from 'constructs';
import { deployment } from '../description/deployment.ts';
import { renderSettings } from '../description/render.ts';
import type { Here } from '../installation.ts';
import type { Data } from './data.ts';
import { makeProcessGroup, makeTask, secretOf } from './task.ts';
import { clusterName, valuesOf } from './values.ts';

/**
 * The task that upgrades the schema, as the owner of the tables. It has its own stack because it runs before the new
 * version's processes start, while the old ones keep running.
 */
export const makeUpgrade = (
  scope: Construct,
  { here, data }: { here: Here; data: Data },
  props: StackProps,
): ecs.Cluster => {
  const stack = new Stack(scope, 'LastroUpgrade', props);
  const { vpc } = data;
  const cluster = new ecs.Cluster(stack, 'Cluster', {
    clusterName,
    vpc,
    containerInsightsV2: ecs.ContainerInsights.ENHANCED,
  });
  const { command, disk_gib } = deployment.tasks.upgrade;
  const task = makeTask(stack, 'upgrade', {
    data,
    version: here.version,
    diskGiB: disk_gib,
    size: { cpu: 512, memoryMiB: 1024 },
    container: {
      command: [...command],
      environment: {
        ...here.settings,
        ...renderSettings(deployment.upgrade_environment, valuesOf(data, here)),
      },
      secrets: {
        PGPASSWORD: ecs.Secret.fromSecretsManager(secretOf(stack, 'Owner', data.owner), 'password'),
      },
    },
  });
  const { subnetIds } = vpc.selectSubnets({ subnetType: ec2.SubnetType.PRIVATE_WITH_EGRESS });
  const network = `subnets=[${subnetIds.join(',')}],securityGroups=[${makeProcessGroup(stack, data).securityGroupId}]`;
  new CfnOutput(stack, 'Run', {
    description: 'Upgrades the schema. Wait until the task has exited with 0',
    value: `aws ecs run-task --cluster ${clusterName} --launch-type FARGATE --task-definition ${task.family} --network-configuration 'awsvpcConfiguration={${network}}'`,
  });
  return cluster;
};
