// @module-tag slow
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { type PipelineFixture, pipelineFixture } from '../../test/services/builders/pipelines.ts';
import { openTransforms } from '../../test/services/builders/transforms.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { findingOf } from '../alerts/findings.ts';
import { declarePersonal, findTable, firingAlerts, loadTable } from '../lake/lake.ts';
import { listRuns } from '../platform/jobs/runs.ts';
import { dueTransforms } from './due.ts';
import { planTransforms } from './plan.ts';
import { runTransforms } from './run.ts';
import { listTransforms } from './status.ts';
import { recordFiles, transformFileOf } from './store.ts';
import { outcomeText } from './text.ts';

const { signal } = new AbortController();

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

it('reports each mistake with its file and line, and builds the other tables', async () => {
  const mistakes: [path: string, text: string, error: string][] = [
    ['m/header.sql', '-- key: n\n-- zona: UTC\nSELECT 1 AS n', ':2: unknown header `-- zona:`'],
    ['m/late.sql', 'SELECT 1 AS n\n-- test: t\nFROM result\n-- key: n', ':4: move `-- key:` to the top'],
    ['m/twice.sql', '-- key: a\n-- key: b\nSELECT 1', ':2: `-- key:` is already on line 1'],
    ['m/zone.sql', '-- zone: Brasil\nSELECT 1', ':1: expected `-- zone:` a time zone'],
    ['m/feedback.sql', '-- feedback: changes\nSELECT 1', ':1: `-- feedback: changes` needs a line `-- key:`'],
    ['m/severity.sql', 'SELECT 1\n-- alert: a (crítico)\nFROM result', ':2: unknown severity (crítico)'],
    ['m/empty.sql', 'SELECT 1\n-- alert: a\n', ':2: expected a SELECT'],
    ['m/syntax.sql', '-- key: n\nSELECT 1\nFROM FROM', ':3: syntax error'],
    ['m/unknown.sql', "-- key: n\nSELECT 'ação ação ação' FROM\nm.x\n\n", ':3: table m.x'],
    ['m/dbt.sql', "SELECT *\nFROM {{ ref('a') }}", `:2: syntax error at or near "{"; dbt's Jinja`],
    ['m/label.sql', '-- label: n\nSELECT 1 AS n', ':1: move `-- label:` below'],
    ['m/labels.sql', 'SELECT 1 AS n\n-- alert: a\n-- label: uf\nFROM result', ':2: expected the column uf'],
    ['m/short.sql', 'FROM origem', ":1: write the table's full name, m.origem"],
    ['m/coluna.sql', '-- key: n\nSELECT n,\n  nada\nFROM m.origem', ':3: Binder Error'],
    ['m/held.sql', '\nFROM Guarda_Legal.x', ':2: a transform may not read guarda_legal'],
    ['m/file.sql', "FROM read_csv('x.csv')", ':1: the table function read_csv is not allowed'],
    ['m/a.sql', 'SELECT *\nFROM m.b', ':2: circular dependency: m.a reads m.b reads m.a'],
    ['m/b.sql', 'FROM m.a', ':1: circular dependency: m.b reads m.a reads m.b'],
    ['m/origem.sql', 'SELECT 2 AS n', ':1: cannot write to m.origem: it belongs to load'],
    ['gold/areas.sql', 'SELECT 1', ":1: cannot write to gold.areas: it is one of Lastro's own"],
    ['solto.sql', 'SELECT 1', ':1: expected the path NAMESPACE/TABLE.sql'],
  ];
  await using folder = await openTransforms(fixture, {
    ...Object.fromEntries(mistakes.map(([path, text]) => [path, text])),
    'm/good.sql': '\uFEFF-- key: n\r\n-- Nota: veja\r\n-- https://wiki.example\r\nFROM M.Origem;\r\n',
    'm/blocked.sql': 'FROM m.syntax',
  });
  await folder.put('m.origem', 'SELECT 1 AS n');

  const errors = (await folder.run()).flatMap(({ error }) => error ?? []);

  for (const [path, , error] of mistakes)
    expect.soft(errors.find((each) => each.startsWith(path))).toContain(path + error);
  expect(errors).toContainEqual(
    expect.stringContaining('m.blocked was not built, because it reads m.syntax'),
  );
  expect(await fixture.rows('m.good')).toEqual([{ n: 1 }]);
});

