import type { FastifyRequest } from 'fastify';
import { z } from 'zod';
import { visibleAreas } from '../platform/http/auth.ts';
import { createOnce } from '../platform/http/create-once.ts';
import { operationsOf } from '../platform/http/operation.ts';
import { checkedCursor } from '../platform/http/problem.ts';
import { principalOf, type Routes } from '../platform/http/routes.ts';
import { storableText } from '../platform/http/text-schema.ts';
import { undoAction } from './actions/run.ts';
import { alertmanagerSchema, ingestAlertmanager } from './alertmanager.ts';
import { type Alert, alertTypes, severities } from './contract.ts';
import {
  type Areas,
  acknowledgeAlert,
  findAlert,
  type HandlingDeps,
  type RedriveDeps,
  redriveQueue,
  storeSilence,
  unsilenceAlerts,
} from './handling.ts';
import { type OperationsDeps, operationsSchema, readOperations } from './operations.ts';
import { type AlertsReader, listAlertViews, viewAlerts } from './reading.ts';
import { silenceWarnings } from './routing/match-warnings.ts';
import type { RuleSet } from './rules/rule-file.ts';
import { findSilence, silencesAt } from './store.ts';
import {
  type AlertView,
  actionSchema,
  actionView,
  alertPageSchema,
  alertSchema,
  newSilenceSchema,
  silenceListSchema,
  silenceSchema,
  silenceView,
} from './view.ts';

export type AlertRoutesDeps = HandlingDeps & OperationsDeps & RedriveDeps & { readonly rules: RuleSet };

const operation = operationsOf('operations');
const id = z.string().max(64);
const alertParams = z.object({ alertId: id });

const callerOf = (request: FastifyRequest): { by: string; areas: Areas } => {
  const principal = principalOf(request);
  return { by: principal.subject, areas: visibleAreas(principal) };
};

const viewOne = async (deps: AlertsReader, alert: Alert): Promise<AlertView> => {
  const [view] = await viewAlerts(deps, [alert]);
  if (!view) throw new Error(`alert ${alert.id} could not be read back`);
  return view;
};

/** HTTP routes to list, acknowledge and silence alerts. The routes file decides who is notified. */
export const alertRoutes =
  (deps: AlertRoutesDeps): Routes =>
  async (app) => {
    await addAlerts(deps)(app);
    await addSilences(deps)(app);
    await addOperations(deps)(app);
  };

const addAlerts =
  (deps: AlertRoutesDeps): Routes =>
  (app) => {
    app.get(
      '/v1/alerts',
      operation('ops:read', {
        querystring: z.strictObject({
          state: z.enum(['open', 'resolved', 'all']).default('open'),
          type: z.enum(alertTypes).optional(),
          severity: z.enum(severities).optional(),
          cursor: id.optional().describe('The `next` of the previous page.'),
          limit: z.coerce.number().int().min(1).max(200).default(50),
        }),
        response: { 200: alertPageSchema },
        operationId: 'listAlerts',
        problems: ['invalid-cursor'],
        summary: 'List alerts with their notifications, newest first',
      }),
      async (request) => {
        const { cursor, ...filter } = request.query;
        const after = checkedCursor(cursor, (text) => /^alr_[0-9A-Z]{26}$/.test(text));
        return listAlertViews(deps, { ...filter, areas: callerOf(request).areas, after });
      },
    );
    app.get(
      '/v1/alerts/:alertId',
      operation('ops:read', {
        params: alertParams,
        response: { 200: alertSchema },
        operationId: 'getAlert',
        summary: 'Get an alert with its notifications',
      }),
      async (request) =>
        viewOne(deps, await findAlert(deps, callerOf(request).areas, request.params.alertId)),
    );
    app.post(
      '/v1/alerts/alertmanager',
      operation('ops:write', {
        body: alertmanagerSchema,
        response: {
          200: z.object({ taken: z.number() }).meta({ title: 'AlertsTaken', examples: [{ taken: 1 }] }),
        },
        operationId: 'takeAlertmanager',
        summary: 'Receive alerts from an Alertmanager webhook',
      }),
      async (request) => ingestAlertmanager(deps, request.body),
    );
    const taking = { params: alertParams, response: { 200: alertSchema }, problems: ['conflict'] } as const;
    app.post(
      '/v1/alerts/:alertId/acknowledge',
      operation('ops:write', {
        ...taking,
        querystring: z.strictObject({
          from: storableText(255)
            .optional()
            .describe("To take over a colleague's alert: its `acknowledged.by`."),
        }),
        operationId: 'acknowledgeAlert',
        summary: 'Acknowledge an alert, which stops its notifications until it resolves',
      }),
      async (request) =>
        viewOne(
          deps,
          await acknowledgeAlert(deps, { ...callerOf(request), ...request.query }, request.params.alertId),
        ),
    );
    app.delete(
      '/v1/alerts/:alertId/acknowledge',
      operation('ops:write', {
        ...taking,
        operationId: 'releaseAlert',
        summary: 'Remove your own acknowledgement',
      }),
      async (request) =>
        viewOne(deps, await acknowledgeAlert(deps, callerOf(request), request.params.alertId, false)),
    );
  };

