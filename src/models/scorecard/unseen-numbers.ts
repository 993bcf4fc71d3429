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
};

/** A numeric scorecard variable: its bins, and its minimum and maximum in the training data. */
type Ranged = {
  readonly bins: readonly (Band & { readonly upTo?: number | null })[];
  readonly range?: readonly [min: number, max: number];
};

export const unseenKinds = ({ bins, range }: Ranged): UnseenKinds => {
  // If the scorecard does not record the variable's minimum and maximum, the bin edges are all that is known
  // of the training values.
  const seen = range ?? bins.flatMap(({ upTo }) => upTo ?? []);
  return {
    negative: seen.every((value) => value >= 0),
    positive: range !== undefined && range[1] <= 0,
    codesAbove: 2 * Math.max(0, ...seen.map(Math.abs)),
  };
};

/**
 * Whether a number has a sign, or is a filler code such as 9999, that training did not see. The caller must
 * first exclude the variable's special codes.
 */
export const isOfUnseenKind = (characteristic: Ranged, value: number): boolean => {
  const { negative, positive, codesAbove } = unseenKinds(characteristic);
  const size = Math.abs(value);
  return (
    (negative && value < 0) || (positive && value > 0) || (size > codesAbove && fillerCodes.includes(size))
  );
};
