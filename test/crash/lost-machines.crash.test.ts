import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { eventually, orderOf } from '../services/builders/desk.ts';
import { startService } from '../services/servers/service-process.ts';
import { placeMany } from './decidable-orders.ts';
import { type Ends, expectFinalizedOnce, untilFinalized } from './invariants.ts';
import { openProxiedDesk, placeSteadily } from './lost-machines.ts';
import { startWorkerProcess } from './workers.ts';

describe('database network failures', () => {
  it('loses and duplicates no order when the database repeatedly becomes unreachable under load', async () => {
    const { desk, proxy } = await openProxiedDesk();
    const env = {
      DATABASE_URL: desk.databaseUrl,
      LASTRO_HOME: desk.home,
      LASTRO_WORKER_PORT: '0',
      LASTRO_LOG_LEVEL: 'fatal',
      PARTNERS_URL: desk.sandbox.url,
      OIDC_ISSUER: desk.sandbox.issuer,
    };
    const worker = await startService('worker', env);
    const expected = new Map<string, Ends>();
    const load = placeSteadily(desk, 8, expected);
    try {
      // Outage durations in seconds. 0 only resets the connections.
      for (const outageSeconds of [0, 0, 5, 40, 0, 12, 0]) {
        const before = load.taken.length;
        await eventually('orders', async () => load.taken.length > before + 20 || undefined);
        if (outageSeconds === 0) proxy.reset();
        else {
          proxy.lose();
          await sleep(outageSeconds * 1_000);
          proxy.comeBack();
        }
        const backAt = performance.now();
        const again = await eventually('another order', async () => load.taken.find((at) => at > backAt));
        expect(again - backAt, `after ${outageSeconds} s`).toBeLessThan(30_000);
      }
      await load.stop();
      expect([...load.statuses.keys()].filter((status) => ![201, 409, 503].includes(status))).toEqual([]);
      await untilFinalized(desk.db);
      await expectFinalizedOnce(desk.db, desk.sandbox, expected);
    } finally {
      await worker.stop();
      await desk.close();
    }
  });

  it('stops the worker and the API within 30 seconds of SIGTERM while the database is unreachable', async () => {
    const { desk, proxy } = await openProxiedDesk({ worker: false });
    const env = {
      DATABASE_URL: desk.databaseUrl,
      LASTRO_HOME: desk.home,
      LASTRO_PORT: '0',
      LASTRO_WORKER_PORT: '0',
      PARTNERS_URL: desk.sandbox.url,
      OIDC_ISSUER: desk.sandbox.issuer,
    };
    const services = await Promise.all([startService('worker', env), startService('api', env)]);
    await Promise.all(Array.from({ length: 40 }, () => desk.place(orderOf('alone'))));
    proxy.lose();
    const begun = performance.now();
    await Promise.all(services.map(({ stop }) => stop()));
    expect(performance.now() - begun).toBeLessThan(30_000);
    proxy.comeBack();
    await desk.close();
  });
});

it('decides every order exactly once after a worker is killed and the database host is lost', async () => {
  const { desk, proxy } = await openProxiedDesk({ worker: false });
  try {
    const expected = new Map<string, Ends>();
    await placeMany(desk, 6, expected);
    // The worker is killed just after committing one order's decision, while the other orders are at
    // arbitrary earlier stages.
    const worker = await startWorkerProcess(desk, { point: 'committed' });
    expect(await worker.ended).toBe('SIGKILL');
    // Backdate the heartbeats, to avoid waiting the ten seconds after which a silent worker counts as dead.
    await desk.db.query(
      "UPDATE pgboss.job SET heartbeat_on = now() - interval '1 day' WHERE state = 'active'",
    );
    await desk.startWorker();
    await untilFinalized(desk.db);

    const load = placeSteadily(desk, 1, expected, { pauseMs: 250 });
    await eventually('orders', async () => load.taken.length > 2 || undefined);
    proxy.lose();
    const lostAt = performance.now();
    // Simulate the duration of a failover: keep the database unreachable until the API reports that it is not
    // ready.
    await eventually(
      'not ready',
      async () => (await fetch(`${desk.url}/readyz`)).status === 503 || undefined,
    );
    proxy.comeBack();
    const again = await eventually('another order', async () => load.taken.find((at) => at > lostAt + 1_000));
    expect(again - lostAt).toBeLessThan(30_000);
    await load.stop();
    await untilFinalized(desk.db);
    await expectFinalizedOnce(desk.db, desk.sandbox, expected);
    // Poll `/readyz`, because its result is cached for a second and its database check may still use a broken
    // connection.
    await eventually('ready', async () => (await fetch(`${desk.url}/readyz`)).status === 200 || undefined);
  } finally {
    await desk.close();
  }
});
