import type { Lake } from '../../lake/lake.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { instantOf } from '../items/instant.ts';
import { type Item, itemHash, textOf } from '../items/item.ts';
import { bareId } from '../items/party-ids.ts';
import { deskSource } from '../journal/batches.ts';
import { sourceOf } from '../journal/runs.ts';
import { versionsOfOrders } from '../journal/versions.ts';
import type { TableMapping } from '../mapping/mapping.ts';
import { isPartialOver, lacksRequired, laidOver } from '../mapping/partial-write.ts';
import { currentVersions, readVersions } from '../table/read-versions.ts';

type Deps = { readonly pool: Db; readonly lake: Lake; readonly mapping?: TableMapping | undefined };

const creationOf = (order: Item): number | undefined =>
  instantOf(textOf(order.data_criacao) ?? '')?.getTime();

/** An id may be given again, or be used by another table, so a write must not contradict the archived order. */
const isSameOrder = (write: Item, archived: Item, isOwnTable: boolean): boolean => {
  const created = creationOf(write);
  if (created !== undefined && created === creationOf(archived)) {
    return true;
  }

  const requester = textOf(write.cliente_requisitante_id);
  const isOtherRequester =
    requester !== undefined && bareId(requester) !== bareId(textOf(archived.cliente_requisitante_id) ?? '');
  return isOwnTable && !(created !== undefined && isOtherRequester);
};

/**
 * Lays each write that is partial over the current archived version of its order, and returns the results by id.
 * @param writes the orders of `table` that may be partial, by id
 */
export const completeWrites = async (
  { pool, lake, mapping }: Deps,
  table: string,
  writes: ReadonlyMap<string, Item>,
): Promise<Map<string, Item>> => {
  const groups = [...(await versionsOfOrders(pool, [...writes.keys()]))].flatMap(([id, versions]) => {
    const write = writes.get(id) ?? {};
    const hash = itemHash(write);
    if (!lacksRequired(write) && versions.some((version) => version.hash === hash)) {
      return [];
    }

    const own = versions.filter(({ source }) => source === sourceOf(table));
    return [own.length > 0 ? own : versions.filter(({ source }) => source !== deskSource)];
  });

  const completed = new Map<string, Item>();
  for await (const { version, item } of readVersions(lake, await currentVersions(lake, groups))) {
    const write = writes.get(version.orderId) ?? {};
    const fits = isPartialOver(write, item) && isSameOrder(write, item, version.source === sourceOf(table));
    const order = fits ? laidOver(write, item, mapping) : null;
    if (order) {
      completed.set(version.orderId, order);
    }
  }
  return completed;
};
