// @module-tag slow
// @module-tag extended

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { withActsConfirmed } from '../../test/services/builders/confirmed.ts';
import { cnpjNumber } from '../../test/services/builders/document-numbers.ts';
import {
  combinationsOf,
  type MandatesDesk,
  openMandatesDesk,
} from '../../test/services/builders/mandates.ts';
import {
  asGuarantor,
  attorney,
  board,
  borrower,
  branchOf,
  cases,
  companies,
  company,
  cpf,
  day,
  delegate,
  delegateSigns,
  directors,
  ended,
  firm,
  forbidsGuarantees,
  large,
  limitedByTemplate,
  monthly,
  noAmount,
  of,
  one,
  partner,
  reais,
  refusal,
  refused,
  two,
  withClause,
} from '../../test/services/suites/mandate-cases.ts';
import type { OrderView } from '../orders/view/view.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { findWarnings } from './conversion/stored-warnings.ts';
import { activate, rowOf } from './store/records.ts';

const limited = company(of('procurador', 'P', monthly), [attorney]);
const subsidiary = company([firm(limited, 'sócia')], [partner]);
const limitedLater = company([...of('procurador', 'P'), ...delegate()], [attorney, delegateSigns]);
const idle = company([...of('diretor', 'A'), ...of('procurador', 'P', monthly)], [one, attorney]);
const twoRoles = company([...of('diretor', 'AP'), ...of('procurador', 'P', monthly)], [two, attorney]);
const onlyExpired = company(of('diretor', 'A', ended), [one]);
const onlyFormer = company(of('diretor', 'A', { until: '2015-01-31' }), [one]);
const withFormer = company(
  [
    ...of('diretor', 'A'),
    ...of('diretor', 'B', ended),
    ...of('diretor', 'P', { until: '2015-01-31' }),
    ...delegate(),
  ],
  [one],
);

let desk: MandatesDesk;
let warnings: string;
beforeAll(async () => {
  desk = await openMandatesDesk();
  const people = [
    { cpf: cpf('Y'), name: 'Y', born: '1950-01-01', capacity: 'represented' },
    { cpf: cpf('M'), name: 'M', born: day(-5_000) },
  ];
  const powers = [{ key: 'sell_asset', name: 'Vender bens', hasAmount: true }];
  const applied = await desk.apply({ companies: companies.map(withActsConfirmed), people, powers });
  expect(applied.stdout, applied.stderr).toContain(`companies: ${companies.length} new`);
  warnings = applied.stderr;
});
afterAll(() => desk.close());

const outcomeOf = (order: OrderView): string =>
  order.verdict === 'quorum'
    ? combinationsOf(order, order.parties.length - 1)
        .join(' ')
        .replaceAll(' + ', '')
    : (order.failureReason ?? (order.waiting?.reason === 'needs_review' ? 'review' : 'undecided'));
const place = (cnpj: string, change: object = {}) => desk.orderFor(cnpj, { ...reais(100), ...change });
const outcome = async (cnpj: string, change: object = {}) => outcomeOf(await place(cnpj, change));
const post = async (path: string, body: object, scope?: string) =>
  desk.call('POST', `/v1/orders${path}`, { body, as: await desk.own(scope) });

describe('the verdict of a stored mandate', () => {
  it.concurrent.for(cases)(
    'an order decided from a stored mandate gets the expected signers, failure reason or review: %s',
    async ([, cnpj, order, expected], { expect }) => {
      expect(await outcome(cnpj, order)).toBe(expected);
    },
  );
});

describe('a free-text clause next to a general rule', () => {
  it.each([
    [{ outcome: 'does_not_apply' }, 'A B'],
    [{ outcome: 'applies', alternatives: [{ id: 'a', requires: [{ group: 'diretor', min: 2 }] }] }, 'AB'],
  ])(
    'one review answer on whether a free-text signing clause applies is enough to reach quorum, with the matching signers: %j',
    async (answer, expected) => {
      const { orderKey } = await place(withClause);
      const settlements = [{ kind: 'rule', party: 0, rule: 'regra-2', ...answer }];
      await post(
        `/${orderKey}/review`,
        { reason: 'Cláusula lida.', evidence: 'Contrato social', settlements },
        'orders:review orders:read',
      );
      const decided = await desk.until(orderKey, ({ verdict }) => verdict === 'quorum', {
        as: await desk.own(),
      });
      expect(outcomeOf(decided)).toBe(expected);
    },
  );
});

