import { expect, it } from 'vitest';
import { targets } from './mutation-targets.ts';
import { runMutations } from './mutations.ts';

it.each(Object.keys(targets))(
  'the %s parser handles thousands of randomly mutated inputs without a crash, a hang or running out of memory',
  async (name) => {
    expect(await runMutations(2026, name.startsWith('xlsx') ? 5_000 : 30_000, name)).toBe('');
  },
);
