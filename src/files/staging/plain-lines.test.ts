// @module-tag slow
// @module-tag extended
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { allRows, type DuckSession, openDuckDb } from '../../platform/duckdb/session.ts';
import { csv } from '../formats/csv.ts';
import type { Column } from '../tables/columns.ts';
import { isPlainLines } from '../tables/rows.ts';
import { type InspectOptions, inspect, openInput } from './inspect.ts';
import type { DataFile } from './local-files.ts';
import { plainLine } from './plain-lines.ts';
import { scanProfile } from './scan-profile.ts';
import { type StageRowsOptions, stageRows } from './staged-rows.ts';

let session: DuckSession;
beforeAll(async () => {
  session = await openDuckDb({ threads: 1 });
});
afterAll(() => session.close());

const fileOf = async (content: string | Buffer): Promise<DataFile> => {
  const path = join(session.folder, 'x [1].csv');
  await writeFile(path, content);
  return { name: 'x.csv', path, format: csv };
};

const odd = [
  ...[
    'R$ 1,50',
    '-R$ 1,50',
    'R$ -1,50',
    '-R$ -1,50',
    'R$\u00a00,50',
    'R$ -',
    ' 12  ',
    ' "a ; b" ',
    '"a" "b"',
    '  ',
    ' Total ',
    '...',
  ],
  ...[
    '',
    '""',
    ' x',
    'x ',
    'x\u00a0',
    '" x "',
    '"a\nb"',
    '"a\r\nb"',
    'a"b',
    '"a"b',
    '"a""b"',
    '"a;b,c|d"',
    '="007"',
  ],
  ...[
    'Sa\u0303o',
    'x\0',
    '😀',
    '\ufeffx',
    '#x',
    '\\',
    '2,02612E+11',
    '123456797',
    '"123456797"',
    'NULL',
    'nan',
    '-',
  ],
  ...[
    'Subtotal',
    'Sul Total',
    'TOTAL',
    'Soma',
    'Fonte: x',
    'nome',
    't',
    'TRUE',
    'VERDADEIRO',
    'FALSO',
    '"false"',
  ],
  ...[
    '0',
    '007',
    '-0',
    '-0.0',
    '"-0,00"',
    '-0.05',
    '"-0,05"',
    '1e3',
    '0x10',
    '1_000',
    '1.005',
    '"1,005"',
    '"12"',
    'inf',
  ],
  ...[
    '"1.50,0"',
    '"0012,50"',
    '"000,50"',
    '1.000.000',
    '2147483648',
    '999999999999999999',
    '99999999999999999999',
  ],
  ...[
    '9007199254740993',
    '0.1234567890123456789',
    '9999999999999999.99',
    '"9.999.999.999.999.999,99"',
    '16777217',
  ],
  ...[
    '2026-3-5',
    '31/02/2026',
    '29/02/2024',
    '29/02/2026',
    '31/12/9999',
    '12/31/2026',
    '01/02/1500',
    '2026-04-31',
  ],
  ...['2000-02-29', '2028-02-29', '1900-02-29', '2100-02-29', '29/02/2100', '02/29/2024', '29/02/2016 10:00'],
  ...[
    'epoch',
    '2026-03-05',
    '2026-03-05 24:00:00',
    '2026-03-05T10:00:00Z',
    '2026-03-05 10:00:00.1234567',
    '05/03/26',
  ],
  ...[
    '2026-03-05 10:00:00.5-03',
    '2026-03-05T23:59:59+14:30',
    '05/03/2026 14:30',
    '05/03/2026 14:30:59',
    '46086',
  ],
];

