import type { Alternative, Requirement, Rule } from '../../../quorum/contract.ts';
import { sharedScope } from '../binding-needs.ts';

/** Compares a special rule with a general one by their wording, whoever is in office. */

type RolesOf = (group: string) => readonly string[];

const isSubset = (own: readonly string[] = [], other: readonly string[] = []): boolean =>
  own.every((one) => other.includes(one));

const isListWithin = (own?: string[], other?: string[]): boolean =>
  !other || (own !== undefined && isSubset(own, other));

/** Whether `general` covers every act that `special` covers, at some time. */
export const isWithin = (special: Rule, general: Rule): boolean =>
  sharedScope(special, general) !== null &&
  (special.power !== '*' ||
    (general.power === '*' && isSubset(general.exceptPowers, special.exceptPowers))) &&
  isListWithin(special.channels, general.channels) &&
  isListWithin(special.products, general.products) &&
  (special.band?.minCents ?? 0) >= (general.band?.minCents ?? 0) &&
  (special.band?.maxCents ?? Infinity) <= (general.band?.maxCents ?? Infinity);

const isAtLeast = (own: Requirement, other: Requirement): boolean => {
  if (other.min === 1 && !other.by) return true;
  if (own.by !== other.by) return false;
  if (own.min === 'all' || own.min === other.min) return true;
  return typeof own.min === 'number' && typeof other.min === 'number' && own.min > other.min;
};

/** Returns how an alternative compares with another that all of its combinations satisfy; null if some may not. */
const compare = (own: Alternative, other: Alternative, rolesOf: RolesOf): 'more' | 'same' | null => {
  if (other.notTogether || (other.excludesRequester && !own.excludesRequester)) return null;
  if (!isSubset(other.needs, own.needs) || !isSubset(other.mandatory, own.mandatory)) return null;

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

/** Whether `general` admits every combination of `special`, which asks for more people of one of its roles. */
export const asksForMore = (special: Rule, general: Rule, rolesOf: RolesOf): boolean => {
  const results = (special.alternatives ?? []).map((own) =>
    (general.alternatives ?? []).flatMap((other) => compare(own, other, rolesOf) ?? []),
  );
  return results.every(({ length }) => length > 0) && results.flat().includes('more');
};
