// @module-tag slow
// @module-tag extended

import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eraseFromMandates } from '../../../src/mandates/erasure/erasure.ts';
import type { Company } from '../../../src/mandates/model/schema.ts';
import type { Rulebook } from '../../../src/mandates/view/schema.ts';
import type { OrderView } from '../../../src/orders/view/view.ts';
import { confirmed } from '../../services/builders/confirmed.ts';
import { cnpjNumber } from '../../services/builders/document-numbers.ts';
import { combinationsOf, type MandatesDesk, openMandatesDesk } from '../../services/builders/mandates.ts';
import { hasPoppler, pagesOf, pdfOf } from '../../services/builders/presented.ts';
import { attorney, company, cpfOf, director, paper } from '../records.ts';
import { answerOf, orderOf, readCases } from './cases.ts';

let desk: MandatesDesk;
beforeAll(async () => {
  desk = await openMandatesDesk();
});
afterAll(() => desk.close());

const textOf = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');
const [ofClauses = '', ofAttorney = ''] =
  textOf('docs/desk/mandates.md').match(/(?<=```yaml\n).*?(?=```)/gs) ?? [];
const ofGuide = '11444777000161';

const place = (cnpj: string, label: string): Promise<OrderView> => {
  const { power, reais, furtherAct } = orderOf(label);
  const furtherActs = furtherAct && [{ power: furtherAct }];
  return desk.orderFor(cnpj, { power, furtherActs, amountCents: reais === null ? undefined : reais * 100 });
};

const answerIn = (order: OrderView): string | undefined =>
  answerOf(
    order.parties[0]?.verdict,
    combinationsOf(order).map((set) => set.split(' + ')),
  );

const expectAnswers = async (cnpj: string, expected: Record<string, string>): Promise<void> => {
  const answers = await Promise.all(
    Object.keys(expected).map(async (label) => [label, answerIn(await place(cnpj, label))]),
  );
  expect(Object.fromEntries(answers)).toEqual(expected);
};

const store = async (record: Company, n: number): Promise<string> => {
  await desk.apply({ companies: [confirmed({ ...record, cnpj: cnpjNumber(n) })] });
  return cnpjNumber(n);
};

const sign = async ({ orderKey }: OrderView, document: string): Promise<OrderView['signingState']> => {
  const request = {
    as: await desk.own(),
    body: { signatures: [{ document, signedAt: new Date().toISOString() }] },
  };
  return (await desk.call<OrderView>('POST', `/v1/orders/${orderKey}/signatures`, request)).body.signingState;
};

test('forty companies have the signers of their papers', async () => {
  const cases = readCases<{ company: Company; expected: Record<string, string> }>('companies.yaml');
  await desk.apply({ companies: cases.map((one) => confirmed(one.company)) });

  for (const { company: record, expected } of cases) await expectAnswers(record.cnpj, expected);
}, 180_000);

test.each([
  ["the guide's clauses", ofClauses, ofGuide, { 'aval 1000': 'H+R', aval: 'H+O+R', ccb: '?' }],
  ["the guide's attorney", ofAttorney, ofGuide, { account: 'H+O|T', loan: 'H+O|H+T|O+T' }],
  [
    'padaria.yaml',
    textOf('examples/mandates/padaria.yaml'),
    '11222333000181',
    { loan: 'H|O', ccb: 'H+O|H+R|O+R' },
  ],
  [
    'holding.yaml',
    textOf('examples/mandates/holding.yaml'),
    '11222442000107',
    { loan: 'S|T', ccb: 'S', sale: 'M+P+S' },
  ],
])('%s: the preview has no warning, and the signers are as described', async (_, file, cnpj, expected) => {
  const companies = file.slice(file.indexOf('companies:'));
  const { stdout, stderr } = await desk.apply(companies, '--dry-run');
  expect(stdout + stderr).not.toMatch(/doubt|warning|error/);

  await desk.apply(companies);
  await expectAnswers(cnpj, expected);
});

