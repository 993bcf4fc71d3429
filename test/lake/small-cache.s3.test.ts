// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { extensionCheck } from '../../src/entry/doctor/extension-check.ts';
import { parseConfig } from '../../src/platform/config.ts';
import {
  expectLoadsToWork,
  expectRewritesToWork,
  openSmallCacheSite,
  type SmallCacheSite,
} from './small-cache.ts';

let t: SmallCacheSite;
beforeAll(async () => {
  t = await openSmallCacheSite();
});
afterAll(() => t.close());

describe('a table larger than the cache, without the extension', () => {
  it('a query is refused before any download, with both sizes and the remedies', async () => {
    const before = t.traffic.requests;

    expect(await t.site.attempt('sql', 'SELECT sum(n) FROM banco.mov')).toMatchObject({
      exitCode: 1,
      error: expect.stringMatching(/\([56]\.\d MB\).*\(1\.0 MB\).*extension install.*LAKE_CACHE.*cluster/),
    });
    expect(t.traffic.requests).toBe(before);
  });

  it('a transform fails, and the others are still built', async () => {
    await t.file('transforms/gold/a.sql', 'SELECT avg(n) AS n FROM banco.mov');
    await t.file(
      'transforms/gold/b.sql',
      "SELECT count(*) AS n FROM banco.mov WHERE dia = DATE '2001-01-02'",
    );
    const outcome = await t.site.attempt('transform', 'run');

    expect(outcome.exitCode).toBe(1);
    expect(JSON.stringify(outcome)).toContain('LAKE_CACHE');
    expect(await t.values('gold.b')).toEqual([120]);
  });

  it('doctor names the command, but not for a local lake', async () => {
    const finding = await extensionCheck(parseConfig(t.site.env))['extension']?.();

    expect(finding).toMatchObject({
      status: 'warn',
      advice: expect.stringContaining('lastro extension install'),
    });
    expect(extensionCheck(parseConfig({}))).toEqual({});
  });

  it('loads, rollbacks and deletions work, and search the table once', { tags: ['long'] }, () =>
    expectLoadsToWork(t, 1.1),
  );

  it('erasure, compaction, holds, deletion and retention work', { tags: ['long'] }, () =>
    expectRewritesToWork(t),
  );
});
