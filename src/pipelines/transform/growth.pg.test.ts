// @module-tag slow
// @module-tag extended
import { afterAll, beforeAll, expect, it } from 'vitest';
import { changingTable, randomChanges, record } from '../../../test/services/builders/changing-table.ts';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { setProperties } from '../../lake/iceberg/tables.ts';
import {
  compactTable,
  type LiveFile,
  loadTable,
  openFileCache,
  TableConflictError,
  tableFiles,
} from '../../lake/lake.ts';
import { describeTable } from '../../lake/table-description.ts';
import { openDuckDb } from '../../platform/duckdb/session.ts';
import { definePipeline } from '../define.ts';
import type { PipelineDeclaration } from '../definition/declaration.ts';
import { rollbackPipeline } from '../rollback.ts';

let database: TestDatabase;
let fixture: PipelineFixture;

beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool);
});
afterAll(async () => {
  await fixture.close();
  await database.drop();
});

/** A row count above which a merge writes delete files instead of rewriting the data file. */
const large = 21_000;
const load = (rows: number) => Array.from({ length: rows }, (_, id) => record(id));
const byMonth = { silver: { partition: { column: 'dia', by: 'month' } } } as Partial<PipelineDeclaration>;

const filesOf = async (name: string): Promise<LiveFile[]> =>
  tableFiles(fixture.lake, await loadTable(fixture.lake, name));
const deletesOf = async (name: string): Promise<LiveFile[]> =>
  (await filesOf(name)).filter(({ content }) => content !== 'data');

const compact = async (name: string, options: Parameters<typeof compactTable>[2] = {}) => {
  await using session = await openDuckDb({ temporaryParent: fixture.folder });
  const files = await openFileCache({ store: fixture.lake.store, folder: '' });
  return await compactTable({ lake: fixture.lake, session, files }, name, options);
};

it('records scattered changes to a large data file in one delete file, which a compaction then removes', async () => {
  const table = changingTable(fixture, 'espalhada');
  await table.take(load(large));
  const [first] = await filesOf('silver.espalhada');
  const runs = [];
  for (let day = 1; day <= 3; day++) runs.push(await table.take(randomChanges(day, large, 60)));
  await table.expectRight();
  expect((await filesOf('silver.espalhada')).map(({ path }) => path)).toContain(first?.path);
  expect(await deletesOf('silver.espalhada')).toHaveLength(1);
  const { rows } = await describeTable(fixture.lake, await loadTable(fixture.lake, 'silver.espalhada'));
  expect(rows).toBe((await fixture.rows('silver.espalhada', 'id')).length);

  expect(await compact('silver.espalhada', { maxDeletedShare: 0.05, worth: () => false })).toMatchObject({
    committed: null,
  });
  expect(await compact('silver.espalhada')).toMatchObject({ filesAfter: 1 });
  expect(await filesOf('silver.espalhada')).toHaveLength(1);
  await table.expectRight();

  const before = {
    run: runs[0]?.windows[0]?.runId ?? '',
    before: true,
    signal: new AbortController().signal,
  };
  await rollbackPipeline({ ...fixture.deps, pipelines: [table.pipeline] }, table.pipeline, before);
  expect(await fixture.rows('silver.espalhada', 'DISTINCT estado')).toEqual([{ estado: 'a' }]);
  expect(await deletesOf('silver.espalhada')).toEqual([]);
});

it('loses no change when a merge and a compaction overlap, in either order', { tags: ['long'] }, async () => {
  const table = changingTable(fixture, 'corrida');
  await table.take(load(large));
  await table.take([record(5, 'b')]);
  let merges = 0;
  const check = async (): Promise<void> => {
    if (merges++ === 0) await table.take([record(6, 'b')]);
  };
  await compact('silver.corrida', { check });
  expect(merges).toBe(2);
  await table.take([record(7, 'b')]);

  // A compaction commits after the merge has read the table, and before the merge commits.
  const { lake } = fixture;
  let raced = false;
  const put: typeof lake.store.put = async (key, ...rest) => {
    if (key.endsWith('-deletes.parquet') && !raced) {
      raced = true;
      await compact('silver.corrida').catch((error) => expect(error).not.toBeInstanceOf(TableConflictError));
    }
    return lake.store.put(key, ...rest);
  };
  await table.take([record(8, 'b')], { lake: { ...lake, store: { ...lake.store, put } } });
  expect(raced).toBe(true);
  await table.expectRight();
});

