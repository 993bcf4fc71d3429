import type { FastifyRequest } from 'fastify';
import type { Pool } from 'pg';
import { z } from 'zod';
import { problemOf } from '../platform/http/errors.ts';
import { Problem, problemTypes } from '../platform/http/problem.ts';
import { principalOf, type Routes } from '../platform/http/routes.ts';
import { isLakeTable, isTableName, parseTableName, type TableName } from './iceberg/catalog.ts';
import { currentSchema, formatMetadata } from './iceberg/metadata.ts';
import type { Policies } from './iceberg/policy-schema.ts';
import type { Lake, Table } from './iceberg/table.ts';
import { findTable } from './iceberg/tables.ts';
import { grantedTables } from './policies/data-access.ts';
import { recordPersonalRead } from './policies/personal-reads.ts';
import { readerPolicy, readersLake } from './policies/reader-policy.ts';
import { auditedColumns, hasMasks, mayRead, type TablePolicy } from './policies/table-policy.ts';

export type RestCatalogDeps = {
  readonly db: Pool;
  readonly clock: () => Date;
  readonly policies: Policies;
  readonly lake: () => Promise<Lake>;
};

/** An Iceberg REST error. Clients choose which exception to raise from its `type`. */
class CatalogError extends Error {
  readonly status: number;
  readonly type: string;

  constructor(status: number, type: string, message: string) {
    super(message);
    this.status = status;
    this.type = type;
  }
}

const endpoints = ['', '/{namespace}', '/{namespace}/tables', '/{namespace}/tables/{table}'].map(
  (path) => `GET /v1/{prefix}/namespaces${path}`,
);

/** The protocol separates the levels of a namespace by U+001F, the lake by dots. */
const namespace = z
  .string()
  .max(255)
  .transform((text) => text.replaceAll('\u001f', '.'));

/** Not in the OpenAPI document: these routes are specified by Apache Iceberg. */
const route = <const Schema extends object>(schema: Schema) => ({
  config: { access: 'lake:read' as const },
  schema: { hide: true, ...schema },
});

/**
 * The read side of the Iceberg REST catalog; register it under `/iceberg`. An engine that gets a table's metadata reads its
 * files itself, where no row filter or mask applies. So a token reaches only the tables that it may see in full.
 * Specification: https://github.com/apache/iceberg/blob/main/open-api/rest-catalog-open-api.yaml
 */
export const restCatalogRoutes =
  (deps: RestCatalogDeps): Routes =>
  async (app) => {
    app.setErrorHandler((error, request, reply) => {
      const { status, type, message } = catalogErrorOf(error);
      if (status >= 500) request.log.error({ err: error, requestId: request.id }, 'request failed');
      if (error instanceof Problem) reply.headers(error.headers);
      return reply.code(status).send({ error: { message, type, code: status } });
    });
    app.setNotFoundHandler((request, reply) => {
      const message = `No such route: ${request.method} ${request.url.split('?')[0]}. This catalog is read-only, and serves neither views nor tokens.`;
      return reply.code(404).send({ error: { message, type: 'NotFoundException', code: 404 } });
    });
    app.get('/v1/config', route({}), async () => ({ defaults: {}, overrides: {}, endpoints }));
    app.get(
      '/v1/namespaces',
      route({ querystring: z.object({ parent: namespace.default('') }) }),
      async (request) => {
        const { parent } = request.query;
        const depth = parent === '' ? 1 : parent.split('.').length + 1;
        const below = (await visibleTables(deps, request, parent)).map((table) =>
          table.namespace.split('.').slice(0, depth),
        );
        const names = new Set(
          below.filter(({ length }) => length === depth).map((levels) => levels.join('.')),
        );
        return { namespaces: [...names].map((name) => name.split('.')) };
      },
    );
    app.get('/v1/namespaces/:namespace', route({ params: z.object({ namespace }) }), async (request) => {
      await visibleTables(deps, request, request.params.namespace);
      return { namespace: request.params.namespace.split('.'), properties: {} };
    });
    app.get(
      '/v1/namespaces/:namespace/tables',
      route({ params: z.object({ namespace }) }),
      async (request) => {
        const wanted = request.params.namespace;
        const tables = (await visibleTables(deps, request, wanted)).filter(
          (table) => table.namespace === wanted,
        );
        return { identifiers: tables.map(({ name }) => ({ namespace: wanted.split('.'), name })) };
      },
    );
    app.get(
      '/v1/namespaces/:namespace/tables/:table',
      route({ params: z.object({ namespace, table: z.string().max(255) }) }),
      async (request, reply) => {
        const { metadata, metadataLocation } = await loadForReader(
          deps,
          request,
          `${request.params.namespace}.${request.params.table}`,
        );
        // The JSON is assembled as text, because JavaScript numbers would round the 63-bit snapshot ids.
        const body = `{"metadata-location":${JSON.stringify(metadataLocation)},"config":{},"metadata":${formatMetadata(metadata)}}`;
        return reply.type('application/json').send(body);
      },
    );
  };

