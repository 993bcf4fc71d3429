import type { Alternative, Rule } from '../../quorum/contract.ts';
import { namesIn } from '../../quorum/quorum.ts';
import { isCompoundOf, isOwnerRole } from '../../shared/wording/roles.ts';
import type { ExpandedRule } from './expand-rules.ts';
import type { Roles, Seated } from './groups.ts';
import { amongHolders, namedHoldersOf, onlyLimits } from './papers/holders.ts';
import {
  isManagingPartner,
  isPartnerRole,
  proposedRole,
  type TitleDoubt,
  withTitleDoubts,
} from './papers/titles.ts';
import type { StatedCapital } from './partners/capital.ts';
import { withSharedSigners } from './partners/shared-signers.ts';
import { type Vacancy, vacanciesOf, withVacancies } from './partners/vacancies.ts';
import { isEverInForce, type Stated } from './reading/wording.ts';
import { type Company, isExplicit } from './schema.ts';
import { type Office, officesOf, united } from './terms.ts';
import { type Holders, ofWholeCapital, weighedGroups } from './whole-pools.ts';

/** Determines whom each rule's proportions count: the whole capital, unconfirmed titles, a procuração's holders. */

const otherHoldersOf = (roles: Roles, rules: readonly Rule[]): Office[] => {
  const weighed = weighedGroups(rules).flatMap(roles.rolesOf);
  if (weighed.length === 0) return [];
  return roles.held
    .filter((id) => !weighed.includes(id))
    .flatMap(roles.officesOf)
    .filter(({ member }) => member.weight !== undefined);
};

const titleDoubtsOf = (roles: Roles, named: readonly string[], prefix: string): TitleDoubt[] => {
  const candidates = named.map((id) => id.slice(prefix.length));

  return roles.held.flatMap((group) =>
    roles.officesOf(group).flatMap(({ member, ...span }) => {
      const { entry } = member as Seated;
      const role = proposedRole(entry, candidates);
      const proposed = `${prefix}${role}`;
      const isListed =
        role &&
        roles.officesOf(proposed).some((one) => one.member.person === member.person && one.end >= span.end);
      return role && !isListed ? [{ ...span, title: entry.role, group, proposed }] : [];
    }),
  );
};

/** In `signers`, a managing partner does not count as a partner, unless they are listed in that role too. */
const partnerDoubtsOf = (roles: Roles, named: readonly string[], prefix: string): TitleDoubt[] => {
  const isOfPartners = (id: string): boolean => isPartnerRole(id.slice(prefix.length));

  return named.filter(isOfPartners).flatMap((proposed) => {
    const partners = [proposed, ...roles.held.filter(isOfPartners)].flatMap(roles.officesOf);
    return roles.held.flatMap((group) =>
      roles.officesOf(group).flatMap(({ member, ...span }) => {
        const { entry } = member as Seated;
        const isListed = partners.some((one) => one.member.person === member.person && one.end >= span.end);
        return isManagingPartner(entry) && !isListed
          ? [{ ...span, title: entry.title ?? entry.role, group, proposed }]
          : [];
      }),
    );
  });
};

/** The ids of the roles and titles that these rules count, unless they are never in force. */
export const rolesNamedBy = (roles: Roles, rules: readonly ExpandedRule[]): string[] =>
  namesIn(rules.map(({ rule }) => rule).filter(isEverInForce), ['group']).flatMap(roles.rolesOf);

/**
 * Looks up, for a rule and a group of partners, the periods in which a former partner's shares are unassigned. In those
 * periods, the former partner still counts towards "all" or a "majority" of the partners.
 */
const openVacancies = (roles: Roles, rules: readonly ExpandedRule[], totals: readonly StatedCapital[]) => {
  const known = new Map<string, Vacancy[]>();

  const find = ({ for: holding }: Rule, group: string): Vacancy[] => {
    if (!isOwnerRole(roles.names.get(group) ?? '')) return [];

    const partners = roles.officesOf(group);
    if (holding) return vacanciesOf(partners, partners, []);

    const ofHoldings = weighedGroups(rules.map(({ rule }) => rule).filter((rule) => rule.for)).flatMap(
      roles.rolesOf,
    );
    const offices = roles.held.filter((id) => !ofHoldings.includes(id)).flatMap(roles.officesOf);
    const managing = offices.filter(({ member }) => isManagingPartner((member as Seated).entry));
    return vacanciesOf([...partners, ...managing], [...partners, ...offices], totals);
  };

  return (rule: Rule, group: string): Vacancy[] => {
    const key = `${rule.for} ${group}`;
    if (!known.has(key)) known.set(key, find(rule, group));
    return known.get(key) ?? [];
  };
};

