// @module-tag slow
import { expect, it } from 'vitest';
import { checkCutoverModel } from '../../../test/crash/cutover-model.ts';

it('random migration commands by two installations on two target databases lose no application write, and switch only when rows are equal', async () => {
  expect((await checkCutoverModel(1, 20)).switches).toBeGreaterThan(1);
});
