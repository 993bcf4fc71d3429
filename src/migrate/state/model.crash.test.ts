import { expect, it } from 'vitest';
import { checkCutoverModel } from '../../../test/crash/cutover-model.ts';

it('the cutover invariants hold in 12 random command sequences by two installations on two targets', async ({
  annotate,
}) => {
  const totals = new Map<string, number>();
  for (let seed = 2; seed < 14; seed++)
    for (const [name, count] of Object.entries(await checkCutoverModel(seed, 40)))
      totals.set(name, (totals.get(name) ?? 0) + count);
  await annotate(JSON.stringify(Object.fromEntries(totals)));
  for (const [name, count] of totals) expect(count, name).toBeGreaterThan(2);
});
