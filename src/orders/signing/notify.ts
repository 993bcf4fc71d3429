import type { JobContext } from '../../platform/jobs/jobs.ts';
import { type NotificationDeps, notifyParticipants } from '../assembly/notification.ts';
import type { NotificationJob } from '../queues.ts';
import { type RecheckDeps, recheckOrder } from '../recheck/recheck.ts';
import { markAffectedOrders } from '../store/affected-orders.ts';
import { withoutDeparted } from './departed.ts';

/**
 * The job of the notification queue. It can run hours after it was created, so the order is brought up to date before
 * anybody is asked to sign. If a partner is down the job fails and is retried.
 */
export const runNotificationJob = async (
  deps: NotificationDeps & RecheckDeps,
  job: NotificationJob,
  context: Pick<JobContext, 'signal'>,
): Promise<void> => {
  const { orderKey, requestId, reminder } = job;
  await markAffectedOrders(deps.db);
  await recheckOrder(deps, orderKey, { author: 'lastro', requestId, cause: 'notification' });
  if (reminder?.template !== 'quorum_missing') return notifyParticipants(deps, job, context);
  const people = await withoutDeparted(deps.db, { orderKey, people: reminder.people, at: deps.clock() });
  await notifyParticipants(deps, { ...job, reminder: { ...reminder, people } }, context);
};
