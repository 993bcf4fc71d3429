import { readFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { encodingOf } from '../../sandbox/sqlserver/encode.ts';
import { resultSetBytes } from '../../sandbox/sqlserver/server.ts';
import { createDocumentCutter } from '../../src/consolidate/parsing/documents.ts';
import { ndjson } from '../../src/files/formats/ndjson.ts';
import { ofx } from '../../src/files/formats/ofx.ts';
import { xls } from '../../src/files/formats/xls.ts';
import { openTable, type Table } from '../../src/files/reading/table.ts';
import { profileTable, rowReader } from '../../src/files/reading/typed-table.ts';
import { readAvro, writeAvro } from '../../src/lake/iceberg/manifests/avro.ts';
import { copyTextOf, newReadProgress } from '../../src/migrate/sqlserver/result-set.ts';
import { decodeMessage } from '../../src/pipelines/cdc/pgoutput.ts';
import { FileError } from '../../src/platform/io/file-error.ts';
import { readJsonText } from '../../src/shared/json-text.ts';
import { workbookParts, zipOf } from './workbook.ts';

export type Target = {
  /** Valid inputs for the parser, from which the mutated inputs are derived. */
  readonly samples: () => Promise<Buffer[]>;
  readonly parse: (bytes: Buffer) => unknown;
  /** Whether an error is the parser's way of rejecting input. Any other is a crash. */
  readonly rejects: (error: unknown) => boolean;
};

const isFileError = (error: unknown): boolean => error instanceof FileError;
const isDeliberate = (error: unknown): boolean =>
  error instanceof Error &&
  !(error instanceof TypeError || error instanceof RangeError || error instanceof SyntaxError);

const readTyped = async (open: () => Table | Promise<Table>): Promise<void> => {
  await using first = await open();
  const read = rowReader(await profileTable('input', first, { timeZone: 'UTC' }));
  await using second = await open();
  for await (const batch of second.batches) batch.forEach(read);
};

const readBytes = (bytes: Buffer): Promise<void> => readTyped(() => openTable({ name: 'input', bytes }));

const csv =
  'Título\r\n\r\nnome;"CPF";valor;dia\r\n"Sá; ""X""\r\nY";123456797;R$ 1.250,50;05/03/26\r\nB;;(2,5E+03);2026-03-05 10:00Z\r\nTotal;;3;\r\n';
const json =
  '{"a":[1,-2.5e3,{"b":"\\u00e9\\n"}],"c":null,"d":true,"e":"2026-03-05"}\n{"a":"é","f":12345678901234567890}\n';
const parts = workbookParts([
  ['a', 'b', 'c'],
  ['x&y', 1.5, { value: 46086.5, format: 'dd/mm/yyyy' }],
  [true, { value: 12, format: '000\\-0' }, null],
]);

const tdsAnswer = (): Promise<Buffer> => {
  const values = {
    int: '7',
    bigint: '-9',
    bit: '1',
    'decimal(18,2)': '12.50',
    money: '1.2500',
    float: '1.5',
    date: '2026-03-05',
    datetime: '2026-03-05 10:00:00',
    'datetime2(3)': '2026-03-05 10:00:00.123',
    'time(7)': '10:00:00',
    'datetimeoffset(3)': '2026-03-05 10:00:00 -03:00',
    uniqueidentifier: '6f9619ff-8b86-d011-b42d-00c04fc964ff',
    'varchar(20)': 'ação',
    'nvarchar(max)': 'São\tPaulo',
    text: 'long',
  };
  const columns = Object.keys(values).map((type, at) => ({ name: `c${at}`, encoding: encodingOf(type) }));
  const row = Object.values(values);
  const rows = (async function* () {
    yield [row, row.map((value, at) => (at % 2 === 0 ? null : value))];
  })();
  return buffer(resultSetBytes({ columns, rows }));
};

const avroSchema = {
  type: 'record',
  name: 'r',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'list', type: { type: 'array', items: 'int' } },
    { name: 'map', type: ['null', { type: 'map', values: 'bytes' }] },
  ],
};

const avroFile = (): Buffer => {
  const file = writeAvro(avroSchema, [{ id: 1n, list: [1, 2], map: { a: Buffer.from('b') } }], {});
  // Replace Avro's random sync marker with a constant, so that the mutated inputs depend only on the seed.
  return Buffer.from(
    file.toString('hex').replaceAll(file.subarray(-16).toString('hex'), 'ab'.repeat(16)),
    'hex',
  );
};

