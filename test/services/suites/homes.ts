import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compactVerify, createRemoteJWKSet } from 'jose';
import { Webhook } from 'standardwebhooks';
import { expect } from 'vitest';
import type { ReceivedWebhook } from '../../../sandbox/webhooks.ts';
import { registerAudit } from '../../../src/entry/commands/operations.ts';
import type { OrderView } from '../../../src/orders/view/view.ts';
import { sealAudit } from '../../../src/platform/security/audit.ts';
import { newSecrets } from '../../../src/platform/security/installation-secrets.ts';
import { runCommand } from '../builders/command-line.ts';
import { eventually, isDecided, isWaiting, openDesk, orderOf } from '../builders/desk.ts';
import { transactionsOver } from '../builders/visibility.ts';
import { startService } from '../servers/service-process.ts';

/**
 * Tests a multi-process installation: APIs and workers share a database, an object store and secrets, but
 * each has its own `LASTRO_HOME`. The first API runs in this process. Half of the orders need a review, which
 * is submitted through another API. Everything that one process signed must verify in every other process.
 */
export const workOnHomes = async ({
  apis: apiCount,
  workers,
  orders,
}: Record<'apis' | 'workers' | 'orders', number>): Promise<void> => {
  await using opened = new AsyncDisposableStack();
  const folder = await mkdtemp(join(tmpdir(), 'lastro-homes-'));
  opened.defer(() => rm(folder, { recursive: true, force: true }));
  const secrets = await newSecrets();
  const shared = {
    ...secrets,
    OBJECT_STORE: pathToFileURL(join(folder, 'store')).href,
    WEBHOOK_ALLOW_PRIVATE: 'true',
  };
  const desk = await openDesk({ worker: false, env: shared });
  opened.defer(desk.close);
  const homes = [desk.home];
  const start = async (service: 'api' | 'worker') => {
    const home = join(folder, `home-${homes.length}`);
    homes.push(home);
    const running = await startService(service, {
      ...shared,
      DATABASE_URL: desk.databaseUrl,
      LASTRO_HOME: home,
      LASTRO_PORT: '0',
      LASTRO_WORKER_PORT: '0',
      LASTRO_LOG_LEVEL: 'fatal',
      PARTNERS_URL: desk.sandbox.url,
      PARTNERS_TIMEOUT_MS: '30000',
      ALERT_RULES: 'off',
      OIDC_ISSUER: desk.sandbox.issuer,
    });
    opened.defer(running.stop);
    return running.line.url ?? '';
  };
  const apis = [desk.url];
  for (let index = 1; index < apiCount; index++) apis.push(await start('api'));
  for (let index = 0; index < workers; index++) await start('worker');

  const area = await desk.token('CRD01', 'orders:read orders:write');
  const staff = await desk.token('CRD01', 'orders:read orders:review');
  const call = async (index: number, method: string, path: string, as: string, body?: object) => {
    const response = await fetch(`${apis[index % apis.length]}${path}`, {
      method,
      headers: { authorization: `Bearer ${as}`, 'content-type': 'application/json' },
      body: body && JSON.stringify(body),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
    return JSON.parse(text) as OrderView;
  };
  const until = (index: number, { orderKey }: OrderView, is: (order: OrderView) => boolean) =>
    eventually(`the order ${orderKey}`, async () => {
      const order = await call(index, 'GET', `/v1/orders/${orderKey}`, area);
      return is(order) ? order : undefined;
    });

  const callbackUrl = `${desk.sandbox.url}/sandbox/webhooks/homes`;
  const placeAndDecide = async (index: number): Promise<OrderView> => {
    const needsReview = index % 2 === 1;
    const request = orderOf(needsReview ? 'other_reservation' : 'alone', { callbackUrl });
    const order = await call(index, 'POST', '/v1/orders', area, request);
    if (needsReview) {
      const person = (await until(index, order, isWaiting)).parties[0]?.people[0]?.id;
      await call(index + 1, 'POST', `/v1/orders/${order.orderKey}/review`, staff, {
        reason: 'Lida a ata da assembleia de 3 de março.',
        evidence: 'protocolo 2026-000123',
        settlements: [{ kind: 'reservation', party: 0, person, reservation: 0, outcome: 'does_not_apply' }],
      });
    }
    return until(index, order, isDecided);
  };
  const decided = await Promise.all(Array.from({ length: orders }, (_, index) => placeAndDecide(index)));
  expect(new Set(decided.map(({ verdict }) => verdict))).toEqual(new Set(['quorum']));

  for (const api of apis) {
    const keys = createRemoteJWKSet(new URL(`${api}/.well-known/jwks.json`));
    for (const { certificate } of decided) await compactVerify(certificate ?? '', keys);
  }

  const calls = await eventually('a webhook for each order', async () => {
    const found = (await (
      await fetch(callbackUrl, { headers: desk.sandbox.headers })
    ).json()) as ReceivedWebhook[];
    return found.length >= orders ? found : undefined;
  });
  for (const { body, headers } of calls)
    new Webhook(secrets.WEBHOOK_SECRET).verify(body, headers as Record<string, string>);

  await transactionsOver(desk.db);
  await sealAudit({ ...desk.parts, store: desk.parts.store.store });
  for (const LASTRO_HOME of homes) {
    const env = { ...shared, DATABASE_URL: desk.databaseUrl, LASTRO_HOME };
    const { stdout } = await runCommand(registerAudit, ['audit', 'verify', '--json'], { pool: desk.db, env });
    expect(JSON.parse(stdout)).toMatchObject({ intact: true, faults: [] });
  }
};
