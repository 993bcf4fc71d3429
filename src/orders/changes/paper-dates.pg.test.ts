// @module-tag slow
// @module-tag extended
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  type ChangingDesk,
  cpfOfLetter,
  openChangingDesk,
  reasonsOf,
  representative,
} from '../../../test/services/builders/changing-desk.ts';
import type { ChangeView } from '../../mandates/changes/schema.ts';
import type { CompanyView } from '../../mandates/view/schema.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import type { OrderView } from '../view/view.ts';

let desk: ChangingDesk;
beforeAll(async () => {
  desk = await openChangingDesk({
    PARTNERS_URL: undefined,
    MANDATES_SERVE: 'parameters,domains,powers,people,registry',
  });
  await desk.apply({ areas: [{ id: 'JUR01', name: 'Jurídico', notify: false }] });
});
afterAll(() => desk.close());

const daysAgo = (days: number): string => dayInBrazil(new Date(Date.now() - days * 86_400_000));

const administrators = (instrument: string, signers: number) => ({
  people: [...'AB'].map((letter) => representative(letter, 'administrador', { instrument })),
  rules: [{ id: 'geral', power: '*', signers: [{ administrador: signers }], instrument }],
});
const contract = { id: 'e', kind: 'contrato_social', issued: daysAgo(900) };

const newCompany = (signers = 1) => {
  const { people, rules } = administrators('e', signers);
  return desk.company(people, rules, { instruments: [contract] });
};

/** P may borrow alone under a procuração with these terms. */
const withAttorney = <Record extends { people: object[]; rules: object[] }>(
  company: Record,
  terms: object,
  entry = {},
) => ({
  ...company,
  instruments: [contract, { id: 'p', kind: 'procuracao', ...terms }],
  people: [
    ...administrators('e', 1).people,
    representative('P', 'procurador', { instrument: 'p', ...entry }),
  ],
  rules: [
    ...administrators('e', 1).rules,
    { power: 'sign_credit_contract', signers: [{ procurador: 1 }], instrument: 'p' },
  ],
});

const newAttorney = (terms: object, entry = {}) => {
  const { people, rules, instruments } = withAttorney({ people: [], rules: [] }, terms, entry);
  return desk.company(people, rules, { instruments });
};

const signOnPaper = async (order: OrderView, letter: string, days: number, more = {}): Promise<OrderView> => {
  const signatures = [{ document: cpfOfLetter(letter), signedOn: daysAgo(days), ...more }];
  return (await desk.post(order, 'signatures', { signatures })).body;
};

const isContradicted = async (order: OrderView): Promise<boolean> => (await desk.read(order)).contradicted;

