// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { FaultInput } from '../../sandbox/faults.ts';
import { cpfOfPerson } from '../../sandbox/natural-persons.ts';
import {
  type Desk,
  demo,
  eventually,
  isDecided,
  isWaiting,
  openDesk,
  orderOf,
} from '../../test/services/builders/desk.ts';
import { pollArrivals } from './assembly/arrivals.ts';
import { resumeWaiting } from './orders.ts';

let desk: Desk;

beforeAll(async () => {
  // Use a short circuit breaker delay, so that the tests do not wait for seconds.
  desk = await openDesk({ resilience: { halfOpenAfterMs: 200 } });
});
afterAll(() => desk.close());

/** Retries failed jobs now, skipping their backoff. */
const tryAgain = () => desk.db.query("UPDATE pgboss.job SET start_after = now() WHERE state = 'retry'");

const messagesOf = async (orderKey: string): Promise<unknown[]> => {
  const { rows } = await desk.db.query<{ corpo: string }>(
    'SELECT corpo FROM mensagens WHERE envelope_id = $1',
    [orderKey],
  );
  return rows.map(({ corpo }) => JSON.parse(corpo) as unknown);
};

const notificationsOf = (orderKey: string) =>
  desk.sandbox.notifications().filter(({ idempotencyKey }) => idempotencyKey.startsWith(orderKey));

/** Injects a partner fault until the end of the block, or until `end` is called. */
const injectFault = (fault: FaultInput): Disposable & { end: () => void } => {
  const { id } = desk.sandbox.faults.add(fault);
  const end = (): void => desk.sandbox.faults.remove(id);
  return { end, [Symbol.dispose]: end };
};

const askedFor = (key: string) => desk.sandbox.calls.snapshot(demo(key).company.cnpj).company;

// Must run first, because an area's parameters and the reference data are cached for minutes once they have
// been read.
describe('an outage of the partners that serve area parameters and reference data', () => {
  it.each([
    ['domains', 'CRD01'],
    ['parameters', 'CRD02'],
  ] as const)(
    'rejects an order with 503 and Retry-After while a partner needed to validate it is down: %s',
    async (partner, areaId) => {
      using _ = injectFault({ partner, kind: 'outage' });
      const answer = await desk.call<{ type: string; detail: string }>('POST', '/v1/orders', {
        as: await desk.token(areaId, 'orders:write'),
        body: orderOf('alone', { areaId }),
      });
      expect(answer).toMatchObject({ status: 503, body: { type: '/problems/partner-unavailable' } });
      expect(Number(answer.headers.get('retry-after'))).toBeGreaterThanOrEqual(1);
      expect(answer.body.detail).toContain(partner);
      expect(answer.text).not.toMatch(/127\.0\.0\.1|ECONN|socket/);
      const { rows } = await desk.db.query('SELECT 1 FROM envelopes');
      expect(rows).toEqual([]);
    },
  );
});

describe('an outage of the powers partner', () => {
  it('keeps orders waiting, and decides them automatically once the partner recovers', async () => {
    using outage = injectFault({ partner: 'powers', kind: 'outage' });
    const placed = await Promise.all(['joint', 'alone', 'half'].map((key) => desk.place(orderOf(key))));
    for (const { orderKey } of placed)
      expect(await desk.until(orderKey, isWaiting)).toMatchObject({
        status: 'processing',
        verdict: 'undetermined',
        failureReason: null,
        waiting: { reason: 'waiting_partner', partner: 'powers' },
      });
    expect((await desk.until(placed[0]?.orderKey ?? '', isWaiting)).waiting?.others).toBe(2);
    // Simulate a partner that recovers briefly and fails again.
    await resumeWaiting(desk.parts, 'powers');
    await eventually('another attempt at each', async () => {
      const { rows } = await desk.db.query(
        'SELECT FROM envelopes WHERE tentativas < 2 AND envelope_id = ANY ($1)',
        [placed.map(({ orderKey }) => orderKey)],
      );
      return rows.length === 0 ? true : undefined;
    });
    outage.end();
    const ended = await Promise.all(placed.map(({ orderKey }) => desk.until(orderKey, isDecided)));
    expect(ended.map(({ verdict, failureReason }) => [verdict, failureReason])).toEqual([
      ['quorum', null],
      ['quorum', null],
      ['no_quorum', 'no_grouping'],
    ]);
    for (const { orderKey, timeline } of ended) {
      expect(timeline.map(({ type }) => type)).toEqual(['order_created', 'waiting', 'decided']);
      expect(await messagesOf(orderKey)).toHaveLength(1);
      const { rows } = await desk.db.query(
        'SELECT acao FROM trilha_auditoria WHERE recurso = $1 ORDER BY transacao, sequencia',
        [orderKey],
      );
      expect(rows.map(({ acao }) => acao)).toEqual(['order.create', 'order.wait', 'order.decide']);
    }
  });
});

