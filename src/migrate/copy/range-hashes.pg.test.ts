import { afterAll, beforeAll, expect, it } from 'vitest';
import { type CrashFixture, openCrashFixture, runAndDie } from '../../../test/crash/migration.ts';
import { readJournal, type StagedRange } from '../state/journal.ts';
import { differingInTarget } from './range-hashes.ts';

let fixture: CrashFixture;
let ranges: readonly StagedRange[];

const differing = async (): Promise<number[]> => {
  const table = fixture.request.plan.tables.find(({ source }) => source === 'dbo.Cota');
  return table ? differingInTarget(fixture.target.pool, table, ranges) : [];
};

beforeAll(async () => {
  fixture = await openCrashFixture();
  await runAndDie(fixture, Number.POSITIVE_INFINITY);
  ranges = (await readJournal(fixture.target.pool, 'vendas')).get('dbo.Cota')?.ranges ?? [];
});

afterAll(() => fixture.close());

it('hashes of key ranges find exactly the ranges in which a target row was changed or deleted after the copy', async () => {
  expect(ranges.length).toBeGreaterThan(3);
  expect(await differing()).toEqual([]);
  // Changes a value in the first row and deletes the last row.
  await fixture.target.pool.query(`
    UPDATE vendas.cota SET credito = credito + 0.0001 WHERE (grupo, numero) = (SELECT grupo, numero FROM vendas.cota ORDER BY 1, 2 LIMIT 1);
    DELETE FROM vendas.cota WHERE (grupo, numero) = (SELECT grupo, numero FROM vendas.cota ORDER BY 1 DESC, 2 DESC LIMIT 1)`);
  expect(await differing()).toEqual([0, ranges.length - 1]);
});
