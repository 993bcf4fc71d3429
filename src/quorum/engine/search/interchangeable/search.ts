import type { Counts, Steps } from './flow-network.ts';
import { canFill, filledBy } from './flow-network.ts';
import type { ClassAlternative, Classes } from './people.ts';
import { noCounts } from './people.ts';

/**
 * A search result: a signer set that satisfies an alternative, as a count per class of interchangeable
 * people; 'none' if there is provably none; or 'unknown' if the step budget ran out.
 */
export type Found = Counts | 'none' | 'unknown';

/**
 * Searches the available people (`counts`) for a signer set that satisfies any alternative. Only alternatives
 * with `notTogether` pairs can give 'unknown'. Each alternative gets a share of the step budget, so that a
 * hard one cannot starve an easy one.
 */
export const findSatisfying = (classes: Classes, counts: Counts, steps: Steps): Found => {
  let isOpen = false;
  let untried = classes.alternatives.length;
  for (const alternative of classes.alternatives) {
    const share = { left: Math.ceil(steps.left / untried) };
    untried -= 1;
    const before = share.left;
    const found = findInAlternative(classes, alternative, counts, share);
    steps.left -= before - share.left;
    if (found === 'unknown') isOpen = true;
    else if (found !== 'none') return found;
  }
  return isOpen ? 'unknown' : 'none';
};

/**
 * Searches the available people (`counts`, per class of interchangeable people) for a signer set that
 * satisfies the given alternative.
 */
export const findInAlternative = (
  classes: Classes,
  alternative: ClassAlternative,
  counts: Counts,
  steps: Steps,
): Found => {
  const { mandatory, conflicts, network } = alternative;
  for (const own of mandatory) if ((counts[own] ?? 0) < (classes.everyone[own] ?? 0)) return 'none';
  if (!conflicts) return canFill(network, counts, steps) ? takenFrom(classes, alternative, counts) : 'none';
  if (!canFill(network, counts, steps)) return 'none';
  const open = counts.slice();
  for (const own of mandatory) dropConflicting(alternative, own, open);
  return searchPairFree(classes, alternative, open, steps);
};

/** Removes from `counts` everyone who may not sign together with the people of class `own`. */
const dropConflicting = ({ conflicts }: ClassAlternative, own: number, counts: Counts): void => {
  for (const other of conflicts?.[own] ?? []) counts[other] = 0;
};

/**
 * Searches by branch and bound for a signer set with no two people who may not sign together. It picks a set
 * that may still have such a pair, and branches on one class of people in that pair: either keep the class
 * and drop those barred with it, or drop the class. Each branch must still fill all requirements with at most
 * one class from each clique of mutually barred classes.
 */
const searchPairFree = (
  classes: Classes,
  alternative: ClassAlternative,
  counts: Counts,
  steps: Steps,
): Found => {
  const stack: Counts[] = [counts];
  for (let open = stack.pop(); open; open = stack.pop()) {
    if (steps.left <= 0) return 'unknown';
    if (!canFill(alternative.network, open, steps)) continue;
    const taken = takenFrom(classes, alternative, open);
    const clash = worstClash(alternative, taken, open, steps);
    steps.left -= open.length;
    if (clash === undefined) return taken;
    const without = open.slice();
    without[clash] = 0;
    dropConflicting(alternative, clash, open);
    // The branch that keeps this class of people is explored first, because it eliminates more of the pairs
    // who may not sign together.
    stack.push(without, open);
  }
  return 'none';
};

/**
 * Among the picked classes of people that may not sign together with another picked class, returns the one
 * barred with the most classes still available. Returns undefined if all picked people may sign together.
 */
const worstClash = (
  { conflicts }: ClassAlternative,
  taken: Counts,
  open: Counts,
  steps: Steps,
): number | undefined => {
  let worst: number | undefined;
  let maxDegree = 0;
  for (let own = 0; own < taken.length; own++) {
    if (taken[own] === 0) continue;
    const others = conflicts?.[own] ?? [];
    steps.left -= others.length;
    const clashes = (taken[own] ?? 0) > (open[own] ?? 0) || others.some((other) => (taken[other] ?? 0) > 0);
    if (!clashes) continue;
    let degree = 0;
    for (const other of others) if ((open[other] ?? 0) > 0) degree += 1;
    if (degree > maxDegree) {
      maxDegree = degree;
      worst = own;
    }
  }
  return worst;
};

