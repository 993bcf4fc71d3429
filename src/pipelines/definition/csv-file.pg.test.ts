// @module-tag slow
// @module-tag extended
import { copyFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { workbookOf } from '../../../test/files/workbook.ts';
import { type PipelineFixture, pipelineFixture } from '../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { definePipeline } from '../define.ts';
import { type CsvFileOptions, csvFile } from './csv-file.ts';
import type { Silver } from './declaration.ts';

let database: TestDatabase;
let world: PipelineFixture;
let path: string;
beforeAll(async () => {
  database = await testDatabase();
  world = await pipelineFixture(database.pool, { at: '2026-12-01T12:00:00Z' });
  path = join(world.folder, 'carteira.csv');
});
afterAll(async () => {
  await world.close();
  await database.drop();
});

const carteira = (name: string, options: Partial<CsvFileOptions> = {}) =>
  definePipeline({
    name,
    about: 'contracts from a spreadsheet',
    source: csvFile({ pathFrom: 'CARTEIRA', delimiter: ';', ...options }),
    windows: { full: true, every: 'day', guard: { minShare: 0, minRows: 0 } },
    silver: {
      columns: {
        contrato: { type: 'string' },
        valor: { type: 'decimal(18,2)', decimal: ',' },
        cotas: { type: 'long' },
        vencimento: { type: 'date', format: 'dd/MM/yyyy' },
      },
      key: ['contrato'],
    },
  });

let minutes = 0;
const run = (pipeline: ReturnType<typeof carteira>) => {
  world.setClock(new Date(Date.UTC(2026, 11, 1, 12, minutes++)).toISOString());
  return world.run(pipeline, {}, { env: { CARTEIRA: path } });
};
const rows = async (name: string) =>
  (await world.rows(`silver.${name}`, 'contrato, valor, cotas, vencimento')).map(Object.values);
const header = 'contrato;valor;cotas;vencimento\n';
const clean = [
  ['A-1', '1250.50', '800', '2026-03-05'],
  ['A-2', '98000.00', '25000', '2026-11-20'],
];

it.each([
  'limpo',
  'milhar',
  'titulos-maiusculos',
  'windows-1252',
  'aspas-no-meio',
  'separador-no-fim',
  'linhas-vazias',
  'formato-moeda',
  'outro-separador',
])(
  "reads the same rows whatever the CSV file's encoding, quoting, separator or number format (%s.csv)",
  async (file) => {
    await copyFile(new URL(`../../../test/fixtures/files/pipeline/${file}.csv`, import.meta.url), path);
    const name = file.replaceAll('-', '_');
    expect((await run(carteira(name))).windows).toMatchObject([{ state: 'done' }]);
    expect(await rows(name)).toEqual(clean.slice(0, file === 'outro-separador' ? 1 : 2));
  },
);

it('reads a file in the declared encoding, unless it is valid UTF-8', async () => {
  const pipeline = carteira('dos', { encoding: 'cp850' });

  for (const [written, encoding, contrato] of [
    ['S\xc6o', 'latin1', 'São'],
    ['José', 'utf8', 'José'],
  ] as const) {
    await writeFile(path, `${header}${written};1,00;1;05/03/2026\n`, encoding);
    await run(pipeline);
    expect(await rows('dos')).toEqual([[contrato, '1.00', '1', '2026-03-05']]);
  }
});

it('rereads a changed file on the same day, even after an invalid version', async () => {
  const pipeline = carteira('changed');
  await writeFile(path, `${header}A-1;1,00;1;05/03/2026\n`);
  await run(pipeline);
  expect((await run(pipeline)).windows).toEqual([]);
  await writeFile(path, `${header}A-1;1,00;muitas;05/03/2026\n`);
  expect((await run(pipeline)).windows[0]?.error).toContain('"cotas": expected long, found muitas');
  await writeFile(path, `${header}A-1;22,00;1;05/03/2026\n`);
  await run(pipeline);
  expect(await rows('changed')).toEqual([['A-1', '22.00', '1', '2026-03-05']]);
  await writeFile(path, `${header}A-1;2;00;1;05/03/2026\n`);
  expect((await run(pipeline)).windows[0]?.error).toMatch(/bad_file .*line 2: expected 4 cells, found 5/);
});

it('uses the declared column names for a file without a header', async () => {
  await writeFile(path, 'A-1;1.250,50;800;05/03/2026\n');
  expect((await run(carteira('headless'))).windows[0]?.error).toContain('declare `columns`');
  await run(carteira('headless', { columns: ['contrato', 'valor', 'cotas', 'vencimento'] }));
  expect(await rows('headless')).toEqual(clean.slice(0, 1));
});

it('reads a large file in pages, which another process can continue unless the file changes', async () => {
  await writeFile(
    path,
    `id,text\n${Array.from({ length: 5_000 }, (_, id) => `${id},${'x'.repeat(1_000)}\n`).join('')}`,
  );
  const request = {
    from: new Date(),
    to: new Date(),
    slice: {},
    watermark: null,
    env: { F: path },
    signal: new AbortController().signal,
  };
  const [one, other] = [csvFile({ pathFrom: 'F' }), csvFile({ pathFrom: 'F' })];
  const first = await one.read({ ...request, next: null });
  const second = await other.read({ ...request, next: first.next });
  const third = await other.read({ ...request, next: second.next });
  const ids = [first, second, third]
    .flatMap(({ body }) => JSON.parse(Buffer.from(body).toString()))
    .map(({ id }) => Number(id));
  expect([ids, third.next]).toEqual([[...Array(5_000).keys()], null]);
  await writeFile(path, 'id,text\n');
  await expect(one.read({ ...request, next: first.next })).rejects.toThrow('changed while it was read');
});

/** Loads a file with these silver columns, and returns the stored values row by row. */
const typed = async (
  text: string | Uint8Array,
  silver: Pick<Silver, 'columns' | 'rules' | 'deletes'>,
  options: Partial<CsvFileOptions> = {},
): Promise<unknown[]> => {
  await writeFile(path, text);
  const name = `typed_${minutes}`;
  const pipeline = definePipeline({
    name,
    about: 'values from a spreadsheet',
    source: csvFile({ pathFrom: 'CARTEIRA', ...options }),
    windows: { full: true, every: 'day' },
    silver: {
      ...silver,
      columns: { id: { type: 'long' }, ...silver.columns },
      key: ['id'],
      budget: { rows: 9 },
    },
  });
  const { windows } = await run(pipeline);
  if (windows[0]?.error) throw new Error(windows[0].error);
  expect(windows).toMatchObject([{ state: 'done' }]);
  const found = await world.rows(`silver.${name}`, `id, ${Object.keys(silver.columns).join(', ')}`);
  return found.flatMap((row) => Object.values(row).slice(1));
};

const rate = { taxa: { type: 'decimal(7,4)' } } as const;

it.each([undefined, 'common'] as const)(
  'reads a CSV rate such as 1,250 as 1.25 when the decimal comma is detected or declared (parsing rules: %s)',
  async (rules) => {
    const silver = { columns: rate, rules };
    expect(await typed('id;taxa\n1;0,5\n2;1,250\n3;12.500\n', silver)).toEqual(['0.5000', '1.2500']);
    expect(await typed('id\ttaxa\n1\t1,250\n', silver, { decimal: ',' })).toEqual(['1.2500']);
  },
);

const quantity = { peso: { type: 'decimal(12,3)' } } as const;

it.each([
  ['semicolons', 'id;peso\n1;25.000\n', {}],
  ["another column's decimal comma", 'id\tpeso\tvalor\n1\t25.000\t1,50\n', {}],
  ['one decimal comma among many values', `id\tpeso\n${'1\t25.000\n'.repeat(20)}2\t5,1\n`, {}],
  ['both marks in the column', 'id\tpeso\n1\t25.000\n2\t5,1\n3\t5.1\n', {}],
  ["the source's option", 'id\tpeso\n1\t25.000\n', { decimal: ',' }],
] as const)('with the default parsing rules, 25.000 fails the run given %s', async (_, text, options) => {
  await expect(typed(text, { columns: quantity }, options)).rejects.toThrow(/25\.000.*decimal: ','/);
});

it('with the default parsing rules, 25.000 follows a declared mark, or has a decimal point if nothing contradicts it', async () => {
  const text = 'id;peso\n1;25.000\n';
  const declaring = (decimal: '.' | ',') => ({ columns: { peso: { ...quantity.peso, decimal } } });

  expect(await typed(text, declaring(','))).toEqual(['25000.000']);
  expect(await typed(text, declaring('.'))).toEqual(['25.000']);
  expect(await typed(text, { columns: quantity }, { decimal: '.' })).toEqual(['25.000']);
  expect(await typed(text, { columns: quantity }, { decimal: { peso: ',' } })).toEqual(['25000.000']);
  expect(await typed(`${text}2;1.5\n`, { columns: quantity })).toEqual(['25.000', '1.500']);
  expect(await typed('id\tpeso\n1\t25.000\n', { columns: quantity })).toEqual(['25.000']);

  const columns = { ...quantity, ...rate };
  expect(await typed('id;peso;taxa\n1;25.000;1.5\n', { columns })).toEqual(['25.000', '1.5000']);
});

it('normalises column names, zero-pads CPFs and rejects invalid values like lastro load when silver.rules is common', async () => {
  const columns = { cpf: { type: 'string' }, c_2a_via: { type: 'decimal(18,2)' } } as const;
  const text = 'Id;CPF;2a Via\n1;1234567890;1,50\n2;1234567890;1.5\n';
  expect(await typed(text, { columns, rules: 'common' }, { decimal: ',' })).toEqual(['01234567890', '1.50']);
});

it.each([undefined, 'common'] as const)(
  'detects number and date formats in a column whose header contains a dot (rules: %s)',
  async (rules) => {
    const columns = {
      total: { type: 'decimal(18,2)', from: 'Vl. Total' },
      dia: { type: 'date', from: 'Dt. Venc.' },
    } as const;
    const text = 'id;Vl. Total;Dt. Venc.\n1;1.250;05/03/2026\n2;12,50;25/03/2026\n';
    expect(await typed(text, { columns, rules })).toEqual(['1250.00', '2026-03-05', '12.50', '2026-03-25']);
  },
);

it.each([undefined, 'common'] as const)(
  'if one CSV field feeds both a decimal column and a text column, the load fails until the decimal mark is declared (parsing rules: %s)',
  async (rules) => {
    const text = 'id;valor\n1;1.250\n2;12,50\n';
    const [bruto, valor] = [{ type: 'string', from: 'valor' }, { type: 'decimal(18,2)' }] as const;
    await expect(typed(text, { columns: { bruto, valor }, rules })).rejects.toThrow(
      "declare `decimal: ','` on valor",
    );
    const columns = { bruto, valor: { ...valor, decimal: ',' } } as const;
    expect(await typed(text, { columns, rules })).toEqual(['1.250', '1250.00', '12,50', '12.50']);
  },
);

it('names empty and duplicate headers like lastro load when silver.rules is common', async () => {
  const columns = {
    column_1: { type: 'long' },
    valor: { type: 'double' },
    valor_2: { type: 'double' },
  } as const;
  expect(await typed(';id;Valor;Valor\n0;1;1,5;2,5\n', { columns, rules: 'common' })).toEqual([
    '0',
    1.5,
    2.5,
  ]);
});

it("recognises rows flagged as deleted when the flag's column is declared as op and the CSV header says OP", async () => {
  const silver = {
    columns: { nome: { type: 'string' } },
    rules: 'common',
    deletes: { field: 'op', value: 'D' },
  } as const;
  expect(await typed('ID;NOME;OP\n1;Ana;I\n2;Bia;D\n', silver)).toEqual(['Ana']);
});

it('with lenient parsing rules, a spreadsheet error such as #REF! fails the load, or becomes null if errorsAsNull is set', async () => {
  const bytes = await workbookOf([
    ['id', 'nome'],
    [1, 'Ana'],
    [2, { error: '#REF!' }],
  ]);
  const silver = { columns: { nome: { type: 'string' } }, rules: 'common' } as const;
  await expect(typed(bytes, silver)).rejects.toThrow('line 3: column "nome" holds #REF!');
  expect(await typed(bytes, silver, { errorsAsNull: true })).toEqual(['Ana', null]);
});
