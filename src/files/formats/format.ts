import type { Source } from '../../platform/io/source.ts';
import type { LayoutOptions } from '../tables/layout.ts';
import type { RecordOptions, Records } from '../tables/records.ts';

/** The information from which a file's format is detected. */
export type FileStart = {
  readonly name: string;
  /** The first 200 bytes, as Latin-1 text. */
  readonly start: string;
  /** The file's first chunk. */
  readonly head: Buffer;
};

/**
 * A file format and how to read it. One with neither `open` nor `relation` is unsupported, and is recognised
 * only so that the error can name it.
 */
export type FileFormat = {
  /** The format's name in messages, such as `a Parquet file`. */
  readonly label: string;
  readonly matches: (file: FileStart) => boolean;
  /** Advice to show if the format is rejected. The default is to save the file as CSV or XLSX. */
  readonly advice?: string;
  /** True for plain text, which is read with a fixed-width layout if one is given. */
  readonly takesLayout?: boolean;
  /** Opens a file of a format whose column types are inferred from its cells. @throws FileError */
  readonly open?: (source: Source, options: RecordOptions & LayoutOptions) => Promise<Records>;
  /** Returns the SQL relation of a local file, for a typed format that DuckDB reads directly. */
  readonly relation?: (path: string) => string;
  /**
   * True for a grid of cells, as saved from a spreadsheet. Uploads and `csvFile` accept only such formats.
   */
  readonly isGrid?: boolean;
  /** For a format whose files often overlap: the columns by which a row is recognised in another file. */
  readonly identity?: readonly string[];
  /** True if a file can have several sheets, which are loaded separately. */
  readonly hasSheets?: boolean;
  /**
   * True if the format's records omit empty fields, so that a column missing from a file is no sign that it
   * was renamed.
   */
  readonly isSparse?: boolean;
};
