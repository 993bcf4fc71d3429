import { closeSync, constants, openSync } from 'node:fs';
import { codeOf, messageOf } from '../../shared/errors.ts';

/**
 * Opens files and folders under one root without following symbolic links. The check and the open are one
 * step, so it is safe even if the folders change concurrently.
 */
export type RootedFiles = {
  /**
   * Opens a file for reading and returns a descriptor that the caller must close. `folder` is relative and
   * ends in `/`, or is empty for the root.
   * @throws Error that names the file
   */
  readonly openFile: (folder: string, name: string) => number;
  /**
   * Calls `look` with a path to the folder that stays valid during the call, even if the folder is renamed.
   * @throws Error
   */
  readonly inFolder: <T>(folder: string, look: (path: string) => T) => T;
  readonly close: () => void;
};

const { O_DIRECTORY, O_NOFOLLOW, O_NONBLOCK, O_RDONLY } = constants;

// O_NONBLOCK keeps a named pipe from blocking the reader until something writes to it.
const asFile = O_RDONLY | O_NONBLOCK;
const asFolder = O_RDONLY | O_DIRECTORY;

/**
 * macOS's O_NOFOLLOW_ANY (`<sys/fcntl.h>`): no component of the path may be a link. Node has no constant for
 * it.
 */
const noFollowAny = 0x20000000;

/** Opens a root folder lazily. `root` must be absolute, with its symbolic links resolved. */
export const openRootedFiles = (root: string): RootedFiles => {
  const { openFile, inFolder, close } =
    process.platform === 'darwin' ? rootedByFlag(root) : rootedByDescriptor(root);
  const named = <T>(path: string, work: () => T): T => {
    try {
      return work();
    } catch (error) {
      throw explain(`${root}/${path}`, error);
    }
  };
  return {
    openFile: (folder, name) => named(folder + name, () => openFile(folder, name)),
    inFolder: (folder, look) => named(folder, () => inFolder(folder, look)),
    close,
  };
};

/** Rewrites a system error to name the real path instead of the internal one that was opened. */
const explain = (path: string, error: unknown): Error => {
  const code = codeOf(error);
  if (code === '') return error instanceof Error ? error : new Error(String(error));
  const words =
    code === 'ELOOP' || code === 'ENOTDIR'
      ? 'a symbolic link is in the way, and links are not followed'
      : messageOf(error).replace(/, \w+( '.*')?$/s, '');
  return Object.assign(new Error(`${path}: ${words}`, { cause: error }), { code });
};

const rootedByFlag = (root: string): RootedFiles => ({
  openFile: (folder, name) => openSync(`${root}/${folder}${name}`, asFile | noFollowAny),
  inFolder: (folder, look) => {
    // If the folder is replaced by a symbolic link after this check, files listed through the link still
    // cannot be opened.
    closeSync(openSync(`${root}/${folder}`, asFolder | noFollowAny));
    return look(`${root}/${folder}`);
  },
  close: () => {},
});

/** Max folder descriptors to cache. Files of one folder are usually read consecutively. */
const keptFolders = 32;

/**
 * Emulates `openat`, which Node lacks, with Linux's `/proc/self/fd/<descriptor>` paths. Each folder is opened
 * relative to its parent, without following links.
 */
const rootedByDescriptor = (root: string): RootedFiles => {
  const open = new Map<string, number>();

  const openFolder = (path: string): number => {
    if (path === '') return openRoot(root);
    const end = path.lastIndexOf('/', path.length - 2) + 1;
    const name = path.slice(end, -1);
    return openSync(under(folderOf(path.slice(0, end)), name), asFolder | O_NOFOLLOW);
  };

  const folderOf = (path: string): number => {
    const known = open.get(path);
    if (known !== undefined) return known;
    const opened = openFolder(path);
    open.set(path, opened);
    return opened;
  };

  const close = (): void => {
    for (const fd of open.values()) closeSync(fd);
    open.clear();
  };

  /**
   * Returns a folder's cached file descriptor like `folderOf`, but first closes all cached descriptors if the
   * cache is full.
   */
  const fewOpen = (path: string): number => {
    if (open.size > keptFolders && !open.has(path)) close();
    return folderOf(path);
  };

  return {
    openFile: (folder, name) => openSync(under(fewOpen(folder), name), asFile | O_NOFOLLOW),
    inFolder: (folder, look) => look(under(fewOpen(folder), '')),
    close,
  };
};

const under = (folder: number, name: string): string => `/proc/self/fd/${folder}/${name}`;

const openRoot = (root: string): number => {
  const opened = openSync(root, asFolder | O_NOFOLLOW);
  try {
    closeSync(openSync(under(opened, ''), asFolder));
    return opened;
  } catch (cause) {
    closeSync(opened);
    throw new Error(`/proc must be mounted to open files safely; missing: ${under(opened, '')}`, {
      cause,
    });
  }
};
