// @module-tag slow
// @module-tag extended

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  type ChangingDesk,
  cpfOfLetter,
  openChangingDesk,
  representative,
} from '../../../test/services/builders/changing-desk.ts';
import { combinationsOf } from '../../../test/services/builders/mandates.ts';
import { orderText } from '../../entry/order/text.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { endOfDay } from '../../shared/local-days.ts';
import type { OrderView } from '../view/view.ts';
import { checkEarlierDecisions } from './upgrade.ts';
import { forecastUpgrade } from './upgrade-forecast.ts';

// Every limit is R$ 100 a month, and orders are of R$ 80 unless a test says otherwise.

let desk: ChangingDesk;
beforeAll(async () => {
  desk = await openChangingDesk();
});
afterAll(() => desk.close());

const limit = (scope: object = {}) => ({ limits: [{ per: 'month', upTo: '100.00', ...scope }] });
const [a, b] = [representative('A', 'diretor'), representative('B', 'diretor')];
const [limitedA, limitedB] = [
  { ...a, ...limit() },
  { ...b, ...limit() },
];
const anyOne = [{ power: '*', signers: [{ diretor: 1 }] }];

const place = ({ cnpj }: { cnpj: string }, more: object = {}) =>
  desk.orderFor(cnpj, { amountCents: 8_000, ...more });
const withdraw = async (order: OrderView): Promise<void> => {
  await desk.post(order, 'withdraw', { reason: 'Desistência' });
  await desk.settle();
};
const holdOf = async (order: OrderView) => (await desk.read(order)).signing?.hold?.reason ?? null;

/**
 * Creates two orders and then gives director A a period limit. The first order exhausts the limit, so A is no
 * longer a signer of the second.
 */
const withSecondOverLimit = async (others: object[], rules: object[] = anyOne) => {
  const company = await desk.company([a, ...others], rules);
  const [first, second] = [await place(company), await place(company)];
  await desk.store({ ...company, people: [limitedA, ...others] });
  return { company, first, second };
};

