import { dividedRound } from '../shared/decimal.ts';

/**
 * The components of a debt or payment: common fund, administration fee and reserve fund. By law, obligations
 * are expressed as a percentage of the asset's price (Lei 11.795/2008, art. 27, §1), so they follow that
 * price.
 */
export type Parts = {
  readonly fundoComum: bigint;
  readonly taxaAdministracao: bigint;
  readonly fundoReserva: bigint;
};

const partNames = ['fundoComum', 'taxaAdministracao', 'fundoReserva'] as const;

/**
 * 100% of the asset's price. A share is a fixed-point fraction of that price, at a scale so fine that
 * truncation in divisions never amounts to a cent.
 */
export const fullShare = 10n ** 30n;

/**
 * Converts a percentage to a fixed-point fraction of `fullShare`. The input is in ten-thousandths of a
 * percent: 15 % is `150_000n`.
 */
const shareOf = (percentage: bigint): bigint => (fullShare * percentage) / 1_000_000n;

/** Converts a fixed-point fraction of `fullShare` to ten-thousandths of a percent, rounded. */
export const percentageOf = (share: bigint): bigint => dividedRound(share * 1_000_000n, fullShare);

/**
 * A consórcio contract's instalment terms. The administration fee and reserve fund are in ten-thousandths of
 * a percent of the asset's price; the monthly insurance rate (`seguroMensal`) is in millionths of a percent.
 */
export type Terms = {
  /** Number of monthly instalments. */
  readonly prazo: number;
  readonly taxaAdministracao: bigint;
  readonly fundoReserva: bigint;
  readonly seguroMensal: bigint;
  /** The basis of the insurance premium: the outstanding balance or the whole credit. */
  readonly seguroSobre: 'saldo' | 'credito';
};

/**
 * A reduced instalment (parcela reduzida): up to the month of contemplation, `mes`, the member pays only
 * `percentual` of each component, in ten-thousandths of a percent. The balance is then spread over the rest.
 */
export type Reduction = { readonly percentual: bigint; readonly mes: number };

/**
 * A member's debt, in fixed-point fractions of the asset's price (see `fullShare`). Each instalment but the
 * last is the amount `regular.of` divided by the month count `regular.months`.
 */
export type Debt = {
  readonly owed: Parts;
  readonly regular: { readonly of: Parts; readonly months: number };
  /** Total number of instalments. The last one absorbs the rounding remainder. */
  readonly months: number;
  readonly reduction?: Reduction | undefined;
};

/** One instalment, in cents. `number` starts at 1, and `price` is the asset's price in that month. */
export type Instalment = Parts & {
  readonly number: number;
  readonly price: bigint;
  readonly seguro: bigint;
  readonly total: bigint;
};

export const sumOf = ({ fundoComum, taxaAdministracao, fundoReserva }: Parts): bigint =>
  fundoComum + taxaAdministracao + fundoReserva;

const eachPart = (make: (part: (typeof partNames)[number]) => bigint): Parts => {
  const [fundoComum, taxaAdministracao, fundoReserva] = partNames.map(make) as [bigint, bigint, bigint];
  return { fundoComum, taxaAdministracao, fundoReserva };
};

export const minOf = (one: bigint, other: bigint): bigint => (one < other ? one : other);

/** Returns a new member's debt, payable in equal instalments. */
export const newDebt = ({
  prazo,
  taxaAdministracao,
  fundoReserva,
}: Pick<Terms, 'prazo' | 'taxaAdministracao' | 'fundoReserva'>): Debt => {
  const owed = {
    fundoComum: fullShare,
    taxaAdministracao: shareOf(taxaAdministracao),
    fundoReserva: shareOf(fundoReserva),
  };
  return { owed, regular: { of: owed, months: prazo }, months: prazo };
};

/**
 * Subtracts a payment from a debt, after converting it from cents to a fraction of the asset's price on the
 * day of payment.
 */
