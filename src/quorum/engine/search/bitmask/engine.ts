import type { Alternative } from '../../rules.ts';
import type { AlternativeFindings, Findings, Problem } from '../findings.ts';
import { MAX_OPTIONS } from '../findings.ts';
import type { MaskAlternative } from './alternative.ts';
import { fills, maskOf, minimalSets, toMasks } from './alternative.ts';
import { countBits, MASK_PEOPLE, maskOfKey, minimalMasks, orderKey, sortUnique } from './bits.ts';
import { smallestHittingSet } from './hitting-set.ts';
import { minimalSetsByTable, smallestHittingSetByTable } from './table.ts';

/**
 * Decides by enumerating every minimal coalition as a bitmask. The result is exact in every field, or
 * undefined if there are too many coalitions or people. It always succeeds for up to `TABLE_PEOPLE` people,
 * whatever the rules.
 */
export const decideByMasks = (problem: Problem): Findings | undefined => {
  const { people } = problem;
  const listed = listByMasks(people, problem.alternatives, problem.eligible);
  if (!listed) return undefined;
  const { alternatives, eligible, within } = listed;
  const { coalitions } = within;
  const none = coalitions.length === 0;
  const hitting = none
    ? 0
    : (smallestHittingSet(coalitions, HITTING_STEPS) ??
      (people <= HITTING_PEOPLE ? smallestHittingSetByTable(coalitions, people) : undefined));
  if (hitting === undefined) return undefined;
  const repaired = none ? repair(problem, alternatives, eligible) : { byUncertain: true, nearest: [] };
  if (!repaired) return undefined;

  let everywhere = none ? 0 : -1;
  for (const coalition of coalitions) everywhere &= coalition;
  return {
    byEligible: none ? 'no' : 'yes',
    byEligibleAndUncertain: repaired.byUncertain ? 'yes' : 'no',
    alternatives: alternatives.map((alternative, index) =>
      examine(alternative, eligible, within.satisfied[index] ?? false),
    ),
    coalitions: showCoalitions(problem, coalitions),
    indispensable: ranksOf(everywhere, people),
    toleratedAbsences: none ? null : hitting - 1,
    signed: problem.signed && complete(coalitions, maskOf(people, problem.signed) & eligible, people),
    nearest: repaired.nearest,
    inexact: [],
  };
};

/** Returns only the minimal coalitions, as bitmasks, or undefined if the case is too large for bitmasks. */
export const listCoalitions = (
  people: number,
  alternatives: readonly Alternative[],
  eligible: readonly number[],
): readonly number[] | undefined => listByMasks(people, alternatives, eligible)?.within.coalitions;

/** Returns the ids of the people in a mask. `ids` is indexed by rank. */
export const namesOf = (mask: number, ids: readonly string[]): string[] => {
  const names: string[] = [];
  for (let rest = mask; rest !== 0; ) {
    const bit = 31 - Math.clz32(rest);
    names.push(ids[ids.length - 1 - bit] ?? '');
    rest &= ~(1 << bit);
  }
  return names;
};

type Listed = {
  readonly alternatives: readonly MaskAlternative[];
  readonly eligible: number;
  readonly within: Within;
};

const listByMasks = (
  people: number,
  alternatives: readonly Alternative[],
  eligible: readonly number[],
): Listed | undefined => {
  if (people > MASK_PEOPLE) return undefined;
  const masks = alternatives.map((alternative) => toMasks(people, alternative));
  const pool = maskOf(people, eligible);
  const within = coalitionsWithin(masks, pool, people);
  return within && { alternatives: masks, eligible: pool, within };
};

const showCoalitions = (
  { people, limit }: Problem,
  coalitions: readonly number[],
): Findings['coalitions'] => {
  const minimal: number[][] = [];
  const shown = Math.min(limit, coalitions.length);
  for (let i = 0; i < shown; i++) minimal.push(ranksOf(coalitions[i] ?? 0, people));
  return { total: coalitions.length, totalExact: true, minimal };
};

/**
 * Up to this many people, a table of all subsets is always used, so the engine handles any number of rules.
 */
const TABLE_PEOPLE = 12;

/**
 * Maximum number of assignments of people to enumerate for one alternative, and of signer sets over all
 * alternatives. Larger cases use a table of all subsets, or the bounded search.
 */
const MAX_ASSIGNMENTS = 4000;

/**
 * With more than `TABLE_PEOPLE` people, a table of all subsets is still used within two limits: on the
 * subsets examined over all alternatives, and on the signer sets found.
 */
const MAX_SUBSETS = 2 ** 20;
const MAX_SETS_BY_TABLE = 16_000;

/**
 * Maximum number of signer sets that the search for the fewest absences that break the quorum (a minimum
 * hitting set) visits, before it falls back to a table of all subsets.
 */
