import { randomBytes } from 'node:crypto';
import { mkdtemp, readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openMemoryStore } from '../../../test/services/servers/memory-store.ts';
import { allRows, type DuckSession, openDuckDb } from '../../platform/duckdb/session.ts';
import type { Store } from '../../platform/store/store.ts';
import { sumOf } from '../../shared/sum.ts';
import { openDiskSpace } from './disk-space.ts';
import { openRangeCache, type Range } from './ranges.ts';
import { openFooters, openReadAhead } from './read-ahead.ts';

let session: DuckSession;
beforeAll(async () => {
  session = await openDuckDb();
});
afterAll(() => session.close());

/** Opens a cache over a store whose objects `a` and `b` both have this content. */
const open = async (content: Buffer, maxBytes = Infinity) => {
  const { store } = openMemoryStore();
  for (const key of ['a', 'b']) await store.put(key, content);

  const requests: (Range & { key: string })[] = [];
  const get: Store['get'] = (key, options) => {
    requests.push({ key, start: 0, end: content.length, ...options?.range });
    return store.get(key, options);
  };
  const folder = await mkdtemp(join(session.folder, 'cache-'));
  const ranges = openRangeCache({ ...store, get }, await openDiskSpace(folder, maxBytes));
  return { store, folder, ranges, requests, read: (range: Range) => buffer(ranges.read('memory:/a', range)) };
};

describe('the cache of ranges', () => {
  const content = randomBytes(300);
  const anyRange = fc
    .tuple(fc.nat(199), fc.nat(99))
    .map(([start, more]) => ({ start, end: start + more + 1 }));
  const rounds = fc.array(fc.array(anyRange, { maxLength: 4 }), { maxLength: 5 });

  it('gives concurrent, overlapping reads their bytes, and downloads none twice while they fit', () =>
    fc.assert(
      fc.asyncProperty(rounds, fc.constantFrom(0, 80, Infinity), async (all, maxBytes) => {
        const { read, requests } = await open(content, maxBytes);
        for (const round of all) {
          expect(await Promise.all(round.map(read))).toEqual(
            round.map(({ start, end }) => content.subarray(start, end)),
          );
        }

        const wanted = content.filter((_, at) =>
          all.flat().some(({ start, end }) => start <= at && at < end),
        );
        if (maxBytes === Infinity)
          expect(sumOf(requests, ({ start, end }) => end - start)).toBe(wanted.length);
      }),
      { numRuns: 40 },
    ));

  it('splits a long range into requests that the store can repeat, and keeps to its size', async () => {
    const long = randomBytes(18e6);
    const { read, requests, folder } = await open(long, 5e6);
    const usedBytes = async (): Promise<number> =>
      sumOf(
        await Promise.all((await readdir(folder)).map((name) => stat(join(folder, name)))),
        ({ size }) => size,
      );

    expect((await read({ start: 7, end: long.length })).equals(long.subarray(7))).toBe(true);
    expect(requests).toHaveLength(5);
    await expect.poll(usedBytes).toBeLessThanOrEqual(5e6);
  });

  it('refuses a truncated object, and does not remember the failure', async () => {
    const { read, store } = await open(content.subarray(0, 100));
    await expect(read({ start: 50, end: 300 })).rejects.toThrow('expected 250 bytes');

    await store.put('a', content);
    expect(await read({ start: 50, end: 300 })).toEqual(content.subarray(50));
  });
});

describe('reading ahead', () => {
  /** Reads one column of some of the 12 row groups of file `a`, and returns the groups that were fetched in advance. */
  const fetchedAfter = async (groups: readonly number[]): Promise<string[]> => {
    const path = join(session.folder, 'sample.parquet');
    await session.connection.run(
      `COPY (SELECT hash(range) AS x, hash(x) AS y, hash(y) AS z FROM range(12 * 2048)) TO '${path}' (ROW_GROUP_SIZE 2048)`,
    );
    const chunks = (await allRows(
      session.connection,
      `SELECT data_page_offset::INT AS start, start + total_compressed_size::INT AS "end"
       FROM parquet_metadata('${path}') WHERE path_in_schema = 'y' ORDER BY 1`,
    )) as Range[];

    const content = await readFile(path);
    const { ranges, requests } = await open(content);
    const first = { path: 'memory:/a', bytes: content.length };
    const deps = {
      ranges,
      footers: openFooters(ranges),
      maxBytes: 1e6,
      signal: new AbortController().signal,
    };
    const readAhead = openReadAhead(deps, [first, { ...first, path: 'memory:/b' }]);
    for (const chunk of chunks.filter((_, at) => groups.includes(at))) await readAhead(first, chunk);

    return requests
      .filter(({ end }) => end < content.length)
      .map(
        ({ key, start, end }) =>
          key + chunks.findIndex((chunk) => chunk.start === start && chunk.end === end),
      );
  };

  it('fetches the same column of ever more row groups, also in the next file', async () => {
    expect(await fetchedAfter([7, 8, 9, 10])).toEqual(['a9', 'a10', 'a11', 'b0', 'b1']);
  });

  it('fetches nothing for scattered reads', async () => {
    expect(await fetchedAfter([1, 5, 9])).toEqual([]);
  });
});
