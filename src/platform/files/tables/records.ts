import type { FixedLayout } from '../fixed-width/layout.ts';
import type { MergedRange } from '../xlsx/merged.ts';
import type { CsvDialect } from './csv-records.ts';
import type { KnownHeader } from './header.ts';
import type { PlainLines, Row } from './rows.ts';

export type RecordOptions = Pick<Partial<CsvDialect>, 'separator' | 'quote'> & {
  /** The file's text encoding. Default: detected. */
  readonly encoding?: string;
  /** A name, or a position from 1. Default: the sheet that was open when the workbook was saved. */
  readonly sheet?: string;
  /** Max uncompressed bytes of a workbook. Uploads set it to be stricter than the general limits. */
  readonly maxWorkbookBytes?: number;
  /**
   * Copies a merged cell's value to every row that it spans; `labels` does so except for amounts. Default:
   * only the first row gets the value.
   */
  readonly repeatMerged?: boolean | 'labels';
  /** In a JSON document: the path to the array of records, such as `data.items`; `.` for the document itself. */
  readonly records?: string;
  /** The positions of the fields, if the file has fixed widths. */
  readonly layout?: FixedLayout;
  /** The header of earlier files of the same table. */
  readonly knownHeader?: KnownHeader;
};

/**
 * How a file was read. Each file format sets only the fields that apply to it. The encoding is final only
 * after the last row.
 */
export type FileFacts = {
  readonly format: string;
  readonly encoding?: string;
  readonly separator?: string;
  readonly sheet?: string;
  readonly sheets?: readonly { name: string; hidden: boolean }[];
  /** Further remarks for the user about how the file was read. */
  readonly notes?: readonly string[];
};

/** All rows of a file, before titles and totals are separated from data. */
export type Records = AsyncDisposable & {
  readonly facts: () => FileFacts;
  readonly batches: AsyncGenerator<Row[]>;
  /** The sheet's merged ranges, if it is read with `repeatMerged`. */
  readonly merged?: readonly MergedRange[];
  /**
   * Column names, for formats that define them and contain only data rows. The list may grow while rows are
   * read.
   */
  readonly header?: readonly string[];
  readonly scan?: Scan;
};

/** Rereads a CSV file from the start, leaving lines unsplit if the caller does not need their cells. */
export type Scan = {
  readonly dialect: CsvDialect & { readonly lineEnding: '\n' | '\r\n' };
  /**
   * `pattern` is called before each batch and returns the regex of lines to leave unsplit. It applies from
   * `fromLine` on.
   */
  readonly batches: (
    pattern: () => string | undefined,
    fromLine: number,
  ) => AsyncIterable<(Row | PlainLines)[]>;
  /** The file's last few records, as a hint only: their line numbers are infinite, and their accents may be wrong. */
  readonly lastRecords: () => Promise<Row[]>;
};
