import type { CliContext } from '../cli/context.ts';
import { openCommandJobs } from '../jobs/command-jobs.ts';
import { readSubscribers } from './area-webhooks.ts';
import { deliveryQueue, type OutboxDeps } from './outbox.ts';

/** Opens the dependencies that a CLI command needs to post messages. */
export const openCommandOutbox = async (
  context: Pick<CliContext, 'postgres' | 'config'>,
): Promise<OutboxDeps & { readonly close: () => Promise<void> }> => {
  const subscribers = await readSubscribers(context.config(), await context.postgres());
  const jobs = await openCommandJobs(context, [deliveryQueue]);
  return { jobs, ...subscribers, close: () => jobs.close() };
};
