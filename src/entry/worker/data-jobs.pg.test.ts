// @module-tag slow
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { testDatabase } from '../../../test/services/servers/postgres.ts';
import { register } from '../../pipelines/cli.ts';
import { pipelineRun } from '../../pipelines/jobs.ts';
import { parseConfig } from '../../platform/config.ts';
import { openPoll } from '../../platform/jobs/work.ts';
import { withSandbox } from '../../platform/sandbox.ts';
import { startSandboxProcess } from '../sandbox-process.ts';
import { openJobDeps } from './data-jobs.ts';

it("a worker does not outdate what an earlier release fetched from the sandbox's default address", async () => {
  await using home = await mkdtempDisposable(join(tmpdir(), 'lastro-data-jobs-'));
  const { pool, drop } = await testDatabase();
  onTestFinished(drop);
  const sandbox = await startSandboxProcess({ port: 0, home: home.path });
  onTestFinished(() => sandbox.stop());

  const port = new URL(sandbox.url).port;
  const env = withSandbox({ LASTRO_HOME: home.path, LASTRO_SANDBOX_PORT: port });
  const pipeline = (...args: string[]) => runCommand(register, ['pipeline', ...args], { pool, env });
  await pipeline('run', 'brasilapi_bancos');
  await pool.query('UPDATE pipeline_sets SET fetched_as = NULL');

  vi.stubEnv('LASTRO_SANDBOX_PORT', port);
  onTestFinished(() => void vi.unstubAllEnvs());
  const parts = {
    config: parseConfig(env),
    db: pool,
    clock: () => new Date(),
    jobs: { enqueue: async () => {} },
  };
  const deps = openJobDeps(parts, { stopping: new AbortController().signal, hasSandbox: true });
  await openPoll(deps, pipelineRun)();

  const { rows } = await pool.query('SELECT fetched_as FROM pipeline_sets');
  expect(rows).toEqual([{ fetched_as: expect.any(String) }]);
  expect((await pipeline('status', 'brasilapi_bancos', '--json')).stdout).not.toContain(
    'its request has changed',
  );
});
