import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type LakeFixture, openLakeFixture } from '../../../test/services/builders/lake-fixture.ts';
import { type FileCache, openFileCache } from '../file-cache.ts';
import type { Cluster } from '../iceberg/cluster.ts';
import type { ColumnType } from '../iceberg/schema/schema.ts';
import { append, createTable, loadTable, tableFiles } from '../iceberg/tables.ts';
import { compactTable } from '../maintenance/compact.ts';
import type { SqlModel } from '../model-registry/model.ts';
import { writeDataFiles } from '../parquet/writer.ts';
import { queryChangedRows } from '../sql-models/incremental/changed-rows.ts';
import { partitionsSql } from '../sql-models/incremental/sources.ts';
import { runModel } from '../sql-models/run-model.ts';
import { alteredColumns } from './altered-columns.ts';

let fixture: LakeFixture;
let files: FileCache;
beforeAll(async () => {
  fixture = await openLakeFixture();
  files = await openFileCache({
    store: fixture.lake.store,
    folder: join(fixture.folder, 'own'),
    maxBytes: 1e9,
  });
});
afterAll(() => fixture.close());

/** A stub engine that handles an INSERT by writing `rows` to the target table, ignoring the SELECT. */
const withEngine = (name: Cluster['name'], rows: string, partitions = 1) => {
  const { lake, session } = fixture;
  const statements: string[] = [];
  const cluster: Cluster = {
    name,
    catalog: lake.catalog,
    publish: async () => {},
    engine: async () => ({
      async *query(sql) {
        statements.push(sql);
        const target = /^INSERT INTO "(\w+)"\."(\w+)"/.exec(sql)?.slice(1).join('.');
        if (target) {
          const table = await loadTable(lake, target);
          const location = table.metadata.properties?.['write.data.path']?.replace(/\/data$/, '') ?? '';
          const inPlace = { ...table, metadata: { ...table.metadata, location } };
          await append(lake, target, { add: await writeDataFiles({ lake, session }, inPlace, rows) });
        }
        yield { columns: [{ name: 'n', type: 'bigint' }], rows: [[partitions]] };
      },
    }),
  };
  return { statements, deps: { lake: { ...lake, cluster }, session, files, pool: fixture.database.pool } };
};

const twoFiles = async (name: string, type: ColumnType, values: [string, string]): Promise<void> => {
  await createTable(fixture.lake, name, {
    columns: [
      { name: 'id', type: 'int' },
      { name: 'valor', type },
    ],
  });
  for (const [at, value] of values.entries())
    await fixture.write(name, `(SELECT ${at} AS id, ${value} AS valor)`);
};

it("a cluster's compaction is committed only if it preserves the rows", async () => {
  await twoFiles('demo.texts', 'string', ["'a'", 'NULL::VARCHAR']);
  const compact = (values: string) =>
    compactTable(withEngine('trino', `(SELECT * FROM (VALUES ${values}) v(id, valor))`).deps, 'demo.texts');
  const before = await fixture.rows('demo.texts');
  for (const wrong of ["(0, 'a'), (1, '')", "(1, 'a'), (0, NULL)", "(0, 'a')"])
    await expect(compact(wrong)).rejects.toThrow('would change the data');
  expect(await compact("(1, NULL), (0, 'a')")).toMatchObject({ filesBefore: 2, filesAfter: 1 });
  expect(await fixture.rows('demo.texts')).toEqual(before);
});

it('compaction and models do not send tables with microsecond timestamps to Athena', async () => {
  await twoFiles('demo.times', 'timestamp', [
    "TIMESTAMP '2026-01-01 00:00:00.000001'",
    "TIMESTAMP '2026-01-01 00:00:00.000002'",
  ]);
  const { deps, statements } = withEngine('athena', '');
  expect(await compactTable(deps, 'demo.times')).toMatchObject({ filesBefore: 2, filesAfter: 1 });
  const sql = 'SELECT count(DISTINCT valor) AS n FROM demo.times';
  const model = {
    label: 'times',
    table: 'gold.times',
    sql,
    reads: ['demo.times'],
    dialect: 'portable',
    hash: '',
  };
  await using result = await runModel(deps, model as unknown as SqlModel, undefined);
  expect(Number((await result.rows(`SELECT n FROM ${result.relation}`))[0]?.['n'])).toBe(2);
  expect(statements).toEqual([]);
});

