import { hash } from 'node:crypto';
import { hasScope, mayUseArea, type Principal } from '../../platform/http/auth.ts';
import type { Company } from '../model/schema.ts';
import type { Proposed } from './preview.ts';
import type { ChangeView, CorrectedOrder } from './schema.ts';

export type CorrectedOrders = { orders: CorrectedOrder[]; isWhole: boolean };

/** Finds the orders whose signatures would be judged differently if these records were stored as corrections. */
export type FindCorrectedOrders = (companies: readonly Company[]) => Promise<CorrectedOrders>;

export const makesSignatureCount = ({ effect }: CorrectedOrder): boolean =>
  effect !== 'signature_lost' && effect !== 'contradicted';

/** Returns the orders that the corrections among these records affect, first those in which a signature starts to count. */
export const readCorrectedOrders = async (
  find: FindCorrectedOrders,
  records: readonly Proposed[],
): Promise<CorrectedOrders> => {
  const companies = records.flatMap((record) =>
    record.kind === 'companies' && record.isCorrection ? [record.content] : [],
  );
  if (companies.length === 0) return { orders: [], isWhole: true };

  const { orders, isWhole } = await find(companies);
  return {
    orders: [...orders.filter(makesSignatureCount), ...orders.filter((order) => !makesSignatureCount(order))],
    isWhole,
  };
};

/** Orders that the caller may not read are counted but not listed. */
export const correctedOrdersView = (
  principal: Principal,
  { orders, isWhole }: CorrectedOrders,
): ChangeView['correctedOrders'] => ({
  total: orders.length,
  items: orders.filter(({ areaId }) => hasScope(principal, 'orders:read') && mayUseArea(principal, areaId)),
  isWhole,
});

/** Extends a change's digest, so that no signature starts to count in an order that the approver was not shown. */
export const withOrders = (digest: string, { orders }: CorrectedOrders): string => {
  const shown = orders.filter(makesSignatureCount).map(({ orderKey, effect }) => `${orderKey} ${effect}`);
  return shown.length === 0 ? digest : hash('sha256', [digest, ...shown.sort()].join('\n'));
};
