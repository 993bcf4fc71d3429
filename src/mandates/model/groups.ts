import { isDeepStrictEqual } from 'node:util';
import type { Group, Membership, Reservation, Rule } from '../../quorum/contract.ts';
import { formatGroupId, namesIn, parseGroupId } from '../../quorum/quorum.ts';
import { roleForTitle, roleId, roleStem } from '../../shared/wording/roles.ts';
import { isOfHeadOffice } from './branches.ts';
import {
  boundsOf,
  inheritedGrantsOf,
  isNeverInForce,
  limitsOfGrant,
  membershipOf,
  paperOf,
  reservationsOf,
  sourceGrantOf,
} from './members.ts';
import { paperIdOf } from './papers/attorneys.ts';
import { type Company, documentOf, type Representative } from './schema.ts';
import { officesOf, united } from './terms.ts';
import type { OfficesOf } from './whole-pools.ts';

/** A membership during compilation, with the entry that it comes from. */
export type Seated = Membership & { entry: Representative };

export type GroupOptions = {
  /** Prefix for every id, to keep the mandates of several companies apart. */
  prefix: string;
  /** Whether a representative's limits apply to the person in every role, rather than to one group membership. */
  limitsPerson: (entry: Representative) => boolean;
};

/**
 * Adds a group that only one rule uses, named after its first role, and returns its id. `isLimited` is true if the rule
 * adds limits to the members.
 */
export type AddGroup = (
  id: string,
  of: { roles: string[]; isLimited: boolean },
  members: Membership[],
) => string;

/** Returns the group that a subgroup was split from, or the group itself. */
export const wholeGroupOf = (id: string): string => formatGroupId({ roles: parseGroupId(id).roles });

/** Whether a member of `held` has the role and title of `group`, under whichever power of attorney. */
export const isSameOffice = (held: string, group: string): boolean => {
  const [own, wanted] = [parseGroupId(held), parseGroupId(group)];
  const hasRole = wanted.roles.some((role) => role === own.roles[0]);
  return hasRole && (wanted.title === undefined || wanted.title === own.title);
};

/** Whether somebody has a role or title. A title, or a role of several words, matches in any gender and spelling. */
export const holds = ({ role, title }: Pick<Representative, 'role' | 'title'>, name: string): boolean => {
  if (roleId(role) === roleId(name)) return true;
  const stem = roleStem(name);
  return (title !== undefined && roleStem(title) === stem) || (stem.includes(' ') && roleStem(role) === stem);
};

const withLimits = (member: Seated, limits: readonly Reservation[]): Seated =>
  limits.length === 0 ? member : { ...member, reservations: [...(member.reservations ?? []), ...limits] };