const layouts: Record<string, { header: string; row: string[]; ending: string; options?: InspectOptions }> = {
  international: {
    header: 'nome,n,valor,taxa,dia,quando,ok,cpf',
    row: ['Ana', '12', '10.50', '5.077', '2026-03-05', '2026-03-05 10:00:00', 'true', '99000020166'],
    ending: '\n',
  },
  Brazilian: {
    header: 'nome;n;valor;taxa;dia;quando;obs;',
    row: ['João', '25.000', '1.250,50', '0,5', '25/03/2026', '25/03/2026 10:00', '', ''],
    ending: '\r\n',
  },
  quoted: {
    header: 'nome,valor,dia,quando,f,i',
    row: ['"Ana"', '"1.250,50"', '"03/25/2026"', '"2026-03-05T10:00:00Z"', '"1.5"', '"7"'],
    ending: '\r\n',
    options: { types: { f: 'float', i: 'int' } },
  },
  'without quotes': {
    header: 'nome|valor|dia',
    row: ['Ana', '10.50', '2026-03-05'],
    ending: '\n',
    options: { quote: 'none' },
  },
  'decimal commas': {
    header: 'nome;valor;n;taxa;f',
    row: ['Ana', '1.250,50', '7', '0,5', '0,5'],
    ending: '\r\n',
    options: { types: { f: 'float' } },
  },
  'a time zone': {
    header: 'nome;quando;iso',
    row: ['Ana', '25/03/2026 10:00', '2026-03-05 10:00:00'],
    ending: '\n',
    options: { timeZone: 'America/Sao_Paulo', types: { iso: 'timestamptz' } },
  },
  'padding and R$': {
    header: 'nome;valor;obs',
    row: ['Ana  Lima   ', ' R$ 1.250,50 ', 'x '],
    ending: '\r\n',
  },
  tabs: { header: 'nome\tvalor\tobs', row: ['Ana', '10,50', 'x'], ending: '\n' },
};

const staged = async (file: DataFile, columns: readonly Column[], options: Partial<StageRowsOptions>) => {
  const stage = { folder: session.folder, withLines: true };
  const { relation, rejects, assumptions } = await stageRows(file, columns, { ...options, stage });
  const rowsOf = (from: string) =>
    allRows(session.connection, `SELECT COLUMNS(*)::VARCHAR FROM ${from} t ORDER BY t.line`);
  return { rows: await rowsOf(relation), rejects: rejects && (await rowsOf(rejects)), assumptions };
};

const countPlain = async (
  file: DataFile,
  columns: readonly Column[],
  options: InspectOptions,
): Promise<number> => {
  await using table = await openInput(file, { ...options, bulkBytes: 0 });
  const pattern = plainLine(
    table,
    columns.map((column) => ({ column })),
  );
  const items = (await Array.fromAsync(table.scan?.batches(() => pattern) ?? [])).flat();
  return items.reduce((sum, item) => sum + (isPlainLines(item) ? item.count : 0), 0);
};

it.each(Object.entries(layouts))(
  'the fast and slow CSV paths give the same rows and rejections for this layout: %s',
  async (_, layout) => {
    const { header, row, ending } = layout;
    const separator = /[,;|\t]/.exec(header)?.[0] ?? '';
    const options = { ...layout.options, separator };
    const plain = row.join(separator);
    const start = ['Carteira de março', '', header, plain, row.with(2, 'NULL').join(separator)];
    const inspected = await inspect(await fileOf([...start, ''].join(ending)), options);
    const columns = inspected.columns.map(
      (one): Column => (one.title === 'cpf' ? { ...one, document: 'cpf' } : one),
    );
    const alone = (value: string): string => row.map((_cell, at) => (at === 0 ? value : '')).join(separator);
    const lines = [
      ...row.flatMap((_cell, at) => odd.map((value) => row.with(at, value).join(separator))),
      ...odd.map(alone),
      ...['', header, row.slice(0, -1).join(separator), `${plain}${separator}`, `${plain}\r`, `${plain}\n`],
    ];
    const end = [row.with(0, 'Total').join(separator), alone('Fonte: x'), ''];
    const file = await fileOf([...start, ...lines.flatMap((line) => [line, plain]), ...end].join(ending));
    const careful = await staged(file, columns, { ...options, bulkBytes: Infinity });
    expect(await staged(file, columns, { ...options, bulkBytes: 0 })).toEqual(careful);
    // Compare the fast and slow paths with all columns as text too, since another file of the same load may
    // force any column to that type.
    const texts = columns.map((column): Column => ({ ...column, type: 'string' }));
    expect(await staged(file, texts, { ...options, bulkBytes: 0 })).toEqual(
      await staged(file, texts, { ...options, bulkBytes: Infinity }),
    );
    expect(await countPlain(file, columns, options)).toBeGreaterThan(lines.length);
  },
);

