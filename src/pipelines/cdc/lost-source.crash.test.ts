import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type LogicalPostgres,
  startLogicalPostgres,
} from '../../../test/services/servers/logical-postgres.ts';
import { startTcpProxy, type TcpProxy } from '../../../test/services/servers/tcp-proxy.ts';
import { withPostgres } from '../../platform/databases/postgres/connection.ts';
import { pgLogicalSource } from './pg-logical.ts';

// If the source's host silently disappears, a waiting run must fail, so that other runs can proceed.

let source: LogicalPostgres;
let proxy: TcpProxy;
beforeAll(async () => {
  source = await startLogicalPostgres();
  proxy = await startTcpProxy(source.url);
  await source.run('CREATE TABLE t (id bigint PRIMARY KEY); CREATE PUBLICATION p FOR TABLE t');
}, 120_000);
afterAll(async () => {
  await proxy.close();
  await source.close();
});

it('fails a pending statement when the source host disappears', async () => {
  const answer = withPostgres(proxy.url, async (db) => {
    setTimeout(proxy.lose, 200);
    return db.query('SELECT pg_sleep(1)');
  });
  await expect(answer).rejects.toThrow('the database stopped responding');
  proxy.comeBack();
}, 60_000);

const countStreams = () =>
  withPostgres(source.url, async (db) => {
    const { rowCount } = await db.query("SELECT FROM pg_stat_replication WHERE state = 'streaming'");
    return rowCount;
  });

it('fails a WAL read when the source host disappears', async () => {
  const { read } = pgLogicalSource({ urlFrom: 'SOURCE_URL', table: 't', publication: 'p' });
  const signal = AbortSignal.timeout(60_000);
  const request = { from: new Date(), to: new Date(), slice: {}, watermark: null, signal };
  const ask = (next: string | null) => read({ ...request, next, env: { SOURCE_URL: proxy.url } });
  const { next } = await ask(null);
  await expect.poll(countStreams).toBe(0);

  // The WAL never reaches this position, so the stream keeps waiting.
  const endless = ask(JSON.stringify({ ...JSON.parse(next ?? ''), upTo: 'F/0' }));
  await expect.poll(countStreams).toBe(1);
  proxy.lose();

  await expect(endless).rejects.toThrow('the database stopped responding');
}, 60_000);
