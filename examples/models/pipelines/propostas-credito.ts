import type { PipelineKit } from 'lastro';

/** Credit applications, with each company's features as of the application date. */
export default ({ definePipeline }: PipelineKit) =>
  definePipeline({
    name: 'propostas_credito',
    about: 'Propostas de capital de giro, uma linha por proposta (dono: Crédito a Empresas)',
    source: {
      kind: 'http',
      base: {
        env: 'CREDITO_URL',
        default: `http://127.0.0.1:${process.env.LASTRO_SANDBOX_PORT || 8081}/apis/credito`,
      },
      path: '/propostas?de={from:date}&ate={last:date}',
    },
    zone: 'America/Sao_Paulo',
    windows: [{ every: 'day', from: '2025-01-01' }],
    readers: { areas: ['CRD01'] },
    silver: {
      columns: {
        proposta_id: { type: 'string' },
        empresa_id: { type: 'string', required: true, doc: 'Identificador opaco da empresa' },
        data_proposta: { type: 'date', required: true },
        valor: { type: 'decimal(14,2)', required: true, doc: 'Valor pedido, em reais' },
        uf: { type: 'string' },
        setor: { type: 'string' },
        faturamento_mensal: { type: 'decimal(14,2)', doc: 'Informado na proposta, em reais' },
        meses_atividade: { type: 'int' },
        aprovada: { type: 'boolean', required: true },
        propensao: {
          type: 'decimal(5,4)',
          required: true,
          doc: 'Chance com que foi aprovada: abaixo de 1, foi uma recusada que se quis conhecer',
        },
      },
      key: ['proposta_id'],
      partition: { column: 'data_proposta', by: 'month' },
    },
    checks: [
      { kind: 'range', column: 'valor', min: 1, onFail: 'quarantine' },
      { kind: 'range', column: 'propensao', min: '0.0001', max: 1, onFail: 'quarantine' },
      { kind: 'unique', columns: ['proposta_id'], onFail: 'stop' },
    ],
    freshness: { hours: 48 },
    gold: [
      {
        name: 'variaveis_credito',
        about: 'Uma linha por proposta de crédito, com o que se sabia da empresa na sua data',
        columns: {
          valor: { doc: 'Valor pedido, em reais' },
          pontuacao_bureau: { doc: 'Score do bureau na data da proposta' },
          uso_limite: { doc: 'Parte do limite da conta em uso, de 0 a 1' },
        },
        // A point-in-time join on both the reference date of a report and the date on which it was received.
        // A report that arrived after the application could leak the outcome.
        sql: `SELECT p.proposta_id, p.data_proposta, p.valor, p.aprovada, p.propensao, p.uf, p.setor, p.meses_atividade,
       CAST(p.valor / NULLIF(p.faturamento_mensal, 0) AS DECIMAL(10, 2)) AS valor_por_faturamento,
       b.pontuacao_bureau, b.atrasos_12m, b.consultas_3m, c.uso_limite, c.dias_de_caixa
FROM silver.propostas_credito p
LEFT JOIN (
  SELECT p.proposta_id, b.pontuacao_bureau, b.atrasos_12m, b.consultas_3m,
         row_number() OVER (PARTITION BY p.proposta_id ORDER BY b.data_referencia DESC, b.data_conhecimento DESC) AS ordem
  FROM silver.propostas_credito p
  JOIN silver.bureau_credito b ON b.empresa_id = p.empresa_id AND b.data_conhecimento <= p.data_proposta
) b ON b.proposta_id = p.proposta_id AND b.ordem = 1
LEFT JOIN (
  SELECT p.proposta_id, c.uso_limite, c.dias_de_caixa,
         row_number() OVER (PARTITION BY p.proposta_id ORDER BY c.data_referencia DESC) AS ordem
  FROM silver.propostas_credito p
  JOIN silver.contas_credito c ON c.empresa_id = p.empresa_id AND c.data_referencia < p.data_proposta
) c ON c.proposta_id = p.proposta_id AND c.ordem = 1`,
        key: ['proposta_id'],
      },
    ],
  });
