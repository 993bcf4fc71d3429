import { mapSettled } from '../../platform/concurrency.ts';
import { messageOf } from '../../shared/errors.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { formatTableName } from '../iceberg/catalog.ts';
import { keyOf, readLocation } from '../iceberg/io.ts';
import type { LiveFile } from '../iceberg/manifests/data-file.ts';
import type { Lake, Table } from '../iceberg/table.ts';
import { listTables, loadTable, tableFiles } from '../iceberg/tables.ts';

/** `problem` is null if the table can be read. */
export type TableCheck = { readonly table: string; readonly rows: number; readonly problem: string | null };

/** `footers`: also read each Parquet file's footer and compare its row count with the manifest's. */
export type CheckOptions = { readonly footers?: boolean | undefined };

/**
 * Checks that the manifests of a table's current snapshot can be read, and that all its files exist with the
 * recorded size.
 */
export const checkTable = async (
  lake: Pick<Lake, 'store'>,
  table: Table,
  { footers }: CheckOptions = {},
): Promise<TableCheck> => {
  const name = formatTableName(table.name);
  try {
    const files = await tableFiles(lake, table);
    const folder = `${keyOf(lake.store, table.metadata.location)}/`;
    const sizes = new Map(
      await Array.fromAsync(lake.store.list(folder), ({ key, size }) => [key, size] as const),
    );
    await mapSettled(files, 16, async (file) => {
      const key = keyOf(lake.store, file.path) ?? '';
      if (key.startsWith(folder) && sizes.get(key) !== file.bytes)
        throw new Error(`${file.path} ${sizes.has(key) ? 'has the wrong size' : 'is missing'}`);
      if (footers && file.format === 'PARQUET') await checkFooter(lake, file);
    });
    const rows = files.reduce((sum, { content, records }) => sum + (content === 'data' ? records : 0), 0);
    return { table: name, rows, problem: null };
  } catch (error) {
    return { table: name, rows: 0, problem: messageOf(error) };
  }
};

/** Checks every table of the catalog, as `checkTable` does. */
export const checkTables = async (lake: Lake, options: CheckOptions = {}): Promise<TableCheck[]> =>
  mapSettled((await listTables(lake)).map(formatTableName), 4, (table) =>
    loadTable(lake, table).then(
      (loaded) => checkTable(lake, loaded, options),
      (error: unknown) => ({ table, rows: 0, problem: messageOf(error) }),
    ),
  );

const checkFooter = async (
  { store }: Pick<Lake, 'store'>,
  { path, bytes, records }: LiveFile,
): Promise<void> => {
  const { parquetMetadataAsync } = await import('hyparquet');
  const slice = async (start: number, end = bytes): Promise<ArrayBuffer> =>
    new Uint8Array(await readLocation(store, path, { range: { start, end } })).buffer;
  const footer = await parquetMetadataAsync({ byteLength: bytes, slice }, { initialFetchSize: 65_536 }).catch(
    (error: unknown) => {
      throw new Error(`${path} is damaged: ${messageOf(error)}`);
    },
  );
  if (Number(footer.num_rows) !== records)
    throw new Error(`${path} has ${plainCount(footer.num_rows, 'row')}, but its manifest says ${records}`);
};
