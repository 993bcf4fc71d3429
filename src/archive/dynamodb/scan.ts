import { type Item, textOf } from '../items/item.ts';
import { type IndexQuery, queryIndex } from './index-query.ts';
import { maxKeysPerGet, type OrdersTable, type PagePosition, type TableFacts } from './orders-table.ts';

/** The cursor of each scan segment; null if the segment is finished. */
export type ScanPosition = readonly (PagePosition | 'start' | null)[];

export type Selected = {
  /** The orders' current DynamoDB items, read with strong consistency. */
  readonly items: readonly Item[];
  /** For a scan, the position to resume from once all items so far are archived. */
  readonly position?: ScanPosition;
};

export type SelectRequest = IndexQuery & {
  readonly facts: TableFacts;
  /** Number of parallel scan segments. */
  readonly segments: number;
  /** Where an earlier scan stopped. */
  readonly from?: ScanPosition | undefined;
};

const inArea = (orders: readonly Item[], areaId: string | undefined): readonly Item[] =>
  areaId === undefined ? orders : orders.filter((order) => textOf(order.area_id) === areaId);

/** Yields every order that may be due, read with strong consistency: through the index, or else by a parallel scan. */
export async function* selectOrders(table: OrdersTable, request: SelectRequest): AsyncGenerator<Selected> {
  const { index } = request.facts;
  if (!index) return yield* scanOrders(table, request);

  for await (const orders of queryIndex(table, index, request))
    yield { items: inArea(orders, request.areaId) };
}

export async function* scanOrders(
  table: OrdersTable,
  request: Pick<SelectRequest, 'from' | 'segments' | 'areaId' | 'signal' | 'onPage'>,
): AsyncGenerator<Selected> {
  const of = request.from?.length ?? request.segments;
  const positions = [...(request.from ?? new Array<ScanPosition[number]>(of).fill('start'))];
  while (positions.some((position) => position !== null)) {
    request.signal?.throwIfAborted();
    const pages = await Promise.all(
      positions.map((from, segment) =>
        from === null
          ? null
          : table.page({ kind: 'scan', segment, of, from: from === 'start' ? undefined : from }),
      ),
    );
    const items: Item[] = [];
    for (const [segment, page] of pages.entries()) {
      if (!page) continue;
      items.push(...page.items);
      request.onPage?.(page.scanned ?? 0, page.items.length);
      positions[segment] = page.next ?? null;
    }
    yield { items: inArea(items, request.areaId), position: [...positions] };
  }
}

/** Reads orders by id, with strong consistency. A table that is not keyed by it is scanned. */
export async function* findOrders(
  table: OrdersTable,
  ids: readonly string[],
  signal?: AbortSignal,
): AsyncGenerator<readonly Item[]> {
  if (table.byKey?.isIdInPartitionKey === false) {
    const wanted = new Set(ids);
    for await (const { items } of scanOrders(table, { segments: 4, signal }))
      yield items.filter((item) => wanted.has(textOf(item.ordem_id) ?? ''));
    return;
  }

  for (let at = 0; at < ids.length; at += maxKeysPerGet)
    yield (await table.get(ids.slice(at, at + maxKeysPerGet))).items;
}
