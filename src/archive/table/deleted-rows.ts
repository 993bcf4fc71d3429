import { parquetReadObjects } from 'hyparquet';
import { compressors } from 'hyparquet-compressors';
import { currentSchema, type LiveFile, type ScanFile, type Table } from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Store } from '../../platform/store/store.ts';
import type { ArchivedRow } from './parquet-reader.ts';
import { bufferOf, rowsOfFile } from './reader.ts';

type IsDeleted = (row: ArchivedRow, position: number) => boolean;

/**
 * The rows of a data file without those that other engines deleted with position or equality delete files, a row group
 * at a time.
 * @throws ExpectedError for an equality delete on a column that the table no longer has under that name
 */
export async function* liveRowsOfFile(
  store: Store,
  table: Table,
  { file, deletes }: ScanFile,
): AsyncGenerator<ArchivedRow[]> {
  const tests: IsDeleted[] = [];
  for (const each of deletes) tests.push(await readDeletes(store, table, file, each));
  let first = 0;
  for await (const rows of rowsOfFile(store, file)) {
    yield rows.filter((row, at) => !tests.some((isDeleted) => isDeleted(row, first + at)));
    first += rows.length;
  }
}

const readDeletes = async (
  store: Store,
  table: Table,
  data: LiveFile,
  deletes: LiveFile,
): Promise<IsDeleted> => {
  const rows = await parquetReadObjects({ file: bufferOf(store, deletes), compressors });
  if (deletes.content === 'position-deletes') {
    const positions = new Set(
      rows.flatMap((row) => (row['file_path'] === data.path ? [Number(row['pos'])] : [])),
    );
    return (_, position) => positions.has(position);
  }
  const { fields } = currentSchema(table.metadata);
  const columns = (deletes.equalityIds ?? []).map(
    (id) => fields.find((field) => field.id === id)?.name ?? '',
  );
  if (columns.length === 0 || rows.some((row) => columns.some((column) => !(column in row))))
    throw new ExpectedError(
      `${deletes.path} deletes rows by a column that was renamed or dropped; run \`lastro archive compact\` first`,
      1,
    );
  const keyOf = (row: Readonly<Record<string, unknown>>): string =>
    JSON.stringify(
      columns.map((column) => row[column] ?? null),
      (_, value: unknown) => (typeof value === 'bigint' ? Number(value) : value),
    );
  const keys = new Set(rows.map(keyOf));
  return (row) => keys.has(keyOf(row));
};
