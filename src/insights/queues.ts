import type { Queue } from '../platform/jobs/jobs.ts';

/**
 * Each job exports the desk's tables to the lake for about a minute. It is not retried, since the next job
 * continues its work.
 */
export const exportQueue: Queue<object> = {
  name: 'lake-export',
  role: 'desk',
  retryLimit: 0,
  retryDelaySeconds: 1,
  retryDelayMaxSeconds: 1,
  expireInSeconds: 600,
};

export const insightQueues: readonly Queue<object>[] = [exportQueue];
