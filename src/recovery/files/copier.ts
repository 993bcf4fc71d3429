import { readFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { mapSettled } from '../../platform/concurrency.ts';
import { createLink, isTableFile, readRemovals } from '../../platform/store/backup-link.ts';
import { ignoreMissing } from '../../shared/errors.ts';
import {
  type CopiedFile,
  type FileBackup,
  type FileIndex,
  prepareRecord,
  type StoreFile,
} from './file-index.ts';
import { type Content, largeFileBytes, packLargeFile, packSmallFiles } from './packs.ts';
import { openScanner, openTurns, type StoreFolder } from './scan.ts';

export type CopierDeps = {
  readonly folder: StoreFolder;
  readonly backup: FileBackup;
  readonly signal?: AbortSignal | undefined;
  /** Called often during a long copy, as long as it advances. */
  readonly onProgress?: () => void;
};

export type Copied = { readonly files: number; readonly bytes: number };

/** A copy takes time, so the store is scanned again until it is found unchanged, or this often. */
const maxRounds = 4;

/** A table's file can only grow, while another engine writes it. Any other change is damage, which must not be copied. */
const isCopyOf = (file: StoreFile, copy: CopiedFile | undefined): boolean => {
  if (!copy || copy.gone) {
    return false;
  }
  return (
    (copy.size === file.size && copy.modified === file.modified) ||
    (isTableFile(file.key) && copy.size >= file.size)
  );
};

/** Stores the files in new packs, except those that have been deleted since the scan. */
const upload = async (
  { folder: { root }, backup, signal, onProgress }: CopierDeps,
  files: readonly StoreFile[],
): Promise<CopiedFile[]> => {
  const advance = (): void => {
    signal?.throwIfAborted();
    onProgress?.();
  };

  const isTurnOver = openTurns();
  const readSmall = async (group: readonly StoreFile[]): Promise<Content[]> => {
    const contents: Content[] = [];
    for (const file of group) {
      try {
        contents.push({ file, bytes: readFileSync(`${root}/${file.key}`) });
      } catch (error) {
        ignoreMissing(error);
      }
      if (isTurnOver()) {
        advance();
        await nextTurn();
      }
    }
    advance();
    return contents;
  };

  const packLarge = async (file: StoreFile): Promise<CopiedFile[]> => {
    await using opened = await open(`${root}/${file.key}`).catch(ignoreMissing);
    if (!opened) {
      return [];
    }

    const chunks = opened
      .createReadStream({ highWaterMark: 1024 ** 2, autoClose: false })
      .map((chunk: Buffer) => {
        advance();
        return chunk;
      });
    return [await packLargeFile(backup, file, chunks)];
  };

  const { small = [], large = [] } = Object.groupBy(files, ({ size }) =>
    size < largeFileBytes ? 'small' : 'large',
  );
  return [
    ...(await packSmallFiles(backup, small, readSmall)),
    ...(await mapSettled(large, 3, packLarge)).flat(),
  ];
};

/**
 * Returns a function that copies what has changed in a folder store, and records it in `index`. The copy counts only if
 * it finishes. After an error, open a new copier.
 */
export const openCopier = (deps: CopierDeps, index: FileIndex): (() => Promise<Copied>) => {
  const { folder, backup, signal, onProgress = () => {} } = deps;
  const scanner = openScanner(folder, onProgress);
  let isIndexNew = true;

  /** Compares the store with the index, and uploads the differences. Returns the entries to record. */
  const findChanges = async (uploaded: Map<string, CopiedFile>, scannedAt: number): Promise<CopiedFile[]> => {
    const suspects = new Set(isIndexNew ? [...index.files.keys(), ...scanner.files.keys()] : []);
    const isKnown = (file: StoreFile): boolean => isCopyOf(file, index.files.get(file.key));

    for (let round = 1; round <= maxRounds; round++) {
      const touched = await scanner.scan();
      for (const key of touched) {
        suspects.add(key);
      }

      const files = [...(round === 1 ? suspects : touched)].flatMap((key) => scanner.files.get(key) ?? []);
      const missing = files.filter((file) => !isKnown(file) && !isCopyOf(file, uploaded.get(file.key)));
      for (const copy of await upload(deps, missing)) {
        uploaded.set(copy.key, copy);
      }
      if (missing.every(({ key }) => isTableFile(key))) {
        break;
      }
    }

    const changes: CopiedFile[] = [];
    const gone: CopiedFile[] = [];
    for (const key of suspects) {
      const [file, copy] = [scanner.files.get(key), uploaded.get(key)];
      const known = copy ?? index.files.get(key);
      if (file && copy && !isKnown(file)) {
        changes.push(copy);
      } else if (!file && known && !known.gone) {
        gone.push(known);
      }
    }
    if (gone.length === 0) {
      return changes;
    }

    const wasRemoved = await readRemovals(folder.root, index.scannedAt);
    return [
      ...changes,
      ...gone.map((file) => ({ ...file, gone: { at: scannedAt, isRemoved: wasRemoved(file.key) } })),
    ];
  };

  return async () => {
    await createLink(folder.root);
    const uploaded = new Map<string, CopiedFile>();

    for (;;) {
      signal?.throwIfAborted();
      const scannedAt = Date.now();
      const files = await findChanges(uploaded, scannedAt);
      const isFull = index.base === 0;

      const isRecorded =
        (files.length === 0 && !isFull) ||
        (await (
          await prepareRecord(backup, { isFull, scannedAt, files })
        )(index));
      isIndexNew = !isRecorded;
      if (isRecorded) {
        const added = files.filter(({ gone }) => !gone);
        return { files: added.length, bytes: added.reduce((sum, { size }) => sum + size, 0) };
      }
    }
  };
};
