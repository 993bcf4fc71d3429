import type { QuorumInput, Reservation, Rule, Validity } from '../contract.ts';
import { compareInstants, instantOf } from '../input/instant.ts';

/** Compares two RFC 3339 timestamps chronologically. */
export const compareTexts = (a: string, b: string): number => compareInstants(instantOf(a), instantOf(b));

/** Whether an instant is inside `[from, to)`. */
export const isInside = ({ from, to }: Validity, at: string): boolean =>
  (from == null || compareTexts(from, at) <= 0) && (to == null || compareTexts(at, to) < 0);

/**
 * Whether a rule's or reservation's list matches a value of the act. An absent or empty list matches
 * anything; a missing value matches no other list.
 */
export const covers = (list: readonly string[] | undefined, value: string | undefined): boolean =>
  list === undefined || list.length === 0 || (value !== undefined && list.includes(value));

/** Whether a reservation's powers, channels and products match an act. */
export const isForAct = (
  scope: Pick<Reservation, 'powers' | 'channels' | 'products'>,
  act: QuorumInput['act'],
): boolean =>
  covers(scope.powers, act.power) &&
  covers(scope.channels, act.channel) &&
  covers(scope.products, act.product);

/** Whether an amount is inside a rule's band; an act without value only matches a rule without a band. */
export const bandHolds = (band: Rule['band'], amountCents: number | null): boolean => {
  if (band === undefined) return true;
  if (amountCents === null) return false;
  return (band.minCents ?? 0) <= amountCents && (band.maxCents == null || amountCents < band.maxCents);
};

/** Whether a rule covers a power, by name or, in version 2, through `"*"` minus `exceptPowers`. */
export const isForPower = ({ power, exceptPowers }: Rule, asked: string): boolean =>
  power === asked || (power === '*' && !exceptPowers?.includes(asked));

/** Returns the amount to compare with bands and limits. An open (not yet known) amount is infinity. */
export const amountOf = ({ openAmount, amountCents }: QuorumInput['act']): number | null =>
  openAmount ? Number.POSITIVE_INFINITY : amountCents;

/** Whether a rule matches an act, ignoring its validity dates. */
export const isAbout = (rule: Rule, act: QuorumInput['act']): boolean =>
  isForPower(rule, act.power) &&
  covers(rule.channels, act.channel) &&
  covers(rule.products, act.product) &&
  bandHolds(rule.band, amountOf(act));

/**
 * Whether a rule applies to an act (meaning 3 of the contract). Explanations and lint findings use it to name
 * rules. The version 1 engine has its own compiled form, and a test checks that the two agree.
 */
export const ruleApplies = (rule: Rule, { act, at }: Pick<QuorumInput, 'act' | 'at'>): boolean =>
  isAbout(rule, act) && isInside(rule, at);
