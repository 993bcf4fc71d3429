import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Desk, openDesk, orderOf } from '../../../test/services/builders/desk.ts';
import { openDecisions } from '../../quorum/quorum.ts';
import type { AssemblyJob } from '../queues.ts';
import { assemble } from './assembly.ts';

const decisions = openDecisions();
let desk: Desk;

beforeAll(async () => {
  desk = await openDesk({ worker: false, resilience: { halfOpenAfterMs: 200 } });
});
afterAll(() => Promise.all([decisions.close(), desk.close()]));

/** Runs a job, and `meanwhile` after it has decided and before it writes. */
const run = (job: AssemblyJob, meanwhile = async (): Promise<unknown> => undefined): Promise<void> => {
  const { idOf } = desk.parts.orders;
  const reached = async (point: string): Promise<void> => void (point === 'decided' && (await meanwhile()));
  return assemble({ ...desk.parts, idOf, decisions, reached }, job, new AbortController());
};

const verdictAfterQueuedJobs = async (orderKey: string): Promise<string | null> => {
  const { rows } = await desk.db.query<{ data: AssemblyJob }>(
    "SELECT data FROM pgboss.job WHERE name = 'assembly' AND data->>'orderKey' = $1 ORDER BY created_on",
    [orderKey],
  );
  for (const { data } of rows) await run(data);
  return (await desk.order(orderKey)).verdict;
};

it('applies a review that arrives during another attempt', async () => {
  const { orderKey } = await desk.place(orderOf('unread_restriction'));
  await run({ orderKey, requestId: 'req', attempt: 0 });
  const as = await desk.token('CRD01', 'orders:read orders:review');
  const settlements = [{ kind: 'rule', party: 0, rule: 'regra-2', outcome: 'does_not_apply' }];
  const body = { reason: 'Lida a ata da assembleia.', evidence: 'protocolo 123', settlements };

  await run({ orderKey, requestId: 'req', attempt: 1 }, () =>
    desk.call('POST', `/v1/orders/${orderKey}/review`, { as, body }),
  );

  expect(await verdictAfterQueuedJobs(orderKey)).toBe('quorum');
});

it('retries an order after two simultaneous attempts found its partner down', async () => {
  const { orderKey } = await desk.place(orderOf('alone'));
  const job = { orderKey, requestId: 'req', attempt: 0 };
  const outage = desk.sandbox.faults.add({ partner: 'powers', kind: 'outage' });

  await run(job, () => run(job));
  desk.sandbox.faults.remove(outage.id);

  // The partner's circuit breaker may still be open.
  await expect.poll(() => verdictAfterQueuedJobs(orderKey), { interval: 500 }).toBe('quorum');
});

it('announces a review once if two simultaneous attempts ask for it', async () => {
  const { orderKey } = await desk.place(orderOf('unread_restriction'));
  const job = { orderKey, requestId: 'req', attempt: 0 };

  await run(job, () => run(job));

  const { rows } = await desk.db.query('SELECT tipo FROM mensagens WHERE envelope_id = $1', [orderKey]);
  expect(rows).toEqual([{ tipo: 'envelope.needs_review' }]);
  expect((await desk.order(orderKey)).timeline.filter(({ type }) => type === 'waiting')).toHaveLength(1);
});
