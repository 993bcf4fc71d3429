import { describe, expect, it } from 'vitest';
import {
  type WorkbookCell,
  workbookOf,
  workbookParts,
  workbookWith,
  zipOf,
} from '../../../test/files/workbook.ts';
import { checkedTexts, notesText, worded } from '../assumptions-text.ts';
import { formatOf } from '../formats/formats.ts';
import { openTable } from '../reading/table.ts';
import { profileTable, rowReader, type TypedOptions } from '../reading/typed-table.ts';

/** Reads a file, and returns its header, its typed rows with cells joined by `|`, and the reader's notes. */
const read = async (content: string | Buffer, options: TypedOptions = {}, name = 'input') => {
  const bytes = Buffer.from(content);
  const open = () =>
    openTable({ name, bytes, format: formatOf(name, bytes) }, { repeatMerged: 'labels', ...options });
  await using first = await open();
  const columns = await profileTable(name, first, options);
  await using table = await open();
  const rows = (await Array.fromAsync(table.batches)).flat().map(rowReader(columns));
  return {
    header: table.header.join('|'),
    rows: rows.map(({ values, problem }) => problem?.message ?? values.join('|')),
    notes: [...checkedTexts(worded(table.assumptions())), ...columns.map(notesText).filter(Boolean)].join(
      '\n',
    ),
  };
};

it('says when a title alone makes decimal numbers text', async () => {
  const { notes } = await read(
    'account_paid_percent,paid_percent,cep\n92.9,92.9,20040020\n100.0,100.0,30130010\n',
  );

  expect(notes).toMatch(/^text, because its title .* --type account_paid_percent=double$/);
});

describe('totals', () => {
  const start = 'Cliente;UF;Saldo\nAna;SP;100,00\nBia;RJ;200,00\n';

  it.each([
    'TOTAL DA CARTEIRA;;300,00',
    'Valor total;;300,00',
    'Total;2 clientes;300,00',
    'Total;;300,00\nValores em reais;;',
    'Sul Total;;300,00',
    ';;300,00',
    'Somatório;;300,00',
    'Totalizador;;300,00',
    'Total;-;300,00',
    'Total;BR;300,00',
  ])('the reader skips the total row %j and checks it against the data', async (end) => {
    const { rows, notes } = await read(`${start}${end}\n`);
    expect(rows).toEqual(['Ana|SP|100.00', 'Bia|RJ|200.00']);
    expect(notes).toBe('the total of "Saldo" on line 4 agrees with the rows: 300.00');
  });

  it('the totals of a wide table get one line', async () => {
    const { notes } = await read('UF;Jan;Fev;Mar;Abr\nSP;1;2;3;4\nRJ;5;6;7;8\nTotal;6;8;10;12\n');
    expect(notes).toBe('4 totals on line 4 agree with the rows');
  });

  it('--skip-totals finds groups whose members have footnote marks', async () => {
    const rows = [
      ['Área', 'População'],
      ['Brasil', 1_111_110],
      ['Norte', 333_333],
      ['Acre', 111_111],
      ['Pará', '222.222(1)'],
      ['Sul', 777_777],
      ['Paraná', 333_332],
      ['Santa Catarina', 444_445],
    ];
    const table = await read(await workbookOf(rows), { skipTotals: true });
    expect(table.rows).toEqual(['Acre|111111', 'Pará|222222', 'Paraná|333332', 'Santa Catarina|444445']);
  });

  it.each(['Caio;;300,00', 'Total Energias;SP;300,00', 'Total Energias;;7,00', ';;301,00'])(
    'the reader keeps a last line that only resembles a total row as data: %j',
    async (end) => {
      expect((await read(`${start}${end}\n`)).rows).toHaveLength(3);
    },
  );

  it('the reader keeps an unlabelled row that happens to equal the sum of the rows above', async () => {
    expect((await read('id;n\n1;10\n2;20\n3;30\n')).rows).toHaveLength(3);
  });

  it("the reader skips a total row that starts with a date, and keeps a row labelled Total in which only the id equals its column's sum", async () => {
    const dated = 'dia;nome;valor\n25/03/2026;a;10,00\n25/03/2026;b;20,00\n25/03/2026;Total;30,00\n';
    expect((await read(dated)).rows).toHaveLength(2);
    const payments = await workbookOf([
      ['id', 'tipo', 'valor'],
      [1, 'Parcial', 5],
      [2, 'Parcial', 6],
      [3, 'Total', 70],
    ]);
    expect((await read(payments)).rows).toHaveLength(3);
  });

  it.each(['B2+B3', 'ROUND(SUM(B2:B3),2)', 'SUBTOTAL(109,Tabela1[Saldo])'])(
    'the reader skips a total row with the formula =%s',
    async (formula) => {
      const rows = [
        ['Filial', 'Saldo'],
        ['Sul', 10],
        ['Norte', 25],
        ['Carteira', { formula, value: 35 }],
      ];
      expect((await read(await workbookOf(rows))).rows).toHaveLength(2);
    },
  );

  it('the reader reports a total row that differs from the sum of the data rows, whether the decimal mark is a comma or a point', async () => {
    const { rows, notes } = await read(`${start}Total;;1.310,00\nValores em reais\n`);
    expect(rows).toHaveLength(2);
    expect(notes).toContain('line 4 DISAGREES: it states 1310.00 for "Saldo", but the rows add up to 300.00');
  });

  it('the reader detects AutoSum and subtotal rows by their formulas, but keeps rows with a running sum', async () => {
    const sum = (formula: string, value: number): WorkbookCell => ({ formula, value });
    const { rows } = await read(
      await workbookOf([
        ['Filial', 'Saldo', 'Acumulado'],
        ['Centro', 50, sum('SUM(B$2:B2)', 50)],
        ['Centro Total', sum('SUBTOTAL(9,B2:B2)', 50)],
        ['Sul', 10, sum('SUM(B$2:B4)', 110)],
        [null, sum('SUM(B2,B4)', 60)],
      ]),
    );
    expect(rows).toEqual(['Centro|50.00|50', 'Sul|10.00|110']);
  });
});

