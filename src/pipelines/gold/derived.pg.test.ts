// @module-tag slow
// @module-tag extended
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { loadCommands } from '../../lake/cli.ts';
import { commit, currentSchema, loadTable } from '../../lake/lake.ts';
import { expireSnapshots } from '../../lake/maintenance/expire.ts';
import { maintainTables } from '../../lake/maintenance/maintain.ts';
import { definePipeline } from '../define.ts';
import type { Gold, Pipeline, Silver } from '../definition/declaration.ts';
import { planPipeline } from '../plan.ts';
import { rollbackPipeline } from '../rollback.ts';

const { register } = await loadCommands();

let database: TestDatabase;
let fixture: PipelineFixture;
let records: object[] = [];
const { signal } = new AbortController();
beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool);
});
afterAll(async () => {
  await fixture.close();
  await database.drop();
});

const long = { type: 'long' } as const;
const make = (name: string, gold: Gold[] = [], silver: Partial<Silver> = {}): Pipeline =>
  definePipeline({
    name,
    about: 'a list',
    source: {
      kind: 'custom',
      name,
      read: async () => ({ body: Buffer.from(JSON.stringify(records)), address: 'test', next: null }),
    },
    windows: { full: true, every: 'day' },
    silver: { columns: { id: long, c: long }, key: ['id'], ...silver },
    gold,
  });

const take = (pipeline: Pipeline, day: number, given: object[]) => {
  records = given;
  fixture.setClock(`2024-01-0${day}T02:00:00Z`);
  return fixture.run(pipeline);
};
const typesOf = async (table: string): Promise<string[]> =>
  currentSchema((await loadTable(fixture.lake, table)).metadata).fields.map(
    ({ name, type }) => `${name} ${type}`,
  );

it("a gold model sums integers exactly, and its table's columns follow its SQL", async () => {
  const model = (columns: string) =>
    make('cents', [{ name: 'cents', key: ['k'], sql: `SELECT ${columns} FROM silver.cents` }]);
  await take(model('1 AS k, sum(c) AS total, 0 AS old'), 1, [
    { id: 1, c: '9007199254740992' },
    { id: 2, c: 1 },
  ]);
  expect(await typesOf('gold.cents')).toEqual(['k int', 'total decimal(38, 0)', 'old int']);
  expect(await fixture.rows('gold.cents', 'total')).toEqual([{ total: '9007199254740993' }]);
  const changed = model("sum(c)::BIGINT AS total, 'all' AS k");
  expect((await planPipeline({ ...fixture.deps, pipelines: [changed] }, changed)).changes).toMatchObject([
    { difference: { added: 1, removed: 1 } },
  ]);
  await fixture.run(changed);
  expect(await typesOf('gold.cents')).toEqual(['total long', 'k string']);
  expect(await fixture.rows('gold.cents')).toEqual([{ total: '9007199254740993', k: 'all' }]);
});

it('a gold sum column that an earlier release created as a double returns doubles until a sum is too large for one, then keeps every digit', async () => {
  const pipeline = make('old', [
    { name: 'old', key: ['k'], sql: 'SELECT 1 AS k, sum(c) AS total FROM silver.old' },
  ]);
  await take(pipeline, 1, [{ id: 1, c: 1 }]);
  const columns = [
    { name: 'k', type: 'int' },
    { name: 'total', type: 'double' },
  ] as const;
  await commit(fixture.deps, { fence: 'none' }, [{ table: 'gold.old', append: [], schema: [{ columns }] }]);
  await take(pipeline, 2, [{ id: 1, c: 2 }]);
  expect(await fixture.rows('gold.old', 'total')).toEqual([{ total: 2 }]);
  await take(pipeline, 3, [{ id: 1, c: '9007199254740993' }]);
  expect(await fixture.rows('gold.old', 'total')).toEqual([{ total: '9007199254740993' }]);
});

it('a rebuild can give an undeclared field a type and change the type of a key, and can be rolled back', async () => {
  const { windows } = await take(make('fees'), 1, [{ id: 1, c: 1, fee: '2.50' }]);
  await take(make('fees'), 2, [{ id: 1, c: 1, fee: '3.50' }]);
  const idsOf = async () =>
    currentSchema((await loadTable(fixture.lake, 'silver.fees')).metadata).fields.map(({ id }) => id);
  const before = await idsOf();
  const typed = make('fees', [], {
    columns: { id: { type: 'string' }, c: long, fee: { type: 'decimal(18,2)' } },
  });
  expect((await planPipeline({ ...fixture.deps, pipelines: [typed] }, typed)).changes).toHaveLength(1);
  await fixture.run(typed, { rebuild: true });
  expect((await idsOf()).filter((id) => !before.includes(id))).toHaveLength(2);
  await take(typed, 3, [{ id: 1, c: 1, fee: '4.50' }]);
  expect(await fixture.rows('silver.fees', 'id, fee * 2 AS fee')).toEqual([{ id: '1', fee: '9.00' }]);
  expect(await fixture.rows('silver.fees_historico', 'sum(fee) AS fee')).toEqual([{ fee: '6.00' }]);
  const old = make('fees');
  await rollbackPipeline({ ...fixture.deps, pipelines: [old] }, old, {
    run: windows[0]?.runId ?? '',
    before: false,
    signal,
  });
  expect(await fixture.rows('silver.fees', 'id + 1 AS id, fee')).toEqual([{ id: '2', fee: '2.50' }]);
});

