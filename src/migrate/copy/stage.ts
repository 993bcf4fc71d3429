import { createHash, hash } from 'node:crypto';
import { ExpectedError } from '../../platform/errors.ts';
import { ObjectNotFoundError, type Store } from '../../platform/store/store.ts';
import { newId } from '../../shared/ids.ts';
import type { PlanTable } from '../plan/plan-file.ts';
import type { Journal, StagedRange } from '../state/journal.ts';
import { countRows } from '../text/blocks.ts';
import { lastLineOf } from '../text/fields.ts';
import { hashRows } from '../text/rows-hash.ts';

/** Returns the object store prefix of a migration's staged COPY text. */
export const stagingPrefix = (migration: string): string => `migrate/${migration}/`;

const newObjectKey = (migration: string, table: string): string =>
  `${stagingPrefix(migration)}${table.normalize('NFC').replace(/[^\p{L}\p{N}._-]/gu, '_')}/${newId('range', new Date())}.copy`;

/** An object in the store that contains rows as COPY text. */
export type StagedText = {
  readonly objectKey: string;
  readonly rows: number;
  readonly bytes: number;
  readonly sha256: string;
  /** The last row, or an empty string if there are no rows. */
  readonly lastLine: string;
};

/** Writes blocks of complete rows to a new object, and resolves once it is stored. */
export const stageText = async (
  { store, journal }: { readonly store: Store; readonly journal: Journal },
  { source }: PlanTable,
  blocks: AsyncIterable<Buffer> | Iterable<Buffer>,
): Promise<StagedText> => {
  const objectKey = newObjectKey(journal.migration, source);
  const sha256 = createHash('sha256');
  let [rows, bytes, lastLine] = [0, 0, ''];
  const content = async function* (): AsyncGenerator<Buffer> {
    for await (const block of blocks) {
      sha256.update(block);
      rows += countRows(block);
      bytes += block.length;
      lastLine = lastLineOf(block);
      yield block;
    }
  };
  await store.put(objectKey, content());
  return { objectKey, rows, bytes, sha256: sha256.digest('hex'), lastLine };
};

class CorruptStageError extends ExpectedError {}

/** Whether `stagedText` failed because an object is missing or was changed. */
export const isDamaged = (error: unknown): boolean =>
  error instanceof CorruptStageError || error instanceof ObjectNotFoundError;

/**
 * Streams the COPY text of key ranges from the object store.
 * @throws ExpectedError if an object's SHA-256 differs from the recorded one
 */
export async function* stagedText(store: Store, ...ranges: readonly StagedRange[]): AsyncGenerator<Buffer> {
  for (const { objectKey, sha256: expected } of ranges) {
    const sha256 = createHash('sha256');
    const body = await store.get(objectKey);
    for await (const block of body.stream() as AsyncIterable<Buffer>) {
      sha256.update(block);
      yield block;
    }
    if (sha256.digest('hex') !== expected)
      throw new CorruptStageError(
        `${store.url}/${objectKey} is corrupt: its SHA-256 does not match the recorded one`,
        1,
      );
  }
}

/**
 * SHA-256 of the hashes of the table's ranges in order, each over the range's rows as COPY text. For a table without a key,
 * the hash of its rows in any order.
 */
export const rootOf = async (
  store: Store,
  table: PlanTable,
  ranges: readonly StagedRange[],
): Promise<string> =>
  table.key.length > 0
    ? hash('sha256', ranges.map(({ sha256 }) => sha256).join('\n'), 'hex')
    : (await hashRows(stagedText(store, ...ranges))).sha256;
