import { describe, expect, it } from 'vitest';
import { crashSeed } from '../../test/crash/consolidate-crash.ts';

describe('consolidation crash recovery', () => {
  // This seed has few files, and crashes before the second commit and between two later ones.
  // consolidate.crash.test.ts runs 200 seeds and real SIGKILLs.
  it('consolidation produces the same tables after crashes, with no orphan files after cleanup and each feedback message sent once', async () => {
    const { calm, stormy, feedback } = await crashSeed(20);
    expect(stormy).toEqual(calm);
    expect(feedback.sent.toSorted()).toEqual(feedback.owed.toSorted());
  });
});
