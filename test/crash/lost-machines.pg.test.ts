import { expect, it } from 'vitest';
import { eventually } from '../services/desk.ts';
import { placeMany } from './decidable-orders.ts';
import { type Ends, expectFinalizedOnce, untilFinalized } from './invariants.ts';
import { openProxiedDesk, placeSteadily } from './lost-machines.ts';
import { startWorkerProcess } from './workers.ts';

// orders.crash.test.ts kills workers at every failpoint, and lost-machines.crash.test.ts loses the database
// under load.
it('decides every order exactly once after a worker is killed and the database host is lost', async () => {
  const { desk, proxy } = await openProxiedDesk({ worker: false });
  try {
    const expected = new Map<string, Ends>();
    await placeMany(desk, 6, expected);
    // At this failpoint one order is committed, and the others are at arbitrary earlier stages.
    const worker = await startWorkerProcess(desk, { point: 'committed' });
    expect(await worker.ended).toBe('SIGKILL');
    // Skip the ten seconds after which a worker without a heartbeat counts as dead.
    await desk.db.query(
      "UPDATE pgboss.job SET heartbeat_on = now() - interval '1 day' WHERE state = 'active'",
    );
    await desk.startWorker();
    await untilFinalized(desk.db);

    const load = placeSteadily(desk, 1, expected, { pauseMs: 250 });
    await eventually('orders', async () => load.taken.length > 2 || undefined);
    proxy.lose();
    const lostAt = performance.now();
    // Simulate the failover time: keep the database unreachable until the API reports it.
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
    // Poll, because readiness is cached for a second and a check on a lost connection still fails.
    await eventually('ready', async () => (await fetch(`${desk.url}/readyz`)).status === 200 || undefined);
  } finally {
    await desk.close();
  }
});
