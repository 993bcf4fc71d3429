import type { FastifyRequest } from 'fastify';
import type { Pool } from 'pg';
import { z } from 'zod';
import { createOnce } from '../platform/http/create-once.ts';
import { operationsOf } from '../platform/http/operation.ts';
import { principalOf, type Routes } from '../platform/http/routes.ts';
import { versionOf } from '../platform/http/versions.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { newId } from '../shared/ids.ts';
import { applyDashboard, exportDashboard, parseDashboardFile } from './dashboard-file.ts';
import { keepingFilterTypes, openDashboard, putDashboard } from './dashboards.ts';
import { idSchema, type Kind } from './definitions.ts';
import {
  dashboardFileSchema,
  dashboardSchema,
  editedDashboardSchema,
  editedQuerySchema,
  newDashboardSchema,
  newQuerySchema,
  savedListSchema,
  savedQuerySchema,
} from './http-schema.ts';
import {
  type Change,
  contentOf,
  deleteSaved,
  findSaved,
  isOwner,
  listSaved,
  lockForEdit,
  putSaved,
  type Saved,
  type User,
} from './store.ts';

const operation = operationsOf('lake');

type Deps = { readonly db: Pool; readonly clock: () => Date };
type App = Parameters<Routes>[0];

const params = z.object({ id: idSchema });

const changeOf = ({ clock }: Deps, request: FastifyRequest): Change => {
  const user = principalOf(request);
  return { user, by: user.subject, at: clock(), requestId: request.id };
};

const summaryOf = (user: User, saved: Saved<Kind>) => ({
  id: saved.id,
  name: saved.definition.name,
  about: saved.definition.about,
  sharedWith: saved.sharedWith,
  owner: saved.ownerName,
  isOwn: isOwner(user, saved),
  changedAt: saved.changedAt.toISOString(),
  version: versionOf(contentOf(saved)),
  redactedAt: saved.redactedAt?.toISOString(),
});

const queryView = (user: User, saved: Saved<'query'>) => ({
  ...saved.definition,
  ...summaryOf(user, saved),
  dashboards: saved.dashboards,
  hiddenDefaults: saved.hiddenDefaults,
});

const dashboardView = async (db: Pool, user: User, id: string) => {
  const { dashboard, queries, filters } = await openDashboard(db, user, id);
  return {
    ...summaryOf(user, dashboard),
    panels: dashboard.definition.panels,
    queries: [...queries.values()].map((query) => queryView(user, query)),
    filters,
  };
};

/** Saved queries and dashboards over HTTP. `POST /v1/sql` and `POST /v1/reports` run them. */
export const queryRoutes =
  (deps: Deps): Routes =>
  (app) => {
    addListAndDelete(app, deps, 'query', { path: 'queries', one: 'Query', many: 'Queries' });
    addQueries(app, deps);
    addListAndDelete(app, deps, 'dashboard', { path: 'dashboards', one: 'Dashboard', many: 'Dashboards' });
    addDashboards(app, deps);
    addDashboardFiles(app, deps);
  };

const addListAndDelete = (
  app: App,
  deps: Deps,
  kind: Kind,
  names: { path: string; one: string; many: string },
): void => {
  app.get(
    `/v1/${names.path}`,
    operation('lake:read', {
      response: { 200: savedListSchema },
      operationId: `list${names.many}`,
      summary: `List the saved ${names.path} that the caller owns or that are shared with their areas`,
    }),
    async (request) => {
      const user = principalOf(request);
      return { items: (await listSaved(deps.db, user, kind)).map((saved) => summaryOf(user, saved)) };
    },
  );
  app.delete(
    `/v1/${names.path}/:id`,
    operation('lake:read', {
      params,
      response: { 204: z.null() },
      operationId: `delete${names.one}`,
      problems: ['conflict'],
      summary: `Delete a saved ${kind} of the caller`,
    }),
    async (request, reply) => {
      await transaction(deps.db, (tx) => deleteSaved(tx, changeOf(deps, request), kind, request.params.id));
      return reply.code(204).send(null);
    },
  );
};

