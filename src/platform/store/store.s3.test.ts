// @module-tag slow
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { openMemoryStore } from '../../../test/services/servers/memory-store.ts';
import { startFauxqsS3, startPlainS3 } from '../../../test/services/servers/s3.ts';
import { describeStore, type StoreKind } from '../../../test/services/suites/store-suite.ts';
import { openStore } from './open-store.ts';
import { ObjectExistsError, type Store } from './store.ts';

const kinds: StoreKind[] = [
  {
    name: 'memory',
    open: async () => ({ opened: openMemoryStore(), end: async () => {} }),
  },
  {
    name: 'directory',
    open: async () => {
      const folder = await mkdtemp(join(tmpdir(), 'lastro-store-'));
      const opened = await openStore(pathToFileURL(folder).href);
      return { opened, end: () => rm(folder, { recursive: true }) };
    },
  },
  {
    name: 'S3 (plain stand-in, signatures checked)',
    open: async () => {
      const { endpoint, credentials, region, close } = await startPlainS3({ pageSize: 3 });
      const opened = await openStore('s3://lastro-test/some/prefix', {
        s3: { endpoint, credentials, region },
      });
      return { opened, end: close };
    },
  },
  {
    name: 'S3 (fauxqs)',
    noConditionalPut: 'fauxqs 1.9.2 ignores If-None-Match',
    open: async () => {
      const { endpoint, credentials, region, close } = await startFauxqsS3(['lastro-test']);
      const opened = await openStore('s3://lastro-test', { s3: { endpoint, credentials, region } });
      return { opened, end: close };
    },
  },
];

const textOf = async (store: Store, key: string): Promise<string> =>
  (await (await store.get(key)).bytes()).toString();

kinds.forEach(describeStore);

describe('S3 under faults', () => {
  it('retries throttling and broken connections, then reports the cause', async () => {
    const server = await startPlainS3({
      fault: ({ key, method, count }) =>
        method !== 'GET'
          ? undefined
          : key.endsWith('always')
            ? 503
            : count % 3 === 0
              ? 'reset'
              : count % 3 === 1
                ? 503
                : undefined,
    });
    const { store, close } = await openStore('s3://lastro-test', { s3: server });
    await store.put('some', 'x'.repeat(1000));
    for (let i = 0; i < 5; i++) expect(await textOf(store, 'some')).toHaveLength(1000);
    await store.put('always', 'x');
    await expect(store.get('always')).rejects.toThrow(/6 attempts.*503 SlowDown/);
    await close();
    await server.close();
  });

  it('treats a conditional put as successful if its response was lost and the retry finds the object that it wrote', async () => {
    let puts = 0;
    const server = await startPlainS3({
      fault: ({ method }) => (method === 'PUT' && puts++ === 0 ? 'lost' : undefined),
    });
    const { store, close } = await openStore('s3://lastro-test', { s3: server });
    expect(await store.put('k', 'mine', { ifNoneMatch: true })).toEqual({ size: 4 });
    expect(puts).toBe(2);
    await expect(store.put('k', 'other', { ifNoneMatch: true })).rejects.toThrow(ObjectExistsError);
    await close();
    await server.close();
  });

  it('signs links that work without credentials until they expire, and cannot be altered', async () => {
    const server = await startPlainS3();
    let now = new Date();
    const { store, signedUrl, close } = await openStore('s3://lastro-test/p', {
      s3: { ...server, clock: () => now },
    });
    await store.put('pasta/relatório.csv', 'a;b');
    const link = await signedUrl('pasta/relatório.csv', {
      expiresInSeconds: 60,
      filename: 'relatório "1".csv',
    });
    const answer = await fetch(link);
    expect(await answer.text()).toBe('a;b');
    expect(answer.headers.get('content-disposition')).toContain(
      "filename*=UTF-8''relat%C3%B3rio%20%221%22.csv",
    );
    expect((await fetch(link.replace('Expires=60', 'Expires=6000'))).status).toBe(403);
    now = new Date(Date.now() - 61_000);
    expect((await fetch(await signedUrl('pasta/relatório.csv', { expiresInSeconds: 60 }))).status).toBe(403);
    await close();
    await server.close();
  });
});
