import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { workbookOf } from '../../../test/files/workbook.ts';
import type { Source } from '../../platform/io/source.ts';
import { cellText } from '../tables/rows.ts';
import { readTable, type TableOptions } from './table.ts';

const fixture = (name: string): Source => ({
  name,
  path: fileURLToPath(new URL(`../../../test/fixtures/files/${name}`, import.meta.url)),
});
const pasted = (text: string | Uint8Array): Source => ({ name: 'input', bytes: Buffer.from(text) });

/** The header and the rows, with cells joined by a bar. */
const lines = async (source: Source, options?: TableOptions): Promise<string[]> => {
  const { header, rows } = await readTable(source, options);
  return [header, ...rows.map(({ cells }) => cells.map(cellText))].map((cells) => cells.join('|'));
};

describe('text files', () => {
  it.each([
    ['a title with a comma', 'Carteira, março\n\na;b\n1;2,5\n3;4,5\n', ['a|b', '1|2,5', '3|4,5']],
    ['export details', 'Emitido em:;05/03/2026\nConta:;123\na;b;c\n1;2;3\n', ['a|b|c', '1|2|3']],
    ['group names', 'Cliente,,Valores,\na,b,c,d\nx,y,1,2\n', ['a|b|c|d', 'x|y|1|2']],
    ['a total and a footer', 'a;b\nx;1\nTotal;1\n\nFonte: sistema\n', ['a|b', 'x|1']],
    ['a category called Total', 'a;b\nTotal;1\nx;2\n', ['a|b', 'Total|1', 'x|2']],
    ['a company called Total', 'a;b\nx;2\nTotal Energias;1\n', ['a|b', 'x|2', 'Total Energias|1']],
    ['a repeated header', 'a;b\n1;2\na;b\n3;4\n', ['a|b', '1|2', '3|4']],
    ['no header', 'x;1\ny;2\n', ['|', 'x|1', 'y|2']],
    ['an index column', ',name\n0,Ana\n1,Rui\n', ['|name', '0|Ana', '1|Rui']],
    ['years as titles', 'uf,2024,2025\nSP,1,2\n', ['uf|2024|2025', 'SP|1|2']],
    ['one column of amounts', 'valor\n980,50\n12,5\n', ['valor', '980,50', '12,5']],
    ['one column of names', 'nome\nSilva, Ana\nReis, Rui\n', ['nome', 'Silva, Ana', 'Reis, Rui']],
    ['semicolons inside a column', 'id,tags\n1,a;b\n2,c;d\n', ['id|tags', '1|a;b', '2|c;d']],
    ['a separator after each row only', 'a;b\n1;2;\n3;4;\n', ['a|b', '1|2', '3|4']],
    ['a space before a quote', 'a, b\n1, "x, y"\n', ['a|b', '1|x, y']],
    ['a line break in a value', 'a,b\n1,"x\r\ny, z"\n2,w\n', ['a|b', '1|x\r\ny, z', '2|w']],
    ['zeros kept by a formula', 'a;b\n="007";x\n', ['a|b', '007|x']],
    ['inner quotes', '"1";"Bar "O Ponto""\n"2";"A "B" C"\n', ['|', '1|Bar "O Ponto"', '2|A "B" C']],
    [
      'quotes that are only text',
      'a;b;c\n1;"ABC" S.A.;x\n2;"DEF S.A.;y\n3;TV 5";z\n',
      ['a|b|c', '1|"ABC" S.A.|x', '2|"DEF S.A.|y', '3|TV 5"|z'],
    ],
    ['NUL and decomposed accents', 'a;b\nSa\u0303o\0;1\n', ['a|b', 'São|1']],
    ['nothing', '', ['']],
  ])(
    'the table reader extracts the header and data rows from delimited text with an irregular layout or content: %s',
    async (_, text, expected) => {
      expect(await lines(pasted(text))).toEqual(expected);
    },
  );

  it.each([
    ['a,b\n1,"x\ny"\n2,3,4\n', /line 4: expected 2 cells, found 3/],
    ['a,b,c\n1,2,3\n4,5\n', /line 3: expected 3 cells, found 2; pass --short-rows/],
    ['a,b,c\n1,x,\n2,Silva, Souza,\n', /line 3: expected 3 cells, found 4/],
    ['"a","b"\n"1","cut o', /line 2: a quoted value is not closed/],
    ['%PDF-1.7', /found a PDF document/],
    [`${'a,'.repeat(2_500)}a\n`, /more than the limit of 2000 columns/],
    [`a\n${'x'.repeat(5_000_000)}`, /line 2: the row is longer than the limit/],
  ])(
    'the table reader rejects malformed or oversized delimited text with an error that names the problem (case %#)',
    async (text, message) => {
      await expect(readTable(pasted(text))).rejects.toThrow(message);
    },
  );

  it('the table reader reports the format, encoding, separator and header line that it assumed, and accepts overrides', async () => {
    const source = pasted(Buffer.from('Relatório\n\nnome;valor\nJoão;1\nTotal;1\n', 'latin1'));
    expect((await readTable(source)).assumptions).toEqual({
      format: 'csv',
      encoding: 'windows-1252',
      separator: ';',
      headerLine: 3,
      skipped: [
        { reason: 'title', count: 1, lines: [1] },
        { reason: 'total', count: 1, lines: [5] },
      ],
      totals: [{ line: 5, column: 'valor', stated: '1', sum: '1.00', agrees: true }],
    });
    expect(await lines(source, { headerLine: 4, keepTotals: true, encoding: 'cp850' })).toEqual([
      'JoÒo|1',
      'Total|1',
    ]);
    expect(await lines(pasted('x;y\nz;w\n'), { columns: ['a', 'b'] })).toEqual(['a|b', 'x|y', 'z|w']);
  });
});

