/**
 * Returns the number of property test runs: `long` in the crash suite (`npm run test:crash`), otherwise
 * `everyday`.
 */
export const times = (everyday: number, long: number): number =>
  process.env['LASTRO_TEST_SUITE'] === 'crash' ? long : everyday;
