import { mapSettled } from '../../platform/concurrency.ts';
import { sum } from '../../shared/sum.ts';
import type { Item } from '../items/item.ts';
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
import type { ItemRequests } from './item-requests.ts';
import { OrdersTableError, type Page } from './orders-table.ts';

const readsAtOnce = 16;

const commonPrefix = (texts: readonly string[]): string => {
  const letters = [...(texts[0] ?? '')];
  for (const text of texts) while (!text.startsWith(letters.join(''))) letters.pop();
  return letters.join('');
};

/** DynamoDB orders strings by their UTF-8 bytes. */
const sortsBefore = (one: string, other: string): boolean => Buffer.from(one).compare(Buffer.from(other)) < 0;

/** Whether an order may have items on another page. A scan returns each partition in one piece, by sort key. */
const mayCrossPage = (main: Item, { items }: Page, mapping: TableKey): boolean => {
  const [first, last] = [items[0], items.at(-1)].map((edge) =>
    edge && partitionOf(edge, mapping) === partitionOf(main, mapping) ? sortOf(edge, mapping) : undefined,
  );
  // If the partition key is the order's id, any item of the partition may be the order's.
  const prefixes =
    mapping.orderId === undefined ? [''] : relatedPrefixes(main, mapping).map(([, prefix]) => prefix);

  return prefixes.some((prefix) => {
    const mayStartEarlier = first !== undefined && sortsBefore(prefix, first);
    const mayEndLater = last !== undefined && (sortsBefore(last, prefix) || last.startsWith(prefix));
    return mayStartEarlier || mayEndLater;
  });
};

/** Returns a `query` that reads each range once, since the orders of one partition may all need the same. */
const cachedQuery = (query: ItemRequests['query'], mapping: TableKey): ItemRequests['query'] => {
  const pages = new Map<string, Page>();

  return async (item, prefix) => {
    const range = JSON.stringify([partitionOf(item, mapping), prefix]);
    const page = pages.get(range) ?? (await query(item, prefix));
    pages.set(range, { ...page, units: 0 });
    return page;
  };
};

/** Reads whole orders from a table whose mapping uses the items' own keys. */
export const joinedOrders = (requests: Pick<ItemRequests, 'get' | 'query'>, mapping: TableKey) => {
  const isIdInPartitionKey = mapping.orderId === undefined;
  const hasRelated = Object.keys(mapping.relatedItems ?? {}).length > 0;

  /** Reads the items that have one of an order's keys, its id, or the key of an item that would be related to it. */
  const read = async (order: Item, query = requests.query): Promise<Page> => {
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
    const page = await query(main, isIdInPartitionKey ? '' : commonPrefix([...sorts, ...prefixes]));
    return { ...page, items: page.items.filter(belongs) };
  };

  /** Reads the order whose main item has this one's key. */
  const readJoined = async (main: Item, query = requests.query): Promise<Page> => {
    const { items, units } = await read(main, query);
    const key = keyText(main, mapping);
    return { items: joinItems(items, mapping).filter((order) => keyText(order, mapping) === key), units };
  };

  const byEntry = async (entry: Item): Promise<Page> => {
    if (!hasRelated || identify(entry, mapping)) return readJoined(entry);

    // The index does not project the order's id, which the keys of its related items may contain.
    const found = await requests.get(entry);
    const main = found.items.find((item) => identify(item, mapping));
    const whole = main ? await readJoined(main) : { items: [], units: 0 };
    return { items: whole.items, units: found.units + whole.units };
  };

  const byEntries = async (entries: readonly Item[]): Promise<Page> => {
    const pages = await mapSettled(entries, readsAtOnce, byEntry);
    return { items: pages.flatMap(({ items }) => items), units: sum(pages.map(({ units }) => units)) };
  };

  /**
   * Joins the items of a scan's page, and reads again the orders that may continue on another. Deletion checks each
   * order's items once more.
   */
  const inPage = async (page: Page): Promise<Page> => {
    const crossing = new Set(
      page.items.filter((item) => identify(item, mapping) && mayCrossPage(item, page, mapping)),
    );
    const inner = page.items.filter((item) => !crossing.has(item));
    const items = joinItems(inner, mapping);

    const query = cachedQuery(requests.query, mapping);
    let { units } = page;
    for (const main of crossing) {
      const whole = await readJoined(main, query);
      items.push(...whole.items);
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

  return { isIdInPartitionKey, hasRelated, read, inPage, byId, byEntries };
};
