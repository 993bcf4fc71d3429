import { type Decoder, openDecoder } from '../../platform/io/encoding.ts';
import { FileError } from '../../platform/io/file-error.ts';
import { blocksOf, headOf, type Source, sizeOf, tailOf } from '../../platform/io/source.ts';
import { detectDialect, hasOnlyDecimalCommas, separatorLine } from '../tables/csv-dialect.ts';
import { openCsvSplitter } from '../tables/csv-records.ts';
import { type ChunkReader, openCsvScanner } from '../tables/csv-scanner.ts';
import type { LinePattern } from '../tables/line-pattern.ts';
import { openMatchingAhead } from '../tables/matching-ahead.ts';
import type { RecordOptions, Records } from '../tables/records.ts';
import { mode, type PlainLines, type Row } from '../tables/rows.ts';
import type { FileFormat } from './format.ts';
import { mayBeFixedWidthNotice } from './notices.ts';

/** @throws FileError if the text has too many control characters */
const refuseBinary = (source: Source, text: string): void => {
  if ((text.slice(0, 2_000).match(/[^\P{Cc}\0\t\r\n]/gu)?.length ?? 0) <= 50) return;

  throw new FileError(
    'unsupported-format',
    source,
    'expected CSV or XLSX, found binary data; save it as .csv or .xlsx',
  );
};

/** The text of the file's first chunk. @throws FileError */
const sampleOf = async (source: Source, options: RecordOptions): Promise<string> => {
  const head = await headOf(source);
  const decoder = openDecoder(source.name, options);
  try {
    return decoder.write(head) || decoder.end();
  } catch (error) {
    // No encoding would help a binary file, so that is the better explanation.
    refuseBinary(source, head.toString('utf8'));
    throw error;
  }
};

/** Whether lines without a separator are records of one length, or text that is aligned in columns. */
const hasFixedWidths = (text: string, separator: string): boolean => {
  // Between spaces, a long run of digits is several fields rather than one number.
  const mayBeFixed =
    separator === ' '
      ? /(^|\s)\d{15}/.test(text)
      : separator === ','
        ? hasOnlyDecimalCommas(text)
        : !separator;
  if (!mayBeFixed) return false;

  const lines = text.split(/[\r\n]+/, 200).filter((line) => line.length > 1);
  const usual = mode(lines.map(({ length }) => length));
  const isMost = (test: (line: string) => boolean): boolean =>
    lines.filter(test).length >= 0.8 * lines.length;
  // Require over 60 characters, so that a list of barcodes or invoice keys (up to 48 digits) is not taken for
  // fixed-width records.
  const areRecords = separator !== ',' && usual > 60;
  return (
    lines.length > 1 && isMost((line) => (areRecords && line.length === usual) || /\S {2,}\S/.test(line))
  );
};

/** Whether the first line of a one-column file is a record. A title has no digits but years, unlike fixed-width fields. */
const opensWithRecord = (text: string, isFixed: boolean): boolean => {
  const [first = ''] = text.trimStart().split(/[\r\n]/, 1);
  return /^\d{5}/.test(first) || (isFixed && /\d/.test(first.replace(/\b(19|20)\d\d\b/g, '')));
};

/** Threads take about as long to start as this much takes to scan. */
const defaultThreadBytes = 32 * 1024 * 1024;

const openCsv = async (source: Source, options: RecordOptions): Promise<Records> => {
  const sample = await sampleOf(source, options);
  refuseBinary(source, sample);

  // The sample's last line may be incomplete.
  const lines = sample.slice(0, 65_536);
  const detected = detectDialect(
    lines === sample ? sample : lines.replace(/(?<=[\r\n])[^\r\n]*$/, ''),
    options,
  );
  const isFixed = options.separator === undefined && hasFixedWidths(lines, detected.separator);
  const dialect = isFixed && detected.separator !== ' ' ? { ...detected, separator: '', width: 1 } : detected;
  const remarks = isFixed && { notes: [mayBeFixedWidthNotice()] };

  const skipsFirst = separatorLine.test(sample);
  let decoder = openDecoder(source.name, options);

  async function* read<Item extends { readonly line: number }>(
    splitterOf: (decoder: Decoder) => ChunkReader<Item>,
  ): AsyncGenerator<Item[]> {
    const own = openDecoder(source.name, options);
    const { write, end } = splitterOf(own);
    const kept = (items: Item[]): Item[] => (skipsFirst && items[0]?.line === 1 ? items.slice(1) : items);
    for await (const chunk of blocksOf(source)) {
      decoder = own;
      yield kept(await write(chunk));
    }
    decoder = own;
    yield kept(end());
  }

  async function* scanned(
    pattern: () => LinePattern | undefined,
    fromLine: number,
  ): AsyncGenerator<(Row | PlainLines)[]> {
    const size = 'path' in source ? await sizeOf(source.path) : 0;
    const isLarge = 'path' in source && size >= (options.threadBytes ?? defaultThreadBytes);
    await using ahead = isLarge ? await openMatchingAhead(source.path, size) : undefined;

    const splitter = openCsvSplitter(source.name, dialect);
    yield* read((own) => openCsvScanner(splitter, own, { pattern, fromLine, ahead }));
  }

  const { write, end } = openCsvSplitter(source.name, dialect);
  const batches = read((own) => ({ write: (chunk) => write(own.write(chunk)), end: () => end(own.end()) }));
  return {
    facts: () => ({ format: 'csv', encoding: decoder.encoding, separator: dialect.separator, ...remarks }),
    batches,
    isHeadless: dialect.separator === '' && opensWithRecord(lines, isFixed),
    scan: {
      dialect: { ...dialect, lineEnding: lines[lines.lastIndexOf('\n') - 1] === '\r' ? '\r\n' : '\n' },
      lastRecords: async () => {
        const tail = (await tailOf(source, 16_384)).toString('latin1');
        const rows = openCsvSplitter(source.name, dialect).end(tail.slice(tail.indexOf('\n') + 1));
        return rows.map((row) => ({ ...row, line: Infinity }));
      },
      batches: scanned,
    },
    [Symbol.asyncDispose]: async () => void (await batches.return(undefined)),
  };
};

export const csv: FileFormat = {
  label: 'a CSV file',
  matches: () => true,
  open: openCsv,
  isGrid: true,
  takesLayout: true,
};
