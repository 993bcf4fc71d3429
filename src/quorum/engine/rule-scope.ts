import type { Membership, QuorumInput, Reservation, Rule, Validity } from '../contract.ts';
import { compareInstants, instantOf } from '../scalars/instant.ts';

/** The acts and dates to which a rule or restriction applies. */
export type Reach = Pick<Rule, 'power' | 'exceptPowers' | 'channels' | 'products' | 'band' | 'from' | 'to'>;

/** Compares two RFC 3339 timestamps chronologically. */
export const compareTexts = (a: string, b: string): number => compareInstants(instantOf(a), instantOf(b));

/** Whether an instant is inside `[from, to)`. */
export const isInside = ({ from, to }: Validity, at: string): boolean =>
  (from == null || compareTexts(from, at) <= 0) && (to == null || compareTexts(at, to) < 0);

/**
 * Whether a list of powers, channels or products includes the act's value. An absent or empty list matches
 * anything; an act without that value matches only such a list.
 */
export const covers = (list: readonly string[] | undefined, value: string | undefined): boolean =>
  list === undefined || list.length === 0 || (value !== undefined && list.includes(value));

/** Whether the powers, channels and products of a signer's restriction (reservation) match an act. */
export const isForAct = (
  scope: Pick<Reservation, 'powers' | 'channels' | 'products'>,
  act: QuorumInput['act'],
): boolean =>
  covers(scope.powers, act.power) &&
  covers(scope.channels, act.channel) &&
  covers(scope.products, act.product);

/**
 * Whether an amount is inside a rule's amount range (band). An act without an amount matches only a rule
 * without a band.
 */
export const bandHolds = (band: Rule['band'], amountCents: number | null): boolean => {
  if (band === undefined) return true;
  if (amountCents === null) return false;
  return (band.minCents ?? 0) <= amountCents && (band.maxCents == null || amountCents < band.maxCents);
};

/** Whether a rule covers a power, by name or, in version 2, through `"*"` minus `exceptPowers`. */
export const isForPower = ({ power, exceptPowers }: Reach, asked: string): boolean =>
  power === asked || (power === '*' && !exceptPowers?.includes(asked));

/** Returns the amount to compare with bands and limits. An open (not yet known) amount is infinity. */
export const amountOf = ({ openAmount, amountCents }: QuorumInput['act']): number | null =>
  openAmount ? Number.POSITIVE_INFINITY : amountCents;

/** Whether a rule matches an act, ignoring its validity dates. */
export const isAbout = (rule: Reach, act: QuorumInput['act']): boolean =>
  isForPower(rule, act.power) &&
  covers(rule.channels, act.channel) &&
  covers(rule.products, act.product) &&
  bandHolds(rule.band, amountOf(act));

/**
 * Whether a rule applies to an act (see "3. Rules" in `docs/reference/quorum-contract.md`). Explanations and
 * lint findings use this to name rules. The version 1 engine has its own implementation, and a test checks
 * that the two agree.
 */
export const ruleApplies = (rule: Reach, { act, at }: Pick<QuorumInput, 'act' | 'at'>): boolean =>
  isAbout(rule, act) && isInside(rule, at);

/**
 * Returns the membership that a sub-delegation depends on for a case's act, and whether the delegator has a power for
 * that act to delegate.
 */
export const sourceFor = (
  input: QuorumInput,
  { source, sourceRules }: Pick<Membership, 'source' | 'sourceRules'>,
): { source: Membership['source']; isGranted: boolean } => {
  if (!source || !sourceRules) return { source, isGranted: true };

  const first = sourceRules.find(({ rule }) =>
    input.rules.some((one) => one.id === rule && ruleApplies(one, input)),
  );
  return { source: { ...source, group: first?.group ?? source.group }, isGranted: first !== undefined };
};
