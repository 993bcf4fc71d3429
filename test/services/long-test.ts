import { type TestFunction, test } from 'vitest';
import { isCrashSuite } from './times.ts';

/**
 * Declares a test that runs only in the crash suite, for a long variation of a scenario that `npm test`
 * covers. A `*.crash.test.ts` file must import the test's file, and no other test may depend on its effects.
 */
export const longTest = (title: string, run: TestFunction, timeoutMs?: number): void => {
  if (isCrashSuite) test(title, run, timeoutMs);
};
