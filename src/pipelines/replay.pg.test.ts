// @module-tag slow
// @module-tag extended
import { describe, it } from 'vitest';
import { replaysAgree } from '../../test/crash/pipeline-replay.ts';

describe('input order independence', () => {
  // input-order.crash.test.ts runs these two property tests with 40 cases each.
  it(
    'produces the same silver and gold from ordered, repeated, shuffled and overlapping windows',
    () => replaysAgree({ full: false, numRuns: 1, maxReadings: 2 }),
    300_000,
  );
  it(
    'produces the same silver and gold from ordered, repeated and shuffled full snapshots with deletions',
    () => replaysAgree({ full: true, numRuns: 1, maxReadings: 2 }),
    300_000,
  );
});
