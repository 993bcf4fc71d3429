import { Registry } from 'prom-client';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { json, type ScriptedApi, scriptedApi } from '../../../test/services/scripted-api.ts';
import { silentLog } from '../../platform/log.ts';
import type { Pipeline } from '../definition/declaration.ts';
import { definePipeline } from '../definition/define.ts';
import { watchPipelines } from '../monitoring/metrics.ts';
import { needsAttention, pipelineStatus } from '../monitoring/status.ts';

let api: ScriptedApi;
beforeAll(async () => {
  api = await scriptedApi();
});
afterAll(() => api.close());

const failing = async (pipeline: Pipeline): Promise<string[]> => {
  const metrics = new Registry();
  watchPipelines({ ...api.fixture.deps, db: api.database.pool, metrics, log: silentLog() }, async () => ({
    listed: [{ pipeline, file: 'a.ts', own: true }],
    broken: [],
  }));
  const gauge = await metrics.getSingleMetric('lastro_pipeline_check_failed')?.get();
  return (gauge?.values ?? []).map(({ labels }) => `${labels['severity']}: ${labels['check']}`);
};

it('reports failing checks on silver and gold with their severity, from when they are added until they pass', async () => {
  const base = api.makePipeline({ source: { path: '/?day={from:date}', pagination: { kind: 'none' } } });
  const first = definePipeline({
    ...base,
    gold: [
      { name: 'totais', key: ['n'], sql: `SELECT 1 AS n, sum(valor) AS total FROM silver.${base.name}` },
    ],
    checks: [{ kind: 'range', column: 'valor', max: 100 }],
  });
  api.handler = (_, response) => json(response, [{ id: 1, valor: 500, nota: 'a' }]);
  await api.run(first);
  expect(await failing(first)).toEqual(['warning: range valor']);
  expect(needsAttention(await pipelineStatus(api.fixture.deps, first, []))).toBe(false);

  const sql = 'SELECT * FROM gold.totais WHERE total > 200';
  const second = definePipeline({
    ...first,
    checks: [...(first.checks ?? []), { kind: 'sql', name: 'teto', sql, severity: 'critical' }],
  });
  const { checkFailures } = await api.fixture.run(second, { layer: 'gold' });
  expect(checkFailures).toEqual([expect.stringContaining('check "teto" failed')]);
  expect(await failing(second)).toEqual(['warning: range valor', 'critical: teto']);
  expect(needsAttention(await pipelineStatus(api.fixture.deps, second, []))).toBe(true);
  expect(await failing(base)).toEqual([]);

  api.fixture.setClock('2024-01-03T03:00:00Z');
  api.handler = (_, response) => json(response, [{ id: 1, valor: 50, nota: 'a' }]);
  expect((await api.run(second)).windows).toMatchObject([{ report: { notices: [] } }]);
  expect(await failing(second)).toEqual([]);
});
