import type { Alternative, Group, Requirement, Rule } from '../../../quorum/contract.ts';
import { formatGroupId, parseGroupId, type Reach } from '../../../quorum/quorum.ts';
import { isOwnerRole, isPartner } from '../../../shared/wording/roles.ts';
import type { Compiled } from '../compile.ts';
import type { Company, Representative } from '../schema.ts';
import { withSubgroups } from './shared-signers.ts';

/**
 * A holding company with `onlyConsents` approves its subsidiary's act instead of performing it. When a `require` rule
 * counts the holding as a partner, only the holding's general rules (`power: '*'`) apply. For example, a holding that
 * may not give guarantees can still consent to its subsidiary's guarantee.
 */

/**
 * A rule alternative that includes a holding company. `isAsPartner` is true if the rule has a `require` clause and
 * includes the holding company only because it owns shares, not because it holds an office.
 */
type Mention = { alternative: Alternative; isAsPartner: boolean };

const entriesOf = ({ people = [] }: Company, cnpj: string): Representative[] =>
  people.filter((entry) => entry.cnpj === cnpj);

const counts = ({ groups }: Compiled, { group }: Requirement, cnpj: string): boolean =>
  withSubgroups(groups, group).some(({ members }) => members.some(({ person }) => person === cnpj));

const mentionsOf = (company: Company, compiled: Compiled, cnpj: string): Mention[] => {
  const names = new Map(compiled.groupNames);
  const isOfPartners = ({ group, by }: Requirement): boolean =>
    by === 'weight' || isOwnerRole(names.get(group) ?? '');

  return compiled.rules.flatMap(({ id, alternatives = [] }) => {
    const isRequire = company.rules?.[Number(compiled.origins.rules.get(id)?.[1])]?.require !== undefined;

    return alternatives.flatMap((alternative) => {
      const counting = (alternative.requires ?? []).filter((required) => counts(compiled, required, cnpj));
      const isNamed = alternative.mandatory?.includes(cnpj) ?? false;
      if (counting.length === 0 && !isNamed) return [];

      const isOnlyPartner =
        counting.every(isOfPartners) && (!isNamed || entriesOf(company, cnpj).every(isPartner));
      return { alternative, isAsPartner: isRequire && isOnlyPartner };
    });
  });
};

/**
 * Whether the record leaves open if the holding company `cnpj` signs its subsidiary's act or only consents to it: a
 * `require` rule counts it as a partner, and none of its entries sets `onlyConsents`.
 */
export const mayOnlyConsent = (company: Company, compiled: Compiled, cnpj: string): boolean =>
  entriesOf(company, cnpj).every(({ onlyConsents }) => onlyConsents === undefined) &&
  mentionsOf(company, compiled, cnpj).some(({ isAsPartner }) => isAsPartner);

/**
 * Returns the id under which a holding company consents to its subsidiary's act, or undefined if it does not. That is
 * its CNPJ, or `<cnpj>#consent` if it can also sign the act: signing and consenting follow different rules, and the
 * quorum engine allows only one rule set per id.
 */
export const consentIdOf = (company: Company, compiled: Compiled, cnpj: string): string | undefined => {
  const entries = entriesOf(company, cnpj);
  const mentions = entries.some(({ onlyConsents }) => onlyConsents)
    ? mentionsOf(company, compiled, cnpj)
    : [];
  if (!mentions.some(({ isAsPartner }) => isAsPartner)) return undefined;

  const isAlwaysConsent =
    entries.every(({ onlyConsents }) => onlyConsents) &&
    mentions.every(({ isAsPartner }) => isAsPartner) &&
    // A free-text clause goes to a reviewer, who may decide that it lets the holding sign as well as consent.
    !company.rules?.some(({ review, forbid }) => review && !forbid);
  return isAlwaysConsent ? cnpj : `${cnpj}#consent`;
};

type SecondId = { cnpj: string; consentId: string; suffix: string };

/** Copies the rules on who signs for the holding company `cnpj`, so that they also apply to `consentId`. */
const withRulesFor = (compiled: Compiled, { cnpj, consentId, suffix }: SecondId): Compiled => {
  const paths = new Map(compiled.origins.rules);
  const copied = <Item extends Pick<Rule, 'id' | 'for'>>(items: readonly Item[]): Item[] =>
    items
      .filter((item) => item.for === cnpj)
      .map((item) => ({ ...item, id: `${item.id}/${suffix}`, for: consentId }));

  const restrictions = copied(compiled.restrictions).map(({ metBy = [], ...restriction }) => ({
    ...restriction,
    metBy: metBy.map((means) => (means.rule ? { ...means, rule: `${means.rule}/${suffix}` } : means)),
  }));
  for (const [id, path] of compiled.origins.rules) paths.set(`${id}/${suffix}`, path);

  return {
    ...compiled,
    rules: [...compiled.rules, ...copied(compiled.rules)],
    restrictions: [...compiled.restrictions, ...restrictions],
    origins: { ...compiled.origins, rules: paths },
  };
};

