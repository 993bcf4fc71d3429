/** Runs before each test file to make it repeatable: fixes the random seed, and avoids running across midnight. */
import fc from 'fast-check';
import { avoidMidnight } from './midnight.ts';

// The seed of property tests that do not name their own.
fc.configureGlobal({ seed: Number(process.env['LASTRO_TEST_SEED'] ?? 1) });

await avoidMidnight();
