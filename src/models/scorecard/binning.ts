import { atLeastHalf, type Band } from './counts.ts';

/**
 * The required direction of the default rate from the first bin to the last. `monotone` picks rising or
 * falling, whichever has the higher information value.
 */
export type Trend = 'rising' | 'falling' | 'monotone' | 'any';

export type BinningRules = {
  readonly trend?: Trend | undefined;
  /** The minimum share of all applicants in each bin. */
  readonly minShare?: number;
  readonly maxBins?: number;
  /** Subtracted from the information value for each bin, so that a split must gain more than noise would. */
  readonly penalty?: number;
};

export type Binning = {
  /** For each bin, the index of the first of the adjacent fine bands that were merged into it. */
  readonly starts: readonly number[];
  /** The total information value of the bins, minus a penalty for each bin. */
  readonly value: number;
};

/**
 * The information value and default rate of every possible bin, made of the fine bands `from`..`to`
 * (exclusive). The information value is NaN if the bin has too few applicants.
 */
type Candidates = { readonly value: Float64Array; readonly rate: Float64Array; readonly size: number };

const candidatesOf = (bands: readonly Band[], total: Band, minShare: number, penalty: number): Candidates => {
  const size = bands.length + 1;
  const value = new Float64Array(size * size).fill(Number.NaN);
  const rate = new Float64Array(size * size);
  const minPeople = minShare * (total.good + total.bad);
  for (let from = 0; from < bands.length; from++) {
    let [good, bad] = [0, 0];
    for (let to = from + 1; to < size; to++) {
      const band = bands[to - 1] as Band;
      good += band.good;
      bad += band.bad;
      if (good + bad < minPeople || good + bad === 0) continue;
      const [g, b] = [atLeastHalf(good) / total.good, atLeastHalf(bad) / total.bad];
      value[from * size + to] = (g - b) * Math.log(g / b) - penalty;
      rate[from * size + to] = bad / (good + bad);
    }
  }
  return { value, rate, size };
};

const inOrder = (trend: Trend, before: number, after: number): boolean =>
  trend === 'any' || (trend === 'rising' ? after > before : after < before);

/**
 * The state of the search at one number of bins, by the last bin's bands `from`..`to`. `values` holds the highest total
 * information value, net of penalties, of at most that many bins. `starts` holds the start of the preceding bin, or
 * `noGain` if fewer bins do as well.
 */
type Step = { readonly values: Float64Array; readonly starts: Int32Array };

const noGain = -1;

const firstStep = ({ value, size }: Candidates): Step => {
  const values = new Float64Array(size * size).fill(Number.NEGATIVE_INFINITY);
  values.set(value.subarray(0, size).map((each) => (Number.isNaN(each) ? Number.NEGATIVE_INFINITY : each)));
  return { values, starts: new Int32Array(size * size).fill(noGain, size) };
};

/** Appends one bin to each binning that gained in the previous step. The others were extended in earlier steps. */
const nextStep = ({ value, rate, size }: Candidates, trend: Trend, fewer: Step): Step | undefined => {
  const values = fewer.values.slice();
  const starts = new Int32Array(size * size).fill(noGain);
  let hasGained = false;

  for (let from = 1; from < size - 1; from++) {
    for (let start = 0; start < from; start++) {
      const preceding = start * size + from;
      if (fewer.starts[preceding] === noGain) continue;

      const valueBefore = fewer.values[preceding] as number;
      const rateBefore = rate[preceding] as number;
      for (let at = from * size + from + 1; at < (from + 1) * size; at++) {
        const joined = valueBefore + (value[at] as number);
        if (joined > (values[at] as number) && inOrder(trend, rateBefore, rate[at] as number)) {
          values[at] = joined;
          starts[at] = start;
          hasGained = true;
        }
      }
    }
  }
  return hasGained ? { values, starts } : undefined;
};

const search = (candidates: Candidates, trend: Trend, maxBins: number): Binning => {
  const steps: Step[] = [];
  let step: Step | undefined = firstStep(candidates);
  while (step) {
    steps.push(step);
    step = steps.length < maxBins ? nextStep(candidates, trend, step) : undefined;
  }
  return traceBack(steps, candidates.size - 1);
};

/**
 * Merges adjacent bands into the bins with the highest information value that satisfy the rules. The search
 * is exact, by dynamic programming over (last bin, number of bins). `total` includes applicants without a
 * value, who are in no band. If no bin is large enough, all bands form a single bin.
 */
export const bestBins = (bands: readonly Band[], total: Band, rules: BinningRules = {}): Binning => {
  const { trend = 'monotone', minShare = 0.03, maxBins = 12, penalty = 0 } = rules;
  const candidates = candidatesOf(bands, total, minShare, penalty);
  if (trend !== 'monotone') return search(candidates, trend, maxBins);

  const rising = search(candidates, 'rising', maxBins);
  const falling = search(candidates, 'falling', maxBins);
  return rising.value >= falling.value ? rising : falling;
};

const traceBack = (steps: readonly Step[], last: number): Binning => {
  const size = last + 1;
  let found = { value: Number.NEGATIVE_INFINITY, k: 0, from: 0 };
  for (const [k, { values }] of steps.entries()) {
    for (let from = 0; from < last; from++) {
      const value = values[from * size + last] as number;
      if (value > found.value) found = { value, k, from };
    }
  }
  const starts = [found.from];
  for (let [k, from, to] = [found.k, found.from, last]; k > 0; k--) {
    const start = (steps[k] as Step).starts[from * size + to] as number;
    starts.unshift(start);
    [from, to] = [start, from];
  }
  return { starts, value: found.value };
};
