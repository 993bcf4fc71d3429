import { afterAll, beforeAll, expect, it } from 'vitest';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { openTransforms } from '../../../test/services/builders/transforms.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import type { Cluster } from '../iceberg/cluster.ts';
import { QueryError } from '../query/engine.ts';

let database: TestDatabase;
let fixture: PipelineFixture;

beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool);
  await using folder = await openTransforms(fixture, {});
  await folder.put('banco.taxas', 'SELECT range AS id, range / range AS taxa FROM range(3)');
});

afterAll(async () => {
  await fixture.close();
  await database.drop();
});

/** Opens transforms on a cluster that accepts every query, and fails when it must write. */
const onFailingCluster = async (
  name: Cluster['name'],
  files: Record<string, string>,
  failure = new QueryError('NOT_SUPPORTED: no writes'),
) => {
  const notices: string[] = [];
  const inserts: string[] = [];
  const cluster: Cluster = {
    name,
    catalog: fixture.lake.catalog,
    publish: async () => {},
    engine: async () => ({
      async *query(sql) {
        if (sql.startsWith('INSERT')) {
          inserts.push(sql);
          throw failure;
        }
        yield { columns: [], rows: [], truncated: false };
      },
    }),
  };

  const deps = {
    ...fixture.deps,
    lake: { ...fixture.lake, cluster },
    notice: (text: string) => notices.push(text),
  };
  return { ...(await openTransforms({ deps }, files)), notices, inserts };
};

it('rebuilds once the models that an earlier release may have computed wrongly on the cluster', async () => {
  const files = {
    'antes/decimal.sql': 'SELECT id * 1.15 AS n FROM banco.taxas',
    'antes/lista.sql': 'SELECT id FROM banco.taxas WHERE id NOT IN (1, 2, NULL)',
    'antes/nan.sql': 'SELECT count(*) AS n FROM (SELECT taxa AS t FROM banco.taxas) WHERE t > 5',
    'antes/simples.sql': 'SELECT taxa FROM banco.taxas WHERE id > 1',
  };
  await using before = await openTransforms(fixture, files);
  await before.run();
  await database.pool.query('UPDATE sql_models SET needs_review = DEFAULT');

  await using after = await onFailingCluster('athena', files);
  const states = async () => (await after.run()).map(({ state }) => state);

  expect(await states()).toEqual(['unchanged', 'unchanged', 'unchanged', 'current']);
  expect(await states()).toEqual(['current', 'current', 'current', 'current']);
  expect(after.notices.filter((text) => text.includes('is rebuilt once'))).toEqual([
    expect.stringContaining('a decimal literal'),
    expect.stringContaining('a NULL in an IN list'),
    expect.stringContaining('NaN'),
  ]);
});