// Each test uses a different company, so they can run concurrently.
describe.concurrent('an invalid partner response', () => {
  // sandbox/faults.test.ts checks that every kind of fault is treated as a failure.
  it('an order waits after an invalid response from the powers partner, instead of failing with "no quorum"', async () => {
    using fault = injectFault({ partner: 'powers', kind: 'html', company: demo('alone').company.cnpj });
    const { orderKey } = await desk.place(orderOf('alone'));
    expect(await desk.until(orderKey, isWaiting)).toMatchObject({
      status: 'processing',
      waiting: { reason: 'waiting_partner', partner: 'powers' },
    });
    fault.end();
    expect(await desk.until(orderKey, isDecided)).toMatchObject({ verdict: 'quorum' });
  });

  it('an order waits after an invalid response from the registry partner, and then asks for the powers again', async () => {
    const company = demo('not_the_requester').company.cnpj;
    const asker = { requestedBy: demo('not_the_requester').cpf('aprova') };
    using fault = injectFault({ partner: 'registry', kind: 'html', company });
    const { orderKey } = await desk.place(orderOf('not_the_requester', asker));
    expect(await desk.until(orderKey, isWaiting)).toMatchObject({
      waiting: { reason: 'waiting_partner', partner: 'registry' },
    });
    fault.end();
    expect(await desk.until(orderKey, isDecided)).toMatchObject({ verdict: 'quorum' });
    expect(askedFor('not_the_requester').powers).toBeGreaterThan(1);
  });

  it('does not wait for a partner if another party already lacks a quorum', async () => {
    const company = demo('valid_mandate').company.cnpj;
    using _ = injectFault({ partner: 'powers', kind: 'html', company });
    const order = await desk.decide(
      orderOf('no_representatives', { guarantors: [{ type: 'company', document: company }] }),
    );
    expect(order).toMatchObject({ verdict: 'no_quorum', failureReason: 'no_representatives' });
  });

  it("an order that still waits at its area's deadline fails as undetermined, without a housekeeping run", async () => {
    const as = await desk.token('TST01', 'orders:read orders:write');
    const order = await desk.decide(orderOf('contradictory_answer', { areaId: 'TST01' }), { as });
    expect(order).toMatchObject({ failureReason: 'undetermined', verdict: 'undetermined' });
    const seconds = (Date.parse(order.decidedAt ?? '') - Date.parse(order.createdAt)) / 1_000;
    expect(seconds).toBeGreaterThanOrEqual(2);
  });
});

describe('an outage of the people partner', () => {
  it('keeps the order of a natural person waiting until the people partner recovers', async () => {
    using outage = injectFault({ partner: 'people', kind: 'outage' });
    const requester = { type: 'person', document: cpfOfPerson('somebody') };
    const { orderKey } = await desk.place(orderOf('alone', { requester }));
    expect(await desk.until(orderKey, isWaiting)).toMatchObject({
      verdict: 'undetermined',
      waiting: { reason: 'waiting_partner', partner: 'people' },
    });
    outage.end();
    expect(await desk.until(orderKey, isDecided)).toMatchObject({ verdict: 'quorum' });
  });

  it("a company's order is decided while the people partner is down, and each signer is notified once after it recovers", async () => {
    using outage = injectFault({ partner: 'people', kind: 'outage' });
    // Use a company whose contacts are not cached yet.
    const order = await desk.decide(orderOf('value_limit', { amountCents: 10_000_000 }));
    expect(order).toMatchObject({ status: 'completed', verdict: 'quorum' });
    expect(order.parties[0]?.people[0]).toMatchObject({ name: 'Leandro Pinto', email: null, phone: null });
    expect(notificationsOf(order.orderKey)).toEqual([]);

    outage.end();
    const sent = await eventually('the notification', async () => {
      await tryAgain();
      const found = notificationsOf(order.orderKey);
      return found.length > 0 ? found : undefined;
    });
    expect(sent).toEqual([
      expect.objectContaining({
        idempotencyKey: `${order.orderKey}:${order.parties[0]?.people[0]?.id}`,
        requests: 1,
        body: expect.objectContaining({ ordem_id: order.orderKey, modelo: 'signature_requested' }),
      }),
    ]);
    const later = await desk.order(order.orderKey);
    expect(later.parties[0]?.people[0]?.email).toMatch(/^l\*\*\*@/);
    const { rows } = await desk.db.query(
      `SELECT parceiro FROM evidence_receipts WHERE envelope_id = $1 AND parceiro = 'people'`,
      [order.orderKey],
    );
    expect(rows).toHaveLength(1);
  });
});

