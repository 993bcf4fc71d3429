import { compareSets, countSets, firstSets } from './expand.ts';
import type { Counts } from './flow-network.ts';
import type { Vector } from './minimal-vectors.ts';
import { findMinimalVectors, toVector } from './minimal-vectors.ts';
import type { Classes } from './people.ts';
import { findAddition } from './search.ts';

export type ListRequest = {
  readonly classes: Classes;
  /**
   * Returns the same people with each one in a class of their own, for the person-by-person search. Built
   * lazily.
   */
  readonly apart: () => Classes;
  /**
   * People who count as signers from the start, such as those who have already signed. The listed sets are
   * whom to add to them.
   */
  readonly base: readonly number[];
  /** People who may be added as signers. */
  readonly candidates: readonly number[];
  /**
   * The cost of adding each person, in id order: 1, or the number of fixes that the person needs to become
   * eligible. Signer sets are ordered by their total cost (weight) first.
   */
  readonly weights: ArrayLike<number>;
  readonly limit: number;
  readonly steps: number;
  /**
   * People already known to form a coalition together with those included from the start (`base`). Used if
   * the search finds no such set.
   */
  readonly known?: Counts;
};

export type Listed = {
  readonly sets: number[][];
  /** Number of minimal signer sets, listed or not; a lower bound unless `totalExact`. */
  readonly total: number;
  readonly totalExact: boolean;
  /** Whether the listed signer sets are proven to be the first ones by weight and then by ids. */
  readonly orderExact: boolean;
};

/** Maximum number of count vectors (people per class) to find for one alternative, to bound memory. */
const MAX_VECTORS = 3000;

/**
 * Lists the first minimal sets of people that form a coalition together with those included from the start
 * (`base`), ordered by weight (size, or number of fixes needed) and then by ids. Searches over classes of
 * interchangeable people first. If that gives too many results, searches person by person, which finds the
 * first sets in order without enumerating the rest.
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
  // Interchangeable people cost the same to add to a signer set, so a class takes the weight of its first
  // person.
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
 * For each alternative, adds one set of people that satisfies it together with those included from the start
 * (`base`), so that a truncated list does not cover only a single alternative.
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
 * Returns any one signer set. Used if neither the search over classes of interchangeable people nor the
 * person-by-person search found one, so that an existing coalition is always shown.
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

/** Merges two lists of signer sets, ordered by weight and then by ids, without duplicates. */
const merge = (a: number[][], b: number[][], { weights, limit }: ListRequest): number[][] => {
  const weigh = (set: readonly number[]): number => set.reduce((sum, rank) => sum + (weights[rank] ?? 1), 0);
  const byKey = new Map([...a, ...b].map((set) => [set.join(' '), { set, weight: weigh(set) }]));
  return [...byKey.values()]
    .sort((x, y) => x.weight - y.weight || compareSets(x.set, y.set))
    .slice(0, limit)
    .map(({ set }) => set);
};
