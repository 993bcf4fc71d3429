// @module-tag slow
// @module-tag extended
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { asDeclared, asMandate, asOfToday, asPowersResponse } from '../../test/quorum/as-mandate.ts';
import { cnpjNumber, cpfNumber } from '../../test/services/builders/document-numbers.ts';
import {
  combinationsOf,
  type MandatesDesk,
  openMandatesDesk,
} from '../../test/services/builders/mandates.ts';
import { markAffectedOrders } from '../orders/store/affected-orders.ts';
import type { OrderView } from '../orders/view/view.ts';
import type { QuorumInput } from '../quorum/contract.ts';
import { fromTemplate, listTemplates } from '../quorum/quorum.ts';

type Clause = { id: string; right?: { verdict: string; minimal: string[][] }; case: QuorumInput };

const clauses = (
  JSON.parse(
    readFileSync(new URL('../../test/fixtures/quorum/clauses.json', import.meta.url), 'utf8'),
  ) as Clause[]
)
  .filter(({ right }) => right)
  .map((clause, n) => ({ ...clause, n, case: asOfToday(clause.case) }));

// Mock powers service that serves each test clause as one company's mandate. Stored mandates take precedence
// over it, and replace the other five partner systems.
const answers = new Map(
  clauses.map(({ n, case: input }) => [cnpjNumber(200 + n), asPowersResponse(input, cnpjNumber(200 + n))]),
);
const service = createServer(async (request, response) => {
  const answer =
    request.url === '/poderes/v1/consultas' && answers.get(((await json(request)) as { cnpj: string }).cnpj);
  response
    .writeHead(answer ? 200 : 404, { 'content-type': 'application/json' })
    .end(JSON.stringify(answer || {}));
});

let desk: MandatesDesk;
beforeAll(async () => {
  await once(service.listen(0, '127.0.0.1'), 'listening');
  desk = await openMandatesDesk({
    PARTNERS_URL: `http://127.0.0.1:${(service.address() as AddressInfo).port}`,
    MANDATES_SERVE: 'parameters,domains,people,registry,notifications',
    MANDATES_FIRST: 'true',
    MANDATES_ADD_APPROVALS: 'true',
  });
  await desk.apply({
    powers: ['give_guarantee', 'sell_real_estate'].map((key) => ({ key, name: key })),
    areas: [{ id: 'JUR01', name: 'Jurídico', notify: false, declaredPowers: ['sign_receipt_term'] }],
    companies: clauses.map(({ n, case: input }) => asMandate(input, cnpjNumber(100 + n))),
  });
});
afterAll(async () => {
  await desk.close();
  service.close();
});

const outcomeOf = (order: OrderView) => [order.parties[0]?.verdict, ...combinationsOf(order)];
const asReceipt = <Value>(value: Value): Value =>
  JSON.parse(JSON.stringify(value).replaceAll('sign_credit_contract', 'sign_receipt_term'));

describe.each([
  ['stored mandates', 100],
  ['the powers partner', 200],
  ['declared signing', 300],
])(
  'orders are decided correctly under the sample signing clauses when the rules come from %s',
  (way, base) => {
    it.concurrent.for(clauses)(
      'an order under the sample signing clause $id gets the expected verdict and signer combinations',
      async ({ n, right, case: input }, { expect }) => {
        const cnpj = cnpjNumber(base + n);
        const isDeclared = way === 'declared signing';
        // Two clauses assume that R$ 290.000 of a monthly limit is already used. Only an order that declares
        // its own signing rules can state that usage, so otherwise place orders to consume it.
        if (!isDeclared && JSON.stringify(input).includes('"usedCents":29000000'))
          for (const amountCents of [10_000_000, 10_000_000, 9_000_000])
            expect((await desk.orderFor(cnpj, { amountCents })).verdict).toBe('quorum');
        const { amountCents, openAmount } = input.act;
        const order = await desk.orderFor(cnpj, {
          amountCents,
          openAmount,
          ...(isDeclared && { power: 'sign_receipt_term', ...asDeclared(asReceipt(input)) }),
        });
        expect(outcomeOf(order)).toEqual([
          right?.verdict,
          ...(right?.minimal ?? []).map((set) => set.join(' + ')).sort(),
        ]);
      },
    );
  },
);

const names = ['ana', 'bia', 'caio', 'duda', 'enzo', 'pres', 'vice'];
const of = (role: string, ...who: string[]) =>
  who.map((name) => ({ cpf: cpfNumber(names.indexOf(name)), name, role }));
const admins = of('Administrador', 'ana', 'bia', 'caio');
const directors = of('Diretor', 'ana', 'bia', 'caio');
const attorneys = of('Procurador', 'duda', 'enzo');
const president = of('Presidente', 'pres');
const each = ['ana', 'bia', 'caio'];
const pairs = ['ana + bia', 'ana + caio', 'bia + caio'];
const withAttorney = each.flatMap((name) => [`${name} + duda`, `${name} + enzo`]);
const withPresident = each.map((name) => `${name} + pres`);