/**
 * Picks enough people from `counts` to fill every requirement, which must be possible: those assigned by the
 * last computed flow, or else the first people of each requirement.
 */
const takenFrom = (classes: Classes, alternative: ClassAlternative, counts: Counts): Counts => {
  const { network, mandatory } = alternative;
  const taken =
    network.distinct && !network.disjoint
      ? filledBy(network, counts.length)
      : takenBySlot(alternative, counts);
  for (const own of mandatory) taken[own] = classes.everyone[own] ?? 0;
  return taken;
};

const takenBySlot = ({ network, conflicts }: ClassAlternative, counts: Counts): Counts => {
  const { need, start, edgeClass } = network;
  const taken = noCounts(counts.length);
  const barred = new Uint8Array(counts.length);
  const sums = new Int32Array(need.length);
  for (let slot = 0; slot < need.length; slot++) {
    const [from, to] = [start[slot] ?? 0, start[slot + 1] ?? 0];
    for (let edge = from; edge < to; edge++)
      sums[slot] = (sums[slot] ?? 0) + (taken[edgeClass[edge] ?? 0] ?? 0);
    // Prefers people who may sign together with everyone already picked, and uses others only if those are
    // too few.
    for (const anyone of [false, true]) {
      for (let edge = from; edge < to && (sums[slot] ?? 0) < (need[slot] ?? 0); edge++) {
        const own = edgeClass[edge] ?? 0;
        if (!anyone && barred[own] === 1) continue;
        const more = Math.min((counts[own] ?? 0) - (taken[own] ?? 0), (need[slot] ?? 0) - (sums[slot] ?? 0));
        if (more <= 0) continue;
        taken[own] = (taken[own] ?? 0) + more;
        sums[slot] = (sums[slot] ?? 0) + more;
        for (const other of conflicts?.[own] ?? []) barred[other] = 1;
      }
    }
  }
  return taken;
};

/**
 * Finds people from `candidates` who, added to those already included (`base`), satisfy one of the
 * alternatives, or returns undefined. The added set is minimal over all alternatives unless the step budget
 * ran out.
 */
export const findAddition = (
  classes: Classes,
  base: Counts,
  candidates: Counts,
  steps: Steps,
  alternatives: readonly ClassAlternative[] = classes.alternatives,
): Counts | undefined => {
  const reduce = (addition: Counts, find: (counts: Counts) => Found): Counts | undefined => {
    const found = find(addCounts(base, addition));
    if (typeof found === 'string') return undefined;
    // People of one class are interchangeable, so those already included (`base`) are used first, and only
    // the rest must be added.
    return found.map((count, own) => Math.max(0, count - (base[own] ?? 0)));
  };
  // Minimises the signer set against one alternative first, which is much cheaper than checking all
  // alternatives against a large set.
  for (const alternative of alternatives) {
    const within = (counts: Counts): Found => findInAlternative(classes, alternative, counts, steps);
    const found = reduce(candidates, within);
    if (!found) continue;
    const own = shrink(found, (less) => reduce(less, within));
    return shrink(own, (less) =>
      steps.left > 0 ? reduce(less, (counts) => findSatisfying(classes, counts, steps)) : undefined,
    );
  }
  return undefined;
};

/**
 * Shrinks a signer set one person at a time, starting with the last class of people, as long as the rest
 * still satisfies an alternative.
 */
const shrink = (addition: Counts, reduce: (less: Counts) => Counts | undefined): Counts => {
  let current = addition;
  for (let own = current.length - 1; own >= 0; own--) {
    while ((current[own] ?? 0) > 0) {
      const less = current.slice();
      less[own] = (less[own] ?? 0) - 1;
      const smaller = reduce(less);
      if (!smaller) break;
      current = smaller;
    }
  }
  return current;
};

/** Joins two sets of people, by adding their counts for each class of interchangeable people. */
const addCounts = (a: Counts, b: Counts): Counts => a.map((count, own) => count + (b[own] ?? 0));
