/** A folder's JSON file may be a manifest, a copy of a CSV file, or one more part of the same table. */
import { type DataFile, openTable } from '../../files/files.ts';
import { titleKey } from '../../platform/columns/names.ts';
import { FileError } from '../../platform/io/file-error.ts';

const stemOf = ({ name }: DataFile): string => name.replace(/\.\w+(\.gz)?$/, '');

const columnsOf = async (file: DataFile): Promise<string | undefined> => {
  try {
    await using table = await openTable(file);
    // A JSON file's columns are known once its records are read.
    for await (const rows of table.batches) {
      if (rows.length > 0) return table.header.map(titleKey).sort().join();
    }
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
  }
  return undefined;
};

/** Returns those of the `others` that have the columns of the first or last of the `main` files, and are no copy of one. */
export const partsOfSameTable = async (
  main: readonly DataFile[],
  others: readonly DataFile[],
): Promise<DataFile[]> => {
  const stems = new Set(main.map(stemOf));
  const candidates = others.filter((file) => !stems.has(stemOf(file)));
  if (candidates.length === 0) return [];

  const known = await Array.fromAsync([...main.slice(0, 1), ...main.slice(-1)], columnsOf);
  const parts: DataFile[] = [];
  for (const file of candidates) {
    const columns = await columnsOf(file);
    if (columns !== undefined && known.includes(columns)) parts.push(file);
  }
  return parts;
};