describe('period limit usage', () => {
  it('a newly entered period limit counts an order that was already signed, and puts an older open order on hold if it no longer fits', async () => {
    const company = await desk.company([a], anyOne);
    const [older, newer] = [await place(company), await place(company)];
    await desk.sign(newer, 'A');
    await desk.store({ ...company, people: [limitedA] });
    expect(await holdOf(older)).toBe('no_quorum');
    expect((await desk.sign(older, 'A')).signingState).toBe('awaiting_signatures');
    expect((await desk.read(newer)).signing?.contradictedAt).toBeNull();
  });

  it("a signature is charged to the signer's period limit even if the order's latest decision no longer listed that person as a signer", async () => {
    const { company, first, second } = await withSecondOverLimit([b]);
    await withdraw(first);
    expect((await desk.sign(second, 'A')).signingState).toBe('signed');
    expect(combinationsOf(await place(company))).toEqual(['B']);
  });

  it('a signature is refused if its signer got a period limit after the order was decided and a later order has used that limit up', async () => {
    const company = await desk.company([a, limitedB], anyOne);
    const onlyA = { signers: [cpfOfLetter('A')] };
    const [first, second] = [await place(company, onlyA), await place(company)];
    await desk.store({ ...company, people: [limitedA, limitedB] });
    await withdraw(first);
    expect((await desk.sign(await place(company, onlyA), 'A')).signingState).toBe('signed');
    expect((await desk.sign(second, 'A')).signing?.signatures).toMatchObject([{ reason: 'no_power' }]);
  });

  it('a freed limit is reserved when its holder signs, so that another order cannot use it up meanwhile', async () => {
    const { company, first, second } = await withSecondOverLimit(
      [b],
      [{ power: '*', signers: [{ diretor: 2 }] }],
    );
    const c = representative('C', 'diretor');
    await desk.store({ ...company, people: [limitedA, b, c] });
    await withdraw(first);
    await desk.sign(second, 'A');
    expect((await desk.sign(await place(company), 'AB')).signingState).toBe('awaiting_signatures');
    expect((await desk.sign(second, 'B')).signingState).toBe('signed');
  });

  it("keeps charging a delegator's period limit if the sub-delegate's signature is reported after the sub-delegate was removed", async () => {
    const attorney = representative('P', 'procurador', limit());
    const delegate = representative('S', 'procurador', {
      delegatedBy: { cpf: attorney.cpf, role: 'procurador' },
    });
    const company = await desk.company(
      [b, attorney, delegate],
      [{ power: '*', signers: [{ diretor: 1 }, { procurador: 1 }] }],
    );
    const order = await place(company);
    const signedAt = new Date();
    await desk.store({ ...company, people: [b, attorney] });
    expect((await desk.sign(order, 'S', signedAt)).signingState).toBe('signed');
    expect(combinationsOf(await place(company))).toEqual(['B']);
  });

  it('a period limit counts a late-reported signature made before the limit was entered', async () => {
    const company = await desk.company([a, b], anyOne);
    const order = await place(company);
    const signedAt = new Date();
    await desk.store({ ...company, people: [{ ...a, suspended: true }, b] });
    expect((await desk.sign(order, 'A', signedAt)).signingState).toBe('signed');
    await desk.store({ ...company, people: [{ ...limitedA, suspended: false }, b] });
    expect(combinationsOf(await place(company))).toEqual(['B']);
  });

  it('a signature does not count if the company has period limits and the order never asked that person to sign', async () => {
    const company = await desk.company([limitedA, b], anyOne);
    const order = await desk.sign(await place(company, { signers: [cpfOfLetter('B')] }), 'A');
    expect(order.signing).toMatchObject({
      state: 'awaiting_signatures',
      signatures: [{ reason: 'limit_not_reserved' }],
    });
  });

  it('a signature counts, and is charged to the period limit, once a backdated appointment makes that person a signer of the order', async () => {
    const company = await desk.company([limitedB], anyOne);
    const order = await desk.sign(await place(company), 'A');
    await desk.store({ ...company, people: [{ ...limitedA, from: '2024-01-01' }, limitedB] });
    expect((await desk.read(order)).signingState).toBe('signed');
    expect(combinationsOf(await place(company))).toEqual(['B']);
  });

  it.each([
    ['sign_guarantee', 'before'],
    ['sign_credit_contract', 'before'],
    ['either power', 'before'],
    ['sign_guarantee', 'after'],
    ['either power', 'after'],
  ])(
    'charges a period limit once if a holding company both signs for the borrower and guarantees, for a limit on %s entered %s the order',
    async (power, when) => {
      const limited = { ...a, ...limit(power === 'either power' ? {} : { powers: [power] }) };
      const holding = await desk.company([when === 'before' ? limited : a], anyOne);
      const subsidiary = await desk.company(
        [{ cnpj: holding.cnpj, name: holding.name, role: 'diretor' }],
        anyOne,
      );
      const guarantors = [{ type: 'company', document: holding.cnpj }];
      await desk.sign(await place(subsidiary, { guarantors }), 'A');
      await desk.store({ ...holding, people: [limited] });
      expect((await place(subsidiary, { guarantors, amountCents: 2_001 })).verdict).toBe('no_quorum');
      expect((await place(subsidiary, { guarantors, amountCents: 2_000 })).verdict).toBe('quorum');
    },
  );
});

