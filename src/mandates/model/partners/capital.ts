import { startOf } from '../instruments.ts';
import { validityOf } from '../members.ts';
import type { Company } from '../schema.ts';
import { contains, isEmpty, type Office, type Span, spanOf } from '../terms.ts';

/**
 * The total number of shares stated in a legal document. The total still applies after the document expires, but stops
 * applying if the document is revoked.
 */
export type StatedCapital = Span & { shares: number };

/**
 * The data from which a company's total shares are computed. `pool` has the shareholdings of the role that a rule
 * counts, `others` has those of the other roles, and `totals` has the totals stated in legal documents.
 */
export type Capital = {
  pool: readonly Office[];
  others: readonly Office[];
  totals: readonly StatedCapital[];
};

/** Returns the share totals stated in a company's legal documents, sorted by date and then by size, ascending. */
export const statedCapitalOf = ({ instruments = [] }: Company): StatedCapital[] =>
  instruments
    .flatMap((instrument) => {
      const { capital: shares, until, revokedAt } = instrument;
      const from = startOf(instrument);
      if (!shares || isEmpty(spanOf(validityOf({ from, until, revokedAt })))) return [];

      return { ...spanOf(validityOf({ from, revokedAt })), shares };
    })
    .sort((one, other) => one.start - other.start || one.shares - other.shares);

export const weightAt = (pool: readonly Office[], time: number): number =>
  pool.reduce((sum, office) => sum + (contains(office, time) ? (office.member.weight ?? 0) : 0), 0);

/**
 * Returns the number of shares owned at `time`. Each person in `others` is counted only once, because a spreadsheet may
 * repeat a person's shares for each of their roles.
 */
export const heldAt = ({ pool, others }: Capital, time: number): number => {
  const inOffice = (offices: readonly Office[]) => offices.filter((office) => contains(office, time));

  const weights = new Map<string, number>();
  for (const { member } of inOffice(others))
    weights.set(member.person, Math.max(weights.get(member.person) ?? 0, member.weight ?? 0));
  for (const { member } of inOffice(pool)) weights.delete(member.person);

  return weights.values().reduce((sum, weight) => sum + weight, weightAt(pool, time));
};

/** Returns the periods at whose start or end the capital or its holders can change. */
export const periodsOf = ({ pool, others, totals }: Capital): Span[] => [...pool, ...others, ...totals];

/**
 * Returns the company's total shares at `time`: the latest total stated in a legal document or, if larger, the most
 * shares that its owners have held at once since then. A partner's departure therefore does not lower the total.
 */
export const capitalAt = (capital: Capital, time: number): number => {
  const { start: since = -Infinity, shares = 0 } =
    capital.totals.findLast((one) => contains(one, time)) ?? {};
  const starts = new Set(periodsOf(capital).map(({ start }) => start));

  const held = [...starts]
    .filter((start) => since <= start && start <= time)
    .map((start) => heldAt(capital, start));
  return Math.max(shares, ...held);
};
