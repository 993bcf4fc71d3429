import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type pg from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { eventually } from '../../../test/services/builders/desk.ts';
import { freePort } from '../../../test/services/runner/free-port.ts';
import { openDirectoryStore } from '../../platform/store/directory.ts';
import { systemClock } from '../../recovery/lease-store/timing.ts';
import { acquireRegionLease } from '../../recovery/region/lease.ts';
import { registerApi } from './service.ts';

it('a service on standby serves only /livez and local /metrics requests', async () => {
  const lease = await mkdtemp(join(tmpdir(), 'lastro-lease-'));
  onTestFinished(() => rm(lease, { recursive: true, force: true }));
  const ending = new AbortController();
  const store = await openDirectoryStore(lease);
  const other = {
    ttlMs: 60_000,
    clock: systemClock,
    signal: ending.signal,
    notice: () => {},
    onLost: () => {},
  };
  onTestFinished((await acquireRegionLease({ name: 'other', store }, other)).close);

  const port = await freePort();
  const env = { REGION_LEASE: pathToFileURL(lease).href, LASTRO_PORT: String(port) };
  // A standby process never uses the database, so the pool is a stub.
  const running = runCommand(registerApi, ['api'], { pool: {} as pg.Pool, env, signal: ending.signal });
  const statusOf = (path: string, headers = {}): Promise<number | undefined> =>
    fetch(`http://127.0.0.1:${port}${path}`, { headers }).then(
      ({ status }) => status,
      () => undefined,
    );
  expect(await eventually('an answer', () => statusOf('/livez'))).toBe(200);
  expect(await statusOf('/readyz')).toBe(503);
  await eventually('metrics', async () => (await statusOf('/metrics')) === 200 || undefined);
  const metrics = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
  expect(metrics).toContain('lastro_region_active{service="api"} 0\n');
  expect(metrics).toContain('lastro_region_lease_age_seconds{service="api"}');
  expect(await statusOf('/metrics', { 'x-forwarded-for': '192.0.2.1' })).toBe(503);
  ending.abort();
  await expect(running).rejects.toThrow('aborted');
  expect(await statusOf('/livez')).toBeUndefined();
});