/**
 * People and values come from each template's example. The order amount is R$ 600.000,00 unless `order`
 * overrides it.
 */
const templates: Record<
  string,
  { people: object[]; with?: object; order?: object; signers: string[]; fact?: string }
> = {
  'titular-assina': { people: of('Titular', 'ana'), signers: ['ana'] },
  isoladamente: { people: admins, signers: each },
  'em-conjunto': { people: admins, with: { quantos: 2 }, signers: pairs },
  'todos-em-conjunto': { people: admins, signers: ['ana + bia + caio'] },
  'maioria-dos-administradores': { people: admins, signers: pairs },
  'diretor-com-procurador': { people: [...directors, ...attorneys], signers: withAttorney },
  'dois-diretores-ou-diretor-com-procurador': {
    people: [...directors, ...attorneys],
    signers: [...pairs, ...withAttorney],
  },
  'presidente-com-outro-diretor': { people: [...president, ...directors], signers: withPresident },
  'presidente-ou-dois-diretores': { people: [...president, ...directors], signers: [...pairs, 'pres'] },
  'isoladamente-ate-o-limite': { people: admins, with: { limite: '50000.00' }, signers: pairs },
  'acima-do-limite-com-o-presidente': {
    people: [...president, ...directors],
    with: { limite: '500000.00' },
    order: { amountCents: 50_000_000 },
    signers: [...pairs, ...withPresident],
  },
  'procurador-com-alcada': {
    people: attorneys,
    with: { porAto: '100000.00', porMes: '300000.00' },
    order: { amountCents: 10_000_000 },
    signers: ['duda', 'enzo'],
  },
  'com-aprovacao-acima-do-limite': {
    people: directors,
    with: { limite: '10000000.00' },
    order: { amountCents: 1_000_000_001 },
    fact: 'aprovacao-do-conselho',
    signers: pairs,
  },
  'com-ata-da-assembleia': { people: of('Síndico', 'ana'), fact: 'ata-da-assembleia', signers: ['ana'] },
  'com-alvara-judicial': {
    people: of('Inventariante', 'ana'),
    with: { representante: 'inventariante' },
    fact: 'alvara-judicial',
    signers: ['ana'],
  },
  'substituto-na-ausencia': {
    people: [...president, ...of('Vice', 'vice'), ...directors],
    signers: withPresident,
  },
  'um-de-cada-classe': {
    people: [...of('A', 'ana', 'bia'), ...of('B', 'caio', 'duda')],
    with: { classeA: 'A', classeB: 'B' },
    signers: ['ana + caio', 'ana + duda', 'bia + caio', 'bia + duda'],
  },
  'maioria-do-capital': {
    people: of('Sócio', ...each).map((one, n) => ({ ...one, weight: [60, 25, 15][n] })),
    signers: ['ana'],
  },
  'socia-pessoa-juridica': {
    people: [
      { cnpj: cnpjNumber(800), name: 'Holding', role: 'Sócia' },
      ...directors,
      ...of('Administrador', 'duda'),
    ],
    signers: pairs.map((pair) => `${pair} + duda`),
  },
  'isoladamente-exceto': {
    people: admins,
    with: { excecoes: ['give_guarantee', 'sell_real_estate'] },
    signers: each,
  },
};

describe('rule templates', () => {
  it('every rule template has a test case', () => {
    expect(Object.keys(templates)).toEqual(listTemplates().map(({ id }) => id));
  });

  const cases = Object.entries(templates).map(([template, one], n) => ({ template, n, ...one }));
  it.concurrent.for(cases)(
    'an order under the signing rule template $template gets the expected signers, whether the rule is stored or sent in the order',
    async ({ template, n, people, order, signers, fact, ...given }, { expect }) => {
      const company = {
        cnpj: cnpjNumber(400 + n),
        name: template,
        people,
        rules: [{ power: '*', template, with: given.with }],
      };
      const act = { amountCents: 60_000_000, ...order };
      const right = ['quorum', ...signers.toSorted()];
      if (fact) {
        await desk.apply({ companies: [company] });
        expect(outcomeOf(await desk.orderFor(company.cnpj, act))).toEqual(['undetermined']);
      }
      await desk.apply({ companies: [{ ...company, approvals: fact ? [{ fact }] : [] }] });
      expect(outcomeOf(await desk.orderFor(company.cnpj, act))).toEqual(right);

      const made = fromTemplate(template, {}, 'sign_receipt_term');
      if (!made.ok) throw new Error('expected the template');
      const facts = made.rules.facts?.map((one) => (one.id === fact ? { ...one, holds: true } : one));
      const declared = { ...act, power: 'sign_receipt_term', ...asDeclared({ ...made.rules, facts }) };
      expect(outcomeOf(await desk.orderFor(cnpjNumber(500 + n), declared))).toEqual(right);
    },
  );
});

