import { compareSets, countSets, firstSets } from './expand.ts';
import type { Counts } from './flow-network.ts';
import type { Vector } from './minimal-vectors.ts';
import { findMinimalVectors, toVector } from './minimal-vectors.ts';
import type { Classes } from './people.ts';
import { findAddition } from './search.ts';

export type ListRequest = {
  readonly classes: Classes;
  /** Returns classes with one person each, built lazily. */
  readonly apart: () => Classes;
  /** People who are always included, at no cost. */
  readonly base: readonly number[];
  /** People to choose from. */
  readonly candidates: readonly number[];
  /** Each person's contribution to the weight of a set, by rank. Sets are ordered by weight first. */
  readonly weights: ArrayLike<number>;
  readonly limit: number;
  readonly steps: number;
  /** People already known to complete `base` to a coalition, used if the search finds none. */
  readonly known?: Counts;
};

export type Listed = {
  readonly sets: number[][];
  /** Number of sets; a lower bound unless `totalExact`. */
  readonly total: number;
  readonly totalExact: boolean;
  /** Whether `sets` are proven to be the first in order. */
  readonly orderExact: boolean;
};

/** Maximum number of count vectors (people per class) to find for one alternative, to bound memory. */
const MAX_VECTORS = 3000;

/**
 * Lists the first minimal sets of people that complete `base` to a coalition, ordered by weight and then by
 * ids. Searches over classes of interchangeable people first. If that gives too many results, searches person
 * by person, which finds the first sets in order without enumerating the rest.
 */
export const listFirst = (request: ListRequest): Listed => {
  const { classes, base, candidates, limit } = request;
  const byClass = findMinimalVectors({
    classes,
    base: classes.count(base),
    candidates: classes.count(candidates),
    steps: { left: request.steps },
    most: MAX_VECTORS,
  });
  const isCandidate = new Set(candidates);
  const members = classes.members.map((ranks) => ranks.filter((rank) => isCandidate.has(rank)));
  // All people of a class have the same weight.
  const weights = classes.members.map(([rank = 0]) => request.weights[rank] ?? 1);
  if (byClass.complete) {
    const total = countSets(byClass.vectors, members);
    return {
      sets: firstSets(byClass.vectors, members, weights, limit),
      total: Math.min(total, Number.MAX_SAFE_INTEGER),
      totalExact: total <= Number.MAX_SAFE_INTEGER,
      orderExact: true,
    };
  }
  const personal = listByPerson(request);
  if (personal.orderExact && personal.sets.length === limit) {
    const total = Math.min(countSets(byClass.vectors, members), Number.MAX_SAFE_INTEGER);
    return { sets: personal.sets, total: Math.max(total, limit), totalExact: false, orderExact: true };
  }
  const vectors = withOthers(byClass.vectors, request);
  const sets = merge(personal.sets, firstSets(vectors, members, weights, limit), request);
  const total = Math.min(countSets(vectors, members), Number.MAX_SAFE_INTEGER);
  if (sets.length === 0) sets.push(...anySet(request, members, weights));
  return { sets, total: Math.max(total, sets.length), totalExact: false, orderExact: personal.orderExact };
};

/** One alternative may use 1/SHARES of the step budget. */
const SHARES = 8;

/**
 * For each alternative, adds one set of people that completes `base`, so that a truncated list does not cover
 * only a single alternative.
 */
const withOthers = (
  vectors: readonly Vector[],
  { classes, base, candidates, steps }: ListRequest,
): readonly Vector[] => {
  const byKey = new Map(vectors.map((vector) => [vector.join(' '), vector]));
  const [there, open] = [classes.count(base), classes.count(candidates)];
  let left = steps;
  for (const alternative of classes.alternatives) {
    if (left <= 0) break;
    const share = { left: Math.ceil(steps / SHARES) };
    left -= share.left;
    const found = findAddition(classes, there, open, share, [alternative]);
    // If the step budget ran out, the set that was found may not be minimal, so it is skipped.
    if (!found || share.left <= 0) continue;
    left += share.left;
    const vector = toVector(found);
    byKey.set(vector.join(' '), vector);
  }
  return [...byKey.values()];
};

/**
 * Returns one set if the searches by class and by person both produced none, so that an existing coalition is
 * always shown.
 */
const anySet = (
  { classes, base, candidates, steps, known }: ListRequest,
  members: readonly (readonly number[])[],
  weights: readonly number[],
): number[][] => {
  const one = known ?? findAddition(classes, classes.count(base), classes.count(candidates), { left: steps });
  return one ? firstSets([toVector(one)], members, weights, 1) : [];
};

const listByPerson = (request: ListRequest): { sets: number[][]; orderExact: boolean } => {
  const { base, candidates, limit, weights } = request;
  const apart = request.apart();
  const { vectors, complete, hasFirst } = findMinimalVectors({
    classes: apart,
    base: apart.count(base),
    candidates: apart.count(candidates),
    steps: { left: request.steps },
    most: limit,
  });
  const ownWeights = apart.members.map(([rank = 0]) => weights[rank] ?? 1);
  const isUniform = candidates.every((rank) => weights[rank] === weights[candidates[0] ?? 0]);
  return {
    sets: firstSets(vectors, apart.members, ownWeights, limit),
    orderExact: complete || (hasFirst && isUniform),
  };
};

/** Merges two lists of sets in order, without duplicates. */
const merge = (a: number[][], b: number[][], { weights, limit }: ListRequest): number[][] => {
  const weigh = (set: readonly number[]): number => set.reduce((sum, rank) => sum + (weights[rank] ?? 1), 0);
  const byKey = new Map([...a, ...b].map((set) => [set.join(' '), { set, weight: weigh(set) }]));
  return [...byKey.values()]
    .sort((x, y) => x.weight - y.weight || compareSets(x.set, y.set))
    .slice(0, limit)
    .map(({ set }) => set);
};
