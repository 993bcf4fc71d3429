import { z } from 'zod';
import { visibleAreas } from '../platform/http/auth.ts';
import { bodyCheckedByRoute } from '../platform/http/errors.ts';
import { waitAsAsked } from '../platform/http/hooks/telemetry.ts';
import { idempotencyHeader } from '../platform/http/idempotency.ts';
import { operationsOf } from '../platform/http/operation.ts';
import { checkedCursor } from '../platform/http/problem.ts';
import { queryInteger } from '../platform/http/query-number.ts';
import { principalOf, type Routes } from '../platform/http/routes.ts';
import { addSearchRoutes } from '../platform/http/search-route.ts';
import { storableText } from '../platform/http/text-schema.ts';
import { isMessageCursor, readMessages } from '../platform/messaging/outbox.ts';
import { callerOf, readerOf } from './callers.ts';
import { reviewSchema } from './decide/review/schema.ts';
import type { OrdersDeps } from './dependencies.ts';
import { deskRoutes } from './desk-routes.ts';
import { type DocumentDeps, documentRoutes } from './document/document.ts';
import { addInvitationRoutes } from './invitations/routes.ts';
import { orderStatuses, waitReasons } from './model.ts';
import { areaStandards, findAreas } from './placing/areas.ts';
import { readLargeBody } from './placing/check-order.ts';
import { cancelOrder, placeOrder } from './placing/place-order.ts';
import { simulateOrder } from './placing/simulation.ts';
import { addStoredRequestRoute } from './placing/stored-request.ts';
import { waitForDecision, waitQuery } from './placing/wait.ts';
import { holdReasonSchema, signingStateSchema } from './presentation/signing-schema.ts';
import { areaKey, orderRequestSchema } from './request/request.ts';
import { reviewOrder } from './review/review-order.ts';
import { addContactsRoute } from './signer-contacts/routes.ts';
import { signingRoutes } from './signing/routes.ts';
import { draftExample, newOrderExample } from './view/examples.ts';
import { findOrders, getOrder, isOrderKey } from './view/find-orders.ts';
import { addLegalHoldsRoute } from './view/legal-holds.ts';
import { dayOrInstant, instantOf, periodOf, stateList, statesOf } from './view/list-query.ts';
import {
  areasSchema,
  createdOrderSchema,
  failureReason,
  messagePageSchema,
  orderKeyParams,
  orderPageSchema,
  orderSchema,
  simulationSchema,
  standardsSchema,
} from './view/schema.ts';

const operation = operationsOf('orders');
const areaOperation = operationsOf('areas');
const messageOperation = operationsOf('messages');

const listQuery = z.strictObject({
  areaId: areaKey.optional(),
  state: stateList.optional().describe('One state, or several separated by commas.'),
  contractId: storableText(64).min(1).optional().describe('Only orders with exactly this `contractId`.'),
  updatedSince: dayOrInstant.optional().describe('Changed at or after.'),
  hold: holdReasonSchema.optional().describe('Only orders on hold for this reason.'),
  contradicted: z.enum(['true', 'false']).optional(),
  status: z.enum(orderStatuses).optional(),
  signingState: signingStateSchema.optional(),
  waiting: z.enum(waitReasons).optional().describe('Only orders waiting for this reason.'),
  verdict: z.enum(['quorum', 'no_quorum', 'undetermined']).optional(),
  failureReason: failureReason.optional(),
  platform: areaKey.optional(),
  signatureMethod: areaKey.optional(),
  power: areaKey.optional(),
  minAmountCents: queryInteger.optional(),
  maxAmountCents: queryInteger.optional(),
  mine: z.enum(['true', 'false']).optional().describe('true: only orders that the caller created.'),
  q: storableText(200)
    .trim()
    .min(2)
    .optional()
    .describe(
      "Word prefixes of a company's or a person's name, a CNPJ or its first 8 characters, a CPF, a contract id's prefix or a part of it with a digit, or an order key.",
    ),
  from: dayOrInstant.optional().describe('Created at or after. A day starts at midnight in São Paulo.'),
  to: dayOrInstant.optional().describe('Created before.'),
  cursor: z.string().max(200).optional(),
  limit: z.coerce.number().int().min(1).max(200).default(50),
});