describe('layouts', () => {
  it.each([
    ['Produto;30;60;90\nCDC;100,00;200,00;300,00\n', 'Produto|30|60|90', 'CDC|100.00|200.00|300.00'],
    ['Conta;202601;202602\nReceita;100;200\n', 'Conta|202601|202602', 'Receita|100|200'],
    [
      'Taxas\n\nTitulo@Tx@PU\nLTN@13,1125@910,5807\nLFT@13,2125@920,5807\n',
      'Titulo|Tx|PU',
      'LTN|13.1125|910.5807',
    ],
    [
      '"id","tags","v","obs"\n"1","a;b;c","10.50"\n"2","a;b;c","20.50"\n"3","a;b;c","1.50"\n',
      'id|tags|v|obs',
      '1|a;b;c|10.50|',
    ],
    ['email\nana@example.com\nrui@example.com\n', 'email', 'ana@example.com'],
    ['Conta;Saldo\n1.10;20,00\n1.1;10,00\n', 'Conta|Saldo', '1.10|20.00'],
    ['Histórico;Valor\nTARIFA;32,90 D\nPIX;1.250,50 C\n', 'Histórico|Valor', 'TARIFA|-32.90'],
    ['nome;valor\na;10,00\nb;c;20,00\nd;40,00\n', 'nome|valor', 'a|10.00'],
    ['Nome;Apto\nAna;12 D\n', 'Nome|Apto', 'Ana|12 D'],
    ['[{"dia":"a]\\"","v":[1,{"x":2}]},\n {"dia":"b"}]', 'dia|v', 'a]"|[1,{"x":2}]'],
    ['{\n  "a": 1,\n  "b": [1]\n}\n', 'a|b', '1|[1]'],
  ])(
    'the reader detects the layout of the text %j without options, and returns its column names and first data row',
    async (text, header, row) => {
      const table = await read(text);
      expect([table.header, table.rows[0]]).toEqual([header, row]);
    },
  );

  it('the reader does not split fixed-width text at its decimal commas', async () => {
    const { rows, notes } = await read('000123   ANA   10,50\n000124   BIA   20,00\n', { headerLine: false });
    expect(rows).toEqual(['000123   ANA   10,50', '000124   BIA   20,00']);
    expect(notes).toContain('may be a fixed-width file');
  });

  it('records that are split at their padding get the fixed-width notice, and aligned numbers do not', async () => {
    const records = '0010430010120150410DI12K15   20150504   DI1K15   2100001NN\n'.repeat(5);
    expect((await read(records)).notes).toContain('may be a fixed-width file');
    expect((await read('0.00632  18.00   2.310  296\n'.repeat(5))).notes).toBe('');
  });

  it('the reader takes a year in the first line for a title, and names the alternative', async () => {
    const text = 'Município;UF;2025\nMaceió;AL;1000\nRecife;PE;2000\n';
    expect((await read(text)).notes).toContain('--no-header');
    expect((await read(text, { headerLine: 1 })).rows).toHaveLength(2);
    expect((await read(text, { headerLine: false })).rows).toHaveLength(3);
  });

  it.each([
    ['OFXHEADER:100\nDATA:OFXSGML\n\n<OFX>\n', 'the OFX file is cut off'],
    ['<?xml version="1.0"?>\n<?OFX OFXHEADER="200"?>', 'the OFX file is cut off'],
    [`${'02RETORNO01COBRANCA'.padEnd(400)}\n`, 'a CNAB 400 file'],
    ['Obj\x01', 'an Avro file'],
    ['[{"a":1},{"a"', 'cut off'],
    ['[{"a":1}}', 'invalid JSON'],
  ])('the reader rejects the unsupported or damaged content %j', async (text, message) => {
    await expect(read(text)).rejects.toThrow(message);
  });

  it('the reader reads a nested JSON array that spans many chunks', async () => {
    const items = Array.from({ length: 3_000 }, (_, id) => ({ id, text: `"}],${'é'.repeat(100)}` }));
    const text = JSON.stringify({ links: [{ a: 1 }], data: { items } }, null, 1);
    expect((await read(text, { records: 'data.items' })).rows).toEqual(
      items.map((item) => `${item.id}|${item.text}`),
    );
    await expect(read(text, { records: 'items' })).rejects.toThrow('no array at "items"');
  });
});