describe('a limit per period', () => {
  it('shares a period limit with subsidiaries and branches', async () => {
    expect(await outcome(subsidiary, reais(60))).toBe('P');
    expect(await outcome(branchOf(limited), reais(30))).toBe('P');
    expect((await place(subsidiary, reais(10.01))).verdict).toBe('no_quorum');
    expect(await outcome(limited, reais(10.01))).toBe('all_reserved');
    expect(await outcome(limited, reais(10))).toBe('P');
  });

  it("shares a template's period limit with the attorney's sub-delegate", async () => {
    expect(await outcome(limitedByTemplate, { signers: [cpf('S')] })).toBe('P S');
    expect(await outcome(limitedByTemplate, reais(50.01))).toBe('no_grouping');
  });

  it('counts orders placed before the period limit was added to the mandate, except withdrawn orders', async () => {
    await place(limitedLater, reais(30));
    await place(limitedLater, { ...reais(30), signers: [cpf('S')] });
    await post(`/${(await place(limitedLater)).orderKey}/withdraw`, { reason: 'Cliente desistiu.' });
    const stored = companies.find(({ cnpj }) => cnpj === limitedLater);
    await desk.apply({
      companies: [{ ...stored, people: [...of('procurador', 'P', monthly), ...delegate()] }],
    });
    expect(await outcome(limitedLater, reais(40.01))).toBe('no_grouping');
    expect(await outcome(limitedLater, reais(40))).toBe('P S');
  });

  it("an order counts against a person's period limit if that person signs it, but not if others complete it", async () => {
    const sign = async (letter: string) => {
      const order = await place(idle);
      const signatures = [{ document: cpf(letter), signedAt: new Date().toISOString() }];
      expect((await post(`/${order.orderKey}/signatures`, { signatures })).body.signingState).toBe('signed');
      return outcomeOf(order);
    };
    expect([await sign('A'), await sign('P'), await sign('A')]).toEqual(['A P', 'A P', 'A']);
  });

  it("does not count an order against one role's period limit if the person signs under another role", async () => {
    expect(await outcome(twoRoles, large)).toBe('AP');
    expect(await outcome(twoRoles)).toBe('P');
  });
});

describe('order details from stored mandates', () => {
  it('marks people whose term of office ended as not enabled, and omits those who left long ago', async () => {
    const { parties, orderKey } = await place(withFormer);
    expect(parties[0]?.people.map(({ name, enabled }) => [name, enabled]).sort()).toEqual([
      ['A', true],
      ['B', false],
    ]);
    const { rows } = await desk.db.query('SELECT corpo FROM evidencias WHERE envelope_id = $1', [orderKey]);
    expect(JSON.stringify(rows)).toContain(cpf('A'));
    expect(JSON.stringify(rows)).not.toContain(cpf('P'));
  });

  it.each([onlyExpired, onlyFormer])(
    "says that the only director's term has ended, however long ago",
    async (cnpj) => {
      expect(await place(cnpj)).toMatchObject({
        failureReason: 'all_reserved',
        parties: [{ people: [{ name: 'A' }] }],
        presentation: { headline: expect.stringContaining('mandato') },
      });
    },
  );

  it('reports a company that is not stored as unknown', async () => {
    expect(await place(cnpjNumber(999))).toMatchObject({
      failureReason: 'no_representatives',
      presentation: { headline: 'A empresa não está cadastrada' },
    });
  });

  it('an order whose required corporate approval was refused reports the refusal and suggests no signers', async () => {
    const alone = company(directors, [board], refusal);
    await desk.apply({ companies: companies.slice(-1) });
    for (const cnpj of [alone, refused]) {
      const { headline, details } = (await place(cnpj, large)).presentation;
      expect(headline).toMatch(/exige conselho.*, e consta que isso foi negado$/);
      expect(details.join(' ')).not.toMatch(/podem? assinar/);
    }
  });
});

