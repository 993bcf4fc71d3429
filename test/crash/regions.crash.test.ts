import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { startSandbox } from '../../sandbox/sandbox.ts';
import { mintToken } from '../../sandbox/token.ts';
import { findEmbeddedPostgres, startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { openPool } from '../../src/platform/postgres/pool.ts';
import { type ApiResponse, type CallOptions, type Desk, eventually } from '../services/builders/desk.ts';
import { npmStart } from '../services/servers/lastro-process.ts';
import { startPlainS3 } from '../services/servers/s3.ts';
import { startService } from '../services/servers/service-process.ts';
import { startTcpProxy } from '../services/servers/tcp-proxy.ts';
import { type Ends, expectFinalizedOnce, untilFinalized } from './invariants.ts';
import { placeSteadily } from './lost-machines.ts';

const orderCount = (answers: readonly number[]) => async (): Promise<true | undefined> =>
  answers.length > 30 || undefined;

it('only one region accepts orders at a time, and no order is decided twice when the primary is cut off', async () => {
  await using opened = new AsyncDisposableStack();
  const root = await mkdtemp(join(tmpdir(), 'lastro-regions-'));
  opened.defer(() => rm(root, { recursive: true, force: true }));
  const sandbox = await startSandbox({ port: 0, home: root, companies: 10 });
  opened.defer(() => sandbox.close());
  const s3 = await startPlainS3();
  opened.defer(s3.close);
  const egress = await startTcpProxy(s3.endpoint);
  opened.defer(egress.close);
  const envOf = (region: string, endpoint: string) => ({
    LASTRO_HOME: join(root, region),
    LASTRO_LOG_LEVEL: 'fatal',
    AWS_REGION: region,
    AWS_ENDPOINT_URL: endpoint,
    AWS_ACCESS_KEY_ID: s3.credentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: s3.credentials.secretAccessKey,
    OBJECT_STORE: 's3://objects',
    BACKUP_STORE: 's3://backups',
    REGION_LEASE: 's3://third',
    REGION_LEASE_SECONDS: '20',
    OIDC_ISSUER: sandbox.issuer,
    PARTNERS_URL: sandbox.url,
    PARTNERS_TIMEOUT_MS: '30000',
  });
  const [here, there] = [envOf('sa-east-1', egress.url), envOf('us-east-1', s3.endpoint)];

  const first = await npmStart(here.LASTRO_HOME, { env: here });
  // Stop the region's PostgreSQL, which outlives a process that exited abruptly.
  opened.defer(async () => (await startEmbeddedPostgres({ home: here.LASTRO_HOME })).stop());
  const backup = await startService('backup', here);
  opened.defer(backup.stop);
  opened.defer(() => {
    egress.comeBack();
    egress.reset();
  });
  const starting = npmStart(there.LASTRO_HOME, { env: there });

  const { token } = await mintToken({
    issuer: sandbox.issuer,
    area: 'CRD01',
    scope: 'orders:read orders:write',
  });
  const regions = [{ url: first.addresses?.api ?? '', taken: [] as number[] }];
  /** Tries each region in turn, like a client configured with both addresses. */
  const call = async <Body>(method: string, path: string, { body, headers }: CallOptions = {}) => {
    for (const { url, taken } of regions) {
      const answer = await fetch(`${url}${path}`, {
        method,
        body: JSON.stringify(body),
        signal: AbortSignal.timeout(30_000),
        headers: { ...headers, authorization: `Bearer ${token}`, 'content-type': 'application/json' },
      }).catch(() => undefined);
      const text = await answer?.text().catch(() => undefined);
      if (!answer || text === undefined || answer.status === 503) continue;
      if (answer.status === 201) taken.push(performance.now());
      return { status: answer.status, headers: answer.headers, text, body: JSON.parse(text) as Body };
    }
    return { status: 503 } as ApiResponse<Body>;
  };
  const expected = new Map<string, Ends>();
  const load = placeSteadily({ call: call as Desk['call'] }, 4, expected);

  await eventually(
    'orders of which there is a second copy',
    async () =>
      [...s3.objects].some(([key, text]) => key.startsWith('third/') && text.includes('"alone":false')) ||
      undefined,
  );
  const before = regions[0]?.taken ?? [];
  await eventually('orders', orderCount(before));
  await sleep(Math.random() * 3_000);
  egress.lose();
  expect(await first.ended).toBe(1);
  const second = await starting;
  opened.defer(async () => void (second.hasEnded() || (await second.kill('SIGTERM', 'group'))));
  const after: number[] = [];
  regions.push({ url: second.addresses?.api ?? '', taken: after });
  await eventually('orders in the other region', orderCount(after), second.stderr);
  await load.stop();

  expect(Math.max(...before)).toBeLessThan(Math.min(...after));
  const db = openPool({ url: (await findEmbeddedPostgres(there.LASTRO_HOME)) ?? '' });
  opened.defer(() => db.end());
  await untilFinalized(db);
  await expectFinalizedOnce(db, sandbox, expected);
});
