// @module-tag slow
import { afterAll, expect, it } from 'vitest';
import { openChangingDesk, representative } from '../../../test/services/builders/changing-desk.ts';

const desk = await openChangingDesk();
afterAll(() => desk.close());

const orderWith = async (term: { until?: string }) => {
  const director = { ...representative('A', 'diretor'), ...term };
  const attorney = { ...representative('B', 'procurador'), instrument: 'conta', until: '2090-03-31' };
  const instruments = [
    {
      id: 'conta',
      kind: 'procuracao',
      issued: '2020-01-02',
      grantedBy: [director.cpf],
      powers: ['operate_account'],
    },
  ];
  const rules = [{ power: '*', allow: [{ diretor: 1 }], delegable: true }];

  return desk.orderFor((await desk.company([director, attorney], rules, { instruments })).cnpj);
};

it.each([
  [{}, []],
  [{ until: '2095-12-31' }, ['A decisão vale até 31/12/2095.']],
])(
  'only programs get the end date of an attorney who cannot sign, if the director has %j',
  async (term, shown) => {
    const { parties, presentation } = await orderWith(term);

    expect(parties[0]?.presentation).toMatchObject({
      lastValidDay: '2090-03-31',
      validity: 'A decisão vale até 31/03/2090.',
    });
    expect(parties[0]?.presentation.powersEnd?.text).toBe(shown[0]);
    expect(presentation.details.filter((text) => text.includes('vale até'))).toEqual(shown);
  },
);
