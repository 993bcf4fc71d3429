import { expect, it } from 'vitest';
import { targets } from './mutation-targets.ts';
import { runMutations } from './mutations.ts';

it.each(Object.keys(targets))('the %s parser survives a long run of mutated input', async (name) => {
  expect(await runMutations(2026, name.startsWith('xlsx') ? 5_000 : 30_000, name)).toBe('');
});
