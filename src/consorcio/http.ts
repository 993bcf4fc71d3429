import { operationsOf } from '../platform/http/operation.ts';
import { principalOf, type Routes } from '../platform/http/routes.ts';
import { dayInBrazil } from '../shared/brazil-time.ts';
import type { ConsorcioDatabase } from './database/database.ts';
import {
  plansQuerySchema,
  plansSchema,
  quotaParamsSchema,
  quotaSchema,
  simulationBodySchema,
  simulationSchema,
} from './http-schema.ts';
import { findQuota, listPlans, simulateFor } from './queries.ts';

const operation = operationsOf('consorcios');

type ConsorcioRoutesDeps = { readonly base: ConsorcioDatabase; readonly clock: () => Date };

/** The HTTP routes used by consórcio salespeople and members. */
export const consorcioRoutes =
  ({ base, clock }: ConsorcioRoutesDeps): Routes =>
  (app) => {
    app.get(
      '/v1/consorcios/planos',
      operation('consorcios:read', {
        querystring: plansQuerySchema,
        response: { 200: plansSchema },
        operationId: 'listConsorcioPlans',
        summary: 'List the plans of groups with available quotas',
      }),
      async ({ query }) => listPlans(base, query),
    );
    app.post(
      '/v1/consorcios/simulacoes',
      operation('consorcios:read', {
        body: simulationBodySchema,
        response: { 200: simulationSchema },
        problems: ['not-found'],
        operationId: 'simulateConsorcio',
        summary: 'Simulate a plan for a credit or a monthly instalment',
        description: 'Uses the best-matching plan. Nothing is stored.',
      }),
      async ({ body }) => simulateFor(base, body),
    );
    app.get(
      '/v1/consorcios/cotas/:grupo/:cota',
      operation('consorcios:read', {
        params: quotaParamsSchema,
        response: { 200: quotaSchema },
        operationId: 'getConsorcioQuota',
        summary: 'Get the payments, balance and contemplation of a quota',
      }),
      async (request) =>
        findQuota(base, {
          ...request.params,
          today: dayInBrazil(clock()),
          documents: principalOf(request).clients,
        }),
    );
  };
