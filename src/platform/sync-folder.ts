import { closeSync, fsync, openSync } from 'node:fs';
import { promisify } from 'node:util';

const flush = promisify(fsync);

/** Flushes a folder's entries to disk. Syncing only a new file can still lose its name in a crash. */
export const syncFolder = async (folder: string): Promise<void> => {
  const descriptor = openSync(folder, 'r');
  try {
    await flush(descriptor);
  } finally {
    closeSync(descriptor);
  }
};
