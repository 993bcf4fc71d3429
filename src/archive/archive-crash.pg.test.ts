import { describe, it } from 'vitest';
import { crashSeed } from '../../test/crash/archive-crash.ts';

describe('an archive run under crashes, failing calls and concurrent updates', () => {
  // archive.crash.test.ts runs a thousand seeds and real SIGKILLs.
  it('never loses or duplicates an order, and never deletes from DynamoDB an order that changed or has no archive receipt', () =>
    crashSeed(4));
});
