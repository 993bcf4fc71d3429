// The index of a folder store's backup says which files it has, and where in which pack. It is a sequence of numbered
// records, each written only if its number is free. A copy thus counts whole or not at all, and several processes can
// copy at once. A full record replaces all earlier ones.

import { promisify } from 'node:util';
import { zstdCompress, zstdDecompress } from 'node:zlib';
import { mapSettled } from '../../platform/concurrency.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { ObjectExistsError, ObjectNotFoundError, type Store } from '../../platform/store/store.ts';
import { compression } from '../wal/archive.ts';

/** The place of one installation's files in the backup store. */
export type FileBackup = { readonly store: Store; readonly system: string };

export const filesFolderOf = (system: string): string => `backup/files/${system}/`;

/** A file of the object store. `modified` is in milliseconds since 1970, like the other times here. */
export type StoreFile = { readonly key: string; readonly size: number; readonly modified: number };

export type CopiedFile = StoreFile & {
  readonly pack: string;
  readonly offset: number;
  readonly crc: number;
  /** Set once the store lacks the file. `isRemoved` if Lastro deleted it; otherwise it may have been lost. */
  readonly gone?: { readonly at: number; readonly isRemoved: boolean };
};

/** Moves a file out of a pack or, without `to`, forgets it. It has no effect if the file has since been copied again. */
export type Move = {
  readonly key: string;
  readonly from: string;
  readonly to?: Pick<CopiedFile, 'pack' | 'offset'>;
};

export type IndexRecord = {
  readonly isFull?: boolean;
  /** When the scan of the store began that found `files`. */
  readonly scannedAt?: number;
  readonly files?: readonly CopiedFile[];
  readonly moves?: readonly Move[];
};

export type FileIndex = {
  /** The number of the last record, or 0 if there is none. */
  number: number;
  /** The number of the last full record, or 0 if there is none. */
  base: number;
  scannedAt: number;
  files: Map<string, CopiedFile>;
};

/** A part of the store's backup is missing or corrupt, as opposed to the backup store being unreachable. */
export class DamagedFilesError extends ExpectedError {}

export const emptyIndex = (number = 0): FileIndex => ({ number, base: 0, scannedAt: 0, files: new Map() });

const recordsFolder = ({ system }: FileBackup): string => `${filesFolderOf(system)}index/`;

const recordKey = (backup: FileBackup, number: number): string =>
  `${recordsFolder(backup)}${String(number).padStart(12, '0')}`;

const listRecords = async (backup: FileBackup): Promise<number[]> => {
  const numbers = await Array.fromAsync(backup.store.list(recordsFolder(backup)), ({ key }) =>
    Number(key.split('/').at(-1)),
  );
  return numbers.filter(Number.isInteger).sort((one, next) => one - next);
};

export const ignoreNotFound = (error: unknown): undefined => {
  if (!(error instanceof ObjectNotFoundError)) {
    throw error;
  }
};

/** Returns undefined if the record is missing or corrupt. */
const readRecord = async (backup: FileBackup, number: number): Promise<IndexRecord | undefined> => {
  const read = backup.store.get(recordKey(backup, number)).then((body) => body.bytes());
  const bytes = await read.catch(ignoreNotFound);
  if (!bytes) {
    return undefined;
  }

  // The compression's checksum vouches for the content.
  return promisify(zstdDecompress)(bytes)
    .then((json) => JSON.parse(json.toString()) as IndexRecord)
    .catch(() => undefined);
};

const apply = (index: FileIndex, { isFull, scannedAt, files = [], moves = [] }: IndexRecord): void => {
  index.number++;
  index.scannedAt = scannedAt ?? index.scannedAt;
  if (isFull) {
    index.base = index.number;
    index.files = new Map();
  }

  for (const file of files) {
    index.files.set(file.key, file);
  }
  for (const { key, from, to } of moves) {
    const file = index.files.get(key);
    if (file?.pack === from && to) {
      index.files.set(key, { ...file, ...to });
    } else if (file?.pack === from) {
      index.files.delete(key);
    }
  }
};

/** Reads the index. If a record is missing or corrupt, it is empty and its `base` is 0, so that a copy starts afresh. */
export const readIndex = async (backup: FileBackup): Promise<FileIndex> => {
  const numbers = await listRecords(backup);
  const last = numbers.at(-1) ?? 0;
  const read = await mapSettled(numbers, 16, (number) => readRecord(backup, number));

  const first = read.findLastIndex((record) => record?.isFull);
  const records = first < 0 ? [] : read.slice(first).filter((record) => record !== undefined);
  const base = numbers[first] ?? 0;
  if (records.length > 0 && records.length === last - base + 1) {
    const index = emptyIndex(base - 1);
    for (const record of records) {
      apply(index, record);
    }
    return index;
  }

  // Another process may have replaced the records while they were read.
  const isUnchanged = String(await listRecords(backup)) === String(numbers);
  return isUnchanged ? emptyIndex(last) : readIndex(backup);
};

const catchUp = async (backup: FileBackup, index: FileIndex): Promise<void> => {
  const known = index.number;
  for (
    let next = await readRecord(backup, known + 1);
    next;
    next = await readRecord(backup, index.number + 1)
  ) {
    apply(index, next);
  }

  if (index.number === known || index.base === 0) {
    Object.assign(index, await readIndex(backup));
  }
};

/** A record's number is also free if it has been pruned, or the backups were deleted. Its predecessor is then gone too. */
const continuesIndex = async (
  backup: FileBackup,
  number: number,
  { isFull }: IndexRecord,
): Promise<boolean> => {
  if (isFull) {
    return (await listRecords(backup)).at(-1) === number;
  }

  const previous = backup.store.get(recordKey(backup, number - 1), { range: { start: 0, end: 1 } });
  return (await previous.then((body) => body.bytes()).catch(ignoreNotFound)) !== undefined;
};

/**
 * Returns a function that tries to store a record and apply it to `index`. If another process has changed the index, the
 * function brings `index` up to date instead, and returns false.
 */
export const prepareRecord = async (
  backup: FileBackup,
  record: IndexRecord,
): Promise<(index: FileIndex) => Promise<boolean>> => {
  const bytes = await promisify(zstdCompress)(JSON.stringify(record), compression);

  return async (index) => {
    const number = index.number + 1;
    try {
      await backup.store.put(recordKey(backup, number), bytes, { ifNoneMatch: true });
    } catch (error) {
      if (!(error instanceof ObjectExistsError)) {
        throw error;
      }
      await catchUp(backup, index);
      return false;
    }

    if (!(await continuesIndex(backup, number, record))) {
      Object.assign(index, await readIndex(backup));
      return false;
    }
    apply(index, record);
    return true;
  };
};

/** Tries once to store the whole index as one record. */
export const writeFullRecord = async (backup: FileBackup, index: FileIndex): Promise<boolean> => {
  const record = { isFull: true, scannedAt: index.scannedAt, files: [...index.files.values()] };
  return (await prepareRecord(backup, record))(index);
};

/** Deletes the records before a full one, oldest first, which `continuesIndex` relies on. */
export const pruneRecords = async (backup: FileBackup, base: number): Promise<void> => {
  for (const number of (await listRecords(backup)).filter((each) => each < base)) {
    await backup.store.remove(recordKey(backup, number));
  }
};
