import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Desk, openDesk } from '../../test/services/builders/desk.ts';
import { openMetrics } from '../platform/metrics.ts';
import { serveWorkerHealth } from './worker-http.ts';

let desk: Desk;
let health: Awaited<ReturnType<typeof serveWorkerHealth>>;

beforeAll(async () => {
  desk = await openDesk({ worker: false });
  const config = { ...desk.parts.config, LASTRO_WORKER_PORT: 0 };
  // Use a fresh metrics registry, as a separate process would: the fixture's already has the API's metrics.
  health = await serveWorkerHealth({ ...desk.parts, config, metrics: openMetrics('worker') });
});
afterAll(async () => {
  await health?.close();
  await desk.close();
});

const get = (path: string, headers: Record<string, string> = {}): Promise<Response> =>
  fetch(`http://127.0.0.1:${health.port}${path}`, { headers });

describe('worker health server', () => {
  it('serves /livez and /readyz but no API routes', async () => {
    expect((await get('/livez')).status).toBe(200);
    expect((await get('/readyz')).status).toBe(200);
    for (const path of ['/v1/orders', '/docs', '/openapi.json', '/'])
      expect((await get(path)).status).toBe(404);
  });

  it('serves metrics to local requests, and to others only with the ops:read scope', async () => {
    const here = await get('/metrics');
    expect([here.status, (await here.text()).includes('lastro_')]).toEqual([200, true]);
    // A proxied request counts as remote, whatever address it claims.
    const through = { 'x-forwarded-for': '127.0.0.1' };
    expect((await get('/metrics', through)).status).toBe(401);
    const as = async (scope: string) => ({
      ...through,
      authorization: `Bearer ${await desk.token('CRD01', scope)}`,
    });
    expect((await get('/metrics', await as('orders:read'))).status).toBe(403);
    expect((await get('/metrics', await as('ops:read'))).status).toBe(200);
  });
});
