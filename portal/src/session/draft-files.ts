// A draft's files are too large for sessionStorage, so they go in the browser's cache, which outlives the tab. Each
// is encrypted with a key that only its draft holds, so closing the tab makes the file unreadable too.

/** Where a draft's file is stored, and its AES key. */
export type DraftFile = { readonly path: string; readonly key: readonly number[] };

const cacheName = 'lastro.drafts';

/** Files of closed tabs are deleted after this time. */
const keptMs = 7 * 86_400_000;

// Each key encrypts one file, so the nonce need not vary.
const algorithm = { name: 'AES-GCM', iv: new Uint8Array(12) };

const keyOf = ({ key }: DraftFile): Promise<CryptoKey> =>
  crypto.subtle.importKey('raw', new Uint8Array(key), algorithm, false, ['encrypt', 'decrypt']);

/** Stores a file for a draft. Returns undefined if the browser has no room or no cache, as in some private windows. */
export const storeDraftFile = async (bytes: ArrayBuffer): Promise<DraftFile | undefined> => {
  const file = {
    path: `/drafts/${Date.now()}/${crypto.randomUUID()}`,
    key: [...crypto.getRandomValues(new Uint8Array(32))],
  };

  try {
    const cache = await caches.open(cacheName);
    for (const request of await cache.keys())
      if (Number(request.url.split('/').at(-2)) < Date.now() - keptMs) await cache.delete(request);

    await cache.put(
      file.path,
      new Response(await crypto.subtle.encrypt(algorithm, await keyOf(file), bytes)),
    );
    return file;
  } catch {
    return undefined;
  }
};

/** Returns a draft's file, or undefined if the browser no longer has it. */
export const readDraftFile = async (file: DraftFile): Promise<Blob | undefined> => {
  try {
    const stored = await caches.match(file.path, { cacheName });
    return (
      stored &&
      new Blob([await crypto.subtle.decrypt(algorithm, await keyOf(file), await stored.arrayBuffer())])
    );
  } catch {
    return undefined;
  }
};

export const removeDraftFile = async ({ path }: DraftFile): Promise<void> => {
  await (await caches.open(cacheName)).delete(path);
};
