import { type InviteAgain, withRepresented } from '../../mandates/mandates.ts';
import type { OrdersDeps } from '../dependencies.ts';
import { notificationQueue } from '../queues.ts';
import { readOrdersAwaiting } from '../store/invitations.ts';

/**
 * Returns a function that queues new invitations to sign after a change to a person's address is approved. The queued
 * job rechecks the order, and sends nothing if the person has since signed or declined, or the order is on hold.
 */
export const inviteAgainWith =
  ({ jobs }: Pick<OrdersDeps, 'jobs'>): InviteAgain =>
  async (tx, { record, cpfs, requestId }) => {
    const orders = await readOrdersAwaiting(tx, await withRepresented(tx, [record]), cpfs);
    const payloads = orders.map(({ orderKey, people }) => ({ orderKey, requestId, reinvited: people }));

    if (payloads.length > 0) await jobs.enqueueAll(tx, notificationQueue, payloads);
  };
