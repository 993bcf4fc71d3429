import { sum } from '../../shared/sum.ts';
import type { Algorithm } from './algorithm.ts';
import type { BinnedVariable, FineBands } from './binned-variable.ts';
import { type BinningRules, bestBins } from './binning.ts';
import { type Band, divergence, expectedDivergence, peopleOf, totalOf, woe } from './counts.ts';
import { outOfFoldEvidence } from './cross-validation.ts';
import type { Bin, BinRange, Characteristic } from './scorecard.ts';

/** A variable in its final bins, before the regression gives it a weight and points. */
export type BinnedCharacteristic = Omit<Characteristic, 'weight'>;

/**
 * The inputs to binning: the effective sample sizes of good and bad applicants, and the revision of the
 * training algorithm.
 */
type Context = {
  readonly people: Band;
  readonly algorithm: Algorithm;
  readonly isWeighted?: boolean | undefined;
};

/**
 * The minimum number of applicants for a bin's default rate to be reliable. In a tiny sample, the minimum is
 * 5 % of the sample instead.
 */
const minPeople = 30;
const minShare = 0.005;

const joinRanges = (ranges: readonly BinRange[]): BinRange => {
  const last = ranges.at(-1);
  if (last && 'upTo' in last) return last;
  return { values: ranges.flatMap((range) => ('values' in range ? range.values : [])) };
};

const rulesOf = ({ bands }: FineBands, total: Band, { people, algorithm }: Context): BinningRules =>
  algorithm === 1
    ? {}
    : {
        // A bin's minimum share is measured against the applicants who have a value; otherwise a mostly
        // missing variable could fill only one bin.
        minShare: Math.max(
          Math.min(minPeople / peopleOf(people), 0.05),
          (minShare * peopleOf(totalOf(bands))) / peopleOf(total),
        ),
        // The penalty is the average information value that a split gains by chance.
        penalty: expectedDivergence(2, people.good, people.bad),
      };

/** Merges a variable's fine bands into bins: ranges or categories, then special codes, then missing values. */
export const coarseBins = (
  variable: BinnedVariable,
  fine: FineBands,
  context: Context,
): BinnedCharacteristic => {
  const { bands, special, missing } = fine;
  const total = totalOf([...bands, ...special, missing]);
  // Categories are already sorted by default rate.
  const trend = variable.kind === 'category' ? 'falling' : variable.trend;
  const starts = variable.bins
    ? bands.map((_, at) => at)
    : bestBins(bands, total, { trend, ...rulesOf(fine, total, context) }).starts;
  // A few rows with large sampling weights are still a few rows.
  const minCount = context.isWeighted ? (minPeople * peopleOf(total)) / peopleOf(context.people) : minPeople;
  const woeFrom = (min: number, band: Band): number => (peopleOf(band) < min ? 0 : woe(band, total));
  const ranges = starts.map((from, at): Bin => {
    const members = bands.slice(from, starts[at + 1] ?? bands.length);
    const band = totalOf(members);
    const weight = woeFrom(variable.bins ? 1 : 0, band);
    return { ...band, ...joinRanges(members.map(({ range }) => range)), woe: weight, points: 0 };
  });
  const bins: Bin[] = [
    ...ranges,
    ...special.map((band) => ({ ...band, woe: woeFrom(minCount, band), points: 0 })),
    {
      ...missing,
      missing: true,
      woe: woeFrom(Math.max(minCount, peopleOf(total) * minShare), missing),
      points: 0,
    },
  ];
  const value = divergence(
    bins.map(({ good }) => good),
    bins.map(({ bad }) => bad),
  );
  return { variable: variable.name, kind: variable.kind, value: value ?? 0, bins, ...fine.reading };
};

/**
 * Whether a categorical variable is noise, by Pearson's chi-square test on the unmerged categories. Sorting
 * many categories by default rate and merging them would make noise look like a few strong bins.
 */
const areCategoriesNoise = ({ bands, missing }: FineBands, people: Band): boolean => {
  const all = [...bands, missing].filter((band) => peopleOf(band) > 0);
  const total = totalOf(all);
  const distance = sum(
    all.map(
      (band) => (band.good / total.good - band.bad / total.bad) ** 2 / (peopleOf(band) / peopleOf(total)),
    ),
  );
  const freedom = all.length - 1;
  const limit = freedom + Math.min(freedom, 3.5 * Math.sqrt(2 * freedom));
  return distance < limit * expectedDivergence(2, people.good, people.bad);
};

/** The z statistic that a variable must reach in cross-validation. */
const minEvidence = 2.2;

const passesCrossValidation = (variable: BinnedVariable, fine: FineBands, context: Context): boolean => {
  const all = [...fine.bands, ...fine.special, fine.missing];
  const rules = { trend: variable.trend, ...rulesOf(fine, totalOf(all), context) };
  const ranges = fine.bands.length;
  const unmerged = [...all.keys()];

  // Categories stay unmerged, because their order was chosen by the outcomes of all folds.
  const chooseBins = (bands: readonly Band[]): number[] =>
    variable.kind === 'category' || variable.bins
      ? unmerged
      : [...bestBins(bands.slice(0, ranges), totalOf(bands), rules).starts, ...unmerged.slice(ranges)];

  return outOfFoldEvidence(all, context.people, chooseBins) >= minEvidence;
};

/** Why a variable is left out before the regression; null if it is kept. */
export const exclusionOf = (
  variable: BinnedVariable,
  { kind, bins, value }: BinnedCharacteristic,
  fine: FineBands,
  { people, algorithm }: Context,
): 'empty' | 'constant' | 'noise' | null => {
  // The threshold is twice the information value expected by chance. A fixed one, such as 0.02, would drop
  // useful variables from large samples.
  const isNoise = (count: number): boolean => value < 2 * expectedDivergence(count, people.good, people.bad);
  if (algorithm === 1) return fine.bands.length < 2 ? 'constant' : isNoise(bins.length) ? 'noise' : null;
  if (peopleOf(totalOf([...fine.bands, ...fine.special])) === 0) return 'empty';
  if ([...fine.bands, ...fine.special, fine.missing].filter((band) => peopleOf(band) > 0).length < 2)
    return 'constant';
  const weighted = bins.filter((bin) => bin.woe !== 0).length;
  if (weighted < 2 || isNoise(weighted)) return 'noise';
  if (kind === 'category' && areCategoriesNoise(fine, people)) return 'noise';

  // Cross-validation bins a variable twenty times, so it is skipped far beyond what any binning gains by chance.
  const isEvident = !isNoise(fine.bands.length + 20);
  return algorithm < 4 || isEvident || passesCrossValidation(variable, fine, { people, algorithm })
    ? null
    : 'noise';
};
