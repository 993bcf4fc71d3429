import type { OnNotice } from '../../shared/notice.ts';
import { openMisfits } from '../adopt/misfits.ts';
import { type Item, textOf } from '../items/item.ts';
import type { OrderRow } from '../items/row-codec.ts';
import { openAmountFaults } from '../mapping/amount.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import type { ArchiveDeps } from '../writing/dependencies.ts';
import { sampleArchived } from './archived-sample.ts';
import {
  mappingMisfitNotice,
  nothingArchivedNotice,
  orderRewrittenNotice,
  orderSkippedNotice,
  ordersSkippedNotice,
  statusUnknownNotice,
} from './notices.ts';

/** Limits the distinct statuses and causes that are reported, since free text could yield one for each order. */
const maxReported = 20;

/** Limits the skipped orders whose ids wait to be reported until the first order has been read in full. */
const maxHeld = 10_000;

/** What a run decided for an order. */
type Judged = { readonly id: string; readonly item: Item } & (
  | { readonly verdict: 'due'; readonly row: OrderRow; readonly itemsLeft?: number }
  | { readonly verdict: 'unfit'; readonly fault: string }
  | {
      readonly verdict:
        | 'unknown'
        | 'open'
        | 'young'
        | 'again'
        | 'restored'
        | 'waiting'
        | 'unprovable'
        | 'erased';
    }
);

type Skipped = { readonly id: string; readonly fault: string };

/**
 * Tells the operator about the orders of one run or plan: those that were skipped, and why. If no closed order can be
 * read, the table has another shape, and each cause is named only once.
 */
export const openWarnings = (
  deps: Pick<ArchiveDeps, 'pool' | 'lake' | 'mapping'>,
  table: string,
  notice: OnNotice,
) => {
  const { mapping } = deps;
  const adopt = `\`lastro archive adopt ${table}\``;

  const amounts = openAmountFaults(() => sampleArchived(deps, table));
  const misfits = openMisfits(mapping);
  const statuses = new Set<string>();
  const causes = new Map<string, { id: string; orders: number }>();
  let held: Skipped[] | undefined = [];

  const noticeOrder = ({ id, fault }: Skipped): void => notice(orderSkippedNotice({ id, fault }));

  const noticeItemsLeft = (id: string, items: number): void =>
    notice(orderRewrittenNotice({ id, items, archivedOrdersTable }));

  const noticeStatus = (status: string): void => {
    // The operator knows of a status that the mapping lists as null. The run's summary still counts its orders.
    if (mapping?.statuses[status] === null) return;
    if (statuses.has(status) || statuses.size === maxReported) return;
    statuses.add(status);
    notice(statusUnknownNotice({ status }));
  };

  const skip = (order: Skipped): void => {
    const { id, orders } = causes.get(order.fault) ?? { id: order.id, orders: 0 };
    causes.set(order.fault, { id, orders: orders + 1 });

    if (held === undefined) noticeOrder(order);
    else if (held.length < maxHeld) held.push(order);
  };

  const add = (order: Judged): void => {
    if (order.verdict === 'due' && order.itemsLeft) noticeItemsLeft(order.id, order.itemsLeft);
    amounts.add(order.item);
    misfits.addOrder(order.item);

    if (order.verdict === 'unknown') noticeStatus(textOf(order.item.status_ordem) ?? '');
    // The id is escaped, since it may be the cause: it can have a character that cannot be stored.
    else if (order.verdict === 'unfit')
      skip({ id: JSON.stringify(order.id).slice(1, -1), fault: order.fault });
    // The required attributes of an open or recent order are not checked, so it proves nothing.
    else if (order.verdict !== 'open' && order.verdict !== 'young') {
      held?.forEach(noticeOrder);
      held = undefined;
    }
  };

  const end = async (): Promise<void> => {
    await amounts.requireCents();
    for (const note of [
      ...misfits.notes().map((text) => mappingMisfitNotice({ text })),
      ...amounts.notices(),
    ]) {
      notice(note);
    }

    if (held === undefined || causes.size + statuses.size === 0) return;

    // A few faulty orders among recent ones are named, because somebody has to correct each of them.
    if (held.length <= maxReported) held.forEach(noticeOrder);
    else for (const [fault, { id, orders }] of causes) notice(ordersSkippedNotice({ orders, id, fault }));
    notice(nothingArchivedNotice({ adopt }));
  };

  return { add, addPage: misfits.addPage, requireCents: amounts.requireCents, end };
};