describe('dates that can be read in both orders', () => {
  const series = (dates: string, separator = ',') =>
    read(`Período${separator}Valor\n${dates.replaceAll(' ', `${separator}1\n`)}${separator}1\n`);
  const year = Array.from({ length: 12 }, (_, at) => `${at + 1}/1/2025`).join(' ');

  it.each([
    ['11/1/2025 12/1/2025 1/1/2026', ',', '2025-11-01'],
    ['07/10/2025 10/10/2025 01/10/2026', ';', '2025-07-10'],
    ['01/11/2025 01/12/2025 01/01/2026', ',', '2025-11-01'],
    ['02/01/2024 03/01/2025 02/01/2026', ';', '2024-01-02'],
    ['05/01/2026 06/01/2026 07/01/2026', ';', '2026-01-05'],
  ])('%s, separated by %j, start on %s without a notice', async (dates, separator, first) => {
    const { rows, notes } = await series(dates, separator);
    expect([rows[0], notes]).toEqual([`${first}|1.00`, '']);
  });

  it('twelve dates are the months of a year, unless the file is written as in Brazil', async () => {
    expect((await series(year)).rows.at(-1)).toBe('2025-12-01|1.00');
    expect((await series(year, ';')).rows.at(-1)).toBe('2025-01-12|1.00');
  });

  it('a few days of one month are read day first, and the notice names the other reading', async () => {
    const { rows, notes } = await series('3/1/2026 4/1/2026 5/1/2026');
    expect(rows[0]).toBe('2026-01-03|1.00');
    expect(notes).toContain('pass --date-order mdy');
  });
});

