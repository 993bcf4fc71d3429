/** A metric's name, under `__name__`, and its labels. */
export type Labels = Readonly<Record<string, string>>;

/**
 * A point of a series. A null value is a staleness marker: the process stopped, or no longer reports the
 * series.
 */
export type Point = readonly [ms: number, value: number | null];

/** A time series, oldest point first. */
export type Series = { readonly labels: Labels; readonly points: readonly Point[] };

export type Sample = { readonly labels: Labels; readonly value: number };

/** The time at which a query is evaluated, and the series that it reads. */
export type EvaluationContext = {
  readonly ms: number;
  /** The series of a metric, by its name. */
  readonly series: (name: string) => Iterable<Series>;
  /**
   * Whether a range includes a point exactly at its start, as in Prometheus 2. By default it does not, as in
   * Prometheus 3.
   */
  readonly closed?: boolean;
};

/** A compiled expression. Whether it returns a scalar or a vector is known at compile time. */
export type Query =
  | { readonly kind: 'scalar'; readonly at: (moment: EvaluationContext) => number }
  | { readonly kind: 'vector'; readonly at: (moment: EvaluationContext) => readonly Sample[] };

export type Scalar = Extract<Query, { kind: 'scalar' }>;
export type Vector = Extract<Query, { kind: 'vector' }>;

export const without = (labels: Labels, names: readonly string[]): Labels =>
  Object.fromEntries(Object.entries(labels).filter(([name]) => !names.includes(name)));

export const only = (labels: Labels, names: readonly string[]): Labels =>
  Object.fromEntries(Object.entries(labels).filter(([name]) => names.includes(name)));

export const unnamed = (labels: Labels): Labels => without(labels, ['__name__']);

/** Returns a key for a label set that is independent of label order. */
export const labelsKey = (labels: Labels): string =>
  JSON.stringify(Object.entries(labels).sort(([one], [next]) => (one < next ? -1 : 1)));

/** The minimum. As in Prometheus, NaN counts only if there is no other value. */
export const minOf = (values: readonly number[]): number => extreme(values, Math.min);
export const maxOf = (values: readonly number[]): number => extreme(values, Math.max);

const extreme = (values: readonly number[], choose: (...values: number[]) => number): number => {
  const numbers = values.filter((value) => !Number.isNaN(value));
  return numbers.length > 0 ? choose(...numbers) : Number.NaN;
};
