/** Runs before each file of `npm test`, so that its result depends neither on chance nor on the time of day. */
import fc from 'fast-check';
import { afterEach, vi } from 'vitest';
import { avoidMidnight } from './midnight.ts';

// The seed of property tests that do not name their own.
fc.configureGlobal({ seed: Number(process.env['LASTRO_TEST_SEED'] ?? 1) });

// Test files share a process, so a failed test's fake clock would otherwise stop time for all that follow.
afterEach(() => {
  vi.useRealTimers();
});

await avoidMidnight();
