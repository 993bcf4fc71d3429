import { expect, it } from 'vitest';
import { checkRandomNights } from '../../test/crash/migration-nights.ts';
import { checkRandomSchema, checkRandomSequence } from '../../test/crash/migration-properties.ts';
import { checkRandomUpdates } from '../../test/crash/migration-updates.ts';
import { measureFreeze } from '../../test/services/builders/cutover.ts';

const seeds = Array.from({ length: 40 }, (_, at) => at + 1);

it('either rejects a random schema in assess, or migrates and certifies it', async () => {
  let proven = 0;
  const failures: string[] = [];
  for (const seed of seeds)
    try {
      if (await checkRandomSchema(seed)) proven++;
    } catch (error) {
      failures.push(`seed ${seed}: ${error}`);
    }
  expect(failures).toEqual([]);
  process.stderr.write(`${proven} of ${seeds.length} schemas were proven, the others refused\n`);
  // Most schemas must migrate successfully, because an assessment that refused every schema would pass the
  // check above too.
  expect(proven).toBeGreaterThan(0.7 * seeds.length);
  expect(proven).toBeLessThan(seeds.length);
});

it.each(seeds)(
  'no command certifies source and target as equal while their rows differ, in a random sequence of commands and writes (seed %i)',
  checkRandomSequence,
);

it('a cutover reads as many rows during the freeze from a table of 1,000,000 rows as from a table of 100,000', async () => {
  const [small, large] = [await measureFreeze(100_000), await measureFreeze(1_000_000)];
  process.stderr.write(
    `rows that the source touched during the freeze: ${small} of 100,000, ${large} of 1,000,000\n`,
  );
  expect(large).toBe(small);
});

it('a cutover reads as many rows during the freeze from a table of 10,000 rows as from a table of 1,000, and fewer than 200', async () => {
  const [small, large] = [await measureFreeze(1_000), await measureFreeze(10_000)];
  expect(large).toBe(small);
  expect(small).toBeLessThan(200);
});

it.each(seeds.slice(0, 20))(
  "after changes to the source, updates of the plan, edited files, rollbacks and killed runs, the target equals a fresh migration's (seed %i)",
  checkRandomUpdates,
);

it.each(seeds)(
  'over several nights, whatever is certified equals a fresh target, and nothing of others is lost without --discard (seed %i)',
  async (seed) => {
    expect((await checkRandomNights(seed)).certified).toBeGreaterThanOrEqual(4);
  },
);
