import { NOBODY } from '../../prepare.ts';
import type { Alternative } from '../../rules.ts';
import type { Problem } from '../findings.ts';
import type { Conflicts, Counts, Network, Scratch } from './flow-network.ts';
import { newNetwork, newScratch } from './flow-network.ts';

/**
 * People grouped into equivalence classes. People with the same groups, `notTogether` partners, roles
 * (mandatory, excluded, already signed) and status are interchangeable, so a set of people can be represented
 * by its count per class. There are far fewer such count vectors than sets.
 */
export type Classes = {
  /**
   * The people of each class, as sorted ranks (positions in id order). Classes are ordered by their first
   * person.
   */
  readonly members: readonly (readonly number[])[];
  readonly alternatives: readonly ClassAlternative[];
  /** Number of people in each class of interchangeable people. */
  readonly everyone: Counts;
  /** Counts how many of the given people, identified by rank, are in each class of interchangeable people. */
  readonly count: (ranks: readonly number[]) => Counts;
};

/** Returns an empty set of people: a count of zero for every class of interchangeable people. */
export const noCounts = (classes: number): Counts => new Array(classes).fill(0);

/**
 * A satisfiable alternative of a rule, expressed over classes of interchangeable people instead of
 * individuals.
 */
export type ClassAlternative = {
  /** This alternative's index in `Problem.alternatives`. */
  readonly index: number;
  readonly distinct: boolean;
  /**
   * The classes of interchangeable people who must sign under this alternative. Every member of such a class
   * is mandatory.
   */
  readonly mandatory: readonly number[];
  /**
   * For each class of people, the classes that may not sign together with it; undefined if the alternative
   * has no `notTogether` pairs.
   */
  readonly conflicts: Conflicts | undefined;
  /**
   * Which classes of people can fill which requirements. A requester whom the alternative bars from signing
   * fills none.
   */
  readonly network: Network;
};

/**
 * Groups interchangeable people into classes, so that a signer set can be written as a count per class. With
 * `apart`, each person is a separate class: there are then more such count vectors, but they sort in the same
 * order as the sets of people.
 */
export const newClasses = (problem: Problem, apart = false): Classes => {
  const live: Live[] = [];
  problem.alternatives.forEach((alternative, index) => {
    if (isPossible(alternative)) live.push({ alternative, index });
  });
  const { asked, traits } = traitsOf(problem, live);
  const own = apart ? asked.map((isAsked, rank) => (isAsked ? rank : NOBODY)) : partition(asked, traits);
  if (!apart) for (const { alternative } of live) splitByPairs(own, alternative.notTogether);
  const { classOf, members } = numbered(own);
  const count = (ranks: readonly number[]): Counts => {
    const counts = noCounts(members.length);
    for (const rank of ranks) {
      const at = classOf[rank] ?? NOBODY;
      if (at !== NOBODY) counts[at] = (counts[at] ?? 0) + 1;
    }
    return counts;
  };
  const scratch = newScratch(members.length);
  return {
    members,
    alternatives: live.map(({ alternative, index }) => toClasses(alternative, index, classOf, scratch)),
    everyone: members.map((ranks) => ranks.length),
    count,
  };
};

type Live = { readonly alternative: Alternative; readonly index: number };

const isPossible = ({ possible, mandatory, excluded, notTogether }: Alternative): boolean => {
  if (!possible || mandatory.includes(excluded)) return false;
  if (mandatory.length < 2) return true;
  for (let i = 0; i < notTogether.length; i += 2) {
    if (mandatory.includes(notTogether[i] ?? 0) && mandatory.includes(notTogether[i + 1] ?? 0)) return false;
  }
  return true;
};

/**
 * Returns, for each person in id order, whether any alternative uses the person, and the traits (status,
 * groups, roles) that decide with whom they are interchangeable, apart from `notTogether` pairs.
 */
const traitsOf = (problem: Problem, live: readonly Live[]): { asked: boolean[]; traits: string[][] } => {
  const signed = new Set(problem.signed ?? []);
  const uncertain = new Set(problem.uncertain);
  const asked: boolean[] = new Array(problem.people).fill(false);
  const traits = asked.map((_, rank) => [
    `${problem.repairs[rank]}${signed.has(rank) ? 's' : ''}${uncertain.has(rank) ? 'u' : ''}`,
  ]);
  const groups = new Set<readonly number[]>();
  for (const { alternative, index } of live) {
    for (const { members } of alternative.requires) groups.add(members);
    for (const rank of alternative.mandatory) {
      asked[rank] = true;
      traits[rank]?.push(`m${index}`);
    }
    if (alternative.excluded !== NOBODY) traits[alternative.excluded]?.push(`x${index}`);
  }
  let groupIndex = 0;
  for (const members of groups) {
    for (const rank of members) {
      asked[rank] = true;
      traits[rank]?.push(`g${groupIndex}`);
    }
    groupIndex += 1;
  }
  return { asked, traits };
};

/**
 * Maps each person to the first person, in id order, who is interchangeable with them (has the same traits),
 * or to `NOBODY` if no alternative uses the person.
 */
