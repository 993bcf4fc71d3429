import { z } from 'zod';
import type { App } from '../../platform/http/app.ts';
import { hasScope } from '../../platform/http/auth.ts';
import { operationsOf } from '../../platform/http/operation.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { type Reader, readerOf } from '../callers.ts';
import type { DecidingDeps, OrdersDeps } from '../dependencies.ts';
import type { OrderRequest } from '../request/request.ts';
import { newOrderExample } from '../view/examples.ts';
import { missingOrder, requireOrder } from '../view/find-orders.ts';
import { orderKeyParams } from '../view/schema.ts';

const storedRequestSchema = z
  .object({ request: z.record(z.string(), z.unknown()).describe('A body for `POST /v1/orders`.') })
  .meta({ title: 'StoredRequest', examples: [{ request: newOrderExample }] });

const withoutContacts = ({
  callbackUrl: _,
  representatives,
  guarantorDetails,
  ...request
}: OrderRequest) => ({
  ...request,
  representatives: representatives?.map(({ document, name, party }) => ({ document, name, party })),
  guarantorDetails: guarantorDetails?.map(({ email: _, spouse, ...details }) => ({
    ...details,
    spouse: spouse && { document: spouse.document, name: spouse.name },
  })),
});

/**
 * Returns the request that placed an order, so that it can be placed again.
 * @throws Problem `not-found`; `order-archived`
 */
const readStoredRequest = async (
  deps: OrdersDeps,
  reader: Reader,
  orderKey: string,
): Promise<Record<string, unknown>> => {
  const { principal, requestId } = reader;
  await requireOrder(deps, reader, orderKey);

  const { rows } = await deps.db.query<{ request: OrderRequest; createdBy: string }>(
    'SELECT pedido AS request, criado_por AS "createdBy" FROM envelopes WHERE envelope_id = $1',
    [orderKey],
  );
  if (!rows[0]) throw await missingOrder(deps, reader, orderKey);

  const { request, createdBy } = rows[0];
  if (createdBy === principal.subject) return request;
  if (!hasScope(principal, 'orders:contacts')) return withoutContacts(request);

  const entry = {
    by: principal.subject,
    action: 'order.contacts',
    resource: orderKey,
    areaId: request.areaId,
  };
  await recordAudit(deps.db, { ...entry, requestId, at: deps.clock() });
  return request;
};

export const addStoredRequestRoute = (app: App, deps: DecidingDeps): void => {
  app.get(
    '/v1/orders/:orderKey/request',
    operationsOf('desk')('orders:write', {
      params: orderKeyParams,
      response: { 200: storedRequestSchema },
      operationId: 'getOrderRequest',
      problems: ['order-archived'],
      summary: 'Get the request that placed an order, to place it again',
      description:
        "E-mail addresses, phones and `callbackUrl` are given only to the order's creator, or with the scope `orders:contacts`.",
    }),
    async (request) => ({
      request: await readStoredRequest(deps, readerOf(deps, request), request.params.orderKey),
    }),
  );
};
