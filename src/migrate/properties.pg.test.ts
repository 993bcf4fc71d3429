// @module-tag slow

import { expect, it } from 'vitest';
import { checkRandomNights } from '../../test/crash/migration-nights.ts';
import { checkRandomSchema, checkRandomSequence } from '../../test/crash/migration-properties.ts';
import { checkRandomUpdates } from '../../test/crash/migration-updates.ts';

// Runs one random seed per property; properties.crash.test.ts runs many more.

it.each([1])(
  'migrates a randomly generated SQL Server schema, and certifies that source and target are equal (seed %i)',
  async (seed) => {
    expect(await checkRandomSchema(seed)).toBe(true);
  },
);

it.each([1])(
  'no command certifies source and target as equal while their rows differ, in a random sequence of commands and writes (seed %i)',
  checkRandomSequence,
);

it.each([1])(
  "after changes to the source, updates of the plan, edited files, rollbacks and killed runs, the target equals a fresh migration's (seed %i)",
  checkRandomUpdates,
);

it.each([1])(
  'over several nights, whatever is certified equals a fresh target, and nothing of others is lost without --discard (seed %i)',
  async (seed) => {
    expect((await checkRandomNights(seed)).certified).toBeGreaterThanOrEqual(4);
  },
);
