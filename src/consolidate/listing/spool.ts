import { randomUUID } from 'node:crypto';
import { closeSync, openSync, readSync, unlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { type ListedFolder, receivedFolder } from './listing.ts';

/** Memory overhead of one listed folder, as the number of listed objects that would use the same memory. */
const folderWeight = 20;

/** Returns a listed folder's memory cost, in units of one listed object. */
export const weightOf = ({ sizes }: ListedFolder): number => sizes.length + folderWeight;

/**
 * Collects a listing. Beyond `maxInMemory` objects it spills to a temporary file, which is unlinked at once
 * so that a killed process leaves nothing behind.
 */
export const openSpool = (maxInMemory = 200_000) => {
  let folders: ListedFolder[] = [];
  let weight = 0;
  let file: number | undefined;
  const lengths: number[] = [];
  return {
    add: (folder: ListedFolder): void => {
      folders.push(folder);
      weight += weightOf(folder);
      if (weight <= maxInMemory) return;
      if (file === undefined) {
        const path = join(tmpdir(), `lastro-listing-${randomUUID()}`);
        file = openSync(path, 'ax+', 0o600);
        unlinkSync(path);
      }
      const bytes = serialize(folders);
      writeFileSync(file, bytes);
      lengths.push(bytes.length);
      [folders, weight] = [[], 0];
    },
    /** The folders in the order in which they were added. */
    *folders(): Generator<ListedFolder> {
      let position = 0;
      for (const length of lengths) {
        const bytes = Buffer.allocUnsafeSlow(length);
        if (file === undefined || readSync(file, bytes, 0, length, position) !== length)
          throw new Error('the listing was closed or truncated');
        position += length;
        yield* (deserialize(bytes) as ListedFolder[]).map(receivedFolder);
      }
      yield* folders;
    },
    close: (): void => {
      if (file !== undefined) closeSync(file);
      file = undefined;
    },
  };
};
