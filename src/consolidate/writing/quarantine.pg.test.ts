// @module-tag slow
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { listQuarantine } from '../../../test/consolidate/quarantine.ts';
import {
  type ConsolidateFixture,
  eachTestConsolidates,
  eventsTable as table,
} from '../../../test/services/builders/consolidate.ts';
import type { TestDatabase } from '../../../test/services/servers/postgres.ts';
import { acquireLease, LeaseHeldError } from '../../platform/ledger/leases.ts';
import { consolidate } from '../consolidate.ts';
import { replayQuarantine } from '../replay.ts';
import { rollbackRun } from '../rollback.ts';
import { leaseName } from '../runs.ts';
import { showQuarantined } from './quarantine.ts';

let database: TestDatabase;
let fixture: ConsolidateFixture;

eachTestConsolidates((made) => {
  ({ database, fixture } = made);
});

const deep = (levels: number): string => '['.repeat(levels) + ']'.repeat(levels);

const withDepth = (maxDepth: number) => ({
  ...fixture.deps.limits,
  read: { ...fixture.deps.limits.read, maxDepth },
});

describe('quarantine', () => {
  it('filters and shows quarantine entries, replays a corrected entry, and quarantines it again when the replay is rolled back', async () => {
    await fixture.put('t+0+0000000007.json', '{"a":1}\n{"a":\n{"a":3}');
    await fixture.put('dup.json', '{"a":1,"a":2}');
    const first = await fixture.run();
    const all = await listQuarantine(fixture.deps, table);
    expect(
      all.map(({ reason, objectKey, position, faultAt, runId: run }) => [
        reason,
        objectKey,
        position,
        faultAt,
        run,
      ]),
    ).toEqual([
      ['duplicate_key', 'dup.json', 0, 7, first.runId],
      ['truncated', 't+0+0000000007.json', 1, 13, first.runId],
    ]);
    expect(await listQuarantine(fixture.deps, table, { reason: 'truncated', run: first.runId })).toHaveLength(
      1,
    );
    expect(await listQuarantine(fixture.deps, table, { key: 'nothing' })).toEqual([]);
    const piece = await showQuarantined(fixture.deps, table, all[1]?.id ?? '');
    expect(piece?.raw.toString()).toBe('{"a":');
    expect(await showQuarantined(fixture.deps, table, "q_'x")).toBeUndefined();

    const filter = { id: all[0]?.id ?? '' };
    const still = await replayQuarantine(fixture.deps, { table, filter, replacement: Buffer.from('{"a":1') });
    expect(still).toMatchObject({ rows: 0, stillBad: [{ reason: 'truncated' }] });
    const { runId } = await replayQuarantine(fixture.deps, {
      table,
      filter,
      replacement: Buffer.from('{"b":1}\n'),
    });
    expect((await fixture.rows()).map((row) => row.document).sort()).toEqual([
      '{"a":1}',
      '{"a":3}',
      '{"b":1}',
    ]);
    expect(await listQuarantine(fixture.deps, table)).toHaveLength(1);
    await expect(rollbackRun(fixture.deps, { runId: first.runId })).rejects.toThrow(
      `${runId} replayed records that ${first.runId} quarantined: roll back the replay first`,
    );
    await rollbackRun(fixture.deps, { runId: runId ?? '' });
    expect(await fixture.rows()).toHaveLength(2);
    expect(await listQuarantine(fixture.deps, table)).toHaveLength(2);
  });

  it('a file that is read whole closes the entry of its cut document, until that run is rolled back', async () => {
    const whole = '{"a":1}\n{"a":2}\n';
    const openKeys = async () =>
      (await listQuarantine(fixture.deps, table)).map(({ objectKey }) => objectKey);
    await fixture.put('grown.ndjson', whole.slice(0, -3));
    await fixture.put('other.json', '{"b":');
    await fixture.put('packed.ndjson.gz', gzipSync(whole).subarray(0, 15));
    await fixture.run();

    await fixture.put('grown.ndjson', whole, 5);
    await fixture.put('other.json', '{"c":1}', 5);
    await fixture.put('packed.ndjson.gz', gzipSync(whole), 5);
    const { runId } = await fixture.run();
    expect(await openKeys()).toEqual(['other.json']);

    await fixture.put('grown.ndjson', '{"a":1}\n{"a":3}\n', 9);
    await expect(fixture.run()).rejects.toThrow('grown.ndjson changed after loading');

    await rollbackRun(fixture.deps, { runId: runId ?? '' });
    expect(await openKeys()).toHaveLength(3);
  });

  it('a replay closes an entry without storing a document that a later version of its file gave', async () => {
    const [whole, cut, other] = ['{"a":1}', '{"a":', '{"b":1}'];
    const files = [
      { key: 'day/corrected.json', before: `${cut}}`, after: whole, rows: 0 },
      { key: 'moved.ndjson', before: cut, after: `${other}\n${whole}`, rows: 0 },
      { key: 'replaced.ndjson', before: `${whole}\n${cut}`, after: other, rows: 1 },
      { key: 'same.ndjson', before: `${whole}\n${cut}`, after: `${whole}\n${cut}`, rows: 1 },
    ];
    for (const { key, before } of files) await fixture.put(key, before);
    await fixture.run();
    for (const { key, after } of files) await fixture.put(key, after, 5);
    await consolidate(fixture.deps, { source: await fixture.source(), table, changedFiles: 'delivery' });

    for (const { key, rows } of files) {
      const request = { table, filter: { key }, replacement: Buffer.from(whole) };
      expect(await replayQuarantine(fixture.deps, request), key).toMatchObject({ pieces: 1, rows });
    }
    expect(await fixture.rows()).toHaveLength(8);
    expect(await listQuarantine(fixture.deps, table)).toEqual([]);
  });

  it('a quarantined document is replayed once, at its original position, even by concurrent replays, and only into the requested table', async () => {
    await fixture.put('t+0+0000000007.json', `{"a":1}\n${deep(9)}\n{"a":3}`);
    // This file is quarantined whole; of Kafka Connect's, only the deep line is.
    await fixture.put('packed.json.gz', gzipSync(`${deep(7)}\n{"b":1}`));
    const limits = withDepth(5);
    await fixture.run({ limits });
    const other = 'kconnect.other';
    const inOther = await consolidate(
      { ...fixture.deps, limits },
      { source: await fixture.source(), table: other },
    );
    const request = { table, filter: { reason: 'too_deep' } };
    expect(await replayQuarantine({ ...fixture.deps, limits }, request)).toMatchObject({
      rows: 0,
      runId: null,
    });
    const attempts = await Promise.allSettled([
      replayQuarantine({ ...fixture.deps, limits: withDepth(8) }, request),
      replayQuarantine({ ...fixture.deps, limits: withDepth(8) }, request),
    ]);
    const refused = attempts.filter(({ status }) => status === 'rejected');
    for (const attempt of refused) expect(attempt).toMatchObject({ reason: expect.any(LeaseHeldError) });
    await replayQuarantine(fixture.deps, request);
    expect(await replayQuarantine(fixture.deps, request)).toMatchObject({ pieces: 0, rows: 0 });
    const rows = (await fixture.rows()).map((row) => [
      row.object_key,
      row.position,
      row.kafka_offset ?? null,
      row.document,
    ]);
    expect(rows.sort()).toEqual(
      [
        ['packed.json.gz', 0, null, deep(7)],
        ['packed.json.gz', 1, null, '{"b":1}'],
        ['t+0+0000000007.json', 0, 7n, '{"a":1}'],
        ['t+0+0000000007.json', 1, 8n, deep(9)],
        ['t+0+0000000007.json', 2, 9n, '{"a":3}'],
      ].sort(),
    );
    expect(await listQuarantine(fixture.deps, table)).toEqual([]);
    // Replayed entries stay in the quarantine table as evidence.
    expect(await fixture.rows(`${table}_quarantine`)).toHaveLength(2);

    const { runId, rows: count } = await replayQuarantine(fixture.deps, { ...request, table: other });
    expect(count).toBe(3);
    await rollbackRun(fixture.deps, { runId: runId ?? '' });
    await rollbackRun(fixture.deps, { runId: inOther.runId });
    expect(await fixture.rows(other)).toEqual([]);
    expect(await fixture.rows()).toHaveLength(5);
  });
});

describe('table lease', () => {
  it("consolidation fails while another process holds the table's lease, takes over an expired lease, and rejects the former holder's commit", async () => {
    await fixture.put('a.json', '{"a":1}');
    await fixture.put('bad.json', '{');
    const lease = { name: leaseName(table), holder: 'consolidate@other:1', ttlMs: 60_000 };
    await acquireLease(database.pool, lease);
    await expect(fixture.run()).rejects.toThrow(/held by consolidate@other:1/);
    const holderDies = () => database.pool.query('UPDATE leases SET expires_at = clock_timestamp()');
    await holderDies();
    let replacement: Promise<unknown> | undefined;
    const zombie = fixture.run({
      failpoint: async (point) => {
        if (point !== 'after-parquet') return;
        await holderDies();
        replacement = fixture.run({ stagingFolder: `${fixture.deps.stagingFolder}-2` });
        await replacement;
      },
    });
    await expect(zombie).rejects.toThrow(/token 2 is no longer valid/);
    await replacement;
    expect(await fixture.rows()).toHaveLength(1);
    expect(await listQuarantine(fixture.deps, table)).toHaveLength(1);
    expect((await fixture.run()).summary).toMatchObject({ files: 2, skipped: 2, rows: 0 });
  });
});
