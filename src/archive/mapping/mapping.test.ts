// @module-tag slow

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { anyOrder, anyValue } from '../../../test/archive/items.ts';
import { itemOf as itemFrom, lia, type Plain, rui } from '../../../test/archive/table-shapes.ts';
import { eligibilityOf } from '../eligibility.ts';
import { anonymous } from '../erasure/anonymise.ts';
import { openFinder } from '../erasure/pii-scan.ts';
import { canonicalItem, type Item, itemHash, storedItem, textOf } from '../items/item.ts';
import { InvalidItemError, itemOf, rowOf } from '../items/row-codec.ts';
import { remappedRow } from '../run/remap-row.ts';

import { asOrder } from './as-order.ts';
import { columnNames, keyOf, type TableMapping } from './mapping.ts';

/** A mapping for a single-table design with its own attribute names, date formats and statuses. */
const mapping: TableMapping = {
  key: { name: 'pk', type: 'S', prefix: 'ORDER#' },
  sortKey: { name: 'sk', value: 'ORDER#{id}' },
  attributes: {
    area_id: 'product',
    cliente_requisitante_id: 'customer.id',
    data_criacao: 'createdAt',
    data_atualizacao: 'updatedAt',
    status_ordem: 'status',
    participantes: 'signers',
    metadados: 'meta',
  },
  participant: { cliente_participante_id: 'customerId', metadados: 'data' },
  statuses: { DONE: 'concluida' },
  timeZone: 'America/Sao_Paulo',
};

const theirs: Item = {
  pk: { S: 'ORDER#7' },
  sk: { S: 'ORDER#7' },
  product: { S: 'CRD01' },
  customer: { M: { id: { N: '4711' } } },
  createdAt: { N: '1714979289' },
  updatedAt: { S: '07/05/2024 10:00' },
  status: { S: 'DONE' },
  signers: { L: [{ M: { customerId: { N: '12' }, data: { M: { a: { N: '1' } } } } }] },
  meta: { M: { channel: { S: 'web' } } },
  metadados: { S: 'something else' },
  versao: { S: 'not a counter' },
};

describe('a table mapping', () => {
  it('maps a DynamoDB item with custom attribute names to the standard order schema, and back to the same item', () => {
    const order = asOrder(theirs, mapping) as Item;
    expect(order).toMatchObject({
      ordem_id: { S: '7' },
      area_id: { S: 'CRD01' },
      cliente_requisitante_id: { S: '4711' },
      data_criacao: { S: '2024-05-06T07:08:09.000Z' },
      data_atualizacao: { S: '2024-05-07T13:00:00.000Z' },
      status_ordem: { S: 'concluida' },
      participantes: { L: [{ M: { cliente_participante_id: { S: '12' }, metadados: { M: {} } } }] },
      metadados: { M: { channel: { S: 'web' } } },
    });
    expect(order).not.toHaveProperty('versao');
    expect(storedItem(order)).toEqual(theirs);
    expect(keyOf(mapping, '7')).toEqual({ pk: theirs.pk, sk: theirs.sk });
  });

  it('inserts an order id that contains `$&` literally into the DynamoDB key template', () => {
    expect(keyOf(mapping, '$&')).toEqual({ pk: { S: 'ORDER#$&' }, sk: { S: 'ORDER#$&' } });
  });

  it("anonymising an order removes the person's id from its original DynamoDB attributes and from those mapped to the standard schema", () => {
    const order = asOrder(theirs, mapping) as Item;
    for (const person of ['4711', '12']) {
      const text = canonicalItem(storedItem(anonymous(order, person, openFinder([]))));
      expect(text).not.toContain(`"${person}"`);
    }
  });

  it('does not treat a DynamoDB item as an order if its partition or sort key does not match the configured key template', () => {
    expect(asOrder({ ...theirs, pk: { S: 'CLIENT#7' } }, mapping)).toBeNull();
    expect(asOrder({ ...theirs, sk: { S: 'SIGNER#1' } }, mapping)).toBeNull();
  });

  it.each([
    ['1714979289', '2024-05-06T07:08:09.000Z'],
    ['1714979289010', '2024-05-06T07:08:09.010Z'],
    ['2024-05-06 04:08:09', '2024-05-06T07:08:09.000Z'],
    ['2024-05-06T04:08:09.123', '2024-05-06T07:08:09.123Z'],
    // Daylight saving time began that day, so it had no midnight.
    ['2018-11-04', '2018-11-04T03:00:00.000Z'],
    ['03/11/2018', '2018-11-03T03:00:00.000Z'],
    ['05/11/2018 00:00', '2018-11-05T02:00:00.000Z'],
    ['31/02/2024', '31/02/2024'],
    ['soon', 'soon'],
  ])(
    "converts a DynamoDB item's creation date to an ISO timestamp in UTC, and leaves an invalid date unchanged: %s gives %s",
    (text, instant) => {
      const order = asOrder({ ...theirs, createdAt: { S: text } }, mapping);
      expect(order?.data_criacao).toEqual({ S: instant });
    },
  );

  it('a mapping of version 1 makes no order due by a later date format or a status that it does not list', () => {
    const item = { ...theirs, updatedAt: { N: '1714979289.25' } };
    const eligibility = (order: Item | null) => eligibilityOf(order as Item, new Date('2025-01-01'));

    expect(eligibility(asOrder(item, mapping))).toBe('unfit');
    expect(eligibility(asOrder(item, { ...mapping, version: 2 }))).toBe('due');
    expect(eligibility(asOrder({ ...theirs, status: { S: 'concluída' } }, mapping))).toBe('unknown');
  });

  it('a changed mapping corrects an archived row, including its area', () => {
    const order = asOrder(theirs, mapping) as Item;
    const row = { ...rowOf(order), hash_versao: itemHash(order), arquivado_em: new Date(0) };
    const attributes = { ...mapping.attributes, area_id: '=CRD02', contrato_id: 'customer.id' };

    const remapped = (edited: typeof mapping | undefined) =>
      remappedRow(row, { mapping: edited, idKinds: {} });

    expect(remapped(mapping)).toBe('same');
    expect(remapped(undefined)).toBe('same');
    expect(remapped({ ...mapping, statuses: { DONE: 'pendente' } })).toBe('unreadable');
    expect(remapped({ ...mapping, attributes })).toMatchObject({ area_id: 'CRD02', contrato_id: '4711' });
  });

  it("any item with the archive's column names is unchanged after it is read without a mapping and rebuilt", () => {
    const names = [
      ...Object.values(columnNames),
      ...Object.keys(columnNames),
      'metadados_participante',
      'logs_eventos_participante',
    ];
    const value = fc.oneof(
      anyValue,
      fc.json().map((S) => ({ S })),
    );
    fc.assert(
      fc.property(anyOrder, fc.dictionary(fc.constantFrom(...names), value), (order, more) => {
        const stored = { ...order, ...more } as Item;
        expect(itemHash(itemOf(rowOf(asOrder(stored, undefined) as Item)))).toBe(itemHash(stored));
      }),
      { numRuns: 500 },
    );
  });

  it('any DynamoDB item is unchanged after it is mapped to the standard order schema, converted to an archive row and converted back', () => {
    const places = Object.values(mapping.attributes).map(String);
    const item = fc
      .tuple(anyOrder, fc.dictionary(fc.constantFrom(...places, '_original', 'ordem_id_'), anyValue))
      .map(([other, more]): Item => ({ ...theirs, ...other, ...more, pk: theirs.pk, sk: theirs.sk }) as Item);
    fc.assert(
      fc.property(item, (stored) => {
        const order = asOrder(stored, mapping) as Item;
        expect(canonicalItem(storedItem(order))).toBe(canonicalItem(stored));
        try {
          expect(itemHash(itemOf(rowOf(order)))).toBe(itemHash(stored));
        } catch (error) {
          if (!(error instanceof InvalidItemError)) throw error;
        }
      }),
      { numRuns: 300 },
    );
  });
});

