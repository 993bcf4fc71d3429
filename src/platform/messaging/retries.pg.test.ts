// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { type Jobs, RetryLaterError } from '../jobs/jobs.ts';
import { openJobs } from '../jobs/open-jobs.ts';
import { silentLog } from '../log.ts';
import { transaction } from '../postgres/pool.ts';
import { deliver } from './delivery.ts';
import { deliveryQueue, postMessage } from './outbox.ts';
import { settleStrandedDeliveries } from './stranded.ts';

let database: TestDatabase;
let jobs: Jobs;
const failures = new Map<string, Error>();

beforeAll(async () => {
  database = await testDatabase();
  jobs = await openJobs({ url: database.url, queues: [deliveryQueue], works: true, log: silentLog() });

  const send = async (_, { id }): Promise<void> => {
    if (failures.has(id)) throw failures.get(id);
  };
  const deps = {
    db: database.pool,
    log: silentLog(),
    clock: () => new Date(),
    sendWebhook: send,
    sendToQueue: send,
  };
  await jobs.work(deliveryQueue, 16, (job, context) => deliver(deps, job, context));
});
afterAll(async () => {
  await jobs.close();
  await database.drop();
});

const ofJob = "name = 'delivery' AND data ->> 'messageId' = $1";
const firstValue = async (sql: string, id: string) =>
  Object.values((await database.pool.query(sql, [id])).rows[0] ?? {})[0];
const statusOf = (id: string) => firstValue('SELECT status_entrega FROM entregas WHERE mensagem_id = $1', id);

/** Waits for a delivery's attempt number `attempt`, from 0, to fail. Returns the seconds until the next one. */
const delayAfter = async (id: string, attempt: number): Promise<number> => {
  const sql = `SELECT extract(epoch FROM start_after - started_on)::float8 FROM pgboss.job
    WHERE ${ofJob} AND state = 'retry' AND retry_count = ${attempt}`;
  await expect.poll(() => firstValue(sql, id)).toBeDefined();
  return firstValue(sql, id);
};

const postFailing = async (id: string, failure: Error): Promise<number> => {
  failures.set(id, failure);
  const message = { id, type: 'test', orderKey: `ord_${id}`, areaId: 'CRD01', body: '{}', at: new Date() };
  await transaction(database.pool, (tx) =>
    postMessage({ jobs }, tx, { ...message, callbackUrl: 'https://example.com/' }),
  );
  return delayAfter(id, 0);
};

const retryNow = (id: string, more = '') =>
  database.pool.query(`UPDATE pgboss.job SET start_after = now()${more} WHERE ${ofJob}`, [id]);

it("the next attempt waits for the receiver's Retry-After, up to an hour, and later ones back off again", async () => {
  expect(await postFailing('asked', new RetryLaterError('429', 900_000))).toBeGreaterThanOrEqual(900);

  failures.set('asked', new RetryLaterError('429', 86_400_000));
  await retryNow('asked');
  expect(Math.round((await delayAfter('asked', 1)) / 600)).toBe(6);

  failures.set('asked', new Error('500'));
  await retryNow('asked');
  expect(await delayAfter('asked', 2)).toBeLessThan(300);
  await retryNow('asked', " + interval '1 day'");
});

it('a pending delivery whose job died is dead, and one whose job is gone is sent', async () => {
  const settle = () => settleStrandedDeliveries({ db: database.pool, jobs });
  for (const id of ['died', 'gone']) await postFailing(id, new RetryLaterError('429', 900_000));
  expect(await settle()).toBe(0);

  // Release 0.4.0 gave its jobs fewer retries than the queue has now.
  await retryNow('died', ', retry_limit = 1');
  await expect.poll(async () => (await jobs.dead(10)).length).toBe(1);
  await database.pool.query(`DELETE FROM pgboss.job WHERE ${ofJob}`, ['gone']);
  failures.delete('gone');

  expect(await settle()).toBe(2);
  expect(await statusOf('died')).toBe('morta');
  await expect.poll(() => statusOf('gone')).toBe('entregue');
  expect(await settle()).toBe(0);
});
