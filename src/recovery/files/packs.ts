// Small files are stored many to a pack, because a durable write costs as much for one kilobyte as for a megabyte.
// A large file is a pack by itself, so that it is never rewritten when other files expire.

import { crc32 } from 'node:zlib';
import { mapSettled } from '../../platform/concurrency.ts';
import { ObjectNotFoundError } from '../../platform/store/store.ts';
import { newId } from '../../shared/ids.ts';
import {
  type CopiedFile,
  DamagedFilesError,
  type FileBackup,
  filesFolderOf,
  type StoreFile,
} from './file-index.ts';

export const largeFileBytes = 4 * 1024 ** 2;
const packBytes = 16 * 1024 ** 2;
const packsAtOnce = 3;

export const packsFolder = ({ system }: FileBackup): string => `${filesFolderOf(system)}packs/`;

export const packKey = (backup: FileBackup, pack: string): string => `${packsFolder(backup)}${pack}`;

const newPack = (): string => newId('pck', new Date());

/** Divides small files into groups of about one pack's size. Files of the same age tend to expire together. */
const groupsOf = <File extends StoreFile>(files: readonly File[]): File[][] => {
  const groups: File[][] = [];
  let bytes = packBytes;
  for (const file of files.toSorted((one, next) => one.modified - next.modified)) {
    if (bytes >= packBytes) {
      groups.push([]);
      bytes = 0;
    }
    groups.at(-1)?.push(file);
    bytes += file.size;
  }
  return groups;
};

export type Content = { readonly file: StoreFile; readonly bytes: Buffer };

/** Stores small files in new packs. `read` may leave out a file that no longer exists. */
export const packSmallFiles = async <File extends StoreFile>(
  backup: FileBackup,
  files: readonly File[],
  read: (group: readonly File[]) => Promise<Content[]>,
): Promise<CopiedFile[]> => {
  const packed = await mapSettled(groupsOf(files), packsAtOnce, async (group) => {
    const contents = await read(group);
    const pack = newPack();
    await backup.store.put(packKey(backup, pack), Buffer.concat(contents.map(({ bytes }) => bytes)));

    let end = 0;
    return contents.map(({ file: { key, modified }, bytes }): CopiedFile => {
      const offset = end;
      end += bytes.length;
      return { key, size: bytes.length, modified, pack, offset, crc: crc32(bytes) };
    });
  });
  return packed.flat();
};

export const packLargeFile = async (
  backup: FileBackup,
  { key, modified }: StoreFile,
  chunks: AsyncIterable<Buffer>,
): Promise<CopiedFile> => {
  const pack = newPack();
  let crc = 0;
  async function* summed(): AsyncGenerator<Buffer> {
    for await (const chunk of chunks) {
      crc = crc32(chunk, crc);
      yield chunk;
    }
  }

  const { size } = await backup.store.put(packKey(backup, pack), summed());
  return { key, size, modified, pack, offset: 0, crc };
};

const damaged = (backup: FileBackup, { key, pack }: CopiedFile, how: string): DamagedFilesError =>
  new DamagedFilesError(
    `the copy of ${key} cannot be read: ${packKey(backup, pack)} in ${backup.store.url} is ${how}`,
    1,
  );

async function* readPack(backup: FileBackup, file: CopiedFile): AsyncGenerator<Buffer> {
  try {
    yield* (await backup.store.get(packKey(backup, file.pack))).stream();
  } catch (error) {
    throw error instanceof ObjectNotFoundError ? damaged(backup, file, 'missing') : error;
  }
}

/**
 * Returns a function that streams each of the files of one pack, and fails at the end of one that is damaged.
 * A pack of several files is read only once.
 */
export const openPack = (backup: FileBackup, files: readonly CopiedFile[]) => {
  let whole: Promise<Buffer> | undefined;

  return async function* contentOf(file: CopiedFile): AsyncGenerator<Buffer> {
    let chunks: AsyncIterable<Buffer> | Buffer[];
    if (files.length === 1 && file.offset === 0 && file.size >= largeFileBytes) {
      chunks = readPack(backup, file);
    } else {
      whole ??= Array.fromAsync(readPack(backup, file)).then((all) => Buffer.concat(all));
      chunks = [(await whole).subarray(file.offset)];
    }

    let [size, crc] = [0, 0];
    for await (const chunk of chunks) {
      const own = chunk.subarray(0, file.size - size);
      size += own.length;
      crc = crc32(own, crc);
      yield own;
    }
    if (size !== file.size || crc !== file.crc) {
      throw damaged(backup, file, 'damaged');
    }
  };
};

export type Damage = { readonly file: CopiedFile; readonly problem: string };

/** Passes each file's content to `take`, which must read it to its end. Returns the files that are missing or damaged. */
export const readFiles = async (
  backup: FileBackup,
  files: readonly CopiedFile[],
  take: (file: CopiedFile, content: AsyncIterable<Buffer>) => Promise<unknown>,
): Promise<Damage[]> => {
  const damage: Damage[] = [];
  await mapSettled([...Map.groupBy(files, ({ pack }) => pack).values()], packsAtOnce, (group) => {
    const contentOf = openPack(backup, group);
    return mapSettled(group, 8, (file) =>
      take(file, contentOf(file)).catch((error: unknown) => {
        if (!(error instanceof DamagedFilesError)) {
          throw error;
        }
        damage.push({ file, problem: error.message });
      }),
    );
  });
  return damage;
};
