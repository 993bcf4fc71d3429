import type { Vector } from './minimal-vectors.ts';

/** A set of people as a sorted list of their ranks (positions in id order). */
export type RankSet = readonly number[];

/**
 * Compares sets of people lexicographically by id, which is the quorum contract's order for sets of equal
 * size or weight.
 */
export const compareSets = (a: RankSet, b: RankSet): number => {
  const both = Math.min(a.length, b.length);
  for (let i = 0; i < both; i++) {
    const difference = (a[i] ?? 0) - (b[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
};

/**
 * Expands vectors of counts per class of interchangeable people into the first `limit` sets of people,
 * ordered by weight and then lexicographically. `members` holds the people of each class, and `weights` the
 * weight of one person of each class.
 */
export const firstSets = (
  vectors: readonly Vector[],
  members: readonly RankSet[],
  weights: ArrayLike<number>,
  limit: number,
): number[][] => {
  const starts = vectors
    .map((vector) => ({ vector, weight: weigh(vector, weights), first: firstSet(vector, members) }))
    .sort((a, b) => a.weight - b.weight || compareSets(a.first, b.first))
    // Each vector of counts stands for one or more signer sets. The vectors are sorted by their first set, so
    // the first `limit` sets all come from the first `limit` vectors.
    .slice(0, limit);
  const sets: number[][] = [];
  for (let at = 0; at < starts.length && sets.length < limit; ) {
    const weight = starts[at]?.weight;
    let best: number[][] = [];
    const wanted = limit - sets.length;
    for (; starts[at]?.weight === weight; at++) {
      const start = starts[at];
      if (!start) break;
      const last = best.length < wanted ? undefined : best[wanted - 1];
      if (last && compareSets(start.first, last) > 0) continue;
      best = best.concat(setsOf(start.vector, members, wanted, last));
      best.sort(compareSets);
      best.length = Math.min(best.length, wanted);
    }
    sets.push(...best);
  }
  return sets;
};

/**
 * Counts the signer sets that these vectors of counts per class of people stand for. Returns infinity above
 * 2^53 − 1.
 */
export const countSets = (vectors: readonly Vector[], members: readonly RankSet[]): number => {
  let total = 0;
  for (const vector of vectors) {
    let ways = 1;
    for (let i = 0; i < vector.length; i += 2) {
      ways *= choose(members[vector[i] ?? 0]?.length ?? 0, vector[i + 1] ?? 0);
      if (ways > Number.MAX_SAFE_INTEGER) return Number.POSITIVE_INFINITY;
    }
    total += ways;
    if (total > Number.MAX_SAFE_INTEGER) return Number.POSITIVE_INFINITY;
  }
  return total;
};

const weigh = (vector: Vector, weights: ArrayLike<number>): number => {
  let sum = 0;
  for (let i = 0; i < vector.length; i += 2) sum += (weights[vector[i] ?? 0] ?? 0) * (vector[i + 1] ?? 0);
  return sum;
};

const firstSet = (vector: Vector, members: readonly RankSet[]): number[] => {
  const set: number[] = [];
  for (let i = 0; i < vector.length; i += 2) {
    set.push(...(members[vector[i] ?? 0]?.slice(0, vector[i + 1]) ?? []));
  }
  return set.sort((a, b) => a - b);
};

/**
 * Returns, in id order, the signer sets that one vector of counts per class of people stands for. Stops after
 * `limit` sets, or at the first set that sorts after `last`.
 */
const setsOf = (
  vector: Vector,
  members: readonly RankSet[],
  limit: number,
  last: RankSet | undefined,
): number[][] => {
  const open = new Map<number, number>();
  const spare = new Map<number, number>();
  const people: { rank: number; own: number }[] = [];
  let size = 0;
  for (let i = 0; i < vector.length; i += 2) {
    const [own, count] = [vector[i] ?? 0, vector[i + 1] ?? 0];
    const ranks = members[own] ?? [];
    open.set(own, count);
    spare.set(own, ranks.length - count);
    size += count;
    for (const rank of ranks) people.push({ rank, own });
  }
  people.sort((a, b) => a.rank - b.rank);
  const sets: number[][] = [];
  const chosen: number[] = [];
  const choosePerson = (at: number): boolean => {
    if (chosen.length === size) {
      if (last && compareSets(chosen, last) > 0) return false;
      sets.push([...chosen]);
      return sets.length < limit;
    }
    const person = people[at];
    if (!person) return true;
    const { rank, own } = person;
    const wanted = open.get(own) ?? 0;
    if (wanted > 0) {
      open.set(own, wanted - 1);
      chosen.push(rank);
      const goOn = choosePerson(at + 1);
      chosen.pop();
      open.set(own, wanted);
      if (!goOn) return false;
    }
    const left = spare.get(own) ?? 0;
    if (wanted > 0 && left === 0) return true;
    spare.set(own, left - 1);
    const goOn = choosePerson(at + 1);
    spare.set(own, left);
    return goOn;
  };
  choosePerson(0);
  return sets;
};

/** Binomial coefficient; infinity when it is more than 2^53 − 1. */
export const choose = (from: number, count: number): number => {
  if (count > from) return 0;
  const steps = Math.min(count, from - count);
  let ways = 1;
  for (let i = 1; i <= steps; i++) {
    const product = ways * (from - i + 1);
    // The quotient may be a safe integer even if the intermediate product is not, so this falls back to
    // bigint.
    if (product > Number.MAX_SAFE_INTEGER) return chooseOfMany(from, steps);
    ways = product / i;
  }
  return ways;
};

const chooseOfMany = (from: number, count: number): number => {
  let ways = 1n;
  for (let i = 1; i <= count; i++) {
    ways = (ways * BigInt(from - i + 1)) / BigInt(i);
    if (ways > MAX_SAFE) return Number.POSITIVE_INFINITY;
  }
  return Number(ways);
};

const MAX_SAFE = BigInt(Number.MAX_SAFE_INTEGER);