/** Builds a company's groups of signers: one per role, plus any that a rule's template defines for its own use. */
export const openGroups = (company: Company, { prefix, limitsPerson }: GroupOptions) => {
  const { people = [] } = company;
  const groups = new Map<string, Seated[]>();
  const names = new Map<string, string>();
  /** For each group added by a rule, the ids of the role groups that it is derived from. */
  const bases = new Map<string, string[]>();
  const limited = new Set<string>();

  const membership = (entry: Representative): Seated[] => {
    if (isNeverInForce(company, entry)) return [];
    const own: Reservation[] = limitsPerson(entry) ? [] : reservationsOf(entry);
    const reservations = [...own, ...limitsOfGrant(company, entry)];
    return [{ ...membershipOf(company, entry, { prefix, reservations }), entry }];
  };
  const offices = Map.groupBy(people, ({ role, title }) => `${role}\n${title}`);
  const groupOf = (role: string): string => {
    const id = `${prefix}${roleId(role)}`;
    if (groups.has(id)) return id;

    const holders = new Set(
      [...offices.values()].flatMap((same) => (same[0] && holds(same[0], role) ? same : [])),
    );
    groups.set(id, people.filter((entry) => holders.has(entry)).flatMap(membership));
    names.set(id, role);
    return id;
  };
  const held = [...new Set([...offices.values()].map((same) => groupOf(same[0]?.role ?? '')))];

  const membersOf = (id: string): Seated[] => groups.get(id) ?? [];
  const add = (id: string, roles: string[], members: Membership[]): string => {
    groups.set(id, members as Seated[]);
    names.set(id, names.get(roles[0] ?? '') ?? id);
    bases.set(id, roles);
    return id;
  };

  /** Returns a group of exactly these entries, each with the added limits: the role's own group, if that is one. */
  const groupOfEntries = (
    role: string,
    entries: readonly Representative[],
    limits: readonly Reservation[] = [],
  ): string => {
    const inRole = new Set(membersOf(groupOf(role)).map(({ entry }) => entry));
    const own = entries.filter((entry) => inRole.has(entry));
    const others = entries.filter((entry) => !inRole.has(entry) && !isNeverInForce(company, entry));
    if (own.length === inRole.size && others.length === 0 && limits.length === 0) return groupOf(role);

    const roles = [...new Set([role, ...others.map((entry) => entry.role)].map(groupOf))];
    const members = [...own, ...others].flatMap(membership).map((member) => withLimits(member, limits));

    for (let variant = 1; ; variant++) {
      const id = formatGroupId({ roles: variant === 1 ? roles : [...roles, String(variant)] });
      if (!groups.has(id)) return add(id, roles, members);
      if (isDeepStrictEqual(groups.get(id), members)) return id;
    }
  };

  const stemOf = (id: string): string => roleStem(id.slice(prefix.length));
  const terms = new Map<string, ReturnType<OfficesOf>>();
  return {
    groups,
    names,
    limited,
    held,
    groupOf,
    groupOfEntries,
    membership,
    rolesOf: (id: string): string[] => bases.get(id) ?? [id],
    isOfRole: (titleOrPerson: string, group: string): boolean => {
      const [title, role = ''] = [names.get(titleOrPerson), names.get(group)];
      return title === undefined
        ? people.some((entry) => documentOf(entry) === titleOrPerson && holds(entry, role))
        : roleForTitle(title, [role]) !== undefined;
    },
    addGroup: ((id, { roles, isLimited }, members) => {
      if (isLimited) limited.add(id);
      return add(id, [...new Set(roles.map(groupOf))], members);
    }) satisfies AddGroup,
    widened: (group: string, named: readonly string[]): string => {
      const roles = [group, ...held.filter((id) => !named.includes(id) && stemOf(id) === stemOf(group))];
      return roles.length === 1
        ? group
        : add(formatGroupId({ roles }), roles, united(roles.flatMap(membersOf)));
    },
    officesOf: ((id) => {
      if (!terms.has(id)) terms.set(id, officesOf(membersOf(id)));
      return terms.get(id) ?? [];
    }) satisfies OfficesOf,
  };
};

export type Roles = ReturnType<typeof openGroups>;

/** A group for the engine. `seat` is the group of its members' own role: itself, unless it belongs to one rule. */
export type SplitGroup = Omit<Group, 'members'> & { members: Seated[]; seat: string; name: string };

/**
 * Gives the holders of each power of attorney, and of each title that a rule names, a group of their own, which is
 * part of their role. The ids are opaque to the engine, but kept answers of reviewers refer to them.
 * @param named the groups that the rules name
 */
