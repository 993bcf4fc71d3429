import type { Comparison } from '../scorecard/compare.ts';
import type { Backtest, Evaluation } from '../training/evaluation.ts';

/** The minimum number of defaults to train on. It is a judgement call, not derived from theory. */
const minBad = 200;

/**
 * The largest drop in AUC that still counts as ranking equally well, provided that the drop is also not
 * statistically significant.
 */
const aucMargin = 0.02;

const roundingError = 1e-12;

export type Trial = {
  readonly evaluation: Evaluation;
  /**
   * The comparison of champion (first) and candidate (second) on the same applicants of the newest matured
   * months. Applicants approved below the cut-off for exploration represent the refused ones. Null if there
   * is no champion; undefined if those months lack good or bad outcomes.
   */
  readonly againstChampion: Comparison | null | undefined;
  /** The champion's predicted and actual defaults on the candidate's back-test months. */
  readonly championBacktest?: Backtest | null | undefined;
  /**
   * The candidate's predicted and actual defaults on the months used to compare it with the champion, if
   * those differ from its own back-test months.
   */
  readonly candidateBacktest?: Backtest | null | undefined;
};

const shown = (share: number): string => share.toFixed(3);

/**
 * Whether the champion's predicted default level is significantly wrong and the candidate's is clearly
 * closer.
 */
const isBetterCalibrated = (candidate: Backtest, champion: Backtest): boolean => {
  const gap = ({ real, expected }: Backtest): number => Math.abs(real - expected);
  return gap(champion) > 2 * champion.error && gap(candidate) < gap(champion) - champion.error;
};

const comparisonObjection = ({
  evaluation,
  againstChampion,
  championBacktest,
  candidateBacktest: recent = evaluation.recent,
}: Trial): string[] => {
  if (againstChampion === null) return [];
  if (againstChampion === undefined) return ['the newest matured months have no good or no bad outcomes'];
  const { auc, difference, error } = againstChampion;
  const ranksAsWell = difference >= -Math.min(2 * error, aucMargin) - roundingError;
  if (difference > 2 * error) return [];
  if (ranksAsWell && recent && championBacktest && isBetterCalibrated(recent, championBacktest)) return [];
  const calibration = ranksAsWell ? ', and it is not better calibrated' : '';
  return [
    `it is not better than the champion beyond chance: AUC ${shown(auc[1])} against ${shown(auc[0])} (± ${shown(error)})${calibration}`,
  ];
};

/**
 * Returns the objections to a version becoming the champion; an empty list means that it passes. It must rank
 * better than the champion, or equally well with a better calibration. The two are compared on all
 * applicants: among approved ones alone, a scorecard trained on them looks better than the scorecard that
 * approved them, even when it is worse.
 */
export const gate = (trial: Trial): string[] => {
  const { bad, unexplained, recent, blind } = trial.evaluation;
  const objections: string[] = [];
  if (bad < minBad) objections.push(`it was trained on ${bad} bad outcomes; at least ${minBad} are required`);
  if (blind)
    objections.push(
      'no refused applicants were explored, so its performance on them is unknown: add `propensao` to `applications`',
    );
  for (const variable of unexplained)
    objections.push(
      `applicants without ${variable} default far more often than others: ` +
        'explain in `missing` why it is missing, or remove the variable',
    );
  if (recent && Math.abs(recent.real - recent.expected) > 3 * recent.error)
    objections.push(
      `in the newest matured months it predicts ${Math.round(recent.expected)} defaults, but there were ${Math.round(recent.real)}`,
    );
  return [...objections, ...comparisonObjection(trial)];
};
