import { expect, it } from 'vitest';
import type { InspectedTable } from '../dynamodb/inspect.ts';
import type { AttributeValue, Item } from '../items/item.ts';
import { centsOfReais } from '../mapping/amount.ts';
import { doubtsOf } from './doubts.ts';
import { proposeMapping } from './propose.ts';

const propose = (item: Item) => {
  const sample = [{ id: { S: '1' }, ...item }];
  const table: InspectedTable = {
    name: 't',
    items: 1,
    keys: [{ name: 'id', type: 'S' }],
    indexes: [],
    ttl: null,
    sample,
  };
  const mapping = proposeMapping(table);
  return { ...mapping.attributes, doubts: doubtsOf(sample, mapping) };
};

it.each<[AttributeValue, string | undefined]>([
  [{ N: '15000.5' }, '1500050'],
  [{ N: '1.500' }, '150'],
  [{ N: '90071992547409.93' }, '9007199254740993'],
  [{ S: 'R$ 1.250,50' }, '125050'],
  [{ S: '19000' }, '1900000'],
  [{ N: '1.005' }, undefined],
  [{ N: '-1' }, undefined],
  [{ S: 'a combinar' }, undefined],
])('%j in reais is %s cents', (value, cents) => {
  expect(centsOfReais(value)).toBe(cents);
});

it("proposes an amount's unit only if its name or values show it", () => {
  expect(propose({ amount: { S: '10,50' } })).toMatchObject({ valor_reais: 'amount', valor_centavos: null });
  expect(propose({ amountCents: { N: '10' } })).toMatchObject({ valor_centavos: 'amountCents' });
  expect(propose({ amount: { N: '10' } })).toMatchObject({
    valor_reais: null,
    valor_centavos: null,
    doubts: { valor_reais: expect.stringContaining('amount do not show a unit') },
  });
});

it.each(['valor_contrato', 'data_contrato', 'tipo_contrato'])(
  'does not take %s for the contract id',
  (name) => {
    expect(propose({ [name]: { S: '15000' } }).contrato_id).toBeNull();
  },
);

it('leaves a doubtful area to the operator, and marks a guessed one', () => {
  expect(propose({ produto: { S: 'Capital de Giro' }, agencia: { S: '0341' } })).toMatchObject({
    area_id: '?',
    doubts: { area_id: expect.stringMatching(/produto or agencia.*cannot be corrected/) },
  });
  expect(propose({ produto: { S: 'CRD01' } })).toMatchObject({
    area_id: 'produto',
    doubts: { area_id: expect.stringContaining('a guess') },
  });
  expect(propose({ area: { S: 'Crédito' } }).doubts).toEqual({});
});

const proposeKeyed = (rows: readonly (readonly [id: string, sort: string, status?: string])[]) =>
  proposeMapping({
    name: 't',
    items: rows.length,
    keys: ['PK', 'SK'].map((name) => ({ name, type: 'S' })),
    indexes: [],
    ttl: null,
    sample: rows.map(([id, sort, S = 'DONE']) => ({ PK: { S: `o#${id}` }, SK: { S: sort }, status: { S } })),
  });

it("takes a customer's id in the sort key neither for the order's nor for a constant", () => {
  expect(proposeKeyed([['7', 'c#7']]).sortKey?.value).toBe('c#*');
  expect(proposeKeyed(['1', '2'].map((id) => [id, 'c#7'])).sortKey?.value).toBe('c#*');
  expect(proposeKeyed([['7', 'o#7']]).sortKey?.value).toBe('o#{id}');
});

it.each([
  ['PLACED', null],
  ['COMPLETED', 'em_assinatura'],
])('beside %s, proposes DELIVERED as %s', (other, proposed) => {
  const { statuses } = proposeKeyed(['DELIVERED', other].map((status, id) => [String(id), 'META', status]));

  expect(statuses['DELIVERED']).toBe(proposed);
});
