// SheetJS is no longer published on npm, and calamine has no Node binding from its makers. So Lastro reads the
// values itself, with the number formats, hidden rows and merged cells that its rules need.

import { FileError } from '../../platform/io/file-error.ts';
import { chunksOf, type Source } from '../../platform/io/source.ts';
import { repeatMerged } from '../tables/merged.ts';
import type { RecordOptions, Records } from '../tables/records.ts';
import { type Row, tableLimits } from '../tables/rows.ts';
import { withinTextLimit } from '../tables/text-limit.ts';
import { readStream } from '../xls/compound-file.ts';
import { readGlobals, readSheet } from '../xls/workbook.ts';
import type { FileFormat } from './format.ts';
import { chooseSheet } from './xlsx.ts';

const readWhole = async (source: Source, limit: number): Promise<Buffer> => {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of chunksOf(source)) {
    size += chunk.length;
    if (size > limit)
      throw new FileError(
        'too-large',
        source,
        `the workbook is larger than the limit of ${limit / 2 ** 20} MB; save it as .xlsx or .csv`,
      );
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
};

async function* batchesOf(rows: Iterable<Row>): AsyncGenerator<Row[]> {
  const batch: Row[] = [];
  for (const row of rows) if (batch.push(row) === 1_000) yield batch.splice(0);
  yield batch;
}

const openSheet = async (source: Source, options: RecordOptions): Promise<Records> => {
  const file = await readWhole(source, options.maxWorkbookBytes ?? tableLimits.xlsBytes);

  try {
    const stream = readStream(file, 'workbook') ?? readStream(file, 'book');
    const workbook = stream && readGlobals(stream);
    if (!workbook)
      throw new FileError(
        'unsupported-format',
        source,
        'found a workbook with a password, one from before Excel 97, or another Office document; save it as .xlsx or .csv',
      );

    const sheet = chooseSheet(source, workbook.sheets, options.sheet);
    const { rows, merged } = readSheet(stream, workbook, sheet);
    const sheets = workbook.sheets.map(({ name, hidden }) => ({ name, hidden }));
    const stored = withinTextLimit(source, batchesOf(rows));
    return {
      facts: () => ({ format: 'xls', sheet: sheet.name, sheets }),
      batches: options.repeatMerged === true ? repeatMerged(stored, merged) : stored,
      merged: options.repeatMerged ? merged : [],
      [Symbol.asyncDispose]: async () => {},
    };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new FileError(
      'damaged',
      source,
      'the .xls workbook is damaged or incomplete; get it again, or save it as .xlsx',
    );
  }
};

export const xls: FileFormat = {
  label: 'an .xls workbook',
  matches: ({ start }) => start.startsWith('\xd0\xcf\x11\xe0'),
  open: openSheet,
  isGrid: true,
  hasSheets: true,
};
