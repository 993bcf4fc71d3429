import { mayUseArea, requestedAreas, visibleAreas } from '../../platform/http/auth.ts';
import { Problem } from '../../platform/http/problem.ts';
import { preparing } from '../../platform/postgres/pool.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { startOfDay } from '../../shared/local-days.ts';
import { isStorableText } from '../../shared/storable-text.ts';
import type { Caller, Reader } from '../callers.ts';
import type { OrdersDeps } from '../dependencies.ts';
import { countOrders, listOrders, type OrderCounts, type OrderFilter } from './list.ts';
import { type OrderView, readOrder } from './view.ts';

const notFound = (orderKey: string): Problem => new Problem('not-found', `No such order: ${orderKey}.`);

/** Whether a text has the format of an order key. Other texts are not looked up. */
export const isOrderKey = (text: string): boolean => /^ord_[0-9A-Z]{26}$/.test(text);

/** Returns the problem for an order that the desk does not have, or that belongs to another area. */
export const missingOrder = async (
  { archivedOrder }: Pick<OrdersDeps, 'archivedOrder'>,
  { principal }: Pick<Reader, 'principal'>,
  orderKey: string,
): Promise<Problem> => {
  const archived = isStorableText(orderKey) ? await archivedOrder?.(orderKey) : undefined;
  // Do not disclose an archived order to other areas either.
  if (!archived || !mayUseArea(principal, archived.areaId)) return notFound(orderKey);

  const since = archived.archivedAt.toISOString().slice(0, 10);
  return new Problem(
    'order-archived',
    `Order ${orderKey} was archived on ${since}. Orders older than six months are available only in reports. Request one for this order with POST /v1/reports.`,
    { headers: { link: '</v1/reports>; rel="related"' } },
  );
};

/**
 * Loads an order for a reader.
 * @throws Problem `not-found`, also for another area's order, so that its existence is not disclosed
 */
export const getOrder = async (
  deps: Pick<OrdersDeps, 'db' | 'store' | 'clock' | 'archivedOrder'>,
  { principal, ...voice }: Pick<Reader, 'principal' | 'explain' | 'language'>,
  orderKey: string,
  { isSmall = false } = {},
): Promise<OrderView> => {
  const order = isOrderKey(orderKey)
    ? await readOrder(deps, orderKey, visibleAreas(principal), voice, isSmall)
    : null;
  if (order) return order;
  throw await missingOrder(deps, { principal }, orderKey);
};

/** Checks that a reader may see an order, without building it. @throws Problem as `getOrder` does */
export const requireOrder = async (
  ...[deps, reader, orderKey]: Parameters<typeof getOrder>
): Promise<void> => {
  const { rows } = await preparing(deps.db).query<{ area_id: string }>(
    'SELECT area_id FROM envelopes WHERE envelope_id = $1',
    [isOrderKey(orderKey) ? orderKey : ''],
  );

  if (!rows[0] || !mayUseArea(reader.principal, rows[0].area_id))
    throw await missingOrder(deps, reader, orderKey);
};

/**
 * Lists the orders that the caller may see.
 * @throws Problem `forbidden` if `areaId` is not one of the token's areas
 */
export const findOrders = async (
  { db }: Pick<OrdersDeps, 'db'>,
  { principal }: Pick<Caller, 'principal'>,
  { areaId, ...filter }: Omit<OrderFilter, 'areas'> & { areaId?: string | undefined },
) => listOrders(db, { ...filter, areas: requestedAreas(principal, areaId, 'orders') });

/**
 * Counts waiting orders and those created today in São Paulo.
 * @throws Problem `forbidden` as `findOrders` does
 */
export const countViews = async (
  { db, clock }: Pick<OrdersDeps, 'db' | 'clock'>,
  { principal }: Pick<Caller, 'principal'>,
  areaId: string | undefined,
): Promise<OrderCounts> => {
  const areas = requestedAreas(principal, areaId, 'orders');
  const todaySince = new Date(startOfDay(dayInBrazil(clock())));
  return countOrders(db, { areas, todaySince });
};
