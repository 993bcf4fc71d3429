import { definePipeline } from '../../../src/pipelines/define.ts';

/**
 * A pipeline with a source parameter (`slices`), SQL for its silver table, and two gold tables, the second
 * built from the first.
 */
export const series = definePipeline({
  name: 'series',
  about: 'a series of a test',
  source: {
    kind: 'http',
    base: { env: 'SERIES_URL', default: 'https://api.example' },
    path: '/dados/{slice.serie}?de={from:date}',
  },
  windows: [{ every: 'day', from: '2024-01-01' }],
  slices: [{ serie: '11' }],
  silver: {
    columns: {
      serie: { type: 'int', from: { slice: 'serie' } },
      data: { type: 'date', format: 'dd/MM/yyyy' },
      valor: { type: 'decimal(18,6)', doc: 'Per cent' },
      fonte: { type: 'string', from: 'origem.nome' },
    },
    key: ['serie', 'data'],
    sql: 'SELECT _registro, serie, data, valor / 100 AS taxa, fonte FROM registros WHERE valor IS NOT NULL',
  },
  gold: [
    {
      name: 'anual',
      sql: 'SELECT year(mes) AS ano, sum(soma) AS soma FROM gold.mensal GROUP BY 1',
      key: ['ano'],
    },
    {
      name: 'mensal',
      sql: "SELECT CAST(date_trunc('month', data) AS DATE) AS mes, sum(taxa) AS soma, max(captura_id) AS prova FROM silver.series GROUP BY 1",
      key: ['mes'],
    },
  ],
});

/** A second pipeline, whose gold table also reads a gold table of the pipeline `series`. */
export const other = definePipeline({
  ...series,
  name: 'outra',
  gold: [
    {
      name: 'junta',
      sql: 'SELECT o.fonte, m.soma FROM silver.outra o CROSS JOIN gold.mensal m',
      key: ['fonte'],
    },
  ],
});
