// @module-tag slow
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type LakeProject,
  openLakeProject,
  salesProject,
} from '../../../test/services/builders/lake-project.ts';

let project: LakeProject;
beforeAll(async () => {
  project = await openLakeProject(salesProject);
});
afterAll(() => project[Symbol.asyncDispose]());

const test = async (yaml: string, files: Record<string, string> = {}) => {
  await project.edit({ 'tests/a.yml': yaml, ...files });
  return project.lastro('test');
};

const passed = { stdout: expect.stringContaining('1 test passed.'), exitCode: 0 };

it('computes every table from the responses and the files of a consolidation', async () => {
  const yaml = `
given:
  bronze.vendas: [../files/vendas.json, [{ id: 4, dia: 2027-01-02, bruto: 0.10 }]]
  loja.eventos: [../files/inbox, { id: 2, estorno: { dia: 2027-01-02, valor: 1 } }]
expect:
  silver.vendas_quarentena: []
  loja.eventos: [{ topic: estornos }, { topic: null }]
  gold.painel: [{ dia: 2027-01-02, saldo: 49.1 }, { dia: 2027-01-01, saldo: 1189.750 }]`;

  expect(await test(yaml)).toMatchObject(passed);
});

it("gives inline documents a topic, in order and after that topic's files", async () => {
  const yaml = `
given:
  loja.eventos: [../files/inbox, { topic: estornos, document: { id: 3 } }, { topic: estornos, document: { id: 2 } }, { topic: b, document: { id: 4 } }]
expect:
  loja.ordem: [{ ids: 1 3 2 }]`;
  const sql = `-- key: ids
SELECT string_agg(payload ->> 'id', ' ' ORDER BY kafka_offset) AS ids FROM events WHERE topic = 'estornos'`;

  expect(await test(yaml, { 'files/domains/ordem.sql': sql })).toMatchObject(passed);
});

it("gives any table its definition's columns, from a file or without rows", async () => {
  const yaml =
    'given: { silver.vendas: vendas.csv, loja.estornos: [] }\nexpect: { gold.painel: [painel.json] }';
  const files = {
    'tests/vendas.csv': 'Dia;Valor\n31/01/2027;1.234,50\n',
    'tests/painel.json': '[{"dia":"2027-01-31","saldo":1234.5}]',
  };

  expect(await test(yaml, files)).toMatchObject(passed);
});

it.each([
  ['docs/data/incremental.md', /(?<=```sql\n)-- key: id.*?(?=\n```)/s],
  ['examples/projects/medallion/config/files/domains/liquidacoes.sql', /.*/s],
])('the domain of %s counts once an event that is sent again with another day', async (path, part) => {
  const text = await readFile(join(import.meta.dirname, '../../..', path), 'utf8');
  const yaml = `
given:
  loja.eventos:
    - { topic: liquidacoes, document: { id: e7, dia: 2026-09-01, valor: 5 } }
    - { topic: liquidacoes, document: { id: e7, dia: 2026-09-02, valor: 5 } }
expect:
  loja.unicos: [{ id: e7, dia: 2026-09-02 }]`;

  expect(await test(yaml, { 'files/domains/unicos.sql': part.exec(text)?.[0] ?? '' })).toMatchObject(passed);
});

it('infers the types of a loaded table without losing a digit', async () => {
  const yaml = `given: { x.contas: [{ conta: 007, n: 9007199254740993, taxa: 5.10 }, { conta: 12, n: 1, taxa: 2 }] }
expect: { x.soma: [{ conta: '007', n: 9007199254740994, taxa: 7.1, media: 3.55 }] }`;
  const sql = 'SELECT min(conta) AS conta, sum(n) AS n, sum(taxa) AS taxa, avg(taxa) AS media FROM x.contas';

  expect(await test(yaml, { 'transforms/x/soma.sql': sql })).toMatchObject(passed);
});

