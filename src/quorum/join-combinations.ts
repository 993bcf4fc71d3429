import type { QuorumOutput } from './contract.ts';

type Combinations = readonly (readonly string[])[];

/**
 * Returns the smallest sets of people that contain one combination of each list, as for several acts that one
 * signature each must cover. Every set is sufficient, even if a list was shortened. One list is returned unchanged.
 * @param max bounds the work. If more sets exist, `totalExact` is false.
 */
export const joinCombinations = (
  [first = [], ...others]: readonly Combinations[],
  max = 100,
): QuorumOutput['coalitions'] => {
  let minimal = first.map((set) => [...set]);
  let totalExact = true;

  for (const list of others) {
    const unions = minimal.flatMap((one) => list.map((other) => new Set([...one, ...other])));

    minimal = [];
    for (const union of unions.sort((one, other) => one.size - other.size)) {
      if (minimal.some((smaller) => smaller.every((id) => union.has(id)))) continue;
      if (minimal.length === max) {
        totalExact = false;
        break;
      }
      minimal.push([...union].sort());
    }
  }
  return { minimal, total: minimal.length, totalExact };
};
