/**
 * Splits a list into consecutive chunks that stay within the weight limit. A heavier item gets its own chunk.
 */
export function* chunkByWeight<T>(
  items: Iterable<T>,
  weigh: (item: T) => number,
  maxWeight: number,
): Generator<readonly T[]> {
  let portion: T[] = [];
  let weight = 0;
  for (const item of items) {
    const more = weigh(item);
    if (portion.length > 0 && weight + more > maxWeight) {
      yield portion;
      [portion, weight] = [[], 0];
    }
    portion.push(item);
    weight += more;
  }
  if (portion.length > 0) yield portion;
}
