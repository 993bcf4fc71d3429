// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type ChangingDesk,
  openChangingDesk,
  reasonsOf,
  representative,
} from '../../../test/services/builders/changing-desk.ts';
import { isDecided } from '../../../test/services/builders/desk.ts';
import { cnpjNumber } from '../../../test/services/builders/document-numbers.ts';
import { combinationsOf, ofGraveActs } from '../../../test/services/builders/mandates.ts';
import { openMemoryStore } from '../../../test/services/servers/memory-store.ts';
import type { OrderView } from '../../orders/view/view.ts';
import type { ChangeView } from '../changes/schema.ts';
import { removeExpiredMandates } from '../jobs.ts';
import type { CompanyView } from '../view/schema.ts';
import { analyseCompanies } from '../worklist/analyse-companies.ts';
import { operator, withWorkList } from '../worklist/work-list.ts';
import type { StagedDoubt } from './staged-doubts.ts';
import { storedDoubts } from './stored-doubts.ts';

let desk: ChangingDesk;
beforeAll(async () => {
  desk = await openChangingDesk();
  await desk.parts.jobs.unschedule('mandate-work-list', '');
});
afterAll(() => desk.close());

const administrators = [representative('A', 'administrador'), representative('B', 'administrador')];
const anyAdministrator = { power: '*', allow: [{ administrador: 1 }] };
const unconfirmed = { confirmedReadings: undefined };
const twoAbove = { power: '*', above: '1000.00', allow: [{ administrador: 2 }] };

const doubtsIn = async (companies: object[], ...flags: string[]): Promise<StagedDoubt[]> =>
  JSON.parse((await desk.apply({ companies }, '--json', ...flags)).stdout).doubts ?? [];

const codesOf = async (record: object): Promise<string[]> =>
  (await doubtsIn([record])).map(({ code }) => code);

const decided = async ({ orderKey }: OrderView) => desk.until(orderKey, isDecided, { as: await desk.own() });

const workOf = async (cnpj: string): Promise<string[]> => {
  const now = new Date();
  await analyseCompanies({
    db: desk.db,
    clock: () => now,
    onFailure: (_, error) => expect.unreachable(String(error)),
  });
  const { items } = await withWorkList(desk.db, { now, days: 30, reader: operator }, (list) =>
    list.page('waiting', undefined, 100),
  );
  return items.flatMap(({ company, what }) => (company?.cnpj === cnpj ? what : []));
};

const questionsOf = async ({ orderKey }: OrderView): Promise<string[]> => {
  const as = await desk.token('*', 'orders:review orders:read');
  const { body } = await desk.call<{ questions: { text: string }[] }>(
    'GET',
    `/v1/orders/${orderKey}/review`,
    { as },
  );
  return body.questions.map(({ text }) => text);
};

it('those who meet both readings sign at once, and the others wait with the sentence that every page gives', async () => {
  const record = await desk.company(administrators, [anyAdministrator, twoAbove, ofGraveActs]);
  const [doubt, another] = await doubtsIn([record]);
  expect([doubt?.code, another]).toEqual(['stricter_allow', undefined]);
  const { message = '', text = '', confirmation } = doubt ?? {};

  const { stderr } = await desk.apply({ companies: [{ ...record, name: 'Olaria' }] });
  expect(stderr.trim().split('\n')).toEqual([
    expect.stringContaining(message),
    expect.stringMatching(/^1 doubt/),
  ]);
  const as = await desk.token('*', 'mandates:read');
  const page = await desk.call<CompanyView>('GET', `/v1/mandates/companies/${record.cnpj}`, { as });
  expect(page.body.doubts).toMatchObject([{ message, text }]);
  expect(await workOf(record.cnpj)).toEqual([text]);
  const stored = await Array.fromAsync(storedDoubts(desk.db, new AbortController().signal));
  expect(stored).toMatchObject([{ cnpj: record.cnpj, doubts: [{ message }] }]);

  const [together, alone] = [await desk.orderFor(record.cnpj), await desk.orderFor(record.cnpj)];
  expect(combinationsOf(together)).toEqual(['A + B']);
  expect((await desk.sign(together, 'AB')).state).toBe('signed');
  expect((await desk.sign(alone, 'A')).state).toBe('awaiting_signatures');

  await desk.store({ ...record, confirmedReadings: [confirmation] });
  expect((await desk.read(alone)).state).toBe('signed');
  expect(await workOf(record.cnpj)).toEqual([]);

  const rules = [anyAdministrator, { ...twoAbove, above: '2000.00' }, ofGraveActs];
  expect(await codesOf({ ...record, rules, confirmedReadings: [confirmation] })).toEqual(['stricter_allow']);
});

