import type { Clause, Subgroup } from '../../../partners/contract.ts';
import type { Group, Membership, Rule } from '../../../quorum/contract.ts';
import { roleId } from '../../../shared/wording/roles.ts';
import { needsOf } from '../binding-needs.ts';
import { centsOf } from '../fields.ts';
import { boundsOf, grantOf, inheritedGrantsOf, paperOf } from '../members.ts';
import type { Company, Path, Representative } from '../schema.ts';
import { citesPowerOfAttorney, isPermitting, paperIdOf } from './attorneys.ts';
import { overriddenBy, type Worded } from './special-clauses.ts';

/** A membership during compilation, with the entry that it comes from. */
export type Seated = Membership & { entry?: Representative };

/** Returns the group that a subgroup was split from, or the group itself. */
export const wholeGroupOf = (id: string): string => id.split('@')[0] ?? id;

/** Whether a member of `held` has the role and title of `group`, under whichever power of attorney. */
export const isSameOffice = (held: string, group: string): boolean =>
  `${held}@`.startsWith(`${group.replace(/@(?!\().*/, '')}@`);

type Splitting = {
  prefix: string;
  /** The groups that the rules name. */
  named: readonly string[];
  rolesOf: (group: string) => string[];
  origins: Map<object, Path>;
};

/**
 * Moves the holders of each power of attorney, and of each title that a rule names, into a subgroup. No rule names
 * a subgroup until `withPapers` admits it for an act, so a reader that skips that step grants its members nothing.
 */
export const splitGroups = (
  company: Company,
  whole: readonly Group[],
  { prefix, named, rolesOf, origins }: Splitting,
): { groups: Group[]; subgroups: Subgroup[] } => {
  const idOf = (role: string): string => `${prefix}${roleId(role)}`;
  const suffixOf = (entry: Representative): string => {
    const { role, title = role, weight } = entry;
    // Capital is counted within one group, so a shareholder is listed under the title as well as the role.
    const isTitled = weight === undefined && idOf(title) !== idOf(role) && named.includes(idOf(title));
    const paper = paperOf(company, entry);
    const inherited = inheritedGrantsOf(company, entry).map((one) => `@${roleId(one.title ?? one.role)}`);
    return `${isTitled ? `@(${roleId(title)})` : ''}${paper && `@${paper}`}${inherited.join('')}`;
  };

  const inheritanceOf = (entry: Representative): Pick<Subgroup, 'inherits'> => {
    const groups = inheritedGrantsOf(company, entry).flatMap((grant) =>
      whole.filter(({ members }) => members.some((one: Seated) => one.entry === grant)).map(({ id }) => id),
    );
    return groups.length > 0 ? { inherits: { groups, hasOwnRules: named.includes(idOf(entry.role)) } } : {};
  };

  const groups = new Map(whole.map(({ id }): [string, Membership[]] => [id, []]));
  const subgroups = new Map<string, Subgroup>();
  for (const { id: of, members } of whole)
    for (const { entry, ...member } of members as Seated[]) {
      if (!entry) continue;
      const suffix = suffixOf(entry);
      const seat = `${idOf(entry.role)}${suffix}`;
      const isByTitle = suffix !== '' && of !== idOf(entry.role) && rolesOf(of)[0] === of;
      const id = isByTitle ? seat : `${of}${suffix}`;

      const papers = boundsOf(company, entry).map(({ id: paper, powers, upTo }) => ({
        id: `${prefix}${paperIdOf(company, paper)}`,
        ...(powers && { powers }),
        ...(upTo !== undefined && { maxCents: centsOf(upTo) }),
      }));
      if (suffix)
        subgroups.set(`${of} ${id}`, { id, of, seat, papers, ...(id === seat && inheritanceOf(entry)) });
      if (isByTitle) continue;

      const { grant } = grantOf(company, entry);
      if (member.source && grant)
        member.source = { ...member.source, group: `${member.source.group}${suffixOf(grant)}` };
      origins.set(member, ['people', company.people?.indexOf(entry) ?? 0]);
      groups.set(id, [...(groups.get(id) ?? []), member]);
    }

  return {
    groups: [...groups].map(([id, members]) => ({ id, members })),
    subgroups: [...subgroups.values()],
  };
};

/** A rule of the record, for one of its powers, and the engine rules that it became. */
type StatedRule = Worded & { made: Rule[] };

/**
 * Describes the rules that say who signs, if one prevails or belongs to a power of attorney, and the prohibitions
 * that bind only attorneys.
 */
export const clausesOf = (
  company: Company,
  stated: readonly StatedRule[],
  { prefix, rolesOf }: Pick<Splitting, 'prefix' | 'rolesOf'>,
): Clause[] => {
  const permitting = stated.filter(
    ({ written }) => written.signers ?? written.template ?? written.addsSigners,
  );

  const clauses = permitting.map((one): Clause => {
    const { written, rule, made } = one;
    const general = overriddenBy(one, permitting, rolesOf);
    return {
      rules: made.map(({ id }) => id),
      paper: `${prefix}${paperIdOf(company, written.instrument)}`,
      isGrant: rule.for === undefined && isPermitting(written) && citesPowerOfAttorney(company, written),
      ...(written.holdersOnly && { holdersOnly: true }),
      prevailsWith: (written.prevails ? [one] : general).flatMap((other) => other.made.map(({ id }) => id)),
      binds: written.prevails === false ? [] : needsOf(rule),
    };
  });
  const prohibitions = stated
    .filter(({ written }) => written.binds === 'holders')
    .map(
      ({ written, made }): Clause => ({
        rules: made.map(({ id }) => id),
        paper: `${prefix}${paperIdOf(company, written.instrument)}`,
        isGrant: false,
        barsHolders: true,
        prevailsWith: [],
        binds: [],
      }),
    );

  const isSpecial = clauses.some(({ isGrant, prevailsWith }) => isGrant || prevailsWith.length > 0);
  return [...(isSpecial ? clauses : []), ...prohibitions];
};
