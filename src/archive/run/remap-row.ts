/** How the current mapping reads an order that was archived earlier. */
import { finalStatuses, isKnownStatus } from '../eligibility.ts';
import { canonicalItem, type Item, mark, textOf, wholeItem } from '../items/item.ts';
import type { IdKinds } from '../items/party-ids.ts';
import { InvalidItemError, itemOf, type OrderRow, rowOrError } from '../items/row-codec.ts';
import { asIndexEntry } from '../mapping/as-order.ts';
import { mayBeConverted, withDocuments } from '../mapping/documents.ts';
import type { TableMapping } from '../mapping/mapping.ts';
import { readAgain } from '../mapping/partial-write.ts';
import { withConverted } from '../mapping/rename.ts';

export type Reading = { readonly mapping: TableMapping | undefined; readonly idKinds: IdKinds };

export type Remapped = OrderRow | 'same' | 'unreadable';

const rowFor = (order: Item, before: Item): Remapped => {
  if (order === before || canonicalItem(order) === canonicalItem(before)) {
    return 'same';
  }
  const row = rowOrError(order);
  return row instanceof InvalidItemError ? 'unreadable' : row;
};

/** Returns the row that the mapping gives for an archived order. It is unreadable unless it is closed and keeps its id. */
export const remappedRow = (row: OrderRow, { mapping, idKinds }: Reading): Remapped => {
  const before = itemOf(row);
  // Running without the mapping, perhaps by mistake, must not undo it.
  const order = !mapping && before[mark] !== undefined ? before : readAgain(before, mapping);
  const next = order ? rowFor(withDocuments(order, idKinds), before) : 'unreadable';

  const isClosedOrder =
    typeof next === 'string' || (next.ordem_id === row.ordem_id && finalStatuses.has(next.status_ordem));
  return isClosedOrder ? next : 'unreadable';
};

/**
 * Corrects only the area, creation time and documents of a row that an erasure changed. Reading its other fields again
 * would lose the participants, whose source the erasure may have removed.
 */
export const remappedErasedRow = (row: OrderRow, { mapping, idKinds }: Reading): Remapped => {
  const before = itemOf(row);
  const read = mapping && mayBeConverted(before) ? asIndexEntry(wholeItem(before), mapping) : {};

  let order = withDocuments(before, idKinds);
  for (const name of ['area_id', 'data_criacao']) {
    const value = read[name];
    if (value && textOf(value) !== textOf(order[name])) {
      order = withConverted(order, name, value);
    }
  }
  return rowFor(order, before);
};

/** Returns the order as the mapping reads it, if that is an open order or has another id than the archived one. */
export const misplacedOrder = (archived: Item, mapping: TableMapping | undefined): Item | undefined => {
  const order = mapping && readAgain(archived, mapping);
  if (!order) {
    return undefined;
  }

  const status = textOf(order.status_ordem) ?? '';
  const isOpen = isKnownStatus(status) && !finalStatuses.has(status);
  return isOpen || textOf(order.ordem_id) !== textOf(archived.ordem_id) ? order : undefined;
};