it('a sale under general powers waits until a rule names it, and a loan does not', async () => {
  const record = await desk.company(administrators, [anyAdministrator], unconfirmed);
  expect(combinationsOf(await desk.orderFor(record.cnpj))).toEqual(['A', 'B']);
  const sale = await desk.orderFor(record.cnpj, { power: 'sell_real_estate' });
  expect(sale.waiting?.reason).toBe('needs_review');
  expect((await workOf(record.cnpj)).map((text) => text.slice(0, -1))).toEqual(await questionsOf(sale));

  await desk.store({
    ...record,
    rules: [anyAdministrator, { power: 'sell_real_estate', require: [{ administrador: 2 }] }],
  });
  expect(combinationsOf(await decided(sale))).toEqual(['A + B']);
});

it('the holders of all the capital sell without a review', async () => {
  const partners = [
    representative('A', 'sócio-administrador', { weight: 60 }),
    representative('B', 'administrador'),
    representative('C', 'sócio', { weight: 40 }),
  ];
  const { cnpj } = await desk.company(partners, [anyAdministrator], unconfirmed);
  expect(combinationsOf(await desk.orderFor(cnpj, { power: 'sell_real_estate' }))).toEqual(['A + C']);
});

it("an act of the installation's own that is also a guarantee waits like one", async () => {
  const usual = ['sell_real_estate', 'encumber_real_estate'].map((key) => ({
    key,
    name: key,
    hasAmount: true,
  }));
  await desk.apply({
    powers: [...usual, { key: 'carta_de_fianca', name: 'Carta de fiança', alsoIs: ['sign_guarantee'] }],
  });
  const { cnpj } = await desk.company(administrators, [anyAdministrator], unconfirmed);
  expect((await desk.orderFor(cnpj, { power: 'carta_de_fianca' })).waiting?.reason).toBe('needs_review');
});

const partner = (letter: string, weight: number, more: object = {}) =>
  representative(letter, 'sócio', { weight, ...more });
const byCapital = { power: '*', allow: [{ sócio: { weight: 'majority' } }] };
const director = (term: object) => [representative('A', 'administrador', term)];

it.each([
  [
    'term_still_in_force',
    anyAdministrator,
    director({ until: '2099-01-31', afterTerm: 'stays' }),
    director({ until: '2025-01-31', afterTerm: 'stays' }),
  ],
  ['term_extended', anyAdministrator, director({ until: '2025-01-31' }), director({ until: '2099-01-31' })],
  ['partner_removed', byCapital, [partner('A', 10), partner('B', 90)], [partner('A', 10)]],
])(
  '%s outlasts an unrelated change and retention, and is another doubt when the edit is repeated',
  async (code, rule, people, edited) => {
    const record = await desk.company(people, [rule, ofGraveActs]);
    const [doubt] = await doubtsIn([{ ...record, people: edited }]);
    expect(doubt?.code).toBe(code);

    const clock = () => new Date(Date.now() + 2 * 86_400_000);
    await removeExpiredMandates({ db: desk.db, store: openMemoryStore(), clock, retentionDays: 1 });

    const renamed = { ...record, people: edited, name: 'Outro Nome Ltda' };
    expect(await doubtsIn([renamed])).toMatchObject([{ code, confirmation: doubt?.confirmation }]);
    const order = await desk.orderFor(record.cnpj);
    expect(order.waiting?.reason).toBe('needs_review');
    expect(doubt?.text).toContain((await questionsOf(order)).join());

    const confirmedReadings = [doubt?.confirmation];
    await desk.store({ ...renamed, confirmedReadings });
    expect(combinationsOf(await decided(order))).toEqual(['A']);

    await desk.store({ ...record, confirmedReadings });
    expect(await codesOf({ ...renamed, confirmedReadings })).toEqual([code]);
  },
);

