// @module-tag slow
import { describe, expect, it } from 'vitest';
import { random } from '../../test/crash/dying.ts';
import { changeSource, openCrashFixture, rowsOfBoth, runAndDie } from '../../test/crash/migration.ts';
import { readJournal } from './state/journal.ts';

describe.each([{ isTracked: false }, { isTracked: true }])(
  "a migration's copy survives being killed, with SQL Server change tracking on or off (on: $isTracked)",
  (tracking) => {
    it('leaves the target equal to the source when the copy is killed and the source changes between runs', async () => {
      const fixture = await openCrashFixture({ ...tracking, rows: 1_000 });
      const chance = random(tracking.isTracked ? 1 : 2);
      try {
        for (const dieAt of [3, 7]) {
          expect(await runAndDie(fixture, dieAt)).toBe(true);
          await changeSource(fixture, chance);
        }
        expect(await runAndDie(fixture, Number.POSITIVE_INFINITY)).toBe(false);
        const [source, target] = await rowsOfBoth(fixture);
        expect(target).toEqual(source);
      } finally {
        await fixture.close();
      }
    });
  },
);

it("splits a table's last key range once new rows make it too large, even if the copy is killed meanwhile", async () => {
  const fixture = await openCrashFixture({ isTracked: true, rows: 10 });
  try {
    await runAndDie(fixture, Number.POSITIVE_INFINITY);
    for (const [first, dieAt] of [
      [100, Number.POSITIVE_INFINITY],
      [5_000, 7],
    ] as const) {
      await fixture.server.pool.query(
        "INSERT INTO dbo.cota SELECT 'G3', n, n, n || repeat('x', 50) FROM generate_series($1::int, $1 + 1200) n",
        [first],
      );
      if (await runAndDie(fixture, dieAt)) await runAndDie(fixture, Number.POSITIVE_INFINITY);
      const [source, target] = await rowsOfBoth(fixture);
      expect(target).toEqual(source);
      const { ranges = [] } = (await readJournal(fixture.target.pool, 'vendas')).get('dbo.Cota') ?? {};
      expect(Math.max(...ranges.map(({ bytes }) => bytes))).toBeLessThan(2 * fixture.deps.rangeBytes);
    }
  } finally {
    await fixture.close();
  }
});
