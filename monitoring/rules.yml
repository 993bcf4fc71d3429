# Alert rules in Prometheus format. Lastro evaluates them on its own metrics; a Prometheus server can read the same file.
# Routing is in routes.yml, and each alert has a runbook in docs/runbooks/.
groups:
  - name: recovery
    rules:
      - alert: OrdersNotCopied
        expr: min(lastro_wal_copied) == 0
        for: 30s
        labels: { type: infrastructure, severity: critical }
        annotations:
          summary: Ordens novas não têm segunda cópia
          description: Elas são aceitas e decididas, mas se perdem se o banco de dados se perder agora.
          runbook: docs/runbooks/orders-not-copied.md
      - alert: DatabaseBehindStore
        expr: max(lastro_database_behind) == 1
        labels: { type: infrastructure, severity: critical }
        annotations:
          summary: O banco de dados é mais antigo que o armazenamento de objetos
          description: Ele foi restaurado e ainda não foi reconciliado. Até lá nada é arquivado, eliminado ou apagado.
          runbook: docs/runbooks/database-behind.md
      - alert: MandatesUnconfirmed
        expr: max(lastro_mandates_unconfirmed) > 0
        labels: { type: business, severity: warning }
        annotations:
          summary: 'Cadastros cuja última alteração se perdeu em uma restauração: {{ $value }}'
          description: As ordens deles esperam até que a alteração seja refeita ou a versão anterior seja confirmada.
          runbook: docs/runbooks/mandates-unconfirmed.md
      - alert: BackupLost
        expr: max(lastro_backup_lost) == 1
        labels: { type: infrastructure, severity: critical }
        annotations:
          summary: Backups do banco de dados desapareceram
          description: Há arquivos ausentes ou danificados, e pode não ser mais possível restaurar alguns momentos.
          runbook: docs/runbooks/backup-lost.md
      - alert: RecoveryGap
        expr: max by (from, to) (lastro_backup_gap_seconds)
        labels: { type: infrastructure, severity: warning, lastro_repeat: never }
        annotations:
          summary: 'Não é possível restaurar o período de {{ $labels.from }} a {{ $labels.to }}'
          description: O WAL desse período não está nos backups. O alerta termina quando o período sair da janela de recuperação.
          runbook: docs/runbooks/recovery-gap.md
      - alert: RecoveryOverdue
        expr: max by (kind) (lastro_recovery_overdue) == 1
        for: 15m
        labels: { type: infrastructure, severity: warning }
        annotations:
          summary: 'As execuções agendadas de {{ $labels.kind }} deixaram de ter sucesso'
          description: Uma restauração pode demorar mais que o previsto, ou falhar.
          runbook: docs/runbooks/recovery-overdue.md
  - name: infrastructure
    interval: 15s
    rules:
      - alert: WorkerGone
        expr: absent(lastro_running{part="worker"} == 1) unless max(lastro_region_active) == 0 unless max(lastro_role_used{role="desk"}) == 0
        for: 15s
        labels: { type: infrastructure, severity: critical }
        annotations:
          summary: Nenhum worker está em execução
          description: Ordens novas são aceitas, mas nenhuma é decidida.
          runbook: docs/runbooks/worker-gone.md
      - alert: DataWorkerGone
        expr: max(lastro_role_used{role="data"}) == 1 unless max(lastro_running{part="data"}) == 1
        for: 2m
        labels: { type: infrastructure, severity: warning }
        annotations:
          summary: Nenhum worker de dados está em execução
          description: As tabelas do lake não são atualizadas nem mantidas.
          runbook: docs/runbooks/data-worker-gone.md
      - alert: ApiGone
        expr: absent(lastro_running{part="api"} == 1) unless max(lastro_region_active) == 0 unless max(lastro_role_used{role="desk"}) == 0
        for: 15s
        labels: { type: infrastructure, severity: critical }
        annotations:
          summary: Nenhuma API está em execução
          description: Nenhuma ordem é aceita e o portal está fora do ar. As ordens já aceitas continuam sendo decididas.
          runbook: docs/runbooks/api-gone.md
      - alert: NoActiveRegion
        expr: min(lastro_region_lease_age_seconds) > 120
        labels: { type: infrastructure, severity: critical }
        annotations:
          summary: A região reserva não vê nenhuma região ativa
          description: Se a região ativa foi perdida, nenhuma ordem é aceita até o failover.
          runbook: docs/runbooks/no-active-region.md
      - alert: DatabaseAway
        expr: min(lastro_database_up) == 0
        for: 10s
        labels: { type: infrastructure, severity: critical }
        annotations:
          summary: O banco de dados não responde
          description: Nada é aceito nem decidido até ele voltar; nada do que foi aceito se perde.
          runbook: docs/runbooks/database-away.md
      - alert: CommitsBlocked
        expr: max(lastro_database_commit_wait_seconds) > 10
        for: 10s
        labels: { type: infrastructure, severity: critical }
        annotations:
          summary: O banco de dados não confirma gravações
          description: Ele espera por um backup ou uma réplica que não responde. Ordens novas ficam sem resposta.
          runbook: docs/runbooks/commits-blocked.md
      - alert: DiskNearlyFull
        expr: min by (service) (lastro_disk_free_bytes / lastro_disk_size_bytes) < 0.1
        for: 15s
        labels: { type: infrastructure, severity: critical }
        annotations:
          summary: 'Só {{ $value | humanizePercentage | reReplaceAll "[.]" "," }} do disco está livre'
          description: Com o disco cheio nada mais é aceito.
          runbook: docs/runbooks/disk-nearly-full.md
      - alert: DocumentCertificateExpires
        expr: min(lastro_document_certificate_remaining_seconds) > 0 and min(lastro_document_certificate_remaining_seconds) < 30 * 86400
        labels: { type: infrastructure, severity: warning }
        annotations:
          summary: O certificado que assina os comprovantes em PDF vence em menos de 30 dias
          runbook: docs/runbooks/document-certificate.md
      - alert: DocumentCertificateExpired
        expr: min(lastro_document_certificate_remaining_seconds) <= 0
        labels: { type: infrastructure, severity: critical }
        annotations:
          summary: O certificado que assina os comprovantes em PDF venceu
          description: As ordens continuam sendo decididas, mas nenhum PDF é emitido.
          runbook: docs/runbooks/document-certificate-expired.md
      - alert: StoreFails
        expr: sum(increase(lastro_store_errors_total[5m])) > 5 or max(lastro_journal_unpublished_seconds) > 60
        labels: { type: infrastructure, severity: critical }
        annotations:
          summary: O armazenamento de objetos recusa operações
          description: Relatórios, lake e selos da auditoria dependem dele.
          runbook: docs/runbooks/store-fails.md
      - alert: MailWaits
        expr: max(lastro_mail_unsent_seconds) > 120
        labels: { type: infrastructure, severity: critical }
        annotations:
          summary: O servidor de e-mail não recebe as mensagens
          description: 'Há e-mails que esperam há {{ $value | humanizeDuration }}. Até ele voltar, nenhum signatário é avisado.'
          runbook: docs/runbooks/mail-waits.md
      # A burst of work fills the pool for a while. During an outage, the last readings of other processes are repeated.
      - alert: ConnectionsShort
        expr: max by (service) (lastro_database_connections{state="waiting"}) > 0 unless on () min(lastro_database_up) == 0
        for: 5m
        labels: { type: infrastructure, severity: warning }
        annotations:
          summary: 'Faltam conexões com o banco de dados em {{ $labels.service }}'
          runbook: docs/runbooks/connections-short.md
      - alert: TransactionOld
        expr: max(lastro_database_oldest_transaction_seconds) > 600
        labels: { type: infrastructure, severity: warning }
        annotations:
          summary: 'Uma transação está aberta há {{ $value | humanizeDuration }}'
          description: Resultados mais novos que ela não chegam a quem os consulta.
          runbook: docs/runbooks/transaction-old.md
      - alert: MemoryHigh
        expr: >-
          max by (service) (lastro_process_resident_memory_bytes > 3e9
          or lastro_process_resident_memory_bytes > 0.85 * lastro_process_memory_limit_bytes)
        for: 10m
        labels: { type: infrastructure, severity: warning, action: restart }
        annotations:
          summary: '{{ $labels.service }} ocupa {{ $value | humanize1024 | reReplaceAll "[.]" "," }}B de memória'
          runbook: docs/runbooks/memory-high.md
  - name: application
    interval: 15s
    rules:
      # The breaker keeps closing if a partner fails its queries but answers its health path, so waiting orders count too.
      - alert: PartnerAway
        expr: |
          max by (partner) (lastro_partner_breaker_state) > 0
          or (max by (partner) (lastro_orders_waiting{reason="waiting_partner"}) > 0
            unless max by (partner) (lastro_orders_integration_failed) > 0
            unless max by (partner) (lastro_partner_consecutive_rejections) >= 3)
        for: 15s
        labels: { type: application, severity: warning }
        annotations:
          summary: 'O parceiro {{ $labels.partner }} não responde'
          description: As ordens que precisam dele esperam e seguem sozinhas quando ele voltar.
          runbook: docs/runbooks/partner-away.md
      - alert: PartnerAway
        expr: |
          max by (partner, operation) (lastro_orders_integration_failed) > 0
          unless on (partner) max by (partner) (lastro_partner_consecutive_rejections) >= 3
        for: 15s
        labels: { type: application, severity: warning }
        annotations:
          summary: 'A integração com o parceiro {{ $labels.partner }} falhou na consulta {{ $labels.operation }}'
          description: O parceiro responde, e esperar não resolve. Alguém precisa corrigir o adaptador ou os dados.
          runbook: docs/runbooks/partner-away.md
      - alert: PartnerRejects
        expr: max by (partner) (lastro_partner_consecutive_rejections) >= 3
        for: 1m
        labels: { type: application, severity: warning }
        annotations:
          summary: 'O parceiro {{ $labels.partner }} recusa todas as chamadas'
          description: Credencial ou endereço errado. As ordens que precisam dele esperam até que alguém corrija.
          runbook: docs/runbooks/partner-rejects.md
      # Probes are left out: on a quiet desk they outnumber the orders, and would hide that all of those fail.
      # A 503 must also be recent, or a restart of the database would page two minutes after it is over.
      - alert: RequestsFail
        expr: |
          sum(rate(lastro_http_request_duration_seconds_count{status=~"5..",route!~"/livez|/readyz|/metrics"}[5m]))
            / sum(rate(lastro_http_request_duration_seconds_count{route!~"/livez|/readyz|/metrics"}[5m])) > 0.02
          and sum(increase(lastro_http_request_duration_seconds_count{status=~"5..",route!~"/livez|/readyz|/metrics"}[5m])) > 2.5
          and (sum(increase(lastro_http_request_duration_seconds_count{status="503",route!~"/livez|/readyz|/metrics"}[90s])) > 0
            or sum(increase(lastro_http_request_duration_seconds_count{status=~"5..",status!="503",route!~"/livez|/readyz|/metrics"}[5m])) > 0)
        for: 2m
        labels: { type: application, severity: critical }
        annotations:
          summary: '{{ $value | humanizePercentage | reReplaceAll "[.]" "," }} das requisições falham'
          runbook: docs/runbooks/requests-fail.md
      # On a quiet desk, one slow request sets the p99 for five minutes, so restarting two services in turn would
      # page. Two fast minutes therefore clear the condition, except when the previous five-minute window was slow too.
      - alert: RequestsSlow
        expr: |
          histogram_quantile(0.99, sum by (service, le) (
            rate(lastro_http_request_duration_seconds_bucket{route=~"/v1/orders.*"}[5m]))) > 1
          unless (
            histogram_quantile(0.99, sum by (service, le) (
              rate(lastro_http_request_duration_seconds_bucket{route=~"/v1/orders.*"}[2m]))) <= 1
            unless histogram_quantile(0.99, sum by (service, le) (
              rate(lastro_http_request_duration_seconds_bucket{route=~"/v1/orders.*"}[5m] offset 5m))) > 1)
        for: 5m
        labels: { type: application, severity: warning, action: scale }
        annotations:
          summary: 'Uma em cem requisições de ordens leva {{ $value | humanizeDuration | reReplaceAll "[.]" "," }} ou mais'
          runbook: docs/runbooks/requests-slow.md
      - alert: JobsDead
        expr: max by (queue) (lastro_jobs_stuck) > 0
        labels: { type: application, severity: warning, action: redrive }
        annotations:
          summary: 'Tarefas de {{ $labels.queue }} que pararam: {{ $value }}'
          runbook: docs/runbooks/jobs-dead.md
      - alert: RunFailed
        expr: max by (kind, subject) (lastro_run_failed{kind!="transform",kind!="report"}) == 1
        labels: { type: application, severity: warning, action: retry }
        annotations:
          summary: 'A última execução de {{ $labels.kind }} em {{ $labels.subject }} falhou'
          runbook: docs/runbooks/run-failed.md
      - alert: RunFailed
        expr: max by (kind, subject) (lastro_run_failed{kind="transform"}) == 1
        labels: { type: application, severity: warning, table: '{{ $labels.subject }}' }
        annotations:
          summary: 'A última execução de {{ $labels.kind }} em {{ $labels.subject }} falhou'
          runbook: docs/runbooks/run-failed.md
      - alert: RunFailed
        expr: max by (kind, subject, report) (lastro_reports_failed) > 0
        labels: { type: application, severity: warning, action: retry }
        annotations:
          summary: 'Relatórios {{ $labels.report }} que falharam: {{ $value }}'
          runbook: docs/runbooks/run-failed.md
      - alert: PipelineFileBroken
        expr: max(lastro_pipeline_files_broken) > 0
        for: 15m
        labels: { type: application, severity: warning }
        annotations:
          summary: 'Arquivos de pipeline que não carregam: {{ $value }}'
          description: Os pipelines deles estão parados. O comando lastro pipeline list mostra o erro.
          runbook: docs/runbooks/pipeline-file-broken.md
      - alert: SourceHasHole
        expr: max by (kind, source) (lastro_ledger_missing{state="hole"}) > 0
        labels: { type: application, severity: warning }
        annotations:
          summary: 'Lacuna em {{ $labels.kind }} ({{ $labels.source }})'
          description: 'Janelas abandonadas depois de todas as tentativas: {{ $value }}.'
          runbook: docs/runbooks/source-has-hole.md
      - alert: TableLate
        expr: |
          (max by (pipeline, table, part) (lastro_pipeline_table_age_hours) < Inf)
            > max by (pipeline, table, part) (lastro_pipeline_table_target_hours)
        for: 30s
        labels: { type: application, severity: info }
        annotations:
          summary: 'A tabela {{ $labels.table }} está atrasada'
          runbook: docs/runbooks/table-late.md
      - alert: StreamBehind
        expr: max by (stream) (lastro_stream_behind_seconds) > 120
        for: 1m
        labels: { type: application, severity: warning }
        annotations:
          summary: 'Os eventos de {{ $labels.stream }} estão atrasados'
          description: 'Faltam no lake os publicados há mais de {{ $value | humanizeDuration }}.'
          runbook: docs/runbooks/stream-behind.md
      - alert: StreamLostEvents
        expr: min by (stream) (lastro_stream_loss_age_seconds) < 86400
        labels: { type: application, severity: warning }
        annotations:
          summary: 'Eventos de {{ $labels.stream }} expiraram na origem antes de serem lidos'
          description: Eles faltam no lake até que o produtor os envie de novo.
          runbook: docs/runbooks/stream-lost-events.md
      - alert: StreamQuarantine
        expr: min by (stream) (lastro_stream_quarantine_age_seconds) < 3600
        labels: { type: application, severity: warning }
        annotations:
          summary: 'Eventos de {{ $labels.stream }} foram para a quarentena'
          description: Eles não estão na tabela do stream, nem nas que derivam dela.
          runbook: docs/runbooks/stream-quarantine.md
      - alert: FiguresLate
        expr: max(lastro_lake_export_lag_seconds) > 300
        labels: { type: application, severity: warning }
        annotations:
          summary: 'Indicadores e lake estão {{ $value | humanizeDuration }} atrás da mesa'
          runbook: docs/runbooks/figures-late.md
  - name: security
    interval: 15s
    rules:
      - alert: TokensTried
        expr: max by (address) (lastro_refused_tokens) > 100
        labels: { type: security, severity: warning, action: block }
        annotations:
          summary: '{{ $value }} tokens recusados em um minuto, do endereço {{ $labels.address }}'
          runbook: docs/runbooks/tokens-tried.md
      - alert: AuditTouched
        expr: min(lastro_audit_intact) == 0
        labels: { type: security, severity: critical }
        annotations:
          summary: A trilha de auditoria não corresponde aos seus selos
          runbook: docs/runbooks/audit-touched.md
      - alert: ErasedPersonStored
        expr: max by (reference) (lastro_erased_person_stored) > 0
        labels: { type: security, severity: warning }
        annotations:
          summary: 'A pessoa da eliminação {{ $labels.reference }} foi gravada de novo'
          description: Se ela não voltou a ser cliente, repita a eliminação com --block. Avise o encarregado de dados.
          runbook: docs/runbooks/erased-person-stored.md
  - name: business
    interval: 15s
    rules:
      - alert: QuorumRateFell
        expr: |
          sum by (area) (increase(lastro_orders_decided_total{verdict!="quorum"}[1h]))
            / (sum by (area) (increase(lastro_orders_decided_total[1h])) > 20) > 0.5
        for: 30s
        labels: { type: business, severity: warning }
        annotations:
          summary: '{{ $value | humanizePercentage | reReplaceAll "[.]" "," }} das ordens de {{ $labels.area }} ficam sem quórum'
          runbook: docs/runbooks/quorum-rate-fell.md
      - alert: OrdersWaitLong
        expr: max by (reason) (lastro_orders_waiting_seconds) > 14400
        labels: { type: business, severity: info }
        annotations:
          summary: 'Há ordens que esperam há {{ $value | humanizeDuration }}'
          runbook: docs/runbooks/orders-wait-long.md
      - alert: CheckFailed
        expr: max by (pipeline, check) (lastro_pipeline_check_failed{severity="critical"}) > 0
        labels: { type: business, severity: critical }
        annotations:
          summary: 'A verificação "{{ $labels.check }}" de {{ $labels.pipeline }} falhou'
          runbook: docs/runbooks/check-failed.md
      - alert: CheckFailed
        expr: max by (pipeline, check) (lastro_pipeline_check_failed{severity="warning"}) > 0
        labels: { type: business, severity: warning }
        annotations:
          summary: 'A verificação "{{ $labels.check }}" de {{ $labels.pipeline }} falhou'
          runbook: docs/runbooks/check-failed.md
      - alert: CheckFailed
        expr: max by (pipeline, check) (lastro_pipeline_check_failed{severity="info"}) > 0
        labels: { type: business, severity: info }
        annotations:
          summary: 'A verificação "{{ $labels.check }}" de {{ $labels.pipeline }} falhou'
          runbook: docs/runbooks/check-failed.md
      - alert: TransformAlert
        expr: max by (table, alert, key) (lastro_transform_alert{severity="critical"}) > 0
        labels: { type: business, severity: critical }
        annotations:
          summary: '{{ $labels.table }}: {{ $labels.alert }}. {{ $labels.key }}'
          runbook: docs/runbooks/transform-alert.md
      - alert: TransformAlert
        expr: max by (table, alert, key) (lastro_transform_alert{severity="warning"}) > 0
        labels: { type: business, severity: warning }
        annotations:
          summary: '{{ $labels.table }}: {{ $labels.alert }}. {{ $labels.key }}'
          runbook: docs/runbooks/transform-alert.md
      - alert: TransformAlert
        expr: max by (table, alert, key) (lastro_transform_alert{severity="info"}) > 0
        labels: { type: business, severity: info }
        annotations:
          summary: '{{ $labels.table }}: {{ $labels.alert }}. {{ $labels.key }}'
          runbook: docs/runbooks/transform-alert.md
      - alert: CreditModelOff
        expr: max by (model, finding, title) (lastro_model_finding{severity="critical"}) > 0
        for: 30s
        labels: { type: business, severity: critical }
        annotations:
          summary: 'O modelo de crédito {{ $labels.model }} precisa de atenção. {{ $labels.title }}'
          runbook: docs/runbooks/credit-model-off.md
      - alert: CreditModelWarning
        expr: max by (model, finding, title) (lastro_model_finding{severity="warning"}) > 0
        labels: { type: business, severity: warning, lastro_repeat: never }
        annotations:
          summary: 'Modelo de crédito {{ $labels.model }}: {{ $labels.title }}'
          runbook: docs/runbooks/credit-model-warning.md
      - alert: CreditModelAwaits
        expr: max by (model, version) (lastro_model_awaiting) > 0
        labels: { type: business, severity: warning, lastro_repeat: never }
        annotations:
          summary: 'A versão {{ $labels.version }} do modelo de crédito {{ $labels.model }} aguarda aprovação'
          description: 'Para ver o efeito: lastro model promote {{ $labels.model }} {{ $labels.version }} --dry-run'
          runbook: docs/runbooks/credit-model-awaits.md
      - alert: CreditRequestsRefused
        expr: |
          sum by (model) (lastro_model_requests{result="refused"}) > 2
          and sum by (model) (lastro_model_requests{result="refused"}) / sum by (model) (lastro_model_requests) > 0.05
        labels: { type: application, severity: critical }
        annotations:
          summary: 'Pedidos ao modelo de crédito {{ $labels.model }} rejeitados sem decisão em 30 minutos: {{ $value }}'
          runbook: docs/runbooks/credit-requests-refused.md
      - alert: ReviewsDue
        expr: max(lastro_decision_reviews_due) > 0
        for: 30s
        labels: { type: business, severity: warning }
        annotations:
          summary: 'Revisões de crédito que vencem em até três dias: {{ $value }}'
          description: 'A lei dá dez dias para a resposta de uma pessoa (Lei 12.414, art. 5).'
          runbook: docs/runbooks/reviews-due.md
