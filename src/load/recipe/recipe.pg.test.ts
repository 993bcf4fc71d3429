// @module-tag slow
// @module-tag extended
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { checkDailyFiles } from '../../../test/files/daily-files.ts';
import { type Loading, startLoading, typesOf } from '../../../test/files/loading.ts';
import { workbookWith } from '../../../test/files/workbook.ts';
import { findRun } from '../../platform/jobs/runs.ts';
import { loadRun } from '../jobs.ts';
import type { LoadSummary } from '../load.ts';

let t: Loading;
beforeAll(async () => {
  t = await startLoading();
});
afterAll(() => t.close());

let count = 0;
const put = async (table: string, text: string, ...args: string[]): Promise<LoadSummary> =>
  t.load(await t.file(`${count++}.csv`, text), table, ...args);
const recipeOf = async (table: string): Promise<Record<string, unknown>> =>
  JSON.parse((await t.lastro(['table', 'recipe', table, '--json'])).stdout);
const example = (name: string): string => join(import.meta.dirname, '../../../examples/load', name);

describe('recipe conventions', () => {
  it("later loads read an ambiguous date or number in the format of the table's first file, and an unambiguous one as written", async () => {
    await put('r.cota', 'id;data;cota\n1;03/25/2026;1.2534\n');
    await put('r.cota', 'id;data;cota\n2;04/01/2026;1.262\n');
    await put('r.cota', 'id;data;cota\n3;25/04/2026;1,27\n');
    await put('r.cota', 'id;data;cota\n4;05/01/2026;1.280\n');
    const resaved = 'id;data;cota\n5;25/05/2026;1.290\n';
    await expect(put('r.cota', resaved)).rejects.toThrow(
      /not written like the table's earlier ones; pass --decimal/,
    );
    expect((await put('r.cota', resaved, '--decimal', 'comma')).notices.join()).toContain(
      'the recipe keeps point',
    );
    expect(await t.rows('FROM r.cota ORDER BY id')).toEqual([
      [1, '2026-03-25', 1.2534],
      [2, '2026-04-01', 1.262],
      [3, '2026-04-25', 1.27],
      [4, '2026-05-01', 1.28],
      [5, '2026-05-25', 1290],
    ]);
  });

  it("a table's recipe does not store a guessed date or number format, and forgets the options of a rolled-back load", async () => {
    await put('r.guess', 'dia;n\n04/01/2026;1.262\n');
    const plain = {
      columns: { dia: { type: 'date', widens: true }, n: { type: 'long', widens: true, percent: false } },
    };
    expect(await recipeOf('r.guess')).toEqual(plain);
    const { runId } = await put('r.guess', 'dia;n\n04/02/2026;1\n', '--date-order', 'mdy');
    expect(await recipeOf('r.guess')).toMatchObject({ dateOrder: 'mdy' });
    await t.lastro(['load', 'rollback', runId ?? '']);
    expect(await recipeOf('r.guess')).toEqual(plain);
  });

  it('a load requires a time zone for times without an offset, and the recipe remembers it', async () => {
    await put('r.zone', 'id;quando\n1;2026-03-05T22:30:00-03:00\n');
    const local = 'id;quando\n2;05/03/2026 22:30:00\n';
    await expect(put('r.zone', local)).rejects.toThrow('--time-zone America/Sao_Paulo');
    await put('r.zone', local, '--time-zone', 'America/Sao_Paulo');
    await put('r.zone', 'id;quando\n3;2026-03-05 22:30\n');
    expect(await t.rows('SELECT count(*), count(DISTINCT quando) FROM r.zone')).toEqual([[3, 1]]);
  });

  it('a later load finds the header row by the headings of earlier files, and maps each heading to the same column as before', async () => {
    await put('r.map', 'Nome;UF\nAna;SP\n', '--header-line', '1', '--columns', 'cliente,estado');
    await put('r.map', 'Carteira;Sul\nuf;NOME\nRJ;Bia\n');
    await expect(put('r.map', 'Nome;Sigla\nCaio;AL\n')).rejects.toThrow('name them with --columns');
    await put('r.map', 'Nome;Sigla\nCaio;AL\n', '--columns', 'cliente,estado');
    await put('r.map', 'Sigla;Nome\nPE;Davi\n');
    expect((await t.rows('FROM r.map ORDER BY 1')).join(' ')).toBe('Ana,SP Bia,RJ Caio,AL Davi,PE');
  });

  it('a load treats a CPF with and without punctuation as the same key', async () => {
    await put('r.cpf', 'cpf;renda\n900.000.301-63;10,00\n', '--key', 'cpf');
    const { notices } = await put('r.cpf', 'cpf;renda\n90000030163;20,00\n', '--key', 'cpf');
    expect(notices.join()).toContain('stored with punctuation');
    expect(await t.rows('FROM r.cpf')).toEqual([['900.000.301-63', '20.00']]);
  });

  it('a load stops before it stores a CPF again that a table of both spellings has in the other one', async () => {
    await put('r.mixed', 'cpf;renda\n900.000.301-63;10,00\n52998224725;10,00\n');
    const upsert = (row: string, ...flags: string[]) =>
      put('r.mixed', `cpf;renda\n${row}\n`, '--key', 'cpf', ...flags);

    await expect(upsert('90000030163;20,00')).rejects.toThrow(/other spelling.*--replace/);
    expect(await upsert('52998224725;30,00')).toMatchObject({ rows: 1, updated: 1 });
    expect(await t.rows('SELECT renda FROM r.mixed ORDER BY 1')).toEqual([['10.00'], ['30.00']]);

    await upsert('900.000.301-63;10,00\n52998224725;30,00', '--replace');
    expect(await upsert('90000030163;20,00')).toMatchObject({ rows: 1, updated: 1 });
  });
});

