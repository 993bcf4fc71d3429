// @module-tag slow
import { Registry } from 'prom-client';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { json, type ScriptedApi, scriptedApi } from '../../../test/services/servers/scripted-api.ts';
import { silentLog } from '../../platform/log.ts';
import { definePipeline } from '../define.ts';
import type { Pipeline } from '../definition/declaration.ts';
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
    checks: [
      ...(first.checks ?? []),
      { kind: 'sql', name: 'teto', sql, show: ['total'], severity: 'critical' },
    ],
  });
  const { checkFailures } = await api.fixture.run(second, { layer: 'gold' });
  expect(checkFailures).toEqual([expect.stringContaining('check "teto" failed')]);
  expect(await failing(second)).toEqual(['warning: range valor', 'critical: teto']);
  expect(needsAttention(await pipelineStatus(api.fixture.deps, second, []))).toBe(true);
  expect(await failing(base)).toEqual([]);
  const found = await api.database.pool.query(
    'SELECT check_name, failing_rows::int, shown FROM pipeline_checks ORDER BY 1',
  );
  expect(found.rows).toEqual([
    { check_name: 'range valor', failing_rows: 1, shown: null },
    { check_name: 'teto', failing_rows: 1, shown: expect.stringMatching(/^total = 500/) },
  ]);

  api.fixture.setClock('2024-01-03T03:00:00Z');
  api.handler = (_, response) => json(response, [{ id: 1, valor: 50, nota: 'a' }]);
  expect((await api.run(second)).windows).toMatchObject([{ report: { notices: [] } }]);
  expect(await failing(second)).toEqual([]);
});

it('refuses to show a text column in an alert', async () => {
  const base = api.makePipeline({ source: { path: '/?day={from:date}', pagination: { kind: 'none' } } });
  api.handler = (_, response) => json(response, [{ id: 1, valor: 500, nota: 'Ana Lima' }]);
  await api.run(base);

  const checks = [{ kind: 'sql', sql: `SELECT * FROM silver.${base.name}`, show: ['nota'] }] as const;
  const { checkFailures } = await api.fixture.run(definePipeline({ ...base, checks }), { layer: 'gold' });

  expect(checkFailures).toEqual([expect.stringContaining('show: expected a number or date column')]);
});
