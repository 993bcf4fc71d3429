import type { Alternative, Requirement, Rule } from '../../../quorum/contract.ts';
import type { Reach } from '../../../quorum/quorum.ts';
import type { MandateRule, Path } from '../schema.ts';
import { intersection, isEmpty, spanOf } from '../terms.ts';

/** Compares rules by their wording alone, whoever is in office. */

/** A rule of the record, for one of its powers or one part of its template. */
export type Stated = {
  written: MandateRule;
  path: Path;
  rule: Rule;
  /** The engine rules that it became: several if the capital or an unconfirmed title changes over time. */
  made: Rule[];
};

/** Returns the ids of the single-role groups that a group combines. */
export type RolesOf = (group: string) => readonly string[];

/** How the record's roles relate: which groups one combines, and whether a title or a named person is of a role. */
export type RoleWording = { rolesOf: RolesOf; isOfRole: (titleOrPerson: string, group: string) => boolean };

/**
 * The validity period for a rule that ends before it begins. The quorum engine rejects empty periods, so the
 * rule gets one second in 1900, which matches no order.
 */
export const neverInForce = { from: '1900-01-01T00:00:00Z', to: '1900-01-01T00:00:01Z' };

export const isEverInForce = ({ to }: Reach): boolean => to !== neverInForce.to;

export const isSubset = (own: readonly string[] = [], other: readonly string[] = []): boolean =>
  own.every((one) => other.includes(one));

export const coversAct = ({ power, exceptPowers = [] }: Reach, act: string): boolean =>
  power === act || (power === '*' && !exceptPowers.includes(act));

export const minOf = ({ band }: Reach): number => band?.minCents ?? 0;
export const maxOf = ({ band }: Reach): number => band?.maxCents ?? Infinity;

export const forAnyAmount = <T extends Reach>(rule: T): T => ({ ...rule, band: undefined });

const listsMeet = (one?: string[], other?: string[]): boolean =>
  !one || !other || one.some((key) => other.includes(key));

/** Whether two rules apply to a common act, amount and day. */
export const overlaps = (one: Reach, other: Reach): boolean =>
  (coversAct(one, other.power) || coversAct(other, one.power)) &&
  [one, other].every(isEverInForce) &&
  listsMeet(one.channels, other.channels) &&
  listsMeet(one.products, other.products) &&
  Math.max(minOf(one), minOf(other)) < Math.min(maxOf(one), maxOf(other)) &&
  !isEmpty(intersection(spanOf(one), spanOf(other)));

export const isListWithin = (own?: string[], other?: string[]): boolean =>
  !other || (own !== undefined && isSubset(own, other));

/** Whether `general` covers every act and amount that `special` covers, at some time. */
export const isWithin = (special: Reach, general: Reach): boolean =>
  overlaps(special, general) &&
  (special.power !== '*' ||
    (general.power === '*' && isSubset(general.exceptPowers, special.exceptPowers))) &&
  isListWithin(special.channels, general.channels) &&
  isListWithin(special.products, general.products) &&
  minOf(special) >= minOf(general) &&
  maxOf(special) <= maxOf(general);

/** Whether the `general` rules together cover every act of `special`, for every amount. */
export const isCoveredBy = (special: Reach, general: readonly Stated[]): boolean =>
  general
    .map(({ rule }) => rule)
    .filter((rule) => isWithin(special, forAnyAmount(rule)))
    .sort((one, other) => minOf(one) - minOf(other))
    .reduce((end, rule) => (minOf(rule) <= end ? Math.max(end, maxOf(rule)) : end), minOf(special)) >=
  maxOf(special);

/** Whether `special` covers fewer kinds of act than `general`, or the same kinds for fewer amounts. */
export const isNarrower = (special: Stated, general: Stated): boolean => {
  const [own, other] = [forAnyAmount(special.rule), forAnyAmount(general.rule)];
  const powerCount = ({ written }: Stated): number => [written.power].flat().length;
  if (!overlaps(special.rule, general.rule) || !isWithin(own, other)) return false;

  return (
    !isWithin(other, own) ||
    powerCount(special) < powerCount(general) ||
    (isWithin(special.rule, general.rule) && !isWithin(general.rule, special.rule))
  );
};

/** Returns the facts, such as a board approval, that every alternative of a rule requires. */
export const needsOf = ({ alternatives = [] }: Rule): string[] =>
  (alternatives[0]?.needs ?? []).filter((fact) => alternatives.every(({ needs }) => needs?.includes(fact)));

/** Returns a rule's alternatives without the facts that all of them require. */
export const signersOfRule = (rule: Rule): Alternative[] => {
  const shared = needsOf(rule);
  return (rule.alternatives ?? []).map(({ needs = [], ...alternative }) => ({
    ...alternative,
    needs: needs.filter((fact) => !shared.includes(fact)),
  }));
};

export const isAtLeast = (own: Requirement, other: Requirement): boolean => {
  if (other.min === 1 && !other.by) return true;
  if (own.by !== other.by) return false;
  if (own.min === 'all' || own.min === other.min) return true;
  return typeof own.min === 'number' && typeof other.min === 'number' && own.min > other.min;
};

/** Returns how an alternative compares with another that all of its combinations satisfy; null if some may not. */
const compare = (own: Alternative, other: Alternative, rolesOf: RolesOf): 'more' | 'same' | null => {
  const isLaxer =
    !isSubset(other.notTogether?.map(String), own.notTogether?.map(String)) ||
    (other.excludesRequester && !own.excludesRequester);
  if (isLaxer || !isSubset(other.needs, own.needs) || !isSubset(other.mandatory, own.mandatory)) return null;

  let isMore = false;
  for (const wanted of other.requires ?? []) {
    const given = own.requires?.find(
      ({ group }) => group === wanted.group || rolesOf(group)[0] === wanted.group,
    );
    if (!given || !isAtLeast(given, wanted)) return null;
    isMore ||= given.min !== wanted.min;
  }
  return isMore ? 'more' : 'same';
};

/** For each alternative of `own`, how it compares with those of `other` that admit its signers. */
export const comparisons = (own: Rule, other: Rule, rolesOf: RolesOf): ('more' | 'same')[][] =>
  signersOfRule(own).map((one) =>
    signersOfRule(other).flatMap((wanted) => compare(one, wanted, rolesOf) ?? []),
  );

/** Whether `general` admits the signers of every alternative of `own`. */
export const admits = (general: Rule, own: Rule, rolesOf: RolesOf): boolean =>
  comparisons(own, general, rolesOf).every(({ length }) => length > 0);
