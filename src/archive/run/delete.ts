import type { Pool } from 'pg';
import { mapSettled } from '../../platform/concurrency.ts';
import type { Fence } from '../../platform/ledger/leases.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import type { OnNotice } from '../../shared/notice.ts';
import { sum } from '../../shared/sum.ts';
import { type OrdersTable, OrdersTableError, unchangedCondition } from '../dynamodb/orders-table.ts';
import { type Item, itemHash } from '../items/item.ts';
import { markRemoving } from '../journal/batches.ts';
import { type Move, moveReceipts, type Outcome } from '../journal/receipts.ts';
import { billedBytes } from '../mapping/item-keys.ts';
import type { VerifiedOrder } from '../writing/verify.ts';
import { orderPutBackNotice } from './notices.ts';
import { removeItems } from './order-items.ts';

export type RemoveDeps = {
  readonly pool: Pool;
  readonly table: OrdersTable;
  readonly fence: Fence;
  /**
   * Attribute names that this run has seen in the table's orders. The conditional delete fails if the order
   * has gained one of them since it was read.
   */
  readonly knownNames: ReadonlySet<string>;
  readonly isLogCopied: () => Promise<boolean>;
  readonly failpoint?: (point: 'before-remove' | 'after-remove') => void | Promise<void>;
  readonly notice?: OnNotice;
};

const callsAtOnce = 16;

/**
 * Deletes orders from DynamoDB, each only if it still equals the verified archived version. The intent to
 * delete is recorded first, and the outcome afterwards. After a crash in between, the next run retries, and
 * counts a missing order as deleted by the earlier attempt.
 * Returns undefined and deletes nothing if PostgreSQL's write-ahead log has no second copy yet, since the
 * archive receipts could still be lost.
 */
export const removeVerified = async (
  deps: RemoveDeps,
  orders: readonly VerifiedOrder[],
): Promise<Record<string, number> | undefined> => {
  const [first] = orders;
  if (!first) return {};
  const { batchId } = first;
  await transaction(deps.pool, (tx) =>
    markRemoving(
      tx,
      deps.fence,
      batchId,
      orders.map(({ position }) => position),
    ),
  );
  if (!(await deps.isLogCopied())) return undefined;
  await deps.failpoint?.('before-remove');
  const outcomes = await mapSettled(orders, callsAtOnce, async (order): Promise<Move> => {
    const outcome = await removeOne(deps, order);
    const removedBytes = outcome === 'removed' ? billedBytes(order.item) : undefined;
    return { position: order.position, outcome, removedBytes };
  });
  await deps.failpoint?.('after-remove');
  await moveReceipts(deps.pool, batchId, outcomes);
  const counts: Record<string, number> = {
    removedBytes: sum(outcomes.map(({ removedBytes = 0 }) => removedBytes)),
  };
  for (const { outcome } of outcomes) counts[outcome] = (counts[outcome] ?? 0) + 1;
  return counts;
};

const removeOne = async (
  { table, knownNames, notice }: RemoveDeps,
  { orderId, item, hash, outcome: before }: VerifiedOrder,
): Promise<Outcome> => {
  if (table.byKey) return removeItems(table.byKey, item, { knownNames, isResumed: before === 'removing' });

  const condition = unchangedCondition(item, knownNames);
  if (!condition) return 'unprovable';
  const removal = await table.remove(orderId, condition);
  if (removal.outcome === 'changed') return 'changed';
  // If the order is missing on the first attempt, someone else deleted it. On a retry, an earlier attempt
  // with a lost response may have.
  if (removal.outcome === 'absent') return before === 'removing' || removal.repeated ? 'removed' : 'gone';
  if (itemHash(removal.old) === hash) return 'removed';
  notice?.(orderPutBackNotice({ orderId }));
  await putBack(table, removal.old);
  return 'changed';
};

/**
 * Writes a deleted item back to DynamoDB because it had attributes that the archived version lacks. Does
 * nothing if the order has been recreated since.
 */
const putBack = async (table: OrdersTable, old: Item): Promise<void> => {
  const put = await table.put(old);
  if (put.outcome === 'put' || put.found !== undefined) return;
  throw new OrdersTableError(
    'could not restore an order: another writer recreated and deleted it in the meantime',
  );
};
