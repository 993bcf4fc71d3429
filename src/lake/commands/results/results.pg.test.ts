// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Loading, startLoading } from '../../../../test/files/loading.ts';
import { readTable } from '../../../files/files.ts';
import { openZip } from '../../../platform/io/zip.ts';

let t: Loading;
let sales: string;
beforeAll(async () => {
  t = await startLoading();
  sales = await t.file('vendas.csv', 'uf,ano,valor\nSP,2025,10.10\nSP,2026,20.20\nBA,2026,0.00\n');
  await t.load(sales, 'r.vendas');
});
afterAll(() => t.close());

const sql = async (...args: string[]): Promise<string> => (await t.lastro(['sql', ...args])).stdout;

describe('for Excel', () => {
  const query = `SELECT '=1+1' AS "=a", -1250.50 AS b, DATE '2026-03-05' AS c, TIMESTAMPTZ '2026-03-05 12:00:00Z' AS d,
    NULL::INT AS e, true AS f, sum(9007199254740993) AS g, 'São; João' AS h`;

  it('a workbook has numbers and dates as such, and text and long numbers as text', async () => {
    const path = `${t.folder}/r.xlsx`;
    await sql(query, '--output', path);

    expect((await readTable({ name: path, path })).rows[0]?.cells).toEqual([
      '=1+1',
      { kind: 'number', text: '-1250.5', places: 2 },
      { kind: 'date', text: '2026-03-05' },
      { kind: 'date', text: '2026-03-05T09:00:00' },
      null,
      { kind: 'boolean', text: 'true' },
      '9007199254740993',
      'São; João',
    ]);
  });

  it('a workbook shows large numbers in full, in columns as wide as their values', async () => {
    const path = `${t.folder}/wide.xlsx`;
    await sql(
      `SELECT 256092302325.7602::DOUBLE AS pl, 123456789012345 AS n, 0.125::DOUBLE AS taxa, repeat('x', 60) AS nome`,
      '--output',
      path,
    );

    const { rows } = await readTable({ name: path, path });
    expect(rows[0]?.cells.slice(0, 3)).toEqual([
      { kind: 'number', text: '256092302325.76', places: 2 },
      { kind: 'number', text: '123456789012345', places: 0 },
      { kind: 'number', text: '0.125' },
    ]);

    using zip = await openZip({ name: path, path });
    const part = zip.entries.find(({ name }) => name.endsWith('sheet1.xml'));
    const sheet = (await Array.fromAsync(part?.chunks() ?? [])).join('');
    expect(sheet.match(/(?<=width=")\d+/g)).toEqual(['24', '19', '9', '73']);
    expect(sheet).toContain('<c r="B2" s="6">');
  });

  it('--excel writes Brazilian CSV, in which text is no formula', async () => {
    expect(await sql(query, '--excel')).toBe(
      `\ufeff'=a;b;c;d;e;f;g;h\r\n'=1+1;-1250,50;05/03/2026;05/03/2026 09:00:00;;VERDADEIRO;9007199254740993;"São; João"\r\n`,
    );
  });

  it("a file's amounts are decimals, for people and in JSON", async () => {
    expect(await sql(`SELECT sum(vendas.valor) FROM '${sales}'`)).toMatch(/30\.30\s*$/);
    expect(await t.rows(`SELECT max(valor) FROM '${sales}'`)).toEqual([['20.20']]);
  });
});

describe('--into', () => {
  it('saves a result, which can be replaced with other columns and dropped', async () => {
    await sql('SELECT sum(ano) AS "Soma Anos" FROM r.vendas', '--into', 'r.saved');
    expect(await t.rows('SELECT soma_anos, typeof(soma_anos) FROM r.saved')).toEqual([[6077, 'BIGINT']]);

    await expect(sql('SELECT 1', '--into', 'r.saved')).rejects.toThrow('pass --replace');
    await expect(sql('FROM r.saved', '--into', 'r.saved', '--replace')).rejects.toThrow('another name');
    await sql(
      `SELECT uf, v.valor FROM '${sales}' v JOIN r.vendas USING (uf) WHERE uf = 'BA'`,
      '--into',
      'r.saved',
      '--replace',
    );
    expect(await t.rows('FROM r.saved')).toEqual([['BA', '0.00']]);

    await t.lastro(['table', 'drop', 'r.saved', '--yes']);
    expect(await t.rows('SHOW TABLES;')).toEqual([['r.vendas']]);
  });

  it('never replaces a loaded table, and is what a refused CREATE names', async () => {
    await expect(sql('SELECT 1', '--into', 'r.vendas', '--replace')).rejects.toThrow('belongs to load');
    await expect(sql('CREATE TABLE r.x AS SELECT 1')).rejects.toThrow('--into');
  });
});

it('PIVOT takes its columns from the data, in a query, a CTE and an export', async () => {
  const pivot = 'PIVOT r.vendas ON ano USING count(*) GROUP BY uf ORDER BY uf';
  expect(await sql(pivot, '--csv')).toMatch(/^uf,2025,2026\s+BA,0,1\s+SP,1,1/);
  expect(
    await t.rows(`WITH "ç" AS (${pivot}) SELECT sum("2025") FROM "ç" JOIN '${sales}' USING (uf)`),
  ).toEqual([[2]]);
  expect(await sql(pivot.replace('r.vendas', `'${sales}'`), '--excel')).toContain('uf;2025;2026\r\nBA;0;1');
  await expect(sql(`${pivot}; SELECT 1`)).rejects.toThrow('one statement');
});

it.each(['DESCRIBE', 'SUMMARIZE', 'TABLE'])('%s takes a file', async (verb) => {
  expect(await t.rows(`${verb} '${sales}'`)).toHaveLength(3);
});

it('a query names --records for a JSON document, and then reads its array', async () => {
  const file = await t.file('page.json', '{"results":[{"valor":"0,25"},{"valor":"1,50"}]}');
  expect((await t.lastro(['sql', `FROM '${file}'`])).stderr).toContain('--records results');
  expect(await sql(`SELECT sum(valor) FROM '${file}'`, '--records', 'results')).toContain('1.75');
});
