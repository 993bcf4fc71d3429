// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  type ApiResponse,
  type Desk,
  demo,
  eventually,
  isWaiting,
  openDesk,
  orderOf,
} from '../../test/services/builders/desk.ts';
import type { Problem } from '../platform/http/problem.ts';
import type { QuorumInput, QuorumOutput } from '../quorum/contract.ts';
import type { CheckedRow } from './placing/batch.ts';
import type { WaitingReviews } from './review/waiting-reviews.ts';
import type { AuditPage } from './view/audit-search.ts';
import type { CompanyView } from './view/company.ts';
import type { OrderCounts } from './view/list.ts';
import type { OrderSummary } from './view/summary.ts';
import type { OrderView, PartyView } from './view/view.ts';

let desk: Desk;
let joint: OrderView;
let forbidden: OrderView;
let expired: OrderView;
let doubtful: OrderView;

beforeAll(async () => {
  desk = await openDesk();
  [joint, forbidden, expired, doubtful] = await Promise.all([
    desk.decide(orderOf('joint', { contractId: 'CT-2026/0042' })),
    desk.decide(orderOf('forbidden')),
    desk.decide(orderOf('expired_membership')),
    desk.place(orderOf('other_reservation')).then(({ orderKey }) => desk.until(orderKey, isWaiting)),
  ]);
});
afterAll(() => desk.close());

const get = async <Body>(path: string, as?: string): Promise<Body> => {
  const answer = await desk.call<Body>('GET', path, as === undefined ? {} : { as });
  expect(answer.status, answer.text).toBe(200);
  return answer.body;
};

const requester = ({ parties: [party] }: OrderView): PartyView => {
  if (!party) throw new Error('expected a requester');
  return party;
};

const keysOf = ({ items }: { items: OrderSummary[] }): string[] => items.map(({ orderKey }) => orderKey);

describe('the order view', () => {
  it('shows the company name in the order and in the list', async () => {
    expect(joint.requester.name).toBe('Aurora Alimentos S.A.');
    const list = await get<{ items: OrderSummary[] }>('/v1/orders?q=aurora');
    expect(list.items.map(({ requester }) => requester.name)).toEqual(['Aurora Alimentos S.A.']);
    expect(list.items[0]?.combinations).toBe(2);
  });

  it('the order view shows no signer combinations if a rule forbids the act', () => {
    const party = requester(forbidden);
    expect(party).toMatchObject({ verdict: 'no_quorum', combinations: [], combinationsTotal: 0 });
    expect(party.explanation).not.toMatch(/pode ser assinad[oa] por/i);
    expect(party.people.every(({ signer }) => !signer)).toBe(true);
  });

  it("the order view describes how to fix a missing quorum in sentences that use people's names instead of ids", () => {
    const party = requester(expired);
    expect(party.remedies.length).toBeGreaterThan(0);
    for (const { steps, signers } of party.remedies) {
      expect(signers.length).toBeGreaterThan(0);
      for (const { text, person } of steps) {
        expect(text).toMatch(/^\p{Lu}.+/u);
        expect(text).not.toContain('p_');
        expect(party.people.map(({ id }) => id)).toContain(person);
      }
    }
  });

  it('the order view lists who was notified and when', async () => {
    const sent = await eventually('everybody to be told', async () => {
      const { notifications } = await desk.order(joint.orderKey);
      return notifications.length === 3 ? notifications : undefined;
    });
    const signers = requester(joint).people.flatMap(({ id, signer }) => (signer ? [id] : []));
    expect(sent.map(({ person }) => person).toSorted()).toEqual(signers.toSorted());
    for (const { template, sentAt } of sent) {
      expect(template).toBe('signature_requested');
      expect(Date.parse(sentAt)).toBeGreaterThanOrEqual(Date.parse(joint.createdAt));
    }
  });
});

