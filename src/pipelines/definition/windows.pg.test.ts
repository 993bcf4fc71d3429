// @module-tag slow
// @module-tag extended

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  jsonResponse,
  type PipelineFixture,
  pipelineFixture,
  rawResponse,
  type TestApi,
} from '../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { runLease } from '../../platform/jobs/run-lease.ts';
import { acquireLease, LeaseHeldError } from '../../platform/ledger/leases.ts';
import * as ledger from '../../platform/ledger/ledger.ts';
import { findHoles, listIntervals } from '../../platform/ledger/queries.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { definePipeline } from '../define.ts';
import { duePipelines } from '../due-runs.ts';
import { backfillWindows } from '../due-windows.ts';
import { planPipeline } from '../plan.ts';
import { rollbackPipeline } from '../rollback.ts';
import { lastTime } from './cron.ts';
import type { Cadence, Pipeline } from './declaration.ts';

let database: TestDatabase;
let fixture: PipelineFixture;
let down = false;
const calls: string[] = [];

/** A test API that returns one row every six hours, whose value is the day of the month. */
const api: TestApi = ({ url }) => {
  calls.push(url);
  if (down) return rawResponse('down', 500, 'text/plain');
  const { searchParams } = new URL(url);
  const [from, to] = [Date.parse(searchParams.get('from') ?? ''), Date.parse(searchParams.get('to') ?? '')];
  const rows: { hora: string; valor: number }[] = [];
  for (let at = from; at < to; at += 3_600_000 * 6)
    rows.push({ hora: new Date(at).toISOString(), valor: new Date(at).getUTCDate() });
  return jsonResponse(rows);
};

beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool, { api });
});

afterAll(async () => {
  await fixture.close();
  await database.drop();
});

const make = (name: string, windows: readonly Cadence[] = [daily]): Pipeline =>
  definePipeline({
    name,
    about: 'windows',
    source: {
      kind: 'http',
      base: { env: 'X', default: 'http://127.0.0.1:9' },
      path: '/rows?from={from}&to={to}',
      retry: { tries: 1 },
    },
    windows,
    costPerCall: 0.5,
    silver: { columns: { hora: { type: 'timestamptz' }, valor: { type: 'int' } }, key: ['hora'] },
  });

const daily: Cadence = { every: 'day', from: '2024-01-01', catchUpSpan: 2 };

/** Adds a gold table with the sum for each day. */
const withGold = (pipeline: Pipeline, incremental = true): Pipeline =>
  definePipeline({
    ...pipeline,
    gold: [
      {
        name: `${pipeline.name}_dia`,
        sql: `SELECT CAST(hora AS DATE) AS dia, CAST(sum(valor) AS BIGINT) AS soma FROM silver.${pipeline.name} GROUP BY CAST(hora AS DATE)`,
        key: ['dia'],
        incremental: incremental ? { column: 'dia', of: 'CAST(hora AS DATE)' } : undefined,
      },
    ],
  });

const shown = async (pipeline: Pipeline): Promise<string[]> =>
  (await listIntervals(database.pool, { pipeline: pipeline.name })).map(
    ({ source, from, to, state }) =>
      `${source} ${from.toISOString().slice(5, 13)}–${to.toISOString().slice(5, 13)} ${state}`,
  );

