import { datesOf, hullOf, intersection, spanOf } from '../../terms.ts';
import {
  admits,
  comparisons,
  forAnyAmount,
  isCoveredBy,
  isNarrower,
  isWithin,
  minOf,
  overlaps,
  type RolesOf,
  type Stated,
} from '../wording.ts';

/** When a rule is a special clause, and whether the other rules for its acts are further ways to meet it. */
export type SpecialClause = { from?: string | null; to?: string | null; isExclusive: boolean };

/**
 * Returns the rules beside which a rule without `prevails` prevails: they leave it without effect, and it is
 * narrower than one of them and asks for more people of the same role.
 */
const displacedBy = (special: Stated, others: readonly Stated[], rolesOf: RolesOf): Stated[] => {
  const admitting = others.filter(
    ({ written, rule }) =>
      written !== special.written &&
      isWithin(special.rule, forAnyAmount(rule)) &&
      admits(rule, special.rule, rolesOf),
  );
  const isStricter = admitting.some(
    (general) =>
      isNarrower(special, general) &&
      comparisons(special.rule, general.rule, rolesOf).flat().includes('more'),
  );
  return isStricter && isCoveredBy(special.rule, admitting) ? admitting : [];
};

/** Returns the rules for lower amounts, and the general rules that except its act, that ask for less than a rule. */
const laxerThan = ({ rule: own }: Stated, others: readonly Stated[], rolesOf: RolesOf): Stated[] =>
  others.filter(({ rule }) => {
    const isLower = minOf(rule) < minOf(own) && overlaps(forAnyAmount(rule), forAnyAmount(own));
    const isExcepting =
      rule.exceptPowers?.includes(own.power) && overlaps({ ...rule, exceptPowers: undefined }, own);
    return (isLower || isExcepting) && !admits(own, rule, rolesOf);
  });

/** A clause that is special only beside other rules is so for as long as they last. */
const besideThese = ({ rule }: Stated, others: readonly Stated[], isExclusive: boolean): SpecialClause => {
  const hull = hullOf(others.map((other) => spanOf(other.rule)));
  const { from, to } = datesOf(intersection(spanOf(rule), hull));
  return { ...(from && { from }), ...(to && { to }), isExclusive };
};

/**
 * Says whether a rule is a special clause.
 * @param siblings the rules with signers of the same by-laws, or of the same power of attorney
 */
export const specialClauseOf = (
  stated: Stated,
  siblings: readonly Stated[],
  rolesOf: RolesOf,
): SpecialClause | undefined => {
  const { written, rule } = stated;
  if (!rule.alternatives || written.prevails === false) return undefined;
  if (written.prevails) return { isExclusive: true };

  const others = siblings.filter((other) => other !== stated && other.written.prevails !== false);
  const displaced = displacedBy(stated, others, rolesOf);
  if (displaced.length > 0) return besideThese(stated, displaced, true);

  const laxer = rule.under === undefined ? laxerThan(stated, others, rolesOf) : [];
  return laxer.length > 0 ? besideThese(stated, laxer, false) : undefined;
};

/** Whether `other` is a prevailing ceiling on several acts, and `own` asks for everybody for one of them. Both then bind. */
export const isCeilingOver = ({ written, rule }: Stated, { rule: own }: Stated): boolean => {
  const isGeneral = rule.power === '*' || [written.power].flat().length > 1;
  const needsEverybody = (own.alternatives ?? []).every(({ requires }) =>
    requires?.some(({ min }) => min === 'all'),
  );
  return (
    written.prevails === true && isGeneral && minOf(rule) > minOf(own) && own.power !== '*' && needsEverybody
  );
};
