import { expect, it } from 'vitest';
import { checkCutoverModel } from '../../../test/crash/cutover-model.ts';

it('the cutover invariants hold in a random command sequence by two installations on two targets', async () => {
  expect((await checkCutoverModel(1, 20)).switches).toBeGreaterThan(1);
});
