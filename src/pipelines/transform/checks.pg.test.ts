// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { z } from 'zod';
import {
  jsonResponse,
  type PipelineFixture,
  pipelineFixture,
} from '../../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { showRun } from '../commands/run.ts';
import { judgeRun } from '../commands/run-result.ts';
import { definePipeline } from '../define.ts';
import type { Check, Pipeline } from '../definition/declaration.ts';

let database: TestDatabase;
let fixture: PipelineFixture;
let rows: { id: number; valor: number }[] = [];

beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool, {
    api: () => jsonResponse(rows),
    at: '2024-01-02T02:00:00Z',
  });
});

afterAll(async () => {
  await fixture.close();
  await database.drop();
});

const make = (name: string, checks: readonly Check[]): Pipeline =>
  definePipeline({
    name,
    about: 'checks',
    source: {
      kind: 'http',
      base: { env: 'X', default: 'http://127.0.0.1:9' },
      path: '/rows?{from:date}&{to:date}',
    },
    windows: [{ every: 'day', from: '2024-01-01' }],
    silver: {
      columns: { id: { type: 'int' }, valor: { type: 'decimal(10,2)' } },
      key: ['id'],
      budget: { share: 1 },
    },
    checks,
  });

it('quarantines the rows that fail a quarantine check, and loads the others', async () => {
  rows = [
    { id: 1, valor: 5 },
    { id: 2, valor: -5 },
    { id: 3, valor: 5000 },
  ];
  const pipeline = make('quarentena', [
    { kind: 'range', column: 'valor', min: 0, max: 100, onFail: 'quarantine' },
  ]);
  expect((await fixture.run(pipeline)).windows).toMatchObject([{ report: { added: 1, quarantined: 2 } }]);
  expect(await fixture.rows('silver.quarentena', 'id')).toEqual([{ id: 1 }]);
  expect(await fixture.rows('silver.quarentena_quarentena', 'motivo, registro')).toEqual([
    { motivo: 'verificacao', registro: '{"id":2,"valor":-5}' },
    { motivo: 'verificacao', registro: '{"id":3,"valor":5000}' },
  ]);
});

it('a rebuild does not count the records that were already in quarantine as new entries', async () => {
  rows = [-5, 5, 50].map((valor, id) => ({ id, valor }));
  const check = { kind: 'range', column: 'valor', min: 0, onFail: 'quarantine' } as const;
  await fixture.run(make('refeita', [check]));

  const stricter = make('refeita', [check, { ...check, name: 'teto', max: 10, min: undefined }]);
  const run = await fixture.run(stricter);

  expect(showRun(run)).toMatch(/2 quarantined\n.*all of bronze.*; 1 new quarantine entry/s);
  expect((await judgeRun(database.pool, stricter, run, {})).forPass).toEqual({ quarantined: 1 });
});

it('applies two quarantine checks of the same name', async () => {
  rows = [-5, 5, 5000].map((valor, id) => ({ id, valor }));
  const check = { kind: 'range', column: 'valor', onFail: 'quarantine' } as const;
  await fixture.run(
    make('gemeas', [
      { ...check, min: 0 },
      { ...check, max: 100 },
    ]),
  );

  expect(await fixture.rows('silver.gemeas', 'id')).toEqual([{ id: 1 }]);
});

it('commits only the check results and failing rows when a blocking check fails', async () => {
  rows = [
    { id: 1, valor: 1 },
    { id: 2, valor: 2 },
  ];
  const checks: Check[] = [
    { kind: 'sql', name: 'positivo', sql: 'SELECT * FROM silver.parada WHERE valor > 0', onFail: 'stop' },
    { kind: 'row_count', min: 1 },
  ];
  const pipeline = make('parada', checks);
  expect((await fixture.run(pipeline)).windows).toMatchObject([
    { state: 'failed', error: expect.stringContaining('positivo') },
  ]);
  expect(await fixture.rows('silver.parada')).toEqual([]);
  const found = await fixture.rows(
    'qualidade.resultados',
    'pipeline, verificacao, resultado, linhas_reprovadas',
  );
  expect(found.filter((row) => row['pipeline'] === 'parada')).toEqual([
    { pipeline: 'parada', verificacao: 'positivo', resultado: 'fail', linhas_reprovadas: '2' },
    { pipeline: 'parada', verificacao: expect.any(String), resultado: 'pass', linhas_reprovadas: '0' },
  ]);
  const failing = await fixture.rows('qualidade.linhas_reprovadas', 'pipeline, linha');
  expect(failing.filter((row) => row['pipeline'] === 'parada')).toHaveLength(2);
});

