import { allRows } from '../../platform/duckdb/session.ts';
import { sum } from '../../shared/sum.ts';
import type { CalibrationSample } from '../calibration/sample.ts';
import type { ModelDeclaration } from '../definition/declaration.ts';
import { type Calibration, probabilityOf } from '../scorecard/calibration.ts';
import { bandsOfCells, type Cell, compareScores } from '../scorecard/compare.ts';
import { ks, peopleOf, type ScoredBand, totalOf } from '../scorecard/counts.ts';
import type { Candidate, Regression } from '../scorecard/fit-scorecard.ts';
import { type Bin, type Characteristic, isMeasured } from '../scorecard/scorecard.ts';
import type { Artefact } from './artefact.ts';
import { type Distribution, readDistribution } from './distribution.ts';
import type { ClosedGap } from './gaps.ts';
import { maturedSql, newestMaturedSql, type PeopleDeps } from './people.ts';
import { dateSql } from './periods.ts';
import { type Scores, scoresOf } from './scores.ts';
import type { Unmatched } from './unmatched.ts';
import { approvalRate } from './validation.ts';

/**
 * The effect of a cut-off at `score` in the newest matured months. `defaultRate` is the rate that the calibration
 * predicts for the held-out loans at or above it, where those approved for exploration represent the refused
 * applicants. `probability` is the probability of default at exactly `score`. Versions
 * from revisions 1 and 2 of the training algorithm lack `probability`, and their rates pool all months.
 */
export type CutOff = {
  readonly score: number;
  readonly approvalRate: number;
  readonly defaultRate: number;
  readonly probability?: number;
  /** The share of the approved applicants who did default. Absent in versions trained before release 0.6. */
  readonly observedDefaultRate?: number;
};

/**
 * How well the score separates good from bad applicants in one sample. The numbers of applicants (`people`)
 * and of defaults (`bad`) are weighted.
 */
export type SampleFigures = {
  readonly people: number;
  readonly bad: number;
  readonly auc: number;
  readonly aucError: number;
  readonly ks: number | null;
};

/** Predicted (`expected`) and actual (`real`) defaults, with the standard error of their difference. */
export type Backtest = { readonly expected: number; readonly real: number; readonly error: number };

/** Discrimination on the months after the training data. */
export type OutOfTime = {
  readonly after: string;
  readonly people: number;
  readonly auc: number;
  readonly aucError: number;
  readonly ks: number | null;
};

/** What the gate and the validation report need to know beyond a version's performance. */
export type Diagnostics = {
  /**
   * Discrimination (AUC and KS) on the training, hold-out and out-of-time samples, which are disjoint. An
   * entry is null if its sample lacks good or bad outcomes.
   */
  readonly samples: Readonly<Record<'training' | 'holdOut' | 'outOfTime', SampleFigures | null>>;
  /** The scorecard's variables whose values are serial numbers. */
  readonly identifiers: readonly string[];
  /** Each variable's PSI between the training months and later ones. Empty without later months. */
  readonly psi: Readonly<Record<string, number>>;
  /** The regression's diagnostics. Absent for an imported model. */
  readonly regression?: Regression;
};

