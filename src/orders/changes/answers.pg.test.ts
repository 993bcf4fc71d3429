// @module-tag slow
// @module-tag extended
import { afterAll, beforeAll, expect, it } from 'vitest';
import { mintToken } from '../../../sandbox/token.ts';
import {
  type ChangingDesk,
  cpfOfLetter,
  openChangingDesk,
  representative,
} from '../../../test/services/builders/changing-desk.ts';
import { eventually } from '../../../test/services/builders/desk.ts';
import { combinationsOf } from '../../../test/services/builders/mandates.ts';
import type { OrderView } from '../view/view.ts';

const scope = 'orders:read orders:write orders:review mandates:write';
let desk: ChangingDesk;
let [first, second] = ['', ''];
beforeAll(async () => {
  desk = await openChangingDesk();
  first = await desk.own(scope);
  second = (await mintToken({ issuer: desk.sandbox.issuer, area: '*', scope })).token;
});
afterAll(() => desk.close());

const directors = [representative('A', 'diretor'), representative('B', 'diretor')];
const alone = { power: '*', signers: [{ diretor: 1 }] };
const keep = { until: new Date(Date.now() + 30 * 86_400_000).toISOString().slice(0, 10) };
const grounds = { reason: 'Conferido na ata.', evidence: 'Ata 1' };
const board = (outcome: string) => ({ kind: 'fact', party: 0, fact: 'conselho', outcome });

const review = async (order: OrderView, as: string, settlement: object, more: object) => {
  const response = await desk.post(order, 'review', { ...grounds, settlements: [settlement], ...more }, as);
  expect(response.status).toBe(202);
  await desk.until(order.orderKey, ({ waiting }) => waiting === null, { as });
  await desk.settle();
};

const verdictFor = async (as: string, cnpj: string, amountCents: number) => {
  const act = { platform: 'mobile', signatureMethod: 'digital', power: 'sign_credit_contract', amountCents };
  const request = { areaId: 'JUR01', ...act, requester: { type: 'company', document: cnpj } };
  const { orderKey } = await desk.place(request, { as });
  return (await desk.until(orderKey, ({ verdict }) => verdict !== null, { as })).verdict;
};

it('a person who approved extending a stored review answer to larger amounts cannot use that extension for their own orders', async () => {
  const { cnpj } = await desk.company(directors, [{ ...alone, needs: ['conselho'] }]);
  const reviewed = await desk.orderFor(cnpj, { amountCents: 100 });
  await review(reviewed, first, board('holds'), { keep: { ...keep, upToCents: 900_000 } });
  const open = await desk.call<{ items: { reviewId: string }[] }>('GET', '/v1/reviews/ceilings', {
    as: second,
  });
  await desk.call('POST', `/v1/reviews/ceilings/${open.body.items[0]?.reviewId}/approve`, { as: second });
  expect(await verdictFor(second, cnpj, 900_000)).toBe('undetermined');
  expect(await verdictFor(second, cnpj, 100)).toBe('quorum');
  expect(await verdictFor(await desk.own(), cnpj, 900_000)).toBe('quorum');
});

it('stops using a stored review answer that a newer answer contradicts, except for signed orders', async () => {
  const { cnpj } = await desk.company(directors, [{ ...alone, needs: ['conselho'] }]);
  const order = (amountCents: number) => desk.orderFor(cnpj, { amountCents });
  const [approved, refused] = [await order(1_000), await order(500)];
  await review(approved, second, board('holds'), { keep });
  const [open, signed] = [await order(400), await desk.sign(await order(400), 'A')];
  await review(refused, first, board('does_not_hold'), { keep });
  expect((await desk.read(open)).signing?.hold?.reason).toBe('no_quorum');
  expect(await desk.read(signed)).toMatchObject({
    signingState: 'signed',
    signing: { contradictedAt: null },
  });
  expect(await verdictFor(first, cnpj, 400)).toBe('undetermined');
  expect((await order(900)).verdict).toBe('undetermined');
});

