import { hasAmount, withPersonIds } from '../../partners/partners.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import { type Mandate, versionOf } from './powers.ts';
import { usualPowers } from './reference-data.ts';

/**
 * Returns a function that assigns short opaque ids to CPFs and CNPJs. Quorum inputs that are compared with
 * each other must share it.
 */
export const openIds = () => {
  const ids = new Map<string, string>();
  return (document: string): string => {
    const id = ids.get(document) ?? `p${String(ids.size).padStart(3, '0')}`;
    ids.set(document, id);
    return id;
  };
};

/**
 * Converts a mandate to a quorum engine input, ignoring channel access and assuming zero usage of period
 * limits.
 */
export const caseOf = (mandate: Mandate, at: string, idOf: (document: string) => string): QuorumInput => {
  const unused = <Holder extends Pick<QuorumInput['people'][number], 'reservations'>>(
    holder: Holder,
  ): Holder =>
    holder.reservations
      ? {
          ...holder,
          reservations: holder.reservations.map((one) =>
            one.kind === 'period_limit' ? { ...one, usedCents: 0 } : one,
          ),
        }
      : holder;
  const { groups, rules, restrictions } = withPersonIds(mandate, idOf);
  return {
    ...(versionOf(mandate) === 3 ? { version: 3, restrictions } : { version: 2 }),
    at,
    act: { power: 'any', amountCents: null, channel: 'any' },
    context: { groupNames: Object.fromEntries(mandate.groupNames) },
    requester: 'requester',
    requiresChannelAccess: false,
    facts: mandate.facts,
    groups: groups.map((group) => ({ ...group, members: group.members.map(unused) })),
    rules,
    people: mandate.representatives.map(({ document, company, reservations }) =>
      unused({ id: idOf(document), reservations, ...(company && { company }) }),
    ),
  };
};

/** Sets the act and instant of a quorum input built by `caseOf`. A missing amount is open, as in a real order. */
export const caseFor = (input: QuorumInput, act: QuorumInput['act'], at: string = input.at): QuorumInput => {
  const isOpen =
    act.amountCents === null &&
    hasAmount(usualPowers.find(({ key }) => key === act.power) ?? { key: act.power });
  return { ...input, at, act: isOpen ? { ...act, openAmount: true } : act };
};
