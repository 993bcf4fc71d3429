/** Refuses the data files of Delta, Hudi and Iceberg tables, whose folders also keep deleted and replaced rows. */
import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { isPartitionFolder } from '../../files/files.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Store } from '../../platform/store/store.ts';

/** Lists the names in a folder. It may fail, as for a folder that is missing or may not be read. */
type ListFolder = (folder: string) => AsyncIterable<string>;

export async function* listLocalFolder(folder: string): AsyncIterable<string> {
  yield* await readdir(folder);
}

export const listInStore = (store: Store): ListFolder =>
  async function* (folder) {
    for await (const { key } of store.list(`${folder}/`)) {
      yield key;
    }
  };

const hasEntry = async (list: ListFolder, folder: string, ending = ''): Promise<boolean> => {
  try {
    for await (const name of list(folder)) {
      if (name.endsWith(ending)) {
        return true;
      }
    }
    return false;
  } catch {
    // A role often may read only the files that it loads, and not the folders around them.
    return false;
  }
};

const tableFormatOf = async (list: ListFolder, folder: string): Promise<string | undefined> => {
  if (await hasEntry(list, join(folder, '_delta_log'))) {
    return 'a Delta';
  }
  if (await hasEntry(list, join(folder, '.hoodie'))) {
    return 'a Hudi';
  }

  const isIceberg =
    basename(folder) === 'data' && (await hasEntry(list, join(folder, '../metadata'), '.metadata.json'));
  return isIceberg ? 'an Iceberg' : undefined;
};

const foldersAbove = (path: string): string[] => {
  const parent = dirname(path);
  return parent === path ? [] : [parent, ...foldersAbove(parent)];
};

/**
 * @param paths absolute paths, or the keys of a store
 * @throws ExpectedError if one of the files belongs to such a table
 */
export const refuseTableFiles = async (
  list: ListFolder,
  source: string,
  paths: readonly string[],
): Promise<void> => {
  const parquetFiles = paths.filter((path) => /\.parquet$/i.test(path));
  const folders = [...new Set(parquetFiles.flatMap(foldersAbove))];

  for (const folder of folders.filter((each) => !isPartitionFolder(basename(each)))) {
    const format = await tableFormatOf(list, folder);
    if (format !== undefined) {
      throw new ExpectedError(
        `${source}: these are files of ${format} table, which also hold deleted rows; export its current rows, and load those`,
      );
    }
  }
};
