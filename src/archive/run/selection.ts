import type { OrdersTable } from '../dynamodb/orders-table.ts';
import { before, isCandidate } from '../eligibility.ts';
import { type Item, textOf } from '../items/item.ts';
import type { ArchiveRequest } from '../writing/dependencies.ts';

/**
 * Builds the request for `selectOrders`. `cutoff` gives the time before which an order must have been last
 * updated.
 */
export const selectionOf = async (
  table: Pick<OrdersTable, 'describe'>,
  { scan, olderThan, areaAges, areaId, signal }: ArchiveRequest,
  now: Date,
) => {
  const described = await table.describe();
  const cutoff = (item: Item): Date => before(now, areaAges.get(textOf(item.area_id) ?? '') ?? olderThan);
  const cutoffs = [olderThan, ...areaAges.values()].map((age) => before(now, age).getTime());
  return {
    facts: scan ? { ...described, index: null } : described,
    createdBefore: new Date(Math.max(...cutoffs)),
    areaId,
    isWanted: (item: Item) => isCandidate(item, cutoff(item)),
    signal,
    cutoff,
  };
};