it('a correction, a successor, a new capital and a renewal by a new paper raise no doubt', async () => {
  const partners = await desk.company([partner('A', 10), partner('B', 90)], [byCapital, ofGraveActs]);
  const alone = { ...partners, people: [partner('A', 10)] };
  const dryRun = async (record: object) => doubtsIn([record], '--dry-run');
  const { body } = await desk.call<ChangeView>('POST', '/v1/mandates/changes', {
    as: await desk.own('mandates:read mandates:write'),
    body: { reason: 'B nunca foi sócio.', isCorrection: true, records: { companies: [alone] } },
  });

  expect(await dryRun(alone)).toMatchObject([{ code: 'partner_removed' }]);
  expect(body.records[0]?.findings).toEqual([]);
  expect(await dryRun({ ...alone, people: [partner('A', 10), partner('C', 90)] })).toEqual([]);
  const reduction = { id: 'reducao', kind: 'contrato_social', issued: '2026-01-05', capital: 10 };
  expect(await dryRun({ ...alone, instruments: [reduction] })).toEqual([]);

  const ended = await desk.company(director({ until: '2025-01-31' }), [anyAdministrator, ofGraveActs]);
  const minutes = { id: 'ata', kind: 'ata', issued: '2025-01-20' };
  expect(
    await dryRun({
      ...ended,
      instruments: [minutes],
      people: director({ until: '2099-01-31', instrument: 'ata' }),
    }),
  ).toEqual([]);
});

it('every company of a large file is examined, and a rare doubt is shown among frequent ones', async () => {
  const companies = Array.from({ length: 45 }, (_, index) => ({
    cnpj: cnpjNumber(500 + index),
    name: `Empresa ${500 + index}`,
    people: administrators,
    rules: index < 44 ? [anyAdministrator] : [anyAdministrator, twoAbove, ofGraveActs],
  }));
  const { stderr } = await desk.apply({ companies }, '--dry-run');
  expect(stderr).toMatch(/doubt: Empresa 544: rules\[1\]: this "allow"/);
  expect(stderr).toMatch(/^45 doubts: .* The first 21 are shown/m);
});

it('a prohibition for a misspelt product makes the orders of that product wait, with one message', async () => {
  const rules = [anyAdministrator, ofGraveActs, { power: '*', products: ['capital-giro'], forbid: true }];
  const record = { cnpj: cnpjNumber(600), name: 'Giro Ltda', people: administrators, rules };
  const area = { id: 'JUR01', name: 'Jurídico', notify: false };
  const { stderr } = await desk.apply({ areas: [{ ...area, product: 'capital_giro' }], companies: [record] });
  expect(stderr.match(/capital-giro/g)).toHaveLength(1);
  expect((await desk.orderFor(record.cnpj)).waiting?.reason).toBe('needs_review');
  expect(await workOf(record.cnpj)).toEqual([expect.stringContaining('capital-giro')]);

  await desk.apply({ areas: [{ ...area, product: 'capital-giro' }] });
  expect(await workOf(record.cnpj)).toEqual([]);
  await desk.apply({ areas: [area] });
});

