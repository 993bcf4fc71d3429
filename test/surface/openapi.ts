import { hash } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { FastifyInstance } from 'fastify';
import { closedDocument } from '../services/suites/closed-schemas.ts';
import { compareEntries, importFrom, type SurfacePart, sortedRecord } from './part.ts';
import { type Direction, type Documents, resolveRef, type Schema, schemaBreaks } from './schema-breaks.ts';

type Body = { required?: boolean; content?: Record<string, { schema?: Schema }> };
type Response = Body & { $ref?: string; headers?: Record<string, unknown> };
type Parameter = { name: string; in: string; required?: boolean; schema?: Schema };
type Operation = {
  operationId?: string;
  /** The scope that the route requires, or `public`, or `token` for any valid token. */
  'x-access'?: string;
  parameters?: Parameter[];
  requestBody?: Body;
  responses?: Record<string, Response>;
};
type Paths = Record<string, Record<string, Operation>>;
type OpenApi = { paths: Paths; webhooks?: Paths; components?: object };

type Routes = (parts: unknown) => (app: FastifyInstance) => Promise<void>;

/** The route groups that `src/entry` imports, so that a new group is covered without being listed here. */
const routeGroups = async (root: string): Promise<Routes[]> => {
  const files = (await readdir(join(root, 'src/entry'))).filter((name) => /(?<!\.test)\.ts$/.test(name));
  const groups = new Map<string, Routes>();
  for (const file of files) {
    const text = await readFile(join(root, 'src/entry', file), 'utf8');
    for (const [, names = '', path = ''] of text.matchAll(/^import \{([^}]*)\} from '(\.\.\/[^']*)'/gm))
      for (const name of names.match(/\b[a-z]\w*Routes\b/g) ?? []) {
        // Skip the portal, which serves only static files, and `…Routes` imports that are never registered on
        // the HTTP app, such as those for alert routing.
        const isRegistered = new RegExp(`\\b${name}\\([^;]*\\)\\(app\\)`).test(text);
        if (name === 'portalRoutes' || !isRegistered) continue;
        const module = await importFrom<Record<string, Routes>>(root, join('src/entry', path));
        groups.set(name, module[name] as Routes);
      }
  }
  return Object.values(sortedRecord(groups));
};

/** Moves error responses to `components`: the served document repeats them in every operation. */
const shareErrorResponses = (document: OpenApi): OpenApi => {
  const shared = new Map<string, Response>();
  for (const { responses = {} } of Object.values(operationsOf(document.paths)))
    for (const [status, response] of Object.entries(responses)) {
      if (Number(status) < 400) continue;
      const name = `${status}-${hash('sha256', JSON.stringify(response)).slice(0, 6)}`;
      shared.set(name, response);
      responses[status] = { $ref: `#/components/responses/${name}` };
    }
  return { ...document, components: { ...document.components, responses: sortedRecord(shared) } };
};

const readDocument = async (root: string): Promise<OpenApi> => {
  const { openHttp } = await importFrom<typeof import('../../src/platform/http/server.ts')>(
    root,
    'src/platform/http/server.ts',
  );
  const { silentLog } = await importFrom<typeof import('../../src/platform/log.ts')>(
    root,
    'src/platform/log.ts',
  );
  const { openMetrics } = await importFrom<typeof import('../../src/platform/metrics.ts')>(
    root,
    'src/platform/metrics.ts',
  );
  const app = await openHttp({
    log: silentLog(),
    metrics: openMetrics('openapi'),
    authenticate: () => Promise.reject(new Error('no request is expected')),
    limits: { client: 1_000, address: 1_000, refused: 1_000 },
    ready: async () => {},
    version: 'unversioned',
  });
  const access = new Map<string, string | undefined>();
  app.addHook('onRoute', ({ method, url, config }) => {
    for (const each of [method].flat())
      access.set(`${each} ${url.replaceAll(/:(\w+)/g, '{$1}')}`, config?.access);
  });
  try {
    // Stub dependencies are enough: only request handlers use them, and none of those handlers runs here.
    for (const routes of await routeGroups(root)) await routes({ config: {}, topics: {} })(app);
    const document: OpenApi = (await app.inject('/openapi.json')).json();
    for (const [name, operation] of Object.entries(operationsOf(document.paths)))
      operation['x-access'] = access.get(name);
    return shareErrorResponses(document);
  } finally {
    await app.close();
  }
};

