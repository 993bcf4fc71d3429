/**
 * Durations are counted in a logarithmic histogram with 20 buckets (steps) per power of ten, each 12% wider
 * than the last, so that a median over any period and bank areas needs only a few rows. A bucket is
 * identified by its upper bound in ms.
 */
const perDecade = 20;

export const stepOf = (ms: number): number =>
  Math.ceil(10 ** (Math.ceil(Math.log10(Math.max(1, ms)) * perDecade) / perDecade));

/** The equivalent of `stepOf` in DuckDB SQL. */
export const stepSql = (ms: string): string =>
  `CAST(ceil(pow(10, ceil(log10(greatest(1, ${ms})) * ${perDecade}) / ${perDecade})) AS BIGINT)`;

export type Steps = readonly { readonly upTo: number; readonly count: number }[];

/**
 * Returns the upper bound of the histogram bucket that contains a quantile, or null if there are no
 * durations.
 */
export const quantile = (steps: Steps, share: number): number | null => {
  const total = steps.reduce((sum, { count }) => sum + count, 0);
  let seen = 0;
  for (const { upTo, count } of steps.toSorted((one, next) => one.upTo - next.upTo)) {
    seen += count;
    if (count > 0 && seen >= share * total) return upTo;
  }
  return null;
};