it("reuses a reviewer's interpretation of a clause until the clause's text or the roles that the interpretation names change", async () => {
  const clause = { power: '*', review: true, text: 'Cláusula 9' };
  const company = await desk.company([...directors, representative('C', 'gerente')], [alone, clause]);
  const order = await desk.orderFor(company.cnpj);
  const alternatives = [{ id: 'a', requires: [{ group: 'gerente', min: 1 }] }];
  const reading = { kind: 'rule', party: 0, rule: 'regra-2', outcome: 'applies', alternatives };
  await review(order, first, reading, { keep });
  await desk.store({ ...company, name: 'Novo nome' });
  expect((await desk.read(order)).presentation.signable).toBe(true);
  expect(combinationsOf(await desk.orderFor(company.cnpj))).toEqual(['C']);
  for (const change of [{ people: directors }, { rules: [alone, { ...clause, text: 'Cláusula 10' }] }]) {
    await desk.store({ ...company, ...change });
    expect((await desk.read(order)).signing?.hold?.reason).toBe('needs_review');
  }
});

it('rejects an answer to a review question that was reworded after the reviewer read it', async () => {
  const reserved = (text: string) => [representative('A', 'diretor', { reservations: [text] })];
  const company = await desk.company(reserved('Não assina câmbio'), [alone]);
  const order = await desk.orderFor(company.cnpj);
  type Asked = { digest: string; questions: { text: string; person: { id: string } }[] };
  const read = async () =>
    (await desk.call<Asked>('GET', `/v1/orders/${order.orderKey}/review`, { as: first })).body;
  const seen = await read();
  await desk.store({ ...company, people: reserved('Afastado') });
  const now = await eventually('the new wording', async () => {
    const asked = await read();
    return asked.questions[0]?.text === 'Afastado' ? asked : undefined;
  });
  const person = seen.questions[0]?.person.id;
  const settlement = { kind: 'reservation', party: 0, person, reservation: 0, outcome: 'does_not_apply' };
  const body = { ...grounds, settlements: [settlement], digest: seen.digest };
  expect((await desk.post(order, 'review', body, first)).status).toBe(409);
  await review(order, first, settlement, { digest: now.digest });
});

it("requires the signature of a guarantor's spouse again once a wrongly recorded death is corrected", async () => {
  const person = (letter: string) => ({ cpf: cpfOfLetter(letter), name: letter, born: '1970-01-01' });
  const married = { ...person('G'), maritalStatus: 'married', spouse: cpfOfLetter('H') };
  await desk.apply({ people: [married, { ...person('H'), deceased: true }] });
  const { cnpj } = await desk.company(directors, [alone]);
  const order = await desk.orderFor(cnpj, { guarantors: [{ type: 'person', document: married.cpf }] });
  expect(combinationsOf(order, 1)).toEqual(['G']);
  await desk.apply({ people: [{ ...person('H'), deceased: false }] });
  await desk.settle();
  expect(combinationsOf(await desk.read(order), 1)).toEqual(['G + H']);
});

it('reopens an order on hold when another order releases the period limit that the held order needs', async () => {
  const limited = (upTo: string) => [representative('A', 'diretor', { limits: [{ per: 'year', upTo }] })];
  const company = await desk.company(limited('250000.00'), [alone]);
  const [kept, withdrawn] = [await desk.orderFor(company.cnpj), await desk.orderFor(company.cnpj)];
  await desk.store({ ...company, people: limited('150000.00') });
  expect((await desk.read(kept)).presentation.signable).toBe(false);
  await desk.post(withdrawn, 'withdraw', { reason: 'O cliente desistiu.' });
  await desk.settle();
  expect((await desk.read(kept)).presentation.signable).toBe(true);
});

it('a mandate change preview shows who gains platform access, and which settings of a built-in platform change', async () => {
  const company = await desk.company([representative('A', 'diretor', { access: false })], [alone]);
  const records = {
    platforms: [{ key: 'bankline', name: 'Bankline Empresas', requiresAccess: false }],
    companies: [{ ...company, people: directors.slice(0, 1) }],
  };
  const { body } = await desk.call('POST', '/v1/mandates/changes/preview', { as: second, body: { records } });
  expect(body).toMatchObject({
    records: [
      { parameters: [{ name: 'requiresAccess', before: true, after: false }] },
      { gains: ['A'], acts: expect.arrayContaining([expect.objectContaining({ channel: 'bankline' })]) },
    ],
  });
});
