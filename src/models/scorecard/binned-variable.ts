import type { Trend } from './binning.ts';
import type { Band } from './counts.ts';
import type { BinRange, Characteristic, VariableKind } from './scorecard.ts';

/** A variable's finest bands, ordered so that adjacent ones can be merged into bins. */
export type FineBands = {
  readonly bands: readonly (Band & { readonly range: BinRange })[];
  /** The counts of each special code. These applicants are in no band. */
  readonly special: readonly (Band & { readonly special: number })[];
  readonly missing: Band;
  readonly reading?: Pick<Characteristic, 'rare' | 'range' | 'spellings'>;
};

/**
 * How a variable is to be binned: its default-rate trend, special codes and manual bins, as declared in the
 * model definition.
 */
export type BinnedVariable = {
  readonly name: string;
  readonly kind: VariableKind;
  readonly trend?: Trend | undefined;
  readonly special?: readonly number[] | undefined;
  readonly bins?: readonly number[] | readonly (readonly string[])[] | undefined;
};