describe('totals of groups that have no label', () => {
  const south = ['PR;120,11', 'SC;230,12'];
  const north = ['AM;310,25', 'PA;405,01', 'RR;0,00'];

  it.each([
    ['above', ['Brasil;1065,49', 'Sul;350,23', ...south, 'Norte;715,26', ...north], '2, 3, 6'],
    ['below', [...south, 'Sul;350,23', ...north, 'Norte;715,26', 'Total;1065,49'], '4, 8'],
  ])(
    'rows %s their members are data and are named, and --skip-totals skips them',
    async (_, lines, named) => {
      const text = `Local;Saldo\n${lines.join('\n')}\n`;
      expect((await read(text)).notes).toContain(`lines ${named} were read as data`);

      const { rows, notes } = await read(text, { skipTotals: true });
      expect(rows.map((row) => row.split('|')[0])).toEqual(['PR', 'SC', 'AM', 'PA', 'RR']);
      expect(notes).not.toMatch(/DISAGREES|read as data/);
    },
  );

  it.each([
    [
      'the entries of a journal',
      'conta;valor;natureza\nCaixa;350,23;D\nEmpréstimos;120,11;C\nJuros;230,12;C\nCaixa;715,26;D\nEmpréstimos;310,25;C\nJuros;405,01;C',
    ],
    [
      "a statement in which a redemption covers each day's debits",
      'histórico;tipo;valor\nPix;Débito;120,11\nBoleto;Débito;230,12\nResgate automático;Crédito;350,23',
    ],
    ['two instalments paid at once', 'mês;pago\njan;1.234,57\nfev;1.234,57\nabr;2.469,14'],
    [
      'multiples of one price',
      'cliente;valor\nAna;149,99\nBia;299,98\nCaio;449,97\nDavi;149,99\nEva;149,99\nIara;299,98\nNilo;149,99',
    ],
    [
      'customers named Total',
      'cliente;saldo\nTotal Energies;120,11\nAna;230,12\nTotal Express;77,45\nTotal Pass;9,90',
    ],
  ])('%s are data, also with --skip-totals', async (_, text) => {
    expect((await read(`${text}\n`)).notes).not.toContain('sum of the rows');
    expect((await read(`${text}\n`, { skipTotals: true })).rows).toHaveLength(text.split('\n').length - 1);
  });

  it('a trial balance has totals, although it marks debits and credits', async () => {
    const text =
      'conta;saldo;dc\nAtivo;350,23;D\nCaixa;120,11;D\nTítulos;230,12;D\nPassivo;715,26;C\nDepósitos;310,25;C\nLetras;405,01;C\n';
    expect((await read(text)).notes).toContain('lines 2, 5 were read as data');
  });

  it("--skip-totals skips each of a statement's daily balances", async () => {
    const text =
      'lançamento;valor\nPix;1.120,11\nBoleto;-230,12\nSaldo do dia;889,99\nTED;310,25\nTarifa;-5,01\nSaldo do dia;1.195,23\n';
    const { rows } = await read(text, { skipTotals: true });
    expect(rows.map((row) => row.split('|')[0])).toEqual(['Pix', 'Boleto', 'TED', 'Tarifa']);
  });

  it('one row that equals the sum of its neighbours is a coincidence', async () => {
    const text = `Local;Saldo\n${[...south, 'RS;350,23', ...north].join('\n')}\n`;
    expect((await read(text)).notes).toBe('');
    expect((await read(text, { skipTotals: true })).rows).toHaveLength(6);
  });
});

describe('a file of one column', () => {
  it.each([
    ['A1ACC  DI x DOL0003\nA2ACC  DI x DOL0005\n', 2],
    ['000001T1ACC\n000002T1ACC\n', 2],
    ['Nome   2026\nAna    10\nBia    20\n', 2],
    ['conta_202601\nA\nB\n', 2],
  ])('%j has %i records', async (text, count) => {
    expect((await read(text)).rows).toHaveLength(count);
  });
});

