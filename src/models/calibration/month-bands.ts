import { sum } from '../../shared/sum.ts';
import type { ScoredBand } from '../scorecard/counts.ts';

/** The applicants of one month who share a score. `good` and `bad` are weighted. */
export type MonthBand = ScoredBand & {
  readonly month: string;
  /** False if the score was trained on these applicants. */
  readonly isHeldOut: boolean;
  /** The unweighted numbers of applicants and of defaults. */
  readonly rows: number;
  readonly defaults: number;
  /** The sum of the squared sampling weights, of all applicants and of those who defaulted. */
  readonly squares: number;
  readonly badSquares: number;
};

export const countRows = (bands: readonly MonthBand[]): number => sum(bands.map(({ rows }) => rows));

export const countDefaults = (bands: readonly MonthBand[]): number =>
  sum(bands.map(({ defaults }) => defaults));

/** Groups bands, which are in the order of their months, by month. */
export const newestMonthsFirst = (bands: readonly MonthBand[]): MonthBand[][] =>
  [...Map.groupBy(bands, ({ month }) => month).values()].reverse();