it('builds a named table and its relatives without looking at the other tables', async () => {
  await using folder = await openTransforms(fixture, {
    'foco/a.sql': 'FROM foco.origem',
    'foco/b.sql': 'FROM foco.a UNION ALL FROM foco.c',
    'foco/c.sql': 'SELECT 3 AS n',
    'foco/alheia.sql': 'FROM foco.origem',
  });
  await folder.put('foco.origem', 'SELECT 1 AS n');
  await folder.run('alheia');

  // The metadata cache belongs to a store object, so this one starts without it.
  const { lake } = folder.deps;
  const store = { ...lake.store, get: vi.fn(lake.store.get) };
  const built = await runTransforms({ ...folder.deps, lake: { ...lake, store } }, { names: ['a'], signal });

  expect(built.map(({ table, state }) => `${table} ${state}`)).toEqual([
    'foco.a done',
    'foco.c done',
    'foco.b done',
  ]);
  expect(store.get.mock.calls.filter(([key]) => key.includes('alheia'))).toEqual([]);
});

it('finds that nothing is due with the same number of statements for any number of files', async () => {
  await using folder = await openTransforms(fixture, { 'muitas/t0.sql': 'FROM muitas.origem' });
  await folder.put('muitas.origem', 'SELECT 1 AS n');

  const countStatements = async (): Promise<number[]> => {
    await folder.run();
    using postgres = vi.spyOn(database.pool, 'query');
    using duckdb = vi.spyOn(folder.deps.session.connection, 'run');
    expect(await dueTransforms(folder.deps)).toEqual([]);
    return [postgres.mock.calls.length, duckdb.mock.calls.length];
  };
  const forOne = await countStatements();

  await folder.write({ 'muitas/t1.sql': 'FROM muitas.t0', 'muitas/t2.sql': 'FROM muitas.t1' });
  expect(await countStatements()).toEqual(forOne);
});

it('keeps the old rows if a test fails, and the new ones if an alert fires or cannot run', async () => {
  const file = (alert: string): Record<string, string> => ({
    't/total.sql': `SELECT sum(n)::int AS n FROM t.vendas
      -- test: above the minimum
      SELECT * FROM result, t.limites WHERE n < piso
      -- alert: acima do teto (critical)
      ${alert}`,
  });
  const sound = file('SELECT n, teto FROM result, t.limites WHERE n > teto');
  const alerts = [{ name: 'acima do teto', severity: 'critical', rows: 1, values: 'n = 12, teto = 10' }];
  await using folder = await openTransforms(fixture, sound);
  await folder.put('t.limites', 'SELECT 0 AS piso, 10 AS teto');
  await folder.put('t.vendas', 'SELECT 12 AS n');
  expect(await folder.run()).toMatchObject([{ state: 'done', alerts }]);
  expect(await folder.run()).toMatchObject([{ state: 'current', alerts }]);

  await folder.put('t.vendas', 'SELECT -1 AS n');
  expect(await folder.run()).toMatchObject([
    { error: 't/total.sql:2: test "above the minimum" found 1 row', alerts },
  ]);
  expect(await fixture.rows('t.total')).toEqual([{ n: 12 }]);

  await folder.put('t.vendas', 'SELECT 11 AS n');
  await folder.write(file('SELECT nada FROM result'));
  const error = expect.stringContaining('t/total.sql:4: the alert failed to run');
  expect(await folder.run()).toMatchObject([{ state: 'done', error, alerts }]);
  expect(await fixture.rows('t.total')).toEqual([{ n: 11 }]);

  await folder.write(sound);
  await folder.run();
  await folder.put('t.limites', 'SELECT 0 AS piso, 20 AS teto');
  expect(await folder.run()).toMatchObject([{ state: 'unchanged', alerts: [] }]);
});

it("shows no text, personal column or CPF in an alert's values", async () => {
  await using folder = await openTransforms(fixture, {
    'p/copia.sql': `SELECT *, renda * 12 AS anual FROM p.clientes
      -- alert: a
      SELECT *, year(nascimento) AS ano FROM result`,
  });
  await folder.put(
    'p.clientes',
    "SELECT 'Ana' AS nome, 1234567890::BIGINT AS documento, 900 AS renda, DATE '1990-01-02' AS nascimento, 1 / 3 AS taxa, DATE '2026-01-02' AS dia",
  );
  await declarePersonal(fixture.lake, await loadTable(fixture.lake, 'p.clientes'), {
    renda: 'hidden',
    nascimento: { shown: 'clear' },
  });

  expect(await folder.run()).toMatchObject([{ alerts: [{ values: 'taxa = 0.333333, dia = 2026-01-02' }] }]);
});

