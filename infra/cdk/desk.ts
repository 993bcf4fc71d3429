import { CfnOutput, Stack, type StackProps } from 'aws-cdk-lib';
import type * as ecs from 'aws-cdk-lib/aws-ecs';
import type * as iam from 'aws-cdk-lib/aws-iam';
import type * as sns from 'aws-cdk-lib/aws-sns';
import type { Construct } from 'constructs';
import type { Here } from '../installation.ts';
import { makeAlarms } from './alarms.ts';
import { makeBalancer, makeBlockedList } from './balancer.ts';
import type { Data } from './data.ts';
import { makeMetrics } from './metrics.ts';
import { makeName } from './regions.ts';
import { makeServices } from './services.ts';

/**
 * Creates the stack of the API and the workers, which each release updates. Returns the workers' IAM role.
 */
export const makeDesk = (
  scope: Construct,
  { here, data, cluster, alerts }: { here: Here; data: Data; cluster: ecs.ICluster; alerts: sns.ITopic },
  props: StackProps,
): { worker: iam.IRole } => {
  const stack = new Stack(scope, 'LastroDesk', props);
  const metrics = makeMetrics(stack, { alerts, key: data.key });
  const blocked = makeBlockedList(stack);
  const { api, worker } = makeServices(stack, { here, data, cluster, metrics, blocked });
  const { balancer, target } = makeBalancer(stack, {
    vpc: data.vpc,
    api,
    logs: data.logs,
    installation: here,
    blocked,
  });
  makeName(stack, { here, balancer });
  makeAlarms(stack, { api: target, dead: data.dead, alerts });
  new CfnOutput(stack, 'Address', {
    value: balancer.loadBalancerDnsName,
    description: `Point ${new URL(here.publicUrl).host} at this name`,
  });
  return { worker: worker.taskDefinition.taskRole };
};
