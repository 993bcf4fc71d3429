import type { Notification } from '../../partners/partners.ts';
import type { Queue } from '../../platform/jobs/jobs.ts';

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