const errorTypes: Readonly<Record<number, string>> = {
  400: 'BadRequestException',
  401: 'NotAuthorizedException',
  403: 'ForbiddenException',
  503: 'ServiceUnavailableException',
};

const catalogErrorOf = (error: unknown): Pick<CatalogError, 'status' | 'type' | 'message'> => {
  if (error instanceof CatalogError) return error;
  const problem = problemOf(error);
  const { status } = problemTypes[problem.type];
  return { status, type: errorTypes[status] ?? 'RESTException', message: problem.message };
};

/** Returns a test of whether the caller may see every row and column of a table. */
const accessOf = async (
  { db, clock }: RestCatalogDeps,
  request: FastifyRequest,
): Promise<(name: string, policy: TablePolicy) => boolean> => {
  const principal = principalOf(request);
  const granted = await grantedTables(db, principal, clock());
  return (name, policy) => {
    const hasAllRows = policy.area === undefined || principal.areas.has('*');
    return mayRead(policy, principal) && hasAllRows && (!hasMasks(policy) || granted.has(name));
  };
};

/** The caller's tables in a namespace and below it; `''` is the root. @throws CatalogError there are none in it */
const visibleTables = async (
  deps: RestCatalogDeps,
  request: FastifyRequest,
  under: string,
): Promise<TableName[]> => {
  const [lake, seesInFull] = [await deps.lake(), await accessOf(deps, request)];
  const visible = (await readersLake(lake, deps.policies, 'all')).governed.flatMap(
    ({ name, table, policy }) =>
      (under === '' || name.startsWith(`${under}.`)) && seesInFull(name, policy) ? [table.name] : [],
  );
  if (visible.length === 0 && under !== '')
    throw new CatalogError(
      404,
      'NoSuchNamespaceException',
      `Namespace ${under} does not exist or has no table that you can read in full.`,
    );
  return visible;
};

/**
 * Loads a table if the caller may see all of it. Access to personal columns is audited before the metadata is
 * returned.
 */
const loadForReader = async (
  deps: RestCatalogDeps,
  request: FastifyRequest,
  name: string,
): Promise<Table> => {
  const table =
    isTableName(name) && isLakeTable(parseTableName(name)) ? await findTable(await deps.lake(), name) : null;
  if (!table) throw new CatalogError(404, 'NoSuchTableException', `Table ${name} not found.`);
  const policy = await readerPolicy(await deps.lake(), deps.policies, table, 'all');
  if (!(await accessOf(deps, request))(name, policy)) {
    throw new CatalogError(
      403,
      'ForbiddenException',
      `You do not have access to every row and column of ${name}. Use POST /v1/sql to query the part that you can access, if any.`,
    );
  }
  const schema = currentSchema(table.metadata);
  const columns = auditedColumns(policy, schema, schema);
  if (columns.length > 0) {
    const read = {
      by: principalOf(request).subject,
      requestId: request.id,
      sql: `Iceberg REST catalog: load ${name}`,
    };
    await recordPersonalRead(deps, read)({ table: name, columns, clear: true });
  }
  return table;
};
