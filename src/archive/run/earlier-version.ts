import type { Lake } from '../../lake/lake.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { type Item, wholeItem } from '../items/item.ts';
import { versionsOfOrders } from '../journal/versions.ts';
import { keyText, partitionOf, splitOrder } from '../mapping/item-keys.ts';
import type { TableKey } from '../mapping/mapping.ts';
import { currentVersions, readVersions } from '../table/read-versions.ts';

/** How an order differs from its current archived version, which it would replace in reports and restores. */
type Difference = {
  /** The order is another item with the same id, and would only pass for a later version. */
  readonly hasOtherKey: boolean;
  /** The number of archived items that it lacks, as when an application wrote only the main item again. */
  readonly itemsLeft: number;
};

/**
 * Compares the keys of orders, by id, with those of their current archived versions. The keys are read from the lake,
 * because they may be personal data and are stored nowhere else.
 */
export const compareWithArchived = async (
  { pool, lake }: { readonly pool: Db; readonly lake: Lake },
  mapping: TableKey,
  orders: ReadonlyMap<string, Item>,
): Promise<Map<string, Difference>> => {
  const versions = await currentVersions(lake, [
    ...(await versionsOfOrders(pool, [...orders.keys()])).values(),
  ]);

  const keysOf = (order: Item): string[] => splitOrder(order).map((item) => keyText(item, mapping));
  const differences = new Map<string, Difference>();
  if (versions.length === 0) return differences;
  for await (const { version, item } of readVersions(lake, versions)) {
    const [archived, live] = [wholeItem(item), wholeItem(orders.get(version.orderId) ?? {})];
    // An order without this table's key came from a table of another design.
    const isComparable = partitionOf(archived, mapping) !== undefined;
    if (!isComparable) continue;

    const liveKeys = new Set(keysOf(live));
    differences.set(version.orderId, {
      hasOtherKey: keyText(archived, mapping) !== keyText(live, mapping),
      itemsLeft: keysOf(archived).filter((key) => !liveKeys.has(key)).length,
    });
  }
  return differences;
};
