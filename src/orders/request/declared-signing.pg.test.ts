// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type ChangingDesk,
  cpfOfLetter,
  openChangingDesk,
} from '../../../test/services/builders/changing-desk.ts';
import { cnpjNumber } from '../../../test/services/builders/document-numbers.ts';
import { combinationsOf } from '../../../test/services/builders/mandates.ts';

const power = 'sign_receipt_term';
const [president, director] = [cpfOfLetter('P'), cpfOfLetter('D')];

let desk: ChangingDesk;
beforeAll(async () => {
  desk = await openChangingDesk();
  await desk.apply({ areas: [{ id: 'JUR01', name: 'Jurídico', notify: false, declaredPowers: [power] }] });
});
afterAll(() => desk.close());

const rule = (id: string, alternative: object, more = {}) => ({
  id,
  version: 1,
  coverage: 'complete',
  power,
  alternatives: [{ id: 'a', ...alternative }],
  ...more,
});

const place = (...rules: object[]) =>
  desk.orderFor(cnpjNumber(1), {
    power,
    representatives: [
      { document: president, name: 'P', email: 'p@empresa.example' },
      { document: director, name: 'D', email: 'd@empresa.example' },
    ],
    signing: [{ groups: [{ id: 'diretor', members: [{ person: president }, { person: director }] }], rules }],
  });

it('declared rules without a version make "the president with another director" two people', async () => {
  const order = await place(rule('r', { mandatory: [president], requires: [{ group: 'diretor', min: 1 }] }));

  expect(combinationsOf(order)).toEqual(['D + P']);
  expect((await desk.sign(order, 'P')).state).toBe('awaiting_signatures');
});

it('rules that were stored without a version keep their meaning, in which `*` permits nothing', async () => {
  const order = await place(
    rule('both', { requires: [{ group: 'diretor', min: 2 }] }),
    rule('alone', { requires: [{ group: 'diretor', min: 1 }] }, { power: '*' }),
  );
  await desk.db.query(
    `UPDATE envelopes SET pedido = pedido #- '{signing,0,version}' WHERE envelope_id = $1`,
    [order.orderKey],
  );

  const { body } = await desk.post(order, 'revalidate');

  expect([combinationsOf(order), combinationsOf(body)]).toEqual([['D', 'P'], ['D + P']]);
});
