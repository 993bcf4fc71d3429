// @module-tag slow
import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Loading, startLoading } from '../../../test/files/loading.ts';
import { workbookWith } from '../../../test/files/workbook.ts';
import type { LoadSummary } from '../load.ts';

let t: Loading;
beforeAll(async () => {
  t = await startLoading();
});
afterAll(() => t.close());

let count = 0;
const put = async (table: string, text: string, ...args: string[]): Promise<LoadSummary> =>
  t.load(await t.file(`${count++}.txt`, text), table, ...args);
const rowsOf = async (text: string, ...args: string[]): Promise<number> =>
  (await put('f.preview', text, '--dry-run', ...args)).rows;
const alter = (table: string, ...args: string[]) => t.lastro(['table', 'alter', table, ...args]);

describe('totals of groups that have no label', () => {
  const regions = (...last: string[]): string =>
    [
      'local;saldo',
      'Sul;350,23',
      'PR;120,11',
      'SC;230,12',
      'Norte;715,26',
      'AM;310,25',
      'PA;405,01',
      ...last,
      '',
    ].join('\n');

  it('stop a load, which names the lines and the ways forward', async () => {
    await expect(rowsOf(regions())).rejects.toThrow(/lines 2, 5 .* nothing was loaded.*--skip-totals/);
    expect(await rowsOf(regions(), '--ignore-totals')).toBe(6);
  });

  it.each([
    ['skip', 4],
    ['keep', 6],
  ])('follow --%s-totals in later loads too', async (answer, rows) => {
    expect((await put(`f.${answer}`, regions(), `--${answer}-totals`)).rows).toBe(rows);
    expect((await put(`f.${answer}`, regions('RR;0,00'), '--append')).rows).toBe(rows + 1);
  });

  it('stop the load of a file that is too long to skip them', async () => {
    const groups = Array.from({ length: 500 }, (_, at) => {
      const [one, other] = [100_003 + 70 * at, 231_208 + 30 * at];
      return [`M${at};${(one + other) / 100}`, `A${at};${one / 100}`, `B${at};${other / 100}`];
    });
    const text = ['local;saldo', ...groups.flat(), ''].join('\n');

    await expect(rowsOf(text)).rejects.toThrow(/lines 2, 5, .* nothing was loaded/);
    await expect(rowsOf(text, '--skip-totals')).rejects.toThrow('export it without them');
    expect(await rowsOf(text, '--keep-totals')).toBe(1_500);
  });
});

describe('totals at the end of a file', () => {
  const rows = 'nome;valor\nA;10,00\nB;20,00\n';

  it('a load skips summary rows below a total, but keeps a data row with the same label above it', async () => {
    expect(await rowsOf(`${rows}Total;30,00\nMédia;15,00\nQuantidade;2\n`)).toBe(2);
    expect(await rowsOf(`${rows}Média;15,00\nTotal;45,00\n`)).toBe(3);
    await expect(rowsOf(`${rows}Total;35,00\nMédia;15,00\n`)).rejects.toThrow('DISAGREES');
  });

  it('a load skips a summary row below the total of a large file', async () => {
    const many = `${'n'.repeat(200)};1,00\n`.repeat(21_000);
    expect(await rowsOf(`nome;valor\n${many}Total;21000,00\nMédia;1,00\n`)).toBe(21_000);
  });

  it('a load detects an unlabelled total below merged labels', async () => {
    const cells = [
      ['regiao', 'valor'],
      ['Sul', 10],
      [null, 20],
      [null, 5],
      [null, 35],
    ];
    const book = await workbookWith([{ name: 'a', rows: cells, merged: ['A2:A4'] }]);
    expect((await t.load(await t.file('merged.xlsx', book), 'f.merged', '--dry-run')).rows).toBe(3);
  });

  it.each(['Total Geral.....', 'Total 2 registros'])(
    'a load fails if the total labelled "%s" disagrees with the rows',
    async (label) => {
      await expect(rowsOf(`${rows}${label};35,00\n`)).rejects.toThrow('DISAGREES');
    },
  );

  it('an unlabelled last row that disagrees with the rows is data, unless --skip-totals is given', async () => {
    const text = `${rows};35,00\n`;
    expect(await rowsOf(text)).toBe(3);
    await expect(rowsOf(text, '--skip-totals')).rejects.toThrow('DISAGREES');
    expect(await rowsOf(text, '--skip-totals', '--ignore-totals')).toBe(2);
    expect(await rowsOf(`${rows};5,00\n`)).toBe(3);
  });
});

