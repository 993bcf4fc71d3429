// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { undeterminedCases } from '../../../sandbox/cases.ts';
import {
  type ApiResponse,
  type Desk,
  eventually,
  isDecided,
  isWaiting,
  openDesk,
  orderOf,
} from '../../../test/services/builders/desk.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import type { OrderView } from '../view/view.ts';

let desk: Desk;
let reviewer: string;

beforeAll(async () => {
  desk = await openDesk();
  reviewer = await desk.token('CRD01', 'orders:read orders:review');
});
afterAll(() => desk.close());

type Refusal = { type: string; violations: { pointer: string; message: string }[] };

const reason = 'Lida a ata da assembleia de 3 de março.';
const evidence = 'protocolo 2026-000123';

const review = <Body = OrderView>(
  { orderKey }: { orderKey: string },
  settlements: object[],
  as = reviewer,
): Promise<ApiResponse<Body>> =>
  desk.call<Body>('POST', `/v1/orders/${orderKey}/review`, { as, body: { reason, evidence, settlements } });

const waitingOrder = async (key: string, change: object = {}): Promise<OrderView> =>
  desk.until((await desk.place(orderOf(key, change))).orderKey, isWaiting);

const personOf = (order: OrderView) => order.parties[0]?.people[0]?.id ?? 'nobody';

describe('undetermined orders', () => {
  it.each(undeterminedCases())(
    'an undetermined order waits and reports the reason: $name',
    async ({ request, reason: why }) => {
      const order = await desk.until((await desk.place(request)).orderKey, isWaiting);
      expect(order).toMatchObject({
        status: 'processing',
        verdict: 'undetermined',
        failureReason: null,
        waiting: { reason: why, partner: why === 'waiting_partner' ? 'powers' : null },
        decidedAt: null,
        certificate: null,
      });
      expect(order.timeline.map(({ type }) => type)).toEqual(['order_created', 'waiting']);
    },
  );
});

