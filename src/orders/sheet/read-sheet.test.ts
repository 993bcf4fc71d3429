import { readFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { workbookOf } from '../../../test/files/workbook.ts';
import { noColumns } from './columns.ts';
import { readOrderSheet } from './read-sheet.ts';
import type { OrderSheet, SheetRequest } from './schema.ts';

const read = (content: string | Uint8Array, options: Partial<SheetRequest> = {}): Promise<OrderSheet> =>
  readOrderSheet({ content: Buffer.from(content).toString('base64'), ...options });

const open = async (name: string, options?: Partial<SheetRequest>): Promise<OrderSheet> =>
  read(await readFile(new URL(`../../../test/fixtures/files/planilha/${name}`, import.meta.url)), options);

const lines = ({ rows }: OrderSheet): string[] =>
  rows.map(({ documentType, document, amount, contractId, problems }) => {
    const wrong = Object.entries(problems).flatMap(([field, problem]) =>
      problem ? [`${field}:${problem}`] : [],
    );
    return [documentType, document.replace(/[./-]/g, ''), amount, contractId, ...wrong]
      .filter(Boolean)
      .join(' ');
  });

const [a, b] = ['company 70000002000166', 'company 70000003000100'];

describe('an order spreadsheet', () => {
  it.each<[string, string[]]>([
    ['aba-oculta.xlsx', ['company 70000004000155 1.500,00 DEZ-1']],
    ['segunda-aba.xlsx', ['company 70000004000155 1.500,00 DEZ-1']],
    ['filtrada.xlsx', ['company 70000004000155 3.000,00 F-3']],
    ['cpf-sem-zeros.csv', ['person 00123456797 1.000,00 P-1', 'person 04567891201 2.000,00 P-2']],
    ['cpf-como-numero.xlsx', ['person 00123456797 1.000,00 000123', 'person 04567891201 2.000,00 000124']],
    ['cnpj-sem-zeros.csv', ['company 00012345000165 1.000,00 Z-1', 'company 00074246000108 1.000,00 Z-2']],
    [
      'contrato-cientifico.csv',
      [`${a} 1.000,00 2,02612E+11 contractId:shortened`, `${b} 2.000,00 2,02612E+11 contractId:shortened`],
    ],
    [
      'cnpj-cientifico.csv',
      [
        'company 7E+13 1.000,00 C-1 document:shortened',
        'company 1,23457E+12 1.000,00 C-2 document:shortened',
      ],
    ],
    [
      'cr-no-meio.csv',
      [
        `${a} 1.000,00 R-1`,
        `${b} 2.000,00 R-2`,
        'company 70000004000155 3.000,00 R-3',
        'company 70000005000108 4.000,00 R-4',
      ],
    ],
    ['fim-de-linha-cr.csv', [`${a} 1.000,00 M-1`, `${b} 2.000,00 M-2`]],
    ['virgula-a-mais.csv', [`${a} amount:misaligned`, `${b} 2.000,00 V-2`]],
    ['valor-da-parcela.csv', [`${a} 600.000,00 V-1`]],
    ['cpf-do-gerente.csv', [`${a} 1.000,00 G-1`]],
    ['colunas-cpf-e-cnpj.csv', [`${a} 1.000,00 G-1`, 'person 99000020166 1.000,00 G-2']],
    ['linha-repetida.csv', [`${a} 1.000,00 DUP-1`, `${a} 1.000,00 DUP-1`]],
    ['valor-por-formula.xlsx', [`${a} 121.000,00 J-1`, `${b} 1.234,20 J-2`]],
    ['titulo-e-total.xlsx', [`${a} 1.000,00 T-1`, `${b} 2.000,00 T-2`]],
    ['sep.csv', [`${a} 1.000,00 S-1`]],
    ['numero-do-contrato.csv', [`${a} 1.000,00 N-1`]],
    ['texto-unicode.txt', [`${a} 1.000,00 U-1`, `${b} 2.000,00 U-2`]],
    ['ponto-decimal.csv', [`${a} 1.250,50 D-1`, `${b} 125.000,00 D-2`]],
    ['letra-perdida-no-fim.xlsx', [`${a} 1.000,00 C-1`]],
  ])(
    'reads the CNPJ or CPF, amount and contract id of each order from the sample spreadsheet %s',
    async (name, expected) => {
      expect(lines(await open(name))).toEqual(expected);
    },
  );

  it('reports skipped rows, and honours an explicit choice of sheet and columns', async () => {
    expect((await open('filtrada.xlsx')).skipped).toEqual([{ reason: 'hidden', count: 2, lines: [2, 3] }]);
    expect((await open('letra-perdida-no-fim.xlsx')).skipped).toMatchObject([
      { reason: 'stray', lines: [1_048_576] },
    ]);
    expect(await open('segunda-aba.xlsx', { sheet: 'Novembro' })).toMatchObject({
      sheet: 'Novembro',
      rows: [{}, {}],
    });
    const columns = { ...noColumns, cnpj: 0, amount: 1 };
    expect(lines(await open('valor-da-parcela.csv', { columns }))).toEqual([`${a} 5.000,00`]);
  });

  it.each([
    ['70000002000166\t25.000\tX', [`${a} 25.000,00 X`]],
    ['CNPJ;Valor\n70000002000166;1,250', [`${a} 1,250 amount:not-an-amount`]],
    ['CNPJ,Valor\n70000002000166,25.000', [`${a} 25.000 amount:not-an-amount`]],
    ['CNPJ;Valor bruto;Valor líquido\n70000002000166;2;1', [`${a} amount:no-column`]],
    [
      'Documento;Valor\n123456797;1\n99000020166;1\n191000104;1',
      ['123456797 1,00 document:ambiguous', 'person 99000020166 1,00', '191000104 1,00'],
    ],
    ['Empresa;Valor\nPadaria;1', ['1,00 document:no-column']],
  ])(
    'flags an ambiguous amount, CPF, CNPJ or column in a spreadsheet of orders instead of guessing: %j',
    async (text, expected) => {
      expect(lines(await read(text))).toEqual(expected);
    },
  );

  it("rounds a spreadsheet amount only if its cell's number format displays it rounded", async () => {
    const rows = [
      ['CNPJ', 'Valor'],
      [191, { value: 1000 / 3, format: '#,##0.00' }],
      [191, 1.005],
    ];
    expect(lines(await read(await workbookOf(rows)))).toEqual([
      'company 00000000000191 333,33',
      'company 00000000000191 1,005 amount:not-an-amount',
    ]);
  });

  it('reads at most 100 rows of a spreadsheet and counts the rest, and reports a PDF as an unsupported format', async () => {
    expect(await read('70000002000166\t10\n'.repeat(102))).toMatchObject({
      rows: { length: 100 },
      moreRows: 2,
    });
    expect(await read('%PDF-1.7')).toMatchObject({ failure: { code: 'unsupported-format' }, rows: [] });
  });
});
