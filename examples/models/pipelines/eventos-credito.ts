import type { PipelineKit } from 'lastro';

/** Contract events: overdue, more than 90 days overdue, paid. */
export default ({ definePipeline }: PipelineKit) =>
  definePipeline({
    name: 'eventos_credito',
    about: 'Atrasos, inadimplências e quitações dos contratos (dono: Cobrança)',
    source: {
      kind: 'http',
      base: {
        env: 'CREDITO_URL',
        default: `http://127.0.0.1:${process.env.LASTRO_SANDBOX_PORT || 8081}/apis/credito`,
      },
      path: '/eventos?de={from:date}&ate={last:date}',
      // A long timeout, because one request can return a year of events.
      timeoutMs: 120_000,
    },
    zone: 'America/Sao_Paulo',
    windows: [{ every: 'day', from: '2025-01-01' }],
    readers: { areas: ['CRD01'] },
    silver: {
      columns: {
        evento_id: { type: 'string' },
        contrato_id: { type: 'string', required: true },
        data_evento: { type: 'date', required: true },
        tipo: { type: 'string', required: true, doc: 'inadimplencia: mais de 90 dias de atraso' },
        resultado: { type: 'decimal(14,2)', doc: 'Ganho ou perda do contrato com o evento, em reais' },
      },
      key: ['evento_id'],
      partition: { column: 'data_evento', by: 'month' },
    },
    checks: [
      {
        kind: 'accepted_values',
        column: 'tipo',
        values: ['atraso_30', 'inadimplencia', 'quitacao'],
        onFail: 'quarantine',
      },
    ],
    freshness: { hours: 48 },
  });
