/** Whether this is the long suite, `npm run test:crash`. */
export const isCrashSuite = process.env['LASTRO_TEST_SUITE'] === 'crash';

/** Returns the number of property test runs: `long` in the crash suite, otherwise `everyday`. */
export const times = (everyday: number, long: number): number => (isCrashSuite ? long : everyday);

/** Returns the number of property test runs: `everyday` normally, and 20 times as many in the crash suite. */
export const runs = (everyday: number): number => times(everyday, everyday * 20);
