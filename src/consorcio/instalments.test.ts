import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { dividedRound } from '../shared/decimal.ts';
import { afterBid, costOf, debtAfter, instalmentsOf, newDebt, type Terms } from './instalments.ts';

const terms: fc.Arbitrary<Terms> = fc.record({
  prazo: fc.integer({ min: 1, max: 240 }),
  taxaAdministracao: fc.bigInt(0n, 400_000n),
  fundoReserva: fc.bigInt(0n, 50_000n),
  seguroMensal: fc.bigInt(0n, 100_000n),
  seguroSobre: fc.constantFrom('saldo', 'credito'),
});
const price = fc.bigInt(1n, 10n ** 10n);
const plan = { prazo: 60, taxaAdministracao: 150_000n, fundoReserva: 20_000n } as const;
const uninsured = { seguroMensal: 0n, seguroSobre: 'saldo' } as const;

describe('instalments', () => {
  it('at a constant price, the instalments of each component add up to its contractual percentage of the price, to the cent', () => {
    fc.assert(
      fc.property(terms, price, (contract, credit) => {
        const all = [...instalmentsOf(newDebt(contract), contract, () => credit)];
        expect(all).toHaveLength(contract.prazo);
        const paid = (part: 'fundoComum' | 'taxaAdministracao' | 'fundoReserva') =>
          all.reduce((sum, instalment) => sum + instalment[part], 0n);
        expect([paid('fundoComum'), paid('taxaAdministracao'), paid('fundoReserva')]).toEqual([
          credit,
          dividedRound(credit * contract.taxaAdministracao, 1_000_000n),
          dividedRound(credit * contract.fundoReserva, 1_000_000n),
        ]);
      }),
    );
  });

  it('instalments pay off the whole debt with no negative component, however the price changes', () => {
    const prices = fc.array(fc.bigInt(100_000n, 10n ** 9n), { minLength: 20, maxLength: 20 });
    fc.assert(
      fc.property(terms, prices, (contract, yearly) => {
        const debt = newDebt(contract);
        const priceIn = (month: number) => yearly[Math.floor((month - 1) / 12)] ?? 1n;
        const all = [...instalmentsOf(debt, contract, priceIn)];
        // Rounding the last instalment can leave half a cent owed in each of the common fund, administration
        // fee and reserve fund.
        expect(costOf(debtAfter(debt.owed, all), priceIn(contract.prazo))).toBeLessThanOrEqual(2n);
        const parts = all.flatMap(({ fundoComum, taxaAdministracao, fundoReserva, seguro }) => [
          fundoComum,
          taxaAdministracao,
          fundoReserva,
          seguro,
        ]);
        expect(parts.filter((part) => part < 0n)).toEqual([]);
      }),
    );
  });

  it('instalments are equal except for the last, which absorbs the rounding', () => {
    // A credit of 50,000.00 over 60 months with a 15 % fee costs 833.33 + 125.00 of fee a month. Rounding
    // leaves 20 cents for the last instalment.
    const all = [...instalmentsOf(newDebt({ ...plan, fundoReserva: 0n }), uninsured, () => 5_000_000n)];
    expect(new Set(all.slice(0, -1).map(({ total }) => total))).toEqual(new Set([95_833n]));
    expect(all.at(-1)?.total).toBe(95_853n);
  });

  it("instalments rise with the asset's price, and earlier payments still count as the same percentage of it", () => {
    const debt = newDebt({ prazo: 24, taxaAdministracao: 0n, fundoReserva: 0n });
    const all = [...instalmentsOf(debt, uninsured, (month) => (month <= 12 ? 2_400_000n : 4_800_000n))];
    expect([all[11]?.total, all[12]?.total, all[23]?.total]).toEqual([100_000n, 200_000n, 200_000n]);
  });

  it('charges insurance on the outstanding balance or on the credit', () => {
    const insured = (seguroSobre: Terms['seguroSobre']) =>
      [...instalmentsOf(newDebt(plan), { seguroMensal: 38_500n, seguroSobre }, () => 3_000_000n)].map(
        ({ seguro }) => seguro,
      );
    // The monthly insurance premium is 0.0385 % of the outstanding balance (35,100.00 at first), or of the
    // credit (30,000.00).
    expect([insured('saldo')[0], insured('saldo')[59], insured('credito')[59]]).toEqual([
      1_351n,
      23n,
      1_155n,
    ]);
  });
});

describe('a bid', () => {
  const debt = newDebt(plan);
  const paid = [...instalmentsOf(debt, uninsured, () => 6_000_000n)].slice(0, 1);

  it('a bid of 30 % of the price shortens the term: it pays off the last 15 instalments in full and part of the one before them', () => {
    const after = afterBid(debt, { paid, bid: 1_800_000n, price: 6_000_000n, pays: 'last' });
    const left = after ? [...instalmentsOf(after, uninsured, () => 6_000_000n)] : [];
    // The debt, with fees, is 70,200.00, in instalments of 1,170.00. After one instalment and the bid of
    // 18,000.00, 51,030.00 is left.
    expect([left.length, left[0]?.total, left.at(-1)?.total]).toEqual([44, 117_000n, 72_000n]);
    expect(left.reduce((sum, { total }) => sum + total, 0n)).toBe(5_103_000n);
  });

  it('a bid applied to all remaining instalments lowers their amount and keeps the term', () => {
    const after = afterBid(debt, { paid, bid: 1_800_000n, price: 6_000_000n, pays: 'each' });
    const left = after ? [...instalmentsOf(after, uninsured, () => 6_000_000n)] : [];
    expect([left.length, left[0]?.total]).toEqual([59, 86_491n]);
    expect(left.reduce((sum, { total }) => sum + total, 0n)).toBe(5_103_000n);
  });

  it('a bid reduces the debt by its amount to within a cent, whether it shortens the term or lowers the instalments', () => {
    const pays = fc.constantFrom('last', 'each');
    const bidOf = fc.bigInt(1n, 1_000_000n);
    fc.assert(
      fc.property(
        terms,
        fc.bigInt(1_000_000n, 10n ** 10n),
        bidOf,
        pays,
        fc.nat(239),
        (contract, price, ...more) => {
          const [share, pays, month] = more;
          const bid = 1n + (price * share) / 1_000_000n;
          const debt = newDebt(contract);
          const paid = [...instalmentsOf(debt, contract, () => price)].slice(0, month % contract.prazo);
          const owed = costOf(debtAfter(debt.owed, paid), price);
          const after = afterBid(debt, { paid, bid, price, pays });
          const left = after ? [...instalmentsOf(after, uninsured, () => price)] : [];
          expect(left.length).toBeLessThanOrEqual(contract.prazo - paid.length);
          const rest = left.reduce((sum, { total }) => sum + total, 0n) - (owed > bid ? owed - bid : 0n);
          // The total may be a cent off, because the common fund, administration fee and reserve fund are
          // each rounded separately.
          expect(rest >= -1n && rest <= 1n).toBe(true);
        },
      ),
    );
  });
});
