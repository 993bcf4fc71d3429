// @module-tag slow
// @module-tag extended
import fc from 'fast-check';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type PipelineFixture, pipelineFixture } from '../../test/services/builders/pipelines.ts';
import { openTransforms } from '../../test/services/builders/transforms.ts';
import { times } from '../../test/services/runner/times.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { commit, loadTable, tableFiles } from '../lake/lake.ts';
import { definePipeline } from '../pipelines/pipelines.ts';
import { allRows, inTimeZone, openDuckDb } from '../platform/duckdb/session.ts';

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

type Sale = { id: number; em: string | null; valor: number };
type Model = { name: string; sql: string; zone?: string; of?: string; key?: string; test?: string };

const zone = 'America/Sao_Paulo';
const day = 'CAST(em AS DATE)';
const daily = `SELECT ${day} AS dia, sum(valor)::INT AS total FROM $sales GROUP BY 1`;

const right: Model = { name: 'right', sql: daily };
const wrongOf: Model = {
  name: 'wrong_of',
  of: day,
  sql: daily.replace('(em ', `(em AT TIME ZONE '${zone}' `),
};
const limited: Model = { name: 'limited', sql: `${daily} LIMIT 9` };
const running: Model = {
  name: 'running',
  sql: `SELECT dia, (sum(total) OVER (ORDER BY dia))::INT AS total FROM (${daily})`,
};
const models: Model[] = [
  right,
  wrongOf,
  running,
  { name: 'zoned', sql: daily, zone },
  {
    name: 'joined',
    sql: 'SELECT a.em::DATE AS dia, sum(b.valor)::INT AS total FROM $sales a JOIN $sales b ON a.id % 2 = b.id % 2 GROUP BY 1',
  },
  { name: 'above', sql: `${daily} HAVING sum(valor) > (SELECT avg(valor) FROM $sales)` },
  { name: 'instant', sql: daily.replace(day, "date_trunc('day', em)"), of: "date_trunc('day', em)", zone },
  { name: 'latest', sql: `SELECT max(${day}) AS dia, count(*) AS total FROM $sales`, of: `max(${day})` },
];

/** A model with duplicate rows. It can only be a transform file, since a pipeline's gold table needs a unique key. */
const repeated: Model = {
  name: 'repeated',
  sql: 'SELECT em::DATE AS dia, valor % 2 AS total FROM $sales',
  zone,
};

const sqlOver = (table: string, { sql }: Model): string => sql.replaceAll('$sales', table);

/** A pipeline whose source lists the given sales, with an incremental gold table for each model. */
const salesPipeline = (name: string, gold: readonly Model[]) => {
  let listed: readonly Sale[] = [];
  let days = 0;
  const pipeline = definePipeline({
    name,
    about: 'Sales',
    source: {
      kind: 'custom',
      name,
      read: async () => ({ body: Buffer.from(JSON.stringify(listed)), address: 'test', next: null }),
    },
    windows: [{ every: 'day', from: '2024-01-01' }],
    silver: {
      columns: { id: { type: 'int' }, em: { type: 'timestamptz' }, valor: { type: 'int' } },
      key: ['id'],
      deletes: { field: 'op', value: 'd' },
    },
    gold: gold.map((model) => ({
      name: `${name}_${model.name}`,
      sql: sqlOver(`silver.${name}`, model),
      zone: model.zone,
      key: [model.key ?? 'dia'],
      tests: model.test ? [{ name: 'few', sql: model.test }] : [],
      incremental: { column: 'dia', of: model.of },
    })),
  });

  return async (sales: readonly Sale[]) => {
    listed = sales;
    fixture.setClock(new Date(Date.UTC(2024, 0, 2 + days++, 12)).toISOString());
    return (await fixture.run(pipeline)).gold;
  };
};

const sale = (id: number, hour: number | null, valor: number): Sale => ({
  id,
  em: hour === null ? null : new Date(Date.UTC(2023, 11, 1, hour, 30)).toISOString(),
  valor,
});

const change = fc
  .record({
    id: fc.nat(7),
    // 01:30 in UTC is still the day before in São Paulo.
    hour: fc.constantFrom(1, 12, 25, 36, 49, 60, 73, null),
    valor: fc.nat(99),
    op: fc.constantFrom(undefined, undefined, undefined, 'd'),
  })
  .map(({ id, hour, valor, op }) => ({ ...sale(id, hour, valor), op }));

/** Computes a model from all sales on a plain DuckDB, without the lake. */
const fullBuilds = async (sales: readonly Sale[], all: readonly Model[]): Promise<object[]> => {
  await using session = await openDuckDb();
  const { connection } = session;
  await connection.run('CREATE TABLE sales (id INT, em TIMESTAMPTZ, valor INT)');
  for (const { id, em, valor } of sales)
    await connection.run('INSERT INTO sales VALUES (?, ?, ?)', [id, em, valor]);

  return await Array.fromAsync(all, (model) =>
    inTimeZone(connection, model.zone, () =>
      allRows(connection, `FROM (${sqlOver('sales', model)}) ORDER BY ALL`),
    ),
  );
};

