// @module-tag slow
import { describe, it } from 'vitest';
import { crashSeed } from '../../test/crash/archive-crash.ts';

describe('an archive run under crashes, failing calls and concurrent updates', () => {
  // This test runs the crash scenario of one random seed. archive.crash.test.ts runs a thousand seeds and
  // real SIGKILLs.
  it('an archive run never loses or duplicates an order, nor deletes from DynamoDB one that changed or has no archive receipt', () =>
    crashSeed(4));
});
