// @module-tag slow
import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Loading, startLoading } from '../../../test/files/loading.ts';
import { readTable } from '../../files/files.ts';

let t: Loading;
beforeAll(async () => {
  t = await startLoading();
});
afterAll(() => t.close());

const bytesOf = (path: string): Promise<Buffer> => readFile(new URL(`../../../${path}`, import.meta.url));
const select = async (columns: string, name: string, content: string | Buffer): Promise<unknown[][]> =>
  t.rows(`SELECT ${columns} FROM '${await t.file(name, content)}'`);

it('an .xls workbook that xlwt wrote loads with its formats, merged cells and long strings', async () => {
  const bytes = await bytesOf('test/fixtures/files/sql/carteira.xls');
  await t.load(await t.file('a.xls', bytes), 'f.xls', '--no-hidden-rows');

  expect(await t.rows('FROM f.xls ORDER BY agencia')).toEqual([
    ['São João', '0001', '1250.50', '2026-03-01', true, '€'.repeat(4_200)],
    ['São João', '0002', '-123456789.01', '2026-03-02', false, 'fim'],
  ]);
  await expect(select('*', 'cut.xls', bytes.subarray(0, 5_000))).rejects.toThrow('damaged or incomplete');
});

it('an upload may be an .xls workbook', async () => {
  const bytes = await bytesOf('test/fixtures/files/sql/carteira.xls');
  expect((await readTable({ name: 'the file', bytes })).rows).toHaveLength(2);
});

it('an .xls workbook whose stream is named BOOK is read', async () => {
  const bytes = await bytesOf('test/fixtures/files/sql/carteira.xls');
  bytes.write('BOOK\0\0\0\0', bytes.indexOf('Workbook', 0, 'utf16le'), 'utf16le');

  expect((await readTable({ name: 'the file', bytes })).rows).toHaveLength(2);
});

it('a COTAHIST file loads with the recipe that its refusal names', async () => {
  const quote = `${'012026030502ABCD4'.padEnd(56)}${'4150'.padStart(13, '0').padEnd(189, '0')}`;
  const lines = ['00COTAHIST.2026', quote, '99COTAHIST.2026'].map((line) => `${line.padEnd(245)}\r\n`);
  const file = await t.file('cotahist.txt', lines.join(''));
  await expect(t.load(file, 'f.quotes')).rejects.toThrow('examples/load/cotahist.yaml');

  await t.load(file, 'f.quotes', '--recipe', 'examples/load/cotahist.yaml');
  expect(await t.rows('SELECT data_pregao, codigo_negociacao, preco_abertura FROM f.quotes')).toEqual([
    ['2026-03-05', 'ABCD4', '41.50'],
  ]);
});

describe('OFX', () => {
  const sgml = `OFXHEADER:100\n\n<OFX><STMTRS><BANKACCTFROM><BANKID>001<ACCTID>0042</BANKACCTFROM><BANKTRANLIST>
    <STMTTRN><DTPOSTED>20260305230000[-3:BRT]<TRNAMT>-1250,5<FITID>1<BANKACCTTO><ACCTID>9</BANKACCTTO><MEMO>Pão &amp; Cia < 2</STMTTRN>
    </BANKTRANLIST></STMTRS></OFX>`;
  const xml = `<?xml version="1.0"?><?OFX OFXHEADER="200"?><OFX><CCSTMTRS><ACCTID>55</ACCTID>
    <STMTTRN><DTPOSTED>20260306</DTPOSTED><TRNAMT>+1.250</TRNAMT><FITID>1</FITID><MEMO><![CDATA[a&b]]></MEMO></STMTTRN></CCSTMTRS></OFX>`;

  it('a folder of statements in both versions gives a row per transaction', async () => {
    await t.file('ofx/1.ofx', Buffer.from(sgml, 'latin1'));
    await t.file('ofx/2.ofx', xml);
    await t.load(`${t.folder}/ofx`, 'f.ofx', '--key', 'conta,fitid');

    expect(await t.rows('SELECT banco, conta, data, valor, descricao FROM f.ofx ORDER BY data')).toEqual([
      ['001', '0042', '2026-03-05', '-1250.50', 'Pão & Cia < 2'],
      [null, '55', '2026-03-06', '1.25', 'a&b'],
    ]);
  });

  const statement = (name: string, ...entries: [day: number, fitid: string][]): Promise<string> => {
    const list = entries.map(
      ([day, id]) => `<STMTTRN><DTPOSTED>2026030${day}<TRNAMT>10<FITID>${id}</STMTTRN>`,
    );
    return t.file(name, `<OFX><STMTRS><ACCTID>1${list.join('')}</STMTRS></OFX>`);
  };

  it('statements that overlap store each transaction once, in any order, and equal ones of one file all count', async () => {
    const first = await statement('overlap/a.ofx', [1, '0'], [2, '0'], [2, '7']);
    const second = await statement('overlap/b.ofx', [2, '0'], [2, '0'], [2, '7'], [3, '0']);

    await t.load(second, 'f.one_by_one');
    expect((await t.load(first, 'f.one_by_one', '--dry-run')).rows).toBe(1);
    const { rows, notices } = await t.load(first, 'f.one_by_one');
    expect([rows, notices]).toEqual([1, [expect.stringContaining('left out 2 rows')]]);
    await t.load(`${t.folder}/overlap`, 'f.together');

    for (const table of ['f.one_by_one', 'f.together'])
      expect((await t.rows(`SELECT day(data) || fitid FROM ${table} ORDER BY 1`)).join()).toBe(
        '10,20,20,27,30',
      );
  });

  it('after a rollback, --force restores the transactions that a later statement shared with it', async () => {
    const { runId } = await t.load(await statement('c.ofx', [1, 'a'], [2, 'b']), 'f.undone');
    const later = await statement('d.ofx', [2, 'b'], [3, 'c']);
    await t.load(later, 'f.undone');
    await t.lastro(['load', 'rollback', runId ?? '']);

    await t.load(later, 'f.undone', '--force');
    expect(await t.rows('SELECT fitid FROM f.undone ORDER BY 1')).toEqual([['b'], ['c']]);
    expect((await t.load(later, 'f.undone', '--force')).rows).toBe(0);
    expect((await t.load(later, 'f.undone', '--replace')).rows).toBe(2);
  });

  it('a statement that is cut off is refused', async () => {
    await expect(select('*', 'cut.ofx', sgml.slice(0, -10))).rejects.toThrow('cut off');
  });
});