const HITTING_STEPS = 2_000_000;

/**
 * Maximum number of people for which a table of all subsets is used to find the fewest absent signers that
 * break the quorum (a minimum hitting set).
 */
const HITTING_PEOPLE = 16;

type Within = { readonly coalitions: readonly number[]; readonly satisfied: readonly boolean[] };

/**
 * Returns every minimal coalition within `pool`, sorted by size and then by ids, and which alternatives are
 * satisfied.
 */
const coalitionsWithin = (
  alternatives: readonly MaskAlternative[],
  pool: number,
  people: number,
): Within | undefined => {
  const satisfied: boolean[] = [];
  let keys: number[] = [];
  const hasTable = people <= TABLE_PEOPLE || alternatives.length * 2 ** people <= MAX_SUBSETS;
  const maxSets = hasTable ? MAX_SETS_BY_TABLE : MAX_ASSIGNMENTS;
  let enough = MAX_ASSIGNMENTS;
  for (const alternative of alternatives) {
    const found =
      minimalSets(alternative, pool, MAX_ASSIGNMENTS) ??
      (hasTable ? minimalSetsByTable(alternative, pool, people) : undefined);
    if (!found) return undefined;
    satisfied.push(found.length > 0);
    if (keys.length === 0) keys = found;
    else for (let i = 0; i < found.length; i++) keys.push(found[i] ?? 0);
    // Removes duplicates periodically, so that many alternatives over few people do not accumulate many sets.
    if (keys.length > Math.min(enough, maxSets)) {
      sortUnique(keys);
      enough = Math.max(MAX_ASSIGNMENTS, 2 * keys.length);
    }
    if (people > TABLE_PEOPLE && keys.length > maxSets) return undefined;
  }
  sortUnique(keys);
  return {
    coalitions:
      alternatives.length === 1
        ? keys.map((key) => maskOfKey(2 ** people, key))
        : minimalMasks(2 ** people, keys, keys.length),
    satisfied,
  };
};

const examine = (alternative: MaskAlternative, eligible: number, satisfied: boolean): AlternativeFindings => {
  const filled = satisfied || fills(alternative, eligible);
  const hasMandatory = (alternative.mandatory & ~eligible) === 0;
  return { satisfied, satisfiedButForPairs: filled && hasMandatory && alternative.possible, filled };
};

const ranksOf = (mask: number, people: number): number[] => {
  const ranks: number[] = [];
  // The highest bit stands for the first person in id order (the smallest rank).
  for (let rest = mask; rest !== 0; ) {
    const bit = 31 - Math.clz32(rest);
    ranks.push(people - 1 - bit);
    rest &= ~(1 << bit);
  }
  return ranks;
};

/**
 * Returns whether the signers contain a coalition and, if not, the smallest sets of people that would
 * complete one.
 */
const complete = (
  coalitions: readonly number[],
  signers: number,
  people: number,
): { sufficient: boolean; completions: number[][] } => {
  if (coalitions.some((coalition) => (coalition & ~signers) === 0))
    return { sufficient: true, completions: [] };
  const span = 2 ** people;
  const keys = coalitions.map((coalition) => {
    const open = coalition & ~signers;
    return orderKey(span, countBits(open), open);
  });
  sortUnique(keys);
  return {
    sufficient: false,
    completions: minimalMasks(span, keys, MAX_OPTIONS).map((set) => ranksOf(set, people)),
  };
};

/**
 * Finds the fewest fixes (repairs) that would create a coalition if the eligible people form none: lists the
 * coalitions as if everyone were eligible, then removes the already eligible people from each.
 */
const repair = (
  problem: Problem,
  alternatives: readonly MaskAlternative[],
  eligible: number,
): { byUncertain: boolean; nearest: Findings['nearest'] } | undefined => {
  const { people, repairs } = problem;
  const within = coalitionsWithin(alternatives, 2 ** people - 1, people);
  if (!within) return undefined;
  const usable = eligible | maskOf(people, problem.uncertain);
  const weigh = (set: number): number =>
    ranksOf(set, people).reduce((sum, rank) => sum + (repairs[rank] ?? 0), 0);
  const span = 2 ** people;
  const keys = within.coalitions.map((coalition) => {
    const open = coalition & ~eligible;
    return orderKey(span, weigh(open), open);
  });
  sortUnique(keys);
  return {
    byUncertain: within.coalitions.some((coalition) => (coalition & ~usable) === 0),
    nearest: minimalMasks(span, keys, MAX_OPTIONS).map((open) => ({
      people: ranksOf(open, people),
      // For each set of people to make eligible, shows the first coalition, by size and then ids, that could
      // then sign.
      coalition: ranksOf(within.coalitions.find((set) => (set & ~(eligible | open)) === 0) ?? 0, people),
    })),
  };
};
