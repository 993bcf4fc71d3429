// @module-tag slow
import { expect, it } from 'vitest';
import { runMutations } from './mutations.ts';

it('every parser survives mutated input without a crash, a hang or unbounded memory', async () => {
  expect(await runMutations(1, 200)).toBe('');
});
