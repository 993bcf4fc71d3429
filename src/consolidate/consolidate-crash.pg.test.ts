import { describe, expect, it } from 'vitest';
import { crashSeed } from '../../test/crash/consolidate-crash.ts';

describe('killed at any named point and run again', () => {
  // This seed has few files, and crashes before the second commit and between two later ones.
  // consolidate.crash.test.ts runs 200 seeds and real SIGKILLs.
  it('gives the same tables, no orphan after cleaning, and each feedback once', async () => {
    const { calm, stormy, feedback } = await crashSeed(20);
    expect(stormy).toEqual(calm);
    expect(feedback.sent.toSorted()).toEqual(feedback.owed.toSorted());
  });
});
