import { finalStatuses } from '../eligibility.ts';
import { type AttributeValue, type Item, textOf } from '../items/item.ts';
import { asIndexEntry } from '../mapping/as-order.ts';
import { identify, mayBeOrder } from '../mapping/item-keys.ts';
import type { TableMapping } from '../mapping/mapping.ts';
import { isoBound, type KeyAttribute, type OrderIndex, rangesUpTo } from './indexes.ts';
import { maxKeysPerGet, type OrdersTable, type Page, type PagePosition } from './orders-table.ts';

export type IndexQuery = {
  readonly mapping?: TableMapping | undefined;
  /** Orders that were created or updated after this time are too recent to archive. */
  readonly latestCutoff: Date;
  /** Limits the selection to this area. */
  readonly areaId?: string | undefined;
  /** Whether to fetch an order, judged by its index entry, which may be stale and may lack attributes. */
  readonly isWanted: (entry: Item) => boolean;
  /** Receives the number of items on each page, and how many of them have an order's key. */
  readonly onPage?: ((items: number, orders: number) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** Finds the orders that may be due in the index, and reads each from the table with strong consistency. */
export async function* queryIndex(
  table: OrdersTable,
  index: OrderIndex,
  query: IndexQuery,
): AsyncGenerator<readonly Item[]> {
  const { mapping, isWanted, signal } = query;

  for await (const entries of oldEntries(table, index, query)) {
    const orders = entries.filter((entry) => mayBeOrder(entry, mapping));
    const wanted = orders.filter((entry) => isWanted(asIndexEntry(entry, mapping)));
    query.onPage?.(entries.length, orders.length);

    for (let at = 0; at < wanted.length; at += maxKeysPerGet) {
      signal?.throwIfAborted();
      yield (await fetchOrders(table, wanted.slice(at, at + maxKeysPerGet), mapping)).items;
    }
  }
}

const fetchOrders = (table: OrdersTable, entries: readonly Item[], mapping?: TableMapping): Promise<Page> => {
  if (table.byKey) return table.byKey.fetch(entries);

  const ids = entries.map((entry) => (mapping ? identify(entry, mapping)?.id : textOf(entry.ordem_id)));
  return table.get(ids.filter((id) => id !== undefined));
};

async function* oldEntries(
  table: OrdersTable,
  index: OrderIndex,
  query: IndexQuery,
): AsyncGenerator<readonly Item[]> {
  const { mapping, latestCutoff, signal } = query;
  const ranges = mapping ? rangesUpTo(latestCutoff, index.sortKey) : [{ to: isoBound(latestCutoff) }];

  for await (const partition of partitionsToQuery(table, index, query)) {
    if (!fitsKey(partition, index.partitionKey)) continue;

    for (const range of ranges) {
      let from: PagePosition | undefined;
      do {
        signal?.throwIfAborted();
        const page = await table.page({ kind: 'index query', index, partition, range, from });
        yield page.items;
        from = page.next;
      } while (from);
    }
  }
}

/** DynamoDB refuses a query for a value that the key cannot have. */
const fitsKey = (value: string, { type }: KeyAttribute): boolean =>
  type === 'N' ? /^-?\d+(\.\d+)?$/.test(value) : value !== '';

const partitionsToQuery = (
  table: OrdersTable,
  index: OrderIndex,
  { mapping, areaId }: IndexQuery,
): Iterable<string> | AsyncIterable<string> => {
  if (index.by === 'area') return areaId === undefined ? listAreas(table, index) : [areaId];

  // A standard status means itself, unless the mapping translates it.
  const statuses = mapping?.statuses ?? {};
  const stored = new Set([...Object.keys(statuses), ...finalStatuses]);
  return [...stored].filter((status) => finalStatuses.has(statuses[status] ?? status));
};

/** A value that sorts after every time and id. */
const lastValue = ({ type }: KeyAttribute): AttributeValue =>
  type === 'N' ? { N: '9'.repeat(38) } : { S: '\u{10ffff}' };

/** Lists the areas in the index with one read each, by seeking past the last possible key of the previous area. */
export async function* listAreas(table: OrdersTable, index: OrderIndex): AsyncGenerator<string> {
  const { partitionKey, sortKey, laterSortKeys = [], tableKeys } = index;
  const lastKey = Object.fromEntries(
    [sortKey, ...laterSortKeys, ...tableKeys].map((key) => [key.name, lastValue(key)]),
  );
  const seen = new Set<string>();

  let after: PagePosition | undefined;
  do {
    const page = await table.page({ kind: 'index scan', index, limit: 1, after });
    const area = page.items[0]?.[partitionKey.name];
    const areaId = textOf(area);

    // An empty page does not end the listing. If DynamoDB ignores the start key that skips an area, every
    // order is read, but each area is still yielded once.
    after = page.next;
    if (area && areaId !== undefined && !seen.has(areaId)) {
      seen.add(areaId);
      yield areaId;
      after = { ...lastKey, [partitionKey.name]: area };
    }
  } while (after);
}
