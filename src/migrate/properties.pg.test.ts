import { expect, it } from 'vitest';
import { checkRandomSchema, checkRandomSequence } from '../../test/crash/migration-properties.ts';

// properties.crash.test.ts runs many more seeds.

it.each([1])('migrates and certifies random schema %i', async (seed) => {
  expect(await checkRandomSchema(seed)).toBe(true);
});

it.each([1])('never certifies unequal rows in random operation sequence %i', checkRandomSequence);
