import type {
  Fact,
  Membership,
  MembershipReason,
  Person,
  PersonReason,
  PersonStatus,
  QuorumInput,
  Repair,
  Reservation,
  ReservationReason,
  Rule,
} from '../../contract.ts';
import type { Instant } from '../../scalars/instant.ts';
import { compareInstants, instantOf } from '../../scalars/instant.ts';
import type { Span } from '../prepare.ts';
import { isInside, newDates } from '../prepare.ts';
import { amountOf, isAbout, isForAct, sourceFor } from '../rule-scope.ts';
import { type ActiveRestriction, selectInPlay } from './in-play.ts';

/**
 * Which people, memberships, facts and rules of a quorum case apply to the act being signed, at the time of
 * the decision. Whatever blocks one has a fix (a repair, such as renewing a term) with an index in `repairs`,
 * so the case can be evaluated as if any of those fixes had been made.
 */
export type Standing = {
  readonly input: QuorumInput;
  /** The act's amount in cents: infinity if it is not yet known, null if the act has no amount. */
  readonly amount: number | null;
  readonly people: ReadonlyMap<string, PersonStanding>;
  readonly groups: ReadonlyMap<string, readonly MembershipStanding[]>;
  readonly facts: ReadonlyMap<string, { readonly fact: Fact; readonly repair: number }>;
  /** The rules that apply to the act, including prohibitions that facts have lifted. */
  readonly rules: readonly Rule[];
  readonly restrictions: readonly ActiveRestriction[];
  /**
   * Every fix (repair) that could help towards a quorum, such as lifting a restriction or recording a fact,
   * in the order that the quorum contract specifies.
   */
  readonly repairs: readonly (Repair | RecordFact)[];
  readonly stableUntil: string | null;
};

/**
 * A fix (repair) for a missing quorum that consists of recording a document which shows that a fact holds.
 */
export type RecordFact = { readonly fact: string };

/** Something that blocks a person or a membership, and what would remove it. */
export type Impediment<Reason> = {
  readonly reason: Reason;
  readonly status: 'blocked' | 'uncertain';
  readonly repair: number;
};

export type PersonStanding = {
  readonly person: Person;
  readonly hindrances: readonly Impediment<PersonReason>[];
};

export type MembershipStanding = {
  readonly group: string;
  readonly person: string;
  readonly weight: number;
  readonly term: 'current' | 'extended' | 'unconfirmed' | 'ended' | 'not_begun';
  /**
   * Index in `Standing.repairs` of the fix that renews or confirms this membership; `NO_REPAIR` if there is
   * none.
   */
  readonly termRepair: number;
  readonly source: Membership['source'];
  readonly seat: string | undefined;
  /** False if the member's power of attorney, or their delegator's power, does not reach the act. */
  readonly isGranted: boolean;
  readonly hindrances: readonly Impediment<ReservationReason>[];
};

export const NO_REPAIR = -1;

/** The fixes (repairs) that an evaluation assumes to have been made, by index in `Standing.repairs`. */
export type Repaired = { readonly has: (repair: number) => boolean };

/**
 * Computes the status of every person, membership, fact and rule of a case.
 * @throws TypeError for an input that did not pass `parseInput`.
 */
