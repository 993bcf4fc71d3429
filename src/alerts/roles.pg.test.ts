import { randomUUID } from 'node:crypto';
import { Registry } from 'prom-client';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { forgetPart, recordPart, type WorkerRole, watchRoles } from '../platform/jobs/roles.ts';
import { silentLog } from '../platform/log.ts';
import { reportRunning } from '../platform/metrics.ts';
import { collectedGauge } from '../platform/postgres/collected-gauge.ts';
import { configuredRules } from './alerts.ts';
import { noRoutes, readRoutes } from './routing/routes-file.ts';
import { alertOnce } from './single-pass.ts';
import { openWatch, type Watch, type WatchDeps } from './watch.ts';

const rules = await configuredRules({});
const env = { PAGER: 'https://pager.example/' };
const routes = readRoutes(
  '{ receivers: { ana: { name: Ana, addresses: [{ webhook: PAGER }] } }, routes: [{ tell: ana }] }',
  'routes.yml',
  env,
);

let database: TestDatabase;
let now = Date.parse('2026-12-18T12:00:00Z');
let pages: string[];
let brokenFiles: number;
let isCheckFailing: boolean;

beforeAll(async () => {
  database = await testDatabase();
});
beforeEach(async () => {
  pages = [];
  brokenFiles = 0;
  isCheckFailing = true;
  await database.pool.query(
    'TRUNCATE alerts, alert_messages, metric_readings, leases, installation_parts CASCADE',
  );
});
afterAll(() => database.drop());

/** A worker's process. One that takes orders also stands for the API. */
const worker = (role: WorkerRole | undefined, { hasFolder = true } = {}): WatchDeps => {
  const gauges = {
    db: database.pool,
    metrics: new Registry(),
    log: silentLog(),
    isPartial: async () => !hasFolder,
  };
  watchRoles({ db: gauges.db, metrics: gauges.metrics, log: gauges.log });
  if (role !== 'data') {
    reportRunning(gauges.metrics, 'worker');
    reportRunning(gauges.metrics, 'api');
  }
  if (role !== 'desk') {
    reportRunning(gauges.metrics, 'data');
    collectedGauge(gauges, { name: 'lastro_pipeline_files_broken', help: 'Files' }, async () => [
      { value: brokenFiles },
    ]);
    collectedGauge(
      gauges,
      { name: 'lastro_pipeline_check_failed', help: 'Checks', labelNames: ['severity'] },
      async () => (isCheckFailing && hasFolder ? [{ labels: { severity: 'critical' }, value: 1 }] : []),
    );
  }

  return {
    ...gauges,
    role,
    rules,
    routes,
    env,
    service: role === 'data' ? 'data-worker' : 'worker',
    instance: randomUUID(),
    publicUrl: 'https://desk.example',
    sendWebhook: async (_, { body }) => {
      for (const { status, labels } of JSON.parse(body).alerts) pages.push(`${labels.alertname} ${status}`);
    },
    sendAlert: expect.unreachable,
    clock: () => new Date(now),
    jobs: { enqueue: async () => {} },
    allowed: new Set(),
  };
};

/** Lets processes run for three minutes, and returns the new pages. */
const run = async (...watches: Watch[]): Promise<string[]> => {
  for (let step = 0; step < 10; step++) {
    now += 18_000;
    for (const watch of watches) await watch.tick();
  }
  return pages.splice(0).sort();
};

describe('a permanent data worker', () => {
  it('misses the desk only if there has been one', async () => {
    const data = openWatch(worker('data'));
    expect(await run(data)).toEqual(['CheckFailed firing']);

    await recordPart(database.pool, 'desk');
    expect(await run(data)).toEqual(['ApiGone firing', 'WorkerGone firing']);

    await forgetPart(database.pool, 'desk');
    expect(await run(data)).toEqual(['ApiGone resolved', 'WorkerGone resolved']);
  });

  it('leaves paging to the desk, and resolves nothing by dying', async () => {
    await recordPart(database.pool, 'desk');
    await recordPart(database.pool, 'data');
    const desk = openWatch(worker('desk'));

    expect(await run(openWatch({ ...worker('data'), routes: noRoutes }), desk)).toEqual([
      'CheckFailed firing',
    ]);
    expect(await run(desk)).toEqual(['DataWorkerGone firing']);

    isCheckFailing = false;
    expect(await run(openWatch(worker(undefined)), desk)).toEqual([
      'CheckFailed resolved',
      'DataWorkerGone resolved',
    ]);
  });
});

it("a worker without the folder does not resolve a pipeline's alert", async () => {
  const without = openWatch(worker(undefined, { hasFolder: false }));

  expect(await run(without, openWatch(worker(undefined)))).toEqual(['CheckFailed firing']);
  expect(await run(without)).toEqual([]);
});

describe('a single pass', () => {
  it('sends each alert and its resolution once, without waiting', async () => {
    brokenFiles = 1;
    await alertOnce(worker('data'));
    await alertOnce(worker('data'));
    expect(pages.splice(0).sort()).toEqual(['CheckFailed firing', 'PipelineFileBroken firing']);

    await alertOnce(worker('data', { hasFolder: false }));
    expect(pages).toEqual([]);

    isCheckFailing = false;
    await alertOnce(worker('data'));
    await alertOnce(worker('data'));
    expect(pages).toEqual(['CheckFailed resolved']);
  });

  it('names a failed delivery, which the next pass repeats', async () => {
    const { incomplete } = await alertOnce({
      ...worker('data'),
      sendWebhook: () => Promise.reject(new Error('503')),
    });
    expect(incomplete).toEqual([expect.stringContaining('was not delivered: 503')]);

    await alertOnce(worker('data'));
    expect(pages).toEqual(['CheckFailed firing']);
  });

  it('lets a running desk send its alerts, and is not missed', async () => {
    await recordPart(database.pool, 'desk');
    const desk = openWatch(worker('desk'));
    await desk.tick();

    await alertOnce({ ...worker('data'), routes: noRoutes });
    expect(await run(desk)).toEqual(['CheckFailed firing']);

    isCheckFailing = false;
    await alertOnce({ ...worker('data'), routes: noRoutes });
    expect(await run(desk)).toEqual(['CheckFailed resolved']);
  });
});
