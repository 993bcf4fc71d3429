import { afterAll, afterEach, beforeAll } from 'vitest';
import { z } from 'zod';
import type { App } from '../../../src/platform/http/app.ts';
import type { Authenticate } from '../../../src/platform/http/auth.ts';
import { Problem } from '../../../src/platform/http/problem.ts';
import { principalOf } from '../../../src/platform/http/routes.ts';
import { openHttp } from '../../../src/platform/http/server.ts';
import { openLog } from '../../../src/platform/log.ts';
import { openMetrics } from '../../../src/platform/metrics.ts';

/** Fake authentication: a bearer token is the client's name followed by its scopes, separated by spaces. */
const authenticate: Authenticate = async (authorization) => {
  const [clientId, ...scopes] = authorization?.replace(/^Bearer /, '').split(' ') ?? [];
  if (!clientId) throw new Problem('unauthenticated', 'no token');
  return {
    clientId,
    subject: clientId,
    scopes: new Set(scopes),
    areas: new Set(['CRD01']),
    clients: new Set<string>(),
  };
};

/** What the servers of this test file have logged. */
export const lines: string[] = [];

/** The platform's HTTP server with a few sample routes. It does not listen yet. */
export const open = async (change: Partial<Parameters<typeof openHttp>[0]> = {}): Promise<App> => {
  const app = await openHttp({
    log: openLog({ level: 'info', service: 'test', destination: { write: (line) => void lines.push(line) } }),
    metrics: openMetrics('test'),
    authenticate,
    limits: { client: 1_000, address: 1_000, refused: 1_000 },
    ready: async () => {},
    version: '0.0.0',
    ...change,
  });
  const body = z.strictObject({ name: z.string().max(3), nested: z.object({ deep: z.int() }).optional() });
  app.post('/v1/things', { config: { access: 'orders:write' }, schema: { body } }, async (request) => ({
    by: principalOf(request).clientId,
  }));
  app.post('/v1/anything', { config: { access: 'orders:write' } }, async () => ({ ok: true }));
  app.get('/v1/unreadable', { config: { access: 'orders:read' } }, async () =>
    JSON.parse('Ana, 52998224725'),
  );
  app.get('/v1/failing', { config: { access: 'orders:read' } }, async (request) => {
    const { code } = request.query as { code?: string };
    throw Object.assign(new Error('relation "secret_table" of 10.0.0.7 failed'), { code });
  });
  return app;
};

type Problems = { type: string; status: number; detail?: string; requestId?: string; violations?: unknown };

/** Runs the sample server for the tests of the current suite. */
export const useSampleHttp = () => {
  let app: App;
  let url: string;

  beforeAll(async () => {
    app = await open();
    url = await app.listen({ host: '127.0.0.1', port: 0 });
  });
  afterEach(() => {
    lines.splice(0);
  });
  afterAll(() => app.close());

  const call = async (path: string, init: RequestInit = {}) => {
    const response = await fetch(`${url}${path}`, init);
    const text = await response.text();
    return { status: response.status, headers: response.headers, text, body: JSON.parse(text) as Problems };
  };

  const post = (
    body: string | Buffer<ArrayBuffer>,
    headers: Record<string, string> = {},
    path = '/v1/things',
  ) =>
    call(path, {
      method: 'POST',
      body,
      headers: { authorization: 'Bearer me orders:write', 'content-type': 'application/json', ...headers },
    });

  return { app: () => app, url: () => url, call, post };
};
