import type { LakeView } from '../lake/lake.ts';

/** Portable SQL for the São Paulo date of a timestamp. */
export const dayOf = (instant: string): string => `CAST(${instant} AT TIME ZONE 'America/Sao_Paulo' AS DATE)`;

/**
 * Views for the most common questions, in SQL that works on DuckDB, Trino and Athena. Medians use window
 * functions, because each engine names its median function differently.
 */
export const deskViews: readonly LakeView[] = [
  {
    name: 'gold.resultado_das_ordens',
    about: 'Quantas ordens houve por dia, área, plataforma e meio, e o que aconteceu com elas',
    sql: `
SELECT ${dayOf('e.data_criacao')} AS dia, e.area_id, a.nome_area, e.plataforma_id, e.meio_assinatura_id,
  count(*) AS ordens,
  count(CASE WHEN e.coro_completo THEN 1 END) AS com_quorum,
  count(CASE WHEN NOT e.coro_completo THEN 1 END) AS sem_quorum,
  count(CASE WHEN e.coro_completo IS NULL AND e.status_envelope = 'falha' THEN 1 END) AS encerradas,
  count(CASE WHEN e.status_envelope IN ('rascunho', 'em_processamento') THEN 1 END) AS abertas
FROM gold.envelopes e
LEFT JOIN gold.areas a ON a.area_id = e.area_id
GROUP BY 1, 2, 3, 4, 5`,
  },
  {
    name: 'gold.motivos_sem_quorum',
    about: 'Por que ordens não tinham quem pudesse assinar, por dia e área',
    sql: `
SELECT ${dayOf('data_criacao')} AS dia, area_id, plataforma_id, meio_assinatura_id, motivo_falha, count(*) AS ordens
FROM gold.envelopes
WHERE NOT coro_completo
GROUP BY 1, 2, 3, 4, 5`,
  },
  {
    name: 'gold.tempo_por_etapa',
    about: 'Onde as ordens passam o tempo: etapas e parceiros esperados, por dia e área',
    sql: `
SELECT dia, area_id, etapa, parceiro, count(*) AS etapas, sum(duracao_ms) AS total_ms,
  min(CASE WHEN lugar >= 0.5 * quantas THEN duracao_ms END) AS mediana_ms,
  min(CASE WHEN lugar >= 0.95 * quantas THEN duracao_ms END) AS p95_ms
FROM (
  SELECT dia, area_id, etapa, parceiro, duracao_ms,
    row_number() OVER (PARTITION BY dia, area_id, etapa, parceiro ORDER BY duracao_ms) AS lugar,
    count(*) OVER (PARTITION BY dia, area_id, etapa, parceiro) AS quantas
  FROM (SELECT ${dayOf('inicio')} AS dia, area_id, etapa, parceiro, duracao_ms
        FROM gold.etapas_envelope WHERE fim IS NOT NULL) terminadas
) ordenadas
GROUP BY dia, area_id, etapa, parceiro`,
  },
  {
    name: 'gold.custo_por_parceiro',
    about: 'O que os parceiros custaram e demoraram, por dia, fluxo e área',
    sql: `
SELECT dia, parceiro, fluxo, area_id, sum(consultas) AS consultas,
  sum(CASE WHEN resultado <> 'ok' THEN consultas ELSE 0 END) AS falhas,
  CAST(sum(duracao_ms) AS DOUBLE) / sum(consultas) AS media_ms, sum(custo) AS custo
FROM gold.consultas_parceiros
WHERE resultado <> 'cancelled'
GROUP BY dia, parceiro, fluxo, area_id`,
  },
  {
    name: 'gold.adocao_por_area',
    about: 'Que áreas usam a mesa, desde quando e quanto',
    sql: `
SELECT e.area_id, a.nome_area, a.centro_custo, ${dayOf('min(e.data_criacao)')} AS primeira_ordem,
  ${dayOf('max(e.data_criacao)')} AS ultima_ordem, count(*) AS ordens,
  count(DISTINCT e.plataforma_id) AS plataformas, count(DISTINCT e.meio_assinatura_id) AS meios
FROM gold.envelopes e
LEFT JOIN gold.areas a ON a.area_id = e.area_id
GROUP BY e.area_id, a.nome_area, a.centro_custo`,
  },
];
