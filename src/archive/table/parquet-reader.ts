import { type AsyncBuffer, parquetMetadataAsync, parquetReadObjects } from 'hyparquet';
import { compressors } from 'hyparquet-compressors';
import { plainCount } from '../../shared/wording/counted.ts';
import type { OrderRow } from '../items/row-codec.ts';

// Worker threads load this module, so it imports nothing from `src/lake`, whose code each thread would hold
// in memory.

/** A row of the table of archived orders, as read back from a Parquet file. */
export type ArchivedRow = OrderRow & { readonly hash_versao: string; readonly arquivado_em: Date };

// By default TextDecoder strips a byte order mark, but an order's text may start with one.
const utf8 = new TextDecoder('utf-8', { ignoreBOM: true });
const parsers = { stringFromBytes: (bytes: Uint8Array) => utf8.decode(bytes) };

/**
 * Opens a data file for reading by row group. It uses hyparquet, an implementation independent of DuckDB,
 * which writes the files. Only the requested ranges are fetched. `name` is used in errors.
 */
export const openArchivedFile = async (file: AsyncBuffer, name: string) => {
  const metadata = await parquetMetadataAsync(file);
  const starts = [0];
  for (const group of metadata.row_groups) starts.push((starts.at(-1) as number) + Number(group.num_rows));
  return {
    groups: metadata.row_groups.length,
    rows: async (group: number): Promise<ArchivedRow[]> => {
      const [rowStart, rowEnd] = [starts[group] as number, starts[group + 1] as number];
      const rows = await parquetReadObjects({ file, metadata, compressors, parsers, rowStart, rowEnd });
      // hyparquet returns undefined for a null list.
      for (const row of rows) row['cliente_participante_id'] ??= null;
      if (rows.length !== rowEnd - rowStart)
        throw new Error(
          `${name}: expected ${plainCount(rowEnd - rowStart, 'row')} in row group ${group}, found ${rows.length}`,
        );
      return rows as ArchivedRow[];
    },
  };
};
