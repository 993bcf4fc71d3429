import { isDeepStrictEqual } from 'node:util';
import type { Precedence } from '../../../partners/contract.ts';
import type { Membership, QuorumInput } from '../../../quorum/contract.ts';
import { ruleApplies } from '../../../quorum/quorum.ts';
import { withPrecedence } from '../precedence.ts';

/** Like `withPrecedence`, for a caller who supplies the amount later: each range of amounts gets its own rules. */
export const withPrecedenceByAmount = (
  input: QuorumInput,
  precedence: Precedence | undefined,
): QuorumInput => {
  if (!precedence?.signing) return withPrecedence(input, precedence);

  const { openAmount: _, ...act } = input.act;
  const edges = [
    ...input.rules.flatMap(({ band }) => [band?.minCents ?? 0, band?.maxCents ?? 0]),
    ...(precedence.subgroups ?? []).flatMap(({ papers }) => papers.map(({ maxCents = -1 }) => maxCents + 1)),
  ];
  const starts = [...new Set([0, ...edges])].sort((one, other) => one - other);
  const ranges = starts.map((minCents, index) => ({
    band: { minCents, maxCents: starts[index + 1] ?? null },
    resolved: withPrecedence({ ...input, act: { ...act, amountCents: minCents } }, precedence),
  }));

  const rules = ranges.flatMap(({ band, resolved }, index) =>
    resolved.rules
      .filter((rule) => ruleApplies(rule, resolved))
      .map((rule) => (ranges.length === 1 ? rule : { ...rule, band, id: `${rule.id}/faixa-${index + 1}` })),
  );

  // A sub-delegate's restrictions can depend on the amount. They count up to the first amount at which those change.
  const limited = (member: Membership, group: number, index: number): Membership => {
    const change = ranges.find(
      ({ resolved }) => !isDeepStrictEqual(resolved.groups[group]?.members[index], member),
    );
    if (!change) return member;
    return {
      ...member,
      reservations: [
        ...(member.reservations ?? []),
        { kind: 'value_limit', maxCents: change.band.minCents - 1 },
      ],
    };
  };
  const groups = (ranges[0]?.resolved.groups ?? []).map(({ id, members }, group) => ({
    id,
    members: members.map((member, index) => limited(member, group, index)),
  }));

  return { ...input, rules, groups };
};
