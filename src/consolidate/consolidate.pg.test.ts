// @module-tag slow
import { readdirSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { listQuarantine } from '../../test/consolidate/quarantine.ts';
import {
  type ConsolidateFixture,
  eachTestConsolidates,
  eventsTable,
} from '../../test/services/builders/consolidate.ts';
import { testData } from '../../test/services/runner/test-data.ts';
import type { TestDatabase } from '../../test/services/servers/postgres.ts';
import { changeSchema } from '../lake/iceberg/tables.ts';
import { listRuns } from '../platform/jobs/runs.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { consolidate } from './consolidate.ts';
import { countGaps, ingestedOffsets, type OffsetRange, openRanges, storeOffsets } from './writing/offsets.ts';
import { parsePartitionBy } from './writing/tables.ts';

let database: TestDatabase;
let fixture: ConsolidateFixture;

eachTestConsolidates((made) => {
  ({ database, fixture } = made);
});

const documents = async (): Promise<string[]> =>
  (await fixture.rows()).map((row) => String(row.document)).sort();

const offsetRanges = fc.array(
  fc.tuple(fc.nat(40), fc.nat(6)).map(([first, length]) => ({ first, last: first + length })),
);
const isIn = (ranges: readonly OffsetRange[], offset: number): boolean =>
  ranges.some(({ first, last }) => offset >= first && offset <= last);

const plain = (value: unknown): unknown =>
  typeof value === 'bigint' ? Number(value) : value instanceof Date ? value.toISOString() : value;

const shown = (rows: Record<string, unknown>[]): string[] =>
  rows
    .map((row) =>
      JSON.stringify(
        Object.fromEntries(
          Object.entries(row)
            .map(([k, v]) => [k, plain(v)])
            .sort(),
        ),
      ),
    )
    .sort();

describe('input file formats', () => {
  /** File names follow JSONTestSuite: `y_` is valid, `n_` is invalid, `i_` may be either. */
  const expectRowsAndQuarantine = async (files: Map<string, Buffer>): Promise<void> => {
    const names = [...files.keys()];
    for (const [name, content] of files) await fixture.put(name, content);

    const { summary } = await fixture.run();

    const rows = await fixture.rows();
    const byKey = new Map(rows.map((row) => [String(row.object_key), String(row.document)]));
    const quarantined = new Set(
      (await listQuarantine(fixture.deps, eventsTable)).map(({ objectKey }) => objectKey),
    );
    expect(summary).toMatchObject({ files: names.length, skipped: 0, duplicates: 0, gaps: 0 });
    expect(summary.documents).toBe(summary.rows + summary.quarantined);
    expect(rows).toHaveLength(summary.rows);
    for (const name of names) {
      const text = String(files.get(name)).trim();
      const isRepeated = name.startsWith('y_object_duplicated');
      if (name.startsWith('y_') && !isRepeated) expect(byKey.get(name)).toBe(text);
      else if (name.startsWith('n_') || isRepeated)
        expect(quarantined.has(name) && !byKey.has(name)).toBe(true);
      else expect(byKey.has(name)).not.toBe(quarantined.has(name));
    }
    expect(shown(await fixture.icebirdRows())).toEqual(shown(rows));
  };

  it('stores valid documents verbatim and quarantines invalid ones', async () => {
    const files = {
      'y_numbers.json': '[-0, 1E+2, 12345678901234567890.10]',
      'y_escapes.json': ' "\\u0000 \\ud83c\\udfe6 ação"\n',
      'y_object_duplicated.json': '{"a":1,"a":2}',
      'n_comma.json': '[1,]',
      'n_cut.json': '{"a":',
      'i_surrogate.json': '["\\udc00"]',
    };
    await expectRowsAndQuarantine(
      new Map(Object.entries(files).map(([name, text]) => [name, Buffer.from(text)])),
    );
  });

  it('stores the valid JSON files and quarantines the invalid ones in a one-in-five sample of the JSONTestSuite corpus', async ({
    skip,
  }) => {
    const suite = testData('json/JSONTestSuite/test_parsing');
    if (suite.skip) skip(suite.skip);
    const names = readdirSync(suite.path).filter((_, at) => at % 5 === 0);
    await expectRowsAndQuarantine(new Map(names.map((name) => [name, readFileSync(join(suite.path, name))])));
  });

  it('reads NDJSON, gzip and pretty-printed files with any name, and quarantines the bytes of broken or oversized input', async () => {
    const bad = Buffer.from([0x7b, 0x22, 0xff, 0x00, 0x0a, 0x01, 0x22]);
    const textOf = (length: number): string => JSON.stringify({ text: 'x'.repeat(length) });
    const files = {
      't/partition=0/t+0+0000000010.json': '{"a":1}\n{"a":\n{"a":3}\r\n',
      't/partition=0/t+0+0000000013.json.gz': gzipSync('{\r\n "a": [1,\n2]\n}'),
      'x-1-5': gzipSync('{"b":1}\n{"b":2}\n'),
      'free.ndjson': '1\n"\u2028"\n',
      // This file name must be escaped to fit on one line of a staging file.
      'a\u0001b\nc"é%41.json': '{"c":1}',
      [`${'k'.repeat(200)}.json`]: '[]',
      'large.json': textOf(2_400_000),
      'broken.json.gz': gzipSync('{}').subarray(0, 12),
      'bad.json': bad,
      'document.json': textOf(2_600_000),
      // This file exceeds the size that a quarantine entry stores, so its content is truncated.
      'file.json': textOf(8_600_000),
      'bomb.json.gz': gzipSync(`"${' '.repeat(8_600_000)}"`),
    };
    for (const [key, content] of Object.entries(files)) await fixture.put(key, content);
    const read = { maxDocumentBytes: 2_500_000, maxDepth: 512, maxFileBytes: 8_500_000 };
    const { summary } = await fixture.run({ limits: { ...fixture.deps.limits, read } });
    expect(summary).toMatchObject({ documents: 16, rows: 10, quarantined: 6, gaps: 0 });
    const rows = (await fixture.rows()).map((row) =>
      [row.object_key, row.topic, row.kafka_partition, row.kafka_offset, row.position, row.document]
        .join(' ')
        .slice(0, 220),
    );
    expect(rows.sort()).toEqual(
      [
        't/partition=0/t+0+0000000010.json t 0 10 0 {"a":1}',
        't/partition=0/t+0+0000000010.json t 0 12 2 {"a":3}',
        't/partition=0/t+0+0000000013.json.gz t 0 13 0 {\r\n "a": [1,\n2]\n}',
        'x-1-5 x 1 5 0 {"b":1}',
        'x-1-5 x 1 6 1 {"b":2}',
        'free.ndjson    0 1',
        'free.ndjson    1 "\u2028"',
        'a\u0001b\nc"é%41.json    0 {"c":1}',
        `${'k'.repeat(200)}.json    0 []`,
        `large.json    0 ${textOf(2_400_000)}`.slice(0, 220),
      ].sort(),
    );
    const quarantine = await fixture.rows(`${eventsTable}_quarantine`);
    expect(
      quarantine.map((row) => [row.object_key, row.reason, row.kafka_offset, row.raw_cut].join(' ')).sort(),
    ).toEqual([
      'bad.json bad_utf8  false',
      'bomb.json.gz too_large  false',
      'broken.json.gz bad_gzip  false',
      'document.json too_large  false',
      'file.json too_large  true',
      't/partition=0/t+0+0000000010.json truncated 11 false',
    ]);
    const kept = quarantine.find((row) => row.object_key === 'bad.json');
    expect(Buffer.from(kept?.raw as Uint8Array)).toEqual(bad);
    expect(kept).toMatchObject({ fault_at: 2n, raw_bytes: 7n });
  });

  it('streams an NDJSON file that is too large to load into memory', async () => {
    const lines = Array.from({ length: 3_000 }, (_, n) => JSON.stringify({ n, text: 'x'.repeat(50) }));
    const text = [...lines, `"${'y'.repeat(200_000)}"`, '{"n":', '{"last":true}'].join('\n');
    await fixture.put('large.jsonl', text);
    await fixture.put('large.ndjson.gz', gzipSync(text));
    const read = { maxDocumentBytes: 1_000, maxDepth: 512, maxFileBytes: 50_000 };
    const { summary } = await fixture.run({ limits: { ...fixture.deps.limits, read } });
    expect(summary).toMatchObject({ documents: 6_006, rows: 6_002, quarantined: 4 });
    const plain = (await fixture.rows()).filter((row) => row.object_key === 'large.jsonl');
    const inOrder = plain.toSorted((a, b) => Number(a.position) - Number(b.position));
    expect(inOrder.map((row) => row.document)).toEqual([...lines, '{"last":true}']);
  });
});

describe('symbolic links', () => {
  it('reads nothing outside the input folder when a listed file or folder is replaced with a symlink', async () => {
    const outside = join(fixture.folder, 'outside');
    await mkdir(outside);
    await writeFile(join(outside, 'a.json'), '"secret"');
    for (const key of ['file/a.json', 'folder/a.json', 'stays/a.json']) await fixture.put(key, '"inside"');
    const place = (path: string): string => join(fixture.inbox, path);
    // The run's listing of the source folder skips symlinks that exist from the start.
    symlinkSync(join(outside, 'a.json'), place('link.json'));
    symlinkSync(outside, place('link'));
    const notices: string[] = [];
    const planned = (): void => {
      renameSync(place('file/a.json'), place('file/kept'));
      symlinkSync(join(outside, 'a.json'), place('file/a.json'));
      renameSync(place('folder'), place('_kept'));
      symlinkSync(outside, place('folder'));
    };
    await fixture.run({ report: { planned, notice: ({ message }) => notices.push(message) } });
    expect(notices.join()).toContain('file/a.json was deferred to the next run: ');
    expect(notices.join()).toContain('links are not followed');
    expect(new Set(await documents())).toEqual(new Set(['"inside"']));
    // Once the symlinks are replaced with the original file and folder, the files are ingested.
    rmSync(place('file/a.json'));
    renameSync(place('file/kept'), place('file/a.json'));
    rmSync(place('folder'));
    renameSync(place('_kept'), place('folder'));
    await fixture.run();
    expect(await documents()).toEqual(['"inside"', '"inside"', '"inside"']);
  });
});

describe('deduplication', () => {
  it('ingests only new files on a rerun, even after another engine added a column', async () => {
    await fixture.put('a.json', '{"a":1}');
    // Identical documents in different objects are both kept unless they share a Kafka offset.
    await fixture.put('equal.json', '{"a":1}');
    await fixture.put('b.json', '{');
    const first = await fixture.run();
    expect(first.summary).toMatchObject({
      files: 3,
      skipped: 0,
      rows: 2,
      duplicates: 0,
      quarantined: 1,
      dataFiles: 2,
    });
    const again = await fixture.run();
    expect(again.summary).toMatchObject({
      files: 3,
      skipped: 3,
      documents: 0,
      rows: 0,
      dataFiles: 0,
      snapshotId: first.summary.snapshotId,
    });
    await changeSchema(fixture.lake, eventsTable, [{ add: { name: 'reviewed', type: 'boolean' } }]);
    await fixture.put('c.json', '{"c":1}');
    expect((await fixture.run()).summary).toMatchObject({ files: 4, skipped: 3, rows: 1 });
    expect(await documents()).toEqual(['{"a":1}', '{"a":1}', '{"c":1}']);
  });

  it('ingests only the new documents of a file that was appended to or read half-written', async () => {
    await fixture.put('same.json', '{"s":1}');
    await fixture.put('log.ndjson', '{"n":1}\n{"n":1}\n{"n":2}\n{"n":');
    expect((await fixture.run()).summary).toMatchObject({ documents: 5, rows: 4, quarantined: 1 });
    await fixture.put('same.json', '{"s":1}', 5);
    await fixture.put('log.ndjson', '{"n":1}\n{"n":1}\n{"n":2}\n{"n":3}\n{"n":1}\n', 5);
    const notices: string[] = [];
    const { summary } = await fixture.run({ report: { notice: ({ message }) => notices.push(message) } });
    expect(summary).toMatchObject({ files: 2, skipped: 1, documents: 5, rows: 2, duplicates: 3 });
    expect(notices).toEqual([]);
    expect((await fixture.run()).summary).toMatchObject({ files: 2, skipped: 2, bytesIn: 0 });
    expect(await documents()).toEqual(
      ['{"s":1}', '{"n":1}', '{"n":1}', '{"n":1}', '{"n":2}', '{"n":3}'].sort(),
    );
  });

  it('drops exact duplicates within and across batches and runs, but keeps and reports different documents with the same Kafka offset', async () => {
    await fixture.put('one/t+0+0000000000.json', '{"n":0}\n{"n":1}\n{"n":2}');
    await fixture.put('one/t+1+0000000001.json', '{"n":1}');
    await fixture.put('two/t+0+0000000001.json', '{"n":1}\n{"n":"other"}\n{"n":3}');
    const notices: string[] = [];
    const first = await fixture.run({ report: { notice: ({ message }) => notices.push(message) } });
    expect(first.summary).toMatchObject({ documents: 7, rows: 6, duplicates: 1, gaps: 0 });
    expect(notices.join()).toContain('1 document shares a Kafka offset with a different document');
    await fixture.put('three/t+0+0000000002.json', '{"n":2}\n{"n":3}\n{"n":4}');
    await fixture.put('four/t+0+0000000009.json', '{"n":9}');
    await fixture.put('five/t+0+0000000009.json', '{"n":9}\n{"n":10}');
    const second = await fixture.run({ limits: { ...fixture.deps.limits, batchFiles: 1 } });
    expect(second.summary).toMatchObject({ documents: 6, rows: 3, duplicates: 3, gaps: 1 });
    const numbers = ['0', '1', '1', '2', '"other"', '3', '4', '9', '10'];
    expect(await documents()).toEqual(numbers.map((n) => `{"n":${n}}`).sort());
    await fixture.put('late/t+0+0000000005.json', '{"n":5}\n{"n":6}\n{"n":7}\n{"n":8}');
    expect((await fixture.run()).summary).toMatchObject({ rows: 4, gaps: 0 });
  });

  it('detects exactly the Kafka offsets that are repeated or missing', async () => {
    const run = { table: eventsTable, runId: 'run_1' };
    await database.pool.query(
      `INSERT INTO runs (run_id, kind, subject, source, trigger, started_by, lease, fence, started_at)
       VALUES ($1, 'consolidate', $2, '', 'terminal', '', '', 1, now())`,
      [run.runId, run.table],
    );
    // Each case has its own Kafka topic, with the offset ranges of two ingested batches and of a new third
    // batch.
    const cases = fc.sample(fc.tuple(offsetRanges, offsetRanges, offsetRanges), 100).map((ranges, at) => {
      const place = { topic: `t${at}`, kafkaPartition: at % 3 };
      const fresh = openRanges();
      for (const { first, last } of ranges[2].toSorted((a, b) => a.first - b.first)) fresh.add(first, last);
      return { place, ranges, fresh };
    });
    await transaction(database.pool, async (tx) => {
      for (const batch of [0, 1] as const) {
        const offsets = cases.map(({ place, ranges }) => ({ ...place, ranges: ranges[batch] }));
        await storeOffsets(tx, run, batch, offsets);
      }
    });
    const offsets = cases.map(({ place, fresh: { ranges } }) => ({ ...place, ranges }));
    const before = await ingestedOffsets(database.pool, run.table, offsets);
    let gaps = 0;
    for (const { place, ranges, fresh } of cases) {
      const [one, other, third] = ranges;
      const known = [...one, ...other];
      const shared = before.find(({ topic }) => topic === place.topic)?.ranges ?? [];
      const end = Math.max(0, ...known.map(({ last }) => last));
      const found: boolean[][] = [];
      const expected: boolean[][] = [];
      for (let offset = 0; offset < 50; offset++) {
        const times = third.filter((each) => isIn([each], offset)).length;
        found.push([fresh.ranges, fresh.repeated, shared].map((each) => isIn(each, offset)));
        expected.push([times > 0, times > 1, times > 0 && isIn(known, offset)]);
        if (offset < end && isIn(known, offset - 1) && !isIn(known, offset)) gaps++;
      }
      expect(found, JSON.stringify(ranges)).toEqual(expected);
    }
    const places = cases.map(({ place }) => place);
    expect(await countGaps(database.pool, run.table, places)).toBe(gaps);
  });

  it('commits each batch separately and resumes after a failed run', async () => {
    for (let n = 0; n < 5; n++) await fixture.put(`t+0+${String(n).padStart(10, '0')}.json`, `{"n":${n}}`);
    const limits = { ...fixture.deps.limits, batchFiles: 2 };
    const crash = fixture.run({
      limits,
      failpoint: (point) => {
        if (point === 'after-commit') throw new Error('crash');
      },
    });
    await expect(crash).rejects.toThrow('crash');
    expect(await fixture.rows()).toHaveLength(2);
    expect((await fixture.run({ limits })).summary).toMatchObject({
      files: 5,
      skipped: 2,
      rows: 3,
      dataFiles: 2,
    });
    expect(await documents()).toHaveLength(5);
    const runs = await listRuns(database.pool);
    expect(runs.map(({ state, error }) => [state, error])).toEqual([
      ['done', null],
      ['failed', 'crash'],
    ]);
  });
});

describe('table partitioning', () => {
  it('writes one file per topic if the table is partitioned by topic', async () => {
    for (const topic of ['a', 'b']) {
      for (const n of [0, 1])
        await fixture.put(`${topic}+${n}+0000000000.json`, `{"topic":"${topic}","n":${n}}`);
    }
    await fixture.put('free.json', '0');
    const partitionBy = parsePartitionBy('topic, month(ingested_at)');
    const { summary } = await consolidate(fixture.deps, {
      source: await fixture.source(),
      table: eventsTable,
      partitionBy,
    });
    expect(summary).toMatchObject({ rows: 5, dataFiles: 3 });
    expect(await fixture.icebirdRows()).toHaveLength(5);
  });
});
