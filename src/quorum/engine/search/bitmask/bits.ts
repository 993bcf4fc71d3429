/** How many bits of a 32-bit mask are set. */
export const countBits = (mask: number): number => {
  let rest = mask - ((mask >>> 1) & 0x55555555);
  rest = (rest & 0x33333333) + ((rest >>> 2) & 0x33333333);
  return (((rest + (rest >>> 4)) & 0x0f0f0f0f) * 0x01010101) >>> 24;
};

/**
 * Returns an integer sort key that orders sets of people by `weight`, then by ids. In a mask the smaller id
 * has the higher bit, so the set that comes first lexicographically has the larger mask. `span` is 2 to the
 * power of the number of people, so keys are small integers if there are few people.
 */
export const orderKey = (span: number, weight: number, mask: number): number =>
  weight * span + (span - 1 - mask);

/**
 * Recovers the bitmask of a set of people from the low bits of its sort key. `&` extracts them correctly even
 * from a number above 2^32.
 */
export const maskOfKey = (span: number, key: number): number => span - 1 - (key & (span - 1));

/** Maximum number of people in a bitmask; higher bits could make it negative. */
export const MASK_PEOPLE = 30;

/** Sorts the numeric sort keys of signer sets and drops repeats, in place. */
export const sortUnique = (keys: number[]): void => {
  keys.sort((a, b) => a - b);
  let end = 0;
  for (let i = 0; i < keys.length; i++) {
    const key = keys[i] ?? 0;
    if (end === 0 || keys[end - 1] !== key) keys[end++] = key;
  }
  keys.length = end;
};

/**
 * Given the sort keys of sets of people in ascending order, so that a subset always precedes its supersets,
 * returns the bitmasks of at most `limit` sets that contain no other set.
 */
export const minimalMasks = (span: number, keys: readonly number[], limit: number): number[] => {
  const minimal: number[] = [];
  for (let i = 0; i < keys.length && minimal.length < limit; i++) {
    const mask = maskOfKey(span, keys[i] ?? 0);
    if (!containsAny(mask, minimal)) minimal.push(mask);
  }
  return minimal;
};

/** Whether the people in `mask` include all members of one of the sets. */
const containsAny = (mask: number, sets: readonly number[]): boolean => {
  for (let i = 0; i < sets.length; i++) {
    const set = sets[i] ?? 0;
    if ((set & mask) === set) return true;
  }
  return false;
};
