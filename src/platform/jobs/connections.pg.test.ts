// @module-tag slow
import { expect, it, onTestFinished } from 'vitest';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import { startTcpProxy } from '../../../test/services/servers/tcp-proxy.ts';
import { silentLog } from '../log.ts';
import { isDatabaseUnavailable } from '../postgres/connection.ts';
import { openJobs } from './open-jobs.ts';

/** Opens the job system through a proxy that can be cut. */
const openProxied = async ({ isReadOnly = false } = {}) => {
  const opened = new AsyncDisposableStack();
  onTestFinished(() => opened.disposeAsync());

  const database = await testDatabase();
  opened.defer(database.drop);
  const options = { queues: [], works: false, log: silentLog() };
  const creator = await openJobs({ ...options, url: database.url });
  await creator.close();

  const proxy = await startTcpProxy(database.url);
  const jobs = await openJobs({ ...options, url: proxy.url, isReadOnly });
  opened.defer(jobs.close);
  // The proxy closes first, which ends any statement that still waits.
  opened.defer(proxy.close);

  return { database, proxy, jobs };
};

it("a statement of the job system fails if its connection's host is lost, and a later one connects again", async () => {
  // Unless it is read-only, pg-boss runs statements in the background, and one could take the lost connection.
  const { proxy, jobs } = await openProxied({ isReadOnly: true });
  await jobs.ping();

  proxy.lose();
  proxy.comeBack();

  await expect(jobs.ping()).rejects.toSatisfy(isDatabaseUnavailable);
  await expect.poll(() => jobs.ping().then(() => 'answered')).toBe('answered');
}, 90_000);

it('the job system keeps no connection to a read-only database, as to a replica after a failover', async () => {
  const { database, proxy, jobs } = await openProxied();
  const name = new URL(database.url).pathname.slice(1);
  const outcome = () => jobs.ping().then(() => 'answered', String);

  await database.pool.query(`ALTER DATABASE ${name} SET default_transaction_read_only = on`);
  proxy.reset();
  await expect.poll(outcome, { timeout: 20_000 }).toContain('the database does not accept writes');

  await database.pool.query(`ALTER DATABASE ${name} RESET default_transaction_read_only`);
  expect(await outcome()).toBe('answered');
});