/**
 * Makes `require` rules refer to the holding company `cnpj` by `consentId` where they count it as a partner. The
 * partner groups are copied before the id is replaced, so that other rules still refer to the holding by its CNPJ.
 */
export const withConsentId = (
  company: Company,
  compiled: Compiled,
  cnpj: string,
  consentId: string,
): Compiled => {
  const { people = [] } = company;
  const suffix = `anuencia-${people.findIndex((entry) => entry.cnpj === cnpj) + 1}`;
  const copyIdOf = (id: string): string => {
    const { roles, ...rest } = parseGroupId(id);
    return formatGroupId({ ...rest, roles: [...roles, suffix] });
  };

  const alwaysConsents = entriesOf(company, cnpj).every(({ onlyConsents }) => onlyConsents);
  const consenting = mentionsOf(company, compiled, cnpj)
    .filter(
      ({ isAsPartner, alternative }) =>
        isAsPartner && (alwaysConsents || !alternative.mandatory?.includes(cnpj)),
    )
    .map(({ alternative }) => alternative);
  const counted = consenting
    .flatMap(({ requires = [] }) => requires)
    .filter((one) => counts(compiled, one, cnpj))
    .map(({ group }) => group);
  const originals = [...new Set(counted.flatMap((group) => withSubgroups(compiled.groups, group)))];

  const positionsIn = (id: string): readonly number[] => compiled.origins.members.get(id) ?? [];
  const copyOf = ({ id, partOf, under, members }: Group): Group => ({
    id: copyIdOf(id),
    ...(under && { under }),
    ...(partOf && { partOf: partOf.filter((whole) => counted.includes(whole)).map(copyIdOf) }),
    members: members.map((member, index) => {
      const consents = member.person === cnpj && people[positionsIn(id)[index] ?? -1]?.onlyConsents;
      return consents ? { ...member, person: consentId } : member;
    }),
  });
  const redirected = ({ mandatory, requires, ...alternative }: Alternative): Alternative => ({
    ...alternative,
    ...(mandatory && { mandatory: mandatory.map((person) => (person === cnpj ? consentId : person)) }),
    requires: requires?.map((one) =>
      counted.includes(one.group) ? { ...one, group: copyIdOf(one.group) } : one,
    ),
  });
  const rules = compiled.rules.map((rule) =>
    rule.alternatives
      ? {
          ...rule,
          alternatives: rule.alternatives.map((one) => (consenting.includes(one) ? redirected(one) : one)),
        }
      : rule,
  );

  const names = new Map(compiled.groupNames);
  const members = new Map(compiled.origins.members);
  for (const { id } of originals) {
    names.set(copyIdOf(id), names.get(id) ?? id);
    members.set(copyIdOf(id), positionsIn(id));
  }

  const extended: Compiled = {
    ...compiled,
    rules,
    groups: [...compiled.groups, ...originals.map(copyOf)],
    groupNames: [...names],
    headOfficeGroups: compiled.headOfficeGroups.flatMap((id) => [id, copyIdOf(id)]),
    rolesOf: (group) => compiled.rolesOf(originals.find(({ id }) => copyIdOf(id) === group)?.id ?? group),
    origins: { ...compiled.origins, members },
  };
  return withRulesFor(extended, { cnpj, consentId, suffix });
};

/**
 * Returns the parts of a holding's mandate that apply when it only consents: those that cover all acts. Anything
 * limited to listed acts is left out, such as a ban on guarantees, or a procuração or an approval for loans.
 */
export const forConsent = (compiled: Compiled): Compiled => {
  const general = <Item extends Reach>(items: readonly Item[]) =>
    items.filter(({ power }) => power === '*').map(({ exceptPowers: _, ...item }) => item);

  return {
    ...compiled,
    rules: general(compiled.rules),
    restrictions: general(compiled.restrictions),
    approvals: compiled.approvals.filter(({ powers }) => !powers),
    groups: compiled.groups.map((group) => ({
      ...group,
      members: group.members.map((member) =>
        member.reservations
          ? { ...member, reservations: member.reservations.filter(({ powers }) => !powers) }
          : member,
      ),
    })),
  };
};
