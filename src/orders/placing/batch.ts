import type { z } from 'zod';
import { mapSettled } from '../../platform/concurrency.ts';
import { keyOfBody, previousResponse, storeResponse } from '../../platform/http/idempotency.ts';
import { type FieldViolation, maxViolations, Problem } from '../../platform/http/problem.ts';
import type { Caller, Reader } from '../callers.ts';
import type { DecidingDeps, OrdersDeps } from '../dependencies.ts';
import type { checkedOrdersSchema } from '../view/desk-schema.ts';
import { checkOrder } from './check-order.ts';
import { placeOrder } from './place-order.ts';
import { simulateOrder } from './simulation.ts';

/** Number of batch rows processed concurrently. Kept low, because the partners also serve other clients. */
const concurrency = 4;

export type CheckedRow = z.output<typeof checkedOrdersSchema>['items'][number];

/** Validates and simulates each row of a batch, without storing anything. */
export const checkOrders = (
  deps: DecidingDeps,
  reader: Reader,
  orders: readonly unknown[],
): Promise<CheckedRow[]> =>
  mapSettled(orders, concurrency, async (order): Promise<CheckedRow> => {
    try {
      const { parties, ...decided } = await simulateOrder(deps, reader, order);
      const [requester] = parties;
      if (!requester) throw new Error('the simulation has no requester');
      const { type, document, name, combinationsTotal, remedies } = requester;
      const simulation = {
        ...decided,
        combinations: decided.verdict === 'quorum' ? combinationsTotal : null,
        requester: { type, document, name },
        remedy: remedies[0]?.steps.map(({ text }) => text) ?? [],
      };
      return { violations: [], problem: null, simulation };
    } catch (error) {
      if (!(error instanceof Problem) || error.type === 'rate-limited') throw error;
      return error.violations
        ? { violations: error.violations, problem: null, simulation: null }
        : { violations: [], problem: error.message, simulation: null };
    }
  });

/**
 * Derives a batch row's idempotency key. It contains a space, which the `Idempotency-Key` header does not
 * allow, so it cannot collide with a client's key.
 */
const keyOfRow = (key: string, row: number): string => `${key} ${row}`;

/**
 * Creates all orders of a batch, or none if any is invalid. If interrupted, it can be retried with the same
 * key: existing orders are replayed, and only the rest are created.
 * @throws Problem `validation-failed` with pointers such as `/orders/3/amountCents`; `idempotency-key-reused`
 */
export const placeOrders = async (
  deps: OrdersDeps,
  caller: Caller,
  orders: readonly unknown[],
  idempotencyKey: string,
): Promise<{ orderKey: string; replayed: boolean }[]> => {
  const key = keyOfBody(caller.principal, idempotencyKey, 'order', { orders });
  if (!key) throw new Error('the batch has no idempotency key');
  const now = deps.clock();
  if (!(await previousResponse(deps.db, key, now))) {
    const violations = (
      await mapSettled([...orders.entries()], concurrency, ([row, order]) =>
        violationsOf(deps, caller, order, row),
      )
    ).flat();
    if (violations.length > 0)
      throw new Problem('validation-failed', 'Nothing was created; see violations.', {
        violations: violations.slice(0, maxViolations),
      });
    // Tie the idempotency key to these rows, so that a retry with different rows is rejected instead of
    // creating more orders.
    await storeResponse(deps.db, key, { status: 201, location: '', body: '' }, now);
  }
  return mapSettled([...orders.entries()], concurrency, async ([row, order]) => {
    const placed = await placeOrder(deps, caller, order, keyOfRow(idempotencyKey, row));
    return { orderKey: placed.location.slice('/v1/orders/'.length), replayed: placed.replayed };
  });
};

const violationsOf = async (
  deps: OrdersDeps,
  caller: Caller,
  order: unknown,
  row: number,
): Promise<FieldViolation[]> => {
  try {
    await checkOrder(deps, caller, order);
    return [];
  } catch (error) {
    if (!(error instanceof Problem) || !error.violations) throw error;
    return error.violations.map((one) => ({ ...one, pointer: `/orders/${row}${one.pointer}` }));
  }
};
