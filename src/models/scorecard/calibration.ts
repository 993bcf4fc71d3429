import type { Band } from './counts.ts';
import { fitLogistic } from './logistic.ts';

/**
 * Maps a score to the log-odds of default: `intercept + slope * score`, with a negative slope. `people` is
 * the sample size.
 */
export type Calibration = { readonly intercept: number; readonly slope: number; readonly people: number };

/** Scores are centred and scaled by these typical values, to keep the regression numerically stable. */
const centre = 600;
const unit = 20;

/**
 * Fits the mapping from score to probability of default on out-of-sample applicants. It is logistic, because
 * a step function per score would overfit. The predicted number of defaults equals the observed one. `scores`
 * holds weighted counts by score, and `people` is the unweighted sample size.
 * @returns undefined if the score does not predict default, or the applicants are all good or all bad
 */
export const calibrate = (
  scores: readonly (Band & { readonly score: number })[],
  people: number,
): Calibration | undefined => {
  const good = Float64Array.from(scores, (band) => band.good);
  const bad = Float64Array.from(scores, (band) => band.bad);
  if (!good.some(Boolean) || !bad.some(Boolean)) return undefined;
  const column = Float64Array.from(scores, ({ score }) => (score - centre) / unit);
  const { intercept, weights } = fitLogistic({ columns: [column], good, bad });
  const slope = (weights[0] ?? 0) / unit;
  return slope < 0 ? { intercept: intercept - slope * centre, slope, people } : undefined;
};

/** Returns the probability of default for a score. */
export const probabilityOf = ({ intercept, slope }: Calibration, score: number): number =>
  1 / (1 + Math.exp(-intercept - slope * score));

/** Raises the log-odds of default at every score by `shift`. */
export const shiftLevel = (calibration: Calibration, shift: number): Calibration => ({
  ...calibration,
  intercept: calibration.intercept + shift,
});

/**
 * Whether a cut-off given in points is evidently a percentage with the `%` left out. No applicant scores
 * below 100, and a cut-off of 0 is the accepted way to approve everybody.
 */
export const looksLikePercentage = (cutOff: number): boolean => cutOff > 0 && cutOff < 100;

/** The lowest score whose probability of default is at most `probability`. */
export const cutOffFor = ({ intercept, slope }: Calibration, probability: number): number =>
  Math.ceil((Math.log(probability / (1 - probability)) - intercept) / slope - 1e-9);