const operationsOf = (paths: Paths = {}): Record<string, Operation> =>
  Object.fromEntries(
    Object.entries(paths).flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, operation]) => [`${method.toUpperCase()} ${path}`, operation]),
    ),
  );

const responsesOf = ({ responses = {} }: Operation, document: unknown): Record<string, Response> =>
  Object.fromEntries(
    Object.entries(responses).map(([status, each]) => [
      status,
      each.$ref ? (resolveRef(document, each.$ref) as Response) : each,
    ]),
  );

const bodyBreaks = (released: Body, current: Body, direction: Direction, documents: Documents): string[] =>
  compareEntries(released.content ?? {}, current.content ?? {}, (before, after) =>
    schemaBreaks(before.schema ?? {}, after.schema ?? {}, direction, documents).map((line) => ` body${line}`),
  );

const parameterBreaks = (released: Operation, current: Operation, documents: Documents): string[] => {
  const [before, after] = [released, current].map(({ parameters = [] }) =>
    Object.fromEntries(parameters.map((each) => [`${each.in} ${each.name}`, each])),
  ) as [Record<string, Parameter>, Record<string, Parameter>];
  return [
    ...compareEntries(before, after, (one, other) =>
      schemaBreaks(one.schema ?? {}, other.schema ?? {}, 'input', documents),
    ),
    ...Object.keys(after)
      .filter((name) => after[name]?.required && !before[name]?.required)
      .map((name) => `${name}: became required`),
  ];
};

/**
 * Reports narrowed access to a route. `admin` includes every scope, so replacing it with another scope is not
 * a break.
 */
const accessBreaks = ({ 'x-access': before }: Operation, { 'x-access': after }: Operation): string[] =>
  after === before ||
  after === 'public' ||
  (before === 'admin' && after?.includes(':')) ||
  (after === 'token' && before !== 'public')
    ? []
    : [`access: changed from ${before} to ${after}`];

const operationBreaks = (
  released: Operation,
  current: Operation,
  request: Direction,
  documents: Documents,
): string[] =>
  [
    ...(released.operationId && released.operationId !== current.operationId
      ? [`operationId ${released.operationId}: was renamed`]
      : []),
    ...accessBreaks(released, current),
    ...parameterBreaks(released, current, documents),
    ...(current.requestBody?.required && !released.requestBody?.required ? ['body: became required'] : []),
    ...bodyBreaks(released.requestBody ?? {}, current.requestBody ?? {}, request, documents),
    ...compareEntries(
      responsesOf(released, documents.released),
      responsesOf(current, documents.current),
      (before, after) =>
        [
          ...bodyBreaks(before, after, 'output', documents),
          ...compareEntries(before.headers ?? {}, after.headers ?? {}),
        ].map((line) => ` ${line}`),
    ),
  ].map((line) => ` ${line}`);

/**
 * Normalises a document for comparison. It closes enums, since an open enum would hide a removed value, and
 * renames the wildcard parameter that releases up to 0.3 called `*`.
 */
const comparable = (document: OpenApi): OpenApi =>
  JSON.parse(
    JSON.stringify(closedDocument(document, { fields: false }))
      .replaceAll('/{*}"', '/{key}"')
      .replaceAll('"name":"*"', '"name":"key"'),
  );

/** The HTTP API and its webhooks, as served at `/openapi.json`. */
export const openapi: SurfacePart<OpenApi> = {
  file: 'openapi.json',
  read: readDocument,
  breaks(before, after) {
    const [released, current] = [comparable(before), comparable(after)];
    const compare = (section: 'paths' | 'webhooks', request: Direction): string[] =>
      compareEntries(operationsOf(released[section]), operationsOf(current[section]), (one, other) =>
        operationBreaks(one, other, request, { released, current }),
      );
    return [...compare('paths', 'input'), ...compare('webhooks', 'output')];
  },
};
