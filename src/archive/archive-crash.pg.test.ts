import { describe, it } from 'vitest';
import { crashSeed } from '../../test/crash/archive-crash.ts';

describe('killed at any named point, with failing calls and orders that change meanwhile', () => {
  // archive.crash.test.ts runs a thousand seeds and real SIGKILLs.
  it('is never in neither place, never twice, never without a receipt, never when changed', () =>
    crashSeed(4));
});