describe('search', () => {
  const { cnpj } = demo('joint').company;

  it.each([
    ['a word of its name, begun', 'auro'],
    ['words without accents, in any order', 'sa alimentos'],
    ['its CNPJ', cnpj],
    ['its CNPJ with punctuation', cnpj.replace(/^(..)(...)(...)(....)(..)$/, '$1.$2.$3/$4-$5')],
    ['the root of its CNPJ', cnpj.slice(0, 8).toLowerCase()],
    ['how its contract begins', 'ct-2026/00'],
  ])('the search finds an order by its company or contract, given %s', async (_, text) => {
    const found = await get<{ companies: CompanyView[]; orders: OrderSummary[] }>(
      `/v1/search?q=${encodeURIComponent(text)}`,
    );
    expect(found.orders.map(({ orderKey }) => orderKey)).toContain(joint.orderKey);
    if (!text.startsWith('ct'))
      expect(found.companies).toContainEqual({ document: cnpj, name: 'Aurora Alimentos S.A.', orders: 1 });
  });

  it('finds an order by its key, and nothing for an unknown key', async () => {
    expect(keysOf(await get(`/v1/orders?q=${joint.orderKey}`))).toEqual([joint.orderKey]);
    expect(keysOf(await get('/v1/orders?q=ord_00000000000000000000000000'))).toEqual([]);
  });

  it.each(["' | !", '%%', '\\\\', '&&', '()', "a'b:*", 'ç~^´', '\u{1f600}x'])(
    'the order search treats operators, wildcards and unusual characters as literal text: %j',
    async (text) => {
      expect(keysOf(await get(`/v1/orders?q=${encodeURIComponent(text)}`))).toEqual([]);
    },
  );

  it.each(['/v1/orders?q=a%00b', '/v1/search?q=a%00b'])(
    'rejects the search request %s because it contains U+0000',
    async (path) => {
      const { status, text } = await desk.call('GET', path);
      expect([status, text]).toEqual([422, expect.stringContaining('without U+0000')]);
    },
  );

  it('hides the companies and orders of other areas', async () => {
    const other = await desk.token('CRD02', 'orders:read');
    expect(await get('/v1/search?q=aurora', other)).toEqual({ companies: [], people: [], orders: [] });
    const company = await get<CompanyView & { last: unknown }>(`/v1/companies/${cnpj}`, other);
    expect(company).toEqual({ document: cnpj, name: 'Aurora Alimentos S.A.', orders: 0, last: null });
  });
});

describe('a company', () => {
  it("returns a company's name even if the company has no orders yet", async () => {
    const { cnpj, nome } = demo('majority').company;
    expect(await get(`/v1/companies/${cnpj}`)).toMatchObject({ name: nome, orders: 0, last: null });
    expect(await get('/v1/companies/00000000000191')).toMatchObject({ name: null, orders: 0 });
  });

  it('the company routes accept a CNPJ with punctuation', async () => {
    const { cnpj } = demo('joint').company;
    const written = encodeURIComponent(cnpj.replace(/(..)(...)(...)(....)/, '$1.$2.$3/$4-'));
    expect(await get(`/v1/companies/${written}`)).toMatchObject({ document: cnpj });
    const rules = 'rules?areaId=CRD01&platform=bankline&power=sign_credit_contract';
    expect(await get(`/v1/companies/${written}/${rules}`)).toMatchObject({ name: 'Aurora Alimentos S.A.' });
    expect((await desk.call('GET', `/v1/companies/${written.slice(1)}`)).status).toBe(422);
  });

  it('returns the stored company name while the registry is down', async () => {
    const { id } = desk.sandbox.faults.add({ partner: 'registry', kind: 'outage' });
    const found = await get<CompanyView & { last: OrderSummary }>(
      `/v1/companies/${demo('joint').company.cnpj}`,
    );
    desk.sandbox.faults.remove(id);
    expect(found).toMatchObject({ name: 'Aurora Alimentos S.A.', orders: 1 });
    expect(found.last.orderKey).toBe(joint.orderKey);
  });
});

