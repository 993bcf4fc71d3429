// Every credit model metric is a function of counts per band. SQL does the counting, and this file the
// arithmetic.

import { sum } from '../../shared/sum.ts';

/**
 * The numbers of good and bad applicants in a score band or a variable's bin. Weighted and expected counts
 * may be fractional.
 */
export type Band = { readonly good: number; readonly bad: number };

export const totalOf = (bands: readonly Band[]): Band => ({
  good: sum(bands.map(({ good }) => good)),
  bad: sum(bands.map(({ bad }) => bad)),
});

export const peopleOf = ({ good, bad }: Band): number => good + bad;

/**
 * A value that fewer applicants have is rare, and its own default rate is mostly noise. Rare categories are pooled
 * into one band.
 */
export const rarePeople = 50;

export type ScoredBand = Band & { readonly score: number };

/** Sums the counts per score, lowest (riskiest) score first. */
export const byScore = (people: readonly ScoredBand[]): ScoredBand[] =>
  [...Map.groupBy(people, ({ score }) => score)]
    .map(([score, some]) => ({ score, ...totalOf(some) }))
    .sort((one, next) => one.score - next.score);

/**
 * L. Kish's effective sample size, from the sum of a sample's weights and that of their squares. Without weights, it is
 * the number of rows.
 */
export const effectiveSize = (weights: number, squares: number): number =>
  squares > 0 ? weights * (weights / squares) : 0;

/** Replaces a zero count with 0.5, which keeps logarithms finite without affecting other bands. */
export const atLeastHalf = (count: number): number => (count > 0 ? count : 0.5);

/**
 * Returns a band's weight of evidence: ln(its share of the good / its share of the bad). Positive means safer
 * than average.
 */
export const woe = ({ good, bad }: Band, total: Band): number =>
  Math.log(atLeastHalf(good) / total.good / (atLeastHalf(bad) / total.bad));

/**
 * Returns the divergence of two distributions over the same bands: the sum of (a - b) ln(a / b) over their
 * shares. Between good and bad applicants it is the information value; between two periods, the population
 * stability index (PSI).
 * @returns undefined if either distribution is empty
 */
export const divergence = (some: readonly number[], others: readonly number[]): number | undefined => {
  const [a, b] = [sum(some), sum(others)];
  if (a === 0 || b === 0) return undefined;
  return sum(
    some.map((count, at) => {
      const other = others[at] ?? 0;
      if (count === 0 && other === 0) return 0;
      const [p, q] = [atLeastHalf(count) / a, atLeastHalf(other) / b];
      return (p - q) * Math.log(p / q);
    }),
  );
};

/**
 * Returns the information value or PSI expected by chance, between samples of `a` and `b` people drawn from
 * one distribution. That statistic is about (1/a + 1/b) times a chi-square variable with bands - 1 degrees of
 * freedom (B. Yurdakul, 2018).
 */
export const expectedDivergence = (bands: number, a: number, b: number): number =>
  (bands - 1) * (1 / a + 1 / b);

/**
 * The 99th percentile of the chi-square distribution with `freedom` degrees of freedom (Wilson and Hilferty's
 * approximation, accurate to 1 % for 2 or more degrees).
 */
const chiSquare99 = (freedom: number): number => {
  const spread = 2 / (9 * freedom);
  return freedom * (1 - spread + 2.326348 * Math.sqrt(spread)) ** 3;
};

/** Returns the PSI that chance alone exceeds in 1 % of samples. */
export const divergenceLimit = (bands: number, a: number, b: number): number =>
  bands < 2 ? 0 : chiSquare99(bands - 1) * (1 / a + 1 / b);

/**
 * Returns the AUC: the probability that a bad applicant is ranked riskier than a good one, with ties counting
 * half. Bands must be sorted riskiest first.
 * @returns undefined if there are no good or no bad applicants
 */
export const auc = (bands: readonly Band[]): number | undefined => {
  let [bads, goods, pairs] = [0, 0, 0];
  for (const { good, bad } of bands) {
    pairs += good * (bads + bad / 2);
    bads += bad;
    goods += good;
  }
  return bads > 0 && goods > 0 ? pairs / bads / goods : undefined;
};

/**
 * Returns the Kolmogorov-Smirnov statistic: the largest gap between the cumulative shares of bad and good
 * applicants, measured at band edges.
 */
export const ks = (bands: readonly Band[]): number | undefined => {
  const total = totalOf(bands);
  if (total.good === 0 || total.bad === 0) return undefined;
  let [bads, goods, maxGap] = [0, 0, 0];
  for (const { good, bad } of bands) {
    bads += bad;
    goods += good;
    maxGap = Math.max(maxGap, Math.abs(bads / total.bad - goods / total.good));
  }
  return maxGap;
};
