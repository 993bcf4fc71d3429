import type { z } from 'zod';
import { mayUseArea } from '../../platform/http/auth.ts';
import { BodyFromThread } from '../../platform/http/hooks/json-body.ts';
import {
  type IdempotencyKey,
  keyOfBody,
  previousResponse,
  requestInProgress,
  responseToStore,
  type StoredResponse,
} from '../../platform/http/idempotency.ts';
import { Problem } from '../../platform/http/problem.ts';
import { batched } from '../../platform/postgres/coalesce.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { newId } from '../../shared/ids.ts';
import { actorOf, type Caller, type Reader } from '../callers.ts';
import type { OrdersDeps } from '../dependencies.ts';
import { isWithdrawable } from '../lifecycle/signing-state.ts';
import { partiesOf } from '../model.ts';
import { conflict } from '../problems.ts';
import { assemblyQueue } from '../queues.ts';
import type { ReadOrder } from '../request/read-order.ts';
import { type OrderRequest, parseOrderRequest } from '../request/request.ts';
import { insertOrders, type NewOrder } from '../store/orders.ts';
import { type EarlierOrder, findLiveOrders, findRepeats } from '../store/repeated-orders.ts';
import { readSigning } from '../store/signing.ts';
import { applyEvent } from '../store/write-change.ts';
import { getOrder } from '../view/find-orders.ts';
import type { createdOrderSchema } from '../view/schema.ts';
import { requestedFields } from '../view/summary.ts';
import type { OrderView } from '../view/view.ts';
import { type AcceptedOrder, checkOrder } from './check-order.ts';
import { openFairPriority } from './fair-priority.ts';

export type PlacedOrder = StoredResponse & { replayed: boolean };

/**
 * Validates an order against the area's standards, then commits the draft, its event, its audit row, its
 * idempotent response and its job in one transaction. A request without an idempotency key that repeats a live
 * order's body and contract id gets that order's response.
 * @throws Problem `validation-failed` with every violation; `forbidden` for another area;
 * `idempotency-key-reused`; `request-in-progress`; `partner-unavailable` if the standards cannot be read
 */
export const placeOrder = async (
  deps: OrdersDeps,
  caller: Caller,
  body: unknown,
  idempotencyKey: string | undefined,
): Promise<PlacedOrder> => {
  const key = keyOfBody(caller.principal, idempotencyKey, 'order', body);

  try {
    const accepted = await checkOrder(deps, caller, body);
    const { order, answer } = buildOrder(deps, caller, accepted, key);

    const result = await storeOrder(deps, order);
    if (result === 'key-in-use') throw requestInProgress();
    if (result === 'stored') return { ...answer, replayed: false };
    return { ...createdResponse(result, order.request), replayed: true };
  } catch (error) {
    // A caller who has lost access to the area must not get the replayed response either.
    if (error instanceof Problem && error.type === 'forbidden') throw error;

    // Look up a stored response only after a failure, which saves a query for every new order. A repeated
    // request reaches this point because its idempotency key is already in use, or because a partner is down or
    // the validation rules have changed.
    const answered = key
      ? await previousResponse(deps.db, key, deps.clock())
      : error instanceof Problem && (await responseOfLiveOrder(deps, caller, body));
    if (answered) return { ...answered, replayed: true };
    throw error;
  }
};

/** Returns the response of the live order that a request repeats. */
const responseOfLiveOrder = async (
  { db, clock }: OrdersDeps,
  { principal }: Caller,
  body: unknown,
): Promise<StoredResponse | null> => {
  const read: Pick<ReadOrder, 'request' | 'violations'> =
    body instanceof BodyFromThread ? body.result : parseOrderRequest(body);
  if (read.violations.length > 0) return null;

  const request = read.request as OrderRequest;
  if (request.contractId === undefined || !mayUseArea(principal, request.areaId)) return null;

  const [live] = await findLiveOrders(db, [request], clock());
  return live ? createdResponse(live, request) : null;
};

const assignPriority = openFairPriority();

type StoreResult = 'stored' | 'key-in-use' | EarlierOrder;