const less = (owed: Parts, paid: Parts, price: bigint): Parts =>
  // The division rounds the payment down, so the remaining debt errs upwards, and a debt of exactly half a
  // cent still rounds up.
  eachPart((part) => owed[part] - minOf((paid[part] * fullShare) / price, owed[part]));

/**
 * Yields a debt's instalments in cents, at the asset's price in each month. Each component is rounded
 * separately, because it is printed and booked separately. The last instalment absorbs the rounding
 * remainder, so at a constant price each component adds up to the amount owed, to the cent. No component is
 * ever negative.
 */
export function* instalmentsOf(
  debt: Debt,
  { seguroMensal, seguroSobre }: Pick<Terms, 'seguroMensal' | 'seguroSobre'>,
  priceIn: (month: number) => bigint,
): Generator<Instalment, void> {
  const { months, reduction } = debt;
  let { owed: left, regular } = debt;

  for (let number = 1; number <= months; number++) {
    const price = priceIn(number);
    const insured = seguroSobre === 'saldo' ? sumOf(left) : fullShare;
    const due = reduction && number <= reduction.mes ? reduction.percentual : 1_000_000n;
    const paid = eachPart((part) => {
      const rest = dividedRound(left[part] * price, fullShare);
      const usual = dividedRound(
        regular.of[part] * price * due,
        fullShare * BigInt(regular.months) * 1_000_000n,
      );
      return number === months ? rest : minOf(usual, rest);
    });
    const seguro = dividedRound(insured * price * seguroMensal, fullShare * 100_000_000n);
    yield { number, price, ...paid, seguro, total: sumOf(paid) + seguro };

    left = less(left, paid, price);
    if (number === reduction?.mes) regular = { of: left, months: months - number };
  }
}

/** The debt that remains once these instalments are paid. */
export const debtAfter = (owed: Parts, paid: readonly Instalment[]): Parts =>
  paid.reduce((left, instalment) => less(left, instalment, instalment.price), owed);

/** Returns the total in cents of components that are given as fractions of the asset's price. */
export const costOf = (shares: Parts, price: bigint): bigint =>
  dividedRound(sumOf(shares) * price, fullShare);

/**
 * Returns the debt after a winning bid, which prepays future instalments (Resolução BCB 285/2023, art. 12).
 * The contract decides whether the bid pays the `last` instalments, shortening the term, or reduces `each`
 * instalment. `bid` and `price` are in cents on the day of the group's assembly. Returns undefined if the
 * debt is paid off.
 */
export const afterBid = (
  debt: Debt,
  {
    paid,
    bid,
    price,
    pays,
  }: { paid: readonly Instalment[]; bid: bigint; price: bigint; pays: 'last' | 'each' },
): Debt | undefined => {
  const left = debtAfter(debt.owed, paid);
  if (bid >= costOf(left, price)) return undefined;
  const part = (share: bigint): bigint => dividedRound(bid * share, sumOf(left));
  const [taxaAdministracao, fundoReserva] = [part(left.taxaAdministracao), part(left.fundoReserva)];
  const fundoComum = bid - taxaAdministracao - fundoReserva;
  const owed = less(left, { fundoComum, taxaAdministracao, fundoReserva }, price);
  const remaining = debt.months - paid.length;
  if (pays === 'each') return { owed, regular: { of: owed, months: remaining }, months: remaining };

  // A winning bid is a contemplation, so it ends a reduction.
  const { of, months } = debt.reduction ? { of: left, months: remaining } : debt.regular;
  // A remainder below 1 % of an instalment is rounding, and goes into the last instalment rather than a new
  // one.
  const hundredths = Number((sumOf(owed) * BigInt(months) * 100n) / sumOf(of));
  const needed = Math.max(1, Math.ceil(hundredths / 100 - 0.01));
  return { owed, regular: { of, months }, months: Math.min(remaining, needed) };
};
