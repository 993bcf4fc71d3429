// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type ChangingDesk,
  openChangingDesk,
  representative as p,
  reasonsOf,
} from '../../../test/services/builders/changing-desk.ts';
import { combinationsOf } from '../../../test/services/builders/mandates.ts';
import type { OrderView } from '../view/view.ts';

let desk: ChangingDesk;
beforeAll(async () => {
  desk = await openChangingDesk();
});
afterAll(() => desk.close());

type Question = {
  kind: string;
  party: number;
  text: string;
  fact?: string;
  reservation?: number;
  person?: { id: string; name: string };
  group?: { id: string } | null;
};

const rule = (signers: object, more: object = {}) => ({ power: '*', signers: [signers], ...more });
const limited = (letter: string, role = 'procurador') =>
  p(letter, role, { reservations: ['Só a conta 567-8.'] });

const withAttorneys = async (): Promise<OrderView> => {
  const people = [
    p('A', 'diretor'),
    limited('D'),
    limited('E'),
    limited('G', 'gerente'),
    limited('X', 'contador'),
  ];
  const rules = [rule({ diretor: 1 }), rule({ procurador: 2 }), rule({ gerente: 1 })];
  return desk.orderFor((await desk.company(people, rules)).cnpj);
};

const withSubstitute = async (): Promise<OrderView> => {
  const people = [p('A', 'presidente'), p('B', 'tesoureiro'), p('C', 'vice')];
  const rules = [
    rule({ presidente: 1, tesoureiro: 1 }),
    rule({ vice: 1, tesoureiro: 1 }, { needs: ['ausência do Presidente'], prevails: false }),
  ];
  return desk.orderFor((await desk.company(people, rules)).cnpj);
};

/** Gives the same answer to every question, and returns the questions and the order afterwards. */
const review = async (order: OrderView, outcome: string) => {
  const as = await desk.token('*', 'orders:review orders:read');
  const path = `/v1/orders/${order.orderKey}/review`;
  const { questions } = (await desk.call<{ questions: Question[] }>('GET', path, { as })).body;
  const settlements = questions.map(({ kind, party, fact, reservation, person, group }) => ({
    ...{ kind, party, fact, reservation, outcome },
    ...{ person: person?.id, group: group?.id },
  }));

  const body = { reason: 'Conferido no documento.', evidence: 'Ata 1', settlements };
  expect((await desk.post(order, 'review', body, as)).status).toBe(202);
  await desk.until(order.orderKey, ({ waiting }) => waiting === null, { as });
  await desk.settle();
  return { asked: questions.map((one) => one.person?.name ?? one.text), after: await desk.read(order) };
};

it('asks a reviewer about a conditional attorney who signs, and about their co-signer only', async () => {
  const order = await withAttorneys();
  expect(JSON.stringify(order)).toContain('Pode assinar, sujeito a revisão');

  const held = await desk.sign(order, 'D');
  expect([held.hold, reasonsOf(held)]).toEqual(['needs_review', ['unconfirmed']]);
  expect(held.presentation.headline).toContain('um revisor precisa confirmar');

  const { asked, after } = await review(order, 'does_not_apply');
  expect([asked.sort(), after.hold, reasonsOf(after)]).toEqual([['D', 'E'], null, [null]]);
  expect((await desk.sign(order, 'E')).signingState).toBe('signed');
});

it('rejects the signature and reopens the order if the reservation applies', async () => {
  const order = await withAttorneys();
  await desk.sign(order, 'G');

  const { after } = await review(order, 'applies');
  expect([after.signingState, after.hold, reasonsOf(after)]).toEqual([
    'awaiting_signatures',
    null,
    ['no_power'],
  ]);
});

it('lets others complete the order without the review', async () => {
  const order = await withAttorneys();
  await desk.sign(order, 'G');

  const after = await desk.sign(order, 'A');
  expect([after.signingState, after.hold, reasonsOf(after)]).toEqual(['signed', null, ['no_power', null]]);
});

it('asks nothing about a signer whom no answer would empower', async () => {
  const after = await desk.sign(await withAttorneys(), 'X');
  expect([after.hold, reasonsOf(after)]).toEqual([null, ['no_power']]);
});

it('asks about an absence when the substitute signs, and records the answer in the decision', async () => {
  const order = await withSubstitute();
  expect(JSON.stringify(order)).toContain('Pode assinar, sujeito a revisão');
  expect((await desk.sign(order, 'B')).hold).toBeNull();
  expect((await desk.sign(order, 'C')).hold).toBe('needs_review');

  const { asked, after } = await review(order, 'holds');
  expect([asked, after.signingState]).toEqual([['ausência do Presidente'], 'signed']);
  expect(combinationsOf(after)).toEqual(['A + B', 'B + C']);
});

it('keeps waiting for the president if the absence is denied', async () => {
  const order = await withSubstitute();
  await desk.sign(order, 'B');
  await desk.sign(order, 'C');

  const { after } = await review(order, 'does_not_hold');
  expect([after.signingState, after.hold, reasonsOf(after)]).toEqual([
    'awaiting_signatures',
    null,
    [null, 'no_power'],
  ]);
});