describe('workbooks', () => {
  it('reads the active sheet by default, or the named sheet', async () => {
    const source = fixture('planilha/segunda-aba.xlsx');
    expect((await readTable(source)).assumptions).toMatchObject({ sheet: 'Dezembro' });
    expect(await lines(source, { sheet: 'novembro' })).toHaveLength(3);
    await expect(readTable(source, { sheet: 'Janeiro' })).rejects.toThrow('"Novembro", "Dezembro"');
  });

  it('skips hidden rows unless hiddenRows is set', async () => {
    expect(await lines(fixture('planilha/filtrada.xlsx'))).toHaveLength(2);
    expect(await lines(fixture('planilha/filtrada.xlsx'), { hiddenRows: true })).toHaveLength(4);
  });

  it('reads spreadsheet cells as dates, times or padded codes according to their number formats, in a table that does not start at A1', async () => {
    const bytes = await workbookOf([
      [],
      [null, 'dia', 'hora', 'quando', 'cep', 'soma', 'sim'],
      [
        null,
        { value: 46086, format: 'dd/mm/yyyy' },
        { value: 0.5, format: 'hh:mm' },
        { value: 46086.75, format: 'dd/mm/yyyy hh:mm' },
        { value: 1310100, format: '00000\\-000' },
        { value: 0.1 + 0.2, format: '[$R$-416] #,##0.00;[Red]-#,##0.00' },
        true,
      ],
    ]);
    expect(await lines(pasted(bytes))).toEqual([
      'dia|hora|quando|cep|soma|sim',
      '2026-03-05|12:00:00|2026-03-05T18:00:00|01310-100|0.3|true',
    ]);
  });

  it('rejects a damaged or oversized workbook', async () => {
    const bytes = await workbookOf([['a'], [1]]);
    await expect(readTable(pasted(bytes.subarray(0, -30)))).rejects.toThrow(/damaged, incomplete/);
    await expect(readTable(pasted(bytes), { maxWorkbookBytes: 100 })).rejects.toThrow(
      /larger than the limit/,
    );
  });
});
