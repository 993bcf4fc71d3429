import {
  DescribeServicesCommand,
  ECSClient,
  type ECSClientConfig,
  UpdateServiceCommand,
} from '@aws-sdk/client-ecs';
import { plainCount } from '../../shared/wording/counted.ts';

/** Operations on ECS services. `service` is the value of an alert's label, such as `api` or `worker`. */
export type Services = {
  /** Starts a rolling restart, which keeps the number of running tasks. */
  readonly restart: (service: string) => Promise<string>;
  /** Adds one ECS task to the service, unless it already has the maximum number. */
  readonly scale: (service: string) => Promise<string>;
};

/** Limit of automatic scaling. More tasks cost money and load the database, so an operator must decide. */
const maxTasks = 10;

/**
 * Opens the ECS services. `place` is the cluster and the pattern of service names, such as
 * `desk/lastro-{service}`.
 */
export const openServices = (place: string, settings: ECSClientConfig): Services => {
  const client = new ECSClient(settings);
  const [cluster = '', pattern = ''] = place.split('/');
  const nameOf = (service: string): string => pattern.replace('{service}', service);
  return {
    restart: async (service) => {
      const name = nameOf(service);
      await client.send(new UpdateServiceCommand({ cluster, service: name, forceNewDeployment: true }));
      return `started a rolling restart of ${name}`;
    },
    scale: async (service) => {
      const name = nameOf(service);
      const { services } = await client.send(new DescribeServicesCommand({ cluster, services: [name] }));
      const tasks = services?.[0]?.desiredCount;
      if (tasks === undefined) throw new Error(`ECS service ${name} not found in cluster ${cluster}`);
      if (tasks >= maxTasks)
        throw new Error(`${name} already has ${plainCount(tasks, 'task')}; scale it further manually`);
      await client.send(new UpdateServiceCommand({ cluster, service: name, desiredCount: tasks + 1 }));
      return `scaled ${name} from ${tasks} to ${plainCount(tasks + 1, 'task')}`;
    },
  };
};
