import type { Comparison } from '../scorecard/compare.ts';
import type { Backtest, Evaluation } from '../training/evaluation.ts';
import type { Objection } from '../versions/objection-wording.ts';

/** The minimum number of defaults to train on. It is a judgement call, not derived from theory. */
const minBad = 200;

/**
 * The largest drop in AUC that still counts as ranking equally well, provided that the drop is also not
 * statistically significant.
 */
const aucMargin = 0.02;

/** A drop in AUC up to this does no harm, even if a large sample makes it significant. */
const negligibleLoss = 0.005;

/** Below this AUC, a score hardly ranks. A small sample must also rule out `usableAuc`, or chance would decide. */
const minAuc = 0.6;
const usableAuc = 0.7;

const roundingError = 1e-12;

export type Trial = {
  /** Whether the gate itself would promote the version, which then has to be better than the champion. */
  readonly isAutomatic?: boolean | undefined;
  readonly evaluation: Evaluation;
  /**
   * The comparison of champion (first) and candidate (second) on the same applicants of the newest matured
   * months. Applicants approved below the cut-off for exploration represent the refused ones. Null if there
   * is no champion; undefined if those months lack good or bad outcomes.
   */
  readonly againstChampion: Comparison | null | undefined;
  /** Whether the champion's training rows now have other keys, which can leave no rows to compare on. */
  readonly isRekeyed?: boolean;
  /** The champion's predicted and actual defaults on the candidate's back-test months. */
  readonly championBacktest?: Backtest | null | undefined;
  /**
   * The candidate's predicted and actual defaults on the months used to compare it with the champion, if
   * those differ from its own back-test months.
   */
  readonly candidateBacktest?: Backtest | null | undefined;
};

/**
 * Whether the champion's predicted default level is significantly wrong and the candidate's is clearly
 * closer.
 */
const isBetterCalibrated = (candidate: Backtest, champion: Backtest): boolean => {
  const gap = ({ real, expected }: Backtest): number => Math.abs(real - expected);
  return gap(champion) > 2 * champion.error && gap(candidate) < gap(champion) - champion.error;
};

const comparisonObjection = ({
  isAutomatic,
  evaluation,
  againstChampion,
  isRekeyed,
  championBacktest,
  candidateBacktest: recent = evaluation.recent,
}: Trial): Objection[] => {
  if (againstChampion === null) return [];
  if (againstChampion === undefined) return [{ code: 'incomparable', ...(isRekeyed && { isRekeyed }) }];

  const { auc, difference, error } = againstChampion;
  const figures = { auc: auc[1], champion: auc[0], error };
  const byChance = Math.min(2 * error, aucMargin) + roundingError;
  if (difference > 2 * error) return [];
  if (-difference > Math.max(byChance, negligibleLoss)) return [{ code: 'worse', ...figures }];

  if (recent && championBacktest) {
    if (isBetterCalibrated(championBacktest, recent)) return [{ code: 'worse-calibration' }];
    if (-difference <= byChance && isBetterCalibrated(recent, championBacktest)) return [];
  }
  return isAutomatic ? [{ code: 'not-better', ...figures }] : [];
};

const rankingObjections = (evaluation: Evaluation): Objection[] => {
  const weak = [evaluation.outOfTime, evaluation].find(
    (sample) =>
      typeof sample?.auc === 'number' &&
      sample.auc < Math.min(minAuc, usableAuc - 2 * (sample.aucError ?? 0)),
  );
  return weak ? [{ code: 'low-auc', auc: weak.auc ?? 0, min: minAuc }] : [];
};

/**
 * Returns the objections to a version becoming the champion; an empty list means that it passes. A person may
 * promote a version that is no worse than the champion. The two are compared on all
 * applicants: among approved ones alone, a scorecard trained on them looks better than the scorecard that
 * approved them, even when it is worse.
 */
export const gate = (trial: Trial): Objection[] => {
  const { bad, unexplained, recent, blind } = trial.evaluation;

  const objections: Objection[] = [];
  if (bad < minBad) objections.push({ code: 'few-defaults', found: bad, min: minBad });
  if (blind) objections.push({ code: 'unexplored' });
  for (const subject of unexplained) objections.push({ code: 'missing', subject });
  if (recent && Math.abs(recent.real - recent.expected) > 3 * recent.error)
    objections.push({
      code: 'backtest',
      expected: Math.round(recent.expected),
      real: Math.round(recent.real),
    });

  return [...objections, ...rankingObjections(trial.evaluation), ...comparisonObjection(trial)];
};