describe('deciding after a review', () => {
  it.each([
    ['does_not_apply', { status: 'completed', verdict: 'quorum', failureReason: null }],
    ['applies', { status: 'failed', verdict: 'no_quorum', failureReason: 'all_reserved' }],
  ])(
    'a free-text restriction on the only signer fails the order if the reviewer says that it applies, and leaves a quorum otherwise (answer: %s)',
    async (outcome, end) => {
      const order = await waitingOrder('other_reservation');
      const answer = await review(order, [
        { kind: 'reservation', party: 0, person: personOf(order), reservation: 0, outcome },
      ]);
      expect(answer.status).toBe(202);
      expect(await desk.until(order.orderKey, isDecided)).toMatchObject(end);
    },
  );

  it('explains a restriction that applies as that restriction, and not as a suspension', async () => {
    const order = await waitingOrder('other_reservation');
    await review(order, [
      { kind: 'reservation', party: 0, person: personOf(order), reservation: 0, outcome: 'applies' },
    ]);

    const { presentation, parties } = await desk.until(order.orderKey, isDecided);
    expect(presentation.headline).toMatch(/uma ressalva impede .* de assinar este ato$/);
    expect(presentation.details[0]).toContain('obter um documento que afaste a ressalva de');
    expect(parties[0]?.people[0]?.impediments).toEqual([
      expect.stringMatching(/^Ressalva que se aplica a este ato: “Depende de autorização prévia do conselho/),
    ]);
    expect(JSON.stringify([presentation, parties[0]?.presentation, parties[0]?.explanation])).not.toMatch(
      /suspens[oã]/i,
    );
  });

  const readText = [{ id: 'ata', requires: [{ group: 'A', min: 1 }] }];
  const asksForTwo = [{ id: 'ata', requires: [{ group: 'A', min: 2 }] }];

  it.each([
    ['lets one sign', { outcome: 'applies', alternatives: readText }, { verdict: 'quorum' }],
    ['asks for two', { outcome: 'applies', alternatives: asksForTwo }, { failureReason: 'no_grouping' }],
    ['does not concern the act', { outcome: 'does_not_apply' }, { failureReason: 'no_rule' }],
  ])(
    'an order has quorum or fails according to how the reviewer transcribes a free-text rule: the rule %s',
    async (_, settlement, end) => {
      const order = await waitingOrder('unread_rule');
      const answer = await review(order, [{ kind: 'rule', party: 0, rule: 'regra-1', ...settlement }]);
      expect(answer.status).toBe(202);
      expect(await desk.until(order.orderKey, isDecided)).toMatchObject(end);
    },
  );

  it.each([
    ['applies', { failureReason: 'forbidden' }],
    ['does_not_apply', { verdict: 'quorum' }],
  ])(
    'a free-text prohibition fails the order if the reviewer says that it applies, and leaves a quorum otherwise (answer: %s)',
    async (outcome, end) => {
      const order = await waitingOrder('unread_restriction');
      await review(order, [{ kind: 'rule', party: 0, rule: 'regra-2', outcome }]);
      expect(await desk.until(order.orderKey, isDecided)).toMatchObject(end);
    },
  );

  it('records the reviewer, reason and evidence, with timeline and audit entries', async () => {
    const order = await waitingOrder('other_reservation');
    await review(order, [
      { kind: 'reservation', party: 0, person: personOf(order), reservation: 0, outcome: 'does_not_apply' },
    ]);
    const decided = await desk.until(order.orderKey, isDecided);
    expect(decided.timeline.map(({ type, by }) => [type, by])).toEqual([
      ['order_created', 'area-CRD01'],
      ['waiting', 'lastro'],
      ['reviewed', 'staff-CRD01'],
      ['decided', 'lastro'],
    ]);
    const { rows: reviews } = await desk.db.query(
      'SELECT autor, motivo, evidencia FROM revisoes WHERE envelope_id = $1',
      [order.orderKey],
    );
    expect(reviews).toEqual([{ autor: 'staff-CRD01', motivo: reason, evidencia: evidence }]);
    const { rows: audit } = await desk.db.query(
      `SELECT quem FROM trilha_auditoria WHERE recurso = $1 AND acao = 'order.review'`,
      [order.orderKey],
    );
    expect(audit).toEqual([{ quem: 'staff-CRD01' }]);
  });

  it('keeps the order waiting until the doubts of every party are resolved', async () => {
    const order = await waitingOrder('other_reservation', {
      guarantors: [orderOf('unread_restriction').requester],
    });
    await review(order, [
      { kind: 'reservation', party: 0, person: personOf(order), reservation: 0, outcome: 'does_not_apply' },
    ]);
    const half = await desk.until(order.orderKey, ({ parties }) => parties[0]?.verdict === 'quorum');
    expect(half).toMatchObject({ status: 'processing', waiting: { reason: 'needs_review' } });
    await review(order, [{ kind: 'rule', party: 1, rule: 'regra-2', outcome: 'does_not_apply' }]);
    expect(await desk.until(order.orderKey, isDecided)).toMatchObject({ verdict: 'quorum' });
  });
});

