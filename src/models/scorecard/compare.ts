import { sum } from '../../shared/sum.ts';
import { type Band, byScore, type ScoredBand, totalOf } from './counts.ts';

/**
 * A group of applicants who share an outcome and a score under each of two compared models, with the sum of
 * their weights and of their squared weights. In an unweighted sample, both sums equal the count.
 */
export type Cell = {
  readonly scores: readonly [number, number];
  readonly isBad: boolean;
  readonly weight: number;
  readonly squares: number;
};

export type Comparison = {
  /** AUC of each of the two scores. */
  readonly auc: readonly [number, number];
  /** The second AUC minus the first. `error` is its standard error. */
  readonly difference: number;
  readonly error: number;
};

/** Sums the good and bad applicants per score, for one of the two compared models. */
export const bandsOfCells = (cells: readonly Cell[], which: 0 | 1): ScoredBand[] =>
  byScore(
    cells.map(({ scores, isBad, weight }) => ({
      score: scores[which],
      good: isBad ? 0 : weight,
      bad: isBad ? weight : 0,
    })),
  );

/**
 * Returns DeLong's placement value for each group of applicants: the share of the applicants with the
 * opposite outcome (good or bad) that the score ranks correctly against it. Ties count half.
 */
const placements = (cells: readonly Cell[], which: 0 | 1): number[] => {
  const bands = bandsOfCells(cells, which);
  const total = totalOf(bands);
  const below = new Map<number, Band>();
  const passed = { good: 0, bad: 0 };
  for (const { score, good, bad } of bands) {
    below.set(score, { good: passed.good + good / 2, bad: passed.bad + bad / 2 });
    passed.good += good;
    passed.bad += bad;
  }
  return cells.map(({ scores, isBad }) => {
    const { good, bad } = below.get(scores[which]) ?? passed;
    return isBad ? 1 - good / total.good : bad / total.bad;
  });
};

/**
 * Compares the AUCs of two scores on the same applicants, with a weighted version of the paired test of E.
 * DeLong et al. (1988). With a constant second score, it gives the standard error of the first AUC.
 * @returns undefined if there are no good or no bad applicants
 */
export const compareScores = (cells: readonly Cell[]): Comparison | undefined => {
  const [first, second] = [placements(cells, 0), placements(cells, 1)];
  const sides = [true, false].map((side) => {
    const members = [...cells.entries()].filter(([, { isBad }]) => isBad === side);
    const weight = sum(members.map(([, cell]) => cell.weight));
    const mean = (placed: readonly number[]): number =>
      sum(members.map(([at, cell]) => cell.weight * (placed[at] as number))) / weight;
    const auc = [mean(first), mean(second)] as const;
    const off = (at: number): number => (second[at] as number) - (first[at] as number) - (auc[1] - auc[0]);
    return {
      weight,
      auc,
      variance: sum(members.map(([at, cell]) => cell.squares * off(at) ** 2)) / weight ** 2,
    };
  });
  const [bad, good] = sides;
  if (!bad || !good || bad.weight === 0 || good.weight === 0) return undefined;
  return {
    auc: bad.auc,
    difference: bad.auc[1] - bad.auc[0],
    error: Math.sqrt(bad.variance + good.variance),
  };
};
