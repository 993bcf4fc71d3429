import { execFile, spawnSync } from 'node:child_process';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { ownHttpfs } from '../test/services/runner/httpfs.ts';
import { shardOf } from '../test/services/runner/shard.ts';
import { chromiumMissing } from '../test/services/servers/chromium.ts';
import { npmStart } from '../test/services/servers/lastro-process.ts';
import { mariadbMissing } from '../test/services/servers/mysql.ts';
import { ownPostgresMissing } from '../test/services/servers/own-postgres.ts';
import { hasSeaweed } from '../test/services/servers/seaweed.ts';
import { benchmarks } from './benchmarks.ts';

// Runs every benchmark at a tiny size, so that none decays. The figures are not checked.
const checkout = join(import.meta.dirname, '..');

const tinyRuns = Object.entries(benchmarks).filter(([, args]) => args !== null);

const missingParts: Record<string, () => string | undefined | Promise<string | undefined>> = {
  'backup-files.ts': () => (spawnSync('rsync', ['--version']).error ? 'rsync is not installed' : undefined),
  'failover.ts': () => ownPostgresMissing,
  'portal.ts': chromiumMissing,
  'load/load-mysql.ts': mariadbMissing,
  'pipelines/database-first-read.ts': mariadbMissing,
  'portal-paper.ts': chromiumMissing,
  's3/s3-reads.ts': async () => {
    if (!hasSeaweed()) {
      return 'weed is not installed';
    }
    return (await ownHttpfs()) ? undefined : 'PyPI has no httpfs for this DuckDB: set LASTRO_TEST_HTTPFS';
  },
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
      execFile(
        process.execPath,
        ['bench/run.ts', basename(script, '.ts'), ...args],
        options,
        (error, stdout, stderr) =>
          resolve({ code: error ? (error.code ?? error.signal) : 0, stdout, stderr }),
      ),
  );

  const hasThrown = /^Node\.js v\d/m.test(stderr);
  expect(timed.includes(script) && code === 1 && !hasThrown ? 0 : code, stderr.slice(-4_000)).toBe(0);
  expect(stdout).toMatch(/\d/);
  expect(stdout).not.toMatch(/\bNaN\b|\bundefined\b/);
};

it.for(shardOf(tinyRuns))('bench/%s runs', async ([script, args], { skip }) => {
  const missing = await missingParts[script]?.();
  skip(missing !== undefined, missing);

  await expectToRun(script, args.split(' ').filter(Boolean));
});

/** The benchmarks that need more than arguments, by their test's title. */
const preparedRuns: Record<string, () => Promise<void>> = {
  'bench/orders/order-plans.ts runs on the database that the order benchmark leaves': async () => {
    await using home = await mkdtempDisposable(join(tmpdir(), 'lastro-bench-'));
    const tiny = '--signed 0 --orders 50 --alone 1 --rate 10 --memory 0 --stored 2000'.split(' ');

    await expectToRun('orders/orders.ts', [...tiny, '--home', home.path]);
    await expectToRun('orders/order-plans.ts', ['--home', home.path]);
  },

  'bench/idle.ts runs beside `lastro up`': async () => {
    await using home = await mkdtempDisposable(join(tmpdir(), 'lastro-bench-'));
    const up = await npmStart(home.path);
    try {
      await expectToRun('idle.ts', ['0.05'], { LASTRO_HOME: home.path });
    } finally {
      await up.kill('SIGTERM');
    }
  },
};

for (const [title, run] of shardOf(Object.entries(preparedRuns))) it(title, run);
