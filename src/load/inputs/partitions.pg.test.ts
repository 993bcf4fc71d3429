// @module-tag slow
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Loading, startLoading, typesOf } from '../../../test/files/loading.ts';

let t: Loading;
beforeAll(async () => {
  t = await startLoading();
});
afterAll(() => t.close());

const balances = 'conta,saldo\nA,10.50\nB,14.00\n';
const putDays = async (root: string, ...days: number[]): Promise<void> => {
  for (const day of days) await t.file(`${root}/dt=2026-12-0${day}/part-00000.csv`, balances);
};
const load = (root: string, ...args: string[]) => t.load(join(t.folder, root), `p.${root}`, ...args);
const daysOf = async (root: string, column = 'dt') =>
  (await t.rows(`SELECT day(${column}) FROM p.${root} WHERE conta = 'A' ORDER BY 1`)).flat();

it('a folder is a column, and equal days are each loaded once, by whichever path', async () => {
  await putDays('dias', 4, 5, 6);
  await t.file('dias/_SUCCESS', '');
  const first = await t.load(join(t.folder, 'dias/*/*.csv'), 'p.dias');
  expect([first.rows, typesOf(first).at(-1)]).toEqual([6, 'dt date']);

  await t.lastro(['table', 'alter', 'p.dias', '--rename', 'dt=dia']);
  await putDays('dias', 7);
  expect(await load('dias', '--recipe', '{"columns":{}}')).toMatchObject({ rows: 2, notices: [] });

  for (const copy of ['copia/dt=2026-12-07/outro.csv', 'copia/solto.csv'])
    expect((await t.load(await t.file(copy, balances), 'p.dias')).rows).toBe(0);
  expect(await daysOf('dias', 'dia')).toEqual([4, 5, 6, 7]);
});

it('an existing table gains the column only on request, and loads no file twice', async () => {
  await putDays('antiga', 5, 6);
  await load('antiga', '--no-partitions');
  await expect(load('antiga')).rejects.toThrow(/dt=2026-12-06.*--partitions.*--no-partitions/);
  expect(await load('antiga', '--no-partitions')).toMatchObject({ rows: 0 });
  expect(await t.load(join(t.folder, 'antiga/dt=2026-12-05'), 'p.antiga')).toMatchObject({
    rows: 0,
    notices: [expect.stringContaining('--partitions')],
  });

  await load('antiga', '--partitions');
  expect(await daysOf('antiga')).toEqual([6, null]);
  await load('antiga', '--replace');
  expect(await daysOf('antiga')).toEqual([5, 6]);
});

it("a file's own column and --from-name win over a folder", async () => {
  await t.file('propria/uf=SP/loja=1/canal=app/v_centro.csv', 'UF,n\nRJ,1\n');
  await t.file('propria/uf=SP/loja=1/canal=web/v_norte.csv', 'UF,n,canal\nMG,2,balcao\n');

  await load('propria', '--from-name', 'v_{loja}.csv');

  expect(await t.rows('SELECT uf, loja, canal FROM p.propria ORDER BY n')).toEqual([
    ['RJ', 'centro', 'app'],
    ['MG', 'norte', 'balcao'],
  ]);
});

it('values are unescaped and typed, also if the first is null, and can be part of a key', async () => {
  await t.file('tipos/mes=01/agencia=0001/dia=__HIVE_DEFAULT_PARTITION__/000000_0', 'n\n1\n');
  await load('tipos', '--key', 'mes,n');
  const next = await t.file("tipos/mes=10/agencia=d'%C3%A1gua%2F5%25+/dia=2026-10-01/000000_0", 'n\n1\n');

  expect(typesOf(await t.load(next, 'p.tipos', '--key', 'mes,n')).slice(1)).toEqual([
    'mes long',
    'agencia string',
    'dia date',
  ]);
  expect(await t.rows('SELECT mes, agencia, dia FROM p.tipos ORDER BY mes')).toEqual([
    [1, '0001', null],
    [10, "d'água/5%+", '2026-10-01'],
  ]);
});

it.each([
  ['delta', '_delta_log/0.json', 'dt=1/0.parquet', ''],
  ['flat', '_delta_log/0.json', '0.parquet', ''],
  ['named', '_delta_log/0.json', '0.parquet', '0.parquet'],
  ['hudi', '.hoodie/hoodie.properties', '2026/12/0.parquet', '**/*.parquet'],
  ['iceberg', 'metadata/v1.metadata.json', 'data/dt=1/0.parquet', 'data'],
])("a table's files are not loaded, since they keep deleted rows: %s", async (root, log, file, source) => {
  await t.file(`${root}/${log}`, '{}');
  await t.file(`${root}/${file}`, 'PAR1');

  await expect(t.load(join(t.folder, root, source), `p.${root}`)).rejects.toThrow('export its current rows');
});

it("an unfinished job's files are skipped unless named", async () => {
  await putDays('spark', 4, 5);
  await t.file('spark/_temporary/0/dt=2026-12-06/part-00000.csv', balances);
  const pattern = join(t.folder, 'spark/**/*.csv');
  expect((await t.load(pattern, 'p.spark')).rows).toBe(4);

  expect((await load('spark')).notices).toEqual([expect.stringContaining('unfinished job')]);
  expect((await t.load(join(t.folder, 'spark/_temporary/**/*.csv'), 'p.spark')).rows).toBe(2);
});

it("a file outside the folders may add a column, although it lacks the folders' column", async () => {
  await putDays('fora', 4);
  await load('fora');

  const later = await t.file('avulso.csv', 'conta,saldo,moeda\nC,1.00,BRL\n');
  expect(await t.load(later, 'p.fora')).toMatchObject({ rows: 1, addedColumns: ['moeda'] });
});