it.each([16, 17, 600])('the fast and slow CSV paths give the same rows of %i columns', async (width) => {
  const row = Array.from({ length: width }, (_, at) => ['12', '"a;b"', '1,50'][at % 3] ?? '');
  const [header, plain] = [row.map((_, at) => `v${at}`).join(';'), row.join(';')];
  const { columns } = await inspect(await fileOf(`${header}\n${plain}\n${plain}\n`), {});

  const edges = [15, 16, width - 1].filter((at) => at < width);
  const others = edges.flatMap((at) =>
    ['', ' x', '"a"";"', '"a\nb"', '1;2'].map((value) => row.with(at, value)),
  );
  const lines = [...others, row.slice(0, 16), row.slice(0, -1)].flatMap((cells) => [plain, cells.join(';')]);
  const file = await fileOf([header, ...lines, plain, ''].join('\n'));

  expect(await staged(file, columns, { bulkBytes: 0 })).toEqual(
    await staged(file, columns, { bulkBytes: Infinity }),
  );
  expect(await countPlain(file, columns, {})).toBeGreaterThanOrEqual(lines.length / 2);
});

it("the fast CSV path compares the spellings in a file's first lines, however long they are", async () => {
  const numberAt = (at: number): string => (at === 190 ? '7.10' : at % 2 === 0 ? '7.1' : '7.25');
  const rows = Array.from({ length: 250 }, (_, at) => `${numberAt(at)},${'p'.repeat(8_000)}\n`);
  const file = await fileOf(`x,pad\n${rows.join('')}`);

  const { columns } = await inspect(file, { bulkBytes: 0 });
  expect(columns[0]?.notes).toMatchObject([{ data: { line: 192 } }]);
  expect(columns).toEqual((await inspect(file, { bulkBytes: Infinity })).columns);
});

describe('a large file', () => {
  /**
   * Writes a file of several batches. Padding keeps the row count low, so that the slow path finishes
   * quickly.
   */
  const large = (cell: (at: number) => string): Promise<DataFile> => {
    const rows = Array.from({ length: 2_000 }, (_, at) => `${at};${cell(at)};${'p'.repeat(1_200)}\n`);
    return fileOf(`id;x;pad\n${rows.join('')}`);
  };
  it.each([
    ['Total;2.000.999,50;', 1_999, true],
    ['Sul Total;2.000.999,50;', 1_999, true],
    [';2.000.999,50;', 1_999, true],
    ['Total;2.000.999,51;', 1_999, false],
  ])(
    'the fast CSV path checks the totals row %s against the sum of the data rows',
    async (total, count, agrees) => {
      const rows = Array.from(
        { length: count },
        (_, at) => `a;"${at + 2},${at === 0 ? '50' : '00'}";"x;${'p'.repeat(1_200)}"\r\n`,
      );
      const file = await fileOf(`id;x;pad\r\n${rows.join('')}${total}\r\n`);
      const { assumptions } = await inspect(file, { bulkBytes: 0 });
      expect(assumptions).toMatchObject({
        skipped: [{ reason: 'total' }],
        totals: [{ sum: '2000999.50', agrees }],
      });
      expect(assumptions).toEqual((await inspect(file, { bulkBytes: Infinity })).assumptions);
    },
  );

  it("the fast CSV path checks a mid-file subtotal and a final total that are in different columns, each against its own column's sum", async () => {
    const group = `"a;""b";2;${'p'.repeat(1_200)};"1,50"\n`.repeat(1_500);
    const file = await fileOf(`id;n;pad;x\n${group}Subtotal;3001;;\n${group}Total;;;4.500,00\n`);
    const { assumptions } = await inspect(file, { bulkBytes: 0 });
    expect(assumptions.totals).toMatchObject([
      { column: 'x', sum: '4500.00', agrees: true },
      { column: 'n', sum: '3000.00', agrees: false },
    ]);
    expect(assumptions).toEqual((await inspect(file, { bulkBytes: Infinity })).assumptions);
  });

  const late = (usual: string, other: string) => (at: number) =>
    at % 300 === 0 && at > 1_400 ? other : usual;

  it.each([
    ['a word among amounts', late('1,50', 'n/i'), 'one pass'],
    ['a missing word', late('1,50', 'NULL'), 'one pass'],
    ['another decimal mark', late('1,50', '1.50'), 'one pass'],
    ['a first text', late('', 'x'), 'one pass'],
    ['one word in a hundred', (at: number) => (at % 100 === 0 ? 'x' : '1,50'), 'one pass'],
    ['a word among whole numbers', late('15', 'S/N'), 'two passes'],
    ['a leading zero', late('15', '015'), 'two passes'],
    ['a first fraction', late('15', '1,5'), 'two passes'],
    ['a third decimal', late('1,50', '1,505'), 'two passes'],
    ['fewer decimals', late('1,50', '1,5'), 'two passes'],
    ['a longer number', late('1,50', '123456789012345,50'), 'two passes'],
    ['a first date', late('', '25/03/2026'), 'two passes'],
    ['a first time of day', late('2026-03-05', '2026-03-05 10:00:00.1234567'), 'two passes'],
    ['the month first after all', late('03/05/2026', '03/25/2026'), 'all rows'],
    ['4% of words at the end', (at: number) => (at > 1_920 ? 'x' : '1,50'), 'all rows'],
    ['10% of words at the end', (at: number) => (at > 1_800 ? 'x' : '1,50'), 'all rows'],
  ])(
    "the fast and slow CSV paths give the same columns and rows when some of a column's values differ in form from the rest: %s",
    async (_, cell, expected) => {
      const file = await large(cell);
      const [fast, careful] = [
        { bulkBytes: 0, stage: { folder: session.folder, withLines: true } },
        { bulkBytes: Infinity },
      ];
      const inspected = await inspect(file, fast);
      const { columns } = await inspect(file, careful);
      expect(inspected.columns).toEqual(columns);
      const brief = async (options: Partial<StageRowsOptions>) => {
        const { rows, ...rest } = await staged(file, columns, options);
        return { ...rest, rows: rows.map(({ line, c0, c1 }) => `${line} ${c0} ${c1}`).join() };
      };
      expect(await brief({ ...fast, inspected })).toEqual(await brief(careful));
      await using table = await openInput(file, fast);
      const slower = (await scanProfile(file.name, table, {})) ? 'two passes' : 'all rows';
      expect(inspected.staged ? 'one pass' : slower).toBe(expected);
    },
  );
});