describe('windows', () => {
  it('after downtime, fetches several missed days per request, and makes as many requests as the pipeline plan predicted', async () => {
    const pipeline = withGold(make('catchup'));
    fixture.setClock('2024-01-02T02:00:00Z');
    await fixture.run(pipeline);
    fixture.setClock('2024-01-07T02:00:00Z');
    const plan = await planPipeline({ ...fixture.deps, pipelines: [pipeline] }, pipeline);
    expect(plan).toMatchObject({ calls: 3, cost: 1.5 });
    calls.length = 0;
    await fixture.run(pipeline);
    expect(calls).toHaveLength(3);
    expect(await shown(pipeline)).toEqual([
      'daily 01-01T00–01-02T00 done',
      'daily 01-02T00–01-04T00 done',
      'daily 01-04T00–01-06T00 done',
      'daily 01-06T00–01-07T00 done',
    ]);
    expect(await fixture.rows('gold.catchup_dia', 'count(*) AS n')).toEqual([{ n: '6' }]);
  });

  it('leaves a deliberately skipped window unloaded until a run with --refill, but automatically loads a period that was never scheduled', async () => {
    const pipeline = make('holes');
    fixture.setClock('2024-01-03T02:00:00Z');
    const [hole] = (
      await transaction(database.pool, (tx) =>
        ledger.plan(tx, {
          pipeline: 'holes',
          source: 'daily',
          windows: [{ from: new Date('2024-01-01'), to: new Date('2024-01-02') }],
        }),
      )
    ).intervals;
    await transaction(database.pool, (tx) => ledger.skip(tx, { id: hole?.id ?? '', reason: 'on purpose' }));
    await fixture.run(pipeline);
    expect(await findHoles(database.pool, { pipeline: 'holes' })).toMatchObject([
      { interval: { error: 'on purpose' } },
    ]);
    expect(await fixture.rows('silver.holes', 'count(*) AS n')).toEqual([{ n: '4' }]);
    await fixture.run(pipeline, { refill: true });
    expect(await findHoles(database.pool, { pipeline: 'holes' })).toEqual([]);
    expect(await fixture.rows('silver.holes', 'count(*) AS n')).toEqual([{ n: '8' }]);

    // If a window's row is lost from the `intervals` table, the next run detects the gap and loads it.
    await database.pool.query(`DELETE FROM interval_history WHERE interval_id = $1`, [hole?.id]);
    await database.pool.query(`DELETE FROM intervals WHERE id = $1`, [hole?.id]);
    fixture.setClock('2024-01-03T03:00:00Z');
    expect((await fixture.run(pipeline)).windows).toMatchObject([{ state: 'skipped' }]);
    expect(await shown(pipeline)).toEqual(['daily 01-01T00–01-02T00 done', 'daily 01-02T00–01-03T00 done']);
  });

  it('produces the same rows from overlapping hourly and daily windows in either order', async () => {
    const both: Cadence[] = [daily, { every: 'hour', from: '2024-01-02', catchUpSpan: 12 }];
    const [one, other] = [withGold(make('both_a', both)), withGold(make('both_b', both))];
    fixture.setClock('2024-01-03T00:30:00Z');
    await fixture.run(one, { cadence: 'hourly' });
    await fixture.run(one, { cadence: 'daily' });
    await fixture.run(other, { cadence: 'daily' });
    await fixture.run(other, { cadence: 'hourly' });
    const columns = 'hora, valor, hash_linha';
    expect(await fixture.rows('silver.both_a', columns)).toHaveLength(8);
    expect(await fixture.rows('silver.both_a', columns)).toEqual(
      await fixture.rows('silver.both_b', columns),
    );
    expect(await fixture.rows('gold.both_a_dia')).toEqual(await fixture.rows('gold.both_b_dia'));
  });

  it('leaves silver and the window states unchanged after a failed backfill, and merges a successful backfill', async () => {
    const pipeline = make('again');
    fixture.setClock('2024-01-04T02:00:00Z');
    await fixture.run(pipeline);
    const before = await fixture.rows('silver.again');
    const range = { cadence: 'daily' as const, from: new Date('2024-01-01'), to: new Date('2024-01-03') };
    const windows = await backfillWindows(database.pool, pipeline, range);
    expect(windows).toMatchObject([{ reason: 'again' }]);
    down = true;
    expect((await fixture.run(pipeline, { windows })).windows).toMatchObject([{ state: 'failed' }]);
    down = false;
    expect(await fixture.rows('silver.again')).toEqual(before);
    expect((await shown(pipeline)).every((text) => text.endsWith('done'))).toBe(true);
    fixture.setClock('2024-01-04T03:00:00Z');
    expect((await fixture.run(pipeline, { windows })).windows).toMatchObject([{ state: 'skipped' }]);
    expect(await fixture.rows('silver.again')).toEqual(before);
  });

  it('after downtime, one full snapshot covers all the missed days and leaves no hole in the ledger', async () => {
    const pipeline = definePipeline({
      ...make('whole'),
      source: {
        kind: 'http',
        base: { env: 'X', default: 'http://127.0.0.1:9' },
        path: '/rows?from=2024-01-01&to=2024-01-02',
      },
      windows: { full: true, every: 'day' },
    });
    fixture.setClock('2024-01-02T02:00:00Z');
    await fixture.run(pipeline);
    fixture.setClock('2024-01-06T02:00:00Z');
    await fixture.run(pipeline);
    expect(await shown(pipeline)).toEqual(['full 01-02T00–01-03T00 done', 'full 01-03T00–01-07T00 done']);
    expect(await findHoles(database.pool, { pipeline: 'whole' })).toEqual([]);
    expect((await fixture.run(pipeline)).windows).toEqual([]);
  });

  it('two pipelines that feed the same gold table can run concurrently, and the table ends up with the data of both', async () => {
    const shared = definePipeline({
      ...make('lado_a'),
      gold: [
        {
          name: 'lado_total',
          sql: 'SELECT a.valor, CAST(count(*) AS BIGINT) AS n FROM silver.lado_a a JOIN silver.lado_b b ON a.hora = b.hora GROUP BY a.valor',
          key: ['valor'],
        },
      ],
    });
    const other = make('lado_b');
    const pipelines = [shared, other];
    for (const at of ['2024-01-02T02:00:00Z', '2024-01-03T02:00:00Z']) {
      fixture.setClock(at);
      await Promise.all(pipelines.map((pipeline) => fixture.run(pipeline, {}, { pipelines })));
    }
    expect(await fixture.rows('gold.lado_total')).toEqual([
      { valor: 1, n: '4' },
      { valor: 2, n: '4' },
    ]);
  });

  it('abandons a window (state hole) once killed runs have used up its attempts, and still loads later windows', async () => {
    const pipeline = make('morta');
    const windows = [{ from: new Date('2024-01-01'), to: new Date('2024-01-02') }];
    await transaction(database.pool, (tx) =>
      ledger.plan(tx, { pipeline: 'morta', source: 'daily', windows }),
    );
    await database.pool.query(
      `UPDATE intervals SET state = 'running', attempts = max_attempts, run_id = 'run_1', lease_name = 'pipeline/morta', fence = 0
       WHERE pipeline = 'morta'`,
    );
    fixture.setClock('2024-01-03T02:00:00Z');
    expect((await fixture.run(pipeline)).windows).toMatchObject([{ state: 'done' }]);
    expect(await shown(pipeline)).toEqual(['daily 01-01T00–01-02T00 hole', 'daily 01-02T00–01-03T00 done']);
  });

  it('keeps refreshing an unpartitioned gold table after it becomes incremental', async () => {
    for (const [day, incremental] of [false, true, true].entries()) {
      fixture.setClock(`2024-01-0${day + 2}T02:00:00Z`);
      expect((await fixture.run(withGold(make('partes'), incremental))).gold).toMatchObject([
        { state: 'done' },
      ]);
    }
    expect(await fixture.rows('gold.partes_dia', 'count(*) AS n')).toEqual([{ n: '3' }]);
  });

  it('allows only one run of a pipeline at a time', async () => {
    const pipeline = make('held');
    await acquireLease(database.pool, {
      name: runLease('pipeline', 'held'),
      holder: 'another',
      ttlMs: 60_000,
    });
    await expect(fixture.run(pipeline)).rejects.toThrow(LeaseHeldError);
  });

  it('accepts silver.sql that keeps _registro with *, and names that column if the query drops it', async () => {
    const pipeline = make('star');
    const withSql = (sql: string) => definePipeline({ ...pipeline, silver: { ...pipeline.silver, sql } });
    fixture.setClock('2024-01-03T02:00:00Z');

    await fixture.run(withSql('SELECT * REPLACE (valor * 10 AS valor) FROM registros'));
    expect(await fixture.rows('silver.star', 'max(valor) AS v')).toEqual([{ v: 20 }]);

    await expect(fixture.run(withSql('SELECT hora, valor * 10 AS valor FROM registros'))).rejects.toThrow(
      'silver.sql: the query must select the column _registro',
    );
  });

  it('rebuilds silver without calling the API when the model changes', async () => {
    const pipeline = withGold(make('model'));
    fixture.setClock('2024-01-03T02:00:00Z');
    await fixture.run(pipeline);
    calls.length = 0;
    const changed = definePipeline({
      ...pipeline,
      silver: { ...pipeline.silver, sql: 'SELECT _registro, hora, valor * 10 AS valor FROM registros' },
    });
    const plan = await planPipeline({ ...fixture.deps, pipelines: [changed] }, changed);
    expect(plan).toMatchObject({
      windows: [],
      rebuild: [{ cadence: 'daily' }],
      changes: [
        { table: 'silver.model', difference: { added: 0, changed: 8, removed: 0 } },
        { table: 'gold.model_dia', difference: { changed: 2 } },
      ],
    });
    expect(await fixture.rows('silver.model', 'max(valor) AS v')).toEqual([{ v: 2 }]);
    expect((await fixture.run(changed)).windows).toMatchObject([{ cadence: 'silver', state: 'done' }]);
    expect(calls).toEqual([]);
    expect(await fixture.rows('silver.model', 'max(valor) AS v')).toEqual([{ v: 20 }]);
    expect((await fixture.run(changed)).windows).toEqual([]);
  });
});

