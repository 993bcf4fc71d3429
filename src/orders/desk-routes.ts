import { z } from 'zod';
import { checkedByRoute } from '../platform/http/errors.ts';
import { idempotencyHeader } from '../platform/http/idempotency.ts';
import { operationsOf } from '../platform/http/operation.ts';
import { Problem } from '../platform/http/problem.ts';
import { principalOf, type Routes } from '../platform/http/routes.ts';
import { addSearchRoutes } from '../platform/http/search-route.ts';
import { storableText } from '../platform/http/text-schema.ts';
import { readBySchema } from '../platform/http/violations.ts';
import { failsWith } from '../shared/schema-violations.ts';
import { plainDocument } from '../shared/written/document.ts';
import { callerOf, readerOf } from './callers.ts';
import { companyRules } from './company-rules.ts';
import { resolutionSchema } from './decide/review/schema.ts';
import type { DecidingDeps } from './dependencies.ts';
import { feedbackRoutes } from './feedback.ts';
import { checkOrders, placeOrders } from './placing/batch.ts';
import { partnerProblem } from './placing/check-order.ts';
import { areaKey, orderRequestSchema } from './request/request.ts';
import { previewReview, waitingReviews } from './review/waiting-reviews.ts';
import { sheetRoutes } from './sheet/routes.ts';
import { addReminderPreview } from './signing/reminder-preview.ts';
import { readCompany, search } from './view/company.ts';
import {
  checkedOrdersSchema,
  companyRulesSchema,
  companySchema,
  countsSchema,
  domainsSchema,
  placedOrdersSchema,
  searchSchema,
  waitingReviewsSchema,
} from './view/desk-schema.ts';
import { newOrderExample } from './view/examples.ts';
import { countViews } from './view/find-orders.ts';
import { orderKeyParams, simulationSchema } from './view/schema.ts';

const operation = operationsOf('desk');

const companyParams = z.object({
  cnpj: z
    .string()
    .overwrite(plainDocument)
    // Use `refine`, because a `pattern` in the OpenAPI document would make generated clients reject a
    // punctuated CNPJ.
    .refine(
      (text) => /^[0-9A-Z]{12}\d{2}$/.test(text),
      failsWith({ code: 'cnpj', message: 'expected a CNPJ of 14 characters' }),
    )
    .describe('With or without punctuation. Write its slash as `%2F`.'),
});

const maxRows = 100;

const batchBody = z
  .strictObject({ orders: z.array(z.unknown()).min(1).max(maxRows) })
  .meta({ title: 'NewOrders', examples: [{ orders: [newOrderExample] }] });

/**
 * Schema for the API documentation only. The handler validates each order itself, in order to report all
 * violations.
 */
const documentedBatch = z
  .strictObject({ orders: z.array(orderRequestSchema).min(1).max(maxRows) })
  .meta({ title: 'NewOrders', 'x-examples': { one: { value: { orders: [newOrderExample] } } } });

/**
 * HTTP routes used mainly by the portal: counts, search, companies, domains, feedback, reviews and
 * batches.
 */
export const deskRoutes =
  (deps: DecidingDeps): Routes =>
  (app) => {
    app.get(
      '/v1/orders/counts',
      operation('orders:read', {
        querystring: z.strictObject({ areaId: areaKey.optional() }),
        response: { 200: countsSchema },
        operationId: 'countOrders',
        summary: 'Count waiting orders and orders created today',
      }),
      async (request) => countViews(deps, callerOf(request), request.query.areaId),
    );
    addSearchRoutes(
      app,
      { get: '/v1/search', post: '/v1/search' },
      operation('orders:read', {
        querystring: z.strictObject({ q: storableText(200).trim().min(2) }),
        response: { 200: searchSchema },
        operationId: 'search',
        summary: 'Search companies, people and orders by name, CNPJ, CPF, contract or order key',
      }),
      async (query, request) => search(deps, principalOf(request), query.q),
    );
    app.get(
      '/v1/companies/:cnpj',
      operation('orders:read', {
        params: companyParams,
        response: { 200: companySchema },
        operationId: 'getCompany',
        summary: "Get a company's name and latest order",
      }),
      async (request) => readCompany(deps, callerOf(request), request.params.cnpj),
    );
    app.get(
      '/v1/companies/:cnpj/rules',
      operation('orders:write', {
        params: companyParams,
        querystring: z.strictObject({ areaId: areaKey, platform: areaKey, power: areaKey }),
        response: { 200: companyRulesSchema },
        operationId: 'getCompanyRules',
        problems: ['partner-unavailable'],
        summary: "Get a company's representatives and signing rules for an act",
        description:
          'Current data, as a quorum case. People have names and opaque ids, no documents or contacts.',
      }),
      async (request, reply) =>
        companyRules(deps, callerOf(request, reply), { company: request.params.cnpj, ...request.query }),
    );
    app.get(
      '/v1/domains',
      operation('orders:read', {
        response: { 200: domainsSchema },
        operationId: 'listDomains',
        problems: ['partner-unavailable'],
        summary: 'List platforms, signature methods and powers',
      }),
      async (request) => {
        const { value } = await deps.partners.domains({ requestId: request.id }).catch((error: unknown) => {
          throw partnerProblem(error);
        });
        const named = ({ key, name }: { key: string; name: string }) => ({ key, name });
        return {
          platforms: value.platforms.map(named),
          signatureMethods: value.signatureMethods.map(named),
          powers: value.powers.map(named),
        };
      },
    );
    void feedbackRoutes(deps)(app);
    addReviews(app, deps);
    addReminderPreview(app, deps);
    addBatches(app, deps);
    void sheetRoutes(app);
  };

