// @module-tag slow
import { randomUUID } from 'node:crypto';
import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { allQueues } from '../../src/entry/queues.ts';
import { runLeaseFor } from '../../src/platform/jobs/run-lease.ts';
import { watchRuns } from '../../src/platform/jobs/run-metrics.ts';
import { withLease } from '../../src/platform/ledger/leases.ts';
import { silentLog } from '../../src/platform/log.ts';
import { openMetrics } from '../../src/platform/metrics.ts';
import { runInFolder } from '../services/builders/in-folder.ts';
import { testDatabase } from '../services/servers/postgres.ts';
import { startPlainS3 } from '../services/servers/s3.ts';
import { startServiceNow } from '../services/servers/servicenow.ts';

const opened = new AsyncDisposableStack();
const { path: folder } = opened.use(await mkdtempDisposable(join(tmpdir(), 'lastro-outcomes-')));
const { pool, url } = opened.adopt(await testDatabase(), (database) => database.drop());
const { rows: incidents, serviceNow } = opened.use(await startServiceNow({}));
let refused = /^$/;
const s3 = await startPlainS3({
  fault: ({ method, key }) => (refused.test(`${method} ${key}`) ? 403 : undefined),
});
opened.defer(s3.close);
afterAll(() => {
  vi.unstubAllEnvs();
  return opened.disposeAsync();
});

const metrics = openMetrics('test');
watchRuns({ db: pool, metrics, log: silentLog() });

const lastro = async (line: string, env: NodeJS.ProcessEnv = {}) => {
  vi.stubEnv('CI', 'true');
  vi.stubEnv('AWS_ACCESS_KEY_ID', s3.credentials.accessKeyId);
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', s3.credentials.secretAccessKey);

  const ended = await runInFolder(folder, [...line.split(' '), '--json'], {
    CI: 'true',
    DATABASE_URL: url,
    AWS_REGION: s3.region,
    AWS_ENDPOINT_URL: s3.endpoint,
    SERVICENOW_URL: serviceNow.url,
    SERVICENOW_TOKEN: serviceNow.token,
    ...env,
  });
  return { ...ended, result: JSON.parse(ended.stdout || 'null') };
};

const put = async (path: string, text: string): Promise<void> => {
  await mkdir(dirname(join(folder, path)), { recursive: true });
  await writeFile(join(folder, path), text);
};

const openIncidents = (): unknown[] =>
  incidents
    .slice(1)
    .filter(({ state }) => state !== '6')
    .map(({ correlation_id }) => correlation_id);
const runId = expect.stringMatching(/^run_/);
const consolidate = 'consolidate s3://inbox/topics --table raw.events';

describe('a consolidation', () => {
  it('is busy, and opens no incident, while another run has its table', async () => {
    const ended = await withLease(runLeaseFor({ pool }, 'consolidate', 'raw.events'), () =>
      lastro(consolidate),
    );

    expect(ended).toMatchObject({ exitCode: 1, result: { runId: null, outcome: 'busy' } });
    expect(openIncidents()).toEqual([]);
  });

  it('fails if it may read no file, and is not resolved until it has read them all', async () => {
    const runFailed = () => metrics.getSingleMetricAsString('lastro_run_failed');
    for (const name of ['a', 'b']) s3.objects.set(`inbox/topics/${name}.json`, Buffer.from('{}'));

    refused = /GET .*\.json/;
    expect(await lastro(consolidate)).toMatchObject({
      exitCode: 1,
      result: { runId, outcome: 'failed', error: expect.stringContaining('could not read any new file') },
    });

    refused = /GET .*b\.json/;
    expect(await lastro(consolidate)).toMatchObject({
      exitCode: 1,
      result: {
        runId,
        outcome: 'incomplete',
        rows: 1,
        unread: 1,
        incomplete: [expect.stringContaining('b.json')],
      },
    });
    expect(openIncidents()).toEqual(['lastro:consolidate:raw.events']);
    expect(await runFailed()).toMatch(/raw.events.* 1$/m);

    refused = /^$/;
    expect(await lastro(`${consolidate} --check`)).toMatchObject({
      exitCode: 0,
      result: { outcome: 'done', rows: 1 },
    });
    expect(openIncidents()).toEqual([]);
    expect(await runFailed()).toMatch(/raw.events.* 0$/m);
  });

  it('says that a source has never had a file', async () => {
    const { result } = await lastro('consolidate s3://inbox/topicz --table raw.events');

    expect(result).toMatchObject({
      outcome: 'done',
      notices: [expect.stringContaining('has never had a file')],
    });
  });
});