describe("the papers' dates", () => {
  it("a signature does not count before the procuração or ata of a company's first record was issued", async () => {
    const attorney = await newAttorney({ issued: daysAgo(10) });
    const { people, rules } = administrators('e', 1);
    const elected = await desk.company(
      [...people, representative('C', 'administrador', { instrument: 'ata' })],
      rules,
      {
        instruments: [contract, { id: 'ata', kind: 'ata', issued: daysAgo(10) }],
      },
    );

    for (const [{ cnpj }, letter] of [
      [attorney, 'P'],
      [elected, 'C'],
    ] as const) {
      const order = await desk.orderFor(cnpj);
      expect(reasonsOf(await signOnPaper(order, letter, 40))).toEqual(['no_power']);
      expect((await signOnPaper(order, letter, 10)).state).toBe('signed');
    }
  });

  it.each<[string, (issued: string) => object]>([
    [
      'in place of the old one',
      (issued) => ({ instruments: [{ ...contract, id: 'alt', issued }], ...administrators('alt', 2) }),
    ],
    ['under the old id', (issued) => ({ instruments: [{ ...contract, issued }], ...administrators('e', 2) })],
    [
      'with `replaces`',
      (issued) => ({
        instruments: [contract, { ...contract, id: 'alt', issued, replaces: ['e'] }],
        ...administrators('alt', 2),
      }),
    ],
    [
      'as a partial amendment',
      (issued) => ({
        instruments: [contract, { id: 'alt', kind: 'outro', issued, replacesRules: ['geral'] }],
        rules: [
          ...administrators('e', 1).rules,
          { power: '*', signers: [{ administrador: 2 }], instrument: 'alt' },
        ],
      }),
    ],
  ])('a contract entered %s ends the old rule the day before its date', async (_, amended) => {
    const company = await newCompany();
    const [before, after, open] = [
      await desk.orderFor(company.cnpj),
      await desk.orderFor(company.cnpj),
      await desk.orderFor(company.cnpj),
    ];
    await signOnPaper(before, 'A', 31);
    await desk.sign(after, 'A');
    const signedAt = new Date();

    await desk.store({ ...company, ...amended(daysAgo(30)) });
    expect([await isContradicted(before), await isContradicted(after)]).toEqual([false, true]);
    expect((await desk.sign(open, 'A', signedAt)).state).toBe('awaiting_signatures');

    await desk.store(company);
    expect(await isContradicted(after)).toBe(false);
  });

  it('filing old entries under by-laws with a later date contradicts nothing', async () => {
    const company = await desk.company(
      [representative('A', 'administrador')],
      [{ power: '*', signers: [{ administrador: 1 }] }],
    );
    const order = await desk.orderFor(company.cnpj);
    await signOnPaper(order, 'A', 20);

    const filed = (entries: object[]) => entries.map((entry) => ({ ...entry, instrument: 'e' }));
    await desk.store({
      ...company,
      instruments: [{ ...contract, issued: daysAgo(5) }],
      people: filed(company.people),
      rules: filed(company.rules),
    });
    expect(await isContradicted(order)).toBe(false);
  });

  it('a renewal under the same id does not cover the days between the two papers', async () => {
    const company = await newAttorney({ issued: daysAgo(400), until: daysAgo(30) });
    const order = await desk.orderFor(company.cnpj);
    expect(reasonsOf(await signOnPaper(order, 'P', 20))).toEqual(['no_power']);

    await desk.store(withAttorney(company, { issued: daysAgo(0), until: daysAgo(-365) }));
    expect(reasonsOf(await desk.read(order))).toEqual(['no_power']);
    expect((await desk.sign(order, 'P')).state).toBe('signed');
  });

  it('a new contract that is older than a revocation on record does not undo it', async () => {
    const company = await newCompany();
    const revokedAt = new Date(Date.now() - 86_400_000).toISOString();
    await desk.store({ ...company, people: company.people.with(0, { ...company.people[0], revokedAt }) });
    const order = await desk.orderFor(company.cnpj);
    await desk.sign(order, 'A');

    await desk.store({
      ...company,
      instruments: [{ ...contract, id: 'alt', issued: daysAgo(30) }],
      ...administrators('alt', 1),
    });
    expect(reasonsOf(await desk.read(order))).toEqual(['no_power']);
  });

  it('the preview warns about an older rule that admits fewer signers, until the amendment replaces it', async () => {
    const company = await newCompany();
    const as = await desk.token('*', 'mandates:write');
    const warned = async (more: object) => {
      const instruments = [contract, { id: 'alt', kind: 'outro', issued: daysAgo(3), ...more }];
      const rules = [...company.rules, { power: '*', signers: [{ administrador: 2 }], instrument: 'alt' }];
      const body = { records: { companies: [{ ...company, instruments, rules }] } };
      const { records } = (await desk.call<ChangeView>('POST', '/v1/mandates/changes/preview', { as, body }))
        .body;
      return records[0]?.findings
        .filter(({ code }) => code === 'older_rule_remains')
        .map(({ field }) => field);
    };

    expect([await warned({}), await warned({ replacesRules: ['geral'] })]).toEqual([['rules[0]'], []]);
  });
});

describe('clocks', () => {
  it('a version that is dated before its commit does not contradict an order that was signed meanwhile', async () => {
    const company = await newCompany();
    const order = await desk.orderFor(company.cnpj);
    const importBegan = new Date();
    await desk.sign(order, 'A');

    await desk.store({ ...company, ...administrators('e', 2) });
    await desk.db.query('UPDATE versoes_mandato SET vigente_desde = $2 WHERE chave = $1 AND versao = 2', [
      company.cnpj,
      importBegan,
    ]);
    await desk.db.query('INSERT INTO mudancas_a_propagar (documento) VALUES ($1)', [company.cnpj]);
    await desk.settle();
    expect(await isContradicted(order)).toBe(false);
  });

  it("a signature at the instant of a revocation does not count, though Lastro's clock is slightly behind", async () => {
    const company = await newAttorney({});
    const order = await desk.orderFor(company.cnpj);
    const revokedAt = new Date(Date.now() + 900);

    await desk.store(withAttorney(company, { revokedAt: revokedAt.toISOString() }));
    expect(reasonsOf(await desk.sign(order, 'P', revokedAt))).toEqual(['no_power']);
  });
});

