// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  type ChangingDesk,
  cpfOfLetter,
  openChangingDesk,
  reasonsOf,
  representative,
} from '../../../test/services/builders/changing-desk.ts';
import { combinationsOf } from '../../../test/services/builders/mandates.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { readPendingNotices } from '../store/notices.ts';

let desk: ChangingDesk;
beforeAll(async () => {
  desk = await openChangingDesk();
});
afterAll(() => desk.close());

const daysAgo = (days: number): string => dayInBrazil(new Date(Date.now() - days * 86_400_000));
const anyOne = [{ power: '*', allow: [{ diretor: 1 }, { procurador: 1 }] }];
const director = representative('D', 'diretor');

const recordOf = (name: string, more: object) => ({
  people: [{ cpf: cpfOfLetter(name), name, born: '1955-02-02', maritalStatus: 'widowed', ...more }],
});

const storePerson = async (name: string, more: object = {}) => {
  await desk.tick();
  const result = await desk.apply(recordOf(name, more));
  await desk.settle();
  return result;
};

const guaranteedBy = async (name: string) => {
  const { cnpj } = await desk.company([director], anyOne);
  return desk.orderFor(cnpj, { guarantors: [{ type: 'person', document: cpfOfLetter(name) }] });
};

describe('a guarantor who signs and then dies', () => {
  it('gets no notice, and is named on the signed order until the record is corrected', async () => {
    await storePerson('G');
    const order = await desk.sign(await guaranteedBy('G'), 'G');
    await storePerson('G', { deceased: true });

    const job = { orderKey: order.orderKey, requestId: 'req_test', ended: 'order_withdrawn' } as const;
    expect(await readPendingNotices(desk.db, job)).toMatchObject([{ recipient: { name: 'D' } }]);

    const signed = await desk.sign(order, 'D');
    expect(signed).toMatchObject({ state: 'signed', contradicted: false, presentation: { tone: 'warn' } });
    expect(signed.presentation.details.at(-1)).toContain('G (fiador) faleceu antes de a ordem se completar');
    expect(signed.presentation).toMatchObject({
      label: 'Assinada, com parte falecida',
      headline: 'Assinada por G e D; consta o falecimento de G',
    });

    await storePerson('G', { deceased: false });
    expect((await desk.read(order)).presentation.tone).toBe('good');
  });
});

describe('a dated death', () => {
  it('flags what a personal attorney signed after that day, until the day is corrected', async () => {
    const grant = {
      instruments: [{ id: 'p', kind: 'procuracao', issued: '2020-01-01', powers: ['sign_guarantee'] }],
      people: [representative('P', 'procurador', { instrument: 'p' })],
    };
    await storePerson('H', grant);
    const order = await desk.sign(await guaranteedBy('H'), 'DP');
    const effectOf = async (diedOn: string) =>
      (await desk.affectedBy(recordOf('H', { ...grant, diedOn })))[order.orderKey];
    expect(await effectOf(daysAgo(0))).toBe('death_noted');
    expect(await effectOf(daysAgo(11))).toBe('contradicted');

    await storePerson('H', { ...grant, diedOn: daysAgo(11) });
    expect(await desk.read(order)).toMatchObject({ state: 'signed', contradicted: true });
    expect(await effectOf(daysAgo(0))).toBe('contradiction_lifted');

    await storePerson('H', { ...grant, diedOn: daysAgo(0) });
    expect((await desk.read(order)).contradicted).toBe(false);
  });

  it('leaves a paper that was signed by that day', async () => {
    const { cnpj } = await desk.company([representative('J', 'diretor'), director], anyOne);
    const signOn = async (signedOn: string) => {
      const signatures = [{ document: cpfOfLetter('J'), signedOn }];
      return (await desk.post(await desk.orderFor(cnpj), 'signatures', { signatures })).body;
    };
    const orders = [await signOn(daysAgo(5)), await signOn(daysAgo(4))] as const;
    expect(await desk.affectedBy(recordOf('J', { diedOn: daysAgo(5) }))).toEqual({
      [orders[1].orderKey]: 'contradicted',
    });

    await storePerson('J', { diedOn: daysAgo(5) });

    expect(await Promise.all(orders.map(desk.read))).toMatchObject([
      { state: 'signed', contradicted: false },
      {
        state: 'signed',
        contradicted: true,
        presentation: {
          details: expect.arrayContaining(['Consta que J faleceu antes da data de uma assinatura.']),
        },
      },
    ]);
  });

  it.each([
    { kind: 'with reserve', who: 'K', paper: { issued: daysAgo(20) }, signers: ['D'] },
    {
      kind: 'without reserve',
      who: 'L',
      paper: { issued: daysAgo(20), withoutReserve: true },
      signers: ['D', 'S'],
    },
    { kind: 'dated after it', who: 'M', paper: { issued: daysAgo(5), withoutReserve: true }, signers: ['D'] },
  ])('of an attorney with a sub-delegation $kind leaves $signers', async ({ who, paper, signers }) => {
    const people = [
      director,
      representative(who, 'procurador', { instrument: 'p' }),
      representative('S', 'procurador', { instrument: 's', delegatedBy: { cpf: cpfOfLetter(who) } }),
    ];
    const instruments = [
      { id: 'p', kind: 'procuracao', issued: '2020-01-01', powers: ['sign_credit_contract'] },
      { id: 's', kind: 'substabelecimento', delegatedFrom: 'p', ...paper },
    ];
    const order = await desk.orderFor((await desk.company(people, anyOne, { instruments })).cnpj);
    const signedAt = await desk.instant();

    await storePerson(who, { diedOn: daysAgo(10) });

    expect(combinationsOf(await desk.read(order))).toEqual(signers);
    expect(reasonsOf(await desk.sign(order, 'S', signedAt))).toEqual([
      signers.includes('S') ? null : 'no_power',
    ]);
  });

  it("of a director leaves the company's attorney whom he appointed", async () => {
    const grant = {
      id: 'p',
      kind: 'procuracao',
      issued: '2020-01-01',
      grantedBy: [cpfOfLetter('N')],
      powers: ['sign_credit_contract'],
    };
    const people = [representative('N', 'diretor'), representative('P', 'procurador', { instrument: 'p' })];
    const { cnpj } = await desk.company(people, anyOne, { instruments: [grant] });

    await storePerson('N', { diedOn: daysAgo(10) });

    expect(combinationsOf(await desk.orderFor(cnpj))).toEqual(['P']);
  });

  it.each([
    [{ diedOn: '2999-01-01' }, 'today or an earlier day'],
    [{ diedOn: '1950-01-01' }, 'on or after `born`'],
    [{ diedOn: '2020-01-01', deceased: false }, 'remove diedOn'],
  ])('is refused as %j', async (fields, message) => {
    await expect(storePerson('Z', fields)).rejects.toThrow(message);
  });
});
