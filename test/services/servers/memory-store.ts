import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { checkKey } from '../../../src/platform/store/keys.ts';
import { sliceRange } from '../../../src/platform/store/ranges.ts';
import {
  ObjectExistsError,
  ObjectNotFoundError,
  type OpenedStore,
  type Store,
} from '../../../src/platform/store/store.ts';

/** A store in this process's memory. `memory:` links cannot be opened by anyone. */
export const openMemoryStore = (clock: () => Date = () => new Date()): OpenedStore => {
  const objects = new Map<string, { bytes: Buffer; lastModified: Date }>();
  const url = 'memory:';
  const store: Store = {
    url,
    put: async (key, body, { ifNoneMatch = false } = {}) => {
      checkKey(key);
      const chunks = typeof body === 'string' || body instanceof Uint8Array ? [Buffer.from(body)] : body;
      const bytes = Buffer.concat(await Array.fromAsync(chunks));
      if (ifNoneMatch && objects.has(key)) throw new ObjectExistsError(key, url);
      objects.set(key, { bytes, lastModified: clock() });
      return { size: bytes.length };
    },
    get: async (key, { range } = {}) => {
      const found = objects.get(checkKey(key));
      if (!found) throw new ObjectNotFoundError(key, url);
      const { start, end } = sliceRange(key, found.bytes.length, range);
      const bytes = Buffer.from(found.bytes.subarray(start, end));
      return { size: bytes.length, bytes: async () => bytes, stream: () => Readable.from([bytes]) };
    },
    list: async function* (prefix) {
      for (const [key, { bytes, lastModified }] of [...objects]) {
        if (!key.startsWith(prefix)) continue;
        const etag = createHash('sha256').update(bytes).digest('hex');
        yield { key, size: bytes.length, lastModified, etag };
      }
    },
    remove: async (key) => {
      objects.delete(checkKey(key));
    },
  };
  return {
    store,
    signedUrl: async (key) => `memory:${checkKey(key)}`,
    close: async () => objects.clear(),
  };
};
