import { randomBytes } from 'node:crypto';
import { link, mkdir, readFile, unlink, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { codeOf } from '../../shared/errors.ts';
import { syncFolder } from '../sync-folder.ts';

/**
 * Reads a secret from a file, creating it with `make()` and mode 0600 if it is missing. It is written to a
 * temporary file and linked into place, so that concurrent processes get the same secret and a crash leaves
 * no partial file.
 */
export const homeSecret = async (path: string, make: () => string | Promise<string>): Promise<string> => {
  const found = await readFile(path, 'utf8').catch((error: unknown) => {
    if (codeOf(error) === 'ENOENT') return undefined;
    throw error;
  });
  if (found !== undefined && found.trim() !== '') return found.trim();
  const made = await make();
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  const beside = `${path}.${process.pid}.${randomBytes(4).toString('hex')}`;
  await writeFile(beside, `${made}\n`, { mode: 0o600, flush: true });
  try {
    // Unlike a rename, a link fails if the name exists. The second of two concurrent processes thus keeps the
    // first one's secret, which may already be in use.
    await link(beside, path);
    await syncFolder(dirname(path));
  } catch (error) {
    if (codeOf(error) !== 'EEXIST') throw error;
  } finally {
    await unlink(beside);
  }
  return (await readFile(path, 'utf8')).trim();
};
