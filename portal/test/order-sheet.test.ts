import { describe, expect, it } from 'vitest';
import type { AreaStandards, OrderSheet } from '../../src/client/openapi.ts';
import { violationText } from '../../src/shared/wording/violations/violations.ts';
import { emptyOrder } from '../src/pages/new-order/form.ts';
import {
  edited,
  emptyRow,
  ordersOf,
  type Row,
  repetitions,
  violationsOf,
  withSheet,
} from '../src/pages/order-sheet/sheet.ts';

const standards = {
  requesterTypes: ['company', 'person'],
  powers: [{ key: 'sign', name: 'Assinar', consultsPowers: true }],
} as unknown as AreaStandards;

const orders = (...rows: Partial<Row>[]) =>
  ordersOf(
    rows.map((row, at) => ({ ...emptyRow(at + 1), ...row })),
    { ...emptyOrder('CRD01'), power: 'other' },
    standards,
  );

const sheetOf = (count: number, moreRows = 0): Pick<OrderSheet, 'rows' | 'moreRows'> => ({
  rows: Array(count).fill({
    line: 1,
    document: '12ABC34501DE35',
    documentType: 'company',
    amount: '10,00',
    contractId: '',
    act: '',
    problems: {},
  }),
  moreRows,
});

describe('order spreadsheet', () => {
  it('importing a spreadsheet adds its rows below those already typed, up to the row limit, and a second import replaces only the imported rows', () => {
    const first = withSheet([{ ...emptyRow(4), amount: '5' }], sheetOf(100, 2), 'file');
    expect([first.rows.length, first.rows[1]?.id, first.leftOut]).toEqual([100, 5, 3]);
    expect(withSheet(first.rows, sheetOf(1), 'file').rows.map(({ id }) => id)).toEqual([4, 5]);
  });

  it("a spreadsheet row becomes an order with the act's key for its name, the stated party type, and the CPF or CNPJ without added zeros", () => {
    const made = orders(
      { document: '123456797', amount: '10,00', act: 'assinar' },
      { document: '123', documentType: 'person', amount: '1.50' },
    );
    expect(made.map(({ body }) => body)).toMatchObject([
      { power: 'sign', amountCents: 1_000, requester: { document: '123456797' } },
      { power: 'other', requester: { type: 'person' } },
    ]);
    expect(violationsOf(made)).toEqual([{ pointer: '/orders/1/amountCents', text: violationText('amount') }]);
  });

  it('reports an invalid imported cell as a validation error until that field is edited', () => {
    const row: Row = { ...emptyRow(1), amount: '25.000', problems: { amount: 'not-an-amount' } };
    expect(violationsOf(orders(edited(row, { contractId: '2,02612E+11' }))).map(({ text }) => text)).toEqual([
      violationText('amount'),
      expect.stringContaining('encurtou'),
    ]);
    expect(violationsOf(orders(edited(row, { amount: '25,00' })))).toEqual([]);
  });

  it('finds rows that repeat an earlier one', () => {
    const row = { document: '70000002000166', amount: '1.000,00', contractId: 'A' };
    const same = { ...row, document: '70.000.002/0001-66', amount: '1000' };
    expect(repetitions(orders(row, { ...row, contractId: 'B' }, same))).toEqual([-1, -1, 0]);
  });
});
