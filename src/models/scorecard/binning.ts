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
type Candidates = { readonly value: Float64Array; readonly rate: Float64Array };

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
  return { value, rate };
};

const inOrder = (trend: Trend, before: number, after: number): boolean =>
  trend === 'any' || (trend === 'rising' ? after > before : after < before);

/**
 * Merges adjacent bands into the bins with the highest information value that satisfy the rules. The search
 * is exact, by dynamic programming over (last bin, number of bins). `total` includes applicants without a
 * value, who are in no band. If no bin is large enough, all bands form a single bin.
 */
export const bestBins = (bands: readonly Band[], total: Band, rules: BinningRules = {}): Binning => {
  const { trend = 'monotone', minShare = 0.03, maxBins = 12, penalty = 0 } = rules;
  if (trend === 'monotone') {
    const rising = bestBins(bands, total, { ...rules, trend: 'rising' });
    const falling = bestBins(bands, total, { ...rules, trend: 'falling' });
    return rising.value >= falling.value ? rising : falling;
  }
  const last = bands.length;
  const size = last + 1;
  const { value, rate } = candidatesOf(bands, total, minShare, penalty);
  // best[k][from, to] is the highest total information value, net of penalties, of k + 1 bins whose last bin
  // covers the bands from..to. before[k] holds the start of the preceding bin.
  const best = [value.map((each, at) => (at < size ? each : Number.NaN))];
  const before = [new Int32Array(size * size)];
  for (let k = 1; k < maxBins; k++) {
    const [values, starts] = [new Float64Array(size * size).fill(Number.NaN), new Int32Array(size * size)];
    const fewer = best[k - 1] as Float64Array;
    for (let from = k; from < last; from++) {
      for (let to = from + 1; to <= last; to++) {
        const at = from * size + to;
        const own = value[at] as number;
        if (Number.isNaN(own)) continue;
        for (let start = k - 1; start < from; start++) {
          const joined = (fewer[start * size + from] as number) + own;
          if (Number.isNaN(joined) || joined <= (values[at] as number)) continue;
          if (!inOrder(trend, rate[start * size + from] as number, rate[at] as number)) continue;
          values[at] = joined;
          starts[at] = start;
        }
      }
    }
    best.push(values);
    before.push(starts);
  }
  return traceBack(best, before, last);
};

const traceBack = (best: readonly Float64Array[], before: readonly Int32Array[], last: number): Binning => {
  const size = last + 1;
  let found = { value: Number.NEGATIVE_INFINITY, k: 0, from: 0 };
  for (const [k, values] of best.entries()) {
    for (let from = 0; from < last; from++) {
      const value = values[from * size + last] as number;
      if (value > found.value) found = { value, k, from };
    }
  }
  const starts = [found.from];
  for (let [k, from, to] = [found.k, found.from, last]; k > 0; k--) {
    const start = (before[k] as Int32Array)[from * size + to] as number;
    starts.unshift(start);
    [from, to] = [start, from];
  }
  return { starts, value: found.value };
};
