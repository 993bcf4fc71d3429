import type { CliContext } from '../cli/context.ts';
import { openLog } from '../log.ts';
import { addressOf } from '../postgres/pool.ts';
import type { Jobs, Queue } from './jobs.ts';
import { openJobs } from './open-jobs.ts';

/**
 * Opens the job system for a CLI command, which can enqueue, inspect and schedule jobs but does not process
 * them.
 */
export const openCommandJobs = async (
  context: Pick<CliContext, 'postgres'>,
  queues: readonly Queue<object>[],
): Promise<Jobs> =>
  openJobs({
    url: addressOf(await context.postgres()),
    queues,
    works: false,
    log: openLog({ level: 'warn', service: 'jobs' }),
  });