it('raises one alert for each key, and shows text only if the alert asks for it and it is not personal', async () => {
  const file = (lines: string): Record<string, string> => ({
    'k/t.sql': `-- key: n, uf\nFROM k.origem\n-- alert: a\n${lines}\nSELECT *, 'R$ ' || n AS reais FROM result`,
  });
  await using folder = await openTransforms(fixture, file(''));
  await folder.put(
    'k.origem',
    "SELECT unnest(['SP', 'RJ']) AS uf, 1 AS n, 'Ana' AS nome, 'Bia' AS mae, '529.982.247-25' AS doc",
  );
  await declarePersonal(fixture.lake, await loadTable(fixture.lake, 'k.origem'), { mae: 'hidden' });
  const notice = vi.fn();
  expect(await runTransforms({ ...folder.deps, notice }, { names: [], signal })).toMatchObject([
    { alerts: [{ key: 'n = 1', rows: 2, values: 'n = 1; n = 1' }] },
  ]);
  expect(notice).toHaveBeenCalledWith(
    expect.objectContaining({ message: expect.stringContaining('add `-- label: uf`') }),
  );

  await folder.write(file('-- label: UF, mae, doc\n-- show: reais'));
  expect(await folder.run()).toMatchObject([{ alerts: [{ key: 'uf = RJ' }, { key: 'uf = SP' }] }]);
  const labels = { table: 'k.t', alert: 'a', key: 'uf = SP' };
  expect(await findingOf(database.pool, { name: 'TransformAlert', labels })).toBe(
    'Valores: uf = SP, n = 1, reais = R$ 1\nLinhas encontradas: 1',
  );
});

it('limits the keys of an alert without resolving one that still fires', async () => {
  await using folder = await openTransforms(fixture, {
    'l/t.sql': '-- key: n\nFROM l.origem\n-- alert: a\nFROM result ORDER BY n',
  });
  await folder.put('l.origem', 'SELECT 99::BIGINT AS n');
  await folder.run();
  await folder.put('l.origem', 'SELECT range AS n FROM range(100)');
  const [outcome] = await folder.run();
  expect(outcomeText(outcome).match(/rows that join it notify nobody/g)).toHaveLength(1);

  const alerts = await firingAlerts(database.pool, 'l.t');
  expect(alerts).toHaveLength(31);
  expect(alerts.slice(-2)).toMatchObject([{ key: 'n = 99' }, { key: 'outros', rows: 70 }]);
});

it("reports all failed tests in one run, which a worker's jobs for other tables do not repeat", async () => {
  await using folder = await openTransforms(fixture, {
    'f/a.sql':
      '-- key: n\nFROM f.origem\n-- test: um\nFROM result WHERE n = 1\n-- test: dois\nFROM result WHERE n > 0 ORDER BY n',
    'f/b.sql': 'FROM f.a',
  });
  const work = (name: string) => runTransforms(folder.deps, { names: [name], isWorker: true, signal });
  await folder.put('f.origem', 'SELECT range AS n FROM range(3)');
  await work('f.a');

  const error =
    'f/a.sql:3: test "um" found 1 row; f/a.sql:5: test "dois" found 2 rows; for example {"n":"1"}';
  expect(await work('f.b')).toMatchObject([{ error }, { state: 'failed' }]);
  expect(await listRuns(database.pool, { subject: 'f.a' })).toHaveLength(1);

  await folder.put('f.origem', 'SELECT range AS n FROM range(1)');
  expect(await work('f.a')).toMatchObject([{ state: 'done' }, { state: 'done' }]);
});

it('plans a chain from the planned rows of each source, and writes nothing', async () => {
  await using folder = await openTransforms(fixture, {
    'q/z.sql': '-- partition: n\nSELECT range AS n FROM range(3)',
  });
  await folder.run();
  await folder.write({
    'q/z.sql': '-- partition: n\nSELECT range AS n FROM range(1, 5)',
    'q/a.sql': 'FROM q.z\n-- alert: four\nFROM result WHERE n = 4',
  });

  const partitions = { written: 3, total: 5 };
  expect(await planTransforms(folder.deps, { names: [], signal })).toMatchObject([
    { table: 'q.z', reason: 'its definition changed', change: { added: 2, removed: 1, partitions } },
    { table: 'q.a', change: { isNew: true, rows: 4 }, alerts: [{ name: 'four', rows: 1 }] },
  ]);
  expect(await findTable(fixture.lake, 'q.a')).toBeNull();
  expect(await folder.run('a')).toMatchObject([
    { table: 'q.z', partitions },
    { table: 'q.a', rows: 4 },
  ]);
});

