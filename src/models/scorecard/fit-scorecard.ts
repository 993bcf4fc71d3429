import { allRows } from '../../platform/duckdb/session.ts';
import { type Algorithm, currentAlgorithm } from './algorithm.ts';
import type { BinnedVariable } from './binned-variable.ts';
import { type BinnedCharacteristic, coarseBins, exclusionOf } from './coarse-bins.ts';
import { type Band, expectedDivergence, totalOf } from './counts.ts';
import { fineBands } from './fine-bands.ts';
import { correlationsOf, fitLogistic, type GroupedRows } from './logistic.ts';
import type { Sample } from './sample.ts';
import { binSql } from './score-sql.ts';
import { pointsOfOdds, pointsPerOdds, type Scorecard } from './scorecard.ts';

/** Why a variable is not in the scorecard. */
export type Exclusion = 'empty' | 'constant' | 'noise' | 'redundant';

/** A variable that was offered to training, with its information value. */
export type Candidate = {
  readonly variable: string;
  readonly iv: number;
  readonly excluded: Exclusion | null;
};

/**
 * The standard error of each regression coefficient, and the correlations between the variables' weights of
 * evidence, strongest first.
 */
export type Regression = {
  readonly errors: Readonly<Record<string, number>>;
  readonly correlations: readonly { readonly variables: readonly [string, string]; readonly value: number }[];
};

export type FittedScorecard = {
  readonly card: Scorecard;
  readonly candidates: readonly Candidate[];
  readonly regression?: Regression;
};

const maxCorrelations = 30;

/**
 * Returns L. Kish's effective sample sizes of the good and of the bad applicants. A heavily weighted row
 * carries no more information than any other row.
 */
const effectivePeople = async ({ connection, relation }: Sample): Promise<Band> => {
  const rows = await allRows(
    connection,
    `SELECT _mau AS mau, sum(_peso)::DOUBLE ^ 2 / sum(_peso * _peso)::DOUBLE AS pessoas FROM ${relation} GROUP BY _mau`,
  );
  const of = (mau: boolean): number => Number(rows.find((row) => row['mau'] === mau)?.['pessoas'] ?? 0);
  return { good: of(false), bad: of(true) };
};

/**
 * Counts good and bad applicants per combination of bins. The counts are exact sums in a fixed order, so the
 * scorecard is byte-identical on any number of threads.
 */
const groupByBins = async (
  { connection, relation }: Sample,
  chosen: readonly BinnedCharacteristic[],
): Promise<GroupedRows> => {
  const keys = chosen.map((_, at) => `c${at}`).join(', ');
  const codes = chosen.map((each, at) => `${binSql(each)} AS c${at}`).join(', ');
  const result = await connection.runAndReadAll(
    `SELECT ${keys}, coalesce(sum(peso) FILTER (NOT mau), 0)::DOUBLE AS bons, coalesce(sum(peso) FILTER (mau), 0)::DOUBLE AS maus
     FROM (SELECT ${codes}, _mau AS mau, _peso AS peso FROM ${relation}) GROUP BY ${keys} ORDER BY ${keys}`,
  );
  // Read the result as one array per column, because it may have as many rows as there are applicants.
  const columns = result.getColumnsJS().map((values) => Float64Array.from(values, Number));
  const [good, bad] = columns.splice(chosen.length) as [Float64Array, Float64Array];
  return {
    columns: columns.map((codes, at) => codes.map((code) => chosen[at]?.bins[code]?.woe ?? 0)),
    good,
    bad,
  };
};

/**
 * Bins the input variables of an imported ONNX model, without assigning points, so that their drift can be
 * monitored.
 */
