import type { Precedence } from '../../partners/contract.ts';
import type { Membership, QuorumInput, Rule } from '../../quorum/contract.ts';
import { ruleApplies } from '../../quorum/quorum.ts';
import { withPapers } from './papers/with-papers.ts';

/**
 * Removes the permitting rules that a free-text clause of the same company overrides. Until the clause is reviewed,
 * no other rule permits the act.
 */
const withoutOverridden = (input: QuorumInput, clauses: readonly string[]): Rule[] => {
  const applicable = input.rules.filter((rule) => clauses.includes(rule.id) && ruleApplies(rule, input));
  const isOverridden = (rule: Rule): boolean =>
    rule.effect !== 'forbid' &&
    ruleApplies(rule, input) &&
    applicable.some(
      (clause) =>
        clause.for === rule.for &&
        (!applicable.includes(rule) || (clause.coverage === 'unknown' && rule.coverage !== 'unknown')),
    );
  return applicable.length === 0 ? input.rules : input.rules.filter((rule) => !isOverridden(rule));
};

/** A sub-delegate may do only what the rules let the delegator's role do, within the limits that they set. */
const withinGrant = (
  member: Membership,
  input: QuorumInput,
  { delegators, subgroups = [], signing = [] }: Precedence,
): Membership => {
  const { source, reservations = [] } = member;
  const stated = delegators.filter(({ group }) => group === source?.group);
  if (!source || stated.length === 0) return member;
  const applicable = stated.filter(({ rule }) =>
    input.rules.some((one) => one.id === rule && ruleApplies(one, input)),
  );
  if (applicable.length === 0) return { ...member, reservations: [...reservations, { kind: 'suspended' }] };

  // The limits of the delegator's own power of attorney come first, and those of other people's do not count.
  const papers = subgroups.find(({ id }) => id === source.group)?.papers ?? [];
  const paperOf = (rule: string) =>
    signing.find(({ isGrant, rules }) => isGrant && rules.includes(rule))?.paper;
  const limiting = applicable.filter(({ limitedGroup }) => limitedGroup);
  const own = limiting.find(({ rule }) => papers.some(({ id }) => id === paperOf(rule)));
  const group = (own ?? limiting.find(({ rule }) => paperOf(rule) === undefined))?.limitedGroup;
  return group ? { ...member, source: { ...source, group } } : member;
};

/**
 * Adjusts the quorum input for one act in ways that the engine cannot express: some clauses override other rules,
 * and attorneys and sub-delegates are limited to what was granted. Call it after applying any review.
 */
export const withPrecedence = (input: QuorumInput, precedence: Precedence | undefined): QuorumInput => {
  if (!precedence) return input;

  const bounded = withPapers(input, precedence);
  return {
    ...bounded,
    rules: withoutOverridden(bounded, precedence.clauses),
    groups: bounded.groups.map((group) => ({
      ...group,
      members: group.members.map((member) => withinGrant(member, bounded, precedence)),
    })),
  };
};
