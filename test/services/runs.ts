/** Returns the number of property test runs: `everyday` normally, and 20 times as many in the crash suite. */
export const runs = (everyday: number): number =>
  process.env['LASTRO_TEST_SUITE'] === 'crash' ? everyday * 20 : everyday;
