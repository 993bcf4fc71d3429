import type { Counts, Steps } from './flow-network.ts';
import { fewestToBreak } from './flow-network.ts';
import type { ClassAlternative, Classes } from './people.ts';
import { noCounts } from './people.ts';
import { findAddition, findInAlternative, findSatisfying } from './search.ts';

/**
 * Returns the minimum number of people in `counts` whose absence leaves no coalition, which is one more than
 * the tolerated absences. If the step budget runs out, `proven` is false and `fewest` is a lower bound.
 *
 * Uses iterative deepening from a lower bound. To break a coalition and all its equivalents, some class of
 * interchangeable people must be left with fewer members than the coalition takes from it; removing fewer
 * would change nothing.
 */
export const fewestAbsences = (
  classes: Classes,
  counts: Counts,
  steps: Steps,
): { fewest: number; proven: boolean } => {
  const floor = noCounts(counts.length);
  const bound = lowerBound(classes, counts, steps);
  if (bound.isExact) return { fewest: bound.fewest, proven: true };
  let fewest = Math.max(1, bound.fewest);
  while (steps.left > 0) {
    const broken = canBreak(classes, counts, floor, fewest, steps);
    if (broken === true && steps.left > 0) return { fewest, proven: true };
    if (broken === 'unknown' || steps.left <= 0) break;
    fewest += 1;
  }
  return { fewest, proven: false };
};

/**
 * Whether the absence of `maxAbsent` people can break every coalition, while each class of interchangeable
 * people keeps at least its count in `floor`.
 */
const canBreak = (
  classes: Classes,
  counts: Counts,
  floor: Counts,
  maxAbsent: number,
  steps: Steps,
): boolean | 'unknown' => {
  const found = findSatisfying(classes, counts, steps);
  if (typeof found === 'string') return found === 'none' ? true : 'unknown';
  if (maxAbsent <= 0 || lowerBound(classes, counts, steps).fewest > maxAbsent) return false;
  const coalition = findAddition(classes, noCounts(counts.length), found, steps) ?? found;
  const kept = floor.slice();
  for (let own = 0; own < coalition.length; own++) {
    const taken = coalition[own] ?? 0;
    if (taken === 0 || taken <= (kept[own] ?? 0)) continue;
    const gone = (counts[own] ?? 0) - taken + 1;
    if (gone <= maxAbsent) {
      if (steps.left <= 0) return 'unknown';
      const without = counts.slice();
      without[own] = taken - 1;
      const broken = canBreak(classes, without, kept, maxAbsent - gone, steps);
      if (broken !== false) return broken;
    }
    // Every way to leave this class with fewer people than the coalition needs (`taken`) has been tried, so
    // later branches keep at least that many.
    kept[own] = taken;
  }
  return false;
};

/**
 * Search steps beyond the budget that may be spent on a lower bound for the number of signers whose
 * absence would break the quorum. That bound is exact for most rules and more valuable than the search that
 * follows, but without a limit it would take minutes for hundreds of rules over hundreds of groups.
 */
const OVERDRAFT = 200_000_000;

/**
 * Returns a lower bound on how many signers must be absent for no alternative to be satisfied. Alternatives
 * with no people in common need separate absences, so their bounds add up. For an alternative without
 * `notTogether` pairs, the exact number follows from the requirements with the fewest spare people.
 */
const lowerBound = (classes: Classes, counts: Counts, steps: Steps): { fewest: number; isExact: boolean } => {
  const bounds: { fewest: number; alternative: ClassAlternative }[] = [];
  let isExact = true;
  for (const alternative of classes.alternatives) {
    const fewest = steps.left < -OVERDRAFT ? 'unknown' : fewestFor(classes, alternative, counts, steps);
    if (fewest === 'unknown') isExact = false;
    else if (fewest > 0) bounds.push({ fewest, alternative });
  }
  bounds.sort((a, b) => b.fewest - a.fewest || a.alternative.index - b.alternative.index);
  const touched = new Uint8Array(counts.length);
  let fewest = 0;
  for (const { fewest: own, alternative } of bounds) {
    const people = [...alternative.network.classes, ...alternative.mandatory].filter(
      (one) => (counts[one] ?? 0) > 0,
    );
    steps.left -= people.length;
    const isApart = people.every((one) => touched[one] !== 1);
    // The lower bound on absences is exact if no person is in two alternatives, and each alternative has
    // either a mandatory person or no `notTogether` pairs.
    if (!isApart || (alternative.conflicts && alternative.mandatory.length === 0)) isExact = false;
    if (!isApart) continue;
    for (const one of people) touched[one] = 1;
    fewest += own;
  }
  return { fewest, isExact };
};

/**
 * Returns a lower bound on the absences that break one alternative: 0 if it is already unsatisfied, 1 if it
 * has a mandatory person.
 */
const fewestFor = (
  classes: Classes,
  alternative: ClassAlternative,
  counts: Counts,
  steps: Steps,
): number | 'unknown' => {
  const found = findInAlternative(classes, alternative, counts, steps);
  if (found === 'none') return 0;
  if (found === 'unknown') return found;
  if (alternative.mandatory.length > 0 || alternative.conflicts) return 1;
  return fewestToBreak(alternative.network, counts, steps, OVERDRAFT) ?? 'unknown';
};
