import { wholeGroupOf } from '../../mandates/mandates.ts';
import type { Alternative, QuorumInput } from '../../quorum/contract.ts';
import { ruleApplies } from '../../quorum/quorum.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';

type Reserved = { person: string; group: string; about: string };

/** Describes an alternative by roles, whichever powers of attorney fill them. */
const shapeOf = ({ id: _, requires = [], ...rest }: Alternative): string =>
  canonicalJson([
    requires.map((one) => canonicalJson({ ...one, group: wholeGroupOf(one.group) })).sort(),
    rest,
  ]);

/**
 * Returns a key that two reservations share if they are one question: the same words on two grants that let the
 * person sign this act in the same ways, as while a renewal overlaps. Grants that differ in that are asked apart,
 * since one answer could then clear the wider of the two.
 */
export const twinKey = (input: QuorumInput, { person, group, about }: Reserved): string => {
  const ways = input.rules
    .filter((rule) => ruleApplies(rule, input))
    .flatMap(({ alternatives = [] }) => alternatives)
    .filter(({ requires = [] }) => requires.some((one) => one.group === group))
    .map(shapeOf);
  return canonicalJson([person, wholeGroupOf(group), about, [...new Set(ways)].sort()]);
};