describe("a company's rules", () => {
  const path = (key: string, change = {}) =>
    `/v1/companies/${demo(key).company.cnpj}/rules?${new URLSearchParams({
      areaId: 'CRD01',
      platform: 'bankline',
      power: 'sign_credit_contract',
      ...change,
    })}`;
  type Rules = { name: string; input: QuorumInput; people: { id: string; name: string }[] };

  it.each([
    ...['joint', 'half', 'bands', 'mandatory', 'not_together', 'both_groups_cumulative', 'monthly_limit'],
    ...['forbidden', 'all_reserved', 'expired_membership', 'no_rule_for_act', 'no_representatives'],
    ...['unread_rule', 'other_reservation', 'not_the_requester', 'groups_not_available'],
  ])(
    'returns signing rules that give the same decision as an order, for the sandbox company %s',
    async (key) => {
      const { input } = await get<Rules>(path(key));
      const body = { ...input, act: { ...input.act, amountCents: 12_500_000 } };
      const decider = await desk.token('CRD01', 'quorum:decide');
      const decided = await desk.call<QuorumOutput>('POST', '/v1/quorum/decisions', { as: decider, body });
      const simulated = await desk.call('POST', '/v1/orders/simulate', {
        body: orderOf(key),
      });
      const { verdict, reasons, people, coalitions } = requester(simulated.body).decision;
      expect(decided.body).toMatchObject({ verdict, reasons, people, coalitions });
    },
  );

  it("the route for a company's signing rules names people without their CPFs, and audits the access", async () => {
    const { text, body } = await desk.call<Rules>('GET', path('joint'));
    expect(body.name).toBe('Aurora Alimentos S.A.');
    expect(body.people.map(({ name }) => name).toSorted()).toEqual([
      'Ana Beatriz Moraes',
      'Bruno Teixeira',
      'Carla Nogueira',
    ]);
    expect(text).not.toMatch(/"\d{11}"|@/);
    const { rows } = await desk.db.query(
      `SELECT quem FROM trilha_auditoria WHERE acao = 'company.rules' AND recurso = $1`,
      [demo('joint').company.cnpj],
    );
    expect(rows).not.toEqual([]);
  });

  it("the route for a company's signing rules fails without access to the area, for a disallowed act, or if a partner is down", async () => {
    const other = await desk.token('CRD02', 'orders:write');
    expect((await desk.call('GET', path('joint'), { as: other })).status).toBe(403);
    expect((await desk.call('GET', path('joint', { power: 'fly' }))).status).toBe(422);
    expect((await desk.call('GET', path('joint', { power: 'sign_receipt_term' }))).text).toContain(
      'does not look up signing powers',
    );
    const { id } = desk.sandbox.faults.add({ partner: 'powers', kind: 'outage' });
    const { status, headers } = await desk.call('GET', path('joint'));
    desk.sandbox.faults.remove(id);
    expect([status, headers.get('retry-after')]).toEqual([503, expect.stringMatching(/^\d+$/)]);
  });
});

describe('order lists and counts', () => {
  it('returns counts that match the corresponding lists', async () => {
    const counts = await get<OrderCounts>('/v1/orders/counts');
    expect(counts).toMatchObject({ waitingPartner: 0, needsReview: 1, noQuorumToday: 2, today: 4 });
    const from = `from=${counts.todaySince}`;
    expect(keysOf(await get(`/v1/orders?${from}`))).toHaveLength(4);
    expect(keysOf(await get(`/v1/orders?verdict=no_quorum&${from}`)).toSorted()).toEqual(
      [forbidden.orderKey, expired.orderKey].toSorted(),
    );
    expect(keysOf(await get('/v1/orders?waiting=needs_review'))).toEqual([doubtful.orderKey]);
  });

  it('filters orders by failure reason, amount, power and author', async () => {
    const reason = requester(forbidden).failureReason;
    expect(keysOf(await get(`/v1/orders?failureReason=${reason}`))).toEqual([forbidden.orderKey]);
    expect(keysOf(await get('/v1/orders?minAmountCents=12500001'))).toEqual([]);
    expect(
      keysOf(await get('/v1/orders?maxAmountCents=12500000&power=sign_credit_contract&mine=true')),
    ).toHaveLength(4);
    const staff = await desk.token('CRD01', 'orders:read orders:review');
    expect(keysOf(await get('/v1/orders?mine=true', staff))).toEqual([]);
  });
});

describe('reviews', () => {
  it('lists pending reviews with their deadlines and open questions', async () => {
    const reviewer = await desk.token('CRD01', 'orders:read orders:review');
    const { items, total } = await get<WaitingReviews>('/v1/reviews', reviewer);
    expect(total).toBe(1);
    expect(items[0]).toMatchObject({
      orderKey: doubtful.orderKey,
      decideBy: doubtful.decideBy,
      doubts: { reservations: 1, rules: 0 },
    });
    expect(requester(doubtful).doubts).toMatchObject([{ kind: 'reservation', reservation: 0 }]);
  });

  it('previews the result of a review without storing it', async () => {
    const reviewer = await desk.token('CRD01', 'orders:read orders:review');
    const [doubt] = requester(doubtful).doubts;
    if (doubt?.kind !== 'reservation') throw new Error('expected a reservation in doubt');
    const { text: _, ...settled } = doubt;
    const preview = (outcome: string) =>
      desk.call('POST', `/v1/orders/${doubtful.orderKey}/review/preview`, {
        as: reviewer,
        body: { settlements: [{ ...settled, party: 0, outcome }] },
      });
    expect((await preview('does_not_apply')).body).toMatchObject({ verdict: 'quorum' });
    expect((await preview('applies')).body).toMatchObject({ verdict: 'no_quorum' });
    expect(await desk.order(doubtful.orderKey)).toMatchObject({
      status: 'processing',
      verdict: 'undetermined',
    });
  });
});