test("a partner's consent is explained, and completes the order", async () => {
  await desk.apply(ofClauses);
  const order = await place(ofGuide, 'aval 1000');
  const demand = /exige, entre os signatários, tod[oa]s .*?sócio.*?salvo \S+ autorização dos sócios/;
  expect(order.parties[0]?.explanation).toMatch(demand);
  expect(order.parties[0]?.presentation?.rule).not.toContain('isoladamente');
  expect(order.parties[0]?.presentation?.rule).toMatch(/^Uma cláusula exige.*regra geral, que pede/);
  if (hasPoppler)
    expect(
      pagesOf(await pdfOf(desk, order.orderKey, await desk.own()))
        .join(' ')
        .replaceAll(/\s+/g, ' '),
    ).toMatch(demand);

  const as = await desk.token('*', 'mandates:read');
  const { body } = await desk.call<{ rulebook: Rulebook }>('GET', `/v1/mandates/companies/${ofGuide}`, {
    as,
  });
  expect(body.rulebook.restrictions.map(({ text }) => text)).toContainEqual(expect.stringMatching(demand));

  expect(await sign(order, '90000030325')).not.toBe('signed');
  expect(await sign(order, '90000030163')).toBe('signed');
});

test('a signature keeps counting when the rules are rewritten with allow', async () => {
  const partners = ['A', 'B'].map((name) => director(name, { role: 'sócio-administrador' }));
  const cnpj = await store(company(partners, [{ power: '*', signers: [{ 'sócio-administrador': 2 }] }]), 2);
  const order = await place(cnpj, 'loan');
  await sign(order, cpfOf('A'));

  await store(company(partners, [{ power: '*', allow: [{ administrador: 2 }] }]), 2);
  expect(await sign(order, cpfOf('B'))).toBe('signed');
});

test('erasure keeps a person whom a require names, and erasing a grantor gives the attorney nothing', async () => {
  const left = { until: '2020-12-31' };
  const record = company(
    [director('A'), director('B'), director('X', left), director('Y', left), attorney('P', 'p')],
    [
      { power: '*', allow: [{ diretor: 2 }], delegable: true },
      { power: 'sign_guarantee', require: [{ mandatory: [cpfOf('Y')] }] },
    ],
    paper('p', {
      issued: '2020-01-01',
      grantedBy: [cpfOf('X')],
      grantorsConfirmed: true,
      powers: ['open_account'],
    }),
  );
  const cnpj = await store(record, 3);
  const erase = (name: string) =>
    eraseFromMandates(desk.db, cpfOf(name), {
      by: 'test',
      at: new Date(),
      reference: 'r',
      dryRun: false,
      isHeld: false,
    });

  expect((await erase('Y')).kept).toEqual([{ record: cnpj, ground: 'named_by_others' }]);
  expect((await erase('X')).kept).toEqual([]);
  await expectAnswers(cnpj, { account: 'A+B' });
});

test('the answer to who signs cites the clauses that apply, and the procuração of an attorney who signs', async () => {
  const record = company(
    [director('A'), director('B'), attorney('P', 'p')],
    [
      { power: '*', allow: [{ diretor: 1 }], delegable: true, clause: '6ª' },
      { power: '*', above: '100.00', require: [{ diretor: 2 }], clause: '7ª' },
      { power: 'sign_guarantee', forbid: true, clause: 'art. 8' },
    ],
    paper('p', { issued: '2020-01-01', grantedBy: [cpfOf('A')], powers: ['sign_credit_contract'] }),
  );
  const path = `/v1/mandates/companies/${await store(record, 4)}/signers`;
  const as = await desk.token('*', 'mandates:read');
  const sources = async (query: string) =>
    (await desk.call<{ sources: string[] }>('GET', `${path}?power=${query}`, { as })).body.sources;

  expect(await sources('sign_credit_contract&amountCents=1')).toEqual([
    'cláusula 6ª',
    'Procuração de 01/01/2020',
  ]);
  expect(await sources('sign_credit_contract')).toEqual(['cláusula 6ª', 'cláusula 7ª']);
  expect(await sources('sign_guarantee')).toEqual(['art. 8']);
});

test('the answer for a secured loan lists no combination that needs more than another', async () => {
  const record = company(
    ['A', 'B'].map((name) => director(name)),
    [
      { power: '*', allow: [{ mandatory: [cpfOf('A')] }] },
      { power: '*', allow: [{ mandatory: [cpfOf('B')] }], needs: ['ausência'] },
      { power: '*', forbid: true, unless: ['ata'] },
    ],
  );
  const path = `/v1/mandates/companies/${await store(record, 5)}/signers?power=sign_credit_contract&collateral=real_estate`;
  const { body } = await desk.call('GET', path, { as: await desk.token('*', 'mandates:read') });

  expect(body).toMatchObject({
    subjectTo: [{ combinations: [[director('A').name]] }, { combinations: [[director('B').name]] }],
  });
});
