import type { Notification } from '../partners/partners.ts';
import type { Queue } from '../platform/jobs/jobs.ts';
import { deliveryQueue } from '../platform/messaging/outbox.ts';

export type AssemblyJob = { orderKey: string; requestId: string; attempt?: number };

/**
 * Queue of assembly jobs, one order each. `attempt` is the order's attempt count when the job was created. A
 * job with an outdated count does nothing, so that a flapping partner does not multiply the jobs of waiting
 * orders. A job without a count always runs.
 */
export const assemblyQueue: Queue<AssemblyJob> = {
  name: 'assembly',
  role: 'desk',
  retryLimit: 8,
  retryDelaySeconds: 1,
  retryDelayMaxSeconds: 60,
  expireInSeconds: 120,
  urgent: true,
};

/**
 * Assembly queue for orders whose decision may be slow, scheduled fairly across bank departments (areas). In
 * the main queue, which fetches jobs in batches, a few such orders would delay all others.
 */
export const largeAssemblyQueue: Queue<AssemblyJob> = {
  ...assemblyQueue,
  name: 'assembly-large',
  role: 'desk',
  maxPerGroup: 2,
};

/**
 * A reminder: a repeated request to sign, or a notice of what prevents a quorum. `round` numbers an order's
 * reminders from 1.
 */
export type Reminder = {
  round: number;
  template: Notification['template'];
  people: string[];
  /** Limits a request to sign to these people. Without it, everybody whose signature is missing is asked. */
  only?: string[];
};

export type NotificationJob = {
  orderKey: string;
  requestId: string;
  reminder?: Reminder;
  /** The ids of people who are invited again if their last invitation went to another address. */
  reinvited?: string[];
  /** Notifies the signers that their signature is no longer wanted. */
  ended?: 'order_withdrawn' | 'order_expired';
};

/**
 * Queue of jobs that ask people to sign an order with quorum, or tell the ordering bank department (area)
 * that its order was refused.
 */
export const notificationQueue: Queue<NotificationJob> = {
  name: 'notification',
  role: 'desk',
  retryLimit: 40,
  retryDelaySeconds: 5,
  retryDelayMaxSeconds: 900,
  expireInSeconds: 300,
};

/**
 * Queue of the job that polls notification delivery status. It runs every minute, so failed jobs are not
 * retried.
 */
export const arrivalsQueue: Queue<object> = {
  name: 'arrivals',
  role: 'desk',
  retryLimit: 0,
  retryDelaySeconds: 1,
  retryDelayMaxSeconds: 1,
  expireInSeconds: 300,
};
export const arrivalsCron = '* * * * *';

/** Queue of the job that tries again to learn whether certificates were revoked. The next run is its retry. */
export const revocationQueue: Queue<object> = {
  name: 'revocations',
  role: 'desk',
  retryLimit: 0,
  retryDelaySeconds: 1,
  retryDelayMaxSeconds: 1,
  expireInSeconds: 900,
};
export const revocationCron = '*/5 * * * *';

const once = { retryLimit: 0, retryDelaySeconds: 1, retryDelayMaxSeconds: 1, expireInSeconds: 3_000 };

/**
 * Queue for time-critical housekeeping: deadlines and the audit seal. Concurrent runs are safe, because each
 * locks the rows that it processes.
 */
export const housekeepingQueue: Queue<object> = { ...once, name: 'housekeeping', role: 'desk' };
export const housekeepingCron = '* * * * *';

/** Queue for the slower job that deletes data past its retention period. */
export const retentionQueue: Queue<object> = { ...once, name: 'retention', role: 'desk' };
export const retentionCron = '17 * * * *';

/** All queues of the orders module. Every process that enqueues or consumes their jobs declares them. */
export const orderQueues: readonly Queue<object>[] = [
  assemblyQueue,
  largeAssemblyQueue,
  notificationQueue,
  arrivalsQueue,
  revocationQueue,
  deliveryQueue,
  housekeepingQueue,
  retentionQueue,
];
