import { z } from 'zod';
import { storableText } from '../../platform/http/text-schema.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { optional } from '../../shared/optional-field.ts';
import { violation } from '../../shared/wording/violations/violations.ts';
import { actorOf, type Reader } from '../callers.ts';
import type { OrdersDeps } from '../dependencies.ts';
import { assertAwaiting, isOverdue, type SigningRow } from '../lifecycle/signing-state.ts';
import { readStandards } from '../placing/check-order.ts';
import { conflict, refused } from '../problems.ts';
import { notificationQueue } from '../queues.ts';
import { checkDeadline, deadlineSchema } from '../request/deadline.ts';
import { startReminder } from '../store/reminders.ts';
import { readSigning } from '../store/signing.ts';
import { applyEvent } from '../store/write-change.ts';
import { getOrder } from '../view/find-orders.ts';
import type { OrderView } from '../view/view.ts';

/** The body of `POST /v1/orders/{orderKey}/extend`. */
export const extensionSchema = z
  .strictObject({
    signingDeadline: deadlineSchema.describe(
      'The new last day to sign, in São Paulo, or an RFC 3339 timestamp.',
    ),
    reason: optional(storableText(500).trim()).describe('Kept in the timeline. Not sent to the signers.'),
  })
  .meta({
    title: 'Extension',
    examples: [{ signingDeadline: '2027-01-15', reason: 'A diretora está em viagem.' }],
  });

/** A deadline that has passed is final, or a late signature would come to count. */
const runningDeadline = (order: SigningRow, now: Date): Date => {
  if (isOverdue(order, now)) throw conflict('expired', 'The signing deadline has passed. Place a new order.');
  if (!order.deadline)
    throw conflict('no_deadline', 'The order has no running deadline, so it does not expire.');
  return order.deadline;
};

/**
 * Postpones an open order's deadline, within its area's current maximum, and tells those who have not signed.
 * Repeating it changes nothing.
 * @throws Problem `not-found`; `validation-failed`; `partner-unavailable`; `conflict` unless a deadline is running
 */
export const extendOrder = async (
  deps: OrdersDeps,
  reader: Reader,
  orderKey: string,
  { signingDeadline, reason }: z.output<typeof extensionSchema>,
): Promise<OrderView> => {
  const { areaId, decidedAt, createdAt } = await getOrder(deps, reader, orderKey);
  const { value: area } = (await readStandards(deps, reader, areaId)).parameters;
  if (!area) throw refused([{ pointer: '', ...violation('area_unknown') }]);

  await transaction(deps.db, async (tx) => {
    const order = await readSigning(tx, orderKey, { lock: true });
    assertAwaiting(order);

    const previousDeadline = runningDeadline(order, deps.clock());
    const period = { start: new Date(decidedAt ?? createdAt), earliest: previousDeadline };
    const { deadline, violations } = checkDeadline(signingDeadline, area, period);
    if (+deadline === +previousDeadline) return;
    if (violations.length > 0) throw refused(violations);

    if (order.notifies) {
      const round = await startReminder(tx, orderKey);
      const reminder = { round, template: 'signature_requested' as const, people: [] };
      await deps.jobs.enqueue(tx, notificationQueue, { orderKey, requestId: reader.requestId, reminder });
    }

    const event = { type: 'extended', previousDeadline, deadline, reason: reason || null } as const;
    await applyEvent(deps, tx, order, event, actorOf(reader));
  });
  return getOrder(deps, reader, orderKey);
};