describe('a recipe in a file', () => {
  it('a recipe can be saved to a file, edited and passed to a load', async () => {
    await put('r.saved', 'Conta;Dia\n1;03/25/2026\n');
    const path = join(t.folder, 'recipe.yaml');
    await t.lastro(['table', 'recipe', 'r.saved', '--output', path]);
    await t.file(
      'recipe.yaml',
      (await readFile(path, 'utf8')).replace('conta:', 'numero:').replace('type: long', 'type: string'),
    );
    expect(typesOf(await put('r.edited', 'Conta;Dia\n2;04/01/2026\n', '--recipe', path))).toEqual([
      'numero string',
      'dia date',
    ]);
    expect(await t.rows('FROM r.edited')).toEqual([['2', '2026-04-01']]);
    await expect(put('r.edited', 'a\n1\n', '--recipe', '{colums: {}}')).rejects.toThrow(/not valid.*colums/s);
  });

  it('a recipe reads a CNAB 240 return file, and is reused automatically for the next file', async () => {
    await expect(t.load(example('retorno.ret'), 'r.cnab')).rejects.toThrow(/found a CNAB 240 file.*--recipe/);
    const withSum = (await readFile(example('cnab240.yaml'), 'utf8')).replace(
      '    file_trailer:',
      '        - { at: 30-46, sum: valor, since: batch_header }\n$&',
    );
    await t.load(example('retorno.ret'), 'r.cnab', '--recipe', await t.file('cnab.yaml', withSum));
    const text = await readFile(example('retorno.ret'), 'utf8');
    await put('r.cnab', text.replaceAll('NF-1', 'NF-2').replace(/ *\n/g, '\r\n'));
    expect(
      await t.rows(
        "SELECT banco, right(nosso_numero, 3), vencimento, valor, valor_pago FROM r.cnab WHERE documento = 'NF-202'",
      ),
    ).toEqual([['999', '042', '2026-02-20', '980.00', '992.35']]);
    const lines = text.split('\n');
    for (const [damaged, message] of [
      [
        text.replace('000000000098000', '000000000098001'),
        /line 7: the sum of valor at 30-46 is 2230.50, but the records give 2230.51/,
      ],
      [lines.toSpliced(3, 1).join('\n'), /count of records at 18-23 is 6, but the records give 5/],
      [lines.toSpliced(4, 1).join('\n'), /segment_u has no row of its own/],
      [lines.slice(0, 6).join('\n'), /may be cut off/],
      [text.replace('U 06', 'Z 06'), /line 4: the line is of no record type/],
    ] as const)
      await expect(put('r.cnab', damaged)).rejects.toThrow(message);
    expect(await t.rows('SELECT count(*) FROM r.cnab')).toEqual([[4]]);
  });
});

