import { hash } from 'node:crypto';
import { hasScope, mayUseArea, type Principal } from '../../platform/http/auth.ts';
import type { Proposed } from './preview.ts';
import { type AffectedOrder, type CorrectedOrder, changesSignatures } from './schema.ts';

/** `isWhole` is about orders with signatures. `omitsUnsigned`: there were too many others to list. */
type Found<Order> = { orders: Order[]; isWhole: boolean; omitsUnsigned?: boolean };

export type CorrectedOrders = Found<CorrectedOrder>;

/** Finds the orders that would be decided or judged differently if these records were stored. */
export type FindAffectedOrders = (records: readonly Proposed[]) => Promise<Found<AffectedOrder>>;

export const makesSignatureCount = ({ effect }: CorrectedOrder): boolean =>
  effect !== 'signature_lost' && effect !== 'contradicted';

const isCorrection = (records: readonly Proposed[]): boolean => records.some((one) => one.isCorrection);

/** Selects the orders whose signatures a correction judges differently, first those in which one starts to count. */
export const correctedAmong = (
  records: readonly Proposed[],
  found: Found<AffectedOrder>,
): CorrectedOrders => {
  if (!isCorrection(records)) return { orders: [], isWhole: true };

  const orders = found.orders.filter(changesSignatures);
  return {
    orders: [...orders.filter(makesSignatureCount), ...orders.filter((order) => !makesSignatureCount(order))],
    isWhole: found.isWhole,
  };
};

export const readCorrectedOrders = async (
  find: FindAffectedOrders,
  records: readonly Proposed[],
): Promise<CorrectedOrders> => correctedAmong(records, await find(isCorrection(records) ? records : []));

/** Orders that the caller may not read are counted but not listed. */
export const visibleOrders = <Order extends AffectedOrder>(
  principal: Principal,
  { orders, isWhole, omitsUnsigned }: Found<Order>,
): { total: number; items: Order[]; isWhole: boolean } => ({
  total: orders.length,
  items: orders.filter(({ areaId }) => hasScope(principal, 'orders:read') && mayUseArea(principal, areaId)),
  isWhole: isWhole && !omitsUnsigned,
});

/** Extends a change's digest, so that no signature starts to count in an order that the approver was not shown. */
export const withOrders = (digest: string, { orders }: CorrectedOrders): string => {
  const shown = orders.filter(makesSignatureCount).map(({ orderKey, effect }) => `${orderKey} ${effect}`);
  return shown.length === 0 ? digest : hash('sha256', [digest, ...shown.sort()].join('\n'));
};
