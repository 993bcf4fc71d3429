import type { AsyncBuffer } from 'hyparquet';
import { messageOf } from '../../shared/errors.ts';
import { hashBytes, itemHash } from '../items/item.ts';
import { itemOf } from '../items/row-codec.ts';
import type { ArchivedRow } from '../table/parquet-reader.ts';

/**
 * The result of rebuilding DynamoDB items from archive rows, as arrays and buffers that are cheap to pass
 * between threads.
 */
export type RebuiltRows = {
  readonly ids: readonly string[];
  /**
   * Hashes of the DynamoDB items rebuilt from the rows, 32 bytes each; zeros if an item could not be rebuilt.
   */
  readonly hashes: Uint8Array<ArrayBuffer>;
  /** Each row's archiving time, in milliseconds since 1970. */
  readonly archivedAt: Float64Array<ArrayBuffer>;
  /** The index and error of each row that is found corrupt without comparing it with its archive receipt. */
  readonly faults: readonly { readonly at: number; readonly fault: string }[];
};

export const rebuildRows = (rows: readonly ArchivedRow[]): RebuiltRows => {
  const hashes = Buffer.from(new ArrayBuffer(rows.length * hashBytes));
  const archivedAt = new Float64Array(rows.length);
  const faults: { at: number; fault: string }[] = [];
  for (const [at, row] of rows.entries()) {
    archivedAt[at] = row.arquivado_em.getTime();
    try {
      const hash = itemHash(itemOf(row));
      hashes.write(hash, at * hashBytes, 'hex');
      if (row.hash_versao !== hash) faults.push({ at, fault: 'hash_versao is not the hash of its row' });
    } catch (error) {
      faults.push({ at, fault: messageOf(error) });
    }
  }
  return { ids: rows.map(({ ordem_id }) => ordem_id), hashes, archivedAt, faults };
};

/** Exposes a shared buffer as a file for hyparquet. Only the requested slices are copied. */
export const sharedFile = (bytes: SharedArrayBuffer): AsyncBuffer => ({
  byteLength: bytes.byteLength,
  slice: (start: number, end = bytes.byteLength): ArrayBuffer => {
    const from = start < 0 ? bytes.byteLength + start : start;
    const copy = new ArrayBuffer(end - from);
    new Uint8Array(copy).set(new Uint8Array(bytes, from, end - from));
    return copy;
  },
});