it.each([
  ['utf8', '\n'],
  ['latin1', '\r\n'],
] as const)('a scan on several threads gives what a scan on one gives, in %s', async (encoding, ending) => {
  // The accents begin late, so the encoding changes under the threads. Some quoted values span plain-looking lines.
  const lineOf = (at: number): string => {
    const name = `${at > 1_500 ? 'João' : 'Ana'} ${'p'.repeat(1_000 + (at % 50))}`;
    if (at % 1_000 === 700) return `${at};1,50;"x${`${ending}7;1,50;y`.repeat(40_000)}"`;
    return `${at};${at % 600 === 599 ? odd[at % odd.length] : '1,50'};${name}`;
  };
  const text = ['id;valor;nome', ...Array.from({ length: 5_000 }, (_, at) => lineOf(at)), ''].join(ending);
  const file = await fileOf(Buffer.from(text, encoding));

  const scan = async (threadBytes: number) => {
    const options = { bulkBytes: 0, threadBytes, quote: '"' } as const;
    const { columns } = await inspect(file, options);
    return JSON.stringify([columns, await staged(file, columns, options)]);
  };
  expect((await scan(0)) === (await scan(Infinity))).toBe(true);
});

it.each([
  ['utf8', 'Jo\xe3o', 'mixes UTF-8 with another encoding'],
  ['latin1', 'Jo\xc3\xa3o', 'mixes UTF-8 with another encoding'],
  ['latin1', 'Gon\x87alves', 'not those of Windows-1252'],
  ['latin1', 'a\x81', 'not valid windows-1252'],
] as const)(
  'a scan on several threads names the line of bad bytes in %s: %j',
  async (encoding, bad, text) => {
    const lines = Buffer.from(`7;João ${'p'.repeat(1_000)}\n`.repeat(2_000), encoding);
    const parts = [Buffer.from('id;nome\n'), lines, Buffer.from(`7;${bad}\n`, 'latin1'), lines];
    const file = await fileOf(Buffer.concat(parts));

    await expect(inspect(file, { bulkBytes: 0, threadBytes: 0 })).rejects.toThrow(
      new RegExp(`\\b2002\\b.*${text}`),
    );
  },
);