describe('added columns', () => {
  it("a load can add columns for each row's file, line and run, and for parts of the file name", async () => {
    const text = 'Posição\n\nconta;saldo\nA;10,00\n';
    const files = [
      await t.file('pos_sul_20260301.csv', text),
      await t.file('pos_sul_20260302.csv', text),
    ] as const;
    const first = await t.load(
      files[0],
      'r.pos',
      '--origin',
      '--from-name',
      'pos_{filial}_{dia:yyyyMMdd}.csv',
      '--constant',
      'fonte=erp',
    );
    await expect(t.load(files[1], 'r.pos')).rejects.toThrow('pass --constant fonte=VALUE');
    const second = await t.load(files[1], 'r.pos', '--constant', 'fonte=crm', '--key', 'conta,dia');
    expect(await t.rows('SELECT * EXCLUDE (conta, saldo) FROM r.pos ORDER BY dia')).toEqual([
      [files[0], 4, first.runId, 'sul', '2026-03-01', 'erp'],
      [files[1], 4, second.runId, 'sul', '2026-03-02', 'crm'],
    ]);
    await expect(put('r.pos', text)).rejects.toThrow('the name does not match');
    const run = await findRun(t.database.pool, first.runId ?? '');
    expect(run?.progress).toEqual({ done: 1, unit: 'rows' });
    const again = await t.lastro(loadRun.command(loadRun.input.parse(run?.input)));
    expect(JSON.parse(again.stdout)).toMatchObject({ rows: 0 });
  });
});

describe('advice in load messages', () => {
  it('if a file has rows with too few fields, the suggested rollback and reload with --short-rows load each row exactly once', async () => {
    const file = await t.file('short.csv', 'id;v;obs\n1;a;\n2;b\n3;c;x\n');
    const load = async (...args: string[]) =>
      (await t.lastro(['load', file, '--table', 'r.short', ...args])).stdout;
    expect(await load()).toContain('pass --short-rows');
    const [, command = ''] = /undo its load: lastro (.*)/.exec(await load('--short-rows')) ?? [];
    await t.lastro(command.split(' '));
    await load('--short-rows');
    expect(await t.rows('SELECT id FROM r.short ORDER BY id')).toEqual([[1], [2], [3]]);
  });

  it('a load finds that a changed file was loaded before, even if its path is written differently (`dir/./a.csv` for `dir/a.csv`)', async () => {
    await t.load(await t.file('a.csv', 'id\n1\n'), 'r.twice');
    await t.file('a.csv', 'id\n2\n');
    await expect(t.load(`${t.folder}/./a.csv`, 'r.twice')).rejects.toThrow('has changed since');
  });

  it('a word among dates is quarantined, and the load names the option that keeps its row', async () => {
    const file = await t.file('terms.csv', `id;Fim\n${'1;31/12/2026\n'.repeat(30)}2;Indeterminado\n`);
    const { stdout } = await t.lastro(['load', file, '--table', 'r.terms']);
    const [, option = ''] = /(--type \S+) also loads/.exec(stdout) ?? [];
    const [, undo = ''] = /undo this load: lastro (.*)/.exec(stdout) ?? [];

    await t.lastro(undo.split(' '));
    expect(await t.load(file, 'r.terms', ...option.split(' '))).toMatchObject({ rows: 31, quarantined: 0 });
  });

  it('a corrected file from another folder gets the command that removes the earlier rows', async () => {
    await t.load(await t.file('sent/june.csv', 'id;n\n1;10\n2;20\n'), 'r.corrected');
    expect((await t.load(await t.file('sent/july.csv', 'id;n\n3;30\n'), 'r.corrected')).notices).toEqual([]);

    const again = await t.file('again/june.csv', 'id;n\n1;11\n');
    const [, command = ''] =
      /lastro (load rollback \w+)/.exec(`${await t.load(again, 'r.corrected').catch(String)}`) ?? [];
    await t.lastro(command.split(' '));
    await t.load(again, 'r.corrected');
    expect(await t.rows('SELECT n FROM r.corrected ORDER BY id')).toEqual([[11], [30]]);
  });

  it('a load that finds a cover sheet suggests --sheet, which loads the data sheet', async () => {
    await put('r.sheets', 'id;n\n1;1\n');
    const sheets = [
      { name: 'Capa', rows: [['Relatório'], ['Março']] },
      {
        name: 'Dados',
        rows: [
          ['id', 'n'],
          [2, 2],
        ],
      },
    ];
    const file = await t.file('sheets.xlsx', await workbookWith(sheets));
    await expect(t.load(file, 'r.sheets')).rejects.toThrow('pass --sheet');
    await t.load(file, 'r.sheets', '--sheet', 'Dados');
    expect(await t.rows('SELECT id FROM r.sheets ORDER BY id')).toEqual([[1], [2]]);
  });

  it('a load of a JSON document suggests --records, which loads one row per element', async () => {
    const file = await t.file(
      'ptax.json',
      '{"@odata.context":"x","value":[{"compra":5.43},{"compra":5.44}]}',
    );
    const { rows, files } = await t.load(file, 'r.ptax', '--dry-run');
    expect([rows, files[0]?.assumptions?.notes]).toEqual([
      1,
      [expect.stringContaining('pass --records value')],
    ]);
    await t.load(file, 'r.ptax', '--records', 'value');
    await t.load(await t.file('next.json', '{\n "value": [\n  {"compra": 5.45}\n ]\n}'), 'r.ptax');
    expect(await t.rows('SELECT count(*), sum(compra) FROM r.ptax')).toEqual([[3, '16.32']]);
  });
});

