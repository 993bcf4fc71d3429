import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { sandboxCases } from '../../sandbox/cases.ts';
import { type Desk, eventually, openDesk } from '../../test/services/builders/desk.ts';
import { openDecisions } from '../quorum/quorum.ts';
import { checkEarlierDecisions, findUpgradedOrders } from './changes/upgrade.ts';
import type { OrderView } from './view/view.ts';

const byEnd = Object.groupBy(sandboxCases(), ({ expect: end }) =>
  'status' in end ? 'refused' : end.verdict,
);
const decided = [...(byEnd.quorum ?? []), ...(byEnd.no_quorum ?? [])];

let desk: Desk;
/** The decided orders, by case name. */
const orders = new Map<string, OrderView>();
const orderOf = (name: string): OrderView => orders.get(name) ?? expect.fail(`no order of ${name}`);

beforeAll(async () => {
  desk = await openDesk();
  const placed = await Promise.all(decided.map(({ request }) => desk.place(request)));
  await eventually('every order to be decided', async () => {
    const { rowCount } = await desk.db.query('SELECT FROM envelopes WHERE decidido_em IS NULL');
    return rowCount === 0 ? true : undefined;
  });
  const ended = await Promise.all(placed.map(({ orderKey }) => desk.order(orderKey)));
  for (const [index, order] of ended.entries()) orders.set(decided[index]?.name ?? '', order);
});
afterAll(() => desk.close());

describe('orders with quorum', () => {
  it.each(byEnd.quorum ?? [])(
    'an order whose parties all have quorum ends as completed, with no failure reason: $name',
    ({ name }) => {
      const order = orderOf(name);
      expect(order).toMatchObject({
        status: 'completed',
        verdict: 'quorum',
        failureReason: null,
        waiting: null,
      });
      expect(order.parties.map(({ verdict }) => verdict)).toEqual(order.parties.map(() => 'quorum'));
    },
  );
});

describe('the people who are asked to sign', () => {
  const cases = decided.flatMap(({ name, expect: end }) =>
    'signers' in end ? [{ name, signers: end.signers ?? [] }] : [],
  );

  it.each(cases)(
    'an order with quorum notifies the people who may sign it, and nobody else: $name',
    async ({ name, signers }) => {
      const order = await desk.until(
        orderOf(name).orderKey,
        ({ notifications }) => notifications.length >= signers.length,
      );
      const documents = new Map(
        order.parties.flatMap(({ people }) => people).map(({ id, document }) => [id, document]),
      );
      const recipients = order.notifications.map(({ person }) => documents.get(person ?? ''));
      expect(recipients.toSorted()).toEqual(signers.toSorted());
    },
  );
});

describe('orders without quorum', () => {
  it.each(byEnd.no_quorum ?? [])(
    'an order without quorum ends as failed, with the reason why nobody can sign: $name',
    ({ name, expect: end }) => {
      expect(orderOf(name)).toMatchObject({ status: 'failed', ...end, waiting: null });
    },
  );
});

describe('orders that violate the parameters of their bank department (area)', () => {
  it.each(byEnd.refused ?? [])(
    'rejects with 422 an order that violates the parameters of its bank department (area): $name',
    async ({ request }) => {
      const answer = await desk.call<{ type: string; violations: unknown[] }>('POST', '/v1/orders', {
        body: request,
      });
      expect(answer).toMatchObject({ status: 422, body: { type: '/problems/validation-failed' } });
      expect(answer.headers.get('content-type')).toMatch(/^application\/problem\+json/);
      expect(answer.body.violations.length).toBeGreaterThan(0);
    },
  );

  it('stores nothing for a rejected order', async () => {
    const { rows } = await desk.db.query('SELECT count(*)::int AS n FROM envelopes');
    expect(rows).toEqual([{ n: decided.length }]);
  });
});

describe('order simulation', () => {
  // One case per outcome is enough, because simulations and orders share their decision code.
  const simulated = [
    ...new Map(
      decided.map((one) => ['failureReason' in one.expect ? one.expect.failureReason : 'quorum', one]),
    ).values(),
  ];

  it.each(simulated)(
    'simulates the same verdict as a real order: $name',
    async ({ request, expect: end }) => {
      const answer = await desk.call('POST', '/v1/orders/simulate', { body: request });
      const { signers: _, ...ends } = end as Extract<typeof end, { verdict: string }>;
      expect(answer).toMatchObject({ status: 200, body: { ...ends, waiting: null } });
    },
  );

  it('records each simulation in the audit trail', async () => {
    const { rows } = await desk.db.query(
      `SELECT count(*)::int AS n, min(quem) AS quem, count(*) FILTER (WHERE requisicao LIKE 'req_%')::int AS with_id
       FROM trilha_auditoria WHERE acao = 'order.simulate'`,
    );
    expect(rows).toEqual([{ n: simulated.length, quem: 'area-CRD01', with_id: simulated.length }]);
  });
});

it('an upgrade that reads nothing differently leaves every open order as it is', async ({
  onTestFinished,
}) => {
  const decisions = openDecisions();
  onTestFinished(() => decisions.close());
  const { orders, keys, log } = desk.parts;
  await desk.db.query('UPDATE envelopes SET versao_decisao = NULL');
  expect((await findUpgradedOrders(desk.db)).unchecked).toBeGreaterThan(10);

  await checkEarlierDecisions({ ...orders, keys, log, decisions });

  expect(await findUpgradedOrders(desk.db)).toEqual({ held: [], unchecked: 0 });
  expect((await desk.db.query('SELECT envelope_id FROM outras_decisoes')).rows).toEqual([]);
});