/** A version's performance on applicants outside its training data. */
export type Evaluation = {
  /** The notices about what the definition names, but the data lacked. Absent if there are none. */
  readonly unmatched?: readonly Unmatched[];
  /** The day up to which loans had matured. Absent without `contracts`, and before algorithm 8. */
  readonly defaultsKnownUntil?: string;
  /** Absent before algorithm 8, like the next two fields. */
  readonly closedGaps?: readonly ClosedGap[];
  /** The variables that are empty in the training months only. */
  readonly filledLater?: readonly string[];
  /** The applications that `aprovada` marks as refused, but that count as repaid loans. 0 if any of them defaulted. */
  readonly refusedAsRepaid?: number;
  /**
   * The number of matured outcomes, in training and hold-out together. `bad` counts the defaults among them.
   */
  readonly people: number;
  readonly bad: number;
  readonly unripe: number;
  /** The default rate under the definition's `weight`, if it has one. The three counts above are of rows. */
  readonly weightedDefaultRate?: number;
  readonly auc: number | null;
  readonly aucError: number | null;
  readonly ks: number | null;
  readonly cutOffs: CutOff[];
  /** What the cut-offs' `approvalRate` is a share of. Absent before release 0.10, which counted the held-out loans. */
  readonly approvalAmong?: 'applications';
  /**
   * The back-test on the newest matured months, which neither training nor calibration saw. Null if there are
   * too few months.
   */
  readonly recent: Backtest | null;
  /**
   * Discrimination on the months after the training data, or null if there are too few months. Absent, like
   * `candidates`, in versions from revision 1 of the training algorithm.
   */
  readonly outOfTime?: OutOfTime | null;
  /**
   * Diagnostics for the promotion gate and the validation report. Absent in versions from revisions 1 and 2
   * of the training algorithm.
   */
  readonly diagnostics?: Diagnostics;
  readonly candidates?: readonly Candidate[];
  /** Absent in versions trained before release 0.9. */
  readonly calibrationSample?: CalibrationSample;
  /**
   * Variables for which applicants without a value default far more often than others, and whose definition
   * has no `missing` explanation.
   */
  readonly unexplained: readonly string[];
  /** The variables excluded from the scorecard, each with the reason. */
  readonly left: Readonly<Record<string, string>>;
  /**
   * True if applicants were refused and none below the cut-off was approved for exploration, so the
   * performance of refused applicants is unknown.
   */
  readonly blind: boolean;
};

/** Groups the matured, out-of-sample applicants by outcome and by the scores of one or two versions. */
const freshCells = async (
  { session }: PeopleDeps,
  versions: readonly [Scores, Scores?],
  where = 'true',
): Promise<Cell[]> => {
  const [first, second] = versions;
  const isFresh = versions.flatMap((version) => version?.isFresh ?? []).join(' AND ');
  const rows = await allRows(
    session.connection,
    `SELECT ${first.score} AS um, ${second?.score ?? '0'} AS outro, _mau, sum(_peso)::DOUBLE AS peso,
       sum(_peso * _peso)::DOUBLE AS quadrados FROM ${maturedSql} WHERE ${isFresh} AND ${where} GROUP BY ALL ORDER BY ALL`,
  );
  return rows.map((row) => ({
    scores: [Number(row['um']), Number(row['outro'])],
    isBad: row['_mau'] === true,
    weight: Number(row['peso']),
    squares: Number(row['quadrados']),
  }));
};

export const sampleFigures = async (
  deps: PeopleDeps,
  scores: Scores,
  where: string,
): Promise<SampleFigures | null> => {
  const cells = await freshCells(deps, [{ ...scores, isFresh: where }]);
  const compared = compareScores(cells);
  if (!compared) return null;
  const bands = bandsOfCells(cells, 0);
  const total = totalOf(bands);
  return {
    people: peopleOf(total),
    bad: total.bad,
    auc: compared.auc[0],
    aucError: compared.error,
    ks: ks(bands) ?? null,
  };
};

/**
 * The scores of two versions on the same applicants of the newest matured months, on whom neither was trained. Each
 * version's hold-out is found by today's keys; `isUnseen` excludes the training rows whose keys have changed.
 */
export const comparisonCells = async (
  deps: PeopleDeps,
  champion: Artefact,
  other: Artefact,
  isUnseen = 'true',
): Promise<Cell[]> =>
  freshCells(
    deps,
    [await scoresOf(deps, champion), await scoresOf(deps, other)],
    `${newestMaturedSql} AND ${isUnseen}`,
  );