it('loading a table as daily files reproduces all of its rows', async () => {
  expect((await checkDailyFiles(t, 5, 1)).files).toBeGreaterThan(9);
});

describe('JSON strings in a column of numbers', () => {
  const json = async (table: string, record: object, ...args: string[]): Promise<LoadSummary> =>
    t.load(await t.file(`${count++}.ndjson`, `${JSON.stringify(record)}\n`), table, ...args);

  it('a quoted JSON number requires --decimal if it is ambiguous and earlier files had decimal commas', async () => {
    await put('r.quoted', 'id;v\n1;0,50\n');
    await expect(json('r.quoted', { id: 2, v: '1.250' })).rejects.toThrow('pass --decimal');
    await json('r.quoted', { id: 2, v: '1.250' }, '--decimal', 'comma');
    await json('r.quoted', { id: 3, v: '1.250,75' });
    await json('r.quoted', { id: 4, v: '7.1234' });
    expect(await t.rows('SELECT v::DOUBLE FROM r.quoted ORDER BY id')).toEqual([
      [0.5],
      [1250],
      [1250.75],
      [7.1234],
    ]);
  });

  it('a key that is a JSON string keeps its leading zeros', async () => {
    await json('r.quoted_key', { id: 123 }, '--key', 'id');
    await json('r.quoted_key', { id: '0123' }, '--key', 'id');
    expect(await t.rows('FROM r.quoted_key ORDER BY id')).toEqual([['0123'], ['123']]);
  });
});

describe('a chart of accounts', () => {
  it('account code 1.10 is a different key from the 1.1 of an earlier file', async () => {
    await put('r.chart', 'conta;n\n1.1;1\n1.2;2\n');
    expect((await put('r.chart', 'conta;n\n1.10;3\n', '--key', 'conta')).updated).toBe(0);
  });
});

describe('doubtful total rows', () => {
  const start = 'nome;valor\nShell;10,00\nIpiranga;20,00\n';

  it('a total that disagrees stops the load until --ignore-totals or --keep-totals is given', async () => {
    const text = `${start}Total;45,00\n`;
    await expect(put('r.total', text)).rejects.toThrow(
      /states 45.00 .* add up to 30.00, so nothing was loaded/,
    );
    expect((await put('r.total', text, '--ignore-totals')).rows).toBe(2);
    expect((await put('r.total_kept', text, '--keep-totals')).rows).toBe(3);
  });

  it('a load stops at a total without rows', async () => {
    await expect(put('r.doubt', 'nome;valor\nTotal;50,00\n', '--dry-run')).rejects.toThrow('DISAGREES');
  });

  it.each([
    ['an average', 'nome;valor;taxa\na;10,00;1,5\nb;20,00;2,5\nTotal;30,00;2,1\n', 2],
    ['a total of all rows', `${start}Total de créditos;10,00\nTotal;30,00\n`, 2],
    ['a count of lines', `${start}Total de registros;4\n`, 2],
    ['rounding', `${start}Total;30,01\n`, 2],
    ['a quarantined row', `${start}a;b;5,00\nTotal;35,00\n`, 2],
    ['a company of that name', 'nome;valor\nTotal;45,00\nShell;10,00\nIpiranga;20,00\n', 3],
  ])(
    'a load continues if a file\'s "Total" row differs from the sum of its rows for a harmless reason: %s',
    async (_, text, rows) => {
      expect((await put('r.doubt', text, '--dry-run')).rows).toBe(rows);
    },
  );
});
