import { wholeGroupOf } from '../../mandates/mandates.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { type CountedAlternative, ruleApplies, rulesInPlay } from '../../quorum/quorum.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';

type Reserved = { person: string; group: string; about: string };

/** Describes an alternative by roles, whichever powers of attorney fill them. */
const shapeOf = ({ id: _, requires = [], ...rest }: CountedAlternative): string =>
  canonicalJson([requires.map(({ groups: _groups, ...required }) => canonicalJson(required)).sort(), rest]);

/**
 * Returns a key that two reservations share if they are one question: the same words on two grants that let the
 * person sign this act in the same ways, as while a renewal overlaps. Grants that differ in that are asked apart,
 * since one answer could then clear the wider of the two.
 */
export const twinKey = (input: QuorumInput, { person, group, about }: Reserved): string => {
  const { under: held = [] } = input.groups.find(({ id }) => id === group) ?? {};
  const ways = rulesInPlay(input)
    .filter(({ under }) => under === undefined || held.includes(under))
    .flatMap(({ alternatives = [] }) => alternatives)
    .filter(({ requires = [] }) => requires.some(({ groups }) => groups.includes(group)))
    .map(shapeOf);
  const limits = (input.restrictions ?? [])
    .filter((limit) => held.some((id) => id === limit.under) && ruleApplies(limit, input))
    .map(({ kind, metBy = [] }) => canonicalJson([kind, metBy.map(({ needs = [] }) => needs)]));
  return canonicalJson([person, wholeGroupOf(group), about, [...new Set([...ways, ...limits])].sort()]);
};
