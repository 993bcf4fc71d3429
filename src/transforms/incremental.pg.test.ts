// @module-tag slow
import { rm } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type PipelineFixture, pipelineFixture } from '../../test/services/builders/pipelines.ts';
import { openTransforms } from '../../test/services/builders/transforms.ts';
import { times } from '../../test/services/runner/times.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { partitionedModelsEqualFullBuilds } from '../../test/services/suites/partitioned-models.ts';
import { type Change, commit } from '../lake/commit.ts';
import { parseTableName } from '../lake/iceberg/catalog.ts';
import { commitTable } from '../lake/iceberg/commit.ts';
import { erasedProperty, personalProperty } from '../lake/iceberg/governance.ts';
import { changeSchema, loadTable, setProperties, tableFiles } from '../lake/iceberg/tables.ts';
import { compactTable } from '../lake/maintenance/compact.ts';
import { expireSnapshots } from '../lake/maintenance/expire.ts';
import { writeDataFiles } from '../lake/parquet/writer.ts';
import { planTransforms } from './plan.ts';
import { planText } from './text.ts';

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

it('keeps random partitioned models equal to their full builds, and computes only the affected partitions', {
  timeout: times(300_000, 1_800_000),
}, async () => {
  await partitionedModelsEqualFullBuilds(fixture, {
    histories: times(1, 15),
    files: 5,
    domains: 2,
    nights: 7,
  });
});

const daily = (space: string, rest = ''): string =>
  `-- partition: dia\nSELECT dia, CAST(sum(valor) AS INTEGER) AS total FROM ${space}.vendas GROUP BY dia${rest}`;

const sale = (day: number, valor: number): string =>
  `SELECT DATE '2024-01-0${day}' AS dia, ${valor} AS valor`;

/** Builds `sql` as `SPACE.modelo` over three days of sales, each in a file of its own. */
const openSales = async (space: string, sql = daily(space)) => {
  const folder = await openTransforms(fixture, { [`${space}/modelo.sql`]: sql });
  const { deps } = folder;
  const name = `${space}.vendas`;
  const add = async (rows: string, change: Pick<Change, 'summary'> = {}): Promise<void> => {
    const table = await loadTable(deps.lake, name);
    await commit(deps, { fence: 'none' }, [
      { table, append: await writeDataFiles(deps, table, `(${rows})`), ...change },
    ]);
  };
  const refresh = async () => {
    const [outcome] = await folder.run();
    return { rows: outcome?.rows, error: outcome?.error, ...outcome?.partitions };
  };

  await folder.put(name, sale(1, 10));
  for (const day of [2, 3]) await add(sale(day, 10));
  await folder.put(`${space}.lojas`, 'SELECT 10 AS id');
  await refresh();
  return { ...folder, name, add, refresh };
};

const removeFiles = async (name: string, keep: number): Promise<void> => {
  const files = await tableFiles(fixture.lake, await loadTable(fixture.lake, name));
  const oldest = files.toSorted((a, b) => b.fileSequenceNumber - a.fileSequenceNumber).slice(keep);
  for (const { path } of oldest) await rm(fileURLToPath(path));
};

it('reads no file of other partitions, and still counts all rows of the table', async () => {
  await using sales = await openSales('leitura');
  await sales.add(sale(3, 5));
  await removeFiles(sales.name, 2);

  expect(await sales.refresh()).toEqual({ rows: 3, computed: 1, written: 1, total: 3 });
  expect(await fixture.rows('leitura.modelo', 'total')).toEqual([10, 10, 15].map((total) => ({ total })));
});

it('takes neither a compaction nor an unchanged redelivery for a change', async () => {
  await using sales = await openSales('igual');
  await compactTable(sales.deps, sales.name);
  await compactTable(sales.deps, 'igual.modelo');
  await sales.put(sales.name, [1, 2, 3].map((day) => sale(day, 10)).join(' UNION ALL '));

  expect(await sales.refresh()).toMatchObject({ computed: 0, written: 0 });
});

type Sales = Awaited<ReturnType<typeof openSales>>;

const doubts: Record<string, (sales: Sales) => Promise<unknown>> = {
  'had an erasure': ({ add }) => add(sale(1, 1), { summary: { [erasedProperty]: '2024-01-01' } }),
  'the columns of': ({ deps, name }) =>
    changeSchema(deps.lake, name, [{ add: { name: 'nova', type: 'int' } }]),
  'have expired': async ({ deps, name, put }) => {
    await put(name, sale(1, 1));
    await expireSnapshots(deps.lake, name, { olderThan: new Date(Date.now() + 1_000) });
  },
  'was changed by another engine': async ({ deps, name, add }) => {
    await add(sale(1, 1));
    await commitTable(deps.lake, parseTableName(name), undefined, async ({ metadata }) => ({
      ...metadata,
      snapshots: metadata.snapshots.map((each) => ({
        ...each,
        summary: { operation: each.summary.operation },
      })),
    }));
  },
  'may affect any partition': async ({ deps, name }) => {
    const { snapshots } = (await loadTable(deps.lake, name)).metadata;
    await commit(deps, { fence: 'none' }, [{ table: name, rollbackTo: snapshots[0]?.['snapshot-id'] ?? '' }]);
  },
  // Release 0.10.0 names the partitions that a gold table's `of` gives.
  'an earlier release changed its source': ({ deps, name }) =>
    deps.pool.query("SELECT mark_sql_model($1, '{2024-01-01}')", [name.replace('vendas', 'modelo')]),
  'its table was changed': ({ deps, name }) =>
    commit(deps, { fence: 'none' }, [
      {
        table: name.replace('vendas', 'modelo'),
        deleteWhere: [{ column: 'dia', op: '=', value: '2024-01-01' }],
        using: deps,
      },
    ]),
};