const addSilences =
  (deps: AlertRoutesDeps): Routes =>
  (app) => {
    app.get(
      '/v1/silences',
      operation('ops:read', {
        response: { 200: silenceListSchema },
        operationId: 'listSilences',
        summary: 'List active silences with their reasons',
      }),
      async () => ({ items: (await silencesAt(deps.db, deps.clock())).map(silenceView) }),
    );
    app.post(
      '/v1/silences',
      operation('ops:write', {
        body: newSilenceSchema,
        response: { 201: silenceSchema },
        operationId: 'createSilence',
        creates: true,
        summary: 'Silence matching alerts for a period',
      }),
      async (request, reply) => {
        const warnings = await silenceWarnings(deps.db, deps.rules.rules, request.body.match);
        const silenceId = await createOnce(deps, { request, reply }, '/v1/silences', async (tx) => {
          const stored = await storeSilence(tx, callerOf(request).by, request.body, deps.clock());
          return stored.id;
        });

        const silence = await findSilence(deps.db, silenceId);
        if (!silence) throw new Error(`silence ${silenceId} could not be read back`);
        return { ...silenceView(silence), ...(warnings.length > 0 && { warnings }) };
      },
    );
    app.delete(
      '/v1/silences/:silenceId',
      operation('ops:write', {
        params: z.object({ silenceId: id }),
        response: { 200: silenceSchema },
        operationId: 'endSilence',
        summary: 'End a silence now',
      }),
      async (request) =>
        silenceView(await unsilenceAlerts(deps, callerOf(request).by, request.params.silenceId)),
    );
  };

const addOperations =
  (deps: AlertRoutesDeps): Routes =>
  (app) => {
    app.get(
      '/v1/operations',
      operation('ops:read', {
        response: { 200: operationsSchema },
        operationId: 'getOperations',
        summary: 'Get the operational status: alerts, partners, queues and ingestion by source',
      }),
      async (request) => readOperations(deps, callerOf(request).areas),
    );
    app.post(
      '/v1/queues/:queue/redrive',
      operation('ops:write', {
        params: z.object({ queue: id }),
        response: {
          200: z
            .object({ queue: z.string(), moved: z.number() })
            .meta({ title: 'Redrive', examples: [{ queue: 'delivery', moved: 3 }] }),
        },
        operationId: 'redriveQueue',
        summary: 'Requeue the dead jobs of a queue',
      }),
      async (request) => redriveQueue(deps, callerOf(request).by, request.params.queue),
    );
    app.post(
      '/v1/alerts/actions/:actionId/undo',
      operation('ops:write', {
        params: z.object({ actionId: id }),
        response: { 200: actionSchema },
        operationId: 'undoAlertAction',
        problems: ['conflict'],
        summary: 'Undo an automatic action, such as blocking an address',
      }),
      async (request) => actionView(await undoAction(deps, callerOf(request).by, request.params.actionId)),
    );
  };