/** Stores an order and its job, unless it repeats an earlier order. Concurrent orders share a transaction. */
const storeOrder = batched(
  ({ db, jobs }: Pick<OrdersDeps, 'db' | 'jobs'>, orders: readonly NewOrder[]): Promise<StoreResult[]> =>
    transaction(db, async (tx) => {
      const repeats = await findRepeats(tx, orders);
      const fresh = orders.filter((order) => !repeats.has(order));
      const stored = await insertOrders(tx, fresh);

      const taken = fresh.filter((_, index) => stored[index]);
      await jobs.enqueueAll(
        tx,
        assemblyQueue,
        taken.map(({ orderKey, requestId }) => ({ orderKey, requestId, attempt: 0 })),
        taken.map(({ request }) => assignPriority(request.areaId)),
      );
      return orders.map((order) => repeats.get(order) ?? (taken.includes(order) ? 'stored' : 'key-in-use'));
    }),
);

const createdResponse = (
  { orderKey, createdAt, decideBy }: EarlierOrder,
  request: OrderRequest,
): StoredResponse => ({
  status: 201,
  location: `/v1/orders/${orderKey}`,
  body: JSON.stringify(buildCreatedView(orderKey, request, createdAt, decideBy)),
});

const buildOrder = (
  { clock }: OrdersDeps,
  { principal, requestId }: Caller,
  { request, terms, limitSeconds }: AcceptedOrder,
  key: IdempotencyKey | undefined,
): { order: NewOrder; answer: StoredResponse } => {
  const now = clock();
  const orderKey = newId('ord', now);
  const decideBy = new Date(now.getTime() + limitSeconds * 1_000);
  const answer = createdResponse({ orderKey, createdAt: now, decideBy }, request);

  const order = {
    orderKey,
    request,
    terms,
    participants: countPeople(request),
    createdAt: now,
    decideBy,
    author: principal.subject,
    requestId,
    answer: key ? responseToStore(key, answer, now) : null,
  };
  return { order, answer };
};

/**
 * The creation response. It omits fields that are known only later, so that responses stored for an
 * `Idempotency-Key` stay valid.
 */
type CreatedOrder = z.output<typeof createdOrderSchema>;

/** Counts the people named in the request. A company's signers are not known until the decision. */
const countPeople = (request: OrderRequest): number => {
  const signForThemselves = partiesOf(request).filter(({ type }) => type === 'person');
  const people = [...signForThemselves, ...(request.representatives ?? [])];
  return new Set(people.map(({ document }) => document)).size;
};

const buildCreatedView = (
  orderKey: string,
  request: OrderRequest,
  createdAt: Date,
  decideBy: Date,
): CreatedOrder => ({
  orderKey,
  areaId: request.areaId,
  contractId: request.contractId ?? null,
  state: 'deciding',
  status: 'draft',
  verdict: null,
  failureReason: null,
  waiting: null,
  ...requestedFields(request),
  createdAt: createdAt.toISOString(),
  decideBy: decideBy.toISOString(),
  decidedAt: null,
  archivedAt: null,
});

/**
 * Cancels an undecided order: sets it to `failed` with reason `cancelada`, in one transaction with its
 * message. Idempotent.
 * @throws Problem `not-found`; `conflict` if the order is already decided
 */
export const cancelOrder = async (deps: OrdersDeps, reader: Reader, orderKey: string): Promise<OrderView> => {
  const before = await getOrder(deps, reader, orderKey);
  if (before.failureReason === 'cancelada') return before;

  await transaction(deps.db, async (tx) => {
    const order = await readSigning(tx, orderKey, { lock: true });
    if (order) await applyEvent(deps, tx, order, { type: 'cancelled' }, actorOf(reader));
  });

  const after = await getOrder(deps, reader, orderKey);
  if (after.state !== 'cancelled') {
    const advice = isWithdrawable(after.signingState) ? ' Use POST …/withdraw instead.' : '';
    throw conflict('already_decided', `The order is ${after.status} and cannot be cancelled.${advice}`);
  }
  return after;
};
