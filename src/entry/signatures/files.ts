import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { ExpectedError } from '../../platform/errors.ts';
import { codeOf } from '../../shared/errors.ts';
import { pdfLimits } from '../../signed-pdf/signed-pdf.ts';

const unreadable =
  (path: string) =>
  (error: unknown): never => {
    throw new ExpectedError(`cannot read ${path} (${codeOf(error)})`);
  };

/** @throws ExpectedError if the file is unreadable or too large */
export const readPdf = async (path: string): Promise<Buffer> => {
  if ((await stat(path).catch(unreadable(path))).size > pdfLimits.bytes)
    throw new ExpectedError(`${path}: expected a PDF of at most ${pdfLimits.bytes / 1_048_576} MiB`);
  return readFile(path).catch(unreadable(path));
};

export const isFolder = (path: string): Promise<boolean> =>
  stat(path).then(
    (found) => found.isDirectory(),
    () => false,
  );

/**
 * Returns the path of a file, or the signed files in a folder and its subfolders, sorted. Hidden files are left out.
 * @throws ExpectedError if a folder is unreadable or has no such file
 */
export const filesAt = async (path: string): Promise<string[]> => {
  if (!(await isFolder(path))) return [path];

  const entries = await readdir(path, { recursive: true, withFileTypes: true }).catch(unreadable(path));
  const files = entries.filter(
    (entry) => !entry.isDirectory() && /^[^.].*\.(pdf|p7[sm])$/is.test(entry.name),
  );
  if (files.length === 0)
    throw new ExpectedError(`${path}: expected .pdf or .p7s files in the folder, found none`);
  return files.map(({ parentPath, name }) => join(parentPath, name)).sort();
};
