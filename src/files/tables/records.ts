import type { ColumnType } from '../../platform/columns/rule.ts';
import type { EncodingOptions } from '../../platform/io/encoding.ts';
import type { Notice } from '../../shared/notice.ts';
import type { CsvDialect } from './csv-records.ts';
import type { FixedLayout } from './fixed-layout.ts';
import type { KnownHeader } from './header.ts';
import type { LinePattern } from './line-pattern.ts';
import type { MergedRange } from './merged.ts';
import type { PlainLines, Row } from './rows.ts';

type TextOptions = EncodingOptions & Pick<Partial<CsvDialect>, 'separator' | 'quote'>;

export type RecordOptions = TextOptions & {
  /** A name, or a position from 1. Default: the sheet that was open when the workbook was saved. */
  readonly sheet?: string;
  /** The files to read from a zip archive: a name, a part of one, or a pattern. Default: all. */
  readonly member?: string;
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
  /** Only report a fixed-width file's trailer that disagrees with its records. */
  readonly ignoreTotals?: boolean;
  /** A CSV file of at least this size is scanned on several threads. */
  readonly threadBytes?: number;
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
  /** What proves rows to be missing or wrong, such as a trailer's sum. It stops a load. */
  readonly disagreement?: string | undefined;
  /** Further remarks for the user about how the file was read. */
  readonly notes?: readonly Notice[];
};

/** All rows of a file, before captions, the header and total rows are separated from the data. */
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
  /** True if the first line is known to be data, although it may look like a title. */
  readonly isHeadless?: boolean;
  /** The columns' types, for formats that define them. */
  readonly types?: readonly ColumnType[];
  readonly scan?: Scan;
};

/** Rereads a CSV file from the start, leaving lines unsplit if the caller does not need their cells. */
export type Scan = {
  readonly dialect: CsvDialect & { readonly lineEnding: '\n' | '\r\n' };
  /**
   * Yields the file's rows in batches. From line `fromLine` on, lines that match the result of `pattern`
   * stay raw text instead of being split into cells. `pattern` is called before each batch.
   */
  readonly batches: (
    pattern: () => LinePattern | undefined,
    fromLine: number,
  ) => AsyncIterable<(Row | PlainLines)[]>;
  /**
   * Reads the file's last few records ahead of the rest. Use them only as a hint: their line numbers are
   * unknown (`Infinity`), and accented characters may be decoded wrongly.
   */
  readonly lastRecords: () => Promise<Row[]>;
};