it('keeps every incremental gold table and partitioned file equal to its full build', {
  timeout: times(120_000, 1_800_000),
}, async () => {
  let cases = 0;
  const step = fc.uniqueArray(change, { selector: ({ id }) => id, minLength: 1, maxLength: 2 });
  const history = fc.array(step, { minLength: 4, maxLength: times(4, 8) });

  const property = fc.asyncProperty(history, async (steps) => {
    const name = `caso${cases++}`;
    const take = salesPipeline(name, models);
    const files = [...models.slice(2, times(5, models.length)), repeated];
    const textOf = (model: Model): string =>
      `-- partition: dia\n-- zone: ${model.zone ?? 'UTC'}\n${sqlOver(`silver.${name}`, model)}`;
    await using folder = await openTransforms(
      fixture,
      Object.fromEntries(files.map((model) => [`${name}/${model.name}.sql`, textOf(model)])),
    );
    const tables = [
      ...models.map((model) => `gold.${name}_${model.name}`),
      ...files.map((model) => `${name}.${model.name}`),
    ];

    const sales = new Map<number, Sale>();
    const first = [1, 12, 25, 36, 60, 60].map((hour, id) => ({ ...sale(id, hour, 10 * id), op: undefined }));
    for (const changes of [first, ...steps]) {
      for (const each of changes)
        if (each.op) sales.delete(each.id);
        else sales.set(each.id, each);
      await take(changes);
      expect((await folder.run()).flatMap(({ error }) => error ?? [])).toEqual([]);

      const stored = await Array.fromAsync(tables, (table) => fixture.rows(table));
      expect(stored).toEqual(await fullBuilds([...sales.values()], [...models, ...files]));
    }
  });
  await fc.assert(property, { numRuns: times(1, 12), endOnFailure: true });
});

it('counts a sale at 22:30, writes only its partition, and says why it computed all', async () => {
  const take = salesPipeline('noite', [right, wrongOf, limited]);
  const paths = async (): Promise<string[]> =>
    (await tableFiles(fixture.lake, await loadTable(fixture.lake, 'gold.noite_wrong_of'))).map(
      ({ path }) => path,
    );
  await take([sale(1, 12, 40), sale(2, 36, 5), sale(3, 60, 7)]);
  const before = await paths();

  const outcomes = await take([sale(4, 25, 80)]);

  expect(outcomes.map(({ rows, partitions }) => ({ rows, ...partitions }))).toEqual([
    { rows: 1, computed: 1, written: 1, total: 3 },
    { rows: 1, computed: 1, written: 1, total: 3 },
    { rows: 3, written: 1, total: 3, computedAll: 'its SQL has LIMIT' },
  ]);
  expect(await fixture.rows('gold.noite_wrong_of')).toContainEqual({ dia: '2023-12-01', total: 120 });
  expect((await paths()).filter((path) => before.includes(path))).toHaveLength(2);
});

it('corrects a table that drifted under an earlier release at its first refresh, and says so', async () => {
  const take = salesPipeline('antiga', [wrongOf]);
  await take([sale(1, 12, 40), sale(2, 36, 5)]);
  const table = await loadTable(fixture.lake, 'gold.antiga_wrong_of');
  const lost = (await tableFiles(fixture.lake, table)).slice(0, 1);
  await commit(fixture.deps, { fence: 'none' }, [{ table, replace: lost, with: [] }]);
  await database.pool.query(
    "UPDATE sql_models SET may_have_drifted = true WHERE table_name = 'gold.antiga_wrong_of'",
  );

  const unchanged = [sale(1, 12, 40)];
  expect(await take(unchanged)).toMatchObject([{ partitions: { written: 1, total: 2, corrected: 1 } }]);
  expect(await take(unchanged)).toEqual([]);
});

it("checks a gold table's key by partition, and tests only changed partitions, even if it computes all", async () => {
  const test = 'SELECT 1 FROM result HAVING sum(total) > 50';
  const take = salesPipeline('diaria', [
    { ...limited, key: 'total', test },
    { ...right, key: 'total', test },
  ]);
  await take([sale(1, 12, 40)]);
  await take([sale(2, 36, 40)]);
  await database.pool.query(
    "UPDATE sql_models SET may_have_drifted = true WHERE table_name LIKE 'gold.diaria%'",
  );

  expect(await take([sale(3, 60, 40)])).toMatchObject(
    Array(2).fill({ partitions: { written: 1, total: 3 } }),
  );
  await expect(take([sale(4, 60, 20)])).rejects.toThrow('test "few" found a row');
});
