# The order desk, from gold.ordens. Each reader sees the orders of their own areas. See docs/data/dashboards.md.
id: ordens
name: Mesa de ordens
about: Ordens e valores, pela data de criação
sharedWith: '*'
panels:
  - { query: ordens-quantidade, show: figure }
  - { query: ordens-valor, show: figure }
  - { query: ordens-valor-por-mes, show: chart }
  - { query: ordens-por-situacao, show: chart }
  - { query: ordens-maiores-empresas, show: chart }
  - { query: ordens-valor-por-ato, show: chart }
queries:
  - id: ordens-quantidade
    name: Ordens
    parameters: &periodo
      - { name: de, type: date }
      - { name: ate, type: date }
    sql: |
      SELECT count(*) AS criadas, count(*) FILTER (com_quorum) AS "com quórum",
        count(*) FILTER (NOT com_quorum) AS "sem quórum", count(dia_assinatura) AS assinadas
      FROM gold.ordens
      WHERE ($de IS NULL OR data_criacao >= $de) AND ($ate IS NULL OR data_criacao < $ate::DATE + 1)

  - id: ordens-valor
    name: Valor
    parameters: *periodo
    chart: { axis: pedido, units: { pedido: reais, assinado: reais } }
    sql: |
      SELECT coalesce(sum(valor), 0) AS pedido, coalesce(sum(valor) FILTER (dia_assinatura IS NOT NULL), 0) AS assinado
      FROM gold.ordens
      WHERE ($de IS NULL OR data_criacao >= $de) AND ($ate IS NULL OR data_criacao < $ate::DATE + 1)

  - id: ordens-valor-por-mes
    name: Valor por mês
    parameters: *periodo
    chart: { axis: mês, type: columns, units: { pedido: reais, assinado: reais } }
    sql: |
      SELECT strftime(data_criacao, '%m/%Y') AS mês, sum(valor) AS pedido,
        sum(valor) FILTER (dia_assinatura IS NOT NULL) AS assinado
      FROM gold.ordens
      WHERE ($de IS NULL OR data_criacao >= $de) AND ($ate IS NULL OR data_criacao < $ate::DATE + 1)
      GROUP BY ALL ORDER BY min(data_criacao)

  - id: ordens-por-situacao
    name: Ordens por situação
    parameters: *periodo
    chart: { axis: situação, type: bars }
    sql: |
      SELECT situacao AS situação, count(*) AS ordens
      FROM gold.ordens
      WHERE ($de IS NULL OR data_criacao >= $de) AND ($ate IS NULL OR data_criacao < $ate::DATE + 1)
      GROUP BY ALL ORDER BY 2 DESC

  - id: ordens-maiores-empresas
    name: Dez maiores empresas
    parameters: *periodo
    chart: { axis: empresa, type: bars, units: { valor: reais } }
    sql: |
      SELECT arg_max(empresa, data_criacao) AS empresa, sum(valor) AS valor
      FROM gold.ordens
      WHERE ($de IS NULL OR data_criacao >= $de) AND ($ate IS NULL OR data_criacao < $ate::DATE + 1)
        AND empresa <> 'Pessoa física' AND valor IS NOT NULL
      GROUP BY documento_pseudonimo ORDER BY 2 DESC LIMIT 10

  - id: ordens-valor-por-ato
    name: Valor por ato
    parameters: *periodo
    chart: { axis: ato, type: bars, units: { valor: reais } }
    sql: |
      SELECT ato, sum(valor) AS valor
      FROM gold.ordens
      WHERE ($de IS NULL OR data_criacao >= $de) AND ($ate IS NULL OR data_criacao < $ate::DATE + 1)
        AND valor IS NOT NULL
      GROUP BY ALL ORDER BY 2 DESC