export type Pools = {
  vacanciesIn: (rule: Rule, group: string) => Vacancy[];
  holdersFor: (rule: ExpandedRule) => Holders;
  /** Returns a rule's engine rules: several if the capital or an unconfirmed title changes over time. */
  engineRulesOf: (rule: ExpandedRule) => Rule[];
};

export const openPools = (
  roles: Roles,
  rules: readonly ExpandedRule[],
  prefix: string,
  totals: readonly StatedCapital[],
): Pools => {
  const inferred = rules.filter(({ written }) => !isExplicit(written));
  const named = rolesNamedBy(roles, inferred);
  const shared = {
    holders: {
      totals,
      officesOf: roles.officesOf,
      otherHolders: otherHoldersOf(
        roles,
        inferred.map(({ rule }) => rule),
      ),
    },
    doubts: [...titleDoubtsOf(roles, named, prefix), ...partnerDoubtsOf(roles, named, prefix)],
  };
  // The shares that these rules count are a holding's, and no part of this company's capital.
  const ofHoldings = rules.map(({ rule }) => rule).filter((rule) => rule.for !== undefined);

  const holdersFor = ({ written, rule }: ExpandedRule): Holders =>
    isExplicit(written)
      ? {
          officesOf: (group) => officesOf(united(roles.groups.get(group) ?? [])),
          otherHolders: otherHoldersOf(roles, [rule, ...ofHoldings]),
          totals,
        }
      : shared.holders;

  const doubtsFor = (expanded: ExpandedRule): TitleDoubt[] => {
    if (!isExplicit(expanded.written)) return shared.doubts;

    const doubts = titleDoubtsOf(roles, rolesNamedBy(roles, [expanded]), prefix);
    return doubts.filter(({ title, proposed }) => !isCompoundOf(title, proposed.slice(prefix.length)));
  };

  const vacanciesIn = openVacancies(roles, rules, totals);
  const engineRulesOf = (expanded: ExpandedRule): Rule[] => {
    const holders = holdersFor(expanded);
    const partners = {
      ...holders,
      prefix,
      vacanciesIn: (group: string) => vacanciesIn(expanded.rule, group),
    };
    const whole = isExplicit(expanded.written) ? withSharedSigners(expanded.rule, roles) : expanded.rule;

    return ofWholeCapital(whole, holders)
      .flatMap((rule) => withTitleDoubts(rule, doubtsFor(expanded), roles.rolesOf))
      .flatMap((rule) => withVacancies(rule, partners));
  };

  return { holdersFor, vacanciesIn, engineRulesOf };
};

/**
 * In the engine, a rule `under` a power of attorney needs one of its holders, and a `require` does not. It stays under
 * it only to count the holders, or to let the sub-delegates of one grant sign together.
 */
const withOptionalHolder = (rule: Rule, isSubDelegation: boolean): Rule[] => {
  const { under: _, ...open } = rule;
  const countsHolders = ({ requires = [] }: Alternative): boolean =>
    requires.some(({ holdersOnly }) => holdersOnly);
  const ofHolders = rule.alternatives?.filter((one) => isSubDelegation || countsHolders(one)) ?? [];
  const ofAnybody = rule.alternatives?.filter((one) => !countsHolders(one)) ?? [];
  if (ofHolders.length === 0) return [open];
  if (ofAnybody.length === 0) return [rule];

  return [
    { ...open, alternatives: ofAnybody },
    { ...rule, id: `${rule.id}/outorgados`, alternatives: ofHolders },
  ];
};

/** Adds its engine rules to each rule. */
export const countRules = (
  company: Company,
  rules: readonly ExpandedRule[],
  roles: Roles,
  pools: Pools,
): Stated[] => {
  const holdersById = rules.some(({ rule }) => rule.under) ? namedHoldersOf(company) : undefined;
  const namesOf = (group: string): string[] => roles.rolesOf(group).map((id) => roles.names.get(id) ?? id);

  const engineRulesOf = (expanded: ExpandedRule): Rule[] => {
    const { written, rule } = expanded;
    const pooled = pools.engineRulesOf(expanded);
    if (!rule.under) return pooled;

    const holders = holdersById?.get(written.instrument ?? '') ?? [];
    const counted = pooled.map((one) => amongHolders(company, written, one, { holders, namesOf }));
    if (written.require) {
      const isSubDelegation = holders.some(({ delegatedBy }) => delegatedBy);
      return counted.flatMap((one) => withOptionalHolder(one, isSubDelegation));
    }

    const isLimit = rule.alternatives && onlyLimits(company, written, holders);
    return isLimit ? counted.map((one) => ({ ...one, onlyLimits: true })) : counted;
  };
  return rules.map((expanded) => ({ ...expanded, made: engineRulesOf(expanded) }));
};