describe('a reminder', () => {
  const remind = (orderKey: string): Promise<ApiResponse<OrderView & Problem>> =>
    desk.call('POST', `/v1/orders/${orderKey}/remind`);

  it("a reminder notifies an order's signers again, at most once in ten minutes", async () => {
    await desk.db.query(
      `UPDATE notificacoes SET enviada_em = enviada_em - interval '11 minutes' WHERE envelope_id = $1`,
      [joint.orderKey],
    );
    const both = await Promise.all([remind(joint.orderKey), remind(joint.orderKey)]);
    expect(both.map(({ status }) => status).toSorted()).toEqual([200, 409]);
    const { progress, timeline } = await desk.order(joint.orderKey);
    expect(progress).toHaveProperty('remindedAt', timeline.find(({ type }) => type === 'reminded')?.at ?? '');
    await eventually('three more notifications', async () => {
      const { notifications } = await desk.order(joint.orderKey);
      return notifications.length === 6 ? true : undefined;
    });
  });

  it('reminds people who can fix a missing quorum, and nobody if the act is forbidden', async () => {
    await desk.db.query(`UPDATE notificacoes SET enviada_em = enviada_em - interval '11 minutes'`);
    expect((await remind(forbidden.orderKey)).status).toBe(409);
    expect((await remind(doubtful.orderKey)).status).toBe(409);
    expect((await remind(expired.orderKey)).status).toBe(200);
    await eventually('the people of the company to be told', async () => {
      const { notifications } = await desk.order(expired.orderKey);
      return notifications.some(({ template }) => template === 'quorum_missing') ? true : undefined;
    });
  });
});

describe('orders from a spreadsheet', () => {
  const rows = [orderOf('alone'), orderOf('half'), orderOf('alone', { amountCents: -1 })];

  it('checking a batch of orders returns a simulated verdict for each valid order, and the violations of each invalid one', async () => {
    const { status, body } = await desk.call<{ items: CheckedRow[] }>('POST', '/v1/orders/batch/check', {
      body: { orders: rows },
    });
    expect(status).toBe(200);
    const [alone, half, wrong] = body.items;
    expect(alone).toMatchObject({
      violations: [],
      simulation: { verdict: 'quorum', requester: { name: 'Padaria Três Rios Ltda.' } },
    });
    expect(half).toMatchObject({ violations: [], simulation: { verdict: 'no_quorum', combinations: null } });
    expect(wrong).toMatchObject({ violations: [{ pointer: '/amountCents' }], simulation: null });
  });

  const create = (orders: object[], key?: string) =>
    desk.call<{ items: { orderKey: string; replayed: boolean }[] } & Pick<Problem, 'violations'>>(
      'POST',
      '/v1/orders/batch',
      {
        body: { orders },
        headers: key === undefined ? {} : { 'idempotency-key': key },
      },
    );

  it('a batch request creates no orders if any order in it is invalid', async () => {
    const before = keysOf(await get('/v1/orders?limit=200'));
    const refused = await create(rows, 'all-or-none');
    expect(refused.status).toBe(422);
    expect(refused.body.violations).toMatchObject([{ pointer: '/orders/2/amountCents' }]);
    expect((await create(rows.slice(0, 2))).status).toBe(422);
    expect(keysOf(await get('/v1/orders?limit=200'))).toEqual(before);
  });

  it('creates each order once when a batch is retried, even after a partial run', async () => {
    const good = rows.slice(0, 2);
    const first = await create(good, 'monday');
    expect(first.status).toBe(201);
    // Simulate a crash between the first and the second order.
    await desk.db.query(`DELETE FROM chaves_idempotencia WHERE chave = 'monday 1'`);
    const again = await create(good, 'monday');
    expect(again.body.items.map(({ replayed }) => replayed)).toEqual([true, false]);
    expect(again.body.items[0]?.orderKey).toBe(first.body.items[0]?.orderKey);
    expect((await create([...good, orderOf('alone')], 'monday')).status).toBe(422);
  });
});

