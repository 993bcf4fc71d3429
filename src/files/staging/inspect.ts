import { sizeOf } from '../../platform/io/source.ts';
import { type Assumptions, openTable, type Table } from '../reading/table.ts';
import { profileTable, type TypedOptions } from '../reading/typed-table.ts';
import type { Column } from '../tables/columns.ts';
import { isPlainLines, type PlainLines, type Row } from '../tables/rows.ts';
import type { DataFile } from './local-files.ts';
import { canScan } from './plain-lines.ts';
import { scanProfile } from './scan-profile.ts';
import type { StagedRows, StageOptions } from './stage.ts';

export type Inspected = {
  readonly columns: readonly Column[];
  readonly assumptions: Assumptions;
  /** The column titles in the file's header row, even if the caller gave the columns other names. */
  readonly titles?: readonly string[];
  /**
   * The file's rows, already written to a staging file with `columns`, if the fast CSV path could do so while
   * inspecting them.
   */
  readonly staged?: StagedRows;
  /** The file's rows, with `keepsRows`. */
  readonly rows?: readonly Row[];
};

export type InspectOptions = TypedOptions & {
  /** CSV files of at least this size take the fast path. `Infinity`: always convert row by row. */
  readonly bulkBytes?: number;
  /** If set, the fast CSV path writes the rows to a staging file while it inspects them. */
  readonly stage?: StageOptions;
  /** For a small file: keep its rows, so that `stageTogether` need not parse it again. */
  readonly keepsRows?: boolean;
  /** Called with the number of rows that have been read. It starts again if the file is read a second time. */
  readonly onRows?: (rows: number) => void;
};

const defaultBulkBytes = 4 * 1024 * 1024;

/**
 * Opens an input file as a table, and reports progress to `onRows` after each batch. The table has `scan`
 * only if the fast CSV path applies.
 * @throws FileError
 */
export const openInput = async (input: DataFile, options: InspectOptions): Promise<Table> => {
  const size = await sizeOf(input.path);
  const table = await openTable(input, { repeatMerged: 'labels', ...options });
  async function* reported<Item extends Row | PlainLines>(
    batches: AsyncIterable<readonly Item[]>,
  ): AsyncGenerator<readonly Item[]> {
    let rows = 0;
    for await (const batch of batches) {
      options.signal?.throwIfAborted();
      for (const item of batch) rows += isPlainLines(item) ? item.count : 1;
      options.onRows?.(rows);
      yield batch;
    }
  }
  const scan = size >= (options.bulkBytes ?? defaultBulkBytes) && canScan(table) ? table.scan : undefined;
  return {
    ...table,
    batches: reported(table.batches),
    scan: scan && { ...scan, batches: (pattern) => reported(scan.batches(pattern)) },
  };
};

/** Decides an input's columns from all of its rows, before anything is written. @throws FileError */
export const inspect = async (input: DataFile, options: InspectOptions): Promise<Inspected> => {
  await using table = await openInput(input, options);
  const rows: Row[] = [];
  async function* kept(): AsyncGenerator<readonly Row[]> {
    for await (const batch of table.batches) {
      for (const row of batch) rows.push(row);
      yield batch;
    }
  }

  const read = options.keepsRows ? { ...table, batches: kept() } : table;
  const found = table.scan
    ? await scanProfile(input.name, table, options)
    : { columns: await profileTable(input.name, read, options), ...(options.keepsRows && { rows }) };
  if (!found) return inspect(input, { ...options, bulkBytes: Infinity });
  return { ...found, assumptions: table.assumptions(), titles: table.layout?.titles };
};
