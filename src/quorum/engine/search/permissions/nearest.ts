import type { QuorumOutput } from '../../../contract.ts';
import { groupsFilling, indexGroups } from '../../eligibility/in-play.ts';
import type { Candidate, Reading } from '../../eligibility/slots.ts';
import type { Impediment, MembershipStanding, Standing } from '../../eligibility/standing.ts';
import { findMembership, NO_REPAIR } from '../../eligibility/standing.ts';
import { MAX_OPTIONS } from '../findings.ts';
import type { Ranks, Search } from './search.ts';

/**
 * Maximum number of fixable people, memberships and facts for which every combination of fixes (repairs) is
 * tried. With more, the search looks for only one combination.
 */
const MAX_UNITS = 10;

/**
 * Work budget shared by all attempts, in people × alternatives, so that only small cases try thousands of
 * combinations of fixes.
 */
const MAX_WORK = 500_000;

/** A set of fixes (repairs) towards a quorum, as sorted indexes into `Standing.repairs`. */
type Repairs = readonly number[];

const readingAfter = (repairs: Repairs): Reading => ({
  people: false,
  facts: false,
  repaired: new Set(repairs),
});

/**
 * Finds the smallest sets of fixes (repairs) that lead to a coalition. A person or membership helps only if
 * everything that blocks it is fixed, so its fixes are applied together, as one unit. Unions of units are
 * tried, fewest fixes first.
 */
export const findNearest = (
  standing: Standing,
  ranks: Ranks,
  candidates: readonly Candidate[],
  search: Search,
): { nearest: QuorumOutput['nearest']; isExact: boolean } => {
  const units = unitsOf(standing, candidates);
  let tries = Math.floor(MAX_WORK / Math.max(1, ranks.ids.length * candidates.length));
  const coalitionAfter = (repairs: Repairs): readonly string[] | undefined => {
    tries -= 1;
    if (tries < 0) return undefined;
    const { answer, coalition } = search.first(undefined, readingAfter(repairs));
    return answer === 'yes' ? coalition : undefined;
  };
  const found: { repairs: Repairs; coalition: readonly string[] }[] = [];
  const isFew = units.length <= MAX_UNITS;
  for (const repairs of isFew ? unionsOf(units) : minimiseRepairs(units, coalitionAfter)) {
    if (found.length === MAX_OPTIONS) break;
    const done = new Set(repairs);
    if (found.some((other) => other.repairs.every((one) => done.has(one)))) continue;
    const coalition = coalitionAfter(repairs);
    if (coalition) found.push({ repairs, coalition });
  }
  return {
    nearest: found.map(({ repairs, coalition }) => {
      const done = repairs.flatMap((one) => standing.repairs[one] ?? []);
      return {
        repairs: done.filter((one) => 'action' in one),
        facts: done.flatMap((one) => ('fact' in one ? [one.fact] : [])),
        coalition: [...(search.firstListed?.(readingAfter(repairs), coalition) ?? coalition)],
      };
    }),
    isExact: isFew && tries >= 0,
  };
};

/**
 * Finds a minimal set of fixes (repairs) that still gives a quorum, by starting from all of them and removing
 * ever smaller chunks (delta debugging).
 */
const minimiseRepairs = (
  units: readonly Repairs[],
  coalitionAfter: (repairs: Repairs) => readonly string[] | undefined,
): Repairs[] => {
  let kept = units;
  if (!coalitionAfter(union(kept))) return [];
  for (let size = Math.ceil(kept.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let from = 0; from < kept.length; ) {
      const without = kept.toSpliced(from, size);
      if (coalitionAfter(union(without))) kept = without;
      else from += size;
    }
  }
  return [union(kept)];
};

const union = (units: readonly Repairs[]): Repairs => [...new Set(units.flat())].sort((a, b) => a - b);

/**
 * Returns every distinct union of the given sets of fixes (repairs), sorted by number of fixes and then by
 * their indexes.
 */
const unionsOf = (units: readonly Repairs[]): Repairs[] => {
  const unions = new Map<string, Repairs>();
  const add = (from: number, repairs: Repairs): void => {
    if (repairs.length > 0) unions.set(repairs.join(' '), repairs);
    for (let next = from; next < units.length; next++) add(next + 1, union([repairs, units[next] ?? []]));
  };
  add(0, []);
  return [...unions.values()].sort((a, b) => a.length - b.length || compare(a, b));
};

const compare = (a: Repairs, b: Repairs): number => {
  const at = a.findIndex((repair, index) => repair !== b[index]);
  return (a[at] ?? 0) - (b[at] ?? 0);
};

/**
 * Returns the fixes (repairs) that would make each person, membership or fact count, as one set for each.
 * Covers those that could affect the party's alternatives or those of its representing companies.
 */
const unitsOf = (standing: Standing, candidates: readonly Candidate[]): Repairs[] => {
  const groups = new Set<string>();
  const people = new Set<string>();
  const facts = new Set<string>();
  const rules = new Set(standing.rules.filter((rule) => rule.for !== undefined));
  for (const { rule } of candidates) rules.add(rule);
  for (const { rule, needs } of standing.restrictions.flatMap(({ ways }) => ways)) {
    if (rule) rules.add(rule);
    for (const fact of needs) facts.add(fact);
  }

  const index = indexGroups(standing.input);
  for (const rule of rules) {
    const { alternatives = [], unless = [] } = rule;
    for (const fact of unless) facts.add(fact);
    for (const { requires = [], mandatory = [], needs = [] } of alternatives) {
      for (const required of requires)
        for (const group of groupsFilling(index, rule, required, true)) groups.add(group);
      for (const person of mandatory) people.add(person);
      for (const fact of needs) facts.add(fact);
    }
  }
  const units: Repairs[] = [];
  for (const group of groups) {
    for (const membership of standing.groups.get(group) ?? []) {
      people.add(membership.person);
      units.push(repairsOfMembership(standing, membership) ?? []);
    }
  }
  for (const fact of facts) units.push([standing.facts.get(fact)?.repair ?? NO_REPAIR]);
  for (const person of people) units.push(repairsOf(standing.people.get(person)?.hindrances ?? []));
  const distinct = new Map(
    units.map((unit) => unit.filter((one) => one !== NO_REPAIR)).map((unit) => [unit.join(' '), unit]),
  );
  distinct.delete('');
  return [...distinct.values()];
};

const repairsOf = (hindrances: readonly Impediment<unknown>[]): number[] =>
  hindrances.map(({ repair }) => repair);

/**
 * Returns the fixes (repairs) that a membership and all those from which it was delegated need in order to
 * count, or undefined if one of them has not begun.
 */
const repairsOfMembership = (
  standing: Standing,
  { term, termRepair, source, hindrances, isGranted }: MembershipStanding,
): number[] | undefined => {
  if (term === 'not_begun' || !isGranted) return undefined;
  const own = [termRepair, ...repairsOf(hindrances)];
  if (!source) return own;
  const from = findMembership(standing, source.group, source.person);
  const above = from && repairsOfMembership(standing, from);
  return above && [...own, ...above];
};