describe("a change of a limit's use", () => {
  it('leaves an order as it is after a withdrawal, until the blocked person signs it', async () => {
    const company = await desk.company([limitedA, b], anyOne);
    const first = await place(company);
    const second = await place(company);

    await withdraw(first);
    expect(await desk.read(second)).toEqual(second);

    expect((await desk.sign(second, 'A')).state).toBe('signed');
    expect(await desk.messagesOf(second)).toEqual(['quorum_decided', 'redecided', 'signed']);
  });

  it('does not reserve a freed limit when somebody else signs', async () => {
    const company = await desk.company(
      [limitedA, b, representative('C', 'diretor')],
      [{ power: '*', signers: [{ diretor: 2 }] }],
    );
    const [first, second] = [await place(company), await place(company)];
    await withdraw(first);

    await desk.sign(second, 'B');
    expect(await desk.messagesOf(second)).toEqual(['quorum_decided', 'partially_signed']);
    expect(combinationsOf(await place(company))).toHaveLength(3);
  });

  it('names the chosen signer in a refusal, although others are over their limits too', async () => {
    const people = [...'ABCEFGH'].map((name) => representative(name, 'diretor', limit()));
    const company = await desk.company(people, anyOne);
    await place(company);

    for (const name of 'AH') {
      const { presentation } = await place(company, { signers: [cpfOfLetter(name)] });
      expect(presentation.headline).toContain(`alçada de ${name} no período`);
      expect(presentation.details).toEqual([`Para resolver, é preciso ampliar a alçada de ${name} por mês.`]);
    }
  });

  it('decides again only the open orders that a late report leaves no room for', async () => {
    const company = await desk.company([a, b], anyOne);
    const late = await place(company, { amountCents: 6_000, signers: [b.cpf] });
    const signedAt = await desk.instant();
    await desk.store({ ...company, people: [limitedA, b] });
    const open: OrderView[] = [];
    for (const amountCents of [3_000, 3_000, 1_000]) open.push(await place(company, { amountCents }));

    await desk.sign(late, 'A', signedAt);
    await desk.settle();

    const after = await Promise.all(open.map(desk.read));
    expect(after.map((order) => combinationsOf(order))).toEqual([['A', 'B'], ['B'], ['A', 'B']]);
    expect(after.map(({ signing }) => signing?.otherDecisions.length)).toEqual([0, 1, 0]);
    expect(orderText(after[1] as OrderView)).toMatch(/blocked {3}A: Alçada de até R\$\s100,00 por mês/);
  });

  it('flags the order that a late report takes over the limit; an upgrade only lists it', async () => {
    const company = await desk.company([a, b], anyOne);
    const first = await place(company);
    const second = await place(company);
    const signedAt = await desk.instant();
    await desk.store({ ...company, people: [limitedA, b] });

    await desk.sign(first, 'A');
    await desk.sign(second, 'A', signedAt);
    await desk.settle();
    expect(await desk.read(first)).toMatchObject({ state: 'signed', contradicted: true });
    expect(await desk.read(second)).toMatchObject({ state: 'signed', contradicted: false });

    await desk.db.query(
      `UPDATE envelopes SET contradita_em = NULL, versao_decisao = '0.8.0' WHERE requisitante_id = $1`,
      [company.cnpj],
    );
    const { signal } = new AbortController();
    expect(await Array.fromAsync(forecastUpgrade(desk.deps, new Date(0), signal))).toMatchObject([
      { orderKey: first.orderKey, effect: 'would_be_refused' },
    ]);
    await checkEarlierDecisions(desk.deps, signal);
    await desk.settle();
    expect((await desk.read(first)).contradicted).toBe(false);
  });
});

describe('an order on hold for an exhausted period limit that the order never reserved', () => {
  it.each([
    ['no_quorum', []],
    ['needs_review', [{ ...b, reservations: ['Só com anuência dos sócios'] }]],
  ])(
    "reopens an order on hold (reason: %s) when the order that used up its signer's period limit is withdrawn",
    async (reason, others) => {
      const { first, second } = await withSecondOverLimit(others);
      expect(await holdOf(second)).toBe(reason);
      await withdraw(first);
      expect(await holdOf(second)).toBeNull();
    },
  );

  it("reopens a held order when the order that used up a person's period limit is signed by someone else", async () => {
    const company = await desk.company([limitedA, b], anyOne);
    const [first, second] = [await place(company), await place(company)];
    const signedAt = new Date();
    await desk.store({ ...company, people: [limitedA] });
    expect(await holdOf(second)).toBe('no_quorum');
    await desk.sign(first, 'B', signedAt);
    await desk.settle();
    expect(await holdOf(second)).toBeNull();
  });

  it('an order held for an exhausted period limit is rechecked at midnight, when a new period may begin', async () => {
    const { second } = await withSecondOverLimit([]);
    const { rows } = await desk.db.query('SELECT tentar_em FROM reconferencias WHERE envelope_id = $1', [
      second.orderKey,
    ]);
    expect(rows).toEqual([{ tentar_em: new Date(endOfDay(dayInBrazil(new Date()))) }]);
  });
});