it("a script's failed pipeline opens an incident, and --check fails for its critical check", async () => {
  const run = async (id: string, flags = '') => {
    await put(
      `v${id}/lista.mjs`,
      `export default ({ definePipeline }) => definePipeline({
      name: 'lista', about: 'A list', windows: { full: true, every: 'day' },
      source: { kind: 'custom', name: 'list', read: async () => ({ body: Buffer.from('[{"id":"${id}"}]'), address: 'test', next: null }) },
      silver: { columns: { id: { type: 'int' } }, key: ['id'] },
      checks: [{ kind: 'sql', name: 'teto', sql: 'SELECT * FROM silver.lista', severity: 'critical' }],
    });`,
    );
    return lastro(`pipeline run lista${flags}`, { LASTRO_PIPELINES: `v${id}` });
  };

  expect(await run('x')).toMatchObject({
    exitCode: 1,
    result: [{ pipeline: 'lista', runId, outcome: 'failed' }],
  });
  expect(openIncidents()).toEqual(['lastro:pipeline:lista']);

  expect(await run('1')).toMatchObject({ exitCode: 0, result: [{ runId, outcome: 'done' }] });
  expect(openIncidents()).toEqual([]);
  expect(await run('1', ' --check')).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('"teto"'),
  });
});

it('a transform whose source is missing is incomplete, and exits with 1', async () => {
  await put('sql/gold/later.sql', 'SELECT * FROM silver.bcb_sgs');
  const env = { LASTRO_TRANSFORMS: 'sql' };

  expect(await lastro('transform run', env)).toMatchObject({
    exitCode: 1,
    result: { outcome: 'incomplete', incomplete: ['gold.later waits for silver.bcb_sgs'] },
  });
});

it('every kind of run prints its failure, and of these only the archive opens an incident', async () => {
  for (const line of [
    'load none.csv --table a.b',
    'publish refresh none',
    'retention raw.events --apply',
    'archive run --table pedidos',
  ]) {
    expect((await lastro(line)).result, line).toMatchObject({ outcome: 'failed', error: expect.any(String) });
  }
  expect((await lastro('table maintain a.none')).result).toMatchObject([{ outcome: 'failed' }]);
  expect(openIncidents()).toEqual(['lastro:archive:pedidos']);
});

it('a failure names the bucket and the operation, or LASTRO_HOME', async () => {
  await put('one.csv', 'n\n1\n');
  refused = /^PUT/;

  expect((await lastro('load one.csv --table a.c', { OBJECT_STORE: 's3://lake' })).stderr).toContain(
    'PutObject in s3://lake',
  );
  expect((await lastro('load one.csv --table a.c', { LASTRO_HOME: 'one.csv/home' })).stderr).toContain(
    'LASTRO_HOME',
  );
});

describe('a data worker', () => {
  it('names all missing secrets at once, as does its doctor', async () => {
    const env = { ARCHIVE_SCHEDULE: 'daily' };
    const both = expect.stringMatching(/PERSON_ID_KEY.*CERTIFICATE_KEYS/);
    expect(await lastro('worker --role data --once', env)).toMatchObject({ exitCode: 2, stderr: both });

    const { result } = await lastro('doctor --role data', env);
    expect(result.filter(({ status }: { status: string }) => status === 'fail')).toMatchObject([
      { name: 'secrets', found: both },
    ]);
  });

  it('can tell the role of every queue', () => {
    expect(new Set(allQueues.map(({ role }) => role))).toEqual(new Set(['desk', 'data', 'any']));
  });
});

it('a command that prints no outcome still tells its worker that it was busy', async () => {
  const jobId = randomUUID();
  await withLease(runLeaseFor({ pool }, 'backup', 'database'), () =>
    lastro('backup base', { LASTRO_RUN_JOB: jobId }),
  );

  const { rows } = await pool.query('SELECT outcome FROM job_outcomes WHERE job_id = $1', [jobId]);
  expect(rows).toEqual([{ outcome: { outcome: 'busy', error: expect.any(String) } }]);
});
