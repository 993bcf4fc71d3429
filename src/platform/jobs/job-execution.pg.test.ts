// @module-tag slow
import { once } from 'node:events';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { openLog } from '../log.ts';
import { transaction } from '../postgres/pool.ts';
import type { Queue } from './jobs.ts';
import { openJobs } from './open-jobs.ts';

const queue: Queue<{ name: string; orderKey?: string }> = {
  name: 'single_attempt',
  role: 'any',
  retryLimit: 0,
  retryDelaySeconds: 60,
  retryDelayMaxSeconds: 60,
  expireInSeconds: 60,
};

let database: TestDatabase;
beforeAll(async () => {
  database = await testDatabase();
});
afterAll(() => database.drop());

it("logs a failed job's order and cause, and dead-letters no job that a shutdown interrupts", async () => {
  const lines: object[] = [];
  const destination = { write: (line: string) => lines.push(JSON.parse(line)) };
  const log = openLog({ level: 'info', service: 'test', destination });
  const jobs = await openJobs({ url: database.url, queues: [queue], works: true, log });
  const stopping = new AbortController();
  const started: string[] = [];
  const add = async (data: { name: string; orderKey?: string }): Promise<void> => {
    await transaction(database.pool, (tx) => jobs.enqueue(tx, queue, data));
    await expect.poll(() => started).toContain(data.name);
  };
  await jobs.work(queue, 4, async ({ name }, { signal, setOrder }) => {
    started.push(name);
    if (name === 'webhook') setOrder('ord_2');
    if (name === 'maintenance') await once(stopping.signal, 'abort');
    if (name === 'endless') await once(signal, 'abort');
    throw new Error('status 502');
  });

  await add({ name: 'notification', orderKey: 'ord_1' });
  await add({ name: 'webhook' });
  await expect
    .poll(() => lines)
    .toMatchObject(['ord_1', 'ord_2'].map((orderKey) => ({ orderKey, err: { message: 'status 502' } })));

  await add({ name: 'maintenance' });
  await add({ name: 'endless' });
  jobs.beginShutdown();
  stopping.abort();
  await jobs.close(1_000);

  const { rows } = await database.pool.query(
    `SELECT data->>'name' AS name, state FROM pgboss.job WHERE name = $1 ORDER BY created_on`,
    [queue.name],
  );
  expect(rows).toEqual([
    { name: 'notification', state: 'failed' },
    { name: 'webhook', state: 'failed' },
    { name: 'maintenance', state: 'retry' },
    { name: 'endless', state: 'retry' },
  ]);
});

it('stores the cause of each failed job of a batch, although one has a NUL in its message', async () => {
  const failing = { ...queue, name: 'failing_batch' };
  const log = openLog({ level: 'fatal', service: 'test' });
  const jobs = await openJobs({ url: database.url, queues: [failing], works: true, log });
  onTestFinished(() => jobs.close());

  await transaction(database.pool, (tx) =>
    jobs.enqueueAll(tx, failing, [{ name: 'binary' }, { name: 'plain' }]),
  );
  await jobs.work(failing, 2, async ({ name }) => {
    throw new Error(name === 'binary' ? 'unexpected \0 byte' : 'status 502');
  });

  const causes = async () => {
    const sql = `SELECT output ->> 'message' AS cause FROM pgboss.job WHERE name = $1 AND state = 'failed' ORDER BY data`;
    return (await database.pool.query(sql, [failing.name])).rows.map(({ cause }) => cause);
  };
  await expect.poll(causes).toHaveLength(2);
  expect(await causes()).toEqual([expect.stringMatching(/^unexpected .* byte$/), 'status 502']);
});