describe('a CNAB file whose trailers agree', () => {
  const example = (name: string): Promise<string> =>
    readFile(new URL(`../../../examples/load/${name}`, import.meta.url), 'latin1');
  const read = async (lines: readonly string[], edit = (yaml: string): string => yaml): Promise<number> =>
    rowsOf(
      lines.join('\n'),
      '--recipe',
      await t.file(`${count++}.yaml`, edit(await example('cnab240.yaml'))),
    );
  const without = async (at: number): Promise<string[]> =>
    (await example('retorno.ret'))
      .replace('000001000008', '000001000007')
      .replace(' 000006', at > 1 && at < 6 ? ' 000005' : ' 000006')
      .split(/\r?\n/)
      .toSpliced(at, 1);

  it.each([
    ['file_header', 0],
    ['segment_u', 3],
    ['segment_u', 5],
    ['batch_trailer', 6],
  ])(
    'a CNAB file without %s (record %i) is rejected, unless the layout makes that record optional',
    async (name, at) => {
      const lines = await without(at);
      await expect(read(lines)).rejects.toThrow(`expected a record ${name}`);
      expect(await read(lines, (yaml) => yaml.replace(`    ${name}:`, '$&\n      optional: true'))).toBe(2);
    },
  );

  it('a CNAB file is rejected if a line is truncated before its amounts', async () => {
    const lines = (await example('retorno.ret')).split(/\r?\n/);
    await expect(read(lines.with(3, lines[3]?.slice(0, 60) ?? ''))).rejects.toThrow('ends after 60 of 240');
  });
});

describe('later loads into an existing table', () => {
  it('loads an empty JSON array as no rows', async () => {
    await put('f.json', '[{"Id":1,"valor":2.5}]');
    const { rows, addedColumns } = await put('f.json', '[]', '--key', 'id');
    expect([rows, addedColumns]).toEqual([0, []]);
  });

  it("a table's recipe forgets --date-order once all loads that used it are rolled back, even if the oldest is rolled back first", async () => {
    await put('f.order', 'id,d\n1,2026-01-01\n');
    const wrong = [
      await put('f.order', 'id,d\n2,03/04/2026\n', '--date-order', 'mdy'),
      await put('f.order', 'id,d\n3,05/04/2026\n'),
    ];
    for (const { runId } of wrong) await t.lastro(['load', 'rollback', runId ?? '']);
    await expect(put('f.order', 'id,d\n2,03/04/2026\n')).rejects.toThrow('--date-order');
  });

  it('a column taken from the file name is still filled after it is renamed', async () => {
    await t.load(
      await t.file('sul_20260301.csv', 'id;n\n1;1\n'),
      'f.name',
      '--from-name',
      '{filial}_{dia:yyyyMMdd}.csv',
    );
    await alter('f.name', '--rename', 'dia=em');
    await t.load(await t.file('sul_20260302.csv', 'id;n\n2;1\n'), 'f.name');
    expect(await t.rows('SELECT em FROM f.name ORDER BY id')).toEqual([['2026-03-01'], ['2026-03-02']]);
  });

  it('a renamed column still matches its original header, and a recipe with an unknown column is rejected', async () => {
    await put('f.title', 'id;valor\n1;1\n');
    await alter('f.title', '--rename', 'valor=bruto');
    await put('f.title', 'id;bruto;valor\n2;9;2\n');
    expect(await t.rows('SELECT bruto::INT FROM f.title ORDER BY id')).toEqual([[1], [2]]);
    const recipe = await t.file('typo.yaml', 'columns: { valr: { type: double } }');
    await expect(alter('f.title', '--recipe', recipe)).rejects.toThrow('no column "valr"');
  });
});

describe('a mean without a total', () => {
  const rows = 'nome;valor\nA;10,00\nB;20,00\n';

  it('a row that equals the mean of the rows above is data, unless --skip-totals is given', async () => {
    const text = `${rows}Média;15,00\nMáximo;20,00\n`;
    expect(await rowsOf(text)).toBe(4);
    expect(await rowsOf(text, '--skip-totals')).toBe(2);
    expect(await rowsOf(text, '--keep-totals')).toBe(4);
    expect(await rowsOf(`${rows}Média;16,00\n`)).toBe(3);
  });
});

