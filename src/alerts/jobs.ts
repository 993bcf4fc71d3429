import type { Jobs, Queue } from '../platform/jobs/jobs.ts';
import type { RetryRun } from '../platform/jobs/run-kinds.ts';
import { openActions } from './actions/actions.ts';
import type { Services } from './actions/ecs.ts';
import { alertActionQueue, runAction } from './actions/run.ts';
import { alertMessageQueue, type DeliverDeps, deliverMessage } from './deliver.ts';

/** The alert queues. Every process that produces or consumes their jobs declares them. */
export const alertQueues: readonly Queue<object>[] = [alertMessageQueue, alertActionQueue];

/** Starts the workers of the alert queues, which run until the job system is closed. */
export const workOnAlerts = async (
  deps: DeliverDeps & {
    readonly jobs: Jobs;
    readonly retries: Readonly<Record<string, RetryRun>>;
    readonly services: Services | undefined;
  },
): Promise<void> => {
  const actions = openActions(deps);
  await deps.jobs.work(alertActionQueue, 1, (job, context) => runAction({ ...deps, actions }, job, context));
  await deps.jobs.work(alertMessageQueue, 4, (job, context) => deliverMessage(deps, job, context));
};
