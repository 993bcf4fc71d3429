import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Pool } from 'pg';
import { z } from 'zod';
import { openOnce } from '../platform/concurrency.ts';
import type { Config } from '../platform/config.ts';
import { createOnce } from '../platform/http/create-once.ts';
import { operationsOf } from '../platform/http/operation.ts';
import { Problem } from '../platform/http/problem.ts';
import { principalOf, type Routes, whileConnected } from '../platform/http/routes.ts';
import { openEngine } from './engines/open-engine.ts';
import {
  accessListSchema,
  accessRequestSchema,
  accessSchema,
  queryResultSchema,
  querySchema,
  tablePageSchema,
  tableSchema,
} from './http-schema.ts';
import { formatTableName, isTableName } from './iceberg/catalog.ts';
import { listTables } from './iceberg/tables.ts';
import { listLake, showTable, showView } from './listing.ts';
import { openConfiguredLake } from './open-lake.ts';
import { type AccessDecision, decideAccess, listAccess, requestAccess } from './policies/data-access.ts';
import { configuredPolicies, unmatchedEntries } from './policies/policies.ts';
import { queryAsReader, type ReaderQuery } from './policies/query-as-reader.ts';
import { restCatalogRoutes } from './rest-catalog.ts';
import { installationZone } from './zone.ts';

const operation = operationsOf('lake');

export type LakeRoutesDeps = {
  readonly config: Config;
  readonly db: Pool;
  readonly clock: () => Date;
};

const callerOf = (request: FastifyRequest) => ({ principal: principalOf(request), requestId: request.id });

/** The lake over HTTP: its tables, SQL queries, requests to see personal data, and the Iceberg REST catalog. */
export const lakeRoutes =
  ({ config, db, clock }: LakeRoutesDeps): Routes =>
  async (app) => {
    const policies = await configuredPolicies(config, db);
    const closers = new AsyncDisposableStack();
    app.addHook('onClose', () => closers.disposeAsync());
    const opened = openOnce(async () => {
      const { lake, close } = await openConfiguredLake({ config, pool: db, clock });
      closers.defer(close);
      // Always DuckDB, regardless of SQL_ENGINE, because only there does Lastro enforce the access policies.
      const local = { ...config, SQL_ENGINE: 'duckdb' } as const;
      const engine = await openEngine({ lake: async () => lake, config: local, isolated: true });
      closers.defer(engine.close);
      return { lake, engine };
    });
    const lake = async () => (await opened()).lake;
    const query = async (request: FastifyRequest, reply: FastifyReply, asked: ReaderQuery) => {
      const limits = { seconds: config.SQL_API_SECONDS, signal: whileConnected(reply) };
      const deps = { db, clock, policies, engine: (await opened()).engine };
      return queryAsReader(
        deps,
        callerOf(request),
        { ...asked, timeZone: asked.timeZone ?? installationZone(config).name },
        limits,
      );
    };
    if (policies.builtIn) {
      const entries = unmatchedEntries(policies, (await listTables(await lake())).map(formatTableName));
      if (entries.length > 0) app.log.warn({ entries }, 'entries of LAKE_POLICIES match no table');
    }

    app.get(
      '/v1/tables',
      operation('lake:read', {
        querystring: z.object({
          q: z
            .string()
            .max(200)
            .optional()
            .describe(
              'Words to find in the names and descriptions of tables and columns, ignoring case and accents.',
            ),
        }),
        response: { 200: tablePageSchema },
        operationId: 'listTables',
        summary: 'List the tables and views that the token can read, with their sources and readers',
      }),
      async (request) => ({
        items: await listLake(await lake(), policies, {
          reader: principalOf(request),
          search: request.query.q,
        }),
      }),
    );
    app.get(
      '/v1/tables/:table',
      operation('lake:read', {
        params: z.object({ table: z.string().max(255) }),
        response: { 200: tableSchema },
        operationId: 'getTable',
        summary: 'Get the columns, versions and readers of a table or view',
      }),
      async (request, reply) => {
        const { table } = request.params;
        const reader = principalOf(request);
        const columnsOf = async (sql: string) => (await query(request, reply, { sql, maxRows: 1 })).columns;
        const found = isTableName(table)
          ? ((await showTable(await lake(), policies, table, reader)) ??
            (await showView(await lake(), policies, { name: table, reader }, columnsOf)))
          : null;
        if (!found) throw new Problem('not-found', `Table ${table} not found.`);
        return found;
      },
    );
    app.post(
      '/v1/sql',
      operation(
        'lake:read',
        {
          body: querySchema,
          response: { 200: queryResultSchema },
          operationId: 'askLake',
          problems: ['query-invalid', 'too-much-work'],
          summary: 'Run a SQL query over the lake',
          description:
            "One SELECT in DuckDB's dialect. The query sees only the rows and columns that the token may see; personal columns are masked unless access to them has been granted. Values are encoded as in `docs/data/sql.md`: decimals and integers beyond 2^53 are text.",
        },
        { serialPerClient: true },
      ),
      (request, reply) => query(request, reply, request.body),
    );
    addAccessRoutes(app, { db, clock, policies, lake });
    await app.register(restCatalogRoutes({ db, clock, policies, lake }), {
      prefix: '/iceberg',
    });
  };

const addAccessRoutes = (app: Parameters<Routes>[0], deps: Parameters<typeof requestAccess>[0]): void => {
  app.get(
    '/v1/data-access',
    operation('lake:read', {
      response: { 200: accessListSchema },
      operationId: 'listDataAccess',
      summary:
        "List requests to see personal data: the caller's, or everyone's for an administrator of all areas",
    }),
    async (request) => ({ items: await listAccess(deps, principalOf(request)) }),
  );
  app.post(
    '/v1/data-access',
    operation('lake:read', {
      body: accessRequestSchema,
      response: { 201: accessSchema },
      operationId: 'requestDataAccess',
      creates: true,
      summary: 'Request to see the personal columns of a table unmasked, for a purpose and a limited time',
    }),
    async (request, reply) =>
      requestAccess(deps, callerOf(request), request.body, (insert) =>
        createOnce(deps, { request, reply }, '/v1/data-access', insert),
      ),
  );
  app.post(
    '/v1/data-access/:accessId/:decision',
    operation('admin', {
      params: z.object({
        accessId: z.string().max(64),
        decision: z.enum(['grant', 'refuse', 'end'] satisfies AccessDecision[]),
      }),
      response: { 200: accessSchema },
      operationId: 'decideDataAccess',
      problems: ['conflict', 'second-person-required'],
      summary: 'Grant, deny or revoke an access request; requesters cannot grant their own',
    }),
    async (request) => {
      const { accessId, decision } = request.params;
      return decideAccess(deps, callerOf(request), accessId, decision);
    },
  );
};