const partition = (asked: readonly boolean[], traits: readonly string[][]): number[] => {
  const firstByTraits = new Map<string, number>();
  return traits.map((own, rank) => {
    if (!asked[rank]) return NOBODY;
    const key = own.join(' ');
    const first = firstByTraits.get(key) ?? rank;
    firstByTraits.set(key, first);
    return first;
  });
};

/**
 * Splits a class of otherwise interchangeable people if its members are barred from signing with different
 * people (`notTogether`). Single-person classes are skipped.
 */
const splitByPairs = (own: number[], notTogether: ArrayLike<number>): void => {
  if (notTogether.length === 0) return;
  const sizes = new Map<number, number>();
  for (const first of own) sizes.set(first, (sizes.get(first) ?? 0) + 1);
  const isShared = own.map((first) => first !== NOBODY && (sizes.get(first) ?? 0) > 1);
  const others: number[][] = [];
  for (let i = 0; i < notTogether.length; i += 2) {
    const a = notTogether[i] ?? 0;
    const b = notTogether[i + 1] ?? 0;
    if (own[a] === NOBODY || own[b] === NOBODY) continue;
    if (isShared[a]) addTo(others, a, b);
    if (isShared[b]) addTo(others, b, a);
  }
  const firstByKey = new Map<string, number>();
  for (let rank = 0; rank < own.length; rank++) {
    if (!isShared[rank]) continue;
    const key = `${own[rank]}:${sortedUnique(others[rank] ?? []).join(' ')}`;
    const first = firstByKey.get(key) ?? rank;
    firstByKey.set(key, first);
    own[rank] = first;
  }
};

/**
 * Sorts and deduplicates in place, since copying each list would be costly with hundreds of thousands of
 * pairs of people who may not sign together.
 */
const sortedUnique = (ranks: number[]): number[] => {
  ranks.sort((a, b) => a - b);
  let kept = 0;
  for (let i = 0; i < ranks.length; i++) {
    const rank = ranks[i] ?? 0;
    if (i > 0 && rank === ranks[i - 1]) continue;
    ranks[kept] = rank;
    kept += 1;
  }
  ranks.length = kept;
  return ranks;
};

/** Numbers the classes of interchangeable people in the id order of each class's first person. */
const numbered = (own: readonly number[]): { classOf: number[]; members: number[][] } => {
  const members: number[][] = [];
  const classOf: number[] = [];
  own.forEach((first, rank) => {
    if (first === NOBODY) classOf.push(NOBODY);
    else if (first === rank) {
      classOf.push(members.length);
      members.push([rank]);
    } else {
      const known = classOf[first] ?? NOBODY;
      classOf.push(known);
      members[known]?.push(rank);
    }
  });
  return { classOf, members };
};

const toClasses = (
  alternative: Alternative,
  index: number,
  classOf: readonly number[],
  scratch: Scratch,
): ClassAlternative => {
  const { distinct, excluded } = alternative;
  const classes = scratch.used.length;
  const classAt = (rank: number): number => classOf[rank] ?? NOBODY;
  const conflicts = conflictsOf(alternative, classAt, classes);
  const slots = mergeSlots(alternative).map(({ ranks, need }) => ({
    need,
    classes: [...new Set(ranks.filter((rank) => rank !== excluded).map(classAt))],
  }));
  return {
    index,
    distinct,
    mandatory: [...new Set(alternative.mandatory.map(classAt))].sort((a, b) => a - b),
    conflicts,
    network: newNetwork(classes, slots, conflicts, distinct, scratch),
  };
};

/**
 * Merges requirements on the same group: with distinct counting their minimums add up, otherwise the larger
 * one applies.
 */
const mergeSlots = ({ requires, distinct }: Alternative): { ranks: readonly number[]; need: number }[] => {
  const needByGroup = new Map<readonly number[], number>();
  for (const { members, need } of requires) {
    const before = needByGroup.get(members) ?? 0;
    needByGroup.set(members, distinct ? before + need : Math.max(before, need));
  }
  return [...needByGroup].map(([ranks, need]) => ({ ranks, need }));
};

const conflictsOf = (
  { notTogether }: Alternative,
  classAt: (rank: number) => number,
  classes: number,
): Conflicts | undefined => {
  if (notTogether.length === 0) return undefined;
  const paired: number[][] = [];
  for (let i = 0; i < notTogether.length; i += 2) {
    const a = classAt(notTogether[i] ?? 0);
    const b = classAt(notTogether[i + 1] ?? 0);
    // A `notTogether` pair is ignored if no alternative uses one of its people, since that person is in no
    // minimal signer set.
    if (a === NOBODY || b === NOBODY) continue;
    addTo(paired, a, b);
    addTo(paired, b, a);
  }
  if (paired.length === 0) return undefined;
  const conflicts: (readonly number[])[] = [];
  for (let own = 0; own < classes; own++) {
    const others = paired[own];
    conflicts.push(others ? sortedUnique(others) : NOBODY_ELSE);
  }
  return conflicts;
};

/**
 * Appends to the list of those with whom a person, or a class of people, may not sign. Lists are created
 * lazily, because most people are in no such pair and there may be thousands of alternatives.
 */
const addTo = (lists: number[][], own: number, other: number): void => {
  const list = lists[own];
  if (list) list.push(other);
  else lists[own] = [other];
};

const NOBODY_ELSE: readonly number[] = [];
