import { isDeepStrictEqual } from 'node:util';
import { type Db, prepared, type Tx } from '../../platform/postgres/pool.ts';
import type { OrderRequest } from '../request/request.ts';
import type { NewOrder } from './orders.ts';

// Recognises a request that was sent twice without an idempotency key, by its area, its contract id and its body.

/** The order that an earlier copy of a request placed. */
export type EarlierOrder = Pick<NewOrder, 'orderKey' | 'createdAt' | 'decideBy'>;

// A `contract` that the request lacks may have been attached to its order since.
const liveOrdersSql = prepared(
  'orders.repeated',
  `SELECT DISTINCT ON (q.n) q.n::int, e.envelope_id AS "orderKey", e.data_criacao AS "createdAt",
     e.prazo_decisao AS "decideBy"
   FROM jsonb_array_elements($1::jsonb) WITH ORDINALITY AS q (request, n), LATERAL (
     SELECT * FROM order_states WHERE contrato_id = q.request->>'contractId' AND area_id = q.request->>'areaId' OFFSET 0
   ) e
   WHERE q.request IN (e.pedido, e.pedido - 'contract')
     AND e.recorded_state NOT IN ('refused', 'cancelled', 'timed_out', 'withdrawn', 'expired')
     AND (e.is_open AND e.prazo_assinatura <= $2) IS NOT TRUE
   ORDER BY q.n, e.envelope_id DESC`,
);

/** Returns, for each request, the newest order with the same body that is being decided, may be signed or is signed. */
export const findLiveOrders = async (
  db: Db,
  requests: readonly OrderRequest[],
  now: Date,
): Promise<(EarlierOrder | undefined)[]> => {
  const { rows } = await db.query<EarlierOrder & { n: number }>(
    liveOrdersSql([JSON.stringify(requests), now]),
  );
  const found = new Map(rows.map(({ n, ...order }) => [n, order]));
  return requests.map((_, index) => found.get(index + 1));
};

// The locks are taken in order, so that two batches cannot wait for each other.
const lockContractsSql = prepared(
  'orders.lock-contracts',
  `SELECT pg_advisory_xact_lock(id)
   FROM (SELECT DISTINCT hashtextextended('contract ' || name, 0) AS id FROM unnest($1::text[]) name ORDER BY 1) ids`,
);

/**
 * Maps each of the new orders that repeats a live order, or an earlier one of the list, to that order. Their contracts
 * stay locked until the transaction ends, so that a copy in another process finds the order that this one stores.
 */
export const findRepeats = async (
  tx: Tx,
  orders: readonly NewOrder[],
): Promise<Map<NewOrder, EarlierOrder>> => {
  const repeats = new Map<NewOrder, EarlierOrder>();
  const keyless = orders.filter(({ answer, request }) => answer === null && request.contractId !== undefined);
  const [first] = keyless;
  if (!first) return repeats;

  const requests = keyless.map(({ request }) => request);
  await tx.query(lockContractsSql([requests.map(({ areaId, contractId }) => `${areaId} ${contractId}`)]));
  const live = await findLiveOrders(tx, requests, first.createdAt);

  for (const [index, order] of keyless.entries()) {
    const isCopy = ({ request }: NewOrder): boolean =>
      request.contractId === order.request.contractId && isDeepStrictEqual(request, order.request);
    const earlier = live[index] ?? keyless.slice(0, index).find(isCopy);
    if (earlier) repeats.set(order, earlier);
  }
  return repeats;
};
