import { mkdtempDisposable, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { quoteText } from '../../platform/duckdb/session.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { rowsIn } from '../iceberg/deletes.ts';
import type { DataFile } from '../iceberg/manifests/data-file.ts';
import { currentSchema, defaultSpec } from '../iceberg/metadata.ts';
import type { Table } from '../iceberg/table.ts';
import {
  copyOptions,
  importDataFile,
  projectToTable,
  targetFileBytes,
  type WriterDeps,
  writeDataFiles,
} from './writer.ts';

/** Each thread holds a row group in memory, so wide tables get shorter ones. */
const cellsPerRowGroup = 600_000;
/** On loaded tables the default level 3 takes longer, for files that are no smaller. */
const zstdLevel = 1;

/** Whether a table's rows can be written in any order: it has neither partitions nor a sort order. */
export const keepsRowOrder = ({ metadata }: Table): boolean =>
  defaultSpec(metadata).fields.length === 0 && metadata['default-sort-order-id'] === 0;

/**
 * Writes rows that already have the table's types as its data files. Without partitions or a sort order they stream
 * from the source to Parquet, whereas `writeDataFiles` first holds all of them in DuckDB.
 * @param order for a table that `keepsRowOrder`: SQL that sorts the rows, which then go into one file
 */
export const streamDataFiles = async (
  deps: WriterDeps,
  table: Table,
  rows: string,
  order?: string,
): Promise<DataFile[]> => {
  const { metadata } = table;
  const { connection, folder: parent } = deps.session;
  if (!keepsRowOrder(table)) return writeDataFiles(deps, table, rows, { zstdLevel });
  await using folder = await mkdtempDisposable(join(parent, 'write-'));
  const width = currentSchema(metadata).fields.length;
  const rowGroupSize = Math.min(122_880, Math.max(2_048, Math.round(cellsPerRowGroup / width)));
  const select = await projectToTable(connection, table, rows);
  const options = copyOptions(table, { rowGroupSize, zstdLevel });
  const copied = await connection.run(
    order
      ? `COPY (${select} ORDER BY ${order}) TO ${quoteText(join(folder.path, 'rows.parquet'))} (${options}, PRESERVE_ORDER true)`
      : `COPY (${select}) TO ${quoteText(folder.path)} (${options}, FILE_SIZE_BYTES ${targetFileBytes(table)})`,
  );
  const count = Number((await copied.getRows())[0]?.[0]);
  if (count === 0) return [];
  const files: DataFile[] = [];
  for (const name of await readdir(folder.path))
    files.push(await importDataFile(deps, table, join(folder.path, name)));
  if (rowsIn(files) !== count)
    throw new Error(
      `expected to write ${plainCount(count, 'row')}, wrote ${rowsIn(files)}; nothing was committed`,
    );
  return files.filter(({ records }) => records > 0);
};
