import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { other, series } from '../../../test/services/builders/lineage-pipelines.ts';
import { type DuckSession, openDuckDb } from '../../platform/duckdb/session.ts';
import { definePipeline } from '../define.ts';
import { lineageText } from './lineage-text.ts';
import { type Dataset, lineageOf, pipelineLineage } from './pipeline-lineage.ts';

let session: DuckSession;
let datasets: Dataset[];
beforeAll(async () => {
  session = await openDuckDb();
  datasets = await pipelineLineage(session.connection, [series, other]);
});
afterAll(() => session.close());

const origins = (table: string, field: string): string[] =>
  (datasets.find(({ name }) => name === table)?.fields.find(({ name }) => name === field)?.origins ?? []).map(
    ({ table: of, column, derivation }) => `${of}.${column} ${derivation}`,
  );

describe('pipeline lineage', () => {
  it('traces columns from the API field to the gold table', () => {
    expect(origins('bronze.series', 'corpo.valor')).toEqual(['source.series.valor IDENTITY']);
    expect(origins('silver.series', 'taxa')).toEqual(['bronze.series.corpo.valor TRANSFORMATION']);
    expect(origins('silver.series', 'fonte')).toEqual(['bronze.series.corpo.origem.nome IDENTITY']);
    expect(origins('silver.series', 'serie')).toEqual(['bronze.series.fatia.serie TRANSFORMATION']);
    expect(origins('gold.mensal', 'soma')).toEqual(['silver.series.taxa AGGREGATION']);
    expect(origins('gold.mensal', 'prova')).toEqual(['silver.series.captura_id AGGREGATION']);
    expect(origins('gold.anual', 'soma')).toEqual(['gold.mensal.soma AGGREGATION']);
    expect(datasets.flatMap(({ unresolved }) => unresolved)).toEqual([]);
  });

  it('traces the columns of a stream pipeline from the bronze table of the stream', async () => {
    const limits = definePipeline({
      name: 'limites',
      about: 'a stream of a test',
      source: { kind: 'stream', name: 'limits' },
      windows: [{ every: 'minute', from: '2024-01-01' }],
      silver: { columns: { limite: { type: 'string', from: 'documento.limite' } }, key: ['limite'] },
    });
    const found = await pipelineLineage(session.connection, [limits]);
    expect(found.map(({ name }) => name)).toEqual(['source.limites', 'bronze.limits', 'silver.limites']);
    expect(found[2]?.fields[0]?.origins).toMatchObject([
      { table: 'bronze.limits', column: 'documento.limite' },
    ]);
    expect(datasets.find(({ name }) => name === 'silver.series')?.influences).toEqual([
      { table: 'bronze.series', column: 'corpo.valor', influence: 'FILTER' },
    ]);
  });

  it('the lineage omits a gold table whose SQL is invalid, and keeps the other gold tables', async () => {
    const gold = [{ name: 'quebrada', sql: 'SELEKT 1 FROM silver.outra', key: ['um'] }];
    const found = await pipelineLineage(session.connection, [series, definePipeline({ ...other, gold })]);
    expect(found.flatMap(({ layer, name }) => (layer === 'gold' ? [name] : []))).toEqual([
      'gold.mensal',
      'gold.anual',
    ]);
  });

  it("a pipeline's lineage includes the datasets derived from it, and a table's lineage includes only the datasets that it comes from", () => {
    const names = (of: string): string[] => lineageOf(datasets, of).map(({ name }) => name);
    expect(names('series')).toEqual([
      'source.series',
      'bronze.series',
      'silver.series',
      'source.outra',
      'bronze.outra',
      'silver.outra',
      'gold.mensal',
      'gold.anual',
      'gold.junta',
    ]);
    expect(names('gold.anual')).toEqual([
      'source.series',
      'bronze.series',
      'silver.series',
      'gold.mensal',
      'gold.anual',
    ]);
    expect(names('nada')).toEqual([]);
  });

  it('formats lineage as a tree', () => {
    expect(lineageText(lineageOf(datasets, 'gold.anual')).split('\n\n').slice(2)).toEqual([
      `silver.series  ← bronze.series
├─ serie ← bronze.series.fatia.serie (computed)
├─ data  ← bronze.series.corpo.data (computed)
├─ taxa  ← bronze.series.corpo.valor (computed)
├─ fonte ← bronze.series.corpo.origem.nome
└─ filter: bronze.series.corpo.valor`,
      `gold.mensal  ← silver.series
├─ mes   ← silver.series.data (computed)
├─ soma  ← silver.series.taxa (aggregated)
├─ prova ← silver.series.captura_id (aggregated)
└─ group by: silver.series.data`,
      `gold.anual  ← gold.mensal
├─ ano  ← gold.mensal.mes (computed)
├─ soma ← gold.mensal.soma (aggregated)
└─ group by: gold.mensal.mes`,
    ]);
  });
});
