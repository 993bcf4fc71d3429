import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { testDatabase } from '../../test/services/servers/postgres.ts';
import { parseConfig } from '../platform/config.ts';
import { openPoll } from '../platform/jobs/work.ts';
import { missingAddressOf } from './definition/sandbox-sources.ts';
import { pipelineRun } from './jobs.ts';

it('a worker without a sandbox schedules only the pipelines whose API has a non-sandbox URL configured', async () => {
  const { pool, drop } = await testDatabase();
  onTestFinished(drop);
  const sandbox = 'http://127.0.0.1:8081';
  const defaults = Object.fromEntries(
    ['BCB_SGS_URL', 'BCB_PTAX_URL', 'IBGE_URL', 'BRASILAPI_URL'].map((name) => [name, `${sandbox}/apis/x`]),
  );
  const scheduled = async (env: Record<string, string>): Promise<string[]> => {
    const names = new Set<string>();
    const jobs = {
      enqueue: async (_tx, _queue, data) =>
        void names.add(JSON.stringify(data).match(/"pipeline":"(\w+)"/)[1]),
    };
    const missingAddress = missingAddressOf(parseConfig({ ...defaults, ...env }), env);
    await openPoll(
      { db: pool, jobs, clock: () => new Date(), folder: undefined, missingAddress, env },
      pipelineRun,
    )();
    return [...names];
  };
  expect(await scheduled({ OIDC_ISSUER: 'https://id.example' })).toEqual([]);
  expect(await scheduled({ OIDC_ISSUER: 'https://id.example', IBGE_URL: 'https://ibge.example' })).toEqual([
    'ibge_localidades',
  ]);
  expect(await scheduled({ OIDC_ISSUER: `${sandbox}/oidc` })).toHaveLength(6);
  expect(await scheduled({ LASTRO_STATE_HOLIDAYS: '/feriados.csv' })).toEqual(['feriados_uf']);
  expect(await scheduled({ BRASILAPI_URL: 'https://brasilapi.example' })).toContain('feriados_uf');
  expect(await scheduled({ OIDC_ISSUER: `${sandbox}/oidc`, LASTRO_SANDBOX_PIPELINES: 'false' })).toEqual([]);

  const transforms = await mkdtemp(join(tmpdir(), 'transforms-'));
  onTestFinished(() => rm(transforms, { recursive: true }));
  await mkdir(join(transforms, 'gold'));
  await writeFile(join(transforms, 'gold/um.sql'), 'SELECT 1');
  expect(await scheduled({ LASTRO_TRANSFORMS: transforms })).toEqual([]);

  await writeFile(join(transforms, 'gold/uteis.sql'), 'SELECT dia FROM silver.feriados_uf');
  expect(await scheduled({ LASTRO_TRANSFORMS: transforms })).toEqual(['feriados_uf']);
});
