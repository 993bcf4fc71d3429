import type { Algorithm } from './algorithm.ts';
import type { Band } from './counts.ts';

/** The filler codes that source systems write for "no record": 999, 9999 and so on, with either sign. */
export const fillerCodes = Array.from({ length: 10 }, (_, at) => 10 ** (at + 3) - 1);

/**
 * Which kinds of number training did not see: negative numbers, positive numbers, or filler codes such as
 * 9999. A value that is merely larger than any in training, such as a high income, does not count as unseen.
 */
export type UnseenKinds = {
  readonly negative: boolean;
  readonly positive: boolean;
  /** A filler code such as 9999 counts as unseen in training if its magnitude exceeds this. */
  readonly codesAbove: number;
  /** If training saw only fractions, a value above this is probably a percentage: 9.4 sent for 0.094. */
  readonly percentagesAbove: number | undefined;
};

/** A numeric scorecard variable: its bins, and its minimum and maximum in the training data. */
type Ranged = {
  readonly bins: readonly (Band & { readonly upTo?: number | null })[];
  readonly range?: readonly [min: number, max: number];
  readonly algorithm?: Algorithm;
};

export const unseenKinds = ({ bins, range, algorithm }: Ranged): UnseenKinds => {
  // If the scorecard does not record the variable's minimum and maximum, the bin edges are all that is known
  // of the training values.
  const seen = range ?? bins.flatMap(({ upTo }) => upTo ?? []);
  const isFraction =
    seen.every((value) => Math.abs(value) <= 1.5) && bins.some(({ upTo }) => !Number.isInteger(upTo ?? 0));

  return {
    negative: seen.every((value) => value >= 0),
    positive: range !== undefined && range[1] <= 0,
    codesAbove: 2 * Math.max(0, ...seen.map(Math.abs)),
    percentagesAbove: algorithm !== undefined && isFraction ? 3 : undefined,
  };
};

/**
 * Whether a number has a sign, or is a filler code such as 9999, that training did not see. The caller must
 * first exclude the variable's special codes.
 */
export const isOfUnseenKind = (characteristic: Ranged, value: number): boolean => {
  const { negative, positive, codesAbove, percentagesAbove = Infinity } = unseenKinds(characteristic);
  const size = Math.abs(value);
  return (
    (negative && value < 0) ||
    (positive && value > 0) ||
    value > percentagesAbove ||
    (size > codesAbove && fillerCodes.includes(size))
  );
};

/** The training range, extended on each side by its own width. Undefined if the scorecard records no range. */
export const plausibleRange = ({ range }: Ranged): { min: number; max: number } | undefined => {
  if (!range) return undefined;

  const [min, max] = range;
  const width = max - min || Math.abs(max);
  return { min: min - width, max: max + width };
};
