import type { Condition, OrdersTable } from '../dynamodb/orders-table.ts';
import { type ItemsByKey, unchangedCondition } from '../dynamodb/orders-table.ts';
import { canonicalItem, type Item, textOf } from '../items/item.ts';
import type { Outcome } from '../journal/receipts.ts';
import { splitOrder } from '../mapping/item-keys.ts';

// The main item is deleted first and written last. So whoever finds it finds the whole order, and an interrupted
// deletion or restore can be repeated.

/** Compares the items that an order has in DynamoDB now with its archived ones. */
const compareLive = async (table: ItemsByKey, order: Item) => {
  const archived = splitOrder(order);
  const { items: live } = await table.read(order);
  const texts = new Set(archived.map(canonicalItem));
  const keys = new Set(live.map(table.keyOf));
  return {
    /** Whether an item is new, or differs from the archived one. */
    hasNews: live.some((item) => !texts.has(canonicalItem(item))),
    missing: archived.filter((item) => !keys.has(table.keyOf(item))),
    hasAny: live.length > 0,
    hasMain: keys.has(table.keyOf(archived[0])),
  };
};

/** Reads what DynamoDB has now under an order's key. */
export const readLive = async (table: OrdersTable, order: Item): Promise<Item | undefined> => {
  const page = table.byKey
    ? table.byKey.fetch([splitOrder(order)[0]])
    : table.get([textOf(order.ordem_id) ?? '']);
  return (await page).items[0];
};

/** Whether DynamoDB has an archived order unchanged, has another version of it, or lacks its main item. */
export const liveState = async (table: ItemsByKey, order: Item): Promise<'same' | 'other' | 'absent'> => {
  const { hasNews, missing, hasMain } = await compareLive(table, order);
  if (!hasMain) return 'absent';
  return hasNews || missing.length > 0 ? 'other' : 'same';
};

/** Whether an order's main item is gone from DynamoDB, although related items of it are there. */
export const hasLeftItems = async (table: ItemsByKey, order: Item): Promise<boolean> => {
  const { hasAny, hasMain } = await compareLive(table, order);
  return hasAny && !hasMain;
};

/**
 * Writes an order's items, never over an existing one except a main item that meets `over`. Returns whether the main
 * item is now the order's.
 */
export const putItems = async (table: ItemsByKey, order: Item, over?: Condition): Promise<boolean> => {
  const [main, ...related] = splitOrder(order);
  for (const item of related) await table.put(item);

  const { outcome, found } = await table.put(main, over);
  return outcome === 'put' || (found !== undefined && canonicalItem(found) === canonicalItem(main));
};

/**
 * Deletes an archived order's items, each only if it is unchanged. If one has changed, or the order has gained one,
 * those already deleted are written back, and a later run archives the order again as a whole.
 * @param isResumed whether an earlier attempt may have deleted some of the items
 */
export const removeItems = async (
  table: ItemsByKey,
  order: Item,
  { knownNames, isResumed }: { readonly knownNames: ReadonlySet<string>; readonly isResumed: boolean },
): Promise<Outcome> => {
  const items = splitOrder(order);
  const steps = items.flatMap((item) => {
    const condition = unchangedCondition(item, knownNames);
    return condition ? [{ item, condition }] : [];
  });
  if (steps.length < items.length) return 'unprovable';

  /** By key. */
  const deleted = new Map<string, Item>();
  const undo = async (): Promise<Outcome> => {
    for (const key of items.map(table.keyOf).reverse()) {
      const item = deleted.get(key);
      if (item) await table.put(item);
    }
    return 'changed';
  };

  const mayHaveSeveral = table.hasRelated || items.length > 1;
  if (mayHaveSeveral) {
    const { hasNews, missing, hasMain } = await compareLive(table, order);
    if (!isResumed && !hasMain) return 'gone';
    if (!isResumed && missing.length > 0) return 'changed';
    for (const item of missing) deleted.set(table.keyOf(item), item);
    if (hasNews) return undo();
  }

  for (const { item, condition } of steps) {
    const removal = await table.remove(item, condition);
    if (removal.outcome === 'changed') return undo();

    if (removal.outcome === 'removed') {
      deleted.set(table.keyOf(item), removal.old);
      if (canonicalItem(removal.old) !== canonicalItem(item)) return undo();
    } else if (removal.repeated) deleted.set(table.keyOf(item), item);
    // Somebody else is deleting the order, and decides what becomes of its other items.
    else if (!isResumed && item === items[0]) return 'gone';
  }

  return mayHaveSeveral && (await table.read(order)).items.length > 0 ? undo() : 'removed';
};
