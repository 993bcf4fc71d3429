import { numberOf } from './syntax.ts';
import { type Labels, labelsKey, type Sample, without } from './values.ts';

type Bucket = { readonly bound: number; readonly count: number };

/** Computes the quantile of each histogram in the samples. The `le` label identifies the buckets. */
export const histogramQuantile = (quantile: number, samples: readonly Sample[]): Sample[] => {
  const histograms = new Map<string, { labels: Labels; buckets: Bucket[] }>();
  for (const { labels, value: count } of samples) {
    const bound = numberOf(labels['le'] ?? 'none');
    if (Number.isNaN(bound)) continue;
    const rest = without(labels, ['le', '__name__']);
    const key = labelsKey(rest);
    const known = histograms.get(key) ?? { labels: rest, buckets: [] };
    known.buckets.push({ bound, count });
    histograms.set(key, known);
  }
  return [...histograms.values()].map(({ labels, buckets }) => ({
    labels,
    value: quantileOf(quantile, buckets),
  }));
};

/**
 * Makes cumulative bucket counts monotonic. A non-atomic read can leave a count below that of the previous
 * bucket.
 */
const monotonic = (buckets: readonly Bucket[]): Bucket[] => {
  let maxCount = 0;
  return buckets
    .toSorted((one, next) => one.bound - next.bound)
    .map(({ bound, count }) => {
      maxCount = Math.max(maxCount, count);
      return { bound, count: maxCount };
    });
};

/** Interpolates a quantile linearly within its bucket, like Prometheus' `bucketQuantile`. */
const quantileOf = (quantile: number, unordered: readonly Bucket[]): number => {
  if (Number.isNaN(quantile)) return Number.NaN;
  if (quantile < 0) return -Infinity;
  if (quantile > 1) return Infinity;
  const buckets = monotonic(unordered);
  const [beforeLast, last] = buckets.slice(-2);
  if (!beforeLast || !last || last.bound !== Infinity || last.count === 0) return Number.NaN;
  const rank = quantile * last.count;
  const index = buckets.findIndex(({ count }) => count >= rank);
  const found = buckets[index];
  if (!found || found === last) return beforeLast.bound;
  const before = buckets[index - 1];
  if (!before && found.bound <= 0) return found.bound;
  const { bound: start, count: below } = before ?? { bound: 0, count: 0 };
  return start + (found.bound - start) * ((rank - below) / (found.count - below));
};