export const assess = (input: QuorumInput): Standing => {
  const at = instantOf(input.at);
  const dates = newDates(at);
  const { act } = input;
  const amount = amountOf(act);
  const repairs: (Repair | RecordFact)[] = [];
  const add = (repair: Repair | RecordFact): number => repairs.push(repair) - 1;

  const hindrancesOf = <R extends Repair>(
    reservations: readonly Reservation[] | undefined,
    repairOf: (reservation: number) => R,
  ): Impediment<ReservationReason>[] =>
    (reservations ?? []).flatMap((one, reservation) => {
      // The dates are always parsed, because even one that does not affect this act limits how long the
      // decision is known to hold (`stableUntil`).
      const span = isDated(one) ? dates.span(one) : undefined;
      const status = isForAct(one, act) ? effectOf(one, span, at, amount) : undefined;
      return status
        ? [{ reason: { code: one.kind, reservation }, status, repair: add(repairOf(reservation)) }]
        : [];
    });

  const applicable = input.rules.filter((rule) => isInside(dates.span(rule), at) && isAbout(rule, act));
  const { rules, restrictions } = selectInPlay(input, applicable);
  for (const restriction of input.restrictions ?? []) dates.span(restriction);
  const barred = new Set(
    restrictions.flatMap(({ restriction, ways }) => (ways.length > 0 ? [] : restriction.under)),
  );

  const groups = new Map(
    input.groups.map((group) => [
      group.id,
      byPerson(group.members).map(([person, members]): MembershipStanding => {
        const { term, member } = currentOf(members, dates.span, at);
        const termRepair =
          term === 'ended'
            ? add({ person, action: 'renew_membership', group: group.id })
            : term === 'unconfirmed'
              ? add({ person, action: 'confirm_membership', group: group.id })
              : NO_REPAIR;
        const hindrances = hindrancesOf(member?.reservations, (reservation) => ({
          person,
          action: 'lift_reservation',
          reservation,
          group: group.id,
        }));
        for (const one of members) if (one !== member) readDates(one.reservations, dates.span);
        const { source, isGranted } = sourceFor(input, member ?? {});
        return {
          group: group.id,
          person,
          weight: member?.weight ?? 0,
          term,
          termRepair,
          source,
          seat: member?.seat,
          isGranted: isGranted && !group.under?.some((instrument) => barred.has(instrument)),
          hindrances,
        };
      }),
    ]),
  );
  const facts = new Map(
    (input.facts ?? []).map((given) => {
      const fact = isInside(dates.span(given), at) ? given : { ...given, holds: null };
      return [fact.id, { fact, repair: fact.holds === null ? add({ fact: fact.id }) : NO_REPAIR }];
    }),
  );
  const people = new Map(
    input.people.map((person): [string, PersonStanding] => [
      person.id,
      {
        person,
        hindrances: [
          ...hindrancesOf(person.reservations, (reservation) => ({
            person: person.id,
            action: 'lift_reservation',
            reservation,
          })),
          ...(input.requiresChannelAccess && !person.company ? operatorHindrances(person, add) : []),
        ],
      },
    ]),
  );
  return { input, amount, people, groups, facts, rules, restrictions, repairs, stableUntil: dates.next() };
};

const isDated = (reservation: Reservation) =>
  reservation.kind === 'validity' || reservation.kind === 'suspended';

const readDates = (
  reservations: readonly Reservation[] | undefined,
  read: (one: { from?: string | null; to?: string | null }) => Span,
): void => {
  for (const one of reservations ?? []) if (isDated(one)) read(one);
};

const effectOf = (
  reservation: Reservation,
  span: Span | undefined,
  at: Instant,
  amount: number | null,
): 'blocked' | 'uncertain' | undefined => {
  switch (reservation.kind) {
    case 'value_limit':
      return amount !== null && amount > reservation.maxCents ? 'blocked' : undefined;
    case 'period_limit': {
      if (amount === null) return undefined;
      const { usedCents, maxCents } = reservation;
      if (amount + (usedCents ?? 0) > maxCents) return 'blocked';
      return usedCents === null ? 'uncertain' : undefined;
    }
    case 'validity':
      return span && isInside(span, at) ? undefined : 'blocked';
    case 'suspended':
      return span && !isInside(span, at) ? undefined : 'blocked';
    case 'other':
      return 'uncertain';
  }
};

const operatorHindrances = (
  { id: person, operator }: Person,
  add: (repair: Repair) => number,
): Impediment<PersonReason>[] => {
  if (!operator) {
    const repair = add({ person, action: 'confirm_operator' });
    return [{ reason: { code: 'operator_unknown' }, status: 'uncertain', repair }];
  }
  const hindrances: Impediment<PersonReason>[] = [];
  if (!operator.active) {
    const repair = add({ person, action: 'activate_operator' });
    hindrances.push({ reason: { code: 'operator_inactive' }, status: 'blocked', repair });
  }
  if (!operator.accountAccess) {
    const repair = add({ person, action: 'grant_account_access' });
    hindrances.push({ reason: { code: 'no_account_access' }, status: 'blocked', repair });
  }
  return hindrances;
};

