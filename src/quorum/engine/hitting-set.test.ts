import { expect, it } from 'vitest';
import { newRandom } from '../../../test/quorum/random.ts';
import { smallestHittingSetByTable } from './bitmask/table.ts';
import { smallestHittingSet } from './hitting-set.ts';

it('the search and the subset table find the same size for the smallest hitting set', () => {
  const random = newRandom(1);
  for (let round = 0; round < 500; round++) {
    const people = 1 + random.below(10);
    const sets = Array.from({ length: 1 + random.below(20) }, () => 1 + random.below(2 ** people - 1));
    expect(smallestHittingSet(sets, Number.POSITIVE_INFINITY)).toBe(smallestHittingSetByTable(sets, people));
  }
});

it('returns undefined once the search exhausts its step budget', () => {
  const sets = Array.from({ length: 2 ** 12 }, (_, mask) => mask).filter(
    (mask) => mask.toString(2).length > 6,
  );
  expect(smallestHittingSet(sets, 10)).toBeUndefined();
});