it('rewrites only the files that contain a changed key, and writes no delete file for a copy-on-write table', async () => {
  const table = changingTable(fixture, 'meses', byMonth);
  await table.take(load(300));
  const before = (await filesOf('silver.meses')).map(({ path }) => path);
  // Change the lowest key and a high key of one month, and resend an unchanged row of another month.
  await table.take([record(0, 'b'), record(297, 'b'), record(100)]);
  expect((await filesOf('silver.meses')).filter(({ path }) => before.includes(path))).toHaveLength(2);
  await table.expectRight();

  const plain = changingTable(fixture, 'copiada');
  await plain.take(load(large));
  await setProperties(fixture.lake, 'silver.copiada', { 'write.merge.mode': 'copy-on-write' });
  await plain.take([record(9, 'b')]);
  expect(await filesOf('silver.copiada')).toMatchObject([{ records: large }]);
});

it('applies partitioning declared later to new files at once, and to old files on compaction', async () => {
  const table = changingTable(fixture, 'tardia');
  await table.take(load(large));
  const { silver } = table.pipeline;
  const partitioned = definePipeline({
    ...table.pipeline,
    silver: { ...silver, partition: { column: 'dia', by: 'month' } },
  });
  await table.take([record(1, 'b'), record(2, 'b')], {}, partitioned);
  await table.expectRight();
  await compact('silver.tardia');
  expect((await filesOf('silver.tardia')).map(({ partition }) => partition.length)).toEqual([1, 1, 1, 1, 1]);
  await table.expectRight();
});

it('backfilling several past full snapshots in one run rebuilds the silver history table only once', async () => {
  const read = async ({ from }: { from: Date }) => {
    const rows = [
      { id: 1, v: 'fixed' },
      { id: 2, v: from < new Date('2024-01-04') ? 'old' : 'new' },
    ];
    return { body: Buffer.from(JSON.stringify(rows)), address: 'test', next: null };
  };
  const pipeline = definePipeline({
    name: 'listas',
    about: 'a list as of a date',
    source: { kind: 'custom', name: 'listas', read },
    windows: { full: true, every: 'day', asOf: true },
    silver: { columns: { id: { type: 'int' }, v: { type: 'string' } }, key: ['id'] },
  });
  fixture.setClock('2024-01-10T12:00:00Z');
  await fixture.run(pipeline);
  const at = (day: number): Date => new Date(Date.UTC(2024, 0, day));
  const windows = [1, 2, 3, 4, 5].map((day) => ({
    cadence: 'full' as const,
    from: at(day),
    to: at(day + 1),
    reason: 'gap' as const,
  }));
  let merges = 0;
  const failpoint = (point: string): void => {
    if (point === 'after-typing') merges++;
  };
  const run = await fixture.run(pipeline, { windows }, { failpoint });
  expect(run.windows.map(({ state }) => state)).toEqual(Array(5).fill('done'));
  expect(merges).toBe(1);
  expect(await fixture.rows('silver.listas_historico', 'id, v')).toEqual([{ id: 2, v: 'old' }]);
  const open = await database.pool.query(
    "SELECT state FROM intervals WHERE pipeline = 'listas' AND state <> 'done'",
  );
  expect(open.rows).toEqual([]);
});

it('quarantines values that a column cannot store exactly', async () => {
  const values = [
    '1E400',
    '1e-400',
    '"1_000"',
    '9223372036854775807',
    '0.1',
    '1E30',
    '9007199254740992',
    '0e5',
    '"NaN"',
  ];
  const body = `[${values.map((v, n) => `{"id":"k${n}","v":${v}}`).join(',')},{"id":"d\\ud83d","v":1}]`;
  await fixture.run(
    definePipeline({
      name: 'medidas',
      about: 'values at the edge of their types',
      source: {
        kind: 'custom',
        name: 'medidas',
        read: async () => ({ body: Buffer.from(body), address: 'test', next: null }),
      },
      windows: { full: true, every: 'day' },
      silver: {
        columns: { id: { type: 'string' }, v: { type: 'double' } },
        key: ['id'],
        budget: { rows: 10 },
      },
    }),
  );
  expect((await fixture.rows('silver.medidas', 'id, v')).map(({ v }) => v)).toEqual([
    0.1,
    1e30,
    2 ** 53,
    0,
    'NaN',
  ]);
  expect((await fixture.rows('silver.medidas_quarentena', 'posicao, motivo')).map(Object.values)).toEqual([
    ...[0, 1, 2, 3].map((position) => [position, 'tipo']),
    [9, 'texto_invalido'],
  ]);
});
