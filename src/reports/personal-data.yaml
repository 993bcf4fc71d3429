# The format is in src/platform/privacy/catalogue.ts.
- name: reports
  purpose: Answer requests for the history of orders
  people: Whoever a report is about or is sent to, by CPF, name or e-mail address in its request
  ground: Legal obligation and the exercise of rights (LGPD, art. 7, II and VI)
  retention: Files for REPORT_KEEP_HOURS, requests for a year, schedules until they end or are deleted
  pt:
    name: Relatórios
    purpose: Atender a pedidos de histórico de ordens
    people: Pessoas de que um relatório trata ou que o recebem
    ground: Obrigação legal e exercício regular de direitos (LGPD, art. 7º, II e VI)
    retention: Arquivos por REPORT_KEEP_HOURS, pedidos por 1 ano, agendamentos até o fim ou a exclusão
  tables:
    relatorios:
      redacted: finalidade pedido visao avisar nome_arquivo mensagem_falha erro_consulta
      busy: status_relatorio = 'em_andamento'
      kept: cliente_id solicitante
      plain: relatorio_id origem impressao_digital status_relatorio motivo_falha repetido_por hash_sha256 tipo_conteudo objeto
        snapshot_id cobertura leituras codigo_verificacao aproveitado_de tabela_negada
    relatorios_programados: { kept: cliente_id solicitante direitos pedido falha, plain: programa_id cada }
    vez_relatorios: { kept: cliente_id solicitante }
  store:
    - { prefix: reports/, about: Report files, erasure: erased }