describe('the parties that a person signs for', () => {
  const guaranteed = async () => {
    const [{ cnpj }, cpf] = [await newCompany(), cpfOfLetter('A')];
    await desk.apply({ people: [{ cpf, name: 'A', born: '1970-01-01', maritalStatus: 'single' }] });
    await desk.settle();
    return {
      cnpj,
      cpf,
      order: await desk.orderFor(cnpj, { guarantors: [{ type: 'person', document: cpf }] }),
    };
  };

  it.each([3, 1])(
    'the aval is missing until its own signature, of %i days ago, is reported',
    async (days) => {
      const { cnpj, cpf, order } = await guaranteed();

      const partial = await signOnPaper(order, 'A', 3, { parties: [cnpj] });
      expect(partial.signing).toMatchObject({
        signatures: [{ counts: true, parties: [cnpj] }],
        missing: [{ party: 1 }],
      });
      expect((await signOnPaper(order, 'A', days, { parties: [cpf] })).state).toBe('signed');
    },
  );

  it('a report without parties counts for all, and one that names a stranger is refused', async () => {
    const { order } = await guaranteed();

    expect(await signOnPaper(order, 'A', 3, { parties: [cpfOfLetter('B')] })).toMatchObject({
      violations: [{ pointer: '/signatures/0/parties/0' }],
    });
    expect((await signOnPaper(order, 'A', 3)).state).toBe('signed');
  });
});

