import { definePipeline } from 'lastro';

/**
 * Loads five years of Brazil's monthly inflation from the central bank's API, and compounds it by year. It reads the
 * sandbox of `lastro up`, unless you set BCB_SGS_URL=https://api.bcb.gov.br.
 */
export default definePipeline({
  name: 'inflacao',
  about: 'IPCA by month and by year',
  readers: 'lake',
  source: {
    kind: 'http',
    base: { env: 'BCB_SGS_URL', default: 'https://api.bcb.gov.br' },
    path: '/dados/serie/bcdata.sgs.433/dados?formato=json&dataInicial=01/01/2020&dataFinal=31/12/2024',
  },
  windows: { full: true, every: 'day' },
  silver: {
    columns: {
      data: { type: 'date', format: 'dd/MM/yyyy' },
      valor: { type: 'decimal(6,2)', doc: 'Per cent in the month' },
    },
    key: ['data'],
  },
  gold: [
    {
      name: 'inflacao_anual',
      key: ['ano'],
      sql: `SELECT year(data) AS ano, CAST(100 * (product(1 + valor / 100) - 1) AS DECIMAL(6, 2)) AS ipca
            FROM silver.inflacao GROUP BY ano`,
    },
  ],
});
