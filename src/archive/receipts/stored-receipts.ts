import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { z } from 'zod';
import type { Store } from '../../platform/store/store.ts';
import { hashBytes } from '../items/item.ts';
import { type Receipts, saltBytes } from '../journal/receipts.ts';
import { leafOf } from './receipt.ts';

// A batch's Merkle salts exist only in its receipts, so the receipts are copied to the object store for use
// after a database restore. Each file's name is the number of erased receipts in it. An erasure writes a new
// file and deletes the old one, because S3 replicates that more reliably than an overwrite.

export const receiptsFolder = 'archive/receipts/';

/** A batch's archive receipts, without the outcome of each order's deletion from DynamoDB. */
export type StoredReceipts = Omit<Receipts, 'outcomes'>;

const fileShape = z.object({
  version: z.literal(1),
  ids: z.array(z.string().nullable()),
  hashes: z.base64(),
  salts: z.base64(),
  /**
   * Merkle leaves of erased receipts, by position in the batch. The other leaves are recomputed from order
   * id, hash and salt.
   */
  erasedLeaves: z.record(z.string(), z.hex()),
});

/**
 * Returns the object key of a batch's receipts file. The file is named after the number of erased receipts in
 * it, so each erasure gives a new key.
 */
export const receiptsKey = (batchId: string, erased: number): string =>
  `${receiptsFolder}${batchId}/${String(erased).padStart(8, '0')}.json.gz`;

const keysOf = async (store: Store, batchId: string): Promise<string[]> =>
  (await Array.fromAsync(store.list(`${receiptsFolder}${batchId}/`), ({ key }) => key)).sort();

/** Stores a batch's receipts as they are now, and deletes earlier copies. */
export const storeReceipts = async (
  store: Store,
  batchId: string,
  receipts: StoredReceipts,
): Promise<void> => {
  const { ids, hashes, salts, leaves } = receipts;
  const erased = ids.flatMap((id, at) =>
    id === null ? [[at, leaves.toString('hex', at * hashBytes, (at + 1) * hashBytes)]] : [],
  );
  const file = {
    version: 1,
    ids,
    hashes: hashes.toString('base64'),
    salts: salts.toString('base64'),
    erasedLeaves: Object.fromEntries(erased),
  };
  const key = receiptsKey(batchId, erased.length);
  await store.put(key, await promisify(gzip)(JSON.stringify(file), { level: 1 }));
  if (erased.length === 0) return;
  for (const old of await keysOf(store, batchId)) if (old < key) await store.remove(old);
};

/** Deletes the receipts files of a batch whose Merkle root was never signed. */
export const removeStoredReceipts = async (store: Store, batchId: string): Promise<void> => {
  for (const key of await keysOf(store, batchId)) await store.remove(key);
};

/**
 * Reads a batch's newest receipts file; undefined if there is none or it is damaged. The caller checks it
 * against the signed Merkle root.
 */
export const readStoredReceipts = async (
  store: Store,
  { batch, archivedAt }: { readonly batch: string; readonly archivedAt: string },
): Promise<StoredReceipts | undefined> => {
  const key = (await keysOf(store, batch)).at(-1);
  if (key === undefined) return undefined;
  const file = await promisify(gunzip)(await (await store.get(key)).bytes())
    .then((json) => fileShape.parse(JSON.parse(json.toString())))
    .catch(() => undefined);
  if (!file) return undefined;
  const [hashes, salts] = [Buffer.from(file.hashes, 'base64'), Buffer.from(file.salts, 'base64')];
  const leaves = file.ids.map((orderId, at) => {
    if (orderId === null) return Buffer.from(file.erasedLeaves[at] ?? '', 'hex');
    const versionHash = hashes.toString('hex', at * hashBytes, (at + 1) * hashBytes);
    const salt = salts.toString('hex', at * saltBytes, (at + 1) * saltBytes);
    return leafOf({ orderId, versionHash, salt, archivedAt });
  });
  return { count: file.ids.length, ids: file.ids, hashes, salts, leaves: Buffer.concat(leaves) };
};
