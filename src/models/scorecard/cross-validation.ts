// Bins that were chosen to separate good from bad applicants do so even on random numbers. Cross-validation judges them
// on applicants who did not choose them. Applicants with the same band and outcome are interchangeable, so the folds are
// drawn from the counts, without reading a row again.

import { sum } from '../../shared/sum.ts';
import { type Band, peopleOf, totalOf } from './counts.ts';

const folds = 5;
const repeats = 4;

/** A bin's effect is shrunk as if it had this many more average applicants, so that small bins do not dominate. */
const priorPeople = 50;

type Random = () => number;

/** Park and Miller's generator. Its seed is fixed, because a version must reproduce to the byte. */
const fixedRandom = (): Random => {
  let state = 20_240_229;
  return () => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
};

/** Draws from a binomial distribution, by its normal approximation if there are many trials. */
const binomial = (trials: number, chance: number, random: Random): number => {
  if (trials < 200) {
    let successes = 0;
    for (let trial = 0; trial < trials; trial++) successes += Number(random() < chance);
    return successes;
  }

  const normal = sum(Array.from({ length: 12 }, random)) - 6;
  return Math.round(trials * chance + normal * Math.sqrt(trials * chance * (1 - chance)));
};

const without = (bands: readonly Band[], part: readonly Band[]): Band[] =>
  bands.map(({ good, bad }, at) => ({ good: good - (part[at]?.good ?? 0), bad: bad - (part[at]?.bad ?? 0) }));

/** Divides the applicants of each band among the folds at random. */
function* drawFolds(bands: readonly Band[], random: Random): Generator<Band[]> {
  let rest = bands;
  for (let left = folds; left > 0; left--) {
    const fold = rest.map(({ good, bad }) => ({
      good: binomial(good, 1 / left, random),
      bad: binomial(bad, 1 / left, random),
    }));
    rest = without(rest, fold);
    yield fold;
  }
}

/** Merges bands into bins, each with its number of defaults above the average. */
const excessDefaults = (bands: readonly Band[], starts: readonly number[]) => {
  const total = totalOf(bands);
  const rate = total.bad / Math.max(1, peopleOf(total));

  return starts.map((from, at) => {
    const bin = totalOf(bands.slice(from, starts[at + 1]));
    const people = peopleOf(bin);
    return { people, excess: bin.bad - rate * people, variance: people * rate * (1 - rate) };
  });
};

/**
 * Returns how well a variable's bins predict the defaults of other applicants, as the z statistic of a score test.
 * @param people the effective sample sizes, to which the weighted counts are scaled
 * @param chooseBins returns the index of each bin's first band
 */
export const outOfFoldEvidence = (
  weighted: readonly Band[],
  people: Band,
  chooseBins: (bands: readonly Band[]) => readonly number[],
): number => {
  const total = totalOf(weighted);
  const bands = weighted.map(({ good, bad }) => ({
    good: Math.round((good * people.good) / total.good),
    bad: Math.round((bad * people.bad) / total.bad),
  }));

  const random = fixedRandom();
  let [score, variance] = [0, 0];
  for (let repeat = 0; repeat < repeats; repeat++) {
    for (const heldOut of drawFolds(bands, random)) {
      const training = without(bands, heldOut);
      const starts = chooseBins(training);
      const effects = excessDefaults(training, starts).map((bin) => bin.excess / (bin.people + priorPeople));

      for (const [at, bin] of excessDefaults(heldOut, starts).entries()) {
        const effect = effects[at] ?? 0;
        score += effect * bin.excess;
        variance += effect * effect * bin.variance;
      }
    }
  }

  return variance > 0 ? score / Math.sqrt(variance * repeats) : 0;
};