it('an approver confirms only the doubts that they name, and only those that the change leaves', async () => {
  const record = {
    cnpj: cnpjNumber(700),
    name: 'Nova Ltda',
    people: administrators,
    rules: [anyAdministrator, twoAbove],
  };
  const [clerk, approver] = [
    await desk.own('mandates:read mandates:write'),
    await desk.token('*', 'mandates:read mandates:approve'),
  ];
  const { body: change } = await desk.call<ChangeView>('POST', '/v1/mandates/changes', {
    as: clerk,
    body: { reason: 'Contrato social.', records: { companies: [record] } },
  });
  const doubts = change.records[0]?.findings.filter(({ confirmation }) => confirmation) ?? [];
  expect(doubts.map(({ code }) => code)).toEqual(['stricter_allow', 'acts_unnamed']);

  const approve = (code: string | undefined) =>
    desk.call('POST', `/v1/mandates/changes/${change.id}/approve`, {
      as: approver,
      body: { digest: change.digest, confirmedReadings: { [record.cnpj]: [code] } },
    });
  expect((await approve('c0000000')).status).toBe(409);
  expect((await approve(doubts[0]?.confirmation)).status).toBe(200);

  expect(combinationsOf(await desk.orderFor(record.cnpj))).toEqual(['A', 'B']);
  expect((await desk.orderFor(record.cnpj, { power: 'sign_guarantee' })).waiting?.reason).toBe(
    'needs_review',
  );
});

it('a signed order is not flagged because a later paper, dated before it, raises a doubt', async () => {
  const record = await desk.company(administrators, [anyAdministrator, ofGraveActs]);
  const order = await desk.orderFor(record.cnpj);
  expect((await desk.sign(order, 'A')).state).toBe('signed');

  const instruments = [{ id: 'alteracao', kind: 'contrato_social', issued: '2026-01-05' }];
  const rules = [...record.rules, { power: '*', allow: [{ administrador: 2 }], instrument: 'alteracao' }];
  await desk.store({ ...record, instruments, rules });
  expect(combinationsOf(await desk.orderFor(record.cnpj))).toEqual(['A + B']);

  const signed = await desk.read(order);
  expect([signed.state, signed.signing?.contradictedAt, reasonsOf(signed)]).toEqual(['signed', null, [null]]);
});

it("a head office's doubts hold for its branches, until the head office confirms them", async () => {
  const head = {
    cnpj: '11444777000161',
    name: 'Matriz',
    people: administrators,
    rules: [anyAdministrator, twoAbove, ofGraveActs],
  };
  const branch = {
    cnpj: '11444777000242',
    name: 'Filial',
    people: [representative('G', 'gerente')],
    rules: [{ power: '*', upTo: '10.00', allow: [{ gerente: 1 }] }],
  };
  const doubts = await doubtsIn([head, branch]);
  expect(doubts).toMatchObject([{ cnpj: head.cnpj, code: 'stricter_allow' }]);
  expect(combinationsOf(await desk.orderFor(branch.cnpj))).toEqual(['A + B']);

  await desk.store({ ...head, confirmedReadings: [doubts[0]?.confirmation] });
  expect(combinationsOf(await desk.orderFor(branch.cnpj))).toEqual(['A', 'B']);
});

it('a departure that leaves too few for a rule draws no warning, and is a task on the work list', async () => {
  const managers = (term: object) => [
    ...administrators,
    representative('G', 'gerente'),
    representative('H', 'gerente', term),
  ];
  const record = await desk.company(managers({}), [
    anyAdministrator,
    { power: '*', allow: [{ gerente: 2 }] },
    ofGraveActs,
  ]);

  expect(
    (await desk.apply({ companies: [{ ...record, people: managers({ until: '2025-01-31' }) }] })).stderr,
  ).toBe('');
  expect(await workOf(record.cnpj)).toEqual([expect.stringMatching(/^Regra 2: com uma saída/)]);
});
