import { expect, it } from 'vitest';
import { checkCutoverModel } from '../../../test/crash/cutover-model.ts';

it('12 random command sequences by two installations on two target databases lose no application write, and switch only when rows are equal', async ({
  annotate,
}) => {
  const totals = new Map<string, number>();
  for (let seed = 2; seed < 14; seed++)
    for (const [name, count] of Object.entries(await checkCutoverModel(seed, 40)))
      totals.set(name, (totals.get(name) ?? 0) + count);
  await annotate(JSON.stringify(Object.fromEntries(totals)));
  for (const [name, count] of totals) expect(count, name).toBeGreaterThan(2);
});
