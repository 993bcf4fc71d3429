import { describe, expect, it } from 'vitest';
import { compareSeeds, MIN_IN_700 } from '../../../test/quorum/compare.ts';

describe('42,000 random cases', () => {
  it.each(Array.from({ length: 60 }, (_, part) => 1_000_000 + part * 700))(
    'the quorum engine agrees with brute force on 700 random cases from seed %d',
    (from) => {
      const tally = compareSeeds(from, from + 700);
      for (const [what, least] of MIN_IN_700) expect(tally[what] ?? 0, what).toBeGreaterThanOrEqual(least);
    },
  );
});
