import { NOBODY } from '../../prepare.ts';
import type { Alternative } from '../../rules.ts';
import { choose } from '../interchangeable/expand.ts';
import { countBits, orderKey } from './bits.ts';

/** An alternative with its sets of people as bitmasks; see `orderKey` for the bit order. */
export type MaskAlternative = {
  /** 2 to the power of the number of people. */
  readonly span: number;
  readonly slots: readonly Slot[];
  readonly distinct: boolean;
  /** Whether the requirements (slots) have no person in common, so that counting each separately is exact. */
  readonly disjoint: boolean;
  readonly mandatory: number;
  readonly pairs: readonly number[];
  readonly possible: boolean;
};

/** A requirement for `need` people out of `mask`. An excluded requester is already removed from the mask. */
export type Slot = { readonly mask: number; readonly need: number };

/** Returns the bit of the person with this rank (position in id order), in a mask of `people` bits. */
const bitOf = (people: number, rank: number): number => 1 << (people - 1 - rank);

/** Converts a list of people, given by rank (position in id order), to a bitmask. */
export const maskOf = (people: number, ranks: readonly number[]): number => {
  let mask = 0;
  for (const rank of ranks) mask |= 1 << (people - 1 - rank);
  return mask;
};

/**
 * Converts an alternative to bitmasks. Requirements over the same people are merged: with distinct counting
 * their minimums add up, and with cumulative counting the larger one applies.
 */
export const toMasks = (people: number, alternative: Alternative): MaskAlternative => {
  const { requires, distinct, mandatory, notTogether, excluded } = alternative;
  const without = excluded === NOBODY ? -1 : ~bitOf(people, excluded);
  const slots: { mask: number; need: number }[] = [];
  let union = 0;
  let disjoint = true;
  for (const { members, need } of requires) {
    const mask = maskOf(people, members) & without;
    let same: { mask: number; need: number } | undefined;
    for (let i = 0; i < slots.length && !same; i++) if (slots[i]?.mask === mask) same = slots[i];
    if (same) same.need = distinct ? same.need + need : Math.max(same.need, need);
    else {
      if ((union & mask) !== 0) disjoint = false;
      union |= mask;
      slots.push({ mask, need });
    }
  }
  const required = maskOf(people, mandatory);
  // An excluded requester cannot be in a coalition, so the alternative is impossible if that requester is
  // also mandatory.
  const possible = alternative.possible && (required & without) === required;
  const pairs: number[] = [];
  for (let i = 0; i < notTogether.length; i += 2) {
    pairs.push(bitOf(people, notTogether[i] ?? 0) | bitOf(people, notTogether[i + 1] ?? 0));
  }
  return { span: 2 ** people, slots, distinct, disjoint, mandatory: required, pairs, possible };
};

/**
 * Whether the people in the mask fill every requirement, ignoring mandatory people and `notTogether` pairs.
 */
export const fills = (alternative: MaskAlternative, mask: number): boolean => {
  for (const slot of alternative.slots) if (countBits(slot.mask & mask) < slot.need) return false;
  if (!alternative.distinct || alternative.disjoint) return true;
  return matches(alternative.slots, mask);
};

/** Whether no pair that may not sign together is inside the mask. */
export const isPairFree = (alternative: MaskAlternative, mask: number): boolean => {
  for (const pair of alternative.pairs) if ((pair & mask) === pair) return false;
  return true;
};

/**
 * Whether every signature that the requirements (slots) need can be assigned to a different person, by
 * bipartite matching with augmenting paths.
 */
const matches = (slots: readonly Slot[], mask: number): boolean => {
  const held = new Int32Array(slots.length);
  let free = mask;
  let tried = 0;
  const take = (slotIndex: number): boolean => {
    const slot = slots[slotIndex] ?? { mask: 0, need: 0 };
    const spare = slot.mask & free;
    if (spare !== 0) {
      const bit = spare & -spare;
      free &= ~bit;
      held[slotIndex] = (held[slotIndex] ?? 0) | bit;
      return true;
    }
    for (let other = 0; other < slots.length; other++) {
      if (other === slotIndex) continue;
      let movable = slot.mask & (held[other] ?? 0) & ~tried;
      while (movable !== 0) {
        const bit = movable & -movable;
        tried |= bit;
        if (take(other)) {
          held[other] = (held[other] ?? 0) & ~bit;
          held[slotIndex] = (held[slotIndex] ?? 0) | bit;
          return true;
        }
        // The recursive call may have tried to reassign more people to other requirements; skip those too.
        movable &= ~tried;
      }
    }
    return false;
  };
  for (let index = 0; index < slots.length; index++) {
    for (let place = 0; place < (slots[index]?.need ?? 0); place++) {
      tried = 0;
      if (!take(index)) return false;
    }
  }
  return true;
};

