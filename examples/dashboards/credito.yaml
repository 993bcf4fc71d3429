# A dashboard over the tables of examples/models/pipelines. See docs/data/dashboards.md.
id: credito
name: Crédito
about: Capital de giro a empresas, pela data da proposta
sharedWith: CRD01
panels:
  - { query: credito-volume, show: figure }
  - { query: credito-aprovacao, show: figure }
  - { query: credito-volume-por-mes, show: chart }
  - { query: credito-aprovacao-por-mes, show: chart }
  - { query: credito-inadimplencia-por-safra, show: chart }
  - { query: credito-retorno-por-faixa, show: chart }
queries:
  - id: credito-volume
    name: Volume
    parameters: &filtros
      - { name: de, type: date }
      - { name: ate, type: date }
      - { name: uf, type: text }
    sql: |
      SELECT count(*) AS contratos, sum(p.valor) AS reais_concedidos
      FROM gold.variaveis_credito p JOIN gold.resultados_credito r USING (proposta_id)
      WHERE ($de IS NULL OR p.data_proposta >= $de) AND ($ate IS NULL OR p.data_proposta <= $ate)
        AND ($uf IS NULL OR p.uf = upper($uf))

  - id: credito-aprovacao
    name: Aprovação
    parameters: *filtros
    sql: |
      SELECT count(*) AS propostas, round(100 * avg(p.aprovada::INT), 1) AS "% aprovadas"
      FROM gold.variaveis_credito p
      WHERE ($de IS NULL OR p.data_proposta >= $de) AND ($ate IS NULL OR p.data_proposta <= $ate)
        AND ($uf IS NULL OR p.uf = upper($uf))

  - id: credito-volume-por-mes
    name: Volume por mês
    parameters: *filtros
    sql: |
      SELECT date_trunc('month', p.data_proposta)::DATE AS mes, sum(p.valor) AS reais
      FROM gold.variaveis_credito p JOIN gold.resultados_credito r USING (proposta_id)
      WHERE ($de IS NULL OR p.data_proposta >= $de) AND ($ate IS NULL OR p.data_proposta <= $ate)
        AND ($uf IS NULL OR p.uf = upper($uf))
      GROUP BY ALL ORDER BY mes

  - id: credito-aprovacao-por-mes
    name: Aprovação por mês
    parameters: *filtros
    sql: |
      SELECT date_trunc('month', p.data_proposta)::DATE AS mes, round(100 * avg(p.aprovada::INT), 1) AS "% aprovadas"
      FROM gold.variaveis_credito p
      WHERE ($de IS NULL OR p.data_proposta >= $de) AND ($ate IS NULL OR p.data_proposta <= $ate)
        AND ($uf IS NULL OR p.uf = upper($uf))
      GROUP BY ALL ORDER BY mes

  - id: credito-inadimplencia-por-safra
    name: Inadimplência por safra
    about: Contratos com mais de 90 dias de atraso. Cada prazo aparece quando toda a safra o completa.
    parameters: *filtros
    chart: { axis: safra, value: '% inadimplentes', split: prazo }
    sql: |
      SELECT date_trunc('month', r.data_contrato)::DATE AS safra, 'em ' || meses || ' meses' AS prazo,
        round(100 * avg(coalesce(r.data_inadimplencia <= r.data_contrato + to_months(meses), false)::INT), 1) AS "% inadimplentes"
      FROM gold.variaveis_credito p JOIN gold.resultados_credito r USING (proposta_id), (VALUES (6), (12)) prazos (meses)
      WHERE ($de IS NULL OR p.data_proposta >= $de) AND ($ate IS NULL OR p.data_proposta <= $ate)
        AND ($uf IS NULL OR p.uf = upper($uf))
        AND last_day(r.data_contrato) + to_months(meses) < current_date
      GROUP BY ALL ORDER BY safra, prazo DESC

  - id: credito-retorno-por-faixa
    name: Retorno por faixa de pontuação
    about: Resultado sobre o valor concedido, pela pontuação no bureau, dos contratos com mais de um ano.
    parameters: *filtros
    chart: { axis: faixa, value: '% de retorno' }
    sql: |
      SELECT CASE WHEN p.pontuacao_bureau IS NULL THEN 'sem' WHEN p.pontuacao_bureau < 400 THEN 'até 399'
          ELSE least(p.pontuacao_bureau // 100 * 100, 800) || '+' END AS faixa, count(*) AS contratos,
        round(100 * sum(r.resultado) / sum(p.valor), 1) AS "% de retorno"
      FROM gold.variaveis_credito p JOIN gold.resultados_credito r USING (proposta_id)
      WHERE ($de IS NULL OR p.data_proposta >= $de) AND ($ate IS NULL OR p.data_proposta <= $ate)
        AND ($uf IS NULL OR p.uf = upper($uf))
        AND r.data_contrato + INTERVAL 1 YEAR < current_date
      GROUP BY ALL ORDER BY min(p.pontuacao_bureau)
