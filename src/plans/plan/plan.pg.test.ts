// @module-tag slow
import { glob, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import {
  type LakeProject,
  openLakeProject,
  refundsDomain,
  salesPipeline,
  salesProject,
} from '../../../test/services/builders/lake-project.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';

let database: TestDatabase;
let project: LakeProject;

beforeAll(async () => {
  database = await testDatabase();
  project = await openLakeProject(salesProject, { pool: database.pool, env: { DATABASE_URL: database.url } });
  await project.build();
});
afterAll(async () => {
  await project[Symbol.asyncDispose]();
  await database.drop();
});

const plan = async (changes: Record<string, string>, ...args: string[]) => {
  await project.edit(changes);
  return project.lastro('plan', ...args);
};

const storedFiles = (pattern: string): Promise<string[]> =>
  Array.fromAsync(glob(join(project.settings.LASTRO_HOME, 'store/warehouse', pattern)));

const netSales = {
  'pipelines/vendas.ts': salesPipeline({
    from: 'liquido',
    columns: "filial: { type: 'string', from: 'loja' }",
  }),
};

it('reads no data file if nothing changed', async () => {
  const files = await storedFiles('**/*.parquet');
  for (const file of files) await rename(file, `${file}.away`);
  onTestFinished(async () => {
    for (const file of files) await rename(`${file}.away`, file);
  });

  expect(files).not.toEqual([]);
  expect(await plan({})).toMatchObject({ stdout: 'No table would change.\n', exitCode: 0 });
});

it('plans a new silver column together with its reader, and stores nothing', async () => {
  const before = await storedFiles('**');
  const reader =
    '-- key: filial\nSELECT filial, count(*) AS n FROM silver.vendas GROUP BY 1\n-- alert: poucas\nFROM result WHERE n < 2';

  const { stdout, exitCode } = await plan({ ...netSales, 'transforms/gold/filiais.sql': reader });

  expect(stdout).toBe(`silver.vendas  changed definition   + filial, 3 of 3 rows change
  sum of valor: 1,250.00 → 1,125.00 (−10.0%)
  id = 1: valor 1,000.00 → 900.00
  id = 2: valor 200.00 → 180.00
  id = 3: valor 50.00 → 45.00
gold.receita   reads silver.vendas  2 of 2 rows change
  sum of total: 1,250.00 → 1,125.00 (−10.0%)
  dia = 2027-01-01: total 1,200.00 → 1,080.00
  dia = 2027-01-02: total 50.00 → 45.00
gold.filiais   new definition       a new table with 2 rows: filial, n
  would fire WARNING: poucas (1 row)
  sum of n: 3
  + filial = Centro: n 2
  + filial = Norte: n 1
gold.painel    reads gold.receita   2 of 2 rows change
  sum of saldo: 1,239.75 → 1,114.75 (−10.1%)
  dia = 2027-01-01: saldo 1,189.75 → 1,069.75
  dia = 2027-01-02: saldo 50.00 → 45.00
4 tables would change.
`);
  expect(exitCode).toBe(0);
  expect(await storedFiles('**')).toEqual(before);
});

it('says why a partitioned table would always compute all partitions', async () => {
  const sql = '-- partition: dia\nSELECT dia, sum(total) OVER (ORDER BY dia) AS saldo FROM gold.receita';

  expect((await plan({ 'transforms/gold/saldo.sql': sql })).stdout).toContain(
    'every refresh computes all partitions, because its SQL has a window function without PARTITION BY dia',
  );
});

it('queries the planned tables', async () => {
  const { stdout } = await plan(netSales, '--json', '--sql', 'SELECT sum(saldo) AS saldo FROM gold.painel');

  expect(JSON.parse(stdout)).toEqual([{ saldo: '1114.75' }]);
});

it('writes Markdown with sums and without rows', async () => {
  const { stdout } = await plan({ 'files/domains/estornos.sql': refundsDomain('20.5') }, '--markdown');

  expect(stdout).toContain(
    '| loja.estornos | changed definition | 1 of 1 row changes<br>sum of valor: 10.25 → 20.50 (+100.0%) |',
  );
  expect(stdout).not.toContain('2027');
  expect(stdout.match(/(?<=\[").+(?="\])/g)?.sort()).toEqual([
    'gold.painel',
    'gold.receita',
    'loja.estornos',
    'loja.eventos',
  ]);
  expect(stdout).toMatch(/```mermaid\nflowchart LR\n[^`]+ --> [^`]+class n\d,n\d marked\n```/);
});

const failingDomain = {
  'files/domains/estornos.sql': `${refundsDomain()}\n-- test: pequenos\nFROM result WHERE valor > 5`,
};

it("exits with 1 for a failed test, and does not compare that table's readers", async () => {
  const { stdout, exitCode } = await plan(failingDomain, '--json');

  expect(JSON.parse(stdout).tables).toMatchObject([
    { table: 'loja.estornos', state: 'failed', detail: expect.stringContaining('test "pequenos"') },
    { table: 'gold.painel', state: 'not-compared' },
  ]);
  expect(exitCode).toBe(1);
});

const withCheck = (check: string, total?: string) => ({
  'pipelines/vendas.ts': salesPipeline({ total, more: `checks: [{ name: 'nova', ${check} }]` }),
});
const fewRows = "kind: 'row_count', max: 2";

it.each([
  [`${fewRows}, onFail: 'stop'`, 1, 'would fail\n  check "nova" would stop the next load\n'],
  [fewRows, 0, 'no change\n  check "nova" would not pass\n'],
  ["kind: 'sql', sql: 'SELECT vlor FROM silver.vendas', onFail: 'stop'", 1, '"vlor" not found'],
  ["kind: 'row_count', max: 3, onFail: 'stop'", 0, 'No table would change.'],
])('tries the new check { %s } on the stored rows, and exits with %i', async (check, exitCode, text) => {
  expect(await plan(withCheck(check))).toMatchObject({ exitCode, stdout: expect.stringContaining(text) });
});

it('tries a check on gold with the planned rows', async () => {
  const { stdout } = await plan(
    withCheck("kind: 'sql', sql: 'FROM gold.receita WHERE total < 0'", '-sum(valor)'),
  );

  expect(stdout).toContain('check "nova" would not pass');
});

it('refuses to query a table that it could not compute', async () => {
  await expect(plan(failingDomain, '--sql', 'FROM gold.painel')).rejects.toThrow(
    'gold.painel has no planned rows',
  );
});

it('does not compare a source that has never run, or its readers', async () => {
  const added = salesPipeline()
    .replaceAll(/(?<!\/)vendas/g, 'novas')
    .replace('receita', 'outra');

  const { stdout, exitCode } = await plan({ 'pipelines/novas.ts': added });

  expect(stdout).toMatch(
    /silver.novas +new definition +not compared\n {2}it has never run\ngold.outra .* not compared/,
  );
  expect(exitCode).toBe(0);
});

it("does not compare a table in Trino's dialect, even without that engine's settings", async () => {
  expect(await plan({ 'transforms/x/t.sql': '-- dialect: trino\nSELECT 1 AS n' })).toMatchObject({
    stdout: expect.stringContaining("not compared\n  it is in Trino's dialect"),
    exitCode: 0,
  });
});

it('names removed definitions, and the tables that still read them', async () => {
  await project.edit();
  await rm(join(project.config, 'files/domains/estornos.sql'));
  await rm(join(project.config, 'pipelines/vendas.ts'));

  expect(JSON.parse((await project.lastro('plan', '--json')).stdout).tables).toMatchObject([
    {
      table: 'gold.painel',
      state: 'failed',
      detail: expect.stringContaining('whose definition was removed'),
    },
    {
      table: 'gold.receita',
      state: 'removed',
      notes: [
        'Downstream tables: gold.painel.',
        expect.stringMatching(
          /`lastro table drop gold.receita --yes --force`.*`lastro table keep gold.receita`/,
        ),
      ],
    },
    { table: 'loja.estornos', state: 'removed' },
    { table: 'silver.vendas', state: 'removed' },
  ]);
});

it('hides the rows and sums that only the planned definition of a source makes personal', async () => {
  const { stdout } = await plan({
    'pipelines/vendas.ts': salesPipeline({ more: "personal: { valor: 'hidden' }", total: '0' }),
  });

  expect(stdout).toContain('2 of 2 rows change');
  expect(stdout).not.toMatch(/2027|sum of/);
});

it('shows no rows of a new table with undeclared CPFs, and masks those in texts', async () => {
  const { stdout } = await plan({
    'transforms/x/cpfs.sql': 'SELECT 1234567890::BIGINT AS documento',
    'transforms/x/notas.sql': "SELECT 'de 529.982.247-25' AS nota",
  });

  expect(stdout).toContain('documento\n  no rows are shown');
  expect(stdout).toContain('+ nota de ***.982.247-**');
  expect(stdout).not.toContain('sum of');
});

it('shows the changed values in `transform plan` too', async () => {
  await project.edit({
    'transforms/gold/painel.sql': '-- key: dia\nSELECT dia, total AS saldo FROM gold.receita',
  });

  expect((await project.lastro('transform', 'plan')).stdout).toContain(`2 rows: 1 added, 1 removed
  sum of saldo: 1,239.75 → 1,250.00 (+0.8%)
  dia = 2027-01-01: saldo 1,189.75 → 1,200.00`);
});

it('says which tables were stale anyway', async () => {
  await project.edit({
    'consolidations.yml': '',
    'files/inbox/b.json': '{"id":2,"estorno":{"dia":"2027-01-02","valor":5}}',
  });
  await project.lastro('consolidate', join(project.config, 'files/inbox'), '--table', 'loja.eventos');
  await project.write({ 'consolidations.yml': salesProject['consolidations.yml'] });

  expect(JSON.parse((await project.lastro('plan', '--json')).stdout).tables).toMatchObject([
    { table: 'loja.estornos', reason: 'stale anyway', wasStale: true, difference: { added: 1 } },
    { table: 'gold.painel', reason: 'reads loja.estornos', wasStale: true },
  ]);
});

it("shows and applies what a new order of silver's columns does to a positional query", async () => {
  const pipeline = (columns: string): Record<string, string> => ({
    'pipelines/vendas.ts': salesPipeline({ columns }),
    'transforms/gold/posicional.sql':
      "SELECT sum(#1)::INT AS total FROM (SELECT COLUMNS('bruto|liquido') FROM silver.vendas)",
  });
  const [gross, net] = ["bruto: { type: 'long' }", "liquido: { type: 'long' }"];
  await project.edit(pipeline(`${gross}, ${net}`));
  await project.build();

  expect((await plan(pipeline(`${net}, ${gross}`))).stdout).toContain('sum of total: 1,250 → 1,125');

  await project.build();
  const { stdout } = await project.lastro('sql', '--json', 'FROM gold.posicional');
  expect(JSON.parse(stdout)).toEqual([{ total: 1125 }]);
});
