import { z } from 'zod';
import type { Db } from '../../platform/postgres/pool.ts';
import { failureReasons, waitReasons } from '../model.ts';
import { orderStateSchema, signingStateSchema } from '../presentation/signing-schema.ts';
import { listOrders, type OrderFilter } from '../view/list.ts';

/** The filters of the portal's views, as `GET /v1/orders` names them. */
export const stateFilterShape = {
  state: orderStateSchema.optional(),
  signingState: signingStateSchema.optional(),
  waiting: z.enum(waitReasons).optional(),
  verdict: z.enum(['quorum', 'no_quorum', 'undetermined']).optional(),
  failureReason: z.enum(failureReasons).optional(),
};

export type ListFilter = Omit<OrderFilter, 'after' | 'limit'>;

/** Yields the keys of all orders that the list shows for a filter, a page at a time. */
export async function* listedKeys(db: Db, filter: ListFilter): AsyncGenerator<string[]> {
  let after: string | undefined;
  do {
    const { orders, next } = await listOrders(db, { ...filter, after, limit: 500 });
    if (orders.length > 0) yield orders.map(({ orderKey }) => orderKey);
    after = next ?? undefined;
  } while (after !== undefined);
}