/** Lists candidate cut-offs every ten points, for approval rates between 5 % and 95 %. */
const cutOffsOf = (
  bands: readonly ScoredBand[],
  { scores }: Distribution,
  calibration: Calibration,
): CutOff[] => {
  const first = Math.ceil((scores[0]?.score ?? 0) / 10) * 10;
  const found: CutOff[] = [];
  for (let score = first; score <= (bands.at(-1)?.score ?? 0); score += 10) {
    const approved = bands.filter((band) => band.score >= score);
    const count = peopleOf(totalOf(approved));
    const share = approvalRate(scores, score);
    if (share < 0.05 || share > 0.95) continue;
    const defaults = sum(approved.map((band) => peopleOf(band) * probabilityOf(calibration, band.score)));
    found.push({
      score,
      approvalRate: share,
      defaultRate: defaults / count,
      observedDefaultRate: totalOf(approved).bad / count,
      probability: probabilityOf(calibration, score),
    });
  }
  return found;
};

/**
 * Whether applicants without a value have at least ten defaults and more than twice the default rate of the
 * others. If they are too few to get points, nothing can leak.
 */
const isSuspicious = ({ bins }: Characteristic): boolean => {
  const known = totalOf(bins.slice(0, -1));
  const missing = bins.at(-1) as Bin;
  return (
    isMeasured(missing) &&
    missing.bad >= 10 &&
    missing.bad / peopleOf(missing) > (2 * known.bad) / peopleOf(known)
  );
};

/**
 * Returns a version's predicted and actual defaults among all matured applications, starting with the month
 * `from`.
 */
export const backtest = async (
  deps: PeopleDeps,
  artefact: Artefact,
  from: string | undefined,
): Promise<Backtest | null> => {
  if (from === undefined) return null;
  const { calibration } = artefact;
  const scores = { ...(await scoresOf(deps, artefact)), isFresh: 'true' };
  const cells = await freshCells(deps, [scores], `_mes >= ${dateSql(from)}`);
  const total = (of: (cell: Cell, chance: number) => number): number =>
    sum(cells.map((cell) => of(cell, probabilityOf(calibration, cell.scores[0]))));
  const sampling = total(({ squares }, chance) => squares * chance * (1 - chance));
  // Add the calibration's own sampling error, because it was also estimated from a sample.
  const estimation =
    sampling * (total(({ weight }) => weight) ** 2 / total(({ squares }) => squares) / calibration.people);
  return {
    expected: total(({ weight }, chance) => weight * chance),
    real: total(({ isBad, weight }) => (isBad ? weight : 0)),
    error: Math.sqrt(sampling + estimation),
  };
};

const outOfTime = async (
  deps: PeopleDeps,
  { periods, onnx }: Artefact,
  scores: Scores,
): Promise<OutOfTime | null> => {
  const after = onnx?.learnedUntil ?? periods?.trainedUntil;
  if (after === undefined) return null;
  const figures = await sampleFigures(deps, scores, `_mes > ${dateSql(after)}`);
  return figures && { after, ...figures };
};

/** Evaluates a version on applicants outside its training data. */
export const evaluate = async (
  deps: PeopleDeps,
  declaration: ModelDeclaration,
  artefact: Artefact,
  scores: Scores,
): Promise<
  Pick<
    Evaluation,
    'auc' | 'aucError' | 'ks' | 'cutOffs' | 'approvalAmong' | 'recent' | 'outOfTime' | 'unexplained'
  >
> => {
  const cells = await freshCells(deps, [scores]);
  const bands = bandsOfCells(cells, 0);
  const newest = bandsOfCells(await freshCells(deps, [scores], newestMaturedSql), 0);
  const applications = await readDistribution(deps, scores, newest.length > 0 ? newestMaturedSql : 'true');
  const compared = compareScores(cells);
  return {
    auc: compared?.auc[0] ?? null,
    aucError: compared?.error ?? null,
    ks: ks(bands) ?? null,
    cutOffs: cutOffsOf(newest.length > 0 ? newest : bands, applications, artefact.calibration),
    approvalAmong: 'applications',
    recent: await backtest(deps, artefact, artefact.periods?.backtestFrom),
    outOfTime: await outOfTime(deps, artefact, scores),
    unexplained: artefact.card.characteristics
      .filter((each) => isSuspicious(each) && declaration.variables[each.variable]?.missing === undefined)
      .map(({ variable }) => variable),
  };
};
