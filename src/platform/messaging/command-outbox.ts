import type { CliContext } from '../cli/context.ts';
import { openCommandJobs } from '../jobs/command-jobs.ts';
import { deliveryQueue, type OutboxDeps, subscribersOf } from './outbox.ts';

/** Opens the dependencies that a CLI command needs to post messages. */
export const openCommandOutbox = async (
  context: Pick<CliContext, 'postgres' | 'config'>,
): Promise<OutboxDeps & { readonly close: () => Promise<void> }> => {
  const subscribers = subscribersOf(context.config());
  const jobs = await openCommandJobs(context, [deliveryQueue]);
  return { jobs, ...subscribers, close: () => jobs.close() };
};