it('follows edits of the columns, the key and the partition', async () => {
  await using folder = await openTransforms(fixture, {});
  const edits: [string, object[]][] = [
    ['-- key: a\nSELECT 1 AS a WHERE false', []],
    ["-- key: b\nSELECT 'x' AS b", [{ b: 'x' }]],
    ["-- partition: c\nSELECT 'x' AS b, 2 AS c", [{ b: 'x', c: 2 }]],
    ["-- partition: b\nSELECT 'x' AS b, 2 AS c", [{ b: 'x', c: 2 }]],
    ["SELECT 'y' AS b, 2 AS c", [{ b: 'y', c: 2 }]],
  ];

  for (const [text, rows] of edits) {
    await folder.write({ 'e/t.sql': text });
    expect(await folder.run()).toMatchObject([{ state: 'done' }]);
    expect(await fixture.rows('e.t')).toEqual(rows);
  }
});

it("makes a table due for workers after an edit, a source's change or a new period in its zone", async () => {
  vi.stubEnv('LASTRO_RUN_TRIGGER', 'schedule');
  onTestFinished(() => void vi.unstubAllEnvs());
  await using folder = await openTransforms(fixture, {
    'w/daily.sql': '-- zone: America/Sao_Paulo\nSELECT 1 AS n\n-- alert: a\nSELECT current_date',
    'w/hourly.sql': '-- every: hour\nSELECT 1 AS n',
    'w/plain.sql': 'FROM w.origem',
  });
  const workAt = async (time: string): Promise<string[]> => {
    fixture.setClock(`2026-03-02T${time}:00Z`);
    const due = await dueTransforms(folder.deps);
    if (due.length > 0) await folder.run(...due);
    return due.toSorted();
  };

  expect(await workAt('01:30')).toEqual(['w.daily', 'w.hourly', 'w.plain']);
  expect(await workAt('01:40')).toEqual([]);
  await folder.put('w.origem', 'SELECT 1 AS n');
  expect(await workAt('01:41')).toEqual(['w.plain']);
  await folder.put('w.origem', 'SELECT 2 AS n');
  expect(await workAt('01:42')).toEqual([]);
  expect(await workAt('01:46')).toEqual(['w.plain']);

  await folder.write({ 'w/plain.sql': 'SELECT nada FROM w.origem' });
  expect(await workAt('01:47')).toEqual(['w.plain']);
  expect(await workAt('02:00')).toEqual(['w.hourly']);
  expect(await workAt('02:47')).toEqual(['w.plain']);
  await folder.write({ 'w/plain.sql': 'FROM w.origem' });
  expect(await workAt('02:48')).toEqual(['w.plain']);
  expect(await workAt('03:00')).toEqual(['w.daily', 'w.hourly']);
});

it("leaves the failure of a user's command alone until a source changes", async () => {
  await using folder = await openTransforms(fixture, { 'u/t.sql': '-- key: n\nFROM u.origem' });
  await folder.put('u.origem', 'SELECT 1 AS n FROM range(2)');
  await folder.run();
  expect(await dueTransforms(folder.deps)).toEqual([]);

  await folder.put('u.origem', 'SELECT 1 AS n');
  expect(await dueTransforms(folder.deps)).toEqual(['u.t']);
});

it("keeps a removed file's table and ends its alerts, but not for a worker that never had the file", async () => {
  const db = database.pool;
  const files = { 'r/t.sql': 'SELECT 1 AS n\n-- alert: a\nFROM result' };
  await using folder = await openTransforms(fixture, files);
  await folder.run();
  await recordFiles(db, { folder: undefined, files: [], isWorker: true });
  expect(await firingAlerts(db, 'r.t')).toHaveLength(1);
  expect(await transformFileOf({ db, folder: folder.folder }, 'r.t')).toContain('r/t.sql');

  await rm(join(folder.folder, 'r/t.sql'));
  await folder.run();
  expect(await listTransforms(folder.deps)).toContainEqual(
    expect.objectContaining({ table: 'r.t', state: 'removed' }),
  );
  expect(await firingAlerts(db, 'r.t')).toEqual([]);
  expect(await fixture.rows('r.t')).toEqual([{ n: 1 }]);
  expect(await transformFileOf({ db, folder: folder.folder }, 'r.t')).toBeUndefined();

  await folder.write(files);
  expect(await folder.run()).toMatchObject([{ alerts: [{ name: 'a' }] }]);
});
