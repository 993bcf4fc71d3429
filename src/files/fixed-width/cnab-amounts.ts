// What the amounts of a collection return mean, where banks differ. The sources are each bank's layout manual.

import { decimalOf, decimalText } from '../../shared/decimal.ts';
import type { Notice } from '../../shared/notice.ts';
import { boundsOf } from '../tables/fixed-layout.ts';
import { type Cell, cellText } from '../tables/rows.ts';
import { totalAgreesNotice } from './notices.ts';

/** A bill's cells by column. */
export type Bill = Readonly<Record<string, Cell | undefined>>;

const [bradesco, caixa, itau] = ['237', '104', '341'];

const centsOf = (bill: Bill, column: string): bigint => decimalOf(cellText(bill[column]), 2) ?? 0n;

/** The parts of a payment that a bank leaves out of the field in which the others state all of it. */
const omittedFromPayment = (bank: string, width: number, bill: Bill): bigint => {
  // Itaú states what it credited, which is normally after its fee.
  if (bank === itau && centsOf(bill, 'valor_pago') === centsOf(bill, 'valor_liquido'))
    return centsOf(bill, 'tarifa');
  // Caixa states the principal, beside the interest and the fine.
  if (bank === caixa && width === 400) return centsOf(bill, 'juros') + centsOf(bill, 'outros_creditos');
  return 0n;
};

/** Returns what the payer paid, which is `valor_pago` at every bank. */
export const amountPaid = (bank: string, width: number, bill: Bill): Cell => {
  const stated = centsOf(bill, 'valor_pago');
  const additions = centsOf(bill, 'juros') + centsOf(bill, 'outros_creditos');
  const due = centsOf(bill, 'valor') - centsOf(bill, 'desconto') - centsOf(bill, 'abatimento') + additions;

  // An amount that already equals what was due lacks nothing, as when the fee is billed monthly.
  if (stated === 0n || stated === due) return bill['valor_pago'] ?? null;
  return { kind: 'number', text: decimalText(stated + omittedFromPayment(bank, width, bill), 2) };
};

/** A trailer's sum of `valor` over the file's bills, or over those with one `movimento`. */
type TrailerTotal = { readonly at: string; readonly movement?: string };

/** The trailers of other banks, and all of CNAB 240, state the whole portfolio or zeros. */
const trailerTotals400: Readonly<Record<string, readonly TrailerTotal[]>> = {
  [itau]: [{ at: '221-234' }],
  [bradesco]: [
    { at: '63-74', movement: '02' },
    { at: '92-103', movement: '06' },
  ],
};

export type AmountCheck = {
  readonly add: (bill: Bill) => void;
  /** Says that the trailer's amounts agree with the bills. Empty if they do not, or if it states none. */
  readonly notes: (trailer: string) => Notice[];
  readonly disagreement: (trailer: string) => string | undefined;
};

export const openAmountCheck = (bank: string, width: number): AmountCheck => {
  const totals = (width === 400 ? (trailerTotals400[bank] ?? []) : []).map((total) => ({
    ...total,
    sum: 0n,
  }));

  const add = (bill: Bill): void => {
    for (const total of totals)
      if (total.movement === undefined || total.movement === cellText(bill['movimento']))
        total.sum += centsOf(bill, 'valor');
  };

  const statedIn = (trailer: string) =>
    totals
      .map((total) => ({ ...total, cents: decimalOf(trailer.slice(...boundsOf(total.at)), 0) ?? 0n }))
      .filter(({ cents }) => cents !== 0n);

  const disagreement = (trailer: string): string | undefined => {
    const wrong = statedIn(trailer).find(({ cents, sum }) => cents !== sum);
    if (!wrong) return undefined;

    const bills = wrong.movement ? ` with movimento ${wrong.movement}` : '';
    return `the sum of valor in trailer DISAGREES: it states ${decimalText(wrong.cents, 2)} at ${wrong.at}, but the records${bills} give ${decimalText(wrong.sum, 2)}`;
  };

  const notes = (trailer: string): Notice[] =>
    statedIn(trailer).length > 0 && disagreement(trailer) === undefined
      ? [totalAgreesNotice({ sum: 'valor', record: 'trailer' })]
      : [];

  return { add, notes, disagreement };
};