/**
 * Returns the sort keys of all inclusion-minimal sets of people in `pool` that satisfy the alternative,
 * possibly with duplicates. Returns undefined if there are more than `maxWays` ways to assign people to its
 * requirements.
 */
export const minimalSets = (
  alternative: MaskAlternative,
  pool: number,
  maxWays: number,
): number[] | undefined => {
  const { slots, mandatory, possible } = alternative;
  if (!possible || (mandatory & ~pool) !== 0 || !isPairFree(alternative, mandatory)) return [];
  let ways = 1;
  for (const { mask, need } of slots) {
    ways *= choose(countBits(mask & pool), need);
    if (ways > maxWays) return undefined;
  }
  if (ways === 0) return [];
  return alternative.distinct ? distinctSets(alternative, pool) : cumulativeSets(alternative, pool);
};

/**
 * Enumerates the minimal signer sets of an alternative with distinct counting (each person fills one
 * requirement). They all have the same size: each is the mandatory people plus a basis of the transversal
 * matroid contracted by those people. So, of the unions of an assignment with the mandatory people, exactly
 * the smallest are minimal.
 */
const distinctSets = (alternative: MaskAlternative, pool: number): number[] => {
  const { span, slots, mandatory, disjoint } = alternative;
  // The minimal size is computed before sets with a `notTogether` pair are dropped, because a larger set that
  // remains would still not be minimal.
  const size = mandatory === 0 || disjoint ? sizeByCounts(alternative) : smallestUnion(alternative, pool);
  const keys: number[] = [];
  fillDistinct(slots, pool, (used) => {
    const mask = used | mandatory;
    if (mandatory !== 0 && countBits(mask) !== size) return;
    if (isPairFree(alternative, mask)) keys.push(orderKey(span, size, mask));
  });
  return keys;
};

const MASK_BITS = 32;

/**
 * Returns the size of a minimal signer set, assuming that no mandatory person is in two requirements (slots).
 */
const sizeByCounts = ({ slots, mandatory }: MaskAlternative): number => {
  let size = countBits(mandatory);
  for (const { mask, need } of slots) size += Math.max(0, need - countBits(mask & mandatory));
  return size;
};

const smallestUnion = ({ slots, mandatory }: MaskAlternative, pool: number): number => {
  let smallest = MASK_BITS;
  fillDistinct(slots, pool, (used) => {
    smallest = Math.min(smallest, countBits(used | mandatory));
  });
  return smallest;
};

/**
 * Returns the bit of the person with the smallest id. Choosing it first generates sets in nearly sorted
 * order.
 */
const highestBit = (mask: number): number => 1 << (31 - Math.clz32(mask));

/** Calls `then` with each set of people that fills all requirements (slots), once per assignment. */
const fillDistinct = (slots: readonly Slot[], pool: number, then: (used: number) => void): void => {
  /**
   * Chooses `open` more people from `rest` for one requirement (slot), then continues with the next
   * requirement.
   */
  const fill = (index: number, open: number, rest: number, used: number): void => {
    if (open === 0) {
      const next = slots[index + 1];
      if (next) fill(index + 1, next.need, next.mask & pool & ~used, used);
      else then(used);
      return;
    }
    let left = rest;
    while (left !== 0) {
      const bit = highestBit(left);
      left &= ~bit;
      fill(index, open - 1, left, used | bit);
    }
  };
  fill(-1, 0, 0, 0);
};

/**
 * Enumerates the minimal signer sets of an alternative with cumulative counting (a person may fill several
 * requirements). Each requirement adds only the people that it still lacks after the earlier ones, and
 * non-minimal results are dropped.
 */
const cumulativeSets = (alternative: MaskAlternative, pool: number): number[] => {
  const { span, slots, mandatory } = alternative;
  const keys: number[] = [];
  const fill = (index: number, open: number, rest: number, used: number): void => {
    if (open <= 0) {
      const next = slots[index + 1];
      if (next) {
        const stillOpen = next.need - countBits(next.mask & used);
        fill(index + 1, stillOpen, next.mask & pool & ~used, used);
      } else if (isPairFree(alternative, used) && hasNoSpare(alternative, used)) {
        keys.push(orderKey(span, countBits(used), used));
      }
      return;
    }
    let left = rest;
    while (left !== 0) {
      const bit = highestBit(left);
      left &= ~bit;
      fill(index, open - 1, left, used | bit);
    }
  };
  fill(-1, 0, 0, mandatory);
  return keys;
};

/**
 * Whether a signer set is minimal: each person is either mandatory or counts towards a requirement that is
 * met with nobody to spare.
 */
export const hasNoSpare = ({ slots, mandatory }: MaskAlternative, mask: number): boolean => {
  let needed = mandatory;
  for (const slot of slots) if (countBits(slot.mask & mask) === slot.need) needed |= slot.mask;
  return (mask & ~needed) === 0;
};
