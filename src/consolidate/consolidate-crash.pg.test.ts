// @module-tag slow
import { describe, expect, it } from 'vitest';
import { crashSeed } from '../../test/crash/consolidate-crash.ts';

describe('consolidation crash recovery', () => {
  // The scenario generated from this random seed has few files, and crashes before the second commit and
  // between two later ones. consolidate.crash.test.ts runs 200 seeds and real SIGKILLs.
  it('consolidation with crashes yields the same tables as without, leaves no orphan files after cleanup, and sends each Kafka message once', async () => {
    const { calm, stormy, feedback } = await crashSeed(20);
    expect(stormy).toEqual(calm);
    expect(feedback.sent.toSorted()).toEqual(feedback.owed.toSorted());
  });
});