describe.each([
  ['native', false],
  ['in JSON text', true],
])('a path into a list that is %s', (_, isText) => {
  const fields = [
    { name: 'Agencia', value: '0017' },
    { name: 'CPF', value: lia },
  ];
  const groups: Plain[] = [
    { reason: '', people: [{ documents: [{ number: rui }], nome: 'Rui Reis' }] },
    { reason: 'Valor errado', people: [{ documents: [{ number: '7' }], nome: 'Ana Luz' }] },
  ];
  const lists = isText
    ? { fields: JSON.stringify(fields), groups: JSON.stringify(groups) }
    : { fields, groups };
  const item = { ...theirs, ...itemFrom({ ...lists, keyed: { 0: 'in a map' } }) };
  const read = (places: Partial<TableMapping['attributes']>, version: 1 | 2 = 2): Item =>
    asOrder(item, {
      ...mapping,
      version,
      attributes: { ...mapping.attributes, ...places },
      participant: { cliente_participante_id: 'documents.0.number' },
    }) as Item;

  it.each<[string | string[], string | undefined]>([
    ['fields.0.value', '0017'],
    ['fields.name=CPF.value', lia],
    ['groups.*.reason', 'Valor errado'],
    [['voidedReason', 'groups.*.reason'], 'Valor errado'],
    ['fields.2.value', undefined],
    ['fields.value', undefined],
    ['keyed.0', 'in a map'],
  ])('%j gives %s, and the item can be rebuilt', (motivo_encerramento, text) => {
    const order = read({ motivo_encerramento });

    expect(textOf(order.motivo_encerramento)).toBe(text);
    expect(itemHash(itemOf(rowOf(order)))).toBe(itemHash(item));
  });

  it('makes no order due under a mapping of version 1', () => {
    expect(read({ cliente_requisitante_id: 'fields.1.value' }, 1)).not.toHaveProperty(
      'cliente_requisitante_id',
    );
  });

  it('is followed by the erasure of a customer', () => {
    const order = read({ cliente_requisitante_id: 'fields.name=CPF.value' });

    expect(rowOf(order).cliente_requisitante_id).toBe(lia);
    expect(canonicalItem(anonymous(order, lia, openFinder([])))).not.toContain(lia);
  });

  it.each([
    ['groups.*.people', [rui, '7']],
    ['groups.0.people', [rui]],
    ['groups.0.people.0', [rui]],
  ])('is followed by the erasure of a participant at %s, which can be repeated', (participantes, ids) => {
    const order = read({ participantes });
    const erased = anonymous(order, rui, openFinder([]));

    expect(rowOf(order).cliente_participante_id).toEqual(ids);
    expect(canonicalItem(erased)).not.toMatch(new RegExp(`Rui Reis|${rui}`));
    expect(canonicalItem(erased)).toContain('Ana Luz');
    expect(anonymous(erased, rui, openFinder([]))).toEqual(erased);
  });
});
