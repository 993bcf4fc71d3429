import type { Subgroup } from '../../../partners/contract.ts';
import type { Alternative, Membership, QuorumInput, Requirement } from '../../../quorum/contract.ts';
import { headsNeeded } from '../binding-needs.ts';
import { contains, officesOf } from '../terms.ts';

/** Rewrites alternatives as numbers of people per group and subgroup, so that two of them can be combined. */

/** The most alternatives that one step keeps. Dropping the rest can hide a quorum, but never makes one. */
export const maxAlternatives = 2_000;

export type Roster = {
  /** The memberships of a group that are in office, whatever their restrictions. */
  inOffice: (group: string) => Membership[];
  /** The number of people that a group has ever had. */
  sizeOf: (group: string) => number;
  /** The group whose people a rule's own group repeats, or the group itself. */
  seatOf: (group: string) => string;
};

export const rosterOf = ({ groups, at }: QuorumInput, subgroups: readonly Subgroup[]): Roster => {
  const current = new Map(
    groups.map(({ id, members }) => [
      id,
      officesOf(members).flatMap((one) => (contains(one, Date.parse(at)) ? [one.member] : [])),
    ]),
  );
  const stands = ({ source }: Membership): boolean =>
    !source || (current.get(source.group) ?? []).some((one) => one.person === source.person && stands(one));
  const sizes = new Map(
    groups.map(({ id, members }) => [id, new Set(members.map(({ person }) => person)).size]),
  );
  const seats = new Map(subgroups.map(({ id, seat }) => [id, seat]));

  return {
    inOffice: (group) => (current.get(group) ?? []).filter(stands),
    sizeOf: (group) => sizes.get(group) ?? 0,
    seatOf: (group) => seats.get(group) ?? group,
  };
};

const peopleIn = (roster: Roster, groups: readonly string[]): string[] =>
  groups.flatMap(roster.inOffice).map(({ person }) => person);

const headsOf = (
  roster: Roster,
  required: Requirement,
  pool: readonly string[],
  { mandatory = [], mandatoryCounts }: Alternative,
): number =>
  headsNeeded(
    required,
    new Set(peopleIn(roster, pool).filter((one) => mandatoryCounts || !mandatory.includes(one))).size,
  );

/** Yields every way to take `count` people from the groups, at least one of them from the `leading` first. */
function* shares(
  roster: Roster,
  groups: readonly string[],
  count: number,
  leading = Infinity,
): Generator<Requirement[]> {
  const [group, ...rest] = groups;
  if (count === 0) yield [];
  if (count === 0 || group === undefined || leading === 0) return;

  const least = Math.max(0, count - rest.reduce((sum, one) => sum + roster.sizeOf(one), 0));
  for (let min = Math.min(count, roster.sizeOf(group)); min >= least; min -= 1)
    for (const others of shares(roster, rest, count - min, min > 0 ? Infinity : leading - 1))
      yield min > 0 ? [{ group, min }, ...others] : others;
}

/** Returns the alternatives that fill each requirement from the groups in its pool. It may omit those without any of the `wanted` groups. */
export const spread = (
  roster: Roster,
  alternative: Alternative,
  poolOf: (required: Requirement) => string[],
  wanted: readonly string[] = [],
): Alternative[] => {
  const { counting: _, ...distinct } = alternative;
  let ways: Requirement[][] = [[]];
  let hasOverlap = false;
  const isWanted = (group: string): boolean => wanted.includes(group);
  const hasOneSource =
    !alternative.mandatory && alternative.requires?.filter((one) => poolOf(one).some(isWanted)).length === 1;

  for (const required of alternative.requires ?? []) {
    const listed = poolOf(required).filter((group) => roster.sizeOf(group) > 0);
    // Groups whose terms have all ended are kept only to explain why nobody can sign.
    const current = listed.filter((group) => roster.inOffice(group).length > 0);
    const count = headsOf(roster, required, listed, alternative);
    const people = peopleIn(roster, listed);
    const pool = people.length >= count ? current : listed;
    hasOverlap ||= new Set(people).size < people.length;

    const leading = hasOneSource ? pool.filter(isWanted) : [];
    const ordered = [...new Set([...leading, ...pool])];
    const own =
      listed.length <= 1
        ? [[{ ...required, group: listed[0] ?? required.group }]]
        : required.by === 'weight'
          ? weightShares(roster, required, listed)
          : shares(roster, ordered, count, leading.length || Infinity)
              .take(maxAlternatives)
              .toArray();
    ways = ways
      .values()
      .flatMap((way) => own.map((more) => [...way, ...more]))
      .take(maxAlternatives)
      .toArray();
  }

  return ways.map((requires) => ({ ...(hasOverlap ? distinct : alternative), requires }));
};