describe('contract version 2 in stored mandates', () => {
  const ana = { cpf: cpfNumber(0), name: 'ana', role: 'diretor' };
  const bia = { cpf: cpfNumber(1), name: 'bia', role: 'diretor' };
  const anyDirector = [{ power: '*', signers: [{ diretor: 1 }] }];
  const store = async (n: number, more: object) => {
    await desk.apply({
      companies: [{ cnpj: cnpjNumber(n), name: `E${n}`, people: [ana], rules: anyDirector, ...more }],
    });
    return cnpjNumber(n);
  };
  const verdict = async (cnpj: string, change: object = {}) =>
    (await desk.orderFor(cnpj, change)).parties[0]?.verdict;

  it('an approval applies only within its ceiling, dates, contract and powers, and the decision expires with it', async () => {
    const approval = {
      fact: 'conselho',
      upTo: '100000.00',
      until: '2099-12-31',
      contract: 'CT-1',
      powers: ['sign_credit_contract'],
    };
    const rules = [{ ...anyDirector[0], needs: ['conselho'] }];
    const cnpj = await store(600, {
      rules,
      approvals: [approval, { fact: 'conselho', until: '2020-01-01' }],
    });
    expect((await desk.orderFor(cnpj, { contractId: 'CT-1' })).parties[0]?.decision).toMatchObject({
      verdict: 'quorum',
      stableUntil: '2100-01-01T03:00:00Z',
    });
    for (const change of [
      { amountCents: 10_000_001 },
      { contractId: 'CT-2' },
      { power: 'open_account' },
      { amountCents: null },
    ])
      expect(await verdict(cnpj, { contractId: 'CT-1', ...change })).toBe('undetermined');
    await store(600, { rules, approvals: [approval, { fact: 'conselho', holds: false }] });
    expect(await verdict(cnpj, { contractId: 'CT-1' })).toBe('no_quorum');
  });

  it("follows a holding company's own mandate, and asks a reviewer if that mandate is missing or circular", async () => {
    const through = (n: number) => ({ people: [{ cnpj: cnpjNumber(n), name: 'Holding', role: 'diretor' }] });
    const cnpj = await store(601, through(602));
    expect(await verdict(cnpj)).toBe('undetermined');
    await store(602, { people: [ana, bia], rules: [{ power: '*', signers: [{ diretor: 2 }] }] });
    expect(outcomeOf(await desk.orderFor(cnpj))).toEqual(['quorum', 'ana + bia']);
    await store(602, through(601));
    expect((await desk.orderFor(cnpj)).waiting?.reason).toBe('needs_review');
  });

  it('does not let a mandatory signer sign after their term of office has ended', async () => {
    const rules = [{ power: '*', signers: [{ mandatory: [ana.cpf] }] }];
    expect(await verdict(await store(603, { people: [{ ...ana, until: '2020-01-01' }], rules }))).toBe(
      'no_quorum',
    );
  });

  it("counts a sub-delegate's orders against the delegator's limit", async () => {
    const source = { ...ana, role: 'procurador', limits: [{ per: 'year', upTo: '150000.00' }] };
    const cnpj = await store(604, { people: [source, { ...bia, delegatedBy: { cpf: ana.cpf } }] });
    expect([await verdict(cnpj), await verdict(cnpj)]).toEqual(['quorum', 'no_quorum']);
  });

  it.each([
    ['quarter', 610, `date_trunc('quarter', now(), 'America/Sao_Paulo')`],
    [
      'half_year',
      611,
      `date_trunc('year', now(), 'America/Sao_Paulo') + make_interval(months => (extract(quarter FROM now() AT TIME ZONE 'America/Sao_Paulo') > 2)::int * 6)`,
    ],
  ])('resets a %s limit at the first instant of the period', async (per, n, start) => {
    const cnpj = await store(n, { people: [{ ...ana, limits: [{ per, upTo: '150000.00' }] }] });
    // Process the mandate change now. If it reached the order after its usage was backdated, the order would
    // be charged again for today.
    await markAffectedOrders(desk.db);
    expect(await verdict(cnpj)).toBe('quorum');
    const usedAt = (shift: string) =>
      desk.db.query(
        `BEGIN; SET LOCAL timezone = 'America/Sao_Paulo'; UPDATE usos_de_limite SET em = ${start} ${shift} WHERE empresa = '${cnpj}'; COMMIT`,
      );
    await usedAt('');
    expect(await verdict(cnpj)).toBe('no_quorum');
    await usedAt("- interval '1 second'");
    expect(await verdict(cnpj)).toBe('quorum');
  });

  it('signing rules sent inside an order can name a mandatory signer and a required approval, and the decision reports the approval as missing', async () => {
    const rules = [
      {
        id: 'r',
        version: 1,
        coverage: 'complete',
        power: 'sign_receipt_term',
        alternatives: [{ id: 'a', mandatory: [ana.cpf], needs: ['ata'] }],
      },
    ];
    const declared = {
      power: 'sign_receipt_term',
      representatives: [{ document: ana.cpf, name: 'ana' }],
      signing: [{ groups: [], rules }],
    };
    expect((await desk.orderFor(cnpjNumber(620), declared)).parties[0]?.decision.reasons).toEqual([
      'facts_missing',
    ]);
  });
});
