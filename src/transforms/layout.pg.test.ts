import { afterAll, beforeAll, expect, it } from 'vitest';
import { type PipelineFixture, pipelineFixture } from '../../test/services/builders/pipelines.ts';
import { openTransforms } from '../../test/services/builders/transforms.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { readManifestList } from '../lake/iceberg/io.ts';
import { currentSchema, defaultSortOrder, defaultSpec } from '../lake/iceberg/metadata.ts';
import { changePartitioning, setProperties } from '../lake/iceberg/tables.ts';
import { loadTable, tableFiles } from '../lake/lake.ts';
import { showTables } from '../lake/sql-models/session-tables.ts';
import { allRows } from '../platform/duckdb/session.ts';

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

const shapeOf = async (name: string) => {
  const table = await loadTable(fixture.deps.lake, name);
  const { metadata } = table;
  const { fields } = currentSchema(metadata);
  const nameOf = (field: { 'source-id': number }) => fields.find(({ id }) => id === field['source-id'])?.name;

  return {
    columns: fields.map((field) => `${field.name} ${field.type}`),
    partitionBy: defaultSpec(metadata).fields.map(nameOf),
    sortBy: defaultSortOrder(metadata).fields.map(nameOf),
    files: (await tableFiles(fixture.deps.lake, table)).length,
    about: metadata.properties['comment'],
    hasUnboundSpec: metadata['partition-specs'].some((spec) => spec.fields.map(nameOf).includes(undefined)),
  };
};

const source = "FROM (VALUES (DATE '2026-01-01', 'SP', 1), (DATE '2026-01-02', 'SP', 2)) AS t (dia, uf, n)";

it('gives a table the shape of a fresh one after each edit, in one snapshot, and keeps its history', async () => {
  const versions = [
    '-- about: Sales\n-- key: dia\n-- partition: dia\nSELECT dia, uf, n FROM a.source',
    '-- about: Sales\n-- key: n, dia\n-- partition: dia\nSELECT dia, uf, n FROM a.source',
    '-- key: n, dia\nSELECT dia, uf, n FROM a.source',
    '-- partition: dia\nSELECT dia::VARCHAR AS dia, uf, n FROM a.source',
    '-- partition: uf\nSELECT n, uf FROM a.source',
    'SELECT n FROM a.source',
  ];
  await using folder = await openTransforms(fixture, {});
  await folder.put('a.source', source);

  for (const [at, text] of versions.entries()) {
    await folder.write({ 'a/edited.sql': text, [`a/fresh${at}.sql`]: text });
    expect((await folder.run()).flatMap(({ error }) => error ?? [])).toEqual([]);
    expect(await shapeOf('a.edited')).toEqual({ ...(await shapeOf(`a.fresh${at}`)), hasUnboundSpec: false });
  }

  const { snapshots, 'partition-specs': specs } = (await loadTable(fixture.deps.lake, 'a.edited')).metadata;
  expect(snapshots).toHaveLength(versions.length);
  for (const snapshot of snapshots) {
    for (const { specId, partitions = [] } of await readManifestList(fixture.lake.store, snapshot)) {
      expect(partitions).toHaveLength(specs.find((spec) => spec['spec-id'] === specId)?.fields.length ?? -1);
    }
  }

  await using held = new AsyncDisposableStack();
  const first = `SELECT n FROM a.edited AT (VERSION => ${snapshots[0]?.['snapshot-id']}) WHERE dia = '2026-01-02'`;
  const sql = await showTables(folder.deps, { sql: first }, { held });
  expect(await allRows(folder.deps.session.connection, sql)).toEqual([{ n: 2 }]);
});

it('leaves the layout of an unedited table alone, and a description that its file never had', {
  tags: ['slow'],
}, async () => {
  await using folder = await openTransforms(fixture, { 'b/total.sql': 'FROM b.source' });
  await folder.put('b.source', source);
  await folder.run();
  await changePartitioning(fixture.deps.lake, 'b.total', [{ column: 'uf', transform: 'identity' }]);
  await setProperties(fixture.deps.lake, 'b.total', { comment: 'Set in Trino' });

  await folder.put('b.source', `${source} LIMIT 1`);
  await folder.run();
  expect(await shapeOf('b.total')).toMatchObject({ partitionBy: ['uf'], about: 'Set in Trino' });

  await folder.write({ 'b/total.sql': 'SELECT * FROM b.source' });
  await folder.run();
  expect(await shapeOf('b.total')).toMatchObject({ partitionBy: [], about: 'Set in Trino' });
});