it.each(Object.entries(doubts).map(([reason, cause], at) => ({ reason, cause, space: `duvida${at}` })))(
  'computes all once, and says "$reason"',
  async ({ reason, cause, space }) => {
    await using sales = await openSales(space);
    await cause(sales);
    if (!reason.includes('earlier release')) await sales.add(sale(2, 1));
    expect((await sales.refresh()).computedAll).toContain(reason);

    await sales.add(sale(2, 1));
    expect(await sales.refresh()).toMatchObject({ computed: 1 });
  },
);

it.each([
  ['externa1', '-- partition: dia\n'],
  ['externa2', ''],
])("refreshes %s once after another engine's commit to its source", async (space, header) => {
  await using sales = await openSales(space, `${header}SELECT dia, valor FROM ${space}.vendas`);
  await doubts['was changed by another engine']?.(sales);
  // Another engine marks no table as stale.
  await database.pool.query('DELETE FROM sql_model_stale');

  expect(await sales.run()).toMatchObject([{ state: 'done', rows: 4 }]);
  expect(await sales.run()).toMatchObject([{ state: 'current' }]);
});

it('computes all only when a table without the partition changes, and says so in the plan', async () => {
  await using sales = await openSales(
    'juncao',
    daily('juncao').replace('GROUP', 'LEFT JOIN juncao.lojas ON id = valor GROUP'),
  );
  await sales.put('juncao.lojas', 'SELECT 10 AS id');
  await sales.add(sale(1, 1));
  expect(await sales.refresh()).toMatchObject({ computed: 1 });

  await sales.put('juncao.lojas', 'SELECT 10 AS id FROM range(2)');
  const reason = 'juncao.lojas changed, and its SQL joins it without dia';
  const plans = await planTransforms(sales.deps, { names: [], signal: new AbortController().signal });
  expect(plans.map(planText).join()).toContain(`would compute all partitions, because ${reason}`);
  expect(await sales.refresh()).toMatchObject({ computedAll: reason, written: 3 });
});

it('checks the key and runs the tests on the whole table and whole sources', async () => {
  const test = `\n-- test: complete
    SELECT 1 FROM result HAVING sum(total) <> (SELECT sum(valor) FROM inteira.vendas) OR sum(total) > 100`;
  await using sales = await openSales('inteira', daily('inteira', test));
  await sales.add(sale(4, 60));
  expect(await sales.refresh()).toMatchObject({ computed: 1 });
  await sales.add(sale(5, 20));
  expect((await sales.refresh()).error).toContain('test "complete" found 1 row');

  await using keyed = await openSales(
    'chave',
    `-- key: n\n-- partition: dia\nSELECT dia, day(dia) + valor AS n FROM chave.vendas`,
  );
  await keyed.add(sale(4, 7));
  expect((await keyed.refresh()).error).toContain('its key is not unique: {"n":"11"}');
});

it('fails like a full build on a row whose partition cannot be computed, unless the query leaves it out', async () => {
  const sql = `-- partition: dia\nSELECT make_date(2024, valor, 1) AS dia FROM falha.vendas WHERE valor <> 13`;
  await using sales = await openSales('falha', sql);

  await sales.add(sale(1, 13));
  expect(await sales.refresh()).toMatchObject({ computed: 0 });
  await sales.add(sale(1, 14));
  expect((await sales.refresh()).error).toContain('Date out of range');
});

it('records which files feed which partitions, except for a personal column', async () => {
  const records = async (table: string): Promise<number | null> =>
    (await database.pool.query('SELECT FROM sql_model_files WHERE table_name = $1', [table])).rowCount;
  const byMonth = (space: string): string =>
    `-- partition: m\nSELECT day(dia) AS m, valor FROM ${space}.vendas`;

  await using sales = await openSales('registro', byMonth('registro'));
  await sales.add(sale(4, 1));
  await sales.refresh();
  await sales.add(sale(4, 2));
  await removeFiles(sales.name, 2);
  expect(await sales.refresh()).toEqual({ rows: 5, computed: 1, written: 1, total: 4 });
  expect(await records('registro.modelo')).toBe(5);

  await using personal = await openSales('pessoal', byMonth('pessoal'));
  await setProperties(fixture.lake, personal.name, { [personalProperty]: JSON.stringify({ dia: 'masked' }) });
  await personal.add(sale(4, 1));
  const marks = await database.pool.query(
    "SELECT group_key FROM sql_model_stale WHERE table_name = 'pessoal.modelo'",
  );
  expect(marks.rows).toEqual([{ group_key: '[]' }]);
  expect(await personal.refresh()).toMatchObject({ computed: 1 });
  expect(await records('pessoal.modelo')).toBe(0);
});