describe('a column of percentages', () => {
  it('a load stops at a file without % signs if earlier files had them', async () => {
    await put('f.rates', 'id;taxa\n1;12,5%\n');
    await put('f.rates', 'id;taxa\n2;0\n');
    const text = 'id;taxa\n3;0,135\n';
    await expect(put('f.rates', text)).rejects.toThrow(/no % sign.*--type 'taxa=decimal\(18,3\)'/);
    await put('f.rates', text, '--type', 'taxa=decimal(18,3)');
    expect(await t.rows('SELECT sum(taxa) FROM f.rates')).toEqual([['0.260']]);
  });

  it('a load stops at a file with % signs if earlier files had none, and the suggested --type loads it', async () => {
    await put('f.shares', 'id;taxa\n1;0,12\n');
    const text = 'id;taxa\n2;12,5%\n';
    await expect(put('f.shares', text)).rejects.toThrow(/has a % sign.*--type 'taxa=decimal\(38,3\)'/);
    await put('f.shares', text, '--type', 'taxa=decimal(38,3)');
    await put('f.shares', 'id;taxa\n3;10%\n');
    expect(await t.rows('SELECT sum(taxa) FROM f.shares')).toEqual([['0.345']]);
    await expect(put('f.shares', 'id;taxa\n4;12,5\n')).rejects.toThrow('has no % sign');
  });

  it('a load accepts % signs after a file of zeros, since zero is the same as a fraction and as a percentage', async () => {
    await put('f.zeros', 'id;taxa\n1;0\n');
    expect((await put('f.zeros', 'id;taxa\n2;12,5%\n')).rows).toBe(1);
  });

  it("a load stops at new % signs even if an earlier load set the column's type with --type", async () => {
    const type = ['--type', 'taxa=decimal(9,4)'];
    await put('f.typed', 'id;taxa\n1;12,5\n', ...type);
    const text = 'id;taxa\n2;12,5%\n';
    await expect(put('f.typed', text)).rejects.toThrow('has a % sign');
    expect((await put('f.typed', text, ...type)).notices.join()).toContain('taxa has a % sign');
  });

  it.each([
    ['12,5', '12,5%'],
    ['12,5%', '12,5'],
  ])("a table's first load stops if a column holds %s in one file and %s in another", async (...values) => {
    const files = await Promise.all(values.map((value) => t.file(`${count++}.txt`, `id;taxa\n1;${value}\n`)));
    await expect(t.lastro(['load', ...files, '--table', 'f.both'])).rejects.toThrow(/% sign.*'taxa=double'/);
  });
});

describe('lastro table rollback', () => {
  const back = (table: string, { snapshotId }: LoadSummary) =>
    t.lastro(['table', 'rollback', table, '--to', snapshotId ?? '']);

  it("`table rollback` restores a table's columns, their order and the load recipe", async () => {
    const first = await put('f.back', '1;10;20;25/03/2026\n', '--columns', 'id,a,b,dia');
    await alter('f.back', '--drop-column', 'a', '--date-order', 'mdy');
    await alter('f.back', '--rename', 'b=c', '--type', 'b=double');
    await back('f.back', first);
    await put('f.back', '2;11;21;03/04/2026\n');
    expect(await t.rows('FROM f.back ORDER BY id')).toEqual([
      [1, 10, 20, '2026-03-25'],
      [2, 11, 21, '2026-04-03'],
    ]);
  });

  it('`table rollback` removes the format conventions that a later load added to the recipe', async () => {
    const first = await put('f.taught', 'id,day\n1,2026-03-01\n');
    await put('f.taught', 'id,day\n2,03/04/2026\n', '--date-order', 'mdy');
    await back('f.taught', first);
    await expect(put('f.taught', 'id,day\n3,05/04/2026\n')).rejects.toThrow('--date-order');
  });

  it('`table rollback` refuses to undo the rename of a personal column', async () => {
    const first = await put('f.masked', 'id;cliente\n1;Ana\n');
    await alter('f.masked', '--rename', 'cliente=nome');
    await put('f.masked', 'id;cliente\n2;Bia\n', '--personal', 'nome');
    await expect(back('f.masked', first)).rejects.toThrow('name the column nome');
  });
});
