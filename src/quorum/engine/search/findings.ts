import type { InexactField } from '../../contract.ts';
import type { Alternative } from '../rules.ts';

/**
 * The combinatorial problem that the search for signer sets solves: numbered people and the rules'
 * alternatives, without acts, rules or dates.
 */
export type Problem = {
  /** Number of people. Ranks run from 0 to `people` − 1, in id order. */
  readonly people: number;
  readonly eligible: readonly number[];
  readonly uncertain: readonly number[];
  readonly alternatives: readonly Alternative[];
  readonly signed: readonly number[] | undefined;
  /**
   * For each person, by rank, the number of fixes (repairs) needed to become eligible; 0 if already eligible.
   */
  readonly repairs: readonly number[];
  /** Maximum number of coalitions to list. */
  readonly limit: number;
};

/**
 * The answer to a yes-or-no search, such as whether a coalition exists; 'unknown' if the search reached its
 * work limit first.
 */
export type SearchResult = 'yes' | 'no' | 'unknown';

export type AlternativeFindings = {
  /** Whether eligible people satisfy the alternative. */
  readonly satisfied: boolean;
  /** Whether eligible people would satisfy the alternative without its `notTogether` pairs. */
  readonly satisfiedButForPairs: boolean;
  /** Whether eligible people can fill the requirements, ignoring mandatory people and `notTogether` pairs. */
  readonly filled: boolean;
};

/**
 * The result of the search for signer sets. Each set of people is a sorted list of ranks (positions in id
 * order).
 */
export type Findings = {
  readonly byEligible: SearchResult;
  readonly byEligibleAndUncertain: SearchResult;
  readonly alternatives: readonly AlternativeFindings[];
  readonly coalitions: { readonly total: number; readonly totalExact: boolean; readonly minimal: number[][] };
  readonly indispensable: readonly number[];
  readonly toleratedAbsences: number | null;
  readonly signed: { readonly sufficient: boolean; readonly completions: number[][] } | undefined;
  readonly nearest: readonly { readonly people: number[]; readonly coalition: number[] }[];
  readonly inexact: readonly InexactField[];
};

/** The fields of a decision that can be reported as inexact, in the contract's order. */
export const PROVABLE: readonly InexactField[] = [
  'coalitions',
  'indispensable',
  'toleratedAbsences',
  'signed',
  'nearest',
];

/**
 * The maximum number of entries in two lists of a decision: the ways to complete the signatures, and the sets
 * of fixes (repairs) that would create a quorum.
 */
export const MAX_OPTIONS = 5;