it('time, uuid, fixed and timestamp columns, even nested ones, are flagged as unsafe to process on Athena, but not on Trino', () => {
  const types: ColumnType[] = [
    'time',
    'uuid',
    'fixed[4]',
    { list: { struct: [{ name: 'at', type: 'timestamptz' }] } },
    'date',
    { map: ['string', 'long'] },
  ];
  const columns = types.map((type, at) => ({ name: `c${at}`, type }));
  expect(alteredColumns('athena', columns)).toEqual(['c0', 'c1', 'c2', 'c3']);
  expect(alteredColumns('trino', columns)).toEqual([]);
});

it("compaction stays within Athena's statement size limit for many files and partitions", async () => {
  const { lake } = fixture;
  const columns = [{ name: 'dia', type: 'date' as const }];
  await createTable(lake, 'demo.many', { columns, partitionBy: [{ column: 'dia', transform: 'day' }] });
  await fixture.write('demo.many', "(SELECT DATE '2026-01-01' AS dia)");
  const [file] = await tableFiles(lake, await loadTable(lake, 'demo.many'));
  if (!file) throw new Error('expected a file');
  const add = Array.from({ length: 1_000 }, (_, at) => ({
    ...file,
    path: `${file.path}.${'x'.repeat(40)}${at}`,
  }));
  await append(lake, 'demo.many', { add });
  const { deps, statements } = withEngine('athena', "(SELECT DATE '2026-01-01' AS dia)", 101);
  // The table's data files do not exist, so the compaction fails when it computes the first batch's checksum.
  await expect(compactTable(deps, 'demo.many')).rejects.toThrow(/No files found/);
  const longest = Math.max(...statements.map((sql) => Buffer.byteLength(sql)));
  expect(longest).toBeGreaterThan(150_000);
  expect(longest).toBeLessThanOrEqual(262_144);
});

it("the search for changed partitions reads every file, within Athena's statement size limit", async () => {
  const { lake } = fixture;
  await createTable(lake, 'demo.changed', { columns: [{ name: 'n', type: 'int' }] });
  await fixture.write('demo.changed', '(SELECT 1 AS n)');
  const earlier = await loadTable(lake, 'demo.changed');
  const [file] = await tableFiles(lake, earlier);
  const add = Array.from({ length: 2_500 }, (_, at) => ({ ...file, path: `${file.path}.${at}` }));
  await append(lake, 'demo.changed', { add });

  const table = await loadTable(lake, 'demo.changed');
  const [from, to] = [earlier, table].map(({ metadata }) => String(metadata['current-snapshot-id']));
  const feeds = ['n', 'n + 1', 'n + 2'].map((key) => ({ key, filters: [] }));
  const source = {
    name: 'demo.changed',
    table,
    feeds,
    columns: [{ name: 'n', type: 'INTEGER' }],
    shown: String,
  };
  const select = (rows: string) => partitionsSql(source, rows, { type: 'INTEGER', hasTry: false });
  const { deps, statements } = withEngine('athena', '');

  await queryChangedRows(deps, deps.lake.cluster, { source, step: { from, to }, zone: undefined, select });

  expect(Math.max(...statements.map((sql) => Buffer.byteLength(sql)))).toBeLessThanOrEqual(262_144);
  const listed = statements.flatMap((sql) => sql.match(/(?<=')[^']+\.parquet\.\d+(?=')/g) ?? []);
  expect(new Set(listed)).toEqual(new Set(add.map(({ path }) => path)));
});