export const describeVariables = async (
  sample: Sample,
  variables: readonly BinnedVariable[],
  algorithm: Algorithm,
): Promise<FittedScorecard> => {
  const people = await effectivePeople(sample);
  // Splits are not penalised here, because detecting drift needs several bins, even in a variable that
  // predicts little.
  const context = { people, algorithm: 1, isWeighted: sample.isWeighted } as const;
  const banded = await fineBands(sample, variables, algorithm);
  const characteristics = banded.map(({ variable, fine }) => coarseBins(variable, fine, context));
  return {
    card: { base: 0, characteristics: characteristics.map((each) => ({ ...each, weight: 0 })) },
    candidates: characteristics.map(({ variable, value }) => ({ variable, iv: value, excluded: null })),
  };
};

/**
 * Trains a scorecard: weight-of-evidence bins for each variable, combined by logistic regression. The same rows give
 * the same card to the byte, in any order and on any number of threads.
 * @throws ExpectedError the variables are collinear
 */
export const fitScorecard = async (
  sample: Sample,
  variables: readonly BinnedVariable[],
  algorithm: Algorithm = currentAlgorithm,
): Promise<FittedScorecard> => {
  const context = { people: await effectivePeople(sample), algorithm, isWeighted: sample.isWeighted };
  const candidates: Candidate[] = [];
  const chosen: BinnedCharacteristic[] = [];
  for (const { variable, fine } of await fineBands(sample, variables, algorithm)) {
    const binned = coarseBins(variable, fine, context);
    const excluded = exclusionOf(variable, binned, fine, context);
    candidates.push({ variable: variable.name, iv: binned.value, excluded });
    if (excluded === null) chosen.push(binned);
  }
  if (chosen.length === 0) return { card: { base: pointsOfOdds(0), characteristics: [] }, candidates };
  const { card, regression } = combine(chosen, await groupByBins(sample, chosen), context.people);
  const isDropped = ({ variable, excluded }: Candidate): boolean =>
    excluded === null && !card.characteristics.some((each) => each.variable === variable);
  return {
    card,
    regression,
    candidates: candidates.map((each) => (isDropped(each) ? { ...each, excluded: 'redundant' } : each)),
  };
};

/**
 * Fits the variables together, and drops those whose weight has the wrong sign. The standard errors are those of the
 * effective sample sizes, `people`, not of the weighted counts.
 */
const combine = (
  chosen: BinnedCharacteristic[],
  grouped: GroupedRows,
  people: Band,
): { card: Scorecard; regression: Regression } => {
  let [kept, rows] = [chosen, grouped];
  let start: readonly number[] | undefined;
  for (;;) {
    const { intercept, weights, errors } = fitLogistic(rows, start);
    // Weight of evidence is positive for safe bins, so the regression coefficients should be negative. A
    // positive coefficient contradicts the effect that the variable has on its own.
    const certainty = weights.map((weight, at) => -weight / (errors[at] as number));
    const worst = certainty.indexOf(Math.min(...certainty));
    if (kept.length > 1 && (certainty[worst] as number) <= 0) {
      kept = kept.filter((_, at) => at !== worst);
      start = [intercept, ...weights.filter((_, at) => at !== worst)];
      rows = { ...rows, columns: rows.columns.filter((_, at) => at !== worst) };
      continue;
    }
    const card = {
      base: pointsOfOdds(intercept),
      characteristics: kept.map((each, at) => {
        const weight = weights[at] as number;
        const bins = each.bins.map((bin) => ({
          ...bin,
          points: Math.round(-weight * bin.woe * pointsPerOdds),
        }));
        return { ...each, weight, bins };
      }),
    };
    const nameOf = (at: number): string => kept[at]?.variable ?? '';
    const counted = totalOf(kept[0]?.bins ?? []);
    const designEffect =
      expectedDivergence(2, people.good, people.bad) / expectedDivergence(2, counted.good, counted.bad);
    const regression = {
      errors: Object.fromEntries(errors.map((error, at) => [nameOf(at), error * Math.sqrt(designEffect)])),
      correlations: correlationsOf(rows)
        .sort((one, next) => Math.abs(next.value) - Math.abs(one.value))
        .slice(0, maxCorrelations)
        .map(({ one, other, value }) => ({ variables: [nameOf(one), nameOf(other)] as const, value })),
    };
    return { card, regression };
  }
};
