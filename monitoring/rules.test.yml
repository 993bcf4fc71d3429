# Run with `promtool test rules monitoring/rules.test.yml`. Lastro's built-in evaluator is tested with the same file.
rule_files: [rules.yml]
evaluation_interval: 15s
tests:
  - name: only a lasting wait for connections to a running database pages
    interval: 1m
    input_series:
      - { series: 'lastro_database_connections{service="worker",state="waiting"}', values: 3 3 3 0 3+0x16 }
      - { series: 'lastro_database_up{service="api"}', values: 1+0x4 0+0x6 1+0x8 }
    alert_rule_test:
      - { eval_time: 2m, alertname: ConnectionsShort, exp_alerts: [] }
      - { eval_time: 11m, alertname: ConnectionsShort, exp_alerts: [] }
      - { eval_time: 13m, alertname: ConnectionsShort, exp_alerts: [] }
      - eval_time: 18m
        alertname: ConnectionsShort
        exp_alerts:
          - exp_labels: { service: worker, type: infrastructure, severity: warning }
            exp_annotations:
              summary: Faltam conexões com o banco de dados em worker
              runbook: docs/runbooks/connections-short.md
  - name: a partner's breaker opens, tries, and closes again
    interval: 15s
    input_series:
      - series: 'lastro_partner_breaker_state{partner="people",instance="w1"}'
        values: '0x3 2x4 1 2x4 0x9'
      - series: 'lastro_partner_breaker_state{partner="people",instance="w2"}'
        values: '0x40'
    alert_rule_test:
      - { eval_time: 1m, alertname: PartnerAway, exp_alerts: [] }
      - eval_time: 2m15s
        alertname: PartnerAway
        exp_alerts:
          - exp_labels: { type: application, severity: warning, partner: people }
            exp_annotations:
              summary: O parceiro people não responde
              description: As ordens que precisam dele esperam e seguem sozinhas quando ele voltar.
              runbook: docs/runbooks/partner-away.md
      - { eval_time: 4m, alertname: PartnerAway, exp_alerts: [] }
  - name: orders wait for a partner whose breaker keeps closing
    interval: 15s
    input_series:
      - series: 'lastro_partner_breaker_state{partner="powers",instance="w1"}'
        values: '0 2 0 2 0 2 0x9'
      - series: 'lastro_orders_waiting{reason="waiting_partner",partner="powers",instance="w1"}'
        values: '0 3x5 0x9'
    alert_rule_test:
      - eval_time: 30s
        alertname: PartnerAway
        exp_alerts:
          - exp_labels: { type: application, severity: warning, partner: powers }
            exp_annotations:
              summary: O parceiro powers não responde
              description: As ordens que precisam dele esperam e seguem sozinhas quando ele voltar.
              runbook: docs/runbooks/partner-away.md
      - { eval_time: 2m, alertname: PartnerAway, exp_alerts: [] }
  - name: a failed integration names its operation, and is not announced as an outage
    interval: 15s
    input_series:
      - series: 'lastro_orders_waiting{reason="waiting_partner",partner="people",instance="w1"}'
        values: '0 3x5 0x9'
      - series: 'lastro_orders_integration_failed{partner="people",operation="civilRecords",instance="w1"}'
        values: '0 3x5 0x9'
    alert_rule_test:
      - eval_time: 30s
        alertname: PartnerAway
        exp_alerts:
          - exp_labels: { type: application, severity: warning, partner: people, operation: civilRecords }
            exp_annotations:
              summary: A integração com o parceiro people falhou na consulta civilRecords
              description: O parceiro responde, e esperar não resolve. Alguém precisa corrigir o adaptador ou os dados.
              runbook: docs/runbooks/partner-away.md
      - { eval_time: 2m, alertname: PartnerAway, exp_alerts: [] }
  - name: a failing check alerts with its own severity
    interval: 15s
    input_series:
      - series: 'lastro_pipeline_check_failed{pipeline="tarifas",check="teto",severity="critical",instance="w1"}'
        values: '1x4'
    alert_rule_test:
      - eval_time: 30s
        alertname: CheckFailed
        exp_alerts:
          - exp_labels: { type: business, severity: critical, pipeline: tarifas, check: teto }
            exp_annotations:
              summary: A verificação "teto" de tarifas falhou
              runbook: docs/runbooks/check-failed.md
  - name: lost events alert for one day after the latest loss
    interval: 1m
    input_series:
      - series: 'lastro_stream_loss_age_seconds{stream="limits",instance="w1"}'
        values: '86100+60x10'
      - series: 'lastro_stream_loss_age_seconds{stream="limits",instance="w2"}'
        values: '86110+60x10'
      - series: 'lastro_stream_loss_age_seconds{stream="payments",instance="w1"}'
        values: '90000+60x10'
    alert_rule_test:
      - eval_time: 4m
        alertname: StreamLostEvents
        exp_alerts:
          - exp_labels: { type: application, severity: warning, stream: limits }
            exp_annotations:
              summary: Eventos de limits expiraram na origem antes de serem lidos
              description: Eles faltam no lake até que o produtor os envie de novo.
              runbook: docs/runbooks/stream-lost-events.md
      - { eval_time: 6m, alertname: StreamLostEvents, exp_alerts: [] }
  - name: a partner rejects every call, and events go to quarantine
    interval: 15s
    input_series:
      - series: 'lastro_partner_consecutive_rejections{partner="powers",instance="w1"}'
        values: '0 1 3+2x10 0x5'
      - series: 'lastro_stream_quarantine_age_seconds{stream="limits",instance="w1"}'
        values: '5+15x300'
    alert_rule_test:
      - eval_time: 2m
        alertname: PartnerRejects
        exp_alerts:
          - exp_labels: { type: application, severity: warning, partner: powers }
            exp_annotations:
              summary: O parceiro powers recusa todas as chamadas
              description: Credencial ou endereço errado. As ordens que precisam dele esperam até que alguém corrija.
              runbook: docs/runbooks/partner-rejects.md
      - { eval_time: 4m, alertname: PartnerRejects, exp_alerts: [] }
      - eval_time: 2m
        alertname: StreamQuarantine
        exp_alerts:
          - exp_labels: { type: application, severity: warning, stream: limits }
            exp_annotations:
              summary: Eventos de limits foram para a quarentena
              description: Eles não estão na tabela do stream, nem nas que derivam dela.
              runbook: docs/runbooks/stream-quarantine.md
      - { eval_time: 65m, alertname: StreamQuarantine, exp_alerts: [] }
  - name: a counter that starts anew with its process is no fall; one failing request in a quiet minute is seen
    interval: 15s
    input_series:
      - series: 'lastro_http_request_duration_seconds_count{service="api",status="201"}'
        values: '0+10x20 0+10x20'
      - series: 'lastro_http_request_duration_seconds_count{service="api",status="503"}'
        values: '0x10 0+1x30'
    alert_rule_test:
      - { eval_time: 2m, alertname: RequestsFail, exp_alerts: [] }
      - eval_time: 8m
        alertname: RequestsFail
        exp_alerts:
          - exp_labels: { type: application, severity: critical }
            exp_annotations: { summary: '9,524% das requisições falham', runbook: docs/runbooks/requests-fail.md }
  - name: probes do not hide that every order fails
    interval: 15s
    input_series:
      - series: 'lastro_http_request_duration_seconds_count{route="/readyz",status="200"}'
        values: '0+15x40'
      - series: 'lastro_http_request_duration_seconds_count{route="/v1/orders",status="500"}'
        values: '0+0.25x40'
    alert_rule_test:
      - eval_time: 8m
        alertname: RequestsFail
        exp_alerts:
          - exp_labels: { type: application, severity: critical }
            exp_annotations: { summary: '100% das requisições falham', runbook: docs/runbooks/requests-fail.md }
  - name: a single failed request pages nobody
    interval: 15s
    input_series:
      - series: 'lastro_http_request_duration_seconds_count{route="/v1/orders",status="503"}'
        values: '1x24 2x20'
    alert_rule_test:
      - { eval_time: 9m, alertname: RequestsFail, exp_alerts: [] }
  - name: the 503s of a database restart page nobody, but as many 500s do
    interval: 15s
    input_series:
      - series: 'lastro_http_request_duration_seconds_count{route="/v1/orders",status="201"}'
        values: '0+10x80'
      - series: 'lastro_http_request_duration_seconds_count{route="/v1/orders",status="503"}'
        values: '0x20 5 10x58'
      - series: 'lastro_http_request_duration_seconds_count{route="/v1/orders",status="500"}'
        values: '0x60 5 10x18'
    alert_rule_test:
      - { eval_time: 7m30s, alertname: RequestsFail, exp_alerts: [] }
      - { eval_time: 9m, alertname: RequestsFail, exp_alerts: [] }
      - eval_time: 19m
        alertname: RequestsFail
        exp_alerts:
          - exp_labels: { type: application, severity: critical }
            exp_annotations: { summary: '4,762% das requisições falham', runbook: docs/runbooks/requests-fail.md }
  - name: two slow requests during restarts page nobody, but lasting slowness does
    interval: 15s
    input_series:
      - series: 'lastro_http_request_duration_seconds_bucket{service="api",route="/v1/orders",le="1"}'
        values: '100+2x101'
      - series: 'lastro_http_request_duration_seconds_bucket{service="api",route="/v1/orders",le="2.5"}'
        values: '100+2x20 143+2x3 152+2x35 226+4x40'
      - series: 'lastro_http_request_duration_seconds_bucket{service="api",route="/v1/orders",le="+Inf"}'
        values: '100+2x20 143+2x3 152+2x35 226+4x40'
    alert_rule_test:
      - { eval_time: 10m30s, alertname: RequestsSlow, exp_alerts: [] }
      - eval_time: 21m
        alertname: RequestsSlow
        exp_alerts:
          - exp_labels: { type: application, severity: warning, action: scale, service: api }
            exp_annotations:
              summary: Uma em cem requisições de ordens leva 2,47s ou mais
              runbook: docs/runbooks/requests-slow.md
  - name: a burst of slow requests every four minutes pages, and the alert stays between bursts
    interval: 15s
    input_series:
      - series: 'lastro_http_request_duration_seconds_bucket{service="api",route="/v1/orders",le="1"}'
        values: '100+2x79'
      - series: 'lastro_http_request_duration_seconds_bucket{service="api",route="/v1/orders",le="2.5"}'
        values: '100+2x15 142+2x15 184+2x15 226+2x15 268+2x15'
      - series: 'lastro_http_request_duration_seconds_bucket{service="api",route="/v1/orders",le="+Inf"}'
        values: '100+2x15 142+2x15 184+2x15 226+2x15 268+2x15'
    alert_rule_test:
      - eval_time: 15m
        alertname: RequestsSlow
        exp_alerts:
          - exp_labels: { type: application, severity: warning, action: scale, service: api }
            exp_annotations:
              summary: Uma em cem requisições de ordens leva 2,425s ou mais
              runbook: docs/runbooks/requests-slow.md
  - name: the last worker stops
    interval: 15s
    input_series:
      - series: 'lastro_running{part="worker",instance="w1"}'
        values: '1x4 0x40'
      - series: 'lastro_running{part="api",instance="a1"}'
        values: '1x40'
    alert_rule_test:
      - { eval_time: 1m, alertname: WorkerGone, exp_alerts: [] }
      - eval_time: 2m
        alertname: WorkerGone
        exp_alerts:
          - exp_labels: { type: infrastructure, severity: critical }
            exp_annotations:
              summary: Nenhum worker está em execução
              description: Ordens novas são aceitas, mas nenhuma é decidida.
              runbook: docs/runbooks/worker-gone.md
  - name: a data worker alone misses no desk, and is missed itself
    interval: 15s
    input_series:
      - series: 'lastro_role_used{role="desk",instance="d1"}'
        values: '0x40'
      - series: 'lastro_role_used{role="data",instance="d1"}'
        values: '1x40'
      - series: 'lastro_running{part="data",instance="d1"}'
        values: '1x16 0x24'
    alert_rule_test:
      - { eval_time: 3m, alertname: WorkerGone, exp_alerts: [] }
      - { eval_time: 3m, alertname: ApiGone, exp_alerts: [] }
      - { eval_time: 3m, alertname: DataWorkerGone, exp_alerts: [] }
      - eval_time: 7m
        alertname: DataWorkerGone
        exp_alerts:
          - exp_labels: { type: infrastructure, severity: warning }
            exp_annotations:
              summary: Nenhum worker de dados está em execução
              description: As tabelas do lake não são atualizadas nem mantidas.
              runbook: docs/runbooks/data-worker-gone.md
  - name: a standby is silent until the active region stops renewing the lease
    interval: 15s
    input_series:
      - series: 'lastro_region_active{service="worker",instance="w1"}'
        values: '0x40'
      - series: 'lastro_region_lease_age_seconds{service="worker",instance="w1"}'
        values: '2x20 15+15x19'
    alert_rule_test:
      - { eval_time: 5m, alertname: WorkerGone, exp_alerts: [] }
      - { eval_time: 5m, alertname: NoActiveRegion, exp_alerts: [] }
      - eval_time: 9m
        alertname: NoActiveRegion
        exp_alerts:
          - exp_labels: { type: infrastructure, severity: critical }
            exp_annotations:
              summary: A região reserva não vê nenhuma região ativa
              description: Se a região ativa foi perdida, nenhuma ordem é aceita até o failover.
              runbook: docs/runbooks/no-active-region.md
  - name: an area with few orders does not alert on its rate
    interval: 15s
    input_series:
      - series: 'lastro_orders_decided_total{area="CRD01",verdict="no_quorum"}'
        values: '0+1x400'
      - series: 'lastro_orders_decided_total{area="CRD01",verdict="quorum"}'
        values: '0x400'
      - series: 'lastro_orders_decided_total{area="CRD02",verdict="no_quorum"}'
        values: '0x390 1x10'
    alert_rule_test:
      - eval_time: 80m
        alertname: QuorumRateFell
        exp_alerts:
          - exp_labels: { type: business, severity: warning, area: CRD01 }
            exp_annotations:
              summary: 100% das ordens de CRD01 ficam sem quórum
              runbook: docs/runbooks/quorum-rate-fell.md
  - name: a disk fills, tokens are tried, a table is late, a job gives up
    interval: 15s
    input_series:
      - series: 'lastro_lake_export_lag_seconds{instance="w1"}'
        values: '9x4 360x20'
      - series: 'lastro_disk_free_bytes{service="worker"}'
        values: '50x4 5x20'
      - series: 'lastro_disk_size_bytes{service="worker"}'
        values: '100x24'
      - series: 'lastro_refused_tokens{address="203.0.113.7"}'
        values: '_x4 250x4 _x20'
      - series: 'lastro_pipeline_table_age_hours{pipeline="bcb",table="sgs",part=""}'
        values: '30x24'
      - series: 'lastro_pipeline_table_target_hours{pipeline="bcb",table="sgs",part=""}'
        values: '26x24'
      - series: 'lastro_jobs_stuck{queue="delivery_dead"}'
        values: '0x4 3x20'
      - series: 'lastro_stream_behind_seconds{instance="w1",stream="powers"}'
        values: '5x4 300x20'
      - series: 'lastro_stream_behind_seconds{instance="w1",stream="cards"}'
        values: '5x24'
    alert_rule_test:
      - eval_time: 1m
        alertname: StreamBehind
        exp_alerts: []
      - eval_time: 3m
        alertname: StreamBehind
        exp_alerts:
          - exp_labels: { type: application, severity: warning, stream: powers }
            exp_annotations:
              summary: Os eventos de powers estão atrasados
              description: Faltam no lake os publicados há mais de 5m 0s.
              runbook: docs/runbooks/stream-behind.md
      - eval_time: 2m
        alertname: DiskNearlyFull
        exp_alerts:
          - exp_labels: { type: infrastructure, severity: critical, service: worker }
            exp_annotations:
              summary: Só 5% do disco está livre
              description: Com o disco cheio nada mais é aceito.
              runbook: docs/runbooks/disk-nearly-full.md
      - eval_time: 90s
        alertname: TokensTried
        exp_alerts:
          - exp_labels: { type: security, severity: warning, action: block, address: 203.0.113.7 }
            exp_annotations:
              summary: 250 tokens recusados em um minuto, do endereço 203.0.113.7
              runbook: docs/runbooks/tokens-tried.md
      - eval_time: 2m
        alertname: TableLate
        exp_alerts:
          - exp_labels: { type: application, severity: info, pipeline: bcb, table: sgs }
            exp_annotations: { summary: A tabela sgs está atrasada, runbook: docs/runbooks/table-late.md }
      - eval_time: 2m
        alertname: FiguresLate
        exp_alerts:
          - exp_labels: { type: application, severity: warning }
            exp_annotations:
              summary: Indicadores e lake estão 6m 0s atrás da mesa
              runbook: docs/runbooks/figures-late.md
      - eval_time: 2m
        alertname: JobsDead
        exp_alerts:
          - exp_labels: { type: application, severity: warning, action: redrive, queue: delivery_dead }
            exp_annotations:
              summary: 'Tarefas de delivery_dead que pararam: 3'
              runbook: docs/runbooks/jobs-dead.md
  - name: a credit model is off, and people wait for their answers
    interval: 15s
    input_series:
      - series: 'lastro_model_finding{model="giro_pj",severity="critical",finding="auc",title="A AUC caiu",instance="w1"}'
        values: '0x4 1x20'
      - series: 'lastro_decision_reviews_due{instance="w1"}'
        values: '0x4 3x20'
    alert_rule_test:
      - { eval_time: 1m, alertname: CreditModelOff, exp_alerts: [] }
      - eval_time: 3m
        alertname: CreditModelOff
        exp_alerts:
          - exp_labels: { type: business, severity: critical, model: giro_pj, finding: auc, title: A AUC caiu }
            exp_annotations:
              summary: O modelo de crédito giro_pj precisa de atenção. A AUC caiu
              runbook: docs/runbooks/credit-model-off.md
      - eval_time: 3m
        alertname: ReviewsDue
        exp_alerts:
          - exp_labels: { type: business, severity: warning }
            exp_annotations:
              summary: 'Revisões de crédito que vencem em até três dias: 3'
              description: A lei dá dez dias para a resposta de uma pessoa (Lei 12.414, art. 5).
              runbook: docs/runbooks/reviews-due.md
  - name: the only API stops while a worker runs, and e-mail waits
    interval: 15s
    input_series:
      - series: 'lastro_running{part="api",instance="a1"}'
        values: '1x3 0x7 1x8'
      - series: 'lastro_running{part="worker",instance="w1"}'
        values: '1x20'
      - series: 'lastro_mail_unsent_seconds{instance="w1"}'
        values: '0+15x12 0x8'
    alert_rule_test:
      - { eval_time: 45s, alertname: ApiGone, exp_alerts: [] }
      - eval_time: 2m
        alertname: ApiGone
        exp_alerts:
          - exp_labels: { type: infrastructure, severity: critical }
            exp_annotations:
              summary: Nenhuma API está em execução
              description: Nenhuma ordem é aceita e o portal está fora do ar. As ordens já aceitas continuam sendo decididas.
              runbook: docs/runbooks/api-gone.md
      - { eval_time: 4m, alertname: ApiGone, exp_alerts: [] }
      - { eval_time: 2m, alertname: MailWaits, exp_alerts: [] }
      - eval_time: 3m
        alertname: MailWaits
        exp_alerts:
          - exp_labels: { type: infrastructure, severity: critical }
            exp_annotations:
              summary: O servidor de e-mail não recebe as mensagens
              description: Há e-mails que esperam há 3m 0s. Até ele voltar, nenhum signatário é avisado.
              runbook: docs/runbooks/mail-waits.md
      - { eval_time: 4m, alertname: MailWaits, exp_alerts: [] }
  - name: memory near the limit of a small container
    interval: 1m
    input_series:
      - { series: 'lastro_process_resident_memory_bytes{service="api"}', values: 1932735283x12 }
      - { series: 'lastro_process_memory_limit_bytes{service="api"}', values: 2013265920x12 }
      - { series: 'lastro_process_resident_memory_bytes{service="worker"}', values: 1932735283x12 }
      - { series: 'lastro_process_memory_limit_bytes{service="worker"}', values: 8455716864x12 }
    alert_rule_test:
      - eval_time: 11m
        alertname: MemoryHigh
        exp_alerts:
          - exp_labels: { service: api, type: infrastructure, severity: warning, action: restart }
            exp_annotations:
              summary: api ocupa 1,8GiB de memória
              runbook: docs/runbooks/memory-high.md
  - name: failed reports of one kind raise one alert
    interval: 1m
    input_series:
      - { series: 'lastro_run_failed{kind="report",subject="rpt_1"}', values: 1+0x3 }
      - { series: 'lastro_run_failed{kind="report",subject="rpt_2"}', values: 1+0x3 }
      - { series: 'lastro_reports_failed{kind="report",subject="rpt_1",report="area-orders"}', values: 2+0x3 }
    alert_rule_test:
      - eval_time: 2m
        alertname: RunFailed
        exp_alerts:
          - exp_labels:
              { type: application, severity: warning, action: retry, kind: report, subject: rpt_1, report: area-orders }
            exp_annotations:
              summary: 'Relatórios area-orders que falharam: 2'
              runbook: docs/runbooks/run-failed.md
