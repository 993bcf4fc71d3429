// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type ChangingDesk,
  openChangingDesk,
  representative,
} from '../../../test/services/builders/changing-desk.ts';
import { eventually } from '../../../test/services/builders/desk.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import type { OrderView } from '../view/view.ts';

const people = [representative('A', 'diretor')];
const allowed = { power: 'sign_credit_contract', allow: [{ diretor: 1 }] };
const rules = [allowed, { power: 'sign_credit_contract', forbid: true, unless: ['conselho'] }];
const facts = { conselho: 'aprovação do Conselho' };

let desk: ChangingDesk;
let reviewer: string;
beforeAll(async () => {
  desk = await openChangingDesk();
  reviewer = await desk.token('*', 'orders:review orders:read');
});
afterAll(() => desk.close());

const answer = async (order: OrderView, more: object = {}) => {
  const settlements = [{ kind: 'fact', party: 0, fact: 'conselho', outcome: 'holds' }];
  const review = { settlements, reason: 'Conferido na ata.', evidence: 'Ata do conselho.', ...more };
  return (await desk.post(order, 'review', review, reviewer)).status;
};

/** Waits until the order asks its question in these words, and returns the digest. */
const asks = ({ orderKey }: OrderView, text: string) =>
  eventually('the question', async () => {
    const { body } = await desk.call('GET', `/v1/orders/${orderKey}/review`, { as: reviewer });
    return body.questions[0]?.text === text ? body.digest : undefined;
  });

it.each([
  ['an undecided order', rules],
  ['an order on hold', [allowed]],
])('a review of %s needs the digest once a question is reworded', async (_, first) => {
  const company = await desk.company(people, first, { facts });
  const order = await desk.orderFor(company.cnpj);
  await desk.store({ ...company, rules });
  await asks(order, facts.conselho);

  await desk.store({ ...company, rules, facts: { conselho: 'aprovação da Assembleia' } });
  const digest = await asks(order, 'aprovação da Assembleia');

  expect([await answer(order), await answer(order, { digest })]).toEqual([409, 202]);
});

it('a review needs no digest after a change that leaves the questions alone', async () => {
  const company = await desk.company(people, rules, { facts });
  const order = await desk.orderFor(company.cnpj);
  await desk.store({ ...company, people: [...people, representative('B', 'diretor')] });
  await desk.until(order.orderKey, ({ parties }) => parties[0].people.length === 2, { as: reviewer });

  expect(await answer(order)).toBe(202);
});

it.each([
  [undefined, 'undetermined'],
  [false, 'quorum'],
])(
  'with `sameContract: %s`, a kept answer leaves an order for another contract as %s',
  async (sameContract, expected) => {
    const { cnpj } = await desk.company(people, rules, { facts });
    const order = await desk.orderFor(cnpj, { contractId: 'CT-1' });
    await answer(order, { keep: { until: dayInBrazil(new Date(Date.now() + 86_400_000)), sameContract } });

    const same = await desk.orderFor(cnpj, { contractId: 'CT-1', amountCents: 100 });
    const other = await desk.orderFor(cnpj, { contractId: 'CT-2' });

    expect([same.verdict, other.waiting ? 'undetermined' : other.verdict]).toEqual(['quorum', expected]);
  },
);
