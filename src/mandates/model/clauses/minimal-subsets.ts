/** The search tries up to 2ⁿ subsets. */
const maxItems = 8;

/**
 * Returns the minimal subsets that pass a test which their supersets also pass, or undefined if there are too many items
 * to search.
 */
export const minimalSubsets = <Item>(
  items: readonly Item[],
  passes: (subset: readonly Item[]) => boolean,
): Item[][] | undefined => {
  if (passes([])) return [[]];
  if (items.length === 0 || !passes(items)) return [];
  if (items.length > maxItems) return undefined;

  // In counting order, every set comes after its subsets.
  const found: Item[][] = [];
  for (let mask = 1; mask < 2 ** items.length; mask++) {
    const subset = items.filter((_, index) => mask & (1 << index));
    const isSuperset = found.some((smaller) => smaller.every((item) => subset.includes(item)));
    if (!isSuperset && passes(subset)) found.push(subset);
  }
  return found;
};
