import type { Alternative, Requirement, Rule } from '../../../quorum/contract.ts';
import { sharedScope } from '../binding-needs.ts';
import type { MandateRule } from '../schema.ts';

/** Compares a special rule with a general one by their wording, whoever is in office. */

type RolesOf = (group: string) => readonly string[];

const isSubset = (own: readonly string[] = [], other: readonly string[] = []): boolean =>
  own.every((one) => other.includes(one));

const isListWithin = (own?: string[], other?: string[]): boolean =>
  !other || (own !== undefined && isSubset(own, other));

/** Whether `general` covers every act that `special` covers, at some time. */
const isWithin = (special: Rule, general: Rule): boolean =>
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

/** A rule of the record, for one of its powers. */
export type Worded = { written: MandateRule; rule: Rule };

const comparisons = (special: Rule, general: Rule, rolesOf: RolesOf): string[][] =>
  (special.alternatives ?? []).map((own) =>
    (general.alternatives ?? []).flatMap((other) => compare(own, other, rolesOf) ?? []),
  );

const forAnyAmount = ({ band: _, ...rule }: Rule): Rule => rule;

/** Whether `special` covers fewer kinds of act than `general`, or the same kinds for fewer amounts. */
export const isNarrower = (special: Worded, general: Worded): boolean => {
  const [own, other] = [forAnyAmount(special.rule), forAnyAmount(general.rule)];
  const powerCount = ({ written }: Worded): number => [written.power].flat().length;
  if (!sharedScope(special.rule, general.rule) || !isWithin(own, other)) return false;

  return (
    !isWithin(other, own) ||
    powerCount(special) < powerCount(general) ||
    (isWithin(special.rule, general.rule) && !isWithin(general.rule, special.rule))
  );
};

/** Whether the `general` rules together cover every act of `special`, for every amount. */
export const isCoveredBy = (special: Rule, general: readonly Rule[]): boolean =>
  general
    .filter((rule) => isWithin(special, forAnyAmount(rule)))
    .map(({ band }) => ({ min: band?.minCents ?? 0, max: band?.maxCents ?? Infinity }))
    .sort((one, other) => one.min - other.min)
    .reduce((end, { min, max }) => (min <= end ? Math.max(end, max) : end), special.band?.minCents ?? 0) >=
  (special.band?.maxCents ?? Infinity);

/**
 * Returns the rules beside which a rule without `prevails` prevails: they leave it without effect, and it is
 * narrower than one of them and asks for more people of the same role.
 */
export const overriddenBy = <T extends Worded>(special: T, rules: readonly T[], rolesOf: RolesOf): T[] => {
  if (special.written.prevails !== undefined || !special.rule.alternatives) return [];

  const admitting = rules.filter(
    ({ written, rule }) =>
      written !== special.written &&
      written.instrument === special.written.instrument &&
      written.prevails !== false &&
      special.rule.alternatives?.every((own) =>
        rule.alternatives?.some((other) => compare(own, other, rolesOf)),
      ) &&
      isWithin(special.rule, forAnyAmount(rule)),
  );
  const isStricter = admitting.some(
    (general) =>
      isNarrower(special, general) &&
      comparisons(special.rule, general.rule, rolesOf).flat().includes('more'),
  );
  return isStricter &&
    isCoveredBy(
      special.rule,
      admitting.map(({ rule }) => rule),
    )
    ? admitting
    : [];
};