describe('a JSON document', () => {
  const records = (count: number) =>
    Array.from({ length: count }, (_, id) => ({ id, nome: 'x'.repeat(100) }));
  const notesOf = async (document: object) => (await read(JSON.stringify(document))).notes;

  it('the notice names the largest array first', async () => {
    expect(await notesOf({ links: records(1), data: { items: records(9) } })).toMatch(
      /pass --records data\.items .*others: links/,
    );
  });

  it('the notice says if the data is in no array of records', async () => {
    expect(await notesOf({ 2025: [1, 2], 2026: [3] })).toContain('no array of records');
    expect(await notesOf({ a: records(1), b: records(1), byYear: { 2026: 'x'.repeat(2_000) } })).toContain(
      'no array holds most of it',
    );
  });

  it('the refusal of a document that is too large for one row names --records', async () => {
    await expect(notesOf({ items: records(50_000) })).rejects.toThrow('pass --records items');
  });
});

describe('ordinary reports', () => {
  it.each([
    [
      'Total as a category',
      'Baixa;Contrato;Valor\nParcial;71;3,00\nTotal;72;45,00\nParcial;73;2,50\nTotal;74;80,00\nTotal;75;12,00',
      5,
    ],
    [
      'a total as an indicator',
      'Indicador;Valor\nAgências;12\nCaixas;340\nTotal de clientes;18250\nTotal de contratos;7410',
      4,
    ],
    ['a null group', 'segmento,saldo\nPrivate,400.00\nVarejo,1000.00\n,950.00', 3],
    [
      'a key written once',
      'Cliente;Aporte\nIara;5,00\n;5,00\n;10,00\nNilo;2,00\nOlga;3,50\nPio;0,75\nRute;0,90',
      7,
    ],
    ['a total of rates', 'Região;Inadimplência\nNorte;4,1%\nSul;2,3%\nTotal;3,1%', 2],
    [
      'a total with averages',
      'Produto;Saldo;Taxa média;Prazo médio\nGiro;10,00;2,10;18\nCDC;30,00;1,50;60\nTotal;40,00;1,65;50',
      2,
    ],
    ['only an average', 'Agência;Ticket médio\nCentro;100,00\nSul;600,00\nTotal Geral;217,50', 2],
    ['unlabelled subtotals', 'nome;valor\na;1,00\nb;2,00\n;3,00\nc;4,00\nd;5,00\n;9,00\nTotal;12,00', 4],
    ['a total on top', 'nome;valor\nTotal;30,00\na;10,00\nb;20,00', 2],
    ['a total of one row', 'nome;valor\na;10,00\nTotal agência 1;10,00', 1],
    ['an unlabelled total of one row', 'nome;valor\na;10,00\n;10,00', 1],
    ['a row below the total', 'nome;valor\na;10,00\nb;20,00\nTotal;30,00\nMeta;50,00', 3],
    ['a legend', 'uf;ef;im\nBA;1;3\nCE;2;4\n\nLegenda;;\nef;Eficiência;\nim;Índice;', 2],
    ['notes', 'uf;n\nBA;1\nCE;2\nFonte: censo;\nNotas:;\n(1) Por decisão judicial;\nDados preliminares;', 2],
  ])('a report with %s keeps exactly its data rows, without a disagreement', async (_, text, count) => {
    const { rows, notes } = await read(text);
    expect(rows).toHaveLength(count);
    expect(notes).not.toContain('DISAGREES');
  });

  it.each([
    ['safra;0;1;2\n2026-01;0;0,012;0,025\n2026-02;0;0,011;0,021', 'safra|0|1|2', '2026-01|0|0.012|0.025'],
    ['UF;2026\nBahia;1410\nCeará;880', 'UF|2026', 'Bahia|1410'],
    ['Ana;2026;7\nBia;2025;9', '||', 'Ana|2026|7'],
    ['Tabela 1;;\nCód.;Vila;Ano\n;;2026\n;;Total\n91;A;950\n92;B;87', 'Cód.|Vila|Ano 2026 Total', '91|A|950'],
    [
      'UF;2025;;2026;\n;PF;PJ;PF;PJ\nBA;1;2;3;4\nCE;5;6;7;8',
      'UF|2025 PF|2025 PJ|2026 PF|2026 PJ',
      'BA|1|2|3|4',
    ],
    ['UF;Contas;;\n;Jan;Fev;Mar\nBA;1;2;3\nCE;5;6;7', 'UF|Jan|Fev|Mar', 'BA|1|2|3'],
    ['Praça;Saldo;Taxa\nA;100,00;...\nB;100,00;1,02', 'Praça|Saldo|Taxa', 'A|100.00|'],
    ['Código da Receita;Valor\n4600.10;20,50\n4600;30,50', 'Código da Receita|Valor', '4600.10|20.50'],
    ['Data,Valor\n04/05/2026,-35.90', 'Data|Valor', '2026-05-04|-35.90'],
    ['[{"data":"01/02/2026","valor":"0.4"}]', 'data|valor', '2026-02-01|0.40'],
  ])('the file %j needs no option', async (text, header, row) => {
    const table = await read(text);
    expect([table.header, table.rows[0]]).toEqual([header, row]);
  });

  it('a JSON string has a decimal point, unless something suggests otherwise', async () => {
    const { rows, notes } = await read('{"cotacao":"5.432"}', { types: 'decimal(18,4)' });
    expect([rows, notes]).toEqual([['5.4320'], 'decimal point assumed; see --decimal']);
  });

  it('a sheet that starts in column B loses its source note and footnote marks', async () => {
    const rows = [['UF', 'Contas'], ['BA', 10], ['CE', '511.219(1)'], [], ['Fonte: Banco Aurora']];
    expect((await read(await workbookOf(rows.map((row) => [null, ...row])))).rows).toEqual([
      'BA|10',
      'CE|511219',
    ]);
  });
});

