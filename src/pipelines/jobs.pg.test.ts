// @module-tag slow
// @module-tag extended

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommandLine } from '../../test/recovery/installation.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { openRunLastro } from '../platform/jobs/child-process.ts';
import type { Jobs } from '../platform/jobs/jobs.ts';
import { openJobs } from '../platform/jobs/open-jobs.ts';
import { enqueueRun, retryOf } from '../platform/jobs/run-kinds.ts';
import { listRuns } from '../platform/jobs/runs.ts';
import { openPoll, queuesOf, workOnRuns } from '../platform/jobs/work.ts';
import { acquireLease, releaseLease } from '../platform/ledger/leases.ts';
import { silentLog } from '../platform/log.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { pipelineRun } from './jobs.ts';

// This test starts real child processes, as workers do. One server acts as both the pipeline's API and
// ServiceNow.
let database: TestDatabase;
let jobs: Jobs;
let home: string;
const incidents: string[] = [];
let rows = [{ id: 1, valor: 5 }];
const server = createServer((request, response) => {
  if (request.method === 'POST') request.on('data', (body) => incidents.push(JSON.parse(body).description));
  response.setHeader('content-type', 'application/json');
  const told = { result: request.method === 'GET' ? [] : { number: 'INC1', sys_id: '1' } };
  response.end(JSON.stringify(request.url === '/contas' ? rows : told));
});

const file = (address: string): string => `export default ({ definePipeline }) => definePipeline({
  name: 'contas',
  about: 'accounts',
  source: { kind: 'http', base: { env: 'X', default: '${address}' }, path: '/contas' },
  windows: { full: true, every: 'hour' },
  silver: { columns: { id: { type: 'int' }, valor: { type: 'int' } }, key: ['id'] },
  checks: [{ kind: 'range', name: 'valor não é negativo', column: 'valor', min: 0, onFail: 'stop' }],
  gold: [{ name: 'total', sql: 'SELECT 1 AS um, sum(valor) AS total FROM silver.contas', key: ['um'] }],
});`;

beforeAll(async () => {
  database = await testDatabase();
  home = await mkdtemp(join(tmpdir(), 'lastro-pipeline-jobs-'));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await writeFile(join(home, 'contas.mjs'), file(url));
  Object.assign(process.env, { DATABASE_URL: database.url, LASTRO_PIPELINES: home });
  jobs = await openJobs({
    url: database.url,
    queues: queuesOf([pipelineRun]),
    works: true,
    log: silentLog(),
  });
  const runLastro = openRunLastro({ home, stopping: new AbortController().signal });
  const deps = { jobs, db: database.pool, log: silentLog(), runLastro, serviceNow: { url, token: 'x' } };
  await workOnRuns(deps, pipelineRun);
});

afterAll(async () => {
  await jobs.close();
  delete process.env['DATABASE_URL'];
  delete process.env['LASTRO_PIPELINES'];
  server.close();
  await database.drop();
  await rm(home, { recursive: true, force: true });
});

const start = (rebuild = false): Promise<void> =>
  transaction(database.pool, (tx) => enqueueRun(jobs, tx, pipelineRun, { pipeline: 'contas', rebuild }));
const runs = async (): Promise<string[]> =>
  (await listRuns(database.pool)).map(({ kind, subject, state, trigger }) =>
    [kind, subject, state, trigger].join(' '),
  );

it('defers a run while another holder has the pipeline lease, and then runs it', async () => {
  const lease = { name: 'pipeline/contas', holder: 'somebody', ttlMs: 60_000 };
  const taken = await acquireLease(database.pool, lease);
  await start();
  await expect.poll(jobs.overview).toContainEqual({
    queue: 'pipeline',
    waiting: 0,
    deferred: 1,
    active: 0,
    dead: 0,
  });
  if (taken.acquired) await releaseLease(database.pool, taken.lease);
  await database.pool.query(`UPDATE pgboss.job SET start_after = now() WHERE name = 'pipeline'`);
  await expect.poll(runs, { timeout: 60_000 }).toEqual(['pipeline contas done schedule']);
  const env = { LASTRO_HOME: home, LASTRO_PIPELINES: home };
  await runCommandLine(env, async () => database.pool, ['transform', 'run', 'gold.total']);
  expect(await runs()).toContain('transform gold.total done terminal');
  expect(incidents).toEqual([]);
});

it('reports a failed blocking check in the run record and in the incident', async () => {
  rows = [{ id: 1, valor: -5 }];
  await database.pool.query('DELETE FROM interval_history');
  await database.pool.query('DELETE FROM intervals');
  await start();
  await expect.poll(() => incidents, { timeout: 60_000 }).toHaveLength(1);
  const said = /^contas: check "valor não é negativo" failed: expected .* nothing was committed to silver$/;
  const [run] = await listRuns(database.pool);
  expect(run).toMatchObject({ state: 'failed', error: expect.stringMatching(said) });
  expect(incidents[0]).toContain(`Pipeline contas failed: ${run?.error}`);
});

it("starts a person's retry ahead of the automatic jobs that wait for their back-off", async () => {
  await expect
    .poll(jobs.overview)
    .toContainEqual(expect.objectContaining({ queue: 'pipeline', deferred: 1 }));
  await database.pool.query(`UPDATE pgboss.job SET start_after = now() + '1 day' WHERE state = 'retry'`);
  await start();
  const [failed = expect.unreachable()] = await listRuns(database.pool);

  await retryOf(pipelineRun)({ pool: database.pool, jobs }, failed, 'ana');

  await expect
    .poll(jobs.overview, { timeout: 60_000 })
    .toContainEqual({ queue: 'pipeline', waiting: 0, deferred: 2, active: 0, dead: 0 });
  const latest = await listRuns(database.pool);
  expect(latest[latest.findIndex(({ runId }) => runId === failed.runId) - 1]).toMatchObject({
    startedBy: 'ana',
  });
});

it('keeps a pipeline on its schedule after its file breaks, and records the failed run', async () => {
  const deps = { db: database.pool, clock: () => new Date(), jobs, folder: home, home };
  let scheduled = '';
  const poll = openPoll(
    { ...deps, missingAddress: ({ name }) => (name === scheduled ? undefined : 'UNSET') },
    pipelineRun,
  );
  await poll();
  await database.pool.query(`DELETE FROM pgboss.job WHERE name = 'pipeline'`);
  await writeFile(join(home, 'contas.mjs'), 'export default (');

  scheduled = 'contas';
  await poll();

  await expect
    .poll(() => listRuns(database.pool, { limit: 1 }), { timeout: 60_000 })
    .toMatchObject([{ subject: 'contas', state: 'failed', error: expect.stringContaining('contas.mjs') }]);
});

it("a gold model's table can be dropped only once no pipeline defines it", async () => {
  const env = { LASTRO_HOME: home, LASTRO_PIPELINES: home };
  const drop = () =>
    runCommandLine(env, async () => database.pool, ['table', 'drop', 'gold.total', '--yes', '--force']);
  expect((await drop()).error).toContain('contas.mjs cannot be read and may still define it');

  await rm(join(home, 'contas.mjs'));
  await writeFile(join(home, 'repaired.mjs'), file('https://contas.example'));
  expect((await drop()).error).toContain('the pipeline contas still writes it');

  await rm(join(home, 'repaired.mjs'));
  expect(await drop()).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('Dropped gold.total') });
});
