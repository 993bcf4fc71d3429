// @module-tag slow
import { describe, expect, it } from 'vitest';
import { stateAfterCrashes, stateWithoutCrashes } from '../../test/crash/pipeline-crash.ts';

describe('pipeline crash recovery', () => {
  // pipelines.crash.test.ts has the longer version of this test, with 200 seeds and real SIGKILLs.
  it('produces the same tables, windows and watermark after crashes as an uninterrupted run', async () => {
    const calm = await stateWithoutCrashes();
    expect(calm['silver']).toHaveLength(8);
    expect(calm['history']).toHaveLength(2);
    expect(calm['quarantine']).toHaveLength(1);
    expect(await stateAfterCrashes(1)).toEqual(calm);
  }, 300_000);
});
