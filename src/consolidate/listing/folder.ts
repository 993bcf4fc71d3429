import { type Dir, lstatSync, opendirSync } from 'node:fs';
import type { RootedFiles } from '../../platform/store/rooted-files.ts';
import { messageOf } from '../../shared/errors.ts';
import { type ListedFolder, openListedFolder } from './listing.ts';

export type FolderListing = {
  readonly folder: ListedFolder;
  /** Paths of the subfolders. */
  readonly below: readonly string[];
  /** Error message if the folder could not be read. It is then deferred to a later run. */
  readonly problem?: string;
  /** Number of files skipped because their names are not UTF-8 and so cannot be keys. */
  readonly unnamed?: number;
  /** Set if the folder has more entries. List it again to get the next page. */
  readonly more?: true;
};

/** A larger folder is listed in pages, so that memory does not depend on its size. */
const pageEntries = 50_000;

/**
 * Returns a function that lists one folder of a directory, or its next page. The synchronous calls cost 7 µs a file; the
 * asynchronous ones, through the thread pool, six times that.
 */
export const openFolderLister = (
  files: RootedFiles,
  maxEntries = pageEntries,
): ((path: string) => FolderListing) => {
  let unfinished: Dir | undefined;
  return (path) => {
    let listing: FolderListing;
    try {
      listing = files.inFolder(path, (absolute) => {
        unfinished ??= opendirSync(absolute, { bufferSize: 256 });
        return readEntries(unfinished, { absolute, path }, maxEntries);
      });
    } catch (error) {
      listing = { folder: openListedFolder(path).folder(), below: [], problem: messageOf(error) };
    }
    if (!listing.more) {
      unfinished?.closeSync();
      unfinished = undefined;
    }
    return listing;
  };
};

const readEntries = (
  directory: Dir,
  { absolute, path }: { absolute: string; path: string },
  maxEntries: number,
): FolderListing => {
  const folder = openListedFolder(path);
  const below: string[] = [];
  let unnamed = 0;
  let entries = 0;
  for (; entries < maxEntries; entries++) {
    const entry = directory.readSync();
    if (!entry) break;
    // Skip hidden folders such as `_temporary` (Hive's convention) and `.lastro-writes` (incomplete files).
    if (entry.isDirectory() && !/^[._]/.test(entry.name)) below.push(`${path}${entry.name}/`);
    if (!entry.isFile()) continue;
    const found = lstatSync(absolute + entry.name, { throwIfNoEntry: false });
    // Invalid UTF-8 in a name is decoded as U+FFFD, so the file cannot be found under that name.
    if (!found && entry.name.includes('\ufffd')) unnamed++;
    if (found) folder.add({ name: entry.name, size: found.size, modified: found.mtimeMs });
  }
  return {
    folder: folder.folder(),
    below,
    ...(unnamed > 0 ? { unnamed } : {}),
    ...(entries === maxEntries ? { more: true } : {}),
  };
};
