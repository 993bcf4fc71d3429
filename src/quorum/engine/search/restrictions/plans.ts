import { groupBy } from '../../../../shared/group-by.ts';
import { sum } from '../../../../shared/sum.ts';
import type { Alternative, Group, Requirement, Rule } from '../../../contract.ts';
import { type ActiveRestriction, groupsFilling, indexGroups } from '../../eligibility/in-play.ts';
import { factHolds, isUsable, prohibitionOf, type Reading } from '../../eligibility/slots.ts';
import {
  findMembership,
  instrumentStatus,
  type MembershipStanding,
  type Standing,
  statusOf,
} from '../../eligibility/standing.ts';
import type { Capacity } from './taken-seats.ts';

/** Turns each alternative of a case into slots that people can fill. No alternative is combined with another. */

/** A person or company who can fill a slot, through one membership. */
export type Seat = {
  readonly person: string;
  /** The person, then those whose grant they use. `isTaken` uses them to keep anybody from counting twice. */
  readonly occupies: readonly string[];
  /** The powers of attorney, or the company, whose restrictions the signers must meet for this seat to count. */
  readonly owners: readonly string[];
  readonly weight: number;
  readonly isCompany: boolean;
};

export type Pool = {
  readonly seats: readonly Seat[];
  readonly byPerson: ReadonlyMap<string, readonly Seat[]>;
  readonly byOwner: ReadonlyMap<string, readonly Seat[]>;
};

export type Slot = {
  readonly pool: Pool;
  readonly need: number;
  readonly byWeight: boolean;
  /** Whether its people may also fill other slots. */
  readonly isShared: boolean;
  /** Whether one person may count for several members of this requirement, such as herself and her holding company. */
  readonly sharesSigners?: boolean | undefined;
  /**
   * On whose behalf this requirement's signers sign, such as a holding company that is a partner. Set only if an
   * enclosing requirement has `sharesSigners`, to tell a signature for the holding from one in the person's own name.
   */
  readonly capacity?: Capacity;
};

/** The slots of an alternative. `apart` lists the sets of people that a coalition must not contain. */
export type Plan = { readonly slots: readonly Slot[]; readonly apart: readonly (readonly string[])[] };

/** Something that the signers must satisfy, through any one of its plans. */
export type Condition = readonly Plan[];

export type Plans = {
  readonly ofAlternative: (rule: Rule, alternative: Alternative) => Condition;
  /** The permissions of the party, or of a company that represents it. */
  readonly ofPermissions: (company: string | undefined) => Condition;
  readonly ofRestriction: (active: ActiveRestriction) => Condition;
  /** The restrictions of the party (`undefined`), of a company or of a power of attorney, apart from those already met. */
  readonly conditionsOf: (owner: string | undefined) => readonly Condition[];
  /** The registered members that a requirement counts, how many or much they are, and how many or much it needs. */
  readonly count: (rule: Rule, alternative: Alternative, requirement: Requirement) => Counted;
};

type Counted = { members: readonly MembershipStanding[]; size: number; need: number };

const NOTHING_NEEDED: Plan = { slots: [], apart: [] };

/** People, companies and instruments have separate ids, so these prefixes keep them apart in one set. */
const instrumentKey = (id: string): string => `instrument ${id}`;
export const companyKey = (id: string): string => `company ${id}`;
const personKey = (id: string): string => `person ${id}`;

const ownerOf = ({ restriction }: ActiveRestriction): string | undefined => {
  if (restriction.under !== undefined) return instrumentKey(restriction.under);
  return restriction.for === undefined ? undefined : companyKey(restriction.for);
};

const memoized = <Key, Value>(compute: (key: Key) => Value): ((key: Key) => Value) => {
  const known = new Map<Key, Value>();
  return (key) => {
    if (!known.has(key)) known.set(key, compute(key));
    return known.get(key) as Value;
  };
};

const poolOf = (seats: readonly Seat[]): Pool => {
  const byOwner = new Map<string, Seat[]>();
  for (const seat of seats)
    for (const owner of seat.owners) byOwner.set(owner, [...(byOwner.get(owner) ?? []), seat]);
  return { seats, byPerson: groupBy(seats, ({ person }) => person), byOwner };
};