/** Keeps one attorney's grant from filling two seats, through the attorney and a sub-delegate or through two of those. */
export const withDelegatesApart = (
  roster: Roster,
  alternative: Alternative,
  poolOf: (required: Requirement) => string[],
): Alternative => {
  const pairs = (alternative.requires ?? [])
    .filter(({ min, by }) => typeof min === 'number' && min > 1 && by !== 'weight')
    .flatMap((required) => {
      const members = poolOf(required).flatMap(roster.inOffice);
      const rootOf = ({ person, source }: Membership): string => {
        const above = source && roster.inOffice(source.group).find((one) => one.person === source.person);
        return above && members.some((one) => one.person === above.person) ? rootOf(above) : person;
      };

      return [...Map.groupBy(members, rootOf).values()]
        .map((line) => [...new Set(line.map(({ person }) => person))])
        .flatMap((line) =>
          line.flatMap((one, index) => line.slice(0, index).map((other): [string, string] => [other, one])),
        );
    });

  return pairs.length > 0
    ? { ...alternative, notTogether: [...(alternative.notTogether ?? []), ...pairs] }
    : alternative;
};

/** The engine adds weights within one group, so one group must reach the weight that the whole pool requires. */
const weightShares = (roster: Roster, required: Requirement, pool: readonly string[]): Requirement[][] => {
  const total = pool.flatMap(roster.inOffice).reduce((sum, { weight = 0 }) => sum + weight, 0);
  return pool.map((group) => [{ ...required, group, min: headsNeeded(required, total) }]);
};

/** Returns the people that an alternative needs from each group, apart from the `seated` mandatory signers. */
const openSeats = (
  roster: Roster,
  alternative: Alternative,
  seated: readonly string[],
): Map<string, number> => {
  const seats = new Map<string, number>();
  for (const one of alternative.requires ?? [])
    if (one.by !== 'weight')
      seats.set(one.group, (seats.get(one.group) ?? 0) + headsOf(roster, one, [one.group], alternative));

  for (const person of seated) {
    if (!alternative.mandatoryCounts && alternative.mandatory?.includes(person)) continue;
    const taken = [...seats].find(
      ([group, count]) =>
        count > 0 && roster.inOffice(group).some((one) => one.person === person && !one.reservations?.length),
    );
    if (taken) seats.set(taken[0], taken[1] - 1);
  }
  return seats;
};

/** Returns an alternative whose combinations satisfy both of the given ones. */
export const both = (roster: Roster, one: Alternative, other: Alternative): Alternative => {
  const mandatory = [...new Set([one, other].flatMap((side) => side.mandatory ?? []))];
  const needs = [...new Set([one, other].flatMap((side) => side.needs ?? []))];
  const notTogether = [
    ...new Map(
      [one, other].flatMap((side) => side.notTogether ?? []).map((pair) => [pair.join(), pair]),
    ).values(),
  ];
  const weights = [one, other].flatMap(({ requires = [] }) => requires.filter(({ by }) => by === 'weight'));

  const own = openSeats(roster, one, mandatory);
  const merged: { group: string; min: number }[] = [];
  for (const [group, count] of openSeats(roster, other, mandatory)) {
    const same =
      own.keys().find((id) => id === group || roster.seatOf(id) === group || id === roster.seatOf(group)) ??
      group;
    // Of two groups with the same people, the one that carries a rule's limits is kept.
    merged.push({
      group: roster.seatOf(same) === same ? group : same,
      min: Math.max(count, own.get(same) ?? 0),
    });
    own.delete(same);
  }
  const heads = [...merged, ...[...own].map(([group, min]) => ({ group, min }))].filter(({ min }) => min > 0);

  return {
    id: one.id,
    requires: [
      ...heads,
      ...new Map(weights.map((required) => [JSON.stringify(required), required])).values(),
    ],
    ...(mandatory.length > 0 && { mandatory }),
    ...(needs.length > 0 && { needs }),
    ...(notTogether.length > 0 && { notTogether }),
    ...((one.excludesRequester || other.excludesRequester) && { excludesRequester: true }),
  };
};