describe('rejected reviews', () => {
  // The tests can share these orders, because a rejected review request leaves its order unchanged.
  let restricted: OrderView;
  let unread: OrderView;
  beforeAll(async () => {
    restricted = await waitingOrder('unread_restriction');
    unread = await waitingOrder('unread_rule');
  });

  it('rejects a review of a decided order', async () => {
    const order = await desk.decide(orderOf('alone'));
    const settlement = { kind: 'rule', party: 0, rule: 'regra-1', outcome: 'does_not_apply' };
    expect(await review(order, [settlement])).toMatchObject({
      status: 409,
      body: { type: '/problems/conflict' },
    });
  });

  it('rejects a review of an order that is cancelled concurrently, and stores nothing', async () => {
    const order = await waitingOrder('unread_restriction');
    const { answer } = await transaction(desk.db, async (tx) => {
      await tx.query('SELECT FROM envelopes WHERE envelope_id = $1 FOR UPDATE', [order.orderKey]);
      const asked = review(order, [{ kind: 'rule', party: 0, rule: 'regra-2', outcome: 'does_not_apply' }]);
      await eventually('the review to wait for the order', async () => {
        const { rowCount } = await desk.db.query(
          `SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'
             AND query LIKE '%INSERT INTO revisoes%'`,
        );
        return rowCount === 1 ? true : undefined;
      });
      await tx.query(
        `UPDATE envelopes SET status_envelope = 'falha', motivo_falha = 'cancelada', motivo_espera = NULL,
           parceiro_esperado = NULL, decidido_em = now() WHERE envelope_id = $1`,
        [order.orderKey],
      );
      // Wrap the promise in an object. Returning it directly would make the transaction and the request wait
      // for each other.
      return { answer: asked };
    });
    expect(await answer).toMatchObject({ status: 409, body: { type: '/problems/conflict' } });
    const { rowCount } = await desk.db.query('SELECT FROM revisoes WHERE envelope_id = $1', [order.orderKey]);
    expect(rowCount).toBe(0);
    expect((await desk.order(order.orderKey)).timeline.map(({ type }) => type)).not.toContain('reviewed');
  });

  it.each([
    [
      'a party that is not there',
      { kind: 'rule', party: 3, rule: 'regra-1', outcome: 'does_not_apply' },
      '/settlements/0/party',
    ],
    [
      'a rule that could be read',
      { kind: 'rule', party: 0, rule: 'regra-1', outcome: 'does_not_apply' },
      '/settlements/0/rule',
    ],
    [
      'a rule that is not there',
      { kind: 'rule', party: 0, rule: 'regra-9', outcome: 'does_not_apply' },
      '/settlements/0/rule',
    ],
    [
      'alternatives for a rule that does not apply',
      {
        kind: 'rule',
        party: 0,
        rule: 'regra-2',
        outcome: 'does_not_apply',
        alternatives: [{ id: 'a', mandatory: ['x'] }],
      },
      '/settlements/0/alternatives',
    ],
    [
      'a person who is not there',
      { kind: 'reservation', party: 0, person: 'pes_0', reservation: 0, outcome: 'applies' },
      '/settlements/0',
    ],
  ])(
    "rejects with 422 a review answer that does not fit the order's open questions, and points to the field: %s",
    async (_, settlement, pointer) => {
      const answer = await review<Refusal>(restricted, [settlement]);
      expect(answer).toMatchObject({ status: 422, body: { type: '/problems/validation-failed' } });
      expect(answer.body.violations.map((violation) => violation.pointer)).toEqual([pointer]);
    },
  );

  it.each([
    ['nothing', undefined, '/settlements/0/alternatives'],
    [
      'a group that is not there',
      [{ id: 'ata', requires: [{ group: 'Z', min: 1 }] }],
      '/settlements/0/alternatives/0/requires/0/group',
    ],
    ['nobody', [{ id: 'ata' }], '/settlements/0/alternatives/0'],
    [
      'a stranger',
      [{ id: 'ata', mandatory: ['pes_00000000000000000000'] }],
      '/settlements/0/alternatives/0/mandatory/0',
    ],
  ])('rejects a transcribed rule that the engine cannot decide: %s', async (_, alternatives, pointer) => {
    const answer = await review<Refusal>(unread, [
      { kind: 'rule', party: 0, rule: 'regra-1', outcome: 'applies', alternatives },
    ]);
    expect(answer.status).toBe(422);
    expect(answer.body.violations.map((violation) => violation.pointer)).toEqual([pointer]);
    expect(await desk.order(unread.orderKey)).toMatchObject({ status: 'processing' });
  });

  it('rejects a review that answers the same question twice', async () => {
    const settlement = { kind: 'rule', party: 0, rule: 'regra-2' };
    const answer = await review<Refusal>(restricted, [
      { ...settlement, outcome: 'applies' },
      { ...settlement, outcome: 'does_not_apply' },
    ]);
    expect(answer.body.violations.map(({ pointer }) => pointer)).toEqual(['/settlements/1']);
  });

  it('reports all schema violations of a review together', async () => {
    const answer = await desk.call<Refusal>('POST', `/v1/orders/${unread.orderKey}/review`, {
      as: reviewer,
      body: { reason: 'ok', evidence: 'a\u0000b', settlements: [{ kind: 'guess' }] },
    });
    expect(answer.status).toBe(422);
    expect(answer.body.violations.map(({ pointer }) => pointer)).toEqual([
      '/reason',
      '/evidence',
      '/settlements/0/kind',
    ]);
  });
});