it('reports a failed warning check without stopping, and evaluates it on the merged silver table', async () => {
  rows = [{ id: 1, valor: 1 }];
  const pipeline = make('aviso', [{ kind: 'row_count', min: 3, name: 'linhas' }]);
  expect((await fixture.run(pipeline)).windows).toMatchObject([
    { state: 'done', report: { notices: [expect.stringContaining('check "linhas" failed')] } },
  ]);
  rows = [
    { id: 2, valor: 1 },
    { id: 3, valor: 1 },
  ];
  fixture.setClock('2024-01-03T02:00:00Z');
  expect((await fixture.run(pipeline)).windows).toMatchObject([{ state: 'done', report: { notices: [] } }]);
});

it('rejects a pipeline definition that sets a whole-table check, such as a row count, to quarantine rows on failure', () => {
  expect(() => make('x', [{ kind: 'row_count', onFail: 'quarantine' }])).toThrow('cannot quarantine');
});

it.each([
  ['zod', z.object({ id: z.number(), valor: z.number().max(10) })],
  ['JSON Schema', { type: 'object', properties: { valor: { type: 'number', maximum: 10 } } }],
])(
  'quarantines a record that violates the %s schema declared by the pipeline, and loads the valid record',
  async (kind, schema) => {
    rows = [
      { id: 1, valor: 1 },
      { id: 2, valor: 11 },
    ];
    const base = make(kind === 'zod' ? 'esquema_zod' : 'esquema_json', []);
    const pipeline = definePipeline({ ...base, silver: { ...base.silver, schema } });
    expect((await fixture.run(pipeline)).windows).toMatchObject([{ report: { added: 1, quarantined: 1 } }]);
    expect(await fixture.rows(`silver.${pipeline.name}_quarentena`, 'motivo, registro')).toEqual([
      { motivo: 'esquema', registro: '{"id":2,"valor":11}' },
    ]);
  },
);

it('records the inserts, updates and deletes of a full snapshot, and rejects one with less than half of the rows', async () => {
  const base = make('inteiro', []);
  const pipeline = definePipeline({ ...base, windows: { full: true, every: 'hour' } });
  const take = async (at: string, ...values: [number, number][]) => {
    rows = values.map(([id, valor]) => ({ id, valor }));
    fixture.setClock(at);
    return (await fixture.run(pipeline)).windows[0];
  };
  await take('2024-01-05T01:00:00Z', [1, 1], [2, 2], [3, 3]);
  await take('2024-01-05T02:00:00Z', [1, 1], [2, 5], [4, 4]);
  expect(await fixture.rows('silver.inteiro', 'id, valor')).toMatchObject([
    { id: 1 },
    { id: 2, valor: '5.00' },
    { id: 4 },
  ]);
  expect(await fixture.rows('mudancas.inteiro', 'operacao, chave, colunas')).toEqual([
    { operacao: 'delete', chave: '{"id":3}', colunas: null },
    { operacao: 'insert', chave: '{"id":1}', colunas: null },
    { operacao: 'insert', chave: '{"id":2}', colunas: null },
    { operacao: 'insert', chave: '{"id":3}', colunas: null },
    { operacao: 'insert', chave: '{"id":4}', colunas: null },
    { operacao: 'update', chave: '{"id":2}', colunas: 'valor' },
  ]);
  expect(await take('2024-01-05T03:00:00Z', [1, 1])).toMatchObject({
    state: 'failed',
    error: expect.stringMatching(/inteiro has 1 row.*no row was deleted.*--max-shrink/),
  });
  expect(await take('2024-01-05T04:00:00Z')).toMatchObject({ state: 'failed' });
  expect(await fixture.rows('silver.inteiro', 'id')).toHaveLength(3);
});

it('fails a full snapshot fetched with one request per currency if one currency returns no rows, even if the others are complete', async () => {
  const rates: Record<string, number[]> = { usd: [1, 2, 3, 4], eur: [5, 6] };
  const sliced = await pipelineFixture(database.pool, {
    api: ({ url }) => jsonResponse((rates[url.slice(-3)] ?? []).map((id) => ({ id, valor: 1 }))),
    at: '2024-01-05T01:00:00Z',
  });
  const base = make('moedas', []);
  const pipeline = definePipeline({
    ...base,
    source: { kind: 'http', base: { env: 'X', default: 'http://127.0.0.1:9' }, path: '/{slice.moeda}' },
    slices: [{ moeda: 'usd' }, { moeda: 'eur' }],
    windows: { full: true, every: 'hour' },
  });
  await sliced.run(pipeline);
  rates['eur'] = [];
  sliced.setClock('2024-01-05T02:00:00Z');
  expect((await sliced.run(pipeline)).windows).toMatchObject([
    {
      state: 'failed',
      error: expect.stringContaining('moedas {"moeda":"eur"} has 0 rows, expected at least 1'),
    },
  ]);
  expect(await sliced.rows('silver.moedas', 'id')).toHaveLength(6);
  await sliced.close();
});
