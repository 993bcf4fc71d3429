import type { MaskAlternative } from './alternative.ts';
import { hasNoSpare, isPairFree } from './alternative.ts';
import { countBits, orderKey } from './bits.ts';

/**
 * Returns the sort keys of all minimal signer sets of an alternative, using a table with one flag per subset
 * of people. The work depends only on the number of subsets, not on how requirements overlap or in how many
 * ways people can be assigned to them.
 */
export const minimalSetsByTable = (alternative: MaskAlternative, pool: number, people: number): number[] => {
  const { mandatory, possible, distinct } = alternative;
  if (!possible || (mandatory & ~pool) !== 0 || !isPairFree(alternative, mandatory)) return [];
  return distinct ? distinctSets(alternative, pool, people) : cumulativeSets(alternative, pool, people);
};

/** Adds one required signer at a time, keeping each reachable set only once. */
const distinctSets = (alternative: MaskAlternative, pool: number, people: number): number[] => {
  const seen = new Uint8Array(2 ** people);
  let reached = [0];
  for (const slot of alternative.slots) {
    for (let place = 0; place < slot.need && reached.length > 0; place++) {
      const next: number[] = [];
      for (const set of reached) {
        let rest = slot.mask & pool & ~set;
        while (rest !== 0) {
          const bit = rest & -rest;
          rest &= ~bit;
          // Each iteration builds signer sets one person larger than the last, so the `seen` flags of earlier
          // iterations need no clearing.
          if (seen[set | bit] === 1) continue;
          seen[set | bit] = 1;
          next.push(set | bit);
        }
      }
      reached = next;
    }
  }
  const unions = reached.map((set) => set | alternative.mandatory);
  const smallest = unions.reduce((least, set) => Math.min(least, countBits(set)), people);
  return unions
    .filter((set) => countBits(set) === smallest && isPairFree(alternative, set))
    .map((set) => orderKey(alternative.span, smallest, set));
};

const cumulativeSets = (alternative: MaskAlternative, pool: number, people: number): number[] => {
  const keys: number[] = [];
  const all = 2 ** people;
  for (let set = 1; set < all; set++) {
    if ((set & ~pool) !== 0 || (alternative.mandatory & ~set) !== 0) continue;
    if (!alternative.slots.every((slot) => countBits(slot.mask & set) >= slot.need)) continue;
    if (hasNoSpare(alternative, set) && isPairFree(alternative, set)) {
      keys.push(orderKey(alternative.span, countBits(set), set));
    }
  }
  return keys;
};

/**
 * Returns the fewest people who include a member of every given signer set (the size of a minimum hitting
 * set), using a table with one flag per subset of people.
 */
export const smallestHittingSetByTable = (sets: readonly number[], people: number): number => {
  const all = 2 ** people;
  const holds = new Uint8Array(all);
  for (let i = 0; i < sets.length; i++) holds[sets[i] ?? 0] = 1;
  let maxPresent = 0;
  for (let present = 0; present < all; present++) {
    // The people in the mask `present` include one of the signer sets if they still do with some person
    // removed. Those smaller masks are already computed.
    for (let rest = present; rest !== 0 && holds[present] === 0; rest &= rest - 1) {
      holds[present] = holds[present & ~(rest & -rest)] ?? 0;
    }
    // If the people present include no complete signer set, then every signer set has an absent member: the
    // absent people are a hitting set.
    if (holds[present] === 0) maxPresent = Math.max(maxPresent, countBits(present));
  }
  return people - maxPresent;
};
