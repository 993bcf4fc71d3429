import { execFile, spawnSync } from 'node:child_process';
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { chromiumMissing } from '../test/services/servers/chromium.ts';
import { npmStart } from '../test/services/servers/lastro-process.ts';
import { mariadbMissing } from '../test/services/servers/mariadb.ts';
import { installRelease } from '../test/upgrade/releases.ts';

// Runs every benchmark at a tiny size, so that none decays. The figures are not checked.
const checkout = join(import.meta.dirname, '..');

const tinyRuns: Record<string, string> = {
  'archive/archive.ts': '--items 500 --dynalite 100',
  'archive/desk-archive.ts': '--orders 100',
  'consolidate/consolidate.ts':
    '--files 200 --runs 1 --sizes 100,200 --s3-files 200 --shared-sizes 250000 --parts compare,linear,s3,shared',
  'dashboards.ts': '--rows 2000 --runs 1',
  'erase.ts': '--sizes 1000',
  'insights.ts': '--orders 1000',
  'load/load.ts': '--sizes 1',
  'load/load-mysql.ts': '--rows 2000 --runs 1',
  'mandates/mandates.ts': '--companies 200 --orders 20 --rounds 1 --requests 3',
  'migrate/migrate.ts': '--rows 2000 --runs 1',
  'migrate/migrate-pgloader.ts': '--rows 2000',
  'models/features.ts': '--customers 5000',
  'models/models.ts': '--rows 20000',
  'models/scorecards.ts': '',
  'orders/fairness.ts': '--seconds 2',
  'orders/order-changes.ts': '--orders 20',
  'orders/order-search.ts': '--orders 2000 --companies 200',
  'orders/orders.ts': '--signed 10 --companies 5 --orders 50 --alone 5 --rate 10 --memory 50 --stored 500',
  'pipelines/pipelines.ts':
    '--rows 5000 --runs 1 --dlt-rows 2000 --tables narrow:5000 --beside-dlt narrow:5000 --days 2 --parts layers,dlt,growth,worker,first-load',
  'portal.ts': '--orders 2000 --times 1',
  'portal-paper.ts': '--pages 3 --times 1',
  'publish.ts': '--rows 2000 --runs 1',
  'quorum/attorneys.ts': '--rounds 1',
  'quorum/quorum.ts': '',
  'reports.ts': '--orders 20000 --runs 1',
  'start-up.ts': '--runs 1',
  'streams.ts': '--seconds 3 --rate 50',
};

const missingParts: Record<string, () => string | undefined> = {
  'portal.ts': chromiumMissing,
  'load/load-mysql.ts': mariadbMissing,
  'portal-paper.ts': chromiumMissing,
  'publish.ts': () => (spawnSync('psql', ['--version']).error ? 'psql is not installed' : undefined),
  'models/scorecards.ts': () => (process.env.LASTRO_TEST_DATA ? undefined : 'LASTRO_TEST_DATA is not set'),
  'migrate/migrate-pgloader.ts': () =>
    spawnSync('pgloader', ['--version']).error ? 'pgloader is not installed' : undefined,
};

/** These exit with 1 if they miss a time limit, which says nothing on a busy machine. */
const timed = ['orders/order-changes.ts', 'orders/fairness.ts'];

const expectToRun = async (script: string, args: string[], env = {}) => {
  const options = { cwd: checkout, env: { ...process.env, ...env }, maxBuffer: 2 ** 26 };
  const { code, stdout, stderr } = await new Promise<{ code: unknown; stdout: string; stderr: string }>(
    (resolve) =>
      execFile(process.execPath, [join('bench', script), ...args], options, (error, stdout, stderr) =>
        resolve({ code: error ? (error.code ?? error.signal) : 0, stdout, stderr }),
      ),
  );

  const hasThrown = /^Node\.js v\d/m.test(stderr);
  expect(timed.includes(script) && code === 1 && !hasThrown ? 0 : code, stderr.slice(-4_000)).toBe(0);
  expect(stdout).toMatch(/\d/);
  expect(stdout).not.toMatch(/\bNaN\b|\bundefined\b/);
};

it.for(Object.entries(tinyRuns))('bench/%s runs', async ([script, args], { skip }) => {
  const missing = missingParts[script]?.();
  skip(missing !== undefined, missing);

  await expectToRun(script, args.split(' ').filter(Boolean));
});

it('bench/load/load-upgrade.ts runs', () => expectToRun('load/load-upgrade.ts', [installRelease('0.4.0')]));

it('bench/orders/order-plans.ts runs on the database that the order benchmark leaves', async () => {
  await using home = await mkdtempDisposable(join(tmpdir(), 'lastro-bench-'));
  const tiny = '--signed 0 --orders 50 --alone 1 --rate 10 --memory 0 --stored 2000'.split(' ');

  await expectToRun('orders/orders.ts', [...tiny, '--home', home.path]);
  await expectToRun('orders/order-plans.ts', ['--home', home.path]);
});

it('bench/idle.ts runs beside `lastro up`', async () => {
  await using home = await mkdtempDisposable(join(tmpdir(), 'lastro-bench-'));
  const up = await npmStart(home.path);
  try {
    await expectToRun('idle.ts', ['0.05'], { LASTRO_HOME: home.path });
  } finally {
    await up.kill('SIGTERM');
  }
});

it('every benchmark in package.json has a tiny run', async () => {
  const named = (await readFile(join(checkout, 'package.json'), 'utf8')).matchAll(
    /node bench\/([\w/-]+\.ts)/g,
  );

  expect([...named].map(([, script]) => script).filter((script) => !(script in tinyRuns))).toEqual([
    'idle.ts',
  ]);
});
