import { describe, expect, it } from 'vitest';
import { quotaWords } from '../src/pages/consorcios/quota-words.ts';
import { initialForm, percentageOf, requestOf } from '../src/pages/consorcios/simulation.ts';

describe('consórcio simulation form', () => {
  it('requests a simulation by credit amount or by instalment amount, never both', () => {
    expect(requestOf(initialForm)).toEqual({ body: { credito: '30000.00' }, violations: [] });
    const wish = { ...initialForm, by: 'parcela', value: '585', segment: 'Imóvel', months: '60' } as const;
    expect(requestOf(wish).body).toEqual({ parcela: '585.00', segmento: 'Imóvel', prazo: 60 });
  });

  it("once a consórcio plan is selected, the simulation request has only that plan's group and credit, not the earlier search criteria", () => {
    const plan = { group: 'A00060', credit: '32000.00' };
    expect(requestOf({ ...initialForm, by: 'parcela', months: '12', plan }).body).toEqual({
      grupo: 'A00060',
      credito: '32000.00',
    });
  });

  it('the simulation request includes a bid only if the bid is greater than zero', () => {
    expect(requestOf({ ...initialForm, hasBid: true, own: '12,5', embedded: '20%' }).body?.lance).toEqual({
      recursosProprios: '12.5',
      embutido: '20',
      mes: 1,
    });
    const { body } = requestOf({ ...initialForm, hasBid: true, own: '', embedded: '0' });
    expect(body).toMatchObject({ credito: '30000.00' });
    expect(JSON.stringify(body)).not.toContain('lance');
  });

  it('a reduced instalment lasts until the given month, or until that of the bid', () => {
    const wish = { ...initialForm, reduction: { share: '70', month: '12' }, bidMonth: '5' };

    expect(requestOf(wish).body?.parcelaReduzida).toEqual({ percentual: '70', mes: 12 });
    expect(requestOf({ ...wish, hasBid: true }).body?.parcelaReduzida).toEqual({ percentual: '70', mes: 5 });
  });

  it('the simulation form reports each invalid field and builds no request', () => {
    const wrong = {
      ...initialForm,
      value: '1.50',
      months: '0',
      change: 'x',
      hasBid: true,
      own: '60',
      embedded: '50',
    };
    const { body, violations } = requestOf(wrong);
    expect(body).toBeUndefined();
    expect(violations.map(({ pointer }) => pointer)).toEqual([
      '/valor',
      '/prazo',
      '/reajusteAnual',
      '/lance/embutido',
    ]);
    expect(requestOf({ ...initialForm, value: '' })).toEqual({ violations: [] });
  });

  it.each([
    ['12,5', '12.5'],
    ['100%', '100'],
    ['100,1', null],
    ['12.5', null],
    ['-1', null],
  ])(
    'parses a typed percentage from 0 to 100 with a decimal comma, and returns null for anything else: %s gives %s',
    (text, expected) => expect(percentageOf(text)).toBe(expected),
  );
});

it('labels an overdue consórcio quota as overdue even if its credit has been awarded', () => {
  const contemplacao = { assembleia: 3, em: '2026-05-12', forma: 'lance', lance: '1000.00' } as const;
  const late = { parcelas: 2, valor: '900.00' };
  const none = { parcelas: 0, valor: '0.00' };
  expect(quotaWords({ emAtraso: late, contemplacao }).title).toMatch(/^2 parcelas em atraso: R\$\s900,00$/);
  expect(quotaWords({ emAtraso: none, contemplacao }).title).toBe('Contemplada por lance em 12/05/2026');
  expect(quotaWords({ emAtraso: none, contemplacao: null }).word).toBe('Em dia');
});
