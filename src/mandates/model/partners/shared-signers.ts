import type { Group, Requirement, Rule } from '../../../quorum/contract.ts';
import { namesIn } from '../../../quorum/quorum.ts';
import { isOwnerRole } from '../../../shared/wording/roles.ts';
import type { Roles } from '../groups.ts';
import { isOfHeads, mapRequirements, requirementsOf } from '../whole-pools.ts';

/**
 * Lets one signature count for several partners. If Odete owns 30% and also represents the company that owns the other
 * 70%, her signature satisfies "all partners". A fixed count, such as "two partners", still needs two people.
 */

/** Sets `sharesSigners` on requirements for "all", "majority" or a share of the partners, if a partner is a company. */
export const withSharedSigners = (rule: Rule, { groups, names }: Roles): Rule => {
  const isShared = (required: Requirement): boolean => {
    const { by, group } = required;
    const countsPartners = by === 'weight' || (isOfHeads(required) && isOwnerRole(names.get(group) ?? ''));
    return countsPartners && (groups.get(group) ?? []).some(({ entry }) => entry.cnpj);
  };
  if (!requirementsOf(rule).some(isShared)) return rule;

  return mapRequirements(rule, (required) =>
    isShared(required) ? { ...required, sharesSigners: true } : required,
  );
};

/** Returns a group and the groups that are part of it. */
export const withSubgroups = (groups: readonly Group[], whole: string): Group[] =>
  groups.filter(({ id, partOf }) => id === whole || partOf?.includes(whole));

/** Removes `sharesSigners` where nobody signs for two partners, because older verifiers reject that field. */
export const withoutUnusedSharing = (rules: readonly Rule[], groups: readonly Group[]): Rule[] => {
  const membersOf = (group: string): string[] =>
    withSubgroups(groups, group).flatMap(({ members }) => members.map(({ person }) => person));

  const withSigners = (partner: string): string[] => {
    const found = new Set([partner]);
    for (const company of found) {
      const own = rules.filter((rule) => rule.for === company);
      for (const signer of [...namesIn(own, ['mandatory']), ...namesIn(own, ['group']).flatMap(membersOf)])
        found.add(signer);
    }
    return [...found];
  };

  const hasCommonSigner = (group: string): boolean => {
    const signers = [...new Set(membersOf(group))].flatMap(withSigners);
    return new Set(signers).size < signers.length;
  };

  return rules.map((rule) =>
    requirementsOf(rule).some(({ sharesSigners }) => sharesSigners)
      ? mapRequirements(rule, ({ sharesSigners, ...required }) =>
          sharesSigners && hasCommonSigner(required.group) ? { ...required, sharesSigners } : required,
        )
      : rule,
  );
};
