import { existsSync } from 'node:fs';
import { resolve } from 'node:path';

/** A file or folder of public test data. `skip` is the reason why it cannot be read, or false if it can. */
export type TestData = { readonly path: string; readonly skip: string | false };

/**
 * Locates public test data, which is kept outside the repository in the folder that `LASTRO_TEST_DATA` names.
 *
 * ```ts
 * const suite = testData('json/JSONTestSuite');
 * it('reads the suite', ({ skip }) => {
 *   if (suite.skip) skip(suite.skip);
 *   readdirSync(suite.path);
 * });
 * ```
 */
export const testData = (relativePath: string): TestData => {
  const folder = process.env.LASTRO_TEST_DATA;
  if (!folder) return { path: '', skip: `set LASTRO_TEST_DATA to a folder that contains ${relativePath}` };
  const path = resolve(folder, relativePath);
  return { path, skip: existsSync(path) ? false : `LASTRO_TEST_DATA does not contain ${relativePath}` };
};