it("takes `now` for the current time, in each model's zone", async () => {
  const yaml = `now: 2020-03-01T01:00:00Z
expect: { x.hoje: [{ a: 2020-02-29, b: 2020-02-29T22:00:00-03:00, c: 2020-02-29 22:00:00, d: 20, e: 2020-02-28 }] }`;
  const sql = `-- zone: America/Sao_Paulo
SELECT current_date AS a, current_timestamp AS b, localtimestamp AS c, year(age(DATE '2000-01-01')) AS d, now()::DATE - 1 AS e`;

  expect(await test(yaml, { 'transforms/x/hoje.sql': sql })).toMatchObject(passed);
});

it("reads a file source's CSV, and a response's slice", async () => {
  const pipeline = (name: string, fields: string, from = '') =>
    `export default ({ definePipeline, csvFile }) => definePipeline({
      name: '${name}', about: 'Goals', windows: { full: true, every: 'day' }, ${fields},
      silver: { key: ['uf'], columns: { uf: { type: 'string', ${from} }, meta: { type: 'int' } } } });`;
  const sliced = `source: { kind: 'http', base: 'https://metas.example', path: '/{slice.uf}' }, slices: [{ uf: 'SP' }, { uf: 'RJ' }]`;
  const yaml = `given: { bronze.arquivo: [m.csv], bronze.metas: [m.json, { slice: { uf: RJ }, response: m.json }] }
expect: { silver.arquivo: [{ uf: MG, meta: 5 }], silver.metas: [{ uf: SP, meta: 7 }, { uf: RJ, meta: 7 }] }`;

  const files = {
    'pipelines/arquivo.ts': pipeline('arquivo', "source: csvFile({ pathFrom: 'METAS' })"),
    'pipelines/metas.ts': pipeline('metas', sliced, "from: { slice: 'uf' }"),
    'tests/m.csv': 'uf,meta\nMG,5\n',
    'tests/m.json': '[{"meta":7}]',
  };
  expect(await test(yaml, files)).toMatchObject(passed);
});

it('shows the differing rows with their lines, compares decimals exactly, and counts repeated rows', async () => {
  const { stdout, exitCode } = await test(`given:
  silver.vendas: [{ dia: 2027-01-04, valor: 510 }, { dia: 2027-01-05, valor: 1 }]
expect:
  gold.receita:
    - { total: 510.001 }
    - { total: 1 }
    - { total: 1 }`);

  expect(stdout).toContain(`a.yml:4: gold.receita has other rows
    expected { total: 510.001 } (line 5)
    expected { total: 1 } (line 7)
    found    { total: 510.00 }
0 tests passed, 1 failed.`);
  expect(exitCode).toBe(1);
});

it.each([
  ['expect: { gold.receita: [] }', ':1: gold.receita reads silver.vendas, which is not given'],
  [
    'expect: { gold.receitas: [] }',
    'no definition writes or reads gold.receitas; did you mean gold.receita?',
  ],
  [
    'given: { silver.vendas: [] }\nexpect: { gold.receita: [{ totl: 1 }] }',
    ':2: gold.receita has no column totl',
  ],
  ['given: { silver.vendas: [{ valor: 1.005 }] }\nexpect: { gold.receita: [] }', 'found 1.005'],
  ['given: { bronze.vendas: [lost.json] }\nexpect: { gold.receita: [] }', 'lost.json'],
  ['given: { gold.receita: [] }\nexpect: { gold.receita: [] }', 'would test nothing'],
  ['given: {}\nexpected: {}', ':2: expected now, given or expect, found expected'],
  ['', 'the test checks nothing'],
])('reports the invalid test %j', async (yaml, message) => {
  expect(await test(yaml)).toMatchObject({ stdout: expect.stringContaining(message), exitCode: 1 });
});

it('keeps tests apart that give the same table', async () => {
  const yaml = (n: number) =>
    `given: { silver.vendas: [{ valor: ${n} }] }\nexpect: { gold.receita: [{ total: ${n} }] }`;

  const { stdout } = await test(yaml(1), { 'tests/b.yml': yaml(2), 'tests/more/c.yaml': yaml(3) });

  expect(stdout).toMatch(/a.yml\n.*b.yml\n.*c.yaml\n3 tests passed/);
});

it('refuses a run without tests', async () => {
  await project.edit({ 'tests/vendas.json': '[]' });

  await expect(project.lastro('test')).rejects.toThrow('no tests');
});
