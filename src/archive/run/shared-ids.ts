import type { Lake } from '../../lake/lake.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { type Item, storedItem } from '../items/item.ts';
import { versionsOf } from '../journal/versions.ts';
import { keyText, partitionOf } from '../mapping/item-keys.ts';
import type { TableKey } from '../mapping/mapping.ts';
import { readVersions } from '../table/read-versions.ts';

/**
 * Returns the ids, among those of `orders`, that were archived under another key. Such an item would pass for a later
 * version of the archived one, which reports and restores would then leave out. The keys are read from the lake,
 * because they may be personal data and are stored nowhere else.
 */
export const archivedUnderOtherKeys = async (
  { pool, lake }: { readonly pool: Db; readonly lake: Lake },
  mapping: TableKey,
  orders: ReadonlyMap<string, Item>,
): Promise<Set<string>> => {
  const versions = [];
  for (const id of orders.keys()) versions.push(...(await versionsOf(pool, id)).slice(0, 1));

  const ids = new Set<string>();
  if (versions.length === 0) return ids;
  for await (const { version, item } of readVersions(lake, versions)) {
    const [archived, live] = [storedItem(item), storedItem(orders.get(version.orderId) ?? {})];
    // An order without this table's key came from a table of another design.
    const isComparable = partitionOf(archived, mapping) !== undefined;
    if (isComparable && keyText(archived, mapping) !== keyText(live, mapping)) ids.add(version.orderId);
  }
  return ids;
};