describe('a correction', () => {
  const scopes = 'mandates:read mandates:write mandates:approve orders:read';
  const [author, approver] = ['JUR01', '*'];
  const tokenOf = async (area: string, scope = scopes): Promise<string> =>
    area === author ? desk.own(scope) : desk.token(area, scope);

  const propose = async (company: object, isCorrection = true) => {
    const body = { records: { companies: [company] }, reason: 'Erro de digitação.', isCorrection };
    return (await desk.call<ChangeView>('POST', '/v1/mandates/changes', { as: await tokenOf(author), body }))
      .body;
  };
  const approve = async ({ id, digest }: ChangeView, area = approver): Promise<number> => {
    const as = await tokenOf(area);
    const { status } = await desk.call('POST', `/v1/mandates/changes/${id}/approve`, {
      as,
      body: { digest },
    });
    await desk.settle();
    return status;
  };
  const read = async <View>(path: string, scope?: string): Promise<View> =>
    (await desk.call<View>('GET', `/v1/mandates/${path}`, { as: await tokenOf(approver, scope) })).body;

  it('flags the signed orders that it contradicts, and leaves their certificates and the history as they were', async () => {
    const company = await newCompany();
    await desk.db.query(
      "UPDATE versoes_mandato SET vigente_desde = now() - interval '9 days' WHERE chave = $1",
      [company.cnpj],
    );
    const signed = await desk.sign(await desk.orderFor(company.cnpj), 'A');

    const change = await propose({ ...company, ...administrators('e', 2) });
    expect(change).toMatchObject({
      isCorrection: true,
      correctedOrders: { items: [{ orderKey: signed.orderKey, effect: 'contradicted' }] },
    });
    expect([await approve(change, author), await approve(change)]).toEqual([403, 200]);
    expect(await desk.read(signed)).toMatchObject({
      state: 'signed',
      contradicted: true,
      certificate: signed.certificate,
    });

    const view = (query: string) => read<CompanyView>(`companies/${company.cnpj}${query}`);
    const signersOn = async (days: number, reading: string) =>
      (await view(`?day=${daysAgo(days)}&reading=${reading}`)).signing.find(({ power }) => power === null)
        ?.combinations;
    expect(await signersOn(5, 'stored')).toEqual([['A'], ['B']]);
    expect([await signersOn(5, 'known'), await signersOn(800, 'known')]).toEqual([
      [['A', 'B']],
      [['A', 'B']],
    ]);
    expect((await view('')).history.map(({ isCorrection }) => isCorrection)).toEqual([true, false]);
  });

  it('makes an earlier signature count only in orders that the approver was shown', async () => {
    const company = await newAttorney({ issued: daysAgo(50), upTo: '1.00' });
    const [first, second] = [await desk.orderFor(company.cnpj), await desk.orderFor(company.cnpj)];
    expect(reasonsOf(await desk.sign(first, 'P'))).toEqual(['no_power']);

    const change = await propose(withAttorney(company, { issued: daysAgo(50), upTo: '9000000.00' }));
    expect(change.correctedOrders.items).toMatchObject([{ orderKey: first.orderKey, effect: 'completed' }]);
    await desk.sign(second, 'P');
    expect(await approve(change)).toBe(409);

    const seen = await read<ChangeView>(`changes/${change.id}`, 'mandates:read');
    expect(seen.correctedOrders).toEqual({ total: 2, items: [], isWhole: true });
    expect(await approve(seen)).toBe(200);
    expect([(await desk.read(first)).state, (await desk.read(second)).state]).toEqual(['signed', 'signed']);
  });

  it('is not the only change whose approver sees the orders concerned', async () => {
    const company = await newAttorney({ issued: daysAgo(50) });
    const signed = await desk.sign(await desk.orderFor(company.cnpj), 'P');
    const open = await desk.orderFor(company.cnpj);
    const revoking = (hours: number) => {
      const revokedAt = new Date(Date.now() + hours * 3_600_000).toISOString();
      return propose(withAttorney(company, { issued: daysAgo(50), revokedAt }), false);
    };
    expect((await revoking(24)).affectedOrders).toEqual({ total: 0, items: [], isWhole: true });

    const change = await revoking(-24);
    expect(change.affectedOrders?.items).toMatchObject([
      { orderKey: open.orderKey, effect: 'other_signers' },
      { orderKey: signed.orderKey, effect: 'contradicted' },
    ]);
    expect((await read<ChangeView>(`changes/${change.id}`, 'mandates:read')).affectedOrders).toMatchObject({
      total: 2,
      items: [],
    });
    expect([change.correctedOrders.total, await approve(change)]).toEqual([0, 200]);
    expect((await desk.read(signed)).contradicted).toBe(true);
  });

  it('a revocation concerns an order that the attorney could sign only after a review', async () => {
    const [terms, entry] = [{ issued: daysAgo(50) }, { reservations: ['Somente crédito rural'] }];
    const company = await newAttorney(terms, entry);
    const { orderKey } = await desk.orderFor(company.cnpj);

    const revokedAt = new Date(Date.now() - 60_000).toISOString();
    const change = await propose(withAttorney(company, { ...terms, revokedAt }, entry), false);
    expect(change.affectedOrders?.items).toMatchObject([{ orderKey, effect: 'other_signers' }]);
  });

  it('the same edit as a new fact changes nothing for earlier signatures', async () => {
    const company = await newAttorney({ issued: daysAgo(50), upTo: '1.00' });
    const order = await desk.sign(await desk.orderFor(company.cnpj), 'P');

    const change = await propose(withAttorney(company, { issued: daysAgo(50), upTo: '9000000.00' }), false);
    expect(change.affectedOrders?.items).toMatchObject([{ effect: 'other_signers' }]);
    await approve(change);
    expect(reasonsOf(await desk.read(order))).toEqual(['no_power']);
  });

  it('does not undo a revocation that was on record at the time of a signature', async () => {
    const company = await newAttorney({
      issued: daysAgo(50),
      revokedAt: new Date(Date.now() - 60_000).toISOString(),
    });
    const order = await desk.sign(await desk.orderFor(company.cnpj), 'P');

    const change = await propose(withAttorney(company, { issued: daysAgo(40) }));
    expect([change.correctedOrders.total, await approve(change)]).toEqual([0, 200]);
    expect(reasonsOf(await desk.read(order))).toEqual(['no_power']);
  });

  it('is refused for a company that is not stored', async () => {
    expect(await propose({ cnpj: '11222333000181', name: 'Nova' })).toMatchObject({
      violations: [{ pointer: '/isCorrection' }],
    });
  });
});