it('a column removed from the pipeline definition becomes text, and a field declared as ignored reaches neither silver nor quarantine', async () => {
  const valor = { type: 'decimal(18,2)' } as const;
  const person = { id: 1, cpf: '90000030163', valor: '2.50' };
  await take(make('people', [], { columns: { id: long, cpf: { type: 'string' }, valor } }), 1, [person]);
  const slim = make('people', [], { columns: { id: long }, ignore: ['cpf'], budget: { share: 1 } });
  const { windows } = await take(slim, 2, [person, { ...person, id: 'x' }]);
  expect(windows).toMatchObject([{ state: 'done' }, { report: { added: 0, quarantined: 1 } }]);
  expect(windows[0]?.report.notices).toContainEqual(expect.stringContaining('"valor" is no longer declared'));
  expect((await typesOf('silver.people')).slice(0, 2)).toEqual(['id long', 'valor string']);
  expect(await typesOf('silver.people_historico')).not.toContain('cpf string');
  expect(await fixture.rows('silver.people_quarentena', 'registro')).toEqual([
    { registro: '{"id":"x","valor":"2.50"}' },
  ]);
});

it('a broken gold model blocks only the models that read it', async () => {
  const model = (name: string, sql: string): Gold => ({ name, key: ['id'], sql });
  const other = make('other', [
    model('broken', 'SELECT 1 AS id FROM silver.mine'),
    model('reader', 'SELECT id FROM gold.broken'),
  ]);
  const mine = make('mine', [model('mine', 'SELECT id FROM silver.mine')]);
  records = [{ id: 1 }, { id: 2 }];
  expect(await fixture.run(mine, {}, { pipelines: [other, mine] })).toMatchObject({
    gold: [{ gold: 'mine', state: 'done' }],
    goldFailures: [
      { gold: 'broken', error: expect.stringContaining('not unique') },
      { gold: 'reader', error: expect.stringContaining('because it reads gold.broken') },
    ],
  });
  const own = make('own', [
    model('own_a', 'SELECT nothing FROM silver.own'),
    model('own_typo', 'SELEC 1'),
    model('own_b', 'SELECT id FROM silver.own'),
  ]);
  await expect(fixture.run(own)).rejects.toThrow('gold.own_typo');
  expect(await fixture.rows('gold.own_b')).toHaveLength(2);
});

it('a test added to a gold model runs immediately, without new data', async () => {
  const model = { name: 'tested', key: ['id'], sql: 'SELECT id FROM silver.tested' };
  await take(make('tested', [model]), 1, [{ id: 1 }, { id: 2 }]);
  const tests = [{ name: 'small', sql: 'SELECT * FROM result WHERE id > 1' }];
  await expect(fixture.run(make('tested', [{ ...model, tests }]))).rejects.toThrow(
    'test "small" found a row',
  );
});

it.each(['kept', 'expired'])(
  "a run made after an idle week can be rolled back whether the table's previous snapshot was kept or has expired (%s)",
  async (state) => {
    const pipeline = make(`weekly_${state}`);
    const table = `silver.${pipeline.name}`;
    const weekAgo = { ...fixture.lake, clock: () => new Date(Date.now() - 7 * 86_400_000) };
    records = [{ id: 1, c: 1 }];
    fixture.setClock('2024-01-01T02:00:00Z');
    await fixture.run(pipeline, {}, { lake: weekAgo });
    const bad = (await take(pipeline, 8, [{ id: 1, c: 999 }])).windows[0]?.runId ?? '';
    const rewriteDeps = () => Promise.reject(new Error('not needed'));
    await maintainTables(fixture.lake, { names: [table], scope: 'metadata', signal, rewriteDeps });
    expect((await loadTable(fixture.lake, table)).metadata.snapshots).toHaveLength(2);
    if (state === 'expired') await expireSnapshots(fixture.lake, table, { olderThan: new Date() });
    await rollbackPipeline({ ...fixture.deps, pipelines: [pipeline] }, pipeline, {
      run: bad,
      before: true,
      signal,
    });
    expect(await fixture.rows(table, 'c')).toEqual([{ c: '1' }]);
    expect(await fixture.rows(`${table}_historico`)).toEqual([]);
    expect((await fixture.run(pipeline)).windows).toEqual([]);
  },
);

it.each(['silver.cents', 'silver.cents_historico', 'bronze.cents', 'gold.cents'])(
  '`table rollback` is refused for the pipeline table %s',
  async (table) => {
    const env = { LASTRO_HOME: fixture.folder };
    await expect(
      runCommand(register, ['table', 'rollback', table, '--to', '1'], { pool: database.pool, env }),
    ).rejects.toThrow('use `lastro pipeline rollback');
  },
);
