import type { FastifyRequest } from 'fastify';
import { z } from 'zod';
import { idempotencyHeader } from '../../platform/http/idempotency.ts';
import { principalOf, type Routes } from '../../platform/http/routes.ts';
import { storableText } from '../../platform/http/text-schema.ts';
import type { GaugeDeps } from '../../platform/postgres/queried-gauge.ts';
import { modelParams, operation, words } from '../route-schemas.ts';
import { applicationSchema } from './application.ts';
import { type LookupDeps, withholdUnreadable } from './by-customer.ts';
import {
  type Caller,
  type DecisionDeps,
  type DecisionPage,
  decideApplication,
  findDecision,
  listDecisions,
} from './decisions.ts';
import { countRequests } from './refused-requests.ts';
import { answerReview, requestReview } from './review.ts';
import { type DecisionView, decisionPageSchema, decisionSchema } from './view.ts';

const decisionParams = z.object({ decisionId: storableText(64) });
const page = {
  cursor: storableText(64).optional().describe('The `next` of the previous page.'),
  limit: z.coerce.number().int().min(1).max(200).default(50),
};

const callerOf = (request: FastifyRequest): Caller => ({
  principal: principalOf(request),
  requestId: request.id,
});

type RouteDeps = DecisionDeps & LookupDeps;

const shown = async (deps: RouteDeps, decision: Promise<DecisionView>): Promise<DecisionView> =>
  (await withholdUnreadable(deps, [await decision]))[0] as DecisionView;

const shownPage = async (deps: RouteDeps, found: Promise<DecisionPage>): Promise<DecisionPage> => {
  const { items, next } = await found;
  return { items: await withholdUnreadable(deps, items), next };
};

/** Adds the routes that make and read credit decisions. */
export const addDecisions = (app: Parameters<Routes>[0], deps: RouteDeps & GaugeDeps): void => {
  app.post(
    '/v1/models/:model/decisions',
    {
      onResponse: countRequests(deps),
      ...operation('models:decide', {
        params: modelParams,
        body: applicationSchema,
        response: { 201: decisionSchema },
        operationId: 'decideCredit',
        creates: true,
        problems: ['conflict'],
        summary: 'Decide a credit application',
        description:
          'The evidence is stored before the response. With `Idempotency-Key`, the same body within 24 hours returns the first response.',
      }),
    },
    async (request, reply) => {
      const { body, location, replayed } = await decideApplication(deps, callerOf(request), {
        model: request.params.model,
        application: request.body,
        idempotencyKey: idempotencyHeader(request.headers),
      });
      if (replayed) void reply.header('idempotent-replayed', 'true');
      void reply.header('location', location).type('application/json');
      return reply
        .code(201)
        .serializer((text: string) => text)
        .send(body as never);
    },
  );
  app.get(
    '/v1/models/:model/decisions',
    operation('models:read', {
      params: modelParams,
      operationId: 'listCreditDecisions',
      response: { 200: decisionPageSchema },
      querystring: z.strictObject({ applicationId: storableText(100).optional(), ...page }),
      summary: 'List the decisions of a model, newest first',
    }),
    (request) =>
      shownPage(
        deps,
        listDecisions(deps.db, principalOf(request), { ...request.query, model: request.params.model }),
      ),
  );
  app.get(
    '/v1/decisions/:decisionId',
    operation('models:read', {
      params: decisionParams,
      operationId: 'getCreditDecision',
      response: { 200: decisionSchema },
      summary: 'Get a decision with its reason codes',
    }),
    (request) => shown(deps, findDecision(deps.db, principalOf(request), request.params.decisionId)),
  );
};

/** Adds the routes of human reviews. */
export const addReviews = (app: Parameters<Routes>[0], deps: RouteDeps): void => {
  app.get(
    '/v1/decision-reviews',
    operation('models:write', {
      operationId: 'listDecisionReviews',
      response: { 200: decisionPageSchema },
      querystring: z.strictObject(page),
      summary: 'List decisions that await human review',
    }),
    (request) =>
      shownPage(deps, listDecisions(deps.db, principalOf(request), { ...request.query, awaitsReview: true })),
  );
  app.post(
    '/v1/decisions/:decisionId/review',
    operation('models:decide', {
      params: decisionParams,
      operationId: 'requestDecisionReview',
      response: { 200: decisionSchema },
      body: z
        .strictObject({ request: words })
        .meta({ title: 'ReviewRequest', examples: [{ request: 'Os atrasos foram contestados.' }] }),
      summary: 'Request a human review, due within ten days',
    }),
    (request) => shown(deps, requestReview(deps, callerOf(request), request.params.decisionId, request.body)),
  );
  app.post(
    '/v1/decisions/:decisionId/review/answer',
    operation('models:write', {
      params: decisionParams,
      operationId: 'answerDecisionReview',
      response: { 200: decisionSchema },
      body: z.strictObject({ outcome: z.enum(['upheld', 'changed']), answer: words }).meta({
        title: 'ReviewAnswer',
        examples: [{ outcome: 'changed', answer: 'Atrasos baixados pelo bureau.' }],
      }),
      problems: ['conflict'],
      summary: 'Submit the outcome of a human review',
    }),
    (request) => shown(deps, answerReview(deps, callerOf(request), request.params.decisionId, request.body)),
  );
};