/** Returns the seats of the people and memberships that count under the assumptions of `reading`. */
const openSeats = (standing: Standing, reading: Reading) => {
  const { input, people } = standing;
  const instruments = new Map(input.groups.map(({ id, under = [] }) => [id, under.map(instrumentKey)]));
  const statusIn = (member: MembershipStanding) => instrumentStatus(standing, member, reading.repaired);

  // Before version 3, a delegator and a sub-delegate count as two. So they do in a limit of the sub-delegation itself
  // (`within`), such as that two sub-delegates use their one grant together.
  const occupiedBy = ({ group, person, source, seat }: MembershipStanding, within?: string): string[] => {
    const isHeld = (id: string | undefined): boolean =>
      instruments.get(id ?? '')?.includes(within ?? '') === true;
    if (input.version !== 3 || (isHeld(group) && !isHeld(source?.group))) return [personKey(person)];

    const above = source && findMembership(standing, source.group, source.person);
    return [
      personKey(person),
      ...(seat === undefined ? [] : [`seat ${seat}`]),
      ...(above ? occupiedBy(above, within) : []),
    ];
  };

  const seatOf = (person: string, member?: MembershipStanding, within?: string): Seat[] => {
    const own = people.get(person);
    const isCounted =
      isUsable(statusOf(own?.hindrances ?? [], reading.repaired), reading) &&
      (!member || isUsable(statusIn(member) ?? 'blocked', reading));
    if (!isCounted) return [];

    const isCompany = own?.person.company === true;
    const under = member ? (instruments.get(member.group) ?? []) : [];
    const owners = isCompany ? [...under, companyKey(person)] : under;
    const occupies = member ? occupiedBy(member, within) : [personKey(person)];
    return [{ person, occupies, owners, weight: member?.weight ?? 0, isCompany }];
  };

  const registeredIn = (groups: readonly string[]): MembershipStanding[] =>
    groups.flatMap((group) => standing.groups.get(group) ?? []).filter((member) => statusIn(member));

  return {
    registeredIn,
    poolOf: (members: readonly MembershipStanding[], within?: string): Pool =>
      poolOf(members.flatMap((member) => seatOf(member.person, member, within))),
    /** From version 3 on, somebody whom a rule names signs under one of their memberships, if they have any. */
    mandatory: memoized((person: string): Pool => {
      const held =
        input.version === 3
          ? registeredIn([...standing.groups.keys()]).filter((member) => member.person === person)
          : [];
      return poolOf(held.length > 0 ? held.flatMap((member) => seatOf(person, member)) : seatOf(person));
    }),
    /** A grant counts once, however many people can use it. */
    sizeOf: (members: readonly MembershipStanding[], byWeight: boolean): number =>
      byWeight
        ? sum([...new Map(members.map(({ person, weight }) => [person, weight])).values()])
        : new Set(members.map((member) => occupiedBy(member).at(-1))).size,
  };
};

/** Returns one plan for each slot in which a holder of the power of attorney can sit. */
const withHolder = (plan: Plan, instrument: string): Plan[] =>
  plan.slots.flatMap((slot, index) => {
    const holders = slot.pool.byOwner.get(instrumentKey(instrument));
    if (!holders) return [];
    if (holders.length === slot.pool.seats.length) return [plan];

    const isSplit = !slot.byWeight && !slot.isShared;
    const holder: Slot = { pool: poolOf(holders), need: 1, byWeight: false, isShared: !isSplit };
    const others = isSplit ? plan.slots.with(index, { ...slot, need: slot.need - 1 }) : plan.slots;
    return [{ ...plan, slots: [holder, ...others.filter(({ need }) => need > 0)] }];
  });