const messagesQuery = z.strictObject({
  after: z
    .string()
    .max(64)
    .optional()
    .describe('The `next` of the previous page. Default: the first message.'),
  orderKey: storableText(64).optional().describe('Only the messages about this order.'),
  from: dayOrInstant.optional().describe('Created at or after. A day starts at midnight in São Paulo.'),
  to: dayOrInstant.optional().describe('Created before.'),
  limit: z.coerce.number().int().min(1).max(1_000).default(100),
});

const simulationQuery = z.object({
  purpose: z
    .literal('comparison')
    .optional()
    .describe('`comparison` leaves the calls to partners out of the cost per order.'),
});

/** The routes of orders and their messages. */
export const orderRoutes =
  (deps: DocumentDeps): Routes =>
  (app) => {
    const newOrder = orderRequestSchema.meta({ title: 'NewOrder', examples: [newOrderExample] });
    app.post(
      '/v1/orders',
      {
        validatorCompiler: bodyCheckedByRoute,
        ...operation(
          'orders:write',
          {
            body: newOrder,
            querystring: waitQuery,
            response: { 201: z.union([orderSchema, createdOrderSchema]).meta({ examples: [draftExample] }) },
            operationId: 'createOrder',
            creates: true,
            problems: ['partner-unavailable'],
            summary: 'Create an order',
            description:
              'Returns the draft; the decision follows asynchronously. With `wait`, returns the whole order if it is decided, or needs a review, in that time. A retry with the same `Idempotency-Key` and body within 24 hours returns the same order. Without a key, a request with a `contractId` returns the order that has the same body, unless that order has ended unsigned.',
          },
          { parsesInThread: true },
        ),
      },
      async (request, reply) => {
        const placed = await placeOrder(
          deps,
          callerOf(request),
          await readLargeBody(callerOf(request), request.body),
          idempotencyHeader(request.headers),
        );
        const orderKey = placed.location.slice('/v1/orders/'.length);
        request.orderKey = orderKey;
        void reply.header('location', placed.location);
        if (placed.replayed) void reply.header('idempotent-replayed', 'true');

        const { wait } = request.query;
        const decided =
          wait > 0 &&
          (await waitAsAsked(request, () =>
            waitForDecision(deps, readerOf(deps, request, reply), orderKey, wait),
          ));
        if (decided) return reply.code(201).send(decided);

        return reply
          .code(placed.status as 201)
          .type('application/json')
          .serializer((text: string) => text)
          .send(placed.body as never);
      },
    );
    app.post(
      '/v1/orders/simulate',
      {
        validatorCompiler: bodyCheckedByRoute,
        ...operation(
          'orders:write',
          {
            body: newOrder,
            querystring: simulationQuery,
            response: { 200: simulationSchema },
            operationId: 'simulateOrder',
            problems: ['partner-unavailable', 'too-much-work'],
            summary: 'Simulate an order without storing it',
          },
          { parsesInThread: true },
        ),
      },
      async (request, reply) =>
        simulateOrder(
          deps,
          {
            ...readerOf(deps, request, reply),
            ...(request.query.purpose === 'comparison' && { purpose: 'comparison' }),
          },
          await readLargeBody(callerOf(request), request.body),
        ),
    );
    app.get(
      '/v1/orders/:orderKey',
      operation(
        'orders:read',
        {
          params: orderKeyParams,
          response: { 200: orderSchema },
          operationId: 'getOrder',
          problems: ['order-archived', 'too-much-work'],
          summary: "Get an order's status, decision, reasons and timeline",
        },
        { serialPerClient: true },
      ),
      async (request, reply) => getOrder(deps, readerOf(deps, request, reply), request.params.orderKey),
    );
    addSearchRoutes(
      app,
      { get: '/v1/orders', post: '/v1/orders/search' },
      operation(
        'orders:read',
        {
          querystring: listQuery,
          response: { 200: orderPageSchema },
          operationId: 'listOrders',
          problems: ['invalid-cursor'],
          summary: 'List orders, newest first',
        },
        { serialPerClient: true },
      ),
      async (query, request) => {
        const { cursor, from, to, mine, q, state, updatedSince, contradicted, ...filter } = query;
        const page = await findOrders(deps, callerOf(request), {
          ...filter,
          text: q,
          state: statesOf(state),
          updatedSince: instantOf(updatedSince),
          contradicted: contradicted && contradicted === 'true',
          createdBy: mine === 'true' ? principalOf(request).subject : undefined,
          ...periodOf(from, to),
          after: checkedCursor(cursor, isOrderKey),
        });
        return { items: page.orders, next: page.next };
      },
    );
    app.post(
      '/v1/orders/:orderKey/cancel',
      operation(
        'orders:write',
        {
          params: orderKeyParams,
          response: { 200: orderSchema },
          operationId: 'cancelOrder',
          problems: ['conflict', 'order-archived', 'too-much-work'],
          summary: 'Cancel an undecided order',
        },
        { serialPerClient: true },
      ),
      async (request) => cancelOrder(deps, readerOf(deps, request), request.params.orderKey),
    );
    app.post(
      '/v1/orders/:orderKey/review',
      operation(
        'orders:review',
        {
          params: orderKeyParams,
          body: reviewSchema.meta({
            title: 'Review',
            examples: [
              {
                reason: 'Lida a ata da assembleia de 10/11.',
                evidence: 'Protocolo 4711',
                settlements: [{ kind: 'rule', party: 0, rule: 'R1', outcome: 'does_not_apply' }],
              },
            ],
          }),
          response: { 202: orderSchema },
          operationId: 'reviewOrder',
          problems: ['conflict', 'second-person-required', 'order-archived', 'too-much-work'],
          summary: 'Submit a review and decide the order again',
        },
        { serialPerClient: true },
      ),
      async (request, reply) =>
        reply
          .code(202)
          .send(await reviewOrder(deps, readerOf(deps, request), request.params.orderKey, request.body)),
    );
    addAreas(app, deps);
    addContactsRoute(app, deps);
    addInvitationRoutes(app, deps);
    addStoredRequestRoute(app, deps);
    addLegalHoldsRoute(app, deps);
    void signingRoutes(deps)(app);
    void deskRoutes(deps)(app);
    void documentRoutes(deps)(app);
    app.get(
      '/v1/messages',
      messageOperation(
        'orders:read',
        {
          querystring: messagesQuery,
          operationId: 'listMessages',
          response: { 200: messagePageSchema },
          problems: ['invalid-cursor'],
          summary: 'List result messages after a cursor',
          description:
            'Messages are delivered at least once, in sequence per order. De-duplicate by `id`; keep `next` for the next call. A page can be shorter than `limit`; only an empty page means that you have caught up.',
        },
        { serialPerClient: true },
      ),
      async (request) => {
        const { after, from, to, ...filter } = request.query;
        const period = periodOf(from, to);
        return readMessages(deps.db, {
          areas: visibleAreas(principalOf(request)),
          after: checkedCursor(after, isMessageCursor),
          from: period.from?.toISOString(),
          to: period.to?.toISOString(),
          ...filter,
        }) as Promise<z.output<typeof messagePageSchema>>;
      },
    );
  };

const addAreas = (app: Parameters<Routes>[0], deps: OrdersDeps): void => {
  app.get(
    '/v1/areas',
    areaOperation(
      'orders:read',
      {
        response: { 200: areasSchema },
        operationId: 'listAreas',
        summary: 'List the areas that the token allows',
      },
      { orAccess: 'lake:read' },
    ),
    async (request) => findAreas(deps, callerOf(request)),
  );
  app.get(
    '/v1/areas/:areaId/standards',
    areaOperation('orders:read', {
      params: z.object({ areaId: areaKey }),
      response: { 200: standardsSchema },
      operationId: 'getAreaStandards',
      problems: ['partner-unavailable'],
      summary: "Get an area's platforms, signature methods, powers and limits",
    }),
    async (request) => areaStandards(deps, callerOf(request), request.params.areaId),
  );
};
