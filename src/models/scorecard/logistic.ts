import { ExpectedError } from '../../platform/errors.ts';

/** A fitted regression of the log-odds of default. `errors` holds the standard errors of the weights. */
export type Fit = {
  readonly intercept: number;
  readonly weights: readonly number[];
  readonly errors: readonly number[];
};

/**
 * Grouped observations: the numbers of good and bad applicants per combination of values. `columns[j][i]` is
 * variable j of row i.
 */
export type GroupedRows = {
  readonly columns: readonly Float64Array[];
  readonly good: Float64Array;
  readonly bad: Float64Array;
};

/**
 * A small ridge penalty, without which the coefficients would grow without bound if a bin's applicants are
 * almost all good or all bad.
 */
const ridge = 0.01;
const tolerance = 1e-8;
const maxRounds = 100;

type Slope = { loss: number; gradient: Float64Array; hessian: Float64Array[] };

/**
 * Computes the loss, gradient and Hessian (lower triangle) at these weights. `weights[0]` is the intercept.
 */
const slopeAt = ({ columns, good, bad }: GroupedRows, weights: Float64Array): Slope => {
  const width = weights.length;
  const gradient = new Float64Array(width);
  const hessian = Array.from({ length: width }, () => new Float64Array(width));
  const x = new Float64Array(width).fill(1);
  let loss = 0;
  for (let i = 0; i < good.length; i++) {
    let odds = weights[0] as number;
    for (let j = 1; j < width; j++) {
      x[j] = (columns[j - 1] as Float64Array)[i] as number;
      odds += (weights[j] as number) * (x[j] as number);
    }
    const bads = bad[i] as number;
    const people = (good[i] as number) + bads;
    const chance = 1 / (1 + Math.exp(-odds));
    // The log loss needs ln(1 + e^odds), which is written so that it overflows for neither large positive nor
    // large negative log-odds.
    loss += people * (Math.max(odds, 0) + Math.log1p(Math.exp(-Math.abs(odds)))) - bads * odds;
    const off = bads - people * chance;
    const curve = people * chance * (1 - chance);
    for (let j = 0; j < width; j++) {
      const value = x[j] as number;
      gradient[j] = (gradient[j] as number) + off * value;
      const line = hessian[j] as Float64Array;
      for (let k = 0; k <= j; k++) line[k] = (line[k] as number) + curve * value * (x[k] as number);
    }
  }
  for (let j = 1; j < width; j++) {
    const weight = weights[j] as number;
    loss += (ridge / 2) * weight ** 2;
    gradient[j] = (gradient[j] as number) - ridge * weight;
    (hessian[j] as Float64Array)[j] = ((hessian[j] as Float64Array)[j] as number) + ridge;
  }
  return { loss, gradient, hessian };
};

/**
 * Fits a logistic regression to grouped rows by Newton's method. It sums in a fixed order on one thread, so
 * the same rows in the same order give identical bits. `start` holds initial weights, intercept first.
 * @throws ExpectedError if the fit does not converge or the variables are collinear
 */
export const fitLogistic = (rows: GroupedRows, start?: readonly number[]): Fit => {
  const width = rows.columns.length + 1;
  const total = (counts: Float64Array): number => counts.reduce((sum, count) => sum + count, 0);
  const weights = start ? Float64Array.from(start) : new Float64Array(width);
  if (!start) weights[0] = Math.log(total(rows.bad) / total(rows.good));
  const before = weights.slice();
  let minLoss = Number.POSITIVE_INFINITY;
  for (let round = 1; round <= maxRounds; round++) {
    const { loss, gradient, hessian } = slopeAt(rows, weights);
    // If the Newton step increased the loss, as it can when a bin's applicants are almost all good or all
    // bad, halve the step.
    if (loss > minLoss + 1e-9 * Math.abs(minLoss)) {
      for (let j = 0; j < width; j++) weights[j] = ((weights[j] as number) + (before[j] as number)) / 2;
      continue;
    }
    minLoss = loss;
    before.set(weights);
    const inverse = invert(hessian);
    const steps = inverse.map((line) =>
      line.reduce((step, each, k) => step + each * (gradient[k] as number), 0),
    );
    for (const [j, step] of steps.entries()) weights[j] = (weights[j] as number) + step;
    if (steps.every((step) => Math.abs(step) < tolerance)) {
      return {
        intercept: weights[0] as number,
        weights: [...weights.subarray(1)],
        errors: inverse.slice(1).map((line, j) => Math.sqrt(line[j + 1] as number)),
      };
    }
  }
  throw new ExpectedError(
    `the regression did not converge in ${maxRounds} iterations; check for duplicate variables, or one that leaks the outcome`,
    1,
  );
};

const cell = (matrix: readonly Float64Array[], i: number, j: number): number =>
  (matrix[i] as Float64Array)[j] as number;

/** Inverts a symmetric positive definite matrix, given as its lower triangle, by Cholesky decomposition. */
const invert = (lower: readonly Float64Array[]): Float64Array[] => {
  const n = lower.length;
  const root = Array.from({ length: n }, () => new Float64Array(n));
  for (let i = 0; i < n; i++) {
    for (let j = 0; j <= i; j++) {
      let rest = cell(lower, i, j);
      for (let k = 0; k < j; k++) rest -= cell(root, i, k) * cell(root, j, k);
      if (i === j && !(rest > 0))
        throw new ExpectedError(
          'The variables are collinear. Remove one that can be derived from the others.',
          1,
        );
      (root[i] as Float64Array)[j] = i === j ? Math.sqrt(rest) : rest / cell(root, j, j);
    }
  }
  const inverse = Array.from({ length: n }, () => new Float64Array(n));
  for (let column = 0; column < n; column++) {
    const y = new Float64Array(n);
    for (let i = column; i < n; i++) {
      let rest = i === column ? 1 : 0;
      for (let k = column; k < i; k++) rest -= cell(root, i, k) * (y[k] as number);
      y[i] = rest / cell(root, i, i);
    }
    for (let i = n - 1; i >= 0; i--) {
      let rest = y[i] as number;
      for (let k = i + 1; k < n; k++) rest -= cell(root, k, i) * cell(inverse, k, column);
      (inverse[i] as Float64Array)[column] = rest / cell(root, i, i);
    }
  }
  return inverse;
};

/**
 * The Pearson correlation of each pair of columns, over all applicants. `one` and `other` are column indexes,
 * with `one < other`.
 */
export const correlationsOf = ({
  columns,
  good,
  bad,
}: GroupedRows): { one: number; other: number; value: number }[] => {
  const people = good.map((count, at) => count + (bad[at] as number));
  const total = people.reduce((sum, count) => sum + count, 0);
  const product = (one: Float64Array, other: Float64Array): number => {
    let sum = 0;
    for (let at = 0; at < one.length; at++) sum += (one[at] as number) * (other[at] as number);
    return sum;
  };
  const standardised = columns.map((column) => {
    const mean = product(column, people) / total;
    const centred = column.map((value, at) => (value - mean) * Math.sqrt(people[at] as number));
    const length = Math.sqrt(product(centred, centred)) || 1;
    return centred.map((value) => value / length);
  });
  return standardised.flatMap((column, other) =>
    standardised.slice(0, other).map((earlier, one) => ({ one, other, value: product(earlier, column) })),
  );
};
