import { definePipeline } from '../define.ts';

/**
 * IBGE: the full list of municipalities with their states. It has no dates, so changes are found by comparing
 * each response with the previous one; a missing row counts as removed.
 *
 * The newest municipality has no `microrregiao`, so the state is read from the immediate region (região
 * imediata), which every municipality has.
 */
export default definePipeline({
  name: 'ibge_localidades',
  about: 'IBGE: municipalities and their states',
  source: {
    kind: 'http',
    base: { env: 'IBGE_URL', default: 'https://servicodados.ibge.gov.br' },
    path: '/api/v1/localidades/municipios',
    timeoutMs: 60_000,
  },
  windows: { full: true, every: 'day' },
  readers: 'lake',
  silver: {
    columns: {
      municipio_id: { type: 'int', from: 'id' },
      nome: { type: 'string', required: true, json: 'string' },
      uf: { type: 'string', from: 'regiao-imediata.regiao-intermediaria.UF.sigla', required: true },
      uf_id: { type: 'int', from: 'regiao-imediata.regiao-intermediaria.UF.id', required: true },
      uf_nome: { type: 'string', from: 'regiao-imediata.regiao-intermediaria.UF.nome' },
      regiao: { type: 'string', from: 'regiao-imediata.regiao-intermediaria.UF.regiao.sigla' },
      regiao_imediata: { type: 'string', from: 'regiao-imediata.nome' },
      microrregiao: { type: 'string', from: 'microrregiao.nome', doc: 'Null for the newest municipality' },
    },
    key: ['municipio_id'],
    // The minimum number of municipalities in a response. Without it, a truncated list would delete the
    // missing ones from silver.
    expects: () => 5_500,
  },
  freshness: { hours: 48 },
  checks: [
    { kind: 'row_count', min: 5_500, max: 6_000, onFail: 'stop' },
    {
      kind: 'sql',
      name: 'estado do código',
      sql: 'SELECT * FROM silver.ibge_localidades WHERE CAST(floor(municipio_id / 100000.0) AS INTEGER) <> uf_id',
    },
  ],
  gold: [
    {
      name: 'municipios_por_uf',
      sql: 'SELECT uf, max(uf_nome) AS uf_nome, max(regiao) AS regiao, count(*) AS municipios FROM silver.ibge_localidades GROUP BY uf',
      dialect: 'portable',
      key: ['uf'],
    },
  ],
});
