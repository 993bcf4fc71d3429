import { expect, it, onTestFinished } from 'vitest';
import { isWaiting, openDesk, orderOf } from '../../../test/services/builders/desk.ts';

it('an idle server exports the active-region and worker backlog gauges, and only jobs that wait for a worker count as backlog', async () => {
  const desk = await openDesk();
  onTestFinished(desk.close);
  const gauge = async (name: string): Promise<number | undefined> =>
    (await desk.parts.metrics.getSingleMetric(name)?.get())?.values[0]?.value;
  // A load balancer keeps idle connections for 910 s, and answers 502 if the server closes one first.
  const keepAlive = (await desk.call('GET', '/livez')).headers.get('keep-alive');
  expect(Number(keepAlive?.match(/timeout=(\d+)/)?.[1])).toBeGreaterThan(910);
  expect(await gauge('lastro_region_active')).toBe(1);
  expect(await gauge('lastro_worker_backlog_seconds')).toBe(0);

  const { orderKey } = await desk.place(orderOf('other_reservation'));
  expect((await desk.until(orderKey, isWaiting)).waiting).toMatchObject({ reason: 'needs_review' });
  // Stop the worker, so that no more jobs are fetched.
  await desk.parts.jobs.close();
  await desk.db.query("UPDATE envelopes SET data_criacao = data_criacao - interval '1 hour'");
  expect(await gauge('lastro_orders_waiting_seconds')).toBeGreaterThan(3_000);
  expect(await gauge('lastro_worker_backlog_seconds')).toBe(0);

  const makeDue = (interval: string) =>
    desk.db.query(
      "UPDATE pgboss.job SET state = 'retry', start_after = now() + $1::interval WHERE name = 'assembly'",
      [interval],
    );
  await makeDue('1 hour');
  expect(await gauge('lastro_worker_backlog_seconds')).toBe(0);
  await makeDue('-1 hour');
  expect(await gauge('lastro_worker_backlog_seconds')).toBeGreaterThan(3_000);
});
