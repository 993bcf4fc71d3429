import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { extensionCheck } from '../../src/entry/doctor/extension-check.ts';
import { parseConfig } from '../../src/platform/config.ts';
import { openBiDatabase } from '../services/servers/bi-database.ts';
import { testDatabase } from '../services/servers/postgres.ts';
import {
  expectLoadsToWork,
  expectRewritesToWork,
  openSmallCacheSite,
  type SmallCacheSite,
} from './small-cache.ts';

export const rangeCommandsSuite = (extension: string): void => {
  let t: SmallCacheSite;
  let mirrorUrl: string;
  let mirrorRequests = 0;
  const mirror = createServer(async (_request, response) => {
    mirrorRequests++;
    response.end(gzipSync(await readFile(extension), { level: 0 }));
  });

  beforeAll(async () => {
    await once(mirror.listen(0, '127.0.0.1'), 'listening');
    mirrorUrl = `http://127.0.0.1:${(mirror.address() as AddressInfo).port}`;
    t = await openSmallCacheSite();
    await t.lastro('extension', 'install', '--from', mirrorUrl);
  });
  afterAll(async () => {
    mirror.close();
    await t.close();
  });

  it('an unsigned extension is refused, and the installed one stays', async () => {
    const bytes = await readFile(extension);
    const unsigned = join(t.site.folder, 'unsigned');
    await writeFile(unsigned, bytes.fill(0, bytes.length - 256));

    await expect(t.lastro('extension', 'install', '--from', unsigned)).rejects.toThrow('signature');
    expect(await extensionCheck(parseConfig(t.site.env))['extension']?.()).toMatchObject({ status: 'ok' });
  });

  it('SELECT * gives every row, and a sum downloads a fifth at most', async () => {
    expect(await t.lastro('sql', 'SELECT * FROM banco.mov')).toHaveLength(3600);

    t.traffic.bytes = 0;
    expect(await t.values('banco.mov', 'sum(n)')).toEqual([6_478_200]);
    expect(t.traffic.bytes).toBeLessThan(1e6);
  });

  it('a query still joins local files, and saves its result', async () => {
    const file = await t.file('some.csv', 'n\n5\n3000\n');
    await t.site.attempt(
      'sql',
      '--into',
      'banco.alguns',
      `SELECT n, nota FROM banco.mov JOIN '${file}' USING (n)`,
    );

    expect(await t.values('banco.alguns')).toEqual([5, 3000]);
  });

  it('a transform is built, compared with its own large table, and built again', async () => {
    const checks =
      '-- test: has rows\nSELECT 1 FROM banco.mov WHERE n < 0\n-- alert: first\nSELECT n FROM result WHERE n = 1';
    for (const offset of [0, 1]) {
      await t.file('transforms/gold/copia.sql', `SELECT n + ${offset} AS n, nota FROM banco.mov\n${checks}`);
      await t.lastro('transform', 'plan');
      await t.lastro('transform', 'run');

      expect(await t.values('gold.copia', '[count(DISTINCT nota), min(n)]')).toEqual([[3600, offset]]);
    }
  });

  it("a transform reports the store's failure", async () => {
    t.traffic.cuts = () => true;
    onTestFinished(() => {
      t.traffic.cuts = () => false;
    });

    await expect(t.lastro('transform', 'run', '--rebuild')).rejects.toThrow('s3://store/desk');
  });

  it('a publication copies every row', async () => {
    const server = await testDatabase();
    onTestFinished(server.drop);
    const bi = await openBiDatabase(server.url, ['painel']);
    onTestFinished(bi.close);
    t.site.env['LASTRO_CONNECTIONS'] = JSON.stringify({ databases: { bi: bi.connection } });

    await t.lastro('publish', 'set', 'painel', 'banco.mov', '--to', 'bi', '--area', 'CRD01');

    const { rows } = await bi.reader.query('SELECT count(DISTINCT nota)::int AS n FROM painel.banco_mov');
    expect(rows).toEqual([{ n: 3600 }]);
    await t.lastro('publish', 'remove', 'painel');
  });

  it('lastro sql cannot fetch another address', async () => {
    const before = mirrorRequests;

    await expect(t.lastro('sql', `FROM banco.mov, read_parquet('${mirrorUrl}/x.parquet')`)).rejects.toThrow(
      'Permission Error',
    );
    expect(mirrorRequests).toBe(before);
  });

  it('loads, rollbacks and deletions search by ranges', () => expectLoadsToWork(t, 0.25));

  it("a change of type reports the store's failure", async () => {
    t.traffic.cuts = () => true;
    onTestFinished(() => {
      t.traffic.cuts = () => false;
    });

    await expect(t.lastro('table', 'alter', 'banco.mov', '--type', 'n=string')).rejects.toThrow(
      's3://store/desk',
    );
  });

  it('a pipeline merges a full list into a large table, and checks it against another', async () => {
    const definition = (changed: number): string => `
      import { createHash } from 'node:crypto';
      import { definePipeline } from 'lastro';

      const note = (n) => createHash('shake256', { outputLength: 1500 }).update(String(n)).digest('base64');
      const rows = Array.from({ length: 3600 }, (_, n) => ({ n, nota: n === ${changed} ? 'nova' : note(n) }));
      const read = async () => ({ body: Buffer.from(JSON.stringify(rows)), address: 'notas', next: null });

      export default definePipeline({
        name: 'notas',
        about: 'Notes',
        readers: { areas: ['CRD01'] },
        source: { kind: 'custom', name: 'notas', read },
        windows: { full: true, every: 'day' },
        silver: { columns: { n: { type: 'long' }, nota: { type: 'string' } }, key: ['n'] },
        checks: [
          { kind: 'sql', name: 'complete', onFail: 'stop', sql: 'SELECT n FROM banco.mov ANTI JOIN silver.notas USING (n)' },
        ],
      });`;

    for (const changed of [5, 3000]) {
      t.site.env['LASTRO_PIPELINES'] = dirname(
        await t.file(`pipelines-${changed}/notas.mjs`, definition(changed)),
      );
      await t.lastro('pipeline', 'run', 'notas', '--refill');

      expect(await t.values("silver.notas WHERE nota = 'nova'")).toEqual([changed]);
    }
  });

  it('erasure, compaction, holds, deletion and retention work', async () => {
    // An erasure searches every table, so its downloads are measured without the large tables of the other tests.
    const own = await openSmallCacheSite();
    onTestFinished(own.close);
    await own.lastro('extension', 'install', '--from', extension);

    await expectRewritesToWork(own);
  });
};
