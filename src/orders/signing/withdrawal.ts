import { transaction } from '../../platform/postgres/pool.ts';
import { actorOf, type Reader } from '../callers.ts';
import type { OrdersDeps } from '../dependencies.ts';
import { assertAwaiting } from '../lifecycle/signing-state.ts';
import type { OrderEvent } from '../lifecycle/transitions.ts';
import { readSigning } from '../store/signing.ts';
import { applyEvent } from '../store/write-change.ts';
import { getOrder, requireOrder } from '../view/find-orders.ts';
import type { OrderView } from '../view/view.ts';

/**
 * Withdraws an order that is open or not tracked: its limits are released and its signers are notified.
 * Repeating it changes nothing, and neither does reporting an expired order as not signed.
 * @throws Problem `not-found`; `conflict` if the order is signed, has expired or has no quorum
 */
export const withdrawOrder = async (
  deps: OrdersDeps,
  reader: Reader,
  orderKey: string,
  withdrawal: Omit<OrderEvent<'withdrawn'>, 'type'>,
): Promise<OrderView> => {
  await requireOrder(deps, reader, orderKey);

  await transaction(deps.db, async (tx) => {
    const order = await readSigning(tx, orderKey, { lock: true });
    if (order?.state === 'withdrawn' || (order?.state === 'expired' && withdrawal.cause === 'not_signed'))
      return;
    if (order?.state !== 'not_tracked') assertAwaiting(order);
    await applyEvent(deps, tx, order, { type: 'withdrawn', ...withdrawal }, actorOf(reader));
  });
  return getOrder(deps, reader, orderKey);
};