/** The sample Avro file with its single block uncompressed, so that mutations reach the records. */
const plainAvroFile = (): Buffer => {
  const sync = Buffer.alloc(16, 0xab);
  const file = avroFile();
  const header = file.subarray(0, file.indexOf(sync)).toString('latin1').replace('\x0edeflate', '\x08null');
  const record = Buffer.from('02040204000202026102620'.padEnd(24, '0'), 'hex');
  return Buffer.concat([Buffer.from(header, 'latin1'), sync, Buffer.of(2, 2 * record.length), record, sync]);
};

const cut = createDocumentCutter({ maxDocumentBytes: 1 << 20, maxDepth: 64 });

/** Every parser of untrusted or foreign bytes that Lastro implements itself. */
export const targets: Readonly<Record<string, Target>> = {
  csv: {
    samples: async () => [
      Buffer.from(csv),
      Buffer.from(csv, 'latin1'),
      Buffer.from(`\ufeff${csv}`, 'utf16le'),
      Buffer.from('1,"a",2.5\n2,b,3\n'),
    ],
    parse: readBytes,
    rejects: isFileError,
  },
  'xlsx-archive': { samples: async () => [await zipOf(parts)], parse: readBytes, rejects: isFileError },
  'xlsx-xml': {
    samples: async () => [Buffer.from(Object.values(parts).join('\n'))],
    parse: async (bytes) => {
      const texts = bytes.toString('latin1').split('\n');
      await readBytes(
        await zipOf(
          Object.fromEntries(
            Object.keys(parts).map((name, at) => [name, Buffer.from(texts[at] ?? '', 'latin1')]),
          ),
        ),
      );
    },
    rejects: isFileError,
  },
  xls: {
    samples: async () => [await readFile(new URL('../fixtures/files/sql/carteira.xls', import.meta.url))],
    parse: (bytes) =>
      readTyped(() => openTable({ name: 'input', bytes, format: xls }, { repeatMerged: 'labels' })),
    rejects: isFileError,
  },
  ofx: {
    samples: async () => [
      Buffer.from(
        '<OFX><STMTRS><ACCTID>1<STMTTRN><DTPOSTED>20260305<TRNAMT>-1,50<MEMO>&#231;&amp;</STMTTRN></OFX>',
      ),
    ],
    parse: (bytes) => readTyped(() => openTable({ name: 'input', bytes, format: ofx })),
    rejects: isFileError,
  },
  ndjson: {
    samples: async () => [Buffer.from(json)],
    parse: (bytes) => readTyped(() => openTable({ name: 'input', bytes, format: ndjson })),
    rejects: isFileError,
  },
  'json-text': {
    samples: async () =>
      json
        .trim()
        .split('\n')
        .map((line) => Buffer.from(line)),
    parse: (bytes) => readJsonText(bytes.toString(), { exactNumbers: true }),
    rejects: () => false,
  },
  'json-scanner': {
    samples: async () => [Buffer.from(json)],
    parse: (bytes) =>
      (['json', 'lines'] as const).map((format) =>
        cut(Buffer.concat([bytes, Buffer.of(0)]), bytes.length, format),
      ),
    rejects: () => false,
  },
  avro: {
    samples: async () => [avroFile(), plainAvroFile()],
    parse: (bytes) => readAvro(bytes, 'input'),
    rejects: isDeliberate,
  },
  tds: {
    samples: async () => [await tdsAnswer()],
    parse: (bytes) => buffer(copyTextOf(Readable.from([bytes]), newReadProgress())),
    rejects: isDeliberate,
  },
  pgoutput: {
    samples: async () =>
      [
        '420000000001 6b3748 00000000000f4240 000002e7',
        '52 00004006 7000 7400 64 0001 01 696400 00000017 ffffffff',
        '55 00004006 4b 0002 74 00000001 31 6e 4e 0002 74 00000002 3132 75',
        '54 00000002 00 00004006 00004007',
      ].map((hex) => Buffer.from(hex.replaceAll(' ', ''), 'hex')),
    parse: decodeMessage,
    rejects: isDeliberate,
  },
};
