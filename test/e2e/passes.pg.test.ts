// @module-tag slow
// What a pass finds due. The tests build on each other. test/crash/passes.crash.test.ts has real child processes.

import childProcess from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { chmod, mkdir, readFile, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { syncBuiltinESMExports } from 'node:module';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import { findingOf } from '../../src/alerts/findings.ts';
import { loadTable, openConfiguredLake, readersProperty } from '../../src/lake/lake.ts';
import { withOpened } from '../../src/platform/cli/context.ts';
import { reloadDefinitions } from '../../src/platform/cli/definition-imports.ts';
import { parseConfig } from '../../src/platform/config.ts';
import type { JobReport } from '../../src/platform/jobs/perform.ts';
import { watchRuns } from '../../src/platform/jobs/run-metrics.ts';
import { listRuns } from '../../src/platform/jobs/runs.ts';
import { type WarmCommand, warmArgument } from '../../src/platform/jobs/warm-process.ts';
import { silentLog } from '../../src/platform/log.ts';
import { openMetrics } from '../../src/platform/metrics.ts';
import { runInFolder } from '../services/builders/in-folder.ts';
import {
  type Definitions,
  daysAgo,
  expectedSums,
  firstDefinitions,
  openSalesLake,
} from '../services/builders/sales-lake.ts';

vi.setConfig({ testTimeout: 600_000 });

const lake = await openSalesLake();
afterAll(() => lake[Symbol.asyncDispose]());

const lastro = async (args: readonly string[], env: NodeJS.ProcessEnv) => {
  const outer = process.env;
  process.env = { ...env };
  reloadDefinitions();
  try {
    return await runInFolder(lake.folder, args, process.env);
  } finally {
    process.env = outer;
  }
};

// The pass's commands run in this process, which saves loading Lastro for each. It gets none of their output.
const { spawn } = childProcess;
const spawning = vi.spyOn(childProcess, 'spawn').mockImplementation((program, given, options) => {
  const [script, ...args] = given;
  if (!script?.endsWith('lastro.ts')) return spawn(program, given, options);

  const child = new EventEmitter();
  const send = (command: Omit<WarmCommand, 'endMark'>) =>
    lastro(command.args, command.env).then(({ exitCode }) => child.emit('close', exitCode));
  if (args[0] !== warmArgument) void send({ args, env: options.env ?? {} });
  return Object.assign(child, { send }) as unknown as childProcess.ChildProcess;
});
syncBuiltinESMExports();
afterAll(() => {
  spawning.mockRestore();
  syncBuiltinESMExports();
});

const passArgs = ['worker', '--role', 'data', '--once', '--check'];
const env = { ...lake.env, LASTRO_LOG_LEVEL: 'error' };
let defined = firstDefinitions;

const pass = async (change: Partial<Definitions> = {}, settings: NodeJS.ProcessEnv = {}) => {
  defined = { ...defined, ...change };
  await lake.define(defined);
  const { exitCode, stdout, stderr } = await lastro([...passArgs, '--json'], { ...env, ...settings });

  const result = JSON.parse(stdout || expect.unreachable(stderr));
  const ran = (result.runs as JobReport[])
    .filter(({ kind, subject }) => !/maintenance|retention|feriados/.test(kind + subject))
    .map(({ kind, subject, outcome }) => `${kind} ${subject} ${outcome}`);
  return { ...result, exitCode, stderr, ran };
};

const expectApplied = async ({ exitCode, stderr }: { exitCode: number; stderr: string }): Promise<void> => {
  expect(exitCode, stderr).toBe(0);
  expect(await lake.sums(defined)).toEqual(expectedSums(defined));
};

const readers = [
  'transform gold.total done',
  'transform gold.painel done',
  'transform raw.resumo done',
  'transform gold.fim done',
];

it('says when a day that has ended is due, and does not fetch it before its cron', async () => {
  const { notices } = await pass({ days: 1 });

  expect(lake.shop.calls).toBe(0);
  expect(notices).toContainEqual(
    expect.stringMatching(`vendas: ${daysAgo(1)} is due at ${daysAgo(0)} 23:00 .*cron`),
  );
});

it('builds each table after its sources, whatever their kinds', async () => {
  const result = await pass({ days: 2 });

  await expectApplied(result);
  expect(result.runs.flatMap(({ summary = [] }: JobReport) => summary)).toEqual(
    expect.arrayContaining([
      expect.stringMatching(/^daily .* → 2 new, 0 restated/),
      '  new field "loja": added as a text column',
      'gold.total: 1 row',
      'gold.painel: 1 row',
      'raw.resumo: 1 row',
    ]),
  );
});

it('then finds nothing due', async () => {
  expect(await pass()).toMatchObject({ exitCode: 0, ran: [] });
});

it('says which tables a backfill has made stale, and then prints only the steps with work', async () => {
  lake.shop.bonus = 1;
  const backfill = ['pipeline', 'backfill', 'vendas', '--from', daysAgo(2), '--to', daysAgo(1)];
  expect((await lastro(backfill, env)).stdout).toContain('Now stale: gold.painel, gold.fim, raw.resumo.');

  lake.shop.bonus = 0;
  await lastro(backfill, env);
  const { stdout } = await lastro(passArgs, env);

  expect(stdout).toMatch(/^transform gold.painel: done .*\n {2}gold.painel: 1 row/);
  expect(stdout).not.toMatch(/pipeline_checks|Not configured/);
});

it('applies a change to every kind of definition from stored data', async () => {
  const { calls } = lake.shop;
  const passed = await pass({ field: 'liquido', column: 'valor', gold: 2, file: 3, domain: 5 });

  await expectApplied(passed);
  expect(passed.ran).toEqual(['pipeline vendas done', ...readers]);
  expect(lake.shop.calls).toBe(calls);
});

it("keeps the readers' rows if a rebuild fails, although they changed too", async () => {
  const before = expectedSums(defined);
  const passed = await pass({ field: 'loja', file: 7, events: 2 });

  expect(passed).toMatchObject({
    exitCode: 1,
    ran: ['consolidate raw.events done', 'pipeline vendas failed'],
  });
  expect(passed.incomplete).toContain(
    'gold.painel keeps its rows, and waits for silver.vendas to be rebuilt',
  );
  expect(await lake.sums(defined)).toEqual(before);
});

it('recovers when the faulty edit is reverted', async () => {
  const passed = await pass({ field: 'liquido' });

  await expectApplied(passed);
  expect(passed.alerts).toEqual([]);
});

it.each(['gold', 'domain'])(
  'reports the stored error of an edited %s table until it is reverted',
  async (kind) => {
    const before = defined;
    expect(await pass({ [kind]: Number.NaN })).toMatchObject({
      exitCode: 1,
      error: expect.stringContaining('NaN'),
    });

    expect(await pass(before)).toMatchObject({ exitCode: 0, alerts: [] });
  },
);

it('fails only an invalid domain, and alerts on it until its file is gone', async () => {
  await lake.put('config/files/domains/sem_chave.sql', 'SELECT 1');
  expect(await pass()).toMatchObject({ exitCode: 1, ran: ['transform raw.sem_chave failed'] });

  const metrics = openMetrics('test');
  watchRuns({ db: lake.pool, metrics, log: silentLog() });
  const labels = { kind: 'transform', subject: 'raw.sem_chave' };
  expect(await metrics.getSingleMetricAsString('lastro_run_failed')).toMatch(/kind="transform".* 1$/m);
  expect(await findingOf(lake.pool, { name: 'RunFailed', labels })).toContain('-- key:');

  await rm(join(lake.folder, 'config/files/domains/sem_chave.sql'));
  expect(await pass()).toMatchObject({ exitCode: 0, ran: [], alerts: [] });
});

it('refreshes the downstream tables of every kind after a rollback', async () => {
  const runs = await listRuns(lake.pool, { kinds: ['pipeline'], subject: 'vendas', state: 'done' });
  const first = runs.at(-1)?.runId ?? '';
  const { stdout } = await lastro(['pipeline', 'rollback', 'vendas', '--before', first], env);

  expect(stdout).toMatch(/gold.painel: 1 row\nraw.resumo: 1 row\ngold.fim: 1 row\n$/);

  // A refill that fails is left to the pass.
  lake.shop.isDown = true;
  expect(await lastro(['pipeline', 'run', 'vendas', '--refill'], env)).toMatchObject({ exitCode: 1 });
  lake.shop.isDown = false;
  await expectApplied(await pass());
});

it("keeps the rows of a pipeline's changed readers while its file does not load", async () => {
  await lake.define({ ...defined, file: 11 });
  await lake.put('config/pipelines/vendas.mjs', 'export default 1;');
  const { stderr } = await lastro(passArgs, env);
  await lake.define(defined);

  expect(stderr).toContain('gold.painel keeps its rows, and waits for gold.total to be rebuilt');
  expect(await lake.sums(defined)).toEqual(expectedSums(defined));
});

it("applies a change of a pipeline's readers, which needs no run", async () => {
  const file = 'config/pipelines/vendas.mjs';
  const text = await readFile(join(lake.folder, file), 'utf8');
  await lake.put(file, text.replace('about:', "readers: 'admin', about:"));
  await lastro(passArgs, env);

  const opening = openConfiguredLake({ config: parseConfig(env), pool: lake.pool });
  const { metadata } = await withOpened(opening, (opened) => loadTable(opened.lake, 'gold.total'));
  expect(metadata.properties[readersProperty]).toBe('admin');
});

it('builds the readers of a source that failed to fetch, and marks them as behind', async () => {
  lake.shop.isDown = true;
  const { behind } = await pass({ days: 3, file: 2 });
  const { tables } = JSON.parse((await lastro(['transform', 'list', '--json'], env)).stdout);

  expect(await lake.sums(defined)).toEqual(expectedSums({ ...defined, days: 2 }));
  expect(behind).toContainEqual({ table: 'gold.fim', behind: ['silver.vendas'] });
  expect(tables[1]).toMatchObject({ table: 'gold.painel', state: 'current', behind: ['silver.vendas'] });
});

it('refreshes a domain whose source has caught up', async () => {
  lake.shop.isDown = false;
  const passed = await pass();

  await expectApplied(passed);
  expect(passed).toMatchObject({ behind: [], ran: ['pipeline vendas done', ...readers] });
});

it('skips the stored schedule of a table that the file declares', async () => {
  const add = ['consolidate', 'schedule', 'add', 'inbox', '--table', 'raw.events', '--cron', '* * * * *'];
  expect(await lastro(add, env)).toMatchObject({ exitCode: 0 });

  expect(await pass()).toMatchObject({ exitCode: 0, ran: [] });
});

it('counts quarantined documents and tombstones', async () => {
  await lake.put('inbox/broken.json', '{');
  await lake.put('inbox/contas/tombstone/contas+0+0000000007.keys.json', '{"id": 1}');

  expect(await pass({ events: 3 })).toMatchObject({
    exitCode: 0,
    quarantined: 1,
    tombstones: 1,
  });
});

it.each([
  { column: '1 AS n', outcome: 'done', exitCode: 0 },
  { column: '2 AS n', outcome: 'done', exitCode: 0 },
  { column: '2 AS renamed', outcome: 'failed', exitCode: 1 },
  { column: '3 AS n', outcome: 'done', exitCode: 0 },
])(
  "reports a SQL file as $outcome in its source's run, after $column",
  async ({ column, outcome, exitCode }) => {
    await lake.put('config/transforms/gold/origem.sql', `SELECT ${column}`);
    await lake.put('config/transforms/gold/leitor.sql', 'SELECT n FROM gold.origem');
    const runId = expect.stringMatching(/^run_/);

    expect(await pass()).toMatchObject({
      exitCode,
      runs: [
        { subject: 'gold.origem', outcome: 'done', runId, summary: ['gold.origem: 1 row'] },
        { subject: 'gold.leitor', outcome, runId, summary: [expect.stringMatching(/^gold.leitor: /)] },
      ],
    });
  },
);

it("refreshes a pipeline's unchanged reader while its file does not load", async () => {
  await lake.put('config/transforms/gold/fator.sql', 'SELECT 1 AS n');
  await lake.put('config/transforms/gold/junta.sql', 'SELECT max(n) AS n FROM gold.fator, silver.vendas');
  await pass();

  await lake.put('config/transforms/gold/fator.sql', 'SELECT 150 AS n');
  await lake.put('config/pipelines/vendas.mjs', 'export default 1;');
  const { stdout } = await lastro(passArgs, env);
  await lake.define(defined);

  expect((await lastro(['sql', 'SELECT n FROM gold.junta'], env)).stdout).toContain('150');
  expect(stdout).toContain('gold.junta is behind: could not fetch silver.vendas');
  expect(stdout).toContain('vendas.mjs was skipped: expected the default export');
});

it('says that the readers of a domain that fails on new events are behind, and keeps their rows', async () => {
  const domain = 'config/files/domains/pix.sql';
  const query = "SELECT 1 AS id, sum((payload ->> 'pix')::INT)::INT AS n FROM events";
  const total = async () => JSON.parse((await lastro(['sql', 'FROM gold.soma', '--json'], env)).stdout)[0].n;
  await lake.put(domain, `-- key: id\n${query}`);
  await lake.put('config/files/domains/pix_dobro.sql', '-- key: id\nSELECT id, 2 * n AS n FROM raw.pix');
  await lake.put('config/transforms/gold/soma.sql', 'SELECT p.n + f.n AS n FROM raw.pix p, gold.fator f');
  await lake.put('inbox/pix-1.json', '{"pix": "1"}');
  await pass({ events: 4 });

  await lake.put('inbox/pix-2.json', '{"pix": "R$ 2"}');
  await lake.put('config/transforms/gold/fator.sql', 'SELECT 200 AS n');
  const { behind, error } = await pass({ events: 5 });

  expect(await total()).toBe(151);
  expect(behind).toContainEqual({ table: 'gold.soma', behind: ['raw.pix'] });
  expect(error).toMatch(/transform raw.pix failed: .*Conversion Error/);
  expect((await lastro(['transform', 'list'], env)).stdout).toContain('behind: could not build raw.pix');

  await lake.put(
    domain,
    `-- key: id\n${query.replace("(payload ->> 'pix')", "right(payload ->> 'pix', 1)")}`,
  );
  expect(await pass()).toMatchObject({ exitCode: 0, behind: [] });
  expect(await total()).toBe(203);
});

it('shows the notices of a domain that is built with new events', async () => {
  const query = "SELECT 1 AS id, sum(right(payload ->> 'pix', 1)::INT)::INT AS n FROM events";
  await lake.put('config/files/domains/pix.sql', `-- key: id\n-- partition: id\n${query}`);
  await pass();
  await lastro(['table', 'hive', 'raw.pix'], env);

  await lake.put('config/files/domains/pix.sql', `-- key: id\n${query}`);
  const { notices } = await pass({ events: 6 });
  expect(notices).toContainEqual(expect.stringContaining('raw.pix gets other partitions'));
});

it('stops a renamed consolidation, and goes on when the rename is undone', async () => {
  const total = async () => JSON.parse((await lastro(['sql', 'FROM gold.soma', '--json'], env)).stdout)[0].n;
  const file = 'config/consolidations.yml';
  const entry = await readFile(join(lake.folder, file), 'utf8');
  await rm(join(lake.folder, 'inbox/pix-1.json'));
  await lake.put(file, entry.replace('raw.events', 'raw.brutos'));
  expect((await lastro(passArgs, env)).stderr).toContain('lastro rename raw.events raw.brutos');
  expect(await total()).toBe(203);

  expect(await pass()).toMatchObject({ exitCode: 0, behind: [] });
  expect(await total()).toBe(203);
});

it('loads a new pipeline after the one that it links to, and before its readers', async () => {
  const pipeline = (name: string, personal: string) =>
    `export default ({ definePipeline }) => definePipeline({
      name: '${name}', about: '${name}', windows: [{ every: 'day', from: '${daysAgo(3)}', cron: '* * * * *' }],
      source: { kind: 'http', base: { env: 'SHOP_URL', default: 'http://127.0.0.1:9' }, path: '/{from:date}/{to:date}' },
      silver: { columns: { dia: { type: 'date' }, loja: { type: 'string' }, cpf: { type: 'string' } }, key: ['dia'] },
      personal: ${personal},
    });`;
  const link = "{ loja: { erase: 'delete', via: 'silver.titulares' } }";
  await lake.put('config/pipelines/compras.mjs', pipeline('compras', link));
  await lake.put('config/pipelines/titulares.mjs', pipeline('titulares', "{ cpf: { erase: 'delete' } }"));
  await lake.put('config/transforms/gold/compras.sql', 'SELECT count(*) AS n FROM silver.compras');

  const { exitCode, stderr, ran } = await pass();

  expect(exitCode, stderr).toBe(0);
  expect(ran.filter((run: string) => /^(pipeline|transform) .*(compras|titulares)/.test(run))).toEqual([
    'pipeline titulares done',
    'pipeline compras done',
    'transform gold.compras done',
  ]);
  expect(await pass()).toMatchObject({ exitCode: 0, ran: [] });
});

it('runs a failed pipeline again as soon as its file is corrected', async () => {
  const define = (field: string) =>
    lake.put(
      'config/pipelines/lojas.mjs',
      `export default ({ definePipeline }) => definePipeline({
        name: 'lojas', about: 'Shops', windows: [{ every: 'day', from: '${daysAgo(9)}', cron: '* * * * *' }],
        source: { kind: 'http', base: { env: 'SHOP_URL', default: 'http://127.0.0.1:9' }, path: '/{from:date}/{to:date}' },
        silver: { columns: { dia: { type: 'date' }, v: { type: 'long', from: '${field}' } }, key: ['dia'] },
      });`,
    );
  await define('loja');
  expect(await lastro(['pipeline', 'run', 'lojas'], env)).toMatchObject({ exitCode: 1 });

  await define('bruto');

  expect(await pass()).toMatchObject({ exitCode: 0, ran: ['pipeline lojas done'] });
});

it('is incomplete if DynamoDB denies the default table, and there is no desk to archive', async () => {
  await using dynamoDb = createServer((_, response) =>
    response
      .writeHead(400)
      .end('{"__type": "com.amazon.coral.service#AccessDeniedException", "Message": "denied"}'),
  ).listen(0, '127.0.0.1');
  await once(dynamoDb, 'listening');
  const { CERTIFICATE_KEYS } = JSON.parse((await lastro(['secrets', 'new', '--json'], {})).stdout);

  const AWS_ENDPOINT_URL_DYNAMODB = `http://127.0.0.1:${(dynamoDb.address() as AddressInfo).port}`;
  const passed = await pass({}, { ARCHIVE_SCHEDULE: 'daily', CERTIFICATE_KEYS, AWS_ENDPOINT_URL_DYNAMODB });
  const notice = 'DynamoDB table ordens was skipped: access was denied';

  expect(passed, passed.stderr).toMatchObject({ exitCode: 1, ran: ['archive ordens incomplete'] });
  expect(passed.notices).toContain(`archive ordens: ${notice}`);
  expect((await lastro(['runs', 'show', passed.runs[0].runId], env)).stdout).toContain(notice);
});

it('fails on an empty embedded installation, also in a retry, until that has a schedule', async () => {
  await chmod(lake.folder, 0o755);
  const bare = {
    PATH: process.env['PATH'],
    LASTRO_HOME: join(lake.folder, 'bare'),
    LASTRO_LOG_LEVEL: 'error',
  };

  const withoutCheck = ['worker', '--role', 'data', '--once'];
  const refusal = {
    exitCode: 1,
    stderr: expect.stringContaining('Set DATABASE_URL, OBJECT_STORE and LASTRO_CONFIG'),
  };

  expect(await lastro(withoutCheck, bare)).toMatchObject(refusal);
  expect(await lastro(passArgs, bare)).toMatchObject(refusal);

  const inbox = join(lake.folder, 'bare-inbox');
  await mkdir(inbox);
  await lastro(['consolidate', 'schedule', 'add', inbox, '--table', 'a.b', '--cron', '0 5 1 1 *'], bare);

  expect(await lastro(withoutCheck, bare)).toMatchObject({ exitCode: 0 });
  // Now nothing is due.
  expect(await lastro(withoutCheck, bare)).toMatchObject({ exitCode: 0 });
});