describe('participant notifications', () => {
  const hasNotificationJob = async (orderKey: string): Promise<boolean> => {
    const { rowCount } = await desk.db.query(
      `SELECT FROM pgboss.job WHERE name = 'notification' AND data->>'orderKey' = $1`,
      [orderKey],
    );
    return rowCount !== 0;
  };

  it('notifies each person in a valid combination of signers once, and nobody else', async () => {
    const order = await desk.decide(orderOf('some_reserved'));
    const signers = order.parties[0]?.people.filter((person) => person.signer) ?? [];
    await eventually('the notifications', async () =>
      notificationsOf(order.orderKey).length === signers.length ? true : undefined,
    );
    expect(notificationsOf(order.orderKey).map(({ idempotencyKey }) => idempotencyKey)).toEqual(
      signers.map(({ id }) => `${order.orderKey}:${id}`),
    );
  });

  it("notifies a signer once even if the partner's response is lost", async () => {
    desk.sandbox.faults.add({ partner: 'notifications', kind: 'lost_answer', times: 2 });
    const { orderKey } = await desk.decide(orderOf('alone'));
    const [sent] = await eventually('a repeated request', async () => {
      const found = notificationsOf(orderKey);
      return (found[0]?.requests ?? 0) >= 3 ? found : undefined;
    });
    expect(notificationsOf(orderKey)).toHaveLength(1);
    expect(sent?.requests).toBe(3);
  });

  it("records each notification's channel, and later its delivery status", async () => {
    const parties = ['somebody', 'mail_returned'] as const;
    const [requester, guarantor] = parties.map((key) => ({ type: 'person', document: cpfOfPerson(key) }));
    const { orderKey } = await desk.decide(orderOf('alone', { requester, guarantors: [guarantor] }));
    const sent = await desk.until(orderKey, ({ notifications }) => notifications.length === 2);
    const ids = sent.parties.map(({ people }) => people[0]?.id);
    expect(sent.notifications).toHaveLength(2);
    for (const notification of sent.notifications)
      expect(notification).toMatchObject({ channel: 'email', status: 'sent', statusAt: null });

    const ask = (clock: () => Date) =>
      pollArrivals({ ...desk.parts, clock }, { signal: AbortSignal.timeout(60_000) });
    await ask(desk.parts.clock);
    expect((await desk.order(orderKey)).notifications).toEqual(sent.notifications);
    const later = () => new Date(Date.now() + 61_000);
    using outage = injectFault({ partner: 'notifications', kind: 'html', times: 1 });
    await ask(later);
    outage.end();
    await ask(later);
    const { notifications } = await desk.order(orderKey);
    const statusOf = (id: string | undefined) => notifications.find(({ person }) => person === id)?.status;
    expect(ids.map(statusOf)).toEqual(['delivered', 'returned']);
  });

  it('an order without quorum sends its failure reason to the bank department (area), and notifies no signer', async () => {
    const { orderKey } = await desk.decide(orderOf('half'));
    const notified = await desk.until(orderKey, ({ notifications }) => notifications.length > 0);
    expect(notified.notifications).toMatchObject([{ person: null, template: 'order_refused' }]);
    expect(notificationsOf(orderKey).map(({ body }) => body)).toEqual([
      expect.objectContaining({
        modelo: 'order_refused',
        motivo: 'no_grouping',
        destinatario: expect.objectContaining({ cpf: null, email: 'credito.recusas@banco.example' }),
      }),
    ]);
    expect(await hasNotificationJob(orderKey)).toBe(false);
  });

  it('sends no notifications if the area has disabled them', async () => {
    const as = await desk.token('CTA01', 'orders:read orders:write');
    const { orderKey } = await desk.decide(
      { ...orderOf('alone', { areaId: 'CTA01', power: 'open_account' }), amountCents: null },
      { as },
    );
    expect(await hasNotificationJob(orderKey)).toBe(false);
  });
});
