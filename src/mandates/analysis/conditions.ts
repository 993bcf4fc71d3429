import type { Fact, Membership, QuorumInput, Reservation } from '../../quorum/contract.ts';

/** Something that only a reviewer can confirm: a fact that is not on record, a reservation in words, or a renewal. */
export type Condition = { kind: 'fact' | 'reservation' | 'term'; text: string };

const ofFact = ({ id, text = id }: Fact): Condition => ({ kind: 'fact', text });

const ofReservation = (reservation: Reservation): Condition[] =>
  reservation.kind === 'other' ? [{ kind: 'reservation', text: reservation.text ?? '' }] : [];

const renewal: Condition = { kind: 'term', text: '' };

export const conditionKey = ({ kind, text }: Condition): string => `${kind} ${text}`;

/** Lists the distinct open conditions of a quorum input. */
export const conditionsOf = ({ facts = [], people, groups }: QuorumInput): Condition[] => {
  const members = groups.flatMap((group) => group.members);
  const all = [
    ...facts.filter(({ holds }) => holds === null).map(ofFact),
    ...[...people, ...members].flatMap(({ reservations = [] }) => reservations.flatMap(ofReservation)),
    ...(members.some(({ extension }) => extension?.status === 'unconfirmed') ? [renewal] : []),
  ];
  return [...new Map(all.map((one) => [conditionKey(one), one])).values()];
};

/** Returns the input as it would be if a reviewer confirmed these conditions. It must never decide an order. */
export const assuming = (
  input: QuorumInput,
  conditions: readonly Condition[] = conditionsOf(input),
): QuorumInput => {
  const keys = new Set(conditions.map(conditionKey));
  const isMet = (condition: Condition): boolean => keys.has(conditionKey(condition));

  const unreserved = <Holder extends Pick<Membership, 'reservations'>>(holder: Holder): Holder =>
    holder.reservations
      ? { ...holder, reservations: holder.reservations.filter((one) => !ofReservation(one).some(isMet)) }
      : holder;
  const renewed = (member: Membership): Membership =>
    member.extension?.status === 'unconfirmed' && isMet(renewal)
      ? { ...member, extension: { ...member.extension, status: 'in_force' } }
      : member;
  const confirmed = (fact: Fact): Fact =>
    fact.holds === null && isMet(ofFact(fact)) ? { ...fact, holds: true } : fact;

  return {
    ...input,
    ...(input.facts && { facts: input.facts.map(confirmed) }),
    people: input.people.map(unreserved),
    groups: input.groups.map((group) => ({ ...group, members: group.members.map(renewed).map(unreserved) })),
  };
};
