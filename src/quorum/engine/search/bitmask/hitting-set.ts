import { countBits } from './bits.ts';

/**
 * Returns the size of a minimum hitting set of the given sets, or undefined if that takes more than `steps`
 * set visits. Uses iterative deepening, since the sizes are small in practice.
 */
export const smallestHittingSet = (sets: readonly number[], steps: number): number | undefined => {
  let left = steps;
  const canHit = (size: number, hit: number, kept: number): boolean => {
    let apart = 0;
    let packed = 0;
    let branch = 0;
    let fewest = 33;
    // An indexed loop: `for … of` over numbers is many times slower here, and this loop dominates a small
    // decision.
    for (let i = 0; i < sets.length; i++) {
      const set = sets[i] ?? 0;
      left -= 1;
      if ((set & hit) !== 0) continue;
      const free = set & ~kept;
      const choices = countBits(free);
      if (choices < fewest) {
        fewest = choices;
        branch = free;
      }
      // Signer sets with no person in common each need a different person in the hitting set, which gives a
      // lower bound on its size.
      if ((free & packed) === 0) {
        packed |= free;
        apart += 1;
        if (apart > size) return false;
      }
    }
    if (fewest === 33) return true;
    let rest = branch;
    let keep = kept;
    while (rest !== 0 && left > 0) {
      const bit = rest & -rest;
      rest &= ~bit;
      if (canHit(size - 1, hit | bit, keep)) return true;
      // Later branches exclude this person, since every hitting set that includes them has been tried.
      keep |= bit;
    }
    return false;
  };
  for (let size = 1; left > 0; size++) {
    if (canHit(size, 0, 0)) return size;
  }
  return undefined;
};
