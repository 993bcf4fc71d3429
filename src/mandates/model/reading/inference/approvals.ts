import type { Rule } from '../../../../quorum/contract.ts';
import type { Reach } from '../../../../quorum/quorum.ts';
import { datesOf, intersection, isEmpty, spanOf } from '../../terms.ts';
import {
  admits,
  comparisons,
  coversAct,
  forAnyAmount,
  isListWithin,
  isSubset,
  isWithin,
  maxOf,
  minOf,
  needsOf,
  overlaps,
  type RolesOf,
  type RoleWording,
  type Stated,
} from '../wording.ts';

const countsShare = ({ alternatives = [] }: Rule): boolean =>
  alternatives.every(({ requires = [] }) => requires.some(({ min, by }) => typeof min !== 'number' || by));

/** The fewest signers of a rule. A share of a role or of the capital counts as more than two. */
export const headsOf = ({ alternatives = [] }: Rule): number =>
  Math.min(
    ...alternatives.map(({ mandatory = [], requires = [] }) =>
      requires.reduce(
        (sum, { min, by }) => sum + (typeof min === 'number' && !by ? min : 2.5),
        mandatory.length,
      ),
    ),
  );

/** Whether `own` only names some of the people whom `other` admits, such as the president among the directors. */
const namesSomeOf = ({ alternatives = [] }: Rule, other: Rule, { isOfRole }: RoleWording): boolean =>
  alternatives.some(({ mandatory = [], requires = [] }) => {
    const seats = [...mandatory.map((person) => ({ group: person, min: 1 })), ...requires];
    const headsIn = (role: string): number =>
      seats
        .filter(({ group }) => group === role || isOfRole(group, role))
        .reduce((sum, { min }) => sum + (typeof min === 'number' ? min : 1), 0);
    return other.alternatives?.some(
      (wanted) =>
        isSubset(wanted.mandatory, mandatory) &&
        (wanted.requires ?? []).every(({ group, min, by }) => !by && headsIn(group) >= Number(min)),
    );
  });

/** Whether `other` admits some signers of `own`. A template's own group counts as its role, whatever its limits. */
const admitsSome = (other: Rule, own: Rule, rolesOf: RolesOf): boolean => {
  const alternatives = other.alternatives?.map((one) => ({
    ...one,
    requires: one.requires?.map((seat) => ({ ...seat, group: rolesOf(seat.group)[0] ?? seat.group })),
  }));
  return comparisons(own, { ...other, alternatives }, rolesOf).flat().length > 0;
};

/** Whether `own` is an easier or substitute way beside `other`: it has fewer signers, or other people stand in. */
const isEasierBeside = (own: Rule, other: Rule, roles: RoleWording): boolean => {
  const { rolesOf } = roles;
  const isBeside =
    overlaps(own, other) &&
    (other.power === '*' || other.power === own.power) &&
    isListWithin(own.channels, other.channels) &&
    isListWithin(own.products, other.products);
  if (!isBeside || admitsSome(other, own, rolesOf) || namesSomeOf(own, other, roles)) return false;

  // A rule for higher amounts, for a whole role or for fewer acts is there to ask for more, unless it plainly asks less.
  if (minOf(own) > minOf(other) || countsShare(own)) return admits(own, other, rolesOf);
  return other.power === own.power || headsOf(own) <= headsOf(other);
};

/** Whether `other` lets the same signers sign without the facts: for all of the rule's amounts, or for those below. */
const isRepeatedBy = (own: Rule, other: Rule, rolesOf: RolesOf): boolean =>
  isWithin(own, forAnyAmount(other)) &&
  (maxOf(other) >= maxOf(own) || maxOf(other) <= minOf(own)) &&
  admitsSome(other, own, rolesOf);

/** Returns the acts, amounts and days of `own` that `other` leaves out. The parts may overlap. */
const without = (own: Reach, other: Reach): Reach[] => {
  if (!overlaps(own, other)) return [own];

  const span = spanOf(other);
  const periods = [
    { start: -Infinity, end: span.start },
    { start: span.end, end: Infinity },
  ].map((period) => intersection(spanOf(own), period));
  const bands = [
    { minCents: minOf(own), maxCents: minOf(other) },
    { minCents: maxOf(other), maxCents: maxOf(own) },
  ];
  return [
    ...periods.filter((period) => !isEmpty(period)).map((period) => ({ ...own, ...datesOf(period) })),
    ...bands
      .filter(({ minCents, maxCents }) => minCents < maxCents)
      .map(({ minCents, maxCents }) => ({
        ...own,
        band: { minCents, maxCents: maxCents < Infinity ? maxCents : null },
      })),
    ...(other.exceptPowers ?? [])
      .filter((power) => coversAct(own, power))
      .map((power) => {
        const { exceptPowers: _, ...rest } = own;
        return { ...rest, power };
      }),
  ];
};

/**
 * Returns the orders for which a rule's `needs` are a restriction: all that it covers, except those for which it is
 * an easier or substitute way beside another rule.
 * @param siblings the rules with signers of the same by-laws, or of the same power of attorney
 */
export const reachOfNeeds = (
  { written, rule }: Stated,
  reach: Reach,
  siblings: readonly Stated[],
  roles: RoleWording,
): Reach[] => {
  const facts = needsOf(rule);
  if (facts.length === 0 || written.prevails === false) return [];

  const others = siblings
    .filter((other) => other.written.prevails !== false && !isSubset(facts, needsOf(other.rule)))
    .map((other) => other.rule);
  if (written.prevails || others.some((other) => isRepeatedBy(rule, other, roles.rolesOf))) return [reach];

  const distinct = (parts: Reach[]): Reach[] => [
    ...new Map(parts.map((one) => [JSON.stringify(one), one])).values(),
  ];
  return others
    .filter((other) => isEasierBeside(rule, other, roles))
    .reduce((parts, other) => distinct(parts.flatMap((part) => without(part, other))), [reach]);
};
