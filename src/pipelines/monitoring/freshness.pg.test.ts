// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openAlertWatch } from '../../../test/services/builders/alert-watch.ts';
import {
  jsonResponse,
  type PipelineFixture,
  pipelineFixture,
} from '../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import type { Log } from '../../platform/log.ts';
import { openMetrics } from '../../platform/metrics.ts';
import { definePipeline } from '../define.ts';
import { alertOn } from './alerts.ts';
import { tableAges } from './freshness.ts';
import { watchPipelines } from './metrics.ts';
import { needsAttention, pipelineStatus } from './status.ts';

let database: TestDatabase;
let fixture: PipelineFixture;
let rows: { serie: number; data: string; valor: number }[] = [];
beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool, { api: () => jsonResponse(rows) });
});
afterAll(async () => {
  await fixture.close();
  await database.drop();
});

const pipeline = definePipeline({
  name: 'idades',
  about: 'series that come at their own pace',
  source: { kind: 'http', base: { env: 'X', default: 'http://127.0.0.1:9' }, path: '/d?d={from:date}' },
  windows: [{ every: 'day', from: '2024-01-01', catchUpSpan: 40, requestSpan: 40 }],
  silver: {
    columns: { serie: { type: 'int' }, data: { type: 'date' }, valor: { type: 'int' } },
    key: ['serie', 'data'],
  },
  gold: [
    {
      name: 'idades_mes',
      sql: "SELECT CAST(date_trunc('month', data) AS DATE) AS mes, count(*) AS n FROM silver.idades GROUP BY 1",
      key: ['mes'],
    },
  ],
  freshness: {
    hours: 48,
    tables: [
      { table: 'silver.idades', column: 'data', by: 'serie', hours: 48, except: { '433': 1_000, '7': 24 } },
      { table: 'gold.idades_mes', column: 'mes', hours: 240 },
    ],
  },
});

/** Returns the alerts, which are logged as warnings when ServiceNow is not configured. */
const alerts = async (clock: () => Date): Promise<string[]> => {
  const warnings: string[] = [];
  const log = { warn: (_: unknown, text: string) => warnings.push(text) } as unknown as Log;
  await alertOn({ db: database.pool, clock, log, env: {} }, pipeline);
  return warnings;
};

describe('table freshness', () => {
  it('measures freshness in each run, and reports it in the status, metrics and alerts', async () => {
    expect(
      (await tableAges(database.pool, pipeline, new Date())).map(({ part, stale }) => [part, stale]),
    ).toEqual([
      ['433', true],
      ['7', true],
      [null, true],
    ]);
    rows = [
      { serie: 11, data: '2024-01-08', valor: 1 },
      { serie: 11, data: '2024-01-09', valor: 1 },
      { serie: 433, data: '2023-12-01', valor: 1 },
    ];
    fixture.setClock('2024-01-10T02:00:00Z');
    await fixture.run(pipeline);
    const at = (text: string) => () => new Date(text);
    const ages = await tableAges(database.pool, pipeline, at('2024-01-10T02:00:00Z')());
    expect(ages).toEqual([
      {
        table: 'silver.idades',
        part: '11',
        newest: '2024-01-10T00:00:00.000Z',
        age: 2,
        target: 48,
        stale: false,
      },
      {
        table: 'silver.idades',
        part: '433',
        newest: '2023-12-02T00:00:00.000Z',
        age: 938,
        target: 1_000,
        stale: false,
      },
      { table: 'silver.idades', part: '7', newest: null, age: null, target: 24, stale: true },
      {
        table: 'gold.idades_mes',
        part: null,
        newest: '2024-01-02T00:00:00.000Z',
        age: 194,
        target: 240,
        stale: false,
      },
    ]);
    const warnings = await alerts(at('2024-01-12T03:00:00Z'));
    expect(warnings).toEqual([
      expect.stringContaining('its newest window ended 51 h ago, the target is 48 h'),
      expect.stringContaining(
        'silver.idades 11: newest row is 51 h old, the target is 48 h; silver.idades 7: no rows, the target is 24 h; gold.idades_mes: newest row is 243 h old',
      ),
    ]);

    // Add rows for an existing series and for one that had none. The next run must remeasure the changed
    // table.
    rows = [
      { serie: 11, data: '2024-01-11', valor: 1 },
      { serie: 7, data: '2024-01-11', valor: 1 },
    ];
    fixture.setClock('2024-01-12T02:00:00Z');
    await fixture.run(pipeline);
    const status = await pipelineStatus({ ...fixture.deps, pipelines: [pipeline] }, pipeline, []);
    expect(status.tables.map(({ part, stale }) => [part, stale])).toEqual([
      ['11', false],
      ['433', false],
      ['7', false],
      [null, true],
    ]);
    expect(needsAttention(status)).toBe(true);

    const metrics = openMetrics('test');
    let now = new Date('2024-01-12T02:00:00Z');
    watchPipelines(
      {
        db: database.pool,
        metrics,
        clock: () => now,
        log: console as unknown as Log,
        env: {},
      },
      async () => ({
        listed: [{ pipeline, file: 'x.ts', own: true }],
        broken: [{ file: 'y.ts', error: 'no' }],
      }),
    );
    const text = await metrics.metrics();
    expect(text).toContain(
      'lastro_pipeline_table_age_hours{pipeline="idades",table="silver.idades",part="11",service="test"} 2',
    );
    expect(text).toContain(
      'lastro_pipeline_table_target_hours{pipeline="idades",table="silver.idades",part="433",service="test"} 1000',
    );
    expect(text).toContain('lastro_pipeline_files_broken{service="test"} 1');
    const watch = await openAlertWatch({ db: database.pool, metrics });
    expect(await watch.notifiedWithinAMinute()).toContain(
      'bia [Informação] A tabela gold.idades_mes está atrasada',
    );
    rows = [11, 7, 433].map((serie) => ({ serie, data: '2024-02-01', valor: 1 }));
    now = new Date('2024-02-02T02:00:00Z');
    fixture.setClock(now.toISOString());
    await fixture.run(pipeline);
    expect(await watch.notifiedWithinAMinute()).toContain(
      'bia [Resolvido] A tabela gold.idades_mes está atrasada',
    );
    await watch.close();
  });

  it('rejects a freshness target with an unknown table or column', () => {
    const wrong = (table: string, column: string) => () =>
      definePipeline({ ...pipeline, freshness: { hours: 1, tables: [{ table, column, hours: 1 }] } });
    expect(wrong('silver.outra', 'data')).toThrow('expected one of silver.idades, gold.idades_mes');
    expect(wrong('silver.idades', 'dia')).toThrow('unknown column dia');
  });
});
