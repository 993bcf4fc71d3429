import type { CompanyPowers } from '../../partners/partners.ts';
import { namesIn } from '../../quorum/quorum.ts';
import { isErasedSeat } from '../../shared/wording/erased-seat.ts';
import { officesOf } from './terms.ts';

/**
 * How long a representative whose term of office has expired is still listed in orders (one year), because
 * renewing that term may give the order a quorum.
 */
const keptMs = 365 * 86_400_000;

/** Leaves out the people who left office long ago, so that new orders do not extend the retention of their data. */
export const withoutFormerPeople = (powers: CompanyPowers, now: Date): CompanyPowers => {
  const { groups, rules, representatives } = powers;
  const offices = groups.flatMap(({ id, members }) => officesOf(members).map((one) => ({ ...one, id })));
  // Those who left last always stay, so that a refusal can say whose term has ended.
  const lastEnd = offices.reduce((latest, { end }) => Math.max(latest, end), -Infinity);
  const isOld = ({ end, member }: (typeof offices)[number]): boolean =>
    isErasedSeat(member.person) ? end <= now.getTime() : end <= now.getTime() - keptMs && end < lastEnd;
  if (!offices.some(isOld)) return powers;
  const hasLeft = (office: (typeof offices)[number]): boolean => {
    const { source } = office.member;
    const isGrant = ({ id, member }: typeof office) =>
      id === source?.group && member.person === source.person;
    return isOld(office) || (source !== undefined && offices.filter(isGrant).every(hasLeft));
  };
  const kept = new Set([
    ...offices.filter((office) => !hasLeft(office)).map(({ member }) => member.person),
    ...representatives.filter(({ company }) => company).map(({ document }) => document),
    ...namesIn(rules, ['mandatory']),
  ]);
  // Keep the delegator of every remaining sub-delegate, because the quorum engine requires it.
  for (const person of kept)
    for (const { member } of offices)
      if (member.person === person && member.source) kept.add(member.source.person);
  return {
    ...powers,
    representatives: representatives.filter(({ document }) => kept.has(document)),
    groups: groups.map((group) => ({
      ...group,
      members: group.members.filter(({ person }) => kept.has(person)),
    })),
    rules: rules.map((rule) => ({
      ...rule,
      ...(rule.alternatives && {
        alternatives: rule.alternatives.map((one) =>
          one.notTogether
            ? {
                ...one,
                notTogether: one.notTogether.filter((pair) => pair.every((person) => kept.has(person))),
              }
            : one,
        ),
      }),
    })),
  };
};
