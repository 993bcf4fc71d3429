import type { PipelineKit } from 'lastro';

/** Credit contracts and their outcomes. */
export default ({ definePipeline }: PipelineKit) =>
  definePipeline({
    name: 'contratos_credito',
    about: 'Contratos de capital de giro (dono: Crédito a Empresas)',
    source: {
      kind: 'http',
      base: {
        env: 'CREDITO_URL',
        default: `http://127.0.0.1:${process.env.LASTRO_SANDBOX_PORT || 8081}/apis/credito`,
      },
      path: '/contratos?de={from:date}&ate={last:date}',
    },
    zone: 'America/Sao_Paulo',
    windows: [{ every: 'day', from: '2025-01-01' }],
    readers: { areas: ['CRD01'] },
    silver: {
      columns: {
        contrato_id: { type: 'string' },
        proposta_id: { type: 'string', required: true },
        data_contrato: { type: 'date', required: true },
        valor: { type: 'decimal(14,2)', required: true },
      },
      key: ['contrato_id'],
      partition: { column: 'data_contrato', by: 'month' },
    },
    checks: [{ kind: 'unique', columns: ['proposta_id'], onFail: 'stop' }],
    freshness: { hours: 48 },
    gold: [
      {
        name: 'resultados_credito',
        about: 'Uma linha por contrato de crédito, com a inadimplência e o resultado',
        columns: {
          data_inadimplencia: { doc: 'Quando o atraso passou de 90 dias' },
          resultado: { doc: 'Ganho ou perda até agora, em reais' },
        },
        sql: `SELECT c.proposta_id, c.data_contrato,
       min(CASE WHEN e.tipo = 'inadimplencia' THEN e.data_evento END) AS data_inadimplencia,
       CAST(sum(e.resultado) AS DECIMAL(18, 2)) AS resultado
FROM silver.contratos_credito c
LEFT JOIN silver.eventos_credito e ON e.contrato_id = c.contrato_id
GROUP BY c.proposta_id, c.data_contrato`,
        key: ['proposta_id'],
      },
    ],
  });
