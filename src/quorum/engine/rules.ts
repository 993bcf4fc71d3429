import type { QuorumInput, Rule, Alternative as Written } from '../contract.ts';
import { NOBODY, type Prepared } from './prepare.ts';
import { bandHolds, covers } from './rule-scope.ts';

/**
 * An alternative of a permitting rule that applies to the act and was fully interpreted, with its minimums
 * resolved to numbers and its people to ranks (positions in id order).
 */
export type Alternative = {
  readonly rule: Rule;
  readonly id: string;
  readonly requires: readonly Requirement[];
  readonly distinct: boolean;
  readonly mandatory: readonly number[];
  /** The pairs that may not sign together, flattened: [a, b, a, b, …]. */
  readonly notTogether: ArrayLike<number>;
  /**
   * The rank (position in id order) of the person who requests the act, if the alternative bars them from
   * signing; otherwise `NOBODY`.
   */
  readonly excluded: number;
  /**
   * False if a required group is empty or smaller than its minimum, so that the alternative cannot be
   * satisfied, whoever is eligible.
   */
  readonly possible: boolean;
};

/** A requirement for `need` people out of a group's current `members`, which include ineligible people. */
export type Requirement = {
  readonly group: string;
  readonly members: readonly number[];
  readonly need: number;
  /** Whether the minimum is a number rather than "all" or "majority". */
  readonly isNumber: boolean;
};

export type RuleFacts = {
  /** Whether a fully interpreted forbidding rule (`coverage: "complete"`) applies. */
  readonly forbidden: boolean;
  /** Whether an uninterpreted forbidding rule (`coverage: "unknown"`) applies. */
  readonly unreadRestriction: boolean;
  /** Whether an uninterpreted permitting rule (`coverage: "unknown"`) applies. */
  readonly unreadRule: boolean;
  /** Whether no permitting rule applies to the act, not even one whose clause could not be interpreted. */
  readonly noRule: boolean;
  readonly alternatives: readonly Alternative[];
};

/**
 * Determines which rules apply to the act, and resolves the alternatives of the permitting ones, in input
 * order.
 */
export const assessRules = (prepared: Prepared): RuleFacts => {
  const facts = { forbidden: false, unreadRestriction: false, unreadRule: false, noRule: true };
  const alternatives: Alternative[] = [];
  for (const rule of prepared.rules) {
    if (!applies(prepared.input.act, rule)) continue;
    const { effect, coverage } = rule;
    if (effect === 'forbid') {
      if (coverage === 'complete') facts.forbidden = true;
      else facts.unreadRestriction = true;
      continue;
    }
    facts.noRule = false;
    if (coverage === 'unknown') facts.unreadRule = true;
    for (const alternative of rule.alternatives ?? [])
      alternatives.push(resolve(prepared, rule, alternative));
  }
  return { ...facts, alternatives };
};

const applies = (act: QuorumInput['act'], rule: Rule): boolean =>
  rule.power === act.power &&
  covers(rule.channels, act.channel) &&
  covers(rule.products, act.product) &&
  bandHolds(rule.band, act.amountCents);

const resolve = (
  { members, rankOf, requester }: Prepared,
  rule: Rule,
  { id, requires = [], counting, mandatory = [], notTogether = [], excludesRequester }: Written,
): Alternative => {
  let possible = true;
  const resolved = requires.map(({ group, min }): Requirement => {
    const ranks = members.get(group);
    if (!ranks) throw new TypeError(`expected the id of a group of the input, found "${group}"`);
    const size = ranks.length;
    // The minimum is at least 1, so that "all" of an empty group is not satisfied.
    const need = typeof min === 'number' ? min : Math.max(1, min === 'all' ? size : Math.floor(size / 2) + 1);
    if (need > size) possible = false;
    return { group, members: ranks, need, isNumber: typeof min === 'number' };
  });
  // A typed array, because there can be hundreds of thousands of pairs of people who may not sign together.
  const pairs = new Uint16Array(2 * notTogether.length);
  for (let i = 0; i < notTogether.length; i++) {
    pairs[2 * i] = rankOf(notTogether[i]?.[0] ?? '');
    pairs[2 * i + 1] = rankOf(notTogether[i]?.[1] ?? '');
  }
  return {
    rule,
    id,
    requires: resolved,
    distinct: counting !== 'cumulative',
    mandatory: mandatory.map(rankOf),
    notTogether: pairs,
    excluded: excludesRequester ? requester : NOBODY,
    possible,
  };
};