describe('workbooks', () => {
  it('the reader repeats a merged label in each row, but never a merged amount', async () => {
    const rows = [
      ['Filial', 'Agência', 'Nome', 'Limite'],
      ['Sul', 12, 'Ana', 500],
      [null, null, 'Bia', null],
    ];
    const table = await read(await workbookWith([{ name: 'a', rows, merged: ['A2:A3', 'B2:B3', 'D2:D3'] }]));
    expect(table.rows).toEqual(['Sul|12|Ana|500', 'Sul|12|Bia|']);
    expect(table.notes).toContain('merged numbers in column "Limite" count once');
  });

  it('the reader does not double a line break in a cell if the XML has CRLF line endings', async () => {
    const parts = Object.entries(workbookParts([['a'], ['x_x000D_\ny']]));
    const bytes = await zipOf(
      Object.fromEntries(parts.map(([name, xml]) => [name, xml.replace('\n', '\r\n')])),
    );
    expect((await read(bytes)).rows).toEqual(['x\r\ny']);
  });

  it('the reader treats formula errors as null if errorsAsNull is set', async () => {
    const bytes = await workbookOf([
      ['id', 'nome', 'taxa'],
      [1, 'Ana', 2],
      [2, { error: '#N/A' }, { error: '#DIV/0!' }],
    ]);
    expect((await read(bytes)).rows[1]).toContain('pass --errors-as-null');
    const { rows, notes } = await read(bytes, { errorsAsNull: true });
    expect(rows).toEqual(['1|Ana|2', '2||']);
    expect(notes).toContain('"#DIV/0!" read as null (first on line 3)');
  });

  it('the reader reads a cell that has both an inline string and a <v> value, in a workbook whose XML files are outside xl/', async () => {
    const parts = Object.entries(workbookParts([['n'], ['12']])).map(([name, xml]) => [
      name.replace('xl/', 'book/'),
      xml.replace('<is><t>12', '<v>12</v>$&'),
    ]);
    const relationships =
      '<Relationships><Relationship Type="x/officeDocument" Target="/book/workbook.xml"/></Relationships>';
    expect(
      (await read(await zipOf({ ...Object.fromEntries(parts), '_rels/.rels': relationships }))).rows,
    ).toEqual(['12']);
  });
});
