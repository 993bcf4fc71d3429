import { open } from 'node:fs/promises';

/** Flushes a folder's entries to disk. Syncing only a new file can still lose its name in a crash. */
export const syncFolder = async (folder: string): Promise<void> => {
  await using handle = await open(folder, 'r');
  await handle.sync();
};
