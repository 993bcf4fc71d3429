import { describe, expect, test } from 'vitest';
import { referenceSets, scoreSplits } from '../../../test/models/reference-sets.ts';
import { testData } from '../../../test/services/runner/test-data.ts';
import { openDuckDb } from '../../platform/duckdb/session.ts';
import { sum } from '../../shared/sum.ts';

describe.each(referenceSets)('$name', (set) => {
  const data = testData(`credit/${set.file}`);
  const aucsOf = async (algorithm, skip) => {
    skip(data.skip !== false, `${data.skip}; it is at ${set.from}`);
    const session = await openDuckDb({ threads: 1 });
    try {
      return (await scoreSplits(session, set, data.path, algorithm)).splits.map(({ auc }) => auc);
    } finally {
      await session.close();
    }
  };

  test('scorecard algorithm 1 reproduces its recorded AUC, within 0.002, on each train/test split of a reference data set', async ({
    skip,
  }) => {
    for (const [split, found] of (await aucsOf(1, skip)).entries())
      expect(Math.abs(found - set.aucs[split]), `split ${split}: ${found}`).toBeLessThan(0.002);
  });

  test("algorithm 3's mean AUC is no lower than algorithm 2's, and within 0.01 of optbinning's", async ({
    skip,
  }) => {
    const [before, aucs] = [await aucsOf(2, skip), await aucsOf(3, skip)];
    expect(sum(aucs)).toBeGreaterThanOrEqual(sum(before));
    expect(sum(aucs) / aucs.length).toBeGreaterThan(set.optbinning - 0.01);
  });
});
