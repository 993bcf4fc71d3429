import type { ModelKit } from 'lastro';

/** A personal loan model on four sources: the application database, events, a bureau's API and a partner's file. */
export default ({ defineModel, defineFeatures }: ModelKit) =>
  defineModel({
    name: 'pessoal',
    about: 'Crédito pessoal, 6 meses',
    area: 'CRD01',
    applications:
      'SELECT id AS proposta_id, criada_em AS data_proposta, cpf, comprometimento, inadimplente FROM credito.propostas',
    customer: 'cpf',
    months: 6,
    features: [
      defineFeatures({
        table: 'silver.bureau_pf',
        key: 'cpf',
        knownAt: 'recebido_em',
        eventAt: 'data_referencia',
        maxAgeDays: 90,
        values: { pontuacao_bureau: { latest: 'pontuacao' } },
      }),
      defineFeatures({
        table: 'credito.eventos',
        key: 'cpf',
        knownAt: 'ocorrido_em',
        values: { atrasos_180d: { aggregate: 'count', days: 180, where: { tipo: 'atraso' } } },
      }),
      defineFeatures({
        table: 'credito.folha',
        key: 'documento',
        knownAt: 'enviado_em',
        maxAgeDays: 60,
        values: { salario: { latest: 'salario' } },
      }),
    ],
    variables: {
      comprometimento: {
        kind: 'number',
        trend: 'rising',
        reason: 'Parcela em % da renda',
        source: 'proposta',
      },
      pontuacao_bureau: {
        kind: 'number',
        trend: 'falling',
        reason: 'Pontuação no bureau',
        source: 'bureau',
        missing: 'O bureau não conhece o cliente',
      },
      atrasos_180d: {
        kind: 'number',
        trend: 'rising',
        reason: 'Atrasos nos últimos 180 dias',
        source: 'cobrança',
      },
      salario: {
        kind: 'number',
        trend: 'falling',
        reason: 'Salário',
        source: 'folha de pagamento',
        missing: 'O cliente não está na folha',
      },
    },
    approve: { maxProbability: 0.2 },
  });
