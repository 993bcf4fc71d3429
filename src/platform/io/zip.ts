import { crc32 } from 'node:zlib';
import yauzl from 'yauzl';
import { messageOf } from '../../shared/errors.ts';
import { FileError } from './file-error.ts';
import type { Source } from './source.ts';

export type ZipEntry = {
  readonly name: string;
  /** Uncompressed size in bytes. Reading fails if the entry turns out to be larger. */
  readonly size: number;
  readonly chunks: () => AsyncGenerator<Buffer>;
};

export type Zip = Disposable & { readonly entries: readonly ZipEntry[] };

const maxEntries = 10_000;

/** Whether these first bytes are those of a zip archive, which a workbook is too. */
export const isZip = (head: Buffer): boolean => head.toString('latin1', 0, 4) === 'PK\x03\x04';

/** Lists a zip archive. Entries are streamed on demand and checked against their CRC. @throws FileError */
export const openZip = async (source: Source): Promise<Zip> => {
  const damaged = (error: unknown): FileError =>
    error instanceof FileError
      ? error
      : new FileError(
          'damaged',
          source,
          `the file is damaged, incomplete or encrypted (${messageOf(error)})`,
        );
  const opening =
    'path' in source
      ? yauzl.openPromise(source.path, { autoClose: false })
      : yauzl.fromBufferPromise(Buffer.from(source.bytes));
  const archive = await opening.catch((error: unknown) => Promise.reject(damaged(error)));

  async function* chunks(entry: yauzl.Entry): AsyncGenerator<Buffer> {
    try {
      let sum = 0;
      for await (const chunk of await archive.openReadStreamPromise(entry)) {
        sum = crc32(chunk, sum);
        yield chunk;
      }
      if (sum !== entry.crc32) throw new Error(`wrong checksum of ${entry.fileName}`);
    } catch (error) {
      throw damaged(error);
    }
  }

  try {
    if (archive.entryCount > maxEntries)
      throw new FileError('too-large', source, `the archive has more than ${maxEntries} entries`);
    const entries: ZipEntry[] = [];
    for await (const entry of archive.eachEntry())
      if (!entry.fileName.endsWith('/'))
        entries.push({ name: entry.fileName, size: entry.uncompressedSize, chunks: () => chunks(entry) });
    return { entries, [Symbol.dispose]: () => archive.close() };
  } catch (error) {
    archive.close();
    throw damaged(error);
  }
};
