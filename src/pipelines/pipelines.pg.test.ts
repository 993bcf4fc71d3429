import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  jsonResponse,
  type PipelineFixture,
  pipelineFixture,
  type TestApi,
} from '../../test/services/builders/pipelines.ts';
import { type TestDatabase, testDatabase } from '../../test/services/servers/postgres.ts';
import { findHoles, listIntervals } from '../platform/ledger/queries.ts';
import { definePipeline } from './define.ts';

const quotes: Record<string, string> = {
  '2024-01-02': '0.017089',
  '2024-01-03': '0.017090',
  '2024-01-04': '0.017100',
};

const pipeline = definePipeline({
  name: 'selic',
  about: 'a series of a test',
  source: {
    kind: 'http',
    base: { env: 'SELIC_URL', default: 'http://127.0.0.1:9' },
    path: '/dados?de={from:dd/MM/yyyy}&ate={last:dd/MM/yyyy}',
  },
  windows: [{ every: 'day', from: '2024-01-01', lookback: 3 }],
  silver: {
    columns: {
      data: { type: 'date', format: 'dd/MM/yyyy' },
      valor: { type: 'decimal(18,6)', required: true },
    },
    key: ['data'],
  },
  gold: [
    {
      name: 'selic_mensal',
      sql: `SELECT CAST(date_trunc('month', data) AS DATE) AS mes, count(*) AS dias, sum(valor) AS soma FROM silver.selic GROUP BY 1`,
      key: ['mes'],
    },
  ],
});

const ddmmyyyy = (iso: string): string => iso.split('-').reverse().join('/');
const isoOf = (text: string | null): string => (text ?? '').split('/').reverse().join('-');

const api: TestApi = ({ url }) => {
  const { searchParams } = new URL(url);
  const [from, to] = [isoOf(searchParams.get('de')), isoOf(searchParams.get('ate'))];
  return jsonResponse(
    Object.entries(quotes)
      .filter(([day]) => day >= from && day <= to)
      .map(([day, valor]) => ({ data: ddmmyyyy(day), valor })),
  );
};

let database: TestDatabase;
let fixture: PipelineFixture;

beforeAll(async () => {
  database = await testDatabase();
  fixture = await pipelineFixture(database.pool, { api, at: '2024-01-04T02:00:00Z' });
});

afterAll(async () => {
  await fixture.close();
  await database.drop();
});

describe('runPipeline', () => {
  it('loads an API into bronze, silver and gold, and records the window as done in the interval ledger', async () => {
    const { windows, gold } = await fixture.run(pipeline);
    expect(windows).toMatchObject([{ state: 'done', report: { calls: 1, records: 2, added: 2 } }]);
    expect(gold).toEqual([{ gold: 'selic_mensal', state: 'done', rows: 1 }]);
    expect(await fixture.rows('silver.selic', 'data, valor')).toEqual([
      { data: '2024-01-02', valor: '0.017089' },
      { data: '2024-01-03', valor: '0.017090' },
    ]);
    expect(await fixture.rows('gold.selic_mensal')).toEqual([
      { mes: '2024-01-01', dias: '2', soma: '0.034179' },
    ]);
    expect(await fixture.rows('bronze.selic', 'status, registros, recusada')).toEqual([
      { status: 200, registros: 2, recusada: null },
    ]);
    const intervals = await listIntervals(database.pool, { pipeline: 'selic' });
    expect(intervals).toMatchObject([
      { state: 'done', source: 'daily', watermark: '2024-01-04T00:00:00.000Z' },
    ]);
    expect(await findHoles(database.pool, { pipeline: 'selic' })).toEqual([]);
  });

  it('a pipeline run loads nothing if no window is due', async () => {
    expect((await fixture.run(pipeline)).windows).toEqual([]);
  });

  it('replaces a value that the source has corrected, and keeps the old one in the history table with its validity period', async () => {
    quotes['2024-01-03'] = '0.018000';
    fixture.setClock('2024-01-05T02:00:00Z');
    const { windows, gold } = await fixture.run(pipeline);
    expect(windows).toMatchObject([{ state: 'done', report: { records: 3, added: 2, restated: 1 } }]);
    expect(gold).toMatchObject([{ state: 'done' }]);
    expect(await fixture.rows('silver.selic', 'data, valor')).toEqual([
      { data: '2024-01-02', valor: '0.017089' },
      { data: '2024-01-03', valor: '0.018000' },
      { data: '2024-01-04', valor: '0.017100' },
    ]);
    const [old] = await fixture.rows(
      'silver.selic_historico',
      'data, valor, valido_desde, valido_ate, motivo',
    );
    expect(old).toMatchObject({ data: '2024-01-03', valor: '0.017090', motivo: 'atualizada' });
    expect(String(old?.['valido_desde'])).toMatch(/^2024-01-04 02:00/);
    expect(String(old?.['valido_ate'])).toMatch(/^2024-01-05 02:00/);
  });
});
