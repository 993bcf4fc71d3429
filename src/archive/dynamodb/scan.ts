import { type Item, textOf } from '../items/item.ts';
import type { OrdersTable, PagePosition, TableFacts } from './orders-table.ts';

/** The cursor of each scan segment; null if the segment is finished. */
export type ScanPosition = readonly (PagePosition | 'start' | null)[];

export type Selected = {
  /** The orders' current DynamoDB items, read with strong consistency. */
  readonly items: readonly Item[];
  /** For a scan, the position to resume from once all items so far are archived. */
  readonly position?: ScanPosition;
};

export type SelectRequest = {
  readonly facts: TableFacts;
  /** Orders created after this time are too recent to archive. */
  readonly createdBefore: Date;
  /** Number of parallel scan segments. */
  readonly segments: number;
  /** Where an earlier scan stopped. */
  readonly from?: ScanPosition | undefined;
  /** Limits the selection to this area. */
  readonly areaId?: string | undefined;
  /** Whether to fetch an order, judged by its index entry, which may be slightly stale. */
  readonly isWanted: (item: Item) => boolean;
  readonly signal?: AbortSignal | undefined;
};

/**
 * Estimates how many orders are missing from the index because they have no area or creation date. A run that
 * uses the index never sees them. DynamoDB updates its counts every six hours.
 */
export const unindexedOf = ({ items, index }: TableFacts): number =>
  index ? Math.max(0, items - index.items) : 0;

/**
 * Yields every order that may be due, read with strong consistency. Uses the `por_area_data` index if the
 * table has it (by area, then creation date), and otherwise a parallel scan.
 */
export const selectOrders = (table: OrdersTable, request: SelectRequest): AsyncGenerator<Selected> =>
  request.facts.index ? fromIndex(table, request) : fromScan(table, request);

async function* fromScan(
  table: OrdersTable,
  request: Pick<SelectRequest, 'from' | 'segments' | 'areaId' | 'signal'>,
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
      positions[segment] = page.next ?? null;
    }
    const { areaId } = request;
    yield {
      items: areaId === undefined ? items : items.filter((item) => textOf(item.area_id) === areaId),
      position: [...positions],
    };
  }
}

const getAtOnce = 100;

/** Reads orders by id, with strong consistency. A table that is not keyed by it is scanned. */
export async function* findOrders(
  table: OrdersTable,
  ids: readonly string[],
  signal?: AbortSignal,
): AsyncGenerator<readonly Item[]> {
  if (table.byKey?.isIdInPartitionKey === false) {
    const wanted = new Set(ids);
    for await (const { items } of fromScan(table, { segments: 4, signal }))
      yield items.filter((item) => wanted.has(textOf(item.ordem_id) ?? ''));
    return;
  }

  for (let at = 0; at < ids.length; at += getAtOnce)
    yield (await table.get(ids.slice(at, at + getAtOnce))).items;
}

async function* fromIndex(table: OrdersTable, request: SelectRequest): AsyncGenerator<Selected> {
  const areas = request.areaId === undefined ? areasOf(table) : [request.areaId];
  for await (const areaId of areas) {
    let waiting: string[] = [];
    let from: PagePosition | undefined;
    do {
      request.signal?.throwIfAborted();
      const createdBefore = request.createdBefore.toISOString();
      const page = await table.page({ kind: 'area', areaId, createdBefore, from });
      from = page.next;
      for (const item of page.items) {
        const id = textOf(item.ordem_id);
        if (id !== undefined && (!request.facts.index?.whole || request.isWanted(item))) waiting.push(id);
      }
      for (
        ;
        waiting.length >= getAtOnce || (!from && waiting.length > 0);
        waiting = waiting.slice(getAtOnce)
      ) {
        yield { items: (await table.get(waiting.slice(0, getAtOnce))).items };
      }
    } while (from);
  }
}

/** A string that sorts after every possible timestamp and id. */
const last = '\u{10ffff}';

/**
 * Lists the areas in the index with one read each, by seeking past the last possible key of the previous
 * area.
 */
export async function* areasOf(table: OrdersTable): AsyncGenerator<string> {
  const seen = new Set<string>();
  let after: PagePosition | undefined;
  for (;;) {
    const page = await table.page({ kind: 'next area', after });
    const areaId = textOf(page.items[0]?.area_id);
    if (areaId === undefined && !page.next) return;
    // An empty page does not end the listing. If DynamoDB ignores the start key that skips an area, every
    // order is read, but each area is still yielded once.
    if (areaId !== undefined && !seen.has(areaId)) {
      seen.add(areaId);
      yield areaId;
      after = { area_id: { S: areaId }, data_criacao: { S: last }, ordem_id: { S: last } };
    } else if (page.next) after = page.next;
    else return;
  }
}
