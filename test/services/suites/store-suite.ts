import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  BadKeyError,
  ObjectExistsError,
  ObjectNotFoundError,
  type OpenedStore,
  type Store,
} from '../../../src/platform/store/store.ts';

export type StoreKind = {
  name: string;
  open: () => Promise<{ opened: OpenedStore; end: () => Promise<void> }>;
  /** The reason to skip the conditional put test, if any. */
  noConditionalPut?: string;
};

const keysUnder = async (store: Store, prefix: string): Promise<string[]> => {
  const keys: string[] = [];
  for await (const { key } of store.list(prefix)) keys.push(key);
  return keys.sort();
};
const textOf = async (store: Store, key: string): Promise<string> =>
  (await (await store.get(key)).bytes()).toString();
/** A body larger than one part of an S3 multipart upload. */
const big = Buffer.alloc(9 * 1024 * 1024, 'abcdefghij');

/** Contract tests for every object store. */
export const describeStore = ({ name, open, noConditionalPut }: StoreKind): void => {
  describe(`object store: ${name}`, () => {
    let store: Store;
    let opened: OpenedStore;
    let end: () => Promise<void>;
    beforeAll(async () => {
      ({ opened, end } = await open());
      store = opened.store;
    });
    afterAll(async () => {
      await opened.close();
      await end();
    });

    it('returns the latest content written to a key', async () => {
      await store.put('a/one.txt', 'first');
      expect(await store.put('a/one.txt', Buffer.from('second'))).toEqual({ size: 6 });
      expect(await textOf(store, 'a/one.txt')).toBe('second');
      await store.put('a/empty', '');
      expect((await (await store.get('a/empty')).bytes()).length).toBe(0);
    });

    it('accepts keys with spaces, accents and punctuation', async () => {
      for (const key of ['b/área de crédito/1 2.json', "b/a+b=c&d'(e)!*~,;@$%25#?.txt"]) {
        await store.put(key, key);
        expect(await textOf(store, key)).toBe(key);
      }
      expect(await keysUnder(store, 'b/')).toHaveLength(2);
    });

    it('reads byte ranges of an object', async () => {
      await store.put('r/x', '0123456789');
      const range = async (start: number, stop?: number): Promise<string> => {
        const body = await store.get('r/x', {
          range: { start, end: stop },
        });
        const bytes = await body.bytes();
        expect(body.size).toBe(bytes.length);
        return bytes.toString();
      };
      expect(await range(2, 5)).toBe('234');
      expect(await range(7)).toBe('789');
      expect(await range(8, 50)).toBe('89');
      await expect(range(10)).rejects.toThrow(RangeError);
      await expect(range(5, 5)).rejects.toThrow(RangeError);
    });

    it('streams large objects in and out', async () => {
      const chunks = async function* (): AsyncIterable<Uint8Array> {
        for (let at = 0; at < big.length; at += 1_000_000) yield big.subarray(at, at + 1_000_000);
      };
      expect(await store.put('big/stream', chunks())).toEqual({ size: big.length });
      const body = await store.get('big/stream');
      expect(body.size).toBe(big.length);
      const back: Buffer[] = [];
      for await (const chunk of body.stream()) back.push(chunk as Buffer);
      expect(Buffer.concat(back).equals(big)).toBe(true);
    });

    it('stores nothing if the source stream of a put fails', async () => {
      const failing = async function* (): AsyncIterable<Uint8Array> {
        yield big;
        throw new Error('the source broke');
      };
      await expect(store.put('broken', failing())).rejects.toThrow('the source broke');
      await expect(store.get('broken')).rejects.toThrow(ObjectNotFoundError);
    });

    it('lists objects by prefix across pages, with their sizes', async () => {
      for (let i = 0; i < 8; i++) await store.put(`l/p${i % 2}/f${i}`, 'x'.repeat(i));
      expect(await keysUnder(store, 'l/')).toHaveLength(8);
      expect(await keysUnder(store, 'l/p1')).toEqual(['l/p1/f1', 'l/p1/f3', 'l/p1/f5', 'l/p1/f7']);
      expect(await keysUnder(store, 'l/p1/f3')).toEqual(['l/p1/f3']);
      expect(await keysUnder(store, 'nothing/')).toEqual([]);
      for await (const found of store.list('l/p1/f7')) {
        expect(found.size).toBe(7);
        expect(Math.abs(found.lastModified.getTime() - Date.now())).toBeLessThan(120_000);
      }
    });

    it('removes an object, and ignores a missing one', async () => {
      await store.put('d/x', '1');
      await store.remove('d/x');
      await store.remove('d/x');
      await expect(store.get('d/x')).rejects.toThrow(ObjectNotFoundError);
    });

    it('rejects keys that are ambiguous or could escape the root', async () => {
      const bad = [
        '',
        '/etc/passwd',
        '../x',
        'a/../../x',
        'a//b',
        'a/./b',
        'a/',
        'a\\b',
        'a\0b',
        'a\nb',
        'e\u0301',
        '\ud800',
        `a/${'x'.repeat(256)}`,
        'x/'.repeat(600),
      ];
      for (const key of bad) {
        await expect(async () => store.get(key), JSON.stringify(key)).rejects.toThrow(BadKeyError);
        await expect(async () => store.put(key, 'x'), JSON.stringify(key)).rejects.toThrow(BadKeyError);
        await expect(async () => store.remove(key), JSON.stringify(key)).rejects.toThrow(BadKeyError);
      }
    });

    if (noConditionalPut) {
      it(`concurrent create-if-absent writes are not tested on this object store, because ${noConditionalPut}`, () => {});
    } else {
      it('lets exactly one of many concurrent conditional puts create a key', async () => {
        const writers = Array.from({ length: 10 }, (_, i) =>
          store.put('c/one', `writer ${i}`, { ifNoneMatch: true }),
        );
        const results = await Promise.allSettled(writers);
        const won = results.flatMap((result, i) => (result.status === 'fulfilled' ? [i] : []));
        expect(won).toHaveLength(1);
        expect(await textOf(store, 'c/one')).toBe(`writer ${won[0]}`);
        for (const result of results) {
          if (result.status === 'rejected') expect(result.reason).toBeInstanceOf(ObjectExistsError);
        }
      });
    }
  });
};
