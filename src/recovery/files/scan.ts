// These calls are synchronous, because a round trip to Node's thread pool costs ten times as much as a `stat`.

import { lstatSync, readdirSync } from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { temporaryPrefix } from '../../platform/store/keys.ts';
import { codeOf } from '../../shared/errors.ts';
import type { StoreFile } from './file-index.ts';

/** A folder store, and the keys of its folders that are not to be copied, each with a trailing slash. */
export type StoreFolder = { readonly root: string; readonly skipped: readonly string[] };

/** A folder that changed this recently may change again within the same tick of the file system's clock. */
const settleMs = 2_500;

/** The longest time for which synchronous calls keep the WAL stream waiting. */
const turnMs = 4;

/** Returns a test of whether synchronous work has run long enough that it should `await nextTurn()`. */
export const openTurns = (): (() => boolean) => {
  let since = performance.now();
  return () => {
    const now = performance.now();
    const isOver = now - since > turnMs;
    since = isOver ? now : since;
    return isOver;
  };
};

type Folder = {
  /** The folder's modification time, if its content was final when it was read. */
  readonly settled: number | undefined;
  readonly keys: readonly string[];
  readonly folders: readonly string[];
};

const namesIn = (path: string): string[] => {
  try {
    return readdirSync(path);
  } catch (error) {
    if (codeOf(error) !== 'ENOENT') {
      throw error;
    }
    return [];
  }
};

/**
 * Opens a view of a store's files. `scan` updates it, and returns the keys that may have changed. It reads only the
 * folders that have changed, since every write to a store links or renames a file.
 */
export const openScanner = ({ root, skipped }: StoreFolder, onProgress: () => void) => {
  const files = new Map<string, StoreFile>();
  const folders = new Map<string, Folder>();
  const isTurnOver = openTurns();

  const forget = (prefix: string, touched: Set<string>): void => {
    const { keys = [], folders: below = [] } = folders.get(prefix) ?? {};
    folders.delete(prefix);
    for (const key of keys) {
      files.delete(key);
      touched.add(key);
    }
    for (const each of below) {
      forget(each, touched);
    }
  };

  const read = async (prefix: string, modified: number, touched: Set<string>): Promise<Folder> => {
    const readAt = Date.now();
    const before = folders.get(prefix);
    for (const key of before?.keys ?? []) {
      files.delete(key);
      touched.add(key);
    }

    const [keys, below]: [string[], string[]] = [[], []];
    let newest = modified;
    for (const name of namesIn(`${root}/${prefix}`)) {
      const key = `${prefix}${name}`;
      const found = name.startsWith(temporaryPrefix)
        ? undefined
        : lstatSync(`${root}/${key}`, { throwIfNoEntry: false });
      if (found?.isFile()) {
        files.set(key, { key, size: found.size, modified: Math.round(found.mtimeMs) });
        touched.add(key);
        keys.push(key);
        newest = Math.max(newest, found.mtimeMs);
      } else if (found?.isDirectory() && !skipped.includes(`${key}/`)) {
        below.push(`${key}/`);
      }
      if (isTurnOver()) {
        onProgress();
        await nextTurn();
      }
    }

    const remaining = new Set(below);
    for (const gone of before?.folders.filter((each) => !remaining.has(each)) ?? []) {
      forget(gone, touched);
    }
    // In this order, the journal is read before the tables that it refers to.
    return { settled: readAt - newest > settleMs ? modified : undefined, keys, folders: below.sort() };
  };

  const visit = async (prefix: string, touched: Set<string>): Promise<void> => {
    const modified = lstatSync(`${root}/${prefix}`, { throwIfNoEntry: prefix === '' })?.mtimeMs;
    if (modified === undefined) {
      return forget(prefix, touched);
    }

    const known = folders.get(prefix);
    const folder = known?.settled === modified ? known : await read(prefix, modified, touched);
    folders.set(prefix, folder);
    if (isTurnOver()) {
      await nextTurn();
    }
    for (const each of folder.folders) {
      await visit(each, touched);
    }
  };

  return {
    files: files as ReadonlyMap<string, StoreFile>,
    scan: async (): Promise<Set<string>> => {
      const touched = new Set<string>();
      await visit('', touched);
      return touched;
    },
  };
};