const addReviews = (app: Parameters<Routes>[0], deps: DecidingDeps): void => {
  app.get(
    '/v1/reviews',
    operation(
      'orders:review',
      {
        response: { 200: waitingReviewsSchema },
        operationId: 'listReviews',
        summary: 'List orders awaiting review, most urgent first',
      },
      { serialPerClient: true },
    ),
    async (request) => waitingReviews(deps, principalOf(request)),
  );
  app.post(
    '/v1/orders/:orderKey/review/preview',
    operation(
      'orders:review',
      {
        params: orderKeyParams,
        body: z.strictObject({ settlements: z.array(resolutionSchema).min(1).max(500) }).meta({
          title: 'ReviewPreview',
          examples: [{ settlements: [{ kind: 'rule', party: 0, rule: 'R1', outcome: 'does_not_apply' }] }],
        }),
        response: { 200: simulationSchema },
        operationId: 'previewReview',
        problems: ['conflict', 'order-archived', 'partner-unavailable', 'too-much-work'],
        summary: 'Preview the decision for a review without storing it',
      },
      { serialPerClient: true },
    ),
    async (request, reply) =>
      previewReview(deps, readerOf(deps, request, reply), request.params.orderKey, request.body.settlements),
  );
};

const addBatches = (app: Parameters<Routes>[0], deps: DecidingDeps): void => {
  const read = (body: unknown): unknown[] => {
    const { data, violations } = readBySchema(batchBody, body);
    if (data) return data.orders;
    throw new Problem('validation-failed', `Send "orders", a list of 1 to ${maxRows}.`, { violations });
  };
  app.post(
    '/v1/orders/batch/check',
    {
      validatorCompiler: checkedByRoute,
      ...operation(
        'orders:write',
        {
          body: documentedBatch,
          response: { 200: checkedOrdersSchema },
          operationId: 'checkOrders',
          problems: ['too-much-work'],
          summary: 'Validate and simulate a batch of orders without storing them',
        },
        { serialPerClient: true },
      ),
    },
    async (request, reply) => ({
      items: await checkOrders(deps, readerOf(deps, request, reply), read(request.body)),
    }),
  );
  app.post(
    '/v1/orders/batch',
    {
      validatorCompiler: checkedByRoute,
      ...operation(
        'orders:write',
        {
          body: documentedBatch,
          response: { 201: placedOrdersSchema },
          operationId: 'createOrders',
          creates: true,
          problems: ['partner-unavailable'],
          summary: 'Create a batch of orders, or none if any is invalid',
          description:
            'Requires `Idempotency-Key`. If the response is lost, repeat the request with the same key: only the missing orders are created.',
        },
        { serialPerClient: true },
      ),
    },
    async (request, reply) => {
      const key = idempotencyHeader(request.headers);
      if (key === undefined)
        throw new Problem(
          'validation-failed',
          'The Idempotency-Key header is required, so that a retry cannot create the orders twice.',
          {
            violations: [
              { pointer: '', code: 'required', message: 'Idempotency-Key: expected one, found none' },
            ],
          },
        );
      return reply
        .code(201)
        .send({ items: await placeOrders(deps, callerOf(request), read(request.body), key) });
    },
  );
};
