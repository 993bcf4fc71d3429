import type {
  Fact,
  Membership,
  QuorumInput,
  Reservation,
  Restriction,
  Rule,
} from '../../../quorum/contract.ts';
import { namesIn, type UpheldReservation, upheldIn } from '../../../quorum/quorum.ts';
import { aboutFact, aboutTerm, hashesOfRule, hashOf } from './about.ts';
import type { Resolution } from './schema.ts';

/**
 * A reviewer's answer with the hash of the item that the reviewer saw. Signing powers are read again before
 * the order is decided, and any item that has changed since needs a new review.
 */
export type BoundResolution = Resolution & {
  about: string;
  /** The text of the signer restriction (reservation), rule or fact that was reviewed, if it has any. */
  text?: string | undefined;
};

/** Whether a reviewer has answered the question about this restriction (reservation) on a person. */
export const isReviewed = (
  settlements: readonly BoundResolution[],
  person: string,
  reservation: Reservation,
): boolean =>
  settlements.some(
    (settlement) =>
      settlement.kind === 'reservation' &&
      settlement.person === person &&
      settlement.about === hashOf(reservation),
  );

/**
 * Whether all groups and people named in a reviewer's interpretation of a rule still exist in the engine
 * input. If not, the rule counts as unreviewed again.
 */
export const namesOnlyKnown = ({ groups, people }: QuorumInput, settlement: BoundResolution): boolean => {
  if (settlement.kind !== 'rule') return true;
  const { alternatives = [] } = settlement;
  const named = alternatives.flatMap(({ mandatory = [], notTogether = [] }) => [mandatory, ...notTogether]);
  return (
    namesIn(alternatives, ['group']).every((group) => groups.some(({ id }) => id === group)) &&
    named.flat().every((person) => people.some(({ id }) => id === person))
  );
};

/**
 * Applies a reviewer's answers about one party to that party's quorum engine input. If two answer the same
 * doubt, the first wins.
 */
export const applyResolutions = (input: QuorumInput, settlements: readonly BoundResolution[]): QuorumInput =>
  settlements.length === 0
    ? input
    : {
        ...input,
        ...withUpheld(input, settlements),
        ...(input.facts && { facts: input.facts.map((fact) => settledFact(fact, settlements)) }),
        groups: input.groups.map((group) => ({
          ...group,
          members: group.members.map((member) =>
            withSettledReservations(
              settledTerm(group.id, member, settlements),
              { person: member.person, group: group.id },
              settlements,
              input.act,
            ),
          ),
        })),
        rules: input.rules.flatMap((rule) => settledRule(rule, settlements)),
        ...(input.restrictions && { restrictions: withoutDismissed(input, settlements) }),
        people: input.people.map((person) =>
          withSettledReservations(person, { person: person.id }, settlements, input.act),
        ),
      };

/** A clause in words restricts nothing once a reviewer finds that it does not apply. */
const withoutDismissed = (
  { rules, restrictions = [] }: QuorumInput,
  settlements: readonly BoundResolution[],
): Restriction[] => {
  const dismissed = rules.filter((rule) => settledRule(rule, settlements).length === 0).map(({ id }) => id);
  return restrictions.filter(
    ({ kind, metBy = [] }) => kind !== 'clause_in_words' || !dismissed.some((id) => id === metBy[0]?.rule),
  );
};

type Owner = { person: string; group?: string | undefined };

/** Returns a reviewer's answer about the restriction at `index` of a person or membership. */
const outcomeOf = (
  settlements: readonly BoundResolution[],
  { person, group }: Owner,
  reservation: Reservation,
  index: number,
): 'applies' | 'does_not_apply' | undefined => {
  const settled = settlements.find(
    (settlement) =>
      settlement.kind === 'reservation' &&
      settlement.person === person &&
      settlement.group === group &&
      settlement.reservation === index &&
      settlement.about === hashOf(reservation),
  );
  return settled?.kind === 'reservation' ? settled.outcome : undefined;
};

/** Lists in `context` the restrictions that a reviewer upholds, so that no explanation calls them suspensions. */
const withUpheld = (
  input: QuorumInput,
  settlements: readonly BoundResolution[],
): Pick<QuorumInput, 'context'> => {
  const holders = [
    ...input.people.map(({ id, reservations }) => ({ owner: { person: id }, reservations })),
    ...input.groups.flatMap(({ id: group, members }) =>
      members.map(({ person, reservations }) => ({ owner: { person, group }, reservations })),
    ),
  ];

  const upheld = holders.flatMap(({ owner, reservations = [] }) =>
    reservations.flatMap((reservation, index): UpheldReservation[] =>
      reservation.kind === 'other' && outcomeOf(settlements, owner, reservation, index) === 'applies'
        ? [
            {
              ...owner,
              reservation: index,
              ...(reservation.text !== undefined && { text: reservation.text }),
            },
          ]
        : [],
    ),
  );
  if (upheld.length === 0) {
    return {};
  }

  return { context: { ...input.context, upheldReservations: [...upheldIn(input), ...upheld] } };
};

