import { hash } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { FastifyInstance } from 'fastify';
import { openHttp } from '../../src/platform/http/server.ts';
import { silentLog } from '../../src/platform/log.ts';
import { openMetrics } from '../../src/platform/metrics.ts';
import { checkout, sortedRecord } from './surface.ts';

type Operation = {
  /** The scope that the route requires, or `public`, or `token` for any valid token. */
  'x-access'?: string;
  responses?: Record<string, object>;
};
type Paths = Record<string, Record<string, Operation>>;
type OpenApi = { paths: Paths; components?: object };

type Routes = (parts: unknown) => (app: FastifyInstance) => Promise<void>;

/** The route groups that `src/entry` imports, so that a new group is covered without being listed here. */
const routeGroups = async (): Promise<Routes[]> => {
  const files = (await readdir(join(checkout, 'src/entry'))).filter((name) => /(?<!\.test)\.ts$/.test(name));
  const groups = new Map<string, Routes>();
  for (const file of files) {
    const text = await readFile(join(checkout, 'src/entry', file), 'utf8');
    for (const [, names = '', path = ''] of text.matchAll(/^import \{([^}]*)\} from '(\.\.\/[^']*)'/gm))
      for (const name of names.match(/\b[a-z]\w*Routes\b/g) ?? []) {
        // Skip the portal, which serves only static files, and `…Routes` imports that are never registered on
        // the HTTP app, such as those for alert routing.
        const isRegistered = new RegExp(`\\b${name}\\([^;]*\\)\\(app\\)`).test(text);
        if (name === 'portalRoutes' || !isRegistered) continue;
        const module = await import(pathToFileURL(join(checkout, 'src/entry', path)).href);
        groups.set(name, module[name] as Routes);
      }
  }
  return Object.values(sortedRecord(groups));
};

/** Moves error responses to `components`: the served document repeats them in every operation. */
const shareErrorResponses = (document: OpenApi): OpenApi => {
  const shared = new Map<string, object>();
  for (const { responses = {} } of Object.values(operationsOf(document.paths)))
    for (const [status, response] of Object.entries(responses)) {
      if (Number(status) < 400) continue;
      const name = `${status}-${hash('sha256', JSON.stringify(response)).slice(0, 6)}`;
      shared.set(name, response);
      responses[status] = { $ref: `#/components/responses/${name}` };
    }
  return { ...document, components: { ...document.components, responses: sortedRecord(shared) } };
};

/** The HTTP API and its webhooks, as served at `/openapi.json`. */
export const readOpenApi = async (): Promise<OpenApi> => {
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
    for (const routes of await routeGroups())
      await routes({ config: {}, topics: {}, metrics: openMetrics('routes') })(app);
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
