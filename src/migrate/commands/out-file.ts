import { produceOutputFile } from '../../platform/io/output-file.ts';

/**
 * Checks the path of `--out` before work that is long or cannot be undone. Nothing is written to it.
 * @throws ExpectedError if it cannot be written
 */
export const requireWritable = async (path: string | undefined): Promise<void> => {
  if (path === undefined) return;
  // `produceOutputFile` checks the path before it calls the callback, and writes nothing if the callback
  // fails, so a failing callback only tests the path.
  const checked = new Error('the path is writable');
  await produceOutputFile(path, () => Promise.reject(checked)).catch((error: unknown) => {
    if (error !== checked) throw error;
  });
};
