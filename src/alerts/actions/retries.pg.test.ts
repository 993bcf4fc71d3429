// @module-tag slow

import { Registry } from 'prom-client';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { z } from 'zod';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import type { RunLastro } from '../../platform/jobs/child-process.ts';
import type { Jobs } from '../../platform/jobs/jobs.ts';
import { openJobs } from '../../platform/jobs/open-jobs.ts';
import { enqueueRun, type RunKind, retryOf, runQueue } from '../../platform/jobs/run-kinds.ts';
import { watchRuns } from '../../platform/jobs/run-metrics.ts';
import { listRuns, type RunOrigin, runUnderLease } from '../../platform/jobs/runs.ts';
import { workOnRuns } from '../../platform/jobs/work.ts';
import { silentLog } from '../../platform/log.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { findingOf } from '../findings.ts';
import { type Actions, openActions } from './actions.ts';

const copy: RunKind<{ table: string }> = {
  name: 'copy',
  role: 'any',
  input: z.strictObject({ table: z.string() }),
  subject: ({ table }) => table,
  command: ({ table }) => [table],
  failure: (table) => `Copy of ${table} failed`,
  docs: 'docs/copy.md',
  overwrites: ({ table }) => table === 'replaced',
  retry: { retryLimit: 1 },
};
const script: RunOrigin = { trigger: 'terminal', startedBy: 'ana' };
const schedule: RunOrigin = { trigger: 'schedule', startedBy: 'lastro' };

let database: TestDatabase;
let jobs: Jobs;
let actions: Actions;

const run = (table: string, origin: RunOrigin | undefined, outcome: 'done' | 'failed'): Promise<void> =>
  runUnderLease(
    { pool: database.pool, clock: () => new Date() },
    { kind: copy.name, subject: table, source: 'a.csv', input: { table }, origin },
    async () => {
      if (outcome === 'failed') throw new Error('refused');
    },
  ).catch(() => {});

/** What the command does instead of a failed run, by table. */
const commands = new Map<string, RunLastro>();

const failingCommand: RunLastro = async ([table = ''], options) => {
  const { origin } = options;
  const command = commands.get(table);
  if (command) return command([table], options);

  await run(table, origin, 'failed');
  return { code: 1, stdout: '', stderr: 'lastro: refused' };
};

/** Holds new jobs back until `work`, as if no worker were running. */
const enqueue: Jobs['enqueue'] = (tx, queue, data) => jobs.enqueue(tx, queue, data, { afterSeconds: 600 });

/** Gives each queued job one attempt. */
const work = async (): Promise<void> => {
  await database.pool.query(
    `UPDATE pgboss.job SET start_after = now() WHERE name = 'copy' AND state < 'active'`,
  );
  await expect.poll(jobs.overview).toMatchObject([{ waiting: 0, active: 0 }]);
};

const history = async (subject: string): Promise<string[]> =>
  (await listRuns(database.pool, { subject })).map(({ trigger, state }) => `${trigger} ${state}`).reverse();

const queue = (table: string, retry = {}): Promise<void> =>
  transaction(database.pool, (tx) => enqueueRun({ enqueue }, tx, copy, { table }, retry));

const requestRetry = async (subject: string): Promise<void> => {
  const [latest = expect.unreachable()] = await listRuns(database.pool, { subject });
  await retryOf(copy)({ pool: database.pool, jobs: { enqueue } }, latest, 'ana');
};

beforeAll(async () => {
  database = await testDatabase();
  jobs = await openJobs({ url: database.url, queues: [runQueue(copy)], works: true, log: silentLog() });
  actions = openActions({ db: database.pool, jobs: { ...jobs, enqueue }, retries: { copy: retryOf(copy) } });
  await workOnRuns({ jobs, db: database.pool, log: silentLog(), runLastro: failingCommand }, copy, 4);
});
afterAll(async () => {
  await jobs.close();
  await database.drop();
});

it('never repeats a refused command, even if an earlier release queued its retry', async () => {
  await run('refused', script, 'failed');

  expect(await actions.retry.run('copy refused')).toContain('not retried');
  await queue('refused', { retriedBy: 'lastro' });
  await work();

  expect(await history('refused')).toEqual(['terminal failed']);
});

it('gives a requested retry one attempt, and drops it if it would overwrite a newer run', async () => {
  for (const table of ['appended', 'replaced']) {
    await run(table, script, 'failed');
    await requestRetry(table);
    await run(table, script, 'done');
  }
  await work();

  expect(await history('appended')).toEqual(['terminal failed', 'terminal done', 'retry failed']);
  expect(await history('replaced')).toEqual(['terminal failed', 'terminal done']);
  expect(await actions.retry.run('copy appended')).toContain('not retried');
  expect(await jobs.overview()).toMatchObject([{ deferred: 0, dead: 0 }]);
});