/** Groups memberships by person, in order of first appearance. */
const byPerson = (members: readonly Membership[]): [string, Membership[]][] => {
  const known = new Map<string, Membership[]>();
  for (const member of members) {
    const own = known.get(member.person);
    if (own) own.push(member);
    else known.set(member.person, [member]);
  }
  return [...known];
};

/**
 * Returns the membership that is current at an instant, or else the one that ended last. There is none if all
 * start in the future.
 */
const currentOf = (
  members: readonly Membership[],
  read: (one: { from?: string | null; to?: string | null }) => Span,
  at: Instant,
): { term: MembershipStanding['term']; member: Membership | undefined } => {
  let current: Membership | undefined;
  let last: { member: Membership; to: Instant; until: Instant | undefined } | undefined;
  for (const member of members) {
    const span = read(member);
    const until = member.extension && read({ to: member.extension.to }).to;
    if (isInside(span, at)) current = member;
    else if (
      span.to &&
      compareInstants(span.to, at) <= 0 &&
      (!last || compareInstants(last.to, span.to) < 0)
    ) {
      last = { member, to: span.to, until };
    }
  }
  if (current) return { term: 'current', member: current };
  if (!last) return { term: 'not_begun', member: undefined };
  const { member, until } = last;
  if (!member.extension || (until && compareInstants(at, until) >= 0)) return { term: 'ended', member };
  return { term: member.extension.status === 'in_force' ? 'extended' : 'unconfirmed', member };
};

const worse = (one: PersonStatus, other: PersonStatus): PersonStatus =>
  one === 'blocked' || other === 'blocked'
    ? 'blocked'
    : one === 'uncertain' || other === 'uncertain'
      ? 'uncertain'
      : 'eligible';

/**
 * Returns the worst status (blocked, then uncertain) caused by the obstacles to signing that are not assumed
 * to be fixed; eligible if none is left.
 */
export const statusOf = (hindrances: readonly Impediment<unknown>[], repaired: Repaired): PersonStatus => {
  let status: PersonStatus = 'eligible';
  for (const one of hindrances) if (!repaired.has(one.repair)) status = worse(status, one.status);
  return status;
};

export const findMembership = (
  { groups }: Pick<Standing, 'groups'>,
  group: string,
  person: string,
): MembershipStanding | undefined => groups.get(group)?.find((one) => one.person === person);

/**
 * Returns the worst status of a membership and of the memberships that it depends on, or undefined if one of
 * them is not in force.
 */
export const instrumentStatus = (
  standing: Pick<Standing, 'groups'>,
  membership: MembershipStanding,
  repaired: Repaired,
): PersonStatus | undefined => {
  const { term, termRepair, source, hindrances } = membership;
  const isRepaired = repaired.has(termRepair);
  if (term === 'not_begun' || (term === 'ended' && !isRepaired)) return undefined;
  const own = worse(
    term === 'unconfirmed' && !isRepaired ? 'uncertain' : 'eligible',
    membership.isGranted ? statusOf(hindrances, repaired) : 'blocked',
  );
  if (!source) return own;
  const from = findMembership(standing, source.group, source.person);
  const above = from && instrumentStatus(standing, from, repaired);
  return above && worse(own, above);
};

/**
 * Returns a membership's status for the act as things stand, with no fix assumed, and the reasons why it does
 * not count fully.
 */
export const describeMembership = (
  standing: Pick<Standing, 'groups'>,
  membership: MembershipStanding,
): { status: PersonStatus; reasons: MembershipReason[] } => {
  const { term, source, hindrances } = membership;
  const from = source && findMembership(standing, source.group, source.person);
  const above = from && instrumentStatus(standing, from, NOTHING_REPAIRED);
  // The rules of a power of attorney end with it, and that end is then the reason to give.
  const isOutside = !membership.isGranted && term !== 'ended' && term !== 'not_begun';
  return {
    status: instrumentStatus(standing, membership, NOTHING_REPAIRED) ?? 'blocked',
    reasons: [
      ...(term === 'current' ? [] : [{ code: term }]),
      ...(source && above !== 'eligible' ? [{ code: 'source' as const }] : []),
      ...(isOutside ? [{ code: 'not_granted' as const }] : []),
      ...hindrances.map(({ reason }) => reason),
    ],
  };
};

export const NOTHING_REPAIRED: Repaired = { has: () => false };
