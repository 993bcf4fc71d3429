import { open } from 'node:fs/promises';
import { constants, zstdDecompressSync } from 'node:zlib';
import { type AsyncBuffer, parquetMetadataAsync, parquetReadObjects } from 'hyparquet';
import { freeBytes } from '../../platform/io/free-bytes.ts';
import { rowWriterName } from './row-writer.ts';

/**
 * Decompresses zstd data. The buffer is one byte larger than the output, so Node needs no second buffer and no copy.
 */
const unzstd = (bytes: Uint8Array, size: number): Uint8Array =>
  zstdDecompressSync(bytes, { chunkSize: Math.max(constants.Z_MIN_CHUNK, size + 1) });

/**
 * Reads columns of a local file that `writeRows` wrote, without the copies that DuckDB makes of each large value.
 * Returns undefined for another writer's file, which may not fit in memory.
 */
export const readWrittenRows = async (
  path: string,
  columns: string[],
): Promise<Record<string, unknown>[] | undefined> => {
  await using handle = await open(path);
  const { size } = await handle.stat();
  const slices: Uint8Array[] = [];
  const file: AsyncBuffer = {
    byteLength: size,
    slice: async (start, end = size) => {
      const bytes = new Uint8Array(end - start);
      const { bytesRead } = await handle.read(bytes, 0, bytes.length, start);
      if (bytesRead < bytes.length)
        throw new Error(`${path}: expected ${bytes.length} bytes at ${start}, found ${bytesRead}`);
      slices.push(bytes);
      return bytes.buffer;
    },
  };

  const metadata = await parquetMetadataAsync(file, { initialFetchSize: 16 * 1024 });
  if (metadata.created_by !== rowWriterName) return undefined;

  const rows = await parquetReadObjects({
    file,
    metadata,
    columns,
    utf8: false,
    compressors: { ZSTD: unzstd },
  });
  // Every page is compressed, so no value is a view of these.
  slices.forEach(freeBytes);
  return rows;
};
