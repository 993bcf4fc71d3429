import {
  identify,
  joinItems,
  keyText,
  partitionOf,
  relatedPrefixes,
  sortOf,
  splitOrder,
} from '../mapping/item-keys.ts';
import { keyOf, type TableKey } from '../mapping/mapping.ts';
import type { Item } from './item.ts';
import type { ItemRequests } from './item-requests.ts';
import { OrdersTableError, type Page } from './orders-table.ts';

const commonPrefix = (texts: readonly string[]): string => {
  const letters = [...(texts[0] ?? '')];
  for (const text of texts) while (!text.startsWith(letters.join(''))) letters.pop();
  return letters.join('');
};

/** Reads whole orders from a table whose mapping uses the items' own keys. */
export const joinedOrders = (requests: Pick<ItemRequests, 'get' | 'query'>, mapping: TableKey) => {
  const isIdInPartitionKey = mapping.orderId === undefined;
  const hasRelated = Object.keys(mapping.relatedItems ?? {}).length > 0;

  /** Reads the items that have one of an order's keys, its id, or the key of an item that would be related to it. */
  const read = async (order: Item): Promise<Page> => {
    const own = splitOrder(order);
    const [main] = own;
    const prefixes = relatedPrefixes(main, mapping).map(([, prefix]) => prefix);
    if (!isIdInPartitionKey && own.length === 1 && prefixes.length === 0) return requests.get(main);

    const sorts = new Set(own.map((item) => sortOf(item, mapping)));
    const id = identify(main, mapping)?.id;
    const belongs = (item: Item): boolean => {
      const [sort, other] = [sortOf(item, mapping), identify(item, mapping)];
      return (
        sorts.has(sort) || (other ? other.id === id : prefixes.some((prefix) => sort.startsWith(prefix)))
      );
    };
    const page = await requests.query(main, isIdInPartitionKey ? '' : commonPrefix([...sorts, ...prefixes]));
    return { ...page, items: page.items.filter(belongs) };
  };

  /**
   * Joins the items of a scan's page. A scan returns each partition in one piece, so only the first and the last can
   * continue on another page, and their orders are read again. Deletion checks each order's items once more.
   */
  const inPage = async (page: Page): Promise<Page> => {
    if (!isIdInPartitionKey && !hasRelated) return { ...page, items: joinItems(page.items, mapping) };

    const edges = [page.items[0], page.items.at(-1)].map((item) => item && partitionOf(item, mapping));
    const isAtEdge = (item: Item): boolean => edges.includes(partitionOf(item, mapping));
    const inner = page.items.filter((item) => !isAtEdge(item));
    const items = joinItems(inner, mapping);
    let { units } = page;
    for (const main of page.items.filter((item) => isAtEdge(item) && identify(item, mapping))) {
      const whole = await read(main);
      const key = keyText(main, mapping);
      items.push(...joinItems(whole.items, mapping).filter((order) => keyText(order, mapping) === key));
      units += whole.units;
    }
    return { ...page, items, units };
  };

  const byId = async (ids: readonly string[]): Promise<Page> => {
    if (!isIdInPartitionKey)
      throw new OrdersTableError('the table is not keyed by order id, and must be scanned');

    const items: Item[] = [];
    let units = 0;
    for (const id of new Set(ids)) {
      const partition = await requests.query(keyOf(mapping, id));
      items.push(...joinItems(partition.items, mapping));
      units += partition.units;
    }
    return { items, units };
  };

  return { isIdInPartitionKey, hasRelated, read, inPage, byId };
};
