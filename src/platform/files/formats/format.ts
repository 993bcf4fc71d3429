import type { Source } from '../source.ts';
import type { RecordOptions, Records } from '../tables/records.ts';

/** What a file's format is recognised by. */
export type FileStart = {
  readonly name: string;
  /** The first 200 bytes, as Latin-1 text. */
  readonly start: string;
};

/** A format with neither `open` nor `relation` is recognised only so that it can be refused by name. */
export type FileFormat = {
  /** The format's name in messages, such as `a Parquet file`. */
  readonly label: string;
  readonly matches: (file: FileStart) => boolean;
  /** For a refused format: what to do instead. Default: save it as CSV or XLSX. */
  readonly advice?: string;
  /** Plain text, which a fixed-width layout applies to if one is given. */
  readonly takesLayout?: boolean;
  /** The files of a folder that are loaded without being named. */
  readonly extensions?: readonly string[];
  /** For a format whose column types are inferred from its cells. @throws FileError */
  readonly open?: (source: Source, options: RecordOptions) => Promise<Records>;
  /** For a format that declares its types and that DuckDB reads: the SQL relation of a local file. */
  readonly relation?: (path: string) => string;
  /** A grid of cells, as a person would save it from a spreadsheet. Uploads and `csvFile` accept only these. */
  readonly isGrid?: boolean;
  /** A file has several sheets, each of which is loaded by itself. */
  readonly hasSheets?: boolean;
  /** Records leave out the fields that have no value, so a column that a file lacks was not renamed. */
  readonly isSparse?: boolean;
};