/** Prepares the alternatives and restrictions of a case, under the assumptions of `reading`. */
export const openPlans = (standing: Standing, reading: Reading): Plans => {
  const { input } = standing;
  const index = indexGroups(input);
  const seats = openSeats(standing, reading);
  const registeredIn = memoized(seats.registeredIn);
  const pooled = memoized(seats.poolOf);
  const hold = (facts: readonly string[]): boolean => facts.every((id) => factHolds(standing, id, reading));

  const membersOf = (rule: Rule, alternative: Alternative, requirement: Requirement, isLimit: boolean) => {
    const { mandatory = [], mandatoryCounts } = alternative;
    const members = registeredIn(groupsFilling(index, rule, requirement, isLimit));
    return mandatory.length === 0 || mandatoryCounts
      ? members
      : members.filter(({ person }) => !mandatory.includes(person));
  };

  const needOf = ({ min, by }: Requirement, members: readonly MembershipStanding[]): number => {
    if (typeof min === 'number') return min;
    const size = seats.sizeOf(members, by === 'weight');
    return Math.max(1, min === 'all' ? size : Math.floor(size / 2) + 1);
  };

  const ofAlternative = (rule: Rule, alternative: Alternative, isLimit = false): Plan[] => {
    const {
      needs = [],
      mandatory = [],
      mandatoryCounts = false,
      requires = [],
      notTogether = [],
    } = alternative;
    if (!hold(needs)) return [];

    const isDelegated = ({ members }: Group): boolean => members.some(({ source, seat }) => source ?? seat);
    const within =
      isLimit && rule.under && index.holders(rule.under).some(isDelegated)
        ? instrumentKey(rule.under)
        : undefined;
    const isShared = alternative.counting === 'cumulative';
    const named = mandatory.map(
      (person): Slot => ({
        pool: seats.mandatory(person),
        need: 1,
        byWeight: false,
        isShared: isShared || mandatoryCounts,
      }),
    );
    const required = requires.map((requirement): Slot => {
      const members = membersOf(rule, alternative, requirement, isLimit);
      const byWeight = requirement.by === 'weight';
      const pool = within === undefined ? pooled(members) : seats.poolOf(members, within);
      return {
        pool,
        need: needOf(requirement, members),
        byWeight,
        isShared,
        sharesSigners: requirement.sharesSigners,
      };
    });

    const excluded =
      alternative.excludesRequester && input.requester !== undefined ? [[input.requester]] : [];
    const plan = { slots: [...named, ...required], apart: [...notTogether, ...excluded] };
    return rule.under === undefined ? [plan] : withHolder(plan, rule.under);
  };

  // In the optimistic reading, a company with an unread rule may sign without any representative.
  const ofRule = (rule: Rule, isLimit = false): Plan[] =>
    rule.coverage === 'unknown' && rule.for !== undefined && reading.people
      ? [NOTHING_NEEDED]
      : (rule.alternatives ?? []).flatMap((alternative) => ofAlternative(rule, alternative, isLimit));

  const ofRestriction = ({ restriction, ways }: ActiveRestriction): Plan[] =>
    ways
      .filter(({ needs }) => hold(needs))
      .flatMap(({ rule }) => (rule ? ofRule(rule, restriction.under !== undefined) : [NOTHING_NEEDED]));

  const isBarring = (rule: Rule): boolean => {
    const state = prohibitionOf(standing, rule, reading);
    return state === 'applies' || state === 'open' || (state === 'unread' && !reading.people);
  };

  const restrictions = groupBy(standing.restrictions, ownerOf);
  return {
    ofAlternative,
    ofRestriction,
    ofPermissions: memoized((company) => {
      const rules = standing.rules.filter((rule) => rule.for === company);
      // The party's own prohibitions decide the verdict before any search.
      const isBarred =
        company !== undefined && rules.some((rule) => rule.effect === 'forbid' && isBarring(rule));
      return isBarred ? [] : rules.flatMap((rule) => (rule.effect === 'forbid' ? [] : ofRule(rule)));
    }),
    conditionsOf: memoized((owner) =>
      (restrictions.get(owner) ?? [])
        .filter(({ isImplied }) => !isImplied)
        .map(ofRestriction)
        .filter((plans) => !plans.includes(NOTHING_NEEDED)),
    ),
    count: (rule, alternative, requirement) => {
      const members = membersOf(rule, alternative, requirement, false);
      const size = seats.sizeOf(members, requirement.by === 'weight');
      return { members, size, need: needOf(requirement, members) };
    },
  };
};
