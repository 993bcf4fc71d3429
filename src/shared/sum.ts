/** Adds numbers from first to last. */
export const sum = (numbers: Iterable<number>): number => {
  let total = 0;
  for (const number of numbers) total += number;
  return total;
};

/** Adds one figure of each item. */
export const sumOf = <Item>(items: readonly Item[], figure: (item: Item) => number): number =>
  sum(items.map(figure));
