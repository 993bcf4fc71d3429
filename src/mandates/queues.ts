import type { Queue } from '../platform/jobs/jobs.ts';

/** Queue of the hourly retention job. A failed job is not retried, because it runs again the next hour. */
export const mandateRetentionQueue: Queue<object> = {
  name: 'mandate-retention',
  role: 'desk',
  retryLimit: 0,
  retryDelaySeconds: 1,
  retryDelayMaxSeconds: 1,
  expireInSeconds: 3_000,
};

/**
 * Queue of the job that updates the work list (what is about to lapse in all companies' mandates) and
 * schedules its weekly e-mail. It runs again each minute.
 */
export const workListQueue: Queue<object> = {
  ...mandateRetentionQueue,
  name: 'mandate-work-list',
  role: 'desk',
  expireInSeconds: 300,
};
