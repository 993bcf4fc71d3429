import type { Coverage } from './coverage.ts';
import { type CopiedFile, type FileBackup, type FileIndex, filesFolderOf, readIndex } from './file-index.ts';
import { type Damage, readFiles } from './packs.ts';

/** Returns why an index is not the whole one that the copy had reached, if so. */
export const indexProblem = (
  { store, system }: FileBackup,
  index: FileIndex,
  { record }: Coverage,
): string | undefined =>
  index.base > 0 && index.number >= record
    ? undefined
    : `the list of the object store's files, ${filesFolderOf(system)}index/ in ${store.url}, is missing or damaged`;

/** Like `readFiles`, but also finds the files that a base backup has meanwhile moved to other packs, or expired. */
export const readCurrentFiles: typeof readFiles = async (backup, files, take) => {
  const damage = await readFiles(backup, files, take);
  if (damage.length === 0) {
    return [];
  }

  const index = await readIndex(backup);
  const [moved, left]: [CopiedFile[], Damage[]] = [[], []];
  for (const each of damage) {
    const current = index.files.get(each.file.key);
    if (current && current.pack !== each.file.pack) {
      moved.push(current);
    } else if (current || !each.file.gone) {
      left.push(each);
    }
  }
  return [...left, ...(await readCurrentFiles(backup, moved, take))];
};
