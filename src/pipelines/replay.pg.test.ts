import { describe, it } from 'vitest';
import { replaysAgree } from '../../test/crash/pipeline-replay.ts';

describe('recorded inputs in order, twice, shuffled and with overlaps give the same silver and gold', () => {
  // pipelines.crash.test.ts runs 40 cases of each.
  it('windows', () => replaysAgree({ full: false, numRuns: 1, maxReadings: 2 }), 300_000);
  it(
    'full snapshots with deletions',
    () => replaysAgree({ full: true, numRuns: 1, maxReadings: 2 }),
    300_000,
  );
});
