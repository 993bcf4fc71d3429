import { sum } from '../../shared/sum.ts';
import { type Calibration, probabilityOf } from '../scorecard/calibration.ts';
import { auc, byScore, peopleOf, totalOf } from '../scorecard/counts.ts';
import type { ScoreCount } from '../training/validation.ts';
import type { Point } from './plot.ts';

/** The ROC curve: the shares of good (x) and bad (y) applicants that each cut-off refuses. */
export const rocCurve = (scores: readonly ScoreCount[]): Point[] => {
  const total = totalOf(scores);
  if (total.good === 0 || total.bad === 0) return [];
  const refused = { good: 0, bad: 0 };
  const points = byScore(scores).map(({ good, bad }): Point => {
    refused.good += good;
    refused.bad += bad;
    return [refused.good / total.good, refused.bad / total.bad];
  });
  return [[0, 0], ...points];
};

export type Outcomes = {
  readonly people: number;
  readonly predicted: number;
  readonly actual: number;
  /** The binomial test: standard errors by which the actual default rate exceeds the predicted one. */
  readonly z: number;
  readonly auc: number | undefined;
};

/** Predicted and actual default rates; undefined without matured outcomes. */
export const outcomesOf = (scores: readonly ScoreCount[], calibration: Calibration): Outcomes | undefined => {
  const total = totalOf(scores);
  const people = peopleOf(total);
  if (people === 0) return undefined;
  const chance = ({ score }: ScoreCount): number => probabilityOf(calibration, score);
  const expected = sum(scores.map((each) => peopleOf(each) * chance(each)));
  const error = Math.sqrt(sum(scores.map((each) => each.squares * chance(each) * (1 - chance(each)))));
  return {
    people,
    predicted: expected / people,
    actual: total.bad / people,
    z: (total.bad - expected) / error,
    auc: auc(byScore(scores)),
  };
};

/** The upper limit of the probability of default for each rating grade. It doubles from grade to grade. */
const gradeLimits = [0.005, 0.01, 0.02, 0.04, 0.08, 0.16, 0.32, 0.64, 1];

export type Grade = Outcomes & { readonly name: string; readonly from: number; readonly upTo: number };

/** The rating grades that have outcomes, safest first. */
export const gradesOf = (scores: readonly ScoreCount[], calibration: Calibration): Grade[] =>
  gradeLimits.flatMap((upTo, at) => {
    const from = gradeLimits[at - 1] ?? 0;
    const members = scores.filter(({ score }) => {
      const chance = probabilityOf(calibration, score);
      return chance > from && chance <= upTo;
    });
    const outcomes = outcomesOf(members, calibration);
    return outcomes ? [{ name: String.fromCharCode(65 + at), from, upTo, ...outcomes }] : [];
  });