it('retries and redrives a scheduled job only until its subject has a newer run', async () => {
  for (const table of ['early', 'late', 'never']) await queue(table);
  await work();
  await run('early', script, 'done');
  await work();
  await run('late', script, 'done');

  expect(await actions.redrive.run('copy')).toBe('1 dead job of copy was requeued');
  await expect.poll(() => history('never')).toEqual(Array(3).fill('schedule failed'));
  expect(await history('early')).toEqual(['schedule failed', 'terminal done']);
  expect(await history('late')).toEqual(['schedule failed', 'schedule failed', 'terminal done']);
});

it('lets an alert retry a scheduled run, unless a newer run comes first', async () => {
  for (const table of ['nightly', 'repaired']) {
    await run(table, schedule, 'failed');
    await actions.retry.run(`copy ${table}`);
  }
  await run('repaired', script, 'done');
  await work();

  expect(await history('nightly')).toEqual(['schedule failed', 'retry failed']);
  expect(await history('repaired')).toEqual(['schedule failed', 'terminal done']);
});

it("reports a script's failure, while a failure at a terminal neither raises nor clears an alert", async () => {
  await run('typed', script, 'done');
  await run('scripted', script, 'failed');
  for (const table of ['typed', 'scripted']) await run(table, { ...script, isInteractive: true }, 'failed');

  const metrics = new Registry();
  watchRuns({ db: database.pool, metrics, log: silentLog() });
  const text = await metrics.getSingleMetricAsString('lastro_run_failed');

  expect(text).toContain('subject="typed"} 0');
  expect(text).toContain('subject="scripted"} 1');
});

it('records a failure before the run, tells its cause, and ends it with a success that had no work', async () => {
  const stderr = 'a notice\nlastro: a.ts is not valid:\n  found "Ana Lima"\n    at load (a.ts:1:1)\n';
  commands.set('unborn', async () => ({ code: 1, stdout: '', stderr }));
  await queue('unborn');
  await work();

  const [failed] = await listRuns(database.pool, { subject: 'unborn' });
  expect(failed).toMatchObject({ state: 'failed', error: 'a.ts is not valid: found "Ana Lima"' });
  expect(
    await findingOf(database.pool, { name: 'RunFailed', labels: { kind: 'copy', subject: 'unborn' } }),
  ).toBe(`Causa: a.ts is not valid: found …\nDetalhes: lastro runs show ${failed?.runId}`);

  commands.set('unborn', async () => ({ code: 0, stdout: '', stderr: '' }));
  await work();
  await queue('unborn');
  await work();
  expect(await history('unborn')).toEqual(['schedule failed', 'schedule done']);
});

it('fails the run of a killed command at once', async () => {
  commands.set('killed', async (_, { origin }) => {
    await run('killed', origin, 'done');
    await database.pool.query(
      `UPDATE runs SET state = 'running', finished_at = NULL WHERE subject = 'killed'`,
    );
    return { code: 1, stdout: '', stderr: '' };
  });
  await queue('killed');
  await work();

  expect(await history('killed')).toEqual(['schedule failed']);
});

it('failed reports raise one alert for their kind, which retries them all and ends at its next success', async () => {
  const report = (id: string, source: string, outcome: 'done' | 'failed'): Promise<void> =>
    runUnderLease(
      { pool: database.pool, clock: () => new Date() },
      { kind: 'report', subject: id, source, input: {}, origin: { trigger: 'api', startedBy: 'portal' } },
      async () => {
        if (outcome === 'failed') throw new Error('DynamoDB is away');
      },
    ).catch(() => {});
  const metrics = new Registry();
  watchRuns({ db: database.pool, metrics, log: silentLog() });
  const firing = async (metric: string): Promise<string[]> => {
    const series = (await metrics.getSingleMetric(metric)?.get())?.values ?? [];
    return series
      .filter(({ labels, value }) => labels['kind'] === 'report' && value > 0)
      .map(({ labels, value }) => [...Object.values(labels), value].join(' '))
      .sort();
  };

  await report('rpt_1', 'client-orders as csv', 'failed');
  await report('rpt_2', 'client-orders as pdf', 'failed');
  await report('rpt_3', 'area-orders as csv', 'failed');
  expect(await firing('lastro_run_failed')).toEqual(['report rpt_1 1', 'report rpt_2 1', 'report rpt_3 1']);
  expect(await firing('lastro_reports_failed')).toEqual([
    'report rpt_1 client-orders 2',
    'report rpt_3 area-orders 1',
  ]);

  const labels = { kind: 'report', subject: 'rpt_1' };
  expect(await findingOf(database.pool, { name: 'RunFailed', labels })).toMatch(
    /is away.*Pedidos que falharam: 2/s,
  );

  const retried: string[] = [];
  const retries = {
    report: async (_: unknown, { subject }: { subject: string }) => void retried.push(subject),
  };
  await openActions({ db: database.pool, jobs, retries }).retry.run('report rpt_1');
  expect(retried).toEqual(['rpt_2', 'rpt_1']);

  await report('rpt_4', 'client-orders as xlsx', 'done');
  expect(await firing('lastro_run_failed')).toEqual(['report rpt_3 1']);
  expect(await firing('lastro_reports_failed')).toEqual(['report rpt_3 area-orders 1']);
  expect(await listRuns(database.pool, { kinds: ['report'], state: 'failed' })).toHaveLength(3);
});
