import type { CliContext } from '../cli/context.ts';
import { openCommandJobs } from '../jobs/command-jobs.ts';
import { deliveryQueue, type OutboxDeps } from './outbox.ts';

/** Opens the dependencies that a CLI command needs to post messages. */
export const openCommandOutbox = async (
  context: Pick<CliContext, 'postgres' | 'config'>,
): Promise<OutboxDeps & { readonly close: () => Promise<void> }> => {
  const jobs = await openCommandJobs(context, [deliveryQueue]);
  return { jobs, sqsUrl: context.config().MESSAGES_SQS_URL, close: () => jobs.close() };
};