export const splitGroups = (
  company: Company,
  roles: Roles,
  prefix: string,
  named: readonly string[],
): SplitGroup[] => {
  const idOf = (role: string): string => `${prefix}${roleId(role)}`;
  const namedTitle = ({ role, title }: Representative): string | undefined =>
    title && named.find((id) => id !== idOf(role) && roleStem(id.slice(prefix.length)) === roleStem(title));
  const inheritedBy = (entry: Representative): Representative[] =>
    inheritedGrantsOf(company, entry).filter(
      (grant) => idOf(grant.role) !== idOf(entry.role) || namedTitle(grant),
    );

  const suffixOf = (entry: Representative): string => {
    // Capital is counted within one group, so a shareholder is listed under the title as well as the role.
    const title = entry.weight === undefined ? namedTitle(entry)?.slice(prefix.length) : undefined;
    const inherited = inheritedBy(entry).map((grant) => roleId(grant.title ?? grant.role));
    const qualifiers = [isOfHeadOffice(entry) ? 'matriz' : '', paperOf(company, entry), ...inherited];
    return formatGroupId({ roles: [], title, qualifiers: qualifiers.filter(Boolean) });
  };

  const inheritanceOf = (entry: Representative): Group['inherits'] => {
    const grants = inheritedBy(entry);
    if (grants.length === 0) return undefined;

    const groups = [...roles.groups].filter(([, members]) =>
      members.some((one) => grants.includes(one.entry)),
    );
    const hasOwnRules =
      named.includes(idOf(entry.role)) && grants.some(({ role }) => idOf(role) !== idOf(entry.role));
    return { groups: groups.map(([id]) => id), ...(hasOwnRules && { onlyLimits: true }) };
  };

  const nameOf = (id: string): string => roles.names.get(id) ?? id;
  const split = new Map<string, SplitGroup>(
    [...roles.groups.keys()].map((id) => [id, { id, members: [], seat: id, name: nameOf(id) }]),
  );
  for (const [whole, members] of roles.groups)
    for (const member of members) {
      const { entry } = member;
      const suffix = suffixOf(entry);
      const seat = `${idOf(entry.role)}${suffix}`;
      // A titled shareholder's seat group also has people without the title, so it is no part of the title's group.
      const isTitledShareholder = entry.weight !== undefined && namedTitle(entry) !== undefined;
      const isByTitle =
        suffix !== '' &&
        !isTitledShareholder &&
        whole !== idOf(entry.role) &&
        roles.rolesOf(whole)[0] === whole;
      const id = isByTitle ? seat : `${whole}${suffix}`;

      const group = split.get(id) ?? { id, members: [], seat, name: nameOf(whole) };
      if (!split.has(id)) {
        const under = boundsOf(company, entry).map((paper) => `${prefix}${paperIdOf(company, paper.id)}`);
        const inherits = id === seat ? inheritanceOf(entry) : undefined;
        split.set(id, Object.assign(group, under.length > 0 && { under }, inherits && { inherits }));
      }
      if (suffix) group.partOf = [...new Set([...(group.partOf ?? []), whole])];
      if (isByTitle) group.name = nameOf(whole);
      if (isByTitle) continue;

      const grant = sourceGrantOf(company, entry);
      const source = member.source &&
        grant && { ...member.source, group: `${member.source.group}${suffixOf(grant)}` };
      group.members.push(source ? { ...member, source } : member);
    }

  // Somebody can reach one group through two spellings of a title.
  return [...split.values()].map((group) =>
    new Set(group.members.map(({ person }) => person)).size < group.members.length
      ? { ...group, members: united(group.members) as Seated[] }
      : group,
  );
};

/**
 * Returns the rules under which a delegator may sign, if any rule names their role. Those with limits of their own
 * come first: the rules of the delegator's power of attorney, then the by-laws. Other people's limits do not count.
 */
export const sourceRulesOf = (
  { rolesOf, limited }: Roles,
  groups: readonly SplitGroup[],
  rules: readonly Rule[],
  delegator: string,
): Membership['sourceRules'] => {
  const own = groups.filter(({ seat }) => seat === delegator);
  const papers = own.flatMap(({ under = [] }) => under);
  const naming = rules.flatMap(({ id: rule, under, alternatives }) =>
    namesIn(alternatives, ['group']).flatMap((id) => {
      const group =
        own.find(({ partOf }) => partOf?.includes(id))?.id ?? (rolesOf(id).includes(delegator) && id);
      if (!group) return [];

      const isLimiting = limited.has(id) && (under === undefined || papers.includes(under));
      return [isLimiting ? { rule, group, rank: under ? 0 : 1 } : { rule, rank: 2 }];
    }),
  );
  if (naming.length === 0) return undefined;

  const unread = rules.filter(({ coverage }) => coverage === 'unknown').map(({ id }) => ({ rule: id }));
  return [
    ...naming.sort((one, other) => one.rank - other.rank).map(({ rank: _, ...entry }) => entry),
    ...unread,
  ];
};