describe('the audit trail', () => {
  const find = async (query: string, area = 'CRD01') =>
    (await get<AuditPage>(`/v1/audit?${query}`, await desk.token(area, 'admin'))).items;

  it.each([
    ['an order', () => joint.orderKey],
    ['its contract', () => 'CT-2026/0042'],
  ])("finds audit entries by %s, and shows the order's contract and company", async (_, text) => {
    const found = await find(`q=${encodeURIComponent(text())}`);
    expect(found.map(({ action }) => action)).toContain('order.decide');
    for (const { order } of found)
      expect(order).toEqual({ contractId: 'CT-2026/0042', company: 'Aurora Alimentos S.A.' });
  });

  it("finds a company's orders by its name or punctuated CNPJ, within the caller's areas", async () => {
    const punctuated = joint.requester.document.replace(/^(..)(...)(...)(....)/, '$1.$2.$3/$4-');

    for (const text of ['aurora alim', punctuated]) {
      const query = `q=${encodeURIComponent(text)}&limit=200`;
      const found = await find(query);
      expect(found.map(({ resource }) => resource)).toContain(joint.orderKey);
      expect(new Set(found.map(({ company }) => company?.name))).toEqual(new Set(['Aurora Alimentos S.A.']));
      expect(await find(query, 'CRD02')).toEqual([]);
    }
  });

  it.each(['padaria sao joao', '11.444.777/0001-61'])(
    'finds the proposal of a new company by %s, and names it',
    async (text) => {
      const company = { cnpj: '11444777000161', name: 'Padaria São João Ltda.' };
      const as = await desk.token('*', 'mandates:read mandates:write');
      await desk.call('POST', '/v1/mandates/changes', {
        as,
        body: { records: { companies: [company] }, reason: 'Cadastro.' },
      });

      const found = await find(`q=${encodeURIComponent(text)}`, '*');
      expect(found).toContainEqual(expect.objectContaining({ action: 'mandate.propose', company }));
      expect(
        found.filter((entry) => entry.company?.cnpj !== company.cnpj && entry.resource !== company.cnpj),
      ).toEqual([]);
    },
  );

  it("searches audit entries by person and action, with pagination, within the caller's areas", async () => {
    await desk.db.query(
      `INSERT INTO usuarios_portal (usuario_id, nome, ultima_entrada) VALUES ('area-CRD01', 'Ana Moreira', now())`,
    );
    const byName = await find('q=moreira&limit=200');
    expect(new Set(byName.map(({ by, name }) => `${by} ${name}`))).toEqual(
      new Set(['area-CRD01 Ana Moreira']),
    );
    const admin = await desk.token('CRD01', 'admin');
    const first = await get<AuditPage>('/v1/audit?q=order.create&limit=2', admin);
    const second = await get<AuditPage>(`/v1/audit?q=order.create&limit=200&cursor=${first.next}`, admin);
    const all = await find('q=order.create&limit=200');
    expect([...first.items, ...second.items]).toEqual(all);
    expect(await find('q=order.create', 'CRD02')).toEqual([]);
  });

  it('rejects an audit query over more than 31 days, or without the admin scope', async () => {
    const as = await desk.token('CRD01', 'admin');
    const { status, text } = await desk.call('GET', '/v1/audit?from=2020-01-01T00:00:00Z', { as });
    expect([status, text]).toEqual([422, expect.stringContaining('expected at most 31 days')]);
    expect((await desk.call('GET', '/v1/audit')).status).toBe(403);
  });
});

it('stores page feedback with CPFs masked', async () => {
  const said = { page: '/relatorios', helpful: false, text: 'Falta o CPF 529.982.247-25 na planilha.' };
  expect((await desk.call('POST', '/v1/feedback', { body: said })).status).toBe(201);
  const { items } = await get<{ items: object[] }>('/v1/feedback', await desk.token('*', 'admin'));
  expect(items).toMatchObject([{ page: '/relatorios', helpful: false, by: 'area-CRD01' }]);
  expect(JSON.stringify(items)).not.toContain('529.982');
});
