import { sum } from '../../shared/sum.ts';
import { maxOf, minOf, type Point } from './values.ts';

type Told = readonly [ms: number, value: number];
type Range = { readonly from: number; readonly to: number };

/**
 * A function over a non-empty range of points. Returns undefined if there are too few points for a result.
 */
type OverTime = (points: readonly Told[], range: Range) => number | undefined;

/**
 * Returns the increase of a series, extrapolated to the ends of the range like `extrapolatedRate` in
 * Prometheus' `promql/functions.go`. A series that starts or ends inside the range is extrapolated by half
 * the average sample interval. A decrease of a counter is a reset, and counters are never extrapolated below
 * zero.
 */
const growth = (points: readonly Told[], { from, to }: Range, isCounter: boolean): number | undefined => {
  const [first, last] = [points[0], points.at(-1)];
  if (!first || !last || points.length < 2) return undefined;
  let grown = last[1] - first[1];
  if (isCounter)
    for (const [index, [, value]] of points.entries()) {
      const before = points[index - 1]?.[1] ?? value;
      if (value < before) grown += before;
    }
  const covered = (last[0] - first[0]) / 1_000;
  const distance = covered / (points.length - 1);
  let toStart = (first[0] - from) / 1_000;
  let toEnd = (to - last[0]) / 1_000;
  if (isCounter && grown > 0 && first[1] >= 0) toStart = Math.min(toStart, covered * (first[1] / grown));
  if (toStart >= distance * 1.1) toStart = distance / 2;
  if (toEnd >= distance * 1.1) toEnd = distance / 2;
  return grown * ((covered + toStart + toEnd) / covered);
};

const values = (points: readonly Told[]): number[] => points.map(([, value]) => value);

/** Counts the pairs of consecutive values that satisfy a predicate. */
const pairs = (points: readonly Told[], are: (before: number, value: number) => boolean): number =>
  points.filter(([, value], index) => index > 0 && are(points[index - 1]?.[1] ?? value, value)).length;

const same = (one: number, other: number): boolean =>
  one === other || (Number.isNaN(one) && Number.isNaN(other));

export const overTime: Readonly<Record<string, OverTime>> = {
  increase: (points, range) => growth(points, range, true),
  delta: (points, range) => growth(points, range, false),
  rate: (points, range) => {
    const grown = growth(points, range, true);
    return grown === undefined ? undefined : grown / ((range.to - range.from) / 1_000);
  },
  avg_over_time: (points) => sum(values(points)) / points.length,
  sum_over_time: (points) => sum(values(points)),
  min_over_time: (points) => minOf(values(points)),
  max_over_time: (points) => maxOf(values(points)),
  count_over_time: (points) => points.length,
  last_over_time: (points) => points.at(-1)?.[1],
  present_over_time: () => 1,
  changes: (points) => pairs(points, (before, value) => !same(before, value)),
  resets: (points) => pairs(points, (before, value) => value < before),
};

/** Returns the points that have a value, without staleness markers. */
export const valuePoints = (points: readonly Point[]): Told[] =>
  points.flatMap(([ms, value]) => (value === null ? [] : [[ms, value] as const]));
