// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type LakeFixture, openLakeFixture } from '../../../test/services/builders/lake-fixture.ts';
import { allRows, openDuckDb, quoteText } from '../../platform/duckdb/session.ts';
import { createTable } from '../iceberg/tables.ts';
import { jobLimits } from '../limits.ts';
import { writeDataFiles } from './writer.ts';

let fixture: LakeFixture;
beforeAll(async () => {
  fixture = await openLakeFixture();
});
afterAll(() => fixture.close());

it("sorts and partitions wide rows whose total size exceeds DuckDB's memory limit", async () => {
  const table = await createTable(fixture.lake, 'wide.rows', {
    columns: [
      { name: 'id', type: 'long' },
      { name: 'part', type: 'int' },
      { name: 'text', type: 'string' },
    ],
    partitionBy: [{ column: 'part', transform: 'identity' }],
    sortBy: [{ column: 'id' }],
  });
  await using session = await openDuckDb({
    memoryLimit: '120MB',
    threads: 1,
    temporaryParent: fixture.folder,
  });
  const rows =
    '(SELECT i * 7919 % 50000 AS id, (i % 2)::INT AS part, repeat(md5(i::VARCHAR), 100) AS text FROM range(50000) t (i))';
  const files = await writeDataFiles({ lake: fixture.lake, session }, table, rows);
  expect(files.map(({ partition, records }) => [partition, records])).toEqual([
    [[0], 25_000],
    [[1], 25_000],
  ]);
  for (const { path } of files) {
    const numbered = `read_parquet(${quoteText(path.replace('file://', ''))}, file_row_number = true)`;
    expect(
      await allRows(
        session.connection,
        `SELECT count(*)::INT AS n FROM ${numbered} WHERE id // 2 <> file_row_number`,
      ),
    ).toEqual([{ n: 0 }]);
  }
});

it("derives a job's resource limits from the machine, unless they are configured", () => {
  const unset = { LAKE_MEMORY: undefined, LAKE_THREADS: undefined, LAKE_SPILL: undefined };
  const [small, large] = [
    { memoryBytes: 1e9, cores: 8, freeDiskBytes: 2e10 },
    { memoryBytes: 64e9, cores: 16, freeDiskBytes: 1e12 },
  ];
  expect(jobLimits(unset, small)).toEqual({ memoryLimit: '400MB', threads: 2, maxTemporarySize: '10000MB' });
  expect(jobLimits(unset, large)).toMatchObject({ memoryLimit: '12800MB', threads: 16 });
  expect(jobLimits({ ...unset, LAKE_MEMORY: '1GB', LAKE_SPILL: '5GB' }, large)).toEqual({
    memoryLimit: '1000MB',
    threads: 5,
    maxTemporarySize: '5GB',
  });
});
