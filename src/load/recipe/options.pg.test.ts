// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Loading, startLoading, typesOf } from '../../../test/files/loading.ts';
import { workbookWith, zipOf } from '../../../test/files/workbook.ts';

let t: Loading;
beforeAll(async () => {
  t = await startLoading();
});
afterAll(() => t.close());

let count = 0;
const put = async (table: string, content: string | Buffer, ...args: string[]) =>
  t.load(await t.file(`${count++}.txt`, content), table, ...args);
/** A workbook with one number in each sheet. It opens on the first. */
const book = (sheets: Record<string, number>): Promise<Buffer> =>
  workbookWith(Object.entries(sheets).map(([name, n]) => ({ name, rows: [['n'], [n]] })));

describe('the next file', () => {
  it.each([
    ['o.stated', 'n', ['--sheet', 'Realizado']],
    ['o.detected', 'meta', []],
  ])('is read from the same sheet, whichever was open: %s', async (table, title, args) => {
    const budget = { name: 'Orcado', rows: [[title], [9]] };
    await put(table, await workbookWith([{ name: 'Realizado', rows: [['n'], [1]] }, budget]), ...args);
    await put(table, await workbookWith([budget, { name: 'Realizado', rows: [['n'], [2]] }]));
    expect(await t.rows(`FROM ${table} ORDER BY n`)).toEqual([[1], [2]]);
  });

  it("is not read from last month's sheet", async () => {
    await put('o.months', await book({ Jan: 1, Notas: 9 }), '--sheet', 'Jan');
    await put('o.months', await book({ Fev: 2, Jan: 1 }));
    expect(await t.rows('FROM o.months ORDER BY n')).toEqual([[1], [2]]);
  });

  it('follows --skip-totals, but not --ignore-totals', async () => {
    await put('o.totals', 'a;valor\nx;1,00\nTotal;5,00\n', '--skip-totals', '--ignore-totals');
    expect((await put('o.totals', 'a;valor\nx;1,00\ny;3,00\nMédia;2,00\n')).rows).toBe(2);
    await expect(put('o.totals', 'a;valor\nx;1,00\nTotal;6,00\n')).rejects.toThrow('DISAGREES');
  });

  it('follows the encoding and separator, unless it has others', async () => {
    await put(
      'o.text',
      Buffer.from('id;a\n1;\xa4\n', 'latin1'),
      '--encoding',
      'iso-8859-15',
      '--separator',
      ';',
    );
    await put('o.text', Buffer.from('id;a\n2;\xa4\n', 'latin1'));
    await put('o.text', 'id,a\n3,€\n');
    expect(await t.rows('SELECT a, count(*) FROM o.text GROUP BY a')).toEqual([['€', 3]]);
  });

  it('reads UTF-8 after an MS-DOS file, and MS-DOS again after that', async () => {
    const dos = (id: number) => Buffer.from(`id;a\n${id};S\xc6o Jos\x82\n`, 'latin1');

    await put('o.dos', dos(1), '--encoding', 'cp850');
    await put('o.dos', 'id;a\n2;São José\n');
    await put('o.dos', dos(3));
    expect(await t.rows('SELECT a, count(*) FROM o.dos GROUP BY a')).toEqual([['São José', 3]]);
  });

  it('widens numbers to numbers, and quarantines nothing', async () => {
    await put('o.wider', 'mes,retorno,valor\n12,1.25,1.25\n');
    const next = await put(
      'o.wider',
      'mes,retorno,valor\n01,0.30000000000000004,0.30000000000000004\n01,0.125,1\n',
    );
    expect([next.rows, ...typesOf(next)]).toEqual([2, 'mes long', 'retorno double', 'valor decimal(38,17)']);
  });

  it('prints only the columns that changed', async () => {
    await put('o.quiet', 'cliente;valor\nAna;1,00\n');
    const { stdout } = await t.lastro([
      'load',
      await t.file('q.csv', 'cliente;valor;uf\nBia;2,00;SP\n'),
      '--table',
      'o.quiet',
    ]);
    expect(stdout).toMatch(/^uf +string/m);
    expect(stdout).not.toMatch(/cliente|valor/);
  });
});

it('a total of distinct counts does not stop a load', async () => {
  expect(
    (await put('o.counts', 'Produto;Clientes\nCDC;120\nGiro;80\nTotal Geral;170\n', '--dry-run')).rows,
  ).toBe(2);
});

it("a zip archive's different tables are listed and chosen, never stacked", async () => {
  const archive = async (year: number): Promise<string> =>
    t.file(
      `${year}.zip`,
      await zipOf({ [`ativo_${year}.csv`]: `id;n\n1;${year}\n`, [`geral_${year}.csv`]: 'id;nome\n1;Ipê\n' }),
    );
  const zip = await archive(2025);

  const refusal = 'ativo_2025.csv, geral_2025.csv. Choose one with --member';
  await expect(t.load(zip, 'o.zip')).rejects.toThrow(refusal);
  await expect(t.rows(`FROM '${zip}'`)).rejects.toThrow(refusal);
  expect((await t.lastro(['load', zip, '--list'])).stdout).toBe(
    `${zip}/ativo_2025.csv\n${zip}/geral_2025.csv\n`,
  );

  expect(await t.rows(`FROM '${zip}/geral_2025.csv'`)).toEqual([[1, 'Ipê']]);
  await t.load(zip, 'o.zip', '--member', 'ativo_2025.csv');
  await t.load(await archive(2026), 'o.zip');
  expect(await t.rows('SELECT n FROM o.zip ORDER BY n')).toEqual([[2025], [2026]]);
});
