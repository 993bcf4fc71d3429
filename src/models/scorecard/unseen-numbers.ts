import type { Band } from './counts.ts';

/** What sources write for "no record": 999, 9999 and so on, with either sign. */
export const fillerCodes = Array.from({ length: 10 }, (_, at) => 10 ** (at + 3) - 1);

/**
 * The kinds of number that training did not see. A value that is merely larger than any before, such as a high
 * income, is of none of them.
 */
export type UnseenKinds = {
  readonly negative: boolean;
  readonly positive: boolean;
  /** A filler code is unseen if its magnitude exceeds this. */
  readonly codesAbove: number;
};

/** A numeric characteristic. */
type Ranged = {
  readonly bins: readonly (Band & { readonly upTo?: number | null })[];
  readonly range?: readonly [min: number, max: number];
};

export const unseenKinds = ({ bins, range }: Ranged): UnseenKinds => {
  // Without a recorded range, the edges are all that is known of the training values.
  const seen = range ?? bins.flatMap(({ upTo }) => upTo ?? []);
  return {
    negative: seen.every((value) => value >= 0),
    positive: range !== undefined && range[1] <= 0,
    codesAbove: 2 * Math.max(0, ...seen.map(Math.abs)),
  };
};

/** Whether a number is of a kind that training did not see. The caller rules out the variable's special codes. */
export const isOfUnseenKind = (characteristic: Ranged, value: number): boolean => {
  const { negative, positive, codesAbove } = unseenKinds(characteristic);
  const size = Math.abs(value);
  return (
    (negative && value < 0) || (positive && value > 0) || (size > codesAbove && fillerCodes.includes(size))
  );
};