describe('the settings of a bank department (area)', () => {
  const area = { id: 'JUR01', name: 'Jurídico', notify: false };
  afterAll(() => desk.apply({ areas: [area] }));

  it("checks a guarantor against the power named in the department's guarantorPower setting", async () => {
    await desk.apply({ areas: [{ ...area, guarantorPower: 'sell_asset' }] });
    expect(await outcome(borrower, asGuarantor(forbidsGuarantees))).toBe('G');
    await expect(desk.apply({ areas: [{ ...area, guarantorPower: 'typo' }] })).rejects.toThrow(
      'guarantorPower',
    );
  });

  it('sends an order to review, and names the guarantorPower setting, if that setting is not a power in the reference data', async () => {
    // Stores the area's settings directly, bypassing validation. An unknown power can really occur there,
    // because power keys are not validated when a partner system defines them.
    const entry = { kind: 'areas' as const, content: { ...area, guarantorPower: 'avalizar' } };
    const change = {
      id: 'chg_1',
      at: new Date(),
      author: 'test',
      approver: null,
      reason: null,
      document: null,
    };
    await transaction(desk.db, (tx) => activate(tx, { rows: [rowOf(entry)] }, change));
    const order = await place(borrower, asGuarantor(withFormer));
    expect(outcomeOf(order)).toBe('review');
    expect(order.presentation.headline).toContain('guarantorPower');
  });

  it("does not let a loan without an amount bypass the department's maximum amount", async () => {
    await desk.apply({ areas: [{ ...area, maxAmount: '1000.00' }] });
    const order = {
      areaId: 'JUR01',
      platform: 'mobile',
      signatureMethod: 'digital',
      ...noAmount,
      requester: { type: 'company', document: borrower },
    };
    expect((await post('/simulate', { ...order, power: 'sign_credit_contract' })).status).toBe(422);
    expect((await post('/simulate', { ...order, power: 'open_account' })).status).toBe(200);
  });
});

describe('"all" and "majority" requirements', () => {
  const signersOf = async (cnpj: string) => combinationsOf(await desk.orderFor(cnpj));
  const withQuotas = (role: string, letter: string, weight: number): string =>
    company(
      [
        ...of(role, letter, { weight }),
        ...of('sócio', 'B', { weight: 20 }),
        ...of('sócia', 'C', { weight: 10 }),
      ],
      [{ power: '*', signers: [{ sócio: { weight: 'majority' } }] }],
    );

  it.each([
    ['includes quotas held in another role', withQuotas('sócio-administrador', 'A', 25), ['B + C']],
    ['is out of reach if another role holds most of them', withQuotas('cotista', 'A', 70), []],
    ["counts a partner's quotas once", withQuotas('diretor', 'B', 20), ['B']],
  ])(
    'a signing rule that requires shareholders with a majority of the capital %s',
    async (_, cnpj, expected) => {
      expect(await signersOf(cnpj)).toEqual(expected);
    },
  );

  for (const [role, other] of [
    ['1º secretário', '1ª secretária'],
    ['sócio administrador', 'sócia–administradora'],
    ['diretor', 'diretor/es'],
  ]) {
    const cnpj = company(
      [...of(role, 'A'), ...of(other, 'B')],
      [{ power: '*', signers: [{ [role]: 'all' }] }],
    );
    it(`a requirement for all holders of the role ${role} includes people whose role is spelled ${other}`, async () => {
      expect(await signersOf(cnpj)).toEqual(['A + B']);
    });
  }
});

describe('warnings', () => {
  it('lists the stored companies that have warnings, for the doctor command', async () => {
    const { companies: found } = await findWarnings(desk.db, new Date());
    expect(found).toContainEqual({
      cnpj: withClause,
      name: `Empresa ${withClause}`,
      codes: ['clause_binds'],
    });
    expect(found.map(({ cnpj }) => cnpj)).not.toContain(borrower);
    expect(found.map(({ cnpj }) => cnpj)).not.toContain(refused);
  });

  it.each([
    `this clause sends orders of Empresa ${withClause} to review`,
    'names the role "Diretora"; it counts as "diretor" only for "all" and "majority"',
    'has no current holder',
  ])('applying a mandates file warns about a doubtful signing rule or role: %s', (text) =>
    expect(warnings).toContain(text),
  );
});