describe('schedules', () => {
  it('the scheduler queues a pipeline once, not on every poll, for each scheduled time at which it has windows to load', async () => {
    let now = new Date();
    const findDue = duePipelines({ db: database.pool, clock: () => now, folder: undefined });
    const lookAt = (at: string): Promise<unknown[]> => {
      now = new Date(at);
      return Array.fromAsync(findDue());
    };
    const sgs = { input: { pipeline: 'bcb_sgs', cadence: 'daily' } };
    expect(await lookAt('2024-06-01T17:31:00Z')).toContainEqual(sgs);
    expect(await lookAt('2024-06-01T17:32:00Z')).toEqual([]);
    expect(await lookAt('2024-06-02T17:31:00Z')).toContainEqual(sgs);
  });

  it('evaluates cron expressions in the given time zone', () => {
    const at = (cron: string, now: string): string =>
      lastTime(cron, 'America/Sao_Paulo', new Date(now)).toISOString();
    expect(at('0 2 * * *', '2024-01-03T04:59:59Z')).toBe('2024-01-02T05:00:00.000Z');
    expect(at('0 2 * * *', '2024-01-03T05:00:00Z')).toBe('2024-01-03T05:00:00.000Z');
    // On a Sunday, the last scheduled time is Friday's.
    expect(at('30 6 * * 1-5', '2024-01-07T12:00:00Z')).toBe('2024-01-05T09:30:00.000Z');
  });
});