const withSettledReservations = <Holder extends { reservations?: Reservation[] | undefined }>(
  holder: Holder,
  owner: Owner,
  settlements: readonly BoundResolution[],
  act: QuorumInput['act'],
): Holder =>
  holder.reservations === undefined
    ? holder
    : {
        ...holder,
        reservations: holder.reservations.map((reservation, index): Reservation => {
          if (reservation.kind !== 'other') return reservation;
          const outcome = outcomeOf(settlements, owner, reservation, index);
          return outcome ? settledReservation(reservation, outcome, act) : reservation;
        }),
      };

const settledFact = (fact: Fact, settlements: readonly BoundResolution[]): Fact => {
  if (fact.holds !== null) return fact;
  const settled = settlements.find(({ kind, about }) => kind === 'fact' && about === aboutFact(fact));
  return settled?.kind === 'fact' ? { ...fact, holds: settled.outcome === 'holds' } : fact;
};

const settledTerm = (
  group: string,
  member: Membership,
  settlements: readonly BoundResolution[],
): Membership => {
  const { extension, ...term } = member;
  if (extension?.status !== 'unconfirmed') return member;
  const settled = settlements.find(
    ({ kind, about }) => kind === 'term' && about === aboutTerm(group, member),
  );
  if (settled?.kind !== 'term') return member;
  return settled.outcome === 'renewed' ? { ...term, extension: { ...extension, status: 'in_force' } } : term;
};

/**
 * Replaces a free-text restriction on a signer (reservation) according to its review: with a suspension if it
 * applies, and otherwise with one that restricts nothing.
 */
const settledReservation = (
  { text: _, kind: __, ...scope }: Extract<Reservation, { kind: 'other' }>,
  outcome: 'applies' | 'does_not_apply',
  { openAmount }: QuorumInput['act'],
): Reservation => {
  if (outcome === 'applies') return { ...scope, kind: 'suspended' };
  // A restriction that does not apply is neutralised instead of removed, because later ones must keep their
  // indexes from the partner's response. It becomes the highest possible amount limit or, since an open
  // amount exceeds every limit, a validity period without dates.
  return openAmount
    ? { ...scope, kind: 'validity' }
    : { ...scope, kind: 'value_limit', maxCents: Number.MAX_SAFE_INTEGER };
};

/** Applies a reviewer's answer to a free-text rule that has not been interpreted (`coverage: 'unknown'`). */
const settledRule = (rule: Rule, settlements: readonly BoundResolution[]): Rule[] => {
  if (rule.coverage !== 'unknown') return [rule];
  const hashes = hashesOfRule(rule);
  const settled = settlements.find(
    (settlement) =>
      settlement.kind === 'rule' && settlement.rule === rule.id && hashes.includes(settlement.about),
  );
  if (settled?.kind !== 'rule') return [rule];
  if (settled.outcome === 'does_not_apply') return [];
  if (rule.effect === 'forbid') return [{ ...rule, coverage: 'complete' }];
  return [{ ...rule, coverage: 'complete', alternatives: settled.alternatives ?? [] }];
};

const membershipsOf = ({ groups }: QuorumInput, { person, group }: Owner): Membership[] =>
  groups.find(({ id }) => id === group)?.members.filter((member) => member.person === person) ?? [];

const instant = (text: string | null | undefined, open: number): number => (text ? Date.parse(text) : open);

/** The person's membership that started last before the decision: the one that the engine evaluated. */
export const evaluatedMembership = (input: QuorumInput, owner: Owner): Membership | undefined =>
  membershipsOf(input, owner)
    .filter(({ from }) => instant(from, 0) <= Date.parse(input.at))
    .toSorted((one, other) => instant(one.from, 0) - instant(other.from, 0))
    .at(-1);

/**
 * Returns the restriction (reservation) at `index` on a person or, with `group`, on the person's membership
 * of that group.
 */
export const reservationAt = (input: QuorumInput, owner: Owner, index: number): Reservation | undefined =>
  (owner.group === undefined
    ? input.people.find(({ id }) => id === owner.person)
    : evaluatedMembership(input, owner)
  )?.reservations?.[index];
