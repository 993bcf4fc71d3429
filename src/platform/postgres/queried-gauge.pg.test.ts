// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { silentLog } from '../log.ts';
import { openMetrics } from '../metrics.ts';
import { queriedGauge } from './queried-gauge.ts';

let database: TestDatabase;
beforeAll(async () => {
  database = await testDatabase();
});
afterAll(() => database.drop());

it('a gauge backed by a SQL query keeps its last value while the query hangs or fails, and has no value while the query returns no rows', async () => {
  const { pool: db } = database;
  const metrics = openMetrics('test');
  const metric = { name: 'faults', help: 'Faults that were found.' };
  queriedGauge({ db, metrics, log: silentLog() }, metric, 'SELECT value FROM faults');
  const shown = async () =>
    (await metrics.getSingleMetric('faults')?.get())?.values.map(({ value }) => value);
  expect(await shown()).toEqual([]);
  await db.query('CREATE TABLE faults (value int)');
  expect(await shown()).toEqual([]);
  await db.query('INSERT INTO faults VALUES (3)');
  expect(await shown()).toEqual([3]);
  const client = await db.connect();
  await client.query('BEGIN; LOCK TABLE faults');
  expect(await shown()).toEqual([3]);
  await client.query('ROLLBACK');
  client.release();
  await db.query('DROP TABLE faults');
  expect(await shown()).toEqual([3]);
});