it('aligns daily windows with the days of the time zone', async () => {
  const pipeline = definePipeline({ ...make('fuso'), zone: 'America/Sao_Paulo' });
  calls.length = 0;
  // It is 23:00 on January 2 in São Paulo, so that day is not due yet.
  fixture.setClock('2024-01-03T02:00:00Z');
  await fixture.run(pipeline);
  fixture.setClock('2024-01-03T05:00:00Z');
  await fixture.run(pipeline);
  expect(calls.map((url) => url.split('?')[1]?.replaceAll('%3A', ':'))).toEqual([
    'from=2024-01-01T03:00:00Z&to=2024-01-02T03:00:00Z',
    'from=2024-01-02T03:00:00Z&to=2024-01-03T03:00:00Z',
  ]);
});

it('after a full list gets a time zone, loads only the part of that day which is not covered', async () => {
  const list = definePipeline({
    name: 'zoned_later',
    about: 'a list',
    source: {
      kind: 'custom',
      name: 'list',
      read: async () => ({ body: Buffer.from('[{"id":1}]'), address: 'test', next: null }),
    },
    windows: { full: true, every: 'day' },
    silver: { columns: { id: { type: 'int' } }, key: ['id'] },
  });
  const zoned = { ...list, zone: 'America/Sao_Paulo' };
  fixture.setClock('2024-01-10T20:00:00Z');
  await fixture.run(list);

  expect((await fixture.run(zoned)).windows).toMatchObject([
    { cadence: 'silver', state: 'done' },
    { state: 'done', from: new Date('2024-01-11T00:00:00Z'), to: new Date('2024-01-11T03:00:00Z') },
  ]);
  expect((await fixture.run(zoned)).windows).toEqual([]);
  expect(await fixture.rows('silver.zoned_later', 'id')).toEqual([{ id: 1 }]);
});

it('a pipeline rollback finds the windows of the undone run among thousands of earlier windows', async () => {
  const pipeline = make('antiga');
  fixture.setClock('2024-01-02T02:00:00Z');
  const [window] = (await fixture.run(pipeline)).windows;
  // Insert more completed windows than one page of query results can hold.
  await database.pool.query(
    `INSERT INTO intervals (pipeline, source, window_from, window_to, state, max_attempts, finished_at)
     SELECT 'antiga', 'daily', at, at + interval '1 minute', 'done', 5, now()
     FROM generate_series('2020-01-01Z'::timestamptz, '2020-01-03Z', '1 minute') AS at`,
  );
  const undone = { run: window?.runId ?? '', before: true, signal: new AbortController().signal };
  expect(await rollbackPipeline({ ...fixture.deps, pipelines: [pipeline] }, pipeline, undone)).toMatchObject({
    windows: [{ from: '2024-01-01T00:00:00.000Z' }],
  });
});
