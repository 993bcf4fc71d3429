import { describe, expect, it } from 'vitest';
import { checkedTexts, worded } from '../assumptions-text.ts';
import { readTable, type TableOptions } from '../reading/table.ts';
import { cellText } from '../tables/rows.ts';
import { formatOf } from './formats.ts';

const read = async (name: string, text: string, options: TableOptions = {}) => {
  const bytes = Buffer.from(text);
  const source = { name, bytes, format: formatOf(name, bytes) };
  const { header, rows, assumptions } = await readTable(source, options);

  const records = rows.map(({ cells }) =>
    Object.fromEntries(header.map((title, at) => [title, cellText(cells[at])])),
  );
  return {
    header,
    records,
    notes: checkedTexts(worded(assumptions)),
    disagreement: assumptions.disagreement,
  };
};

describe('balances in an OFX statement', () => {
  const entry = (day: string, amount: number, labels: string): string =>
    `<STMTTRN><DTPOSTED>${day}<TRNAMT>${amount}<FITID>${labels}</STMTTRN>`;
  const opening = entry('20261130', 5000, '<NAME>Saldo Anterior<MEMO>');
  const credit = entry('20261201', 300, '<NAME>Pix - Recebido<MEMO>saldo final');
  const debit = entry('20261202', -100, '<MEMO>Saldo Certo');
  const closing = (day: string, amount: number, label = 'Saldo do dia') =>
    entry(day, amount, `<MEMO>${label}`);

  const statement = (entries: string[], end = ''): string =>
    `<STMTRS><BANKTRANLIST><DTEND>20261202\n${entries.join('\n')}</BANKTRANLIST>${end}</STMTRS>`;
  const readOfx = (statements: string, options?: TableOptions) =>
    read('a.ofx', `<OFX>${statements}</OFX>`, options);
  const days = [opening, credit, closing('20261201', 5300), debit, closing('20261202', 5200)];

  it.each(
    Object.entries({
      'after their day': days,
      'with the newest first': days.toReversed(),
      'without a date': [opening, credit, closing('00021130', 5300), debit, closing('00021130', 5200)],
      'before their day': [
        opening,
        closing('20261201', 5300, 'SALDO TOTAL DISPONÍVEL DIA'),
        credit,
        closing('20261202', 5200, 'SALDO DIA'),
        debit,
      ],
    }),
  )('are skipped and checked if they are listed %s', async (_, entries) => {
    const { records, notes } = await readOfx(statement(entries));

    expect(records.map(({ valor }) => valor).sort()).toEqual(['-100', '300']);
    expect(notes).toEqual([
      expect.stringMatching(/^skipped 3 balance rows \(lines .*--keep-totals$/),
      'the 3 balances agree with the transactions',
    ]);
  });

  it('are kept with --keep-totals, where the year 2 is no date', async () => {
    const { records } = await readOfx(statement([credit, closing('00021130', 5300)]), { keepTotals: true });
    expect(records.map(({ data }) => data)).toEqual(['2026-12-01', '']);
  });

  it('reveal a missing transaction, and a balance with an unknown label', async () => {
    const missing = await readOfx(statement(days.filter((line) => line !== debit)));
    expect(missing.notes[1]).toBe(
      'the balance on line 5 DISAGREES: it states 5200.00, but the balance on line 2 and the transactions give 5300.00',
    );

    const ledger = '<LEDGERBAL><BALAMT>5300<DTASOF>20261202</LEDGERBAL><AVAILBAL><BALAMT>1</AVAILBAL>';
    const unknown = await readOfx(statement([opening, credit, closing('20261201', 5300, 'POSICAO')], ledger));
    expect(unknown.notes[1]).toContain('DISAGREES: it states 5300.00');
  });

  it("are compared within each account, and not with the balance of the download's day", async () => {
    const later = '<LEDGERBAL><BALAMT>7<DTASOF>20261224</LEDGERBAL>';
    const { notes } = await readOfx(statement(days, later) + statement(days));
    expect(notes[1]).toBe('the 6 balances agree with the transactions');
  });
});

describe('CNAB returns', () => {
  const record = (width: number, fields: Record<number, string>): string =>
    `${Object.entries(fields)
      .reduce((line, [at, text]) => line.padEnd(Number(at) - 1) + text, '')
      .padEnd(width)}\r\n`;
  const cents = (value: number, width = 13): string => String(value).padStart(width, '0');

  const read400 = (bank: string, detail: Record<number, string>, trailer = {}) =>
    read(
      'a.ret',
      record(400, { 1: '02RETORNO01COBRANCA', 77: bank, 95: '021226' }) +
        record(400, { 1: '1', 109: '06', 153: cents(100_000), 176: cents(250), ...detail }) +
        record(400, { 1: '9', ...trailer, 395: '000003' }),
    );

  const read240 = (
    bank: string,
    details: Record<number, string>[],
    header = {},
    count = details.length + 2,
  ) =>
    read(
      'a.ret',
      [
        { 1: `${bank}00000`, 18: '211222333000181', 143: '202122026', ...header },
        { 1: `${bank}00011T` },
        ...details.map((fields) => ({ 1: `${bank}00013`, ...fields })),
        { 1: `${bank}00015`, 18: cents(count, 6) },
        { 1: `${bank}99999`, 18: cents(1, 6) + cents(details.length + 4, 6) },
      ]
        .map((fields) => record(240, fields))
        .join(''),
    );
  const bill = [{ 14: 'T' }, { 14: 'U' }];

  it.each([
    ['Itaú, after its fee', '341', { 254: cents(99_750) }, '1000.00'],
    ['Itaú, whose fee is billed apart', '341', { 254: cents(100_000) }, '1000.00'],
    ['Itaú, with interest equal to the fee', '341', { 254: cents(100_000), 267: cents(250) }, '1002.50'],
    ['Itaú, with a fee and no payment', '341', { 254: cents(0) }, '0.00'],
    ['Caixa', '104', { 254: cents(100_000), 267: cents(300), 280: cents(2_000) }, '1023.00'],
    ['Bradesco, paid in part', '237', { 254: cents(60_000), 267: cents(300) }, '600.00'],
  ])('valor_pago is what the payer paid at %s', async (_, bank, detail, paid) => {
    expect((await read400(bank, detail)).records).toMatchObject([{ valor_pago: paid }]);
  });

  it("Itaú's credit is valor_liquido in both widths", async () => {
    const segments = [
      { 14: 'T', 82: cents(100_000, 15), 199: cents(250, 15) },
      { 14: 'U', 78: cents(99_750, 15), 93: cents(99_750, 15) },
    ];

    for (const { records } of [await read400('341', { 254: cents(99_750) }), await read240('341', segments)])
      expect(records).toMatchObject([{ valor_pago: '1000.00', valor_liquido: '997.50' }]);
  });

  it("says that Banrisul's valor_pago depends on the contract", async () => {
    expect((await read400('041', {})).notes).toContainEqual(expect.stringContaining('leaves out juros'));
  });

  it('the columns for reconciliation follow those of release 0.5.0', async () => {
    const short = await read400('237', { 38: 'PED-7', 228: cents(1_500), 280: cents(20), 319: '0816' });
    expect(short.records).toMatchObject([
      { uso_empresa: 'PED-7', abatimento: '15.00', outros_creditos: '0.20', motivos: '0816' },
    ]);

    const { header, records } = await read240('001', [
      { 14: 'T', 106: 'PED-7', 214: '0816' },
      { 14: 'U', 48: cents(1_500, 15) },
    ]);
    expect(records).toMatchObject([{ uso_empresa: 'PED-7', abatimento: '15.00', motivos: '0816' }]);
    expect(header.slice(9).join()).toBe(
      'tarifa,juros,desconto,valor_pago,valor_liquido,ocorrido_em,credito_em,abatimento,uso_empresa,motivos',
    );
  });

  it.each([
    ['341', { 221: cents(100_000, 14) }, 'agrees with the records'],
    [
      '341',
      { 221: cents(150_000, 14) },
      'DISAGREES: it states 1500.00 at 221-234, but the records give 1000.00',
    ],
    ['237', { 63: cents(0, 12), 92: cents(100_000, 12) }, 'agrees with the records'],
    ['237', { 63: cents(500, 12) }, 'the records with movimento 02 give 0.00'],
  ])('one line compares the rows with the sum in the trailer of bank %s', async (bank, trailer, note) => {
    const { notes, disagreement } = await read400(bank, {}, trailer);

    expect(notes.at(-1)).toContain(note);
    expect(disagreement).toBe(note.startsWith('agrees') ? undefined : notes.at(-1));
  });

  it("a company's CNPJ may start with a letter", async () => {
    expect((await read240('748', bill, { 18: '2AB123CDE000135' })).records).toMatchObject([{ banco: '748' }]);
  });

  it("Santander's batch may be counted with or without its header and trailer, and in no other way", async () => {
    for (const count of [2, 4]) expect((await read240('033', bill, {}, count)).records).toHaveLength(1);

    await expect(read240('033', bill, {}, 3)).rejects.toThrow('is 3, but the records give 4');
    await expect(read240('001', bill, {}, 2)).rejects.toThrow('is 2, but the records give 4');
  });

  it("Caixa's answer to a remittance gives its result, errors and date", async () => {
    const rejected = await read240('104', [{ 14: 'W 03000003 133P08 143P09' }], { 143: '502122026' });
    expect(rejected.header).toContain('gerado_em');
    expect(rejected.notes.slice(1, 3)).toEqual([
      'the bank REJECTED the remittance',
      'segment W lists errors in the remittance: line 3 error 08 in field 133P, error 09 in field 143P',
    ]);

    expect((await read240('104', [], { 143: '3' })).notes[1]).toBe('the bank accepted the remittance');
  });
});

it.each(['<meta charset="utf-8">\n', `<style>${' td { color: red; }'.repeat(30)}</style><div>\n`])(
  'an HTML table named .xls is refused as HTML, whatever tag it starts with',
  async (start) => {
    const html = `${start}<table border="1">\n<tr><td>1.000,00</td></tr>\n</table>`;
    await expect(read('a.xls', html)).rejects.toThrow('an HTML or XML document');
  },
);

it('a CSV file whose titles are in angle brackets is read', async () => {
  expect((await read('a.csv', '<DATE>,<OPEN>\n2026-01-02,5\n')).header).toEqual(['<DATE>', '<OPEN>']);
});