const addQueries = (app: App, deps: Deps): void => {
  const { db, clock } = deps;
  const show = async (user: User, id: string) => queryView(user, await findSaved(db, user, 'query', id));

  app.post(
    '/v1/queries',
    operation('lake:read', {
      body: newQuerySchema,
      response: { 201: savedQuerySchema },
      operationId: 'createQuery',
      creates: true,
      problems: ['conflict'],
      summary: 'Save a query',
    }),
    async (request, reply) => {
      const { sharedWith, ...definition } = request.body;
      const id = await createOnce(deps, { request, reply }, '/v1/queries', async (tx) => {
        const query = { id: newId('qry', clock()), sharedWith, definition };
        await putSaved(tx, changeOf(deps, request), 'query', query);
        return query.id;
      });
      return show(principalOf(request), id);
    },
  );
  app.get(
    '/v1/queries/:id',
    operation('lake:read', {
      params,
      response: { 200: savedQuerySchema },
      operationId: 'getQuery',
      summary: 'Get a saved query',
    }),
    (request) => show(principalOf(request), request.params.id),
  );
  app.put(
    '/v1/queries/:id',
    operation('lake:read', {
      params,
      body: editedQuerySchema,
      response: { 200: savedQuerySchema },
      operationId: 'replaceQuery',
      problems: ['conflict'],
      summary: 'Change or share a saved query of the caller',
    }),
    async (request) => {
      const { basedOn, sharedWith, ...definition } = request.body;
      const query = { id: request.params.id, sharedWith, definition };
      const change = changeOf(deps, request);

      await transaction(db, async (tx) => {
        await lockForEdit(tx, change.user, 'query', { ...query, basedOn });
        await keepingFilterTypes(tx, change.user, [query.id], () => putSaved(tx, change, 'query', query));
      });
      return show(change.user, query.id);
    },
  );
};

const addDashboards = (app: App, deps: Deps): void => {
  const { db, clock } = deps;

  app.post(
    '/v1/dashboards',
    operation('lake:read', {
      body: newDashboardSchema,
      response: { 201: dashboardSchema },
      operationId: 'createDashboard',
      creates: true,
      problems: ['conflict'],
      summary: 'Create a dashboard of saved queries',
    }),
    async (request, reply) => {
      const { sharedWith, ...definition } = request.body;
      const id = await createOnce(deps, { request, reply }, '/v1/dashboards', async (tx) => {
        const dashboard = { id: newId('dsh', clock()), sharedWith, definition };
        await putDashboard(tx, changeOf(deps, request), dashboard);
        return dashboard.id;
      });
      return dashboardView(db, principalOf(request), id);
    },
  );
  app.get(
    '/v1/dashboards/:id',
    operation('lake:read', {
      params,
      response: { 200: dashboardSchema },
      operationId: 'getDashboard',
      summary: 'Get a dashboard with its queries and filters',
    }),
    (request) => dashboardView(db, principalOf(request), request.params.id),
  );
  app.put(
    '/v1/dashboards/:id',
    operation('lake:read', {
      params,
      body: editedDashboardSchema,
      response: { 200: dashboardSchema },
      operationId: 'replaceDashboard',
      problems: ['conflict'],
      summary: 'Change or share a dashboard of the caller',
    }),
    async (request) => {
      const { basedOn, sharedWith, ...definition } = request.body;
      const dashboard = { id: request.params.id, sharedWith, definition };
      const change = changeOf(deps, request);

      await transaction(db, async (tx) => {
        await lockForEdit(tx, change.user, 'dashboard', { ...dashboard, basedOn });
        await putDashboard(tx, change, dashboard);
      });
      return dashboardView(db, change.user, dashboard.id);
    },
  );
};

const addDashboardFiles = (app: App, deps: Deps): void => {
  const { db } = deps;

  app.get(
    '/v1/dashboards/:id/file',
    operation('lake:read', {
      params,
      response: { 200: dashboardFileSchema },
      operationId: 'exportDashboard',
      summary: 'Export a dashboard and its queries as YAML',
    }),
    async (request) => ({ yaml: await exportDashboard(db, principalOf(request), request.params.id) }),
  );
  app.post(
    '/v1/dashboard-files',
    operation('lake:read', {
      body: dashboardFileSchema,
      response: { 200: dashboardSchema },
      operationId: 'applyDashboard',
      problems: ['conflict'],
      summary: "Create or replace the caller's dashboard and queries from YAML",
    }),
    async (request) => {
      const file = parseDashboardFile(request.body.yaml);
      await transaction(db, (tx) => applyDashboard(tx, changeOf(deps, request), file));
      return dashboardView(db, principalOf(request), file.id);
    },
  );
};