describe('CNAB returns', () => {
  it('a CNAB 240 file needs no recipe, even with a Pix segment and a total of zeros', async () => {
    const text = String(await bytesOf('examples/load/retorno.ret'))
      .replace('99900015', '9990001300005Y 03\n$&')
      .replace(/00000600000200000000000223050/, '000007'.padEnd(29, '0'))
      .replace('000001000008', '000001000009')
      .replace(/^999/gm, '001');

    expect(await select('count(*), sum(valor_pago)', 'a.ret', text)).toEqual([[2, '2242.85']]);
    await expect(select('*', 'b.ret', text.replace('1T01', '1C20'))).rejects.toThrow(
      'not a collection return',
    );
  });

  it("Caixa's segment W is skipped with a notice, and an unknown segment is refused in plain words", async () => {
    const text = [
      '10400000         204',
      '10400011T',
      '1040001300001W',
      '10400015         000003',
      '10499999         000001000005',
    ]
      .map((line) => `${line.padEnd(240)}\r\n`)
      .join('');

    const { rows, files } = await t.load(await t.file('w.ret', text), 'f.rejected');
    expect([rows, files[0]?.assumptions?.notes?.[1]]).toEqual([0, expect.stringContaining('segment W')]);
    await expect(select('*', 'z.ret', text.replace('W', 'Z'))).rejects.toThrow(
      'line 3: found a kind of record that Lastro does not know in a CNAB 240 file of bank "104"',
    );
  });

  const record = (fields: Record<number, string>): string =>
    `${Object.entries(fields)
      .reduce((line, [at, text]) => line.padEnd(Number(at) - 1) + text, '')
      .padEnd(400)}\r\n`;
  const cnab400 = (bank: string, count: string): string =>
    record({ 1: '02RETORNO01COBRANCA', 77: bank, 95: '060326' }) +
    record({ 1: '1', 71: '00000000041P', 109: '06', 147: '050326', 153: '0000000125050' }) +
    record({ 1: '9', 395: count });

  it("a CNAB 400 file is read with its bank's positions", async () => {
    expect(await select('nosso_numero, vencimento, valor', 'c.ret', cnab400('237', '000003'))).toEqual([
      ['00000000041P', '2026-03-05', '1250.50'],
    ]);
  });

  it('a table with the columns of release 0.5.0 gains the newer ones, also from a bank that lacks some', async () => {
    const released = 'banco,movimento,nosso_numero,documento,valor,tarifa,valor_pago';
    await t.load(await t.file('old.csv', `${released}\n001,06,0001,A,1.5,0.5,1.5\n`), 'f.released');
    const inter = cnab400('077', '000003').replace('050326', '      ');

    await t.load(await t.file('inter.ret', inter.replace('0000000125050', ' '.repeat(13))), 'f.released');
    expect(await t.rows('SELECT banco, uso_empresa, motivos FROM f.released ORDER BY 1')).toEqual([
      ['001', null, null],
      ['077', null, null],
    ]);
  });

  it('an unknown bank is refused, and so is a wrong count without --ignore-totals', async () => {
    await expect(select('*', 'd.ret', cnab400('998', '000003'))).rejects.toThrow(
      '"998", whose layout is not known',
    );

    const short = await t.file('e.ret', cnab400('237', '000004'));
    await expect(t.load(short, 'f.short')).rejects.toThrow('is 4, but the records give 3');
    expect((await t.load(short, 'f.short', '--ignore-totals')).rows).toBe(1);
  });
});
