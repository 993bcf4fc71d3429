import { describe, expect, it } from 'vitest';
import { compareSeeds, MIN_IN_700 } from '../../../test/quorum/compare.ts';

// Each case is decided by both engines and by brute force. The long run is in random-cases.crash.test.ts.
describe('random cases', () => {
  it('the quorum engine agrees with brute force on 175 random cases', () => {
    const tally = compareSeeds(0, 175);
    for (const [what, least] of MIN_IN_700)
      expect(tally[what] ?? 0, what).toBeGreaterThanOrEqual(Math.round(least / 4));
  });
});
